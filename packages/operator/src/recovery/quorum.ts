/**
 * K-4, K-5: `touchmark-node recover quorum`. Every operator runs it several times on a shared directory. Each run
 * does every step that has become possible, and reports what is known, what could be lost and what to do next.
 */

import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { readPublicKey, writeKeyFile } from "@touchmark/client/native";
import {
  Committee,
  type Cut,
  castRecoveryVotes,
  EPOCH_END_ROUND,
  endorsementDigest,
  type FinalBody,
  type FinalityCertificate,
  type OfflineReplica,
  type Position,
  recoveryVoteDigest,
  setFingerprint,
} from "@touchmark/consensus";
import {
  addNanos,
  bytesToHex,
  compareBytes,
  Epoch,
  equalBytes,
  MILLISECOND,
  MINUTE,
  must,
  Nanos,
  SECOND,
  secretKeyFromSeed,
  View,
} from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import { type ConfigSources, readConfig } from "@touchmark/node/config/config";
import {
  type HomePaths,
  homePaths,
  protectEncryptionKeys,
  readForks,
  readGenesis,
} from "@touchmark/node/config/home";
import { writeHomeVersion } from "@touchmark/node/config/home-version";
import { loadFork } from "@touchmark/node/consensus/protocol-file";
import { toValidatorKeys } from "@touchmark/node/execution/chain-genesis";
import { syncDirectoryOf, writePrivateFile } from "@touchmark/node/runtime/durable-file";
import { NodeError } from "@touchmark/node/runtime/errors";
import { usesRemoteSigner } from "@touchmark/node/signer/signer-endpoint";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { LEDGER_VERSION, SINGLETON_KEY, validatorSet, validators } from "@touchmark/state";
import { type Operator, operatorsOf, recoveryOf, stopTime } from "./operators.ts";
import { addRecoveredPeers } from "./peers.ts";
import type { RecoveryKey } from "./recovery-key.ts";
import { findLosses, RecoveryReport, riskOf } from "./report.ts";
import {
  type Ballot,
  type ChainData,
  SharedDirectory,
  type Statement,
  statementDigest,
} from "./shared-directory.ts";
import { type ReplayOptions, refused, StoppedNode } from "./stopped-node.ts";
import { type Proposal, Tally, type TallyOptions } from "./tally.ts";

export interface QuorumOptions extends TallyOptions, ReplayOptions {
  readonly home: string;
  /** A container sets the consensus fork and the signer through variables. */
  readonly env?: ConfigSources["env"];
  readonly directory: string;
  /** The operator's consent to delete its validator key. Returns the passphrase for the new key. */
  readonly retire: (() => string | undefined) | undefined;
  /** Vote although some operators have no statement. */
  readonly withoutAbsent: boolean;
  /** Vote although a later block is known or claimed. */
  readonly acceptsLoss: boolean;
}

/** An operator that runs the command. `homeKey` is the validator key that its home had when the run began. */
interface Voter {
  readonly operator: Operator;
  readonly key: RecoveryKey;
  readonly homeKey: Uint8Array;
}

/** "repeat" means that the run must open the node again and continue. */
type Outcome = "repeat" | undefined;

/** Statements may be dated this far ahead of the local clock. */
const CLOCK_TOLERANCE = MINUTE;
const AGAIN = "Then run this command again.";

function now(): Nanos {
  return Nanos.of(BigInt(Date.now()) * MILLISECOND);
}

export async function recoverQuorum(options: QuorumOptions): Promise<RecoveryReport> {
  const paths = homePaths(options.home);
  if (!existsSync(paths.config)) throw new NodeError("HOME_MISSING", { at: options.home });
  if (readGenesis(nodeLedger, paths.genesis).channel !== undefined) {
    throw refused(
      "a channel cannot be recovered. Close it on the main chain with `touchmark channel close --request`.",
    );
  }

  const config = readConfig({ path: paths.config, flags: {}, env: options.env ?? {} });
  if (options.key !== undefined && usesRemoteSigner(config)) {
    throw refused(
      "a remote signer holds this home's key. Run the command without --key to supply the node's data. Then delete the signer's key, and continue in a new home, as after a lost disk.",
    );
  }

  const { rules } = await loadFork(config["consensus.protocol"]);
  const replay = { ...options, rules, splitHeight: config["consensus.split-height"] };
  for (;;) {
    const node = await StoppedNode.open(paths, config["storage.history"], replay);
    try {
      const run = new RecoveryRun(options, paths, node);
      if ((await run.advance()) !== "repeat") return run.finish();
    } catch (error) {
      throw withOtherVersion(error, paths);
    } finally {
      await node.close();
    }
  }
}

/** N-1063: a recovery can meet the blocks of two versions. The home's record selects the program of the next run. */
function withOtherVersion(error: unknown, { home }: HomePaths): unknown {
  if (!(error instanceof NodeError) || !["UPGRADE_REQUIRED", "EARLIER_VERSION"].includes(error.code)) {
    return error;
  }
  const version = LEDGER_VERSION + (error.code === "UPGRADE_REQUIRED" ? 1 : -1);
  writeHomeVersion(home, version);
  return refused(
    `${error.detail}. Run this command again, from a release archive that has version ${version}.`,
  );
}

class RecoveryRun {
  private readonly options: QuorumOptions;
  private readonly paths: HomePaths;
  private readonly node: StoppedNode;
  private readonly shared: SharedDirectory;
  /** Anyone can delete shared files, so the home keeps a copy of those that the operator relies on. */
  private readonly local: SharedDirectory;
  private readonly report = new RecoveryReport();
  /** Read once, so that a run checks and signs the same files. */
  private readonly statements: Statement[];
  private readonly ballots: Ballot[];
  private tally: Tally;

  constructor(options: QuorumOptions, paths: HomePaths, node: StoppedNode) {
    this.options = options;
    this.paths = paths;
    this.node = node;
    mkdirSync(paths.recovery, { recursive: true, mode: 0o700 });
    this.shared = new SharedDirectory(options.directory, node.start.chain);
    this.local = new SharedDirectory(paths.recovery, node.start.chain);
    const latest = now() + CLOCK_TOLERANCE;
    this.statements = [...this.local.statements, ...this.shared.statements].filter((it) => it.at <= latest);
    this.ballots = [...this.local.ballots, ...this.shared.ballots];
    const { epoch, current } = must(node.view.get(validatorSet, SINGLETON_KEY), "the validator set");
    this.tally = this.tallyOf(new Committee(epoch, toValidatorKeys(current)));
  }

  finish(): RecoveryReport {
    const { invalid } = this.shared;
    if (invalid.size > 0) {
      this.report.known.push(`These files are invalid, and were ignored: ${[...invalid].join(", ")}.`);
    }
    return this.report;
  }

  /**
   * Takes this operator as far through the recovery as the known statements and votes allow. If a quorum has
   * already precommitted, it follows that decision. Otherwise the old validator key is retired first, so that
   * an operator never votes without a statement.
   */
  async advance(): Promise<Outcome> {
    const { node, options, report } = this;
    const { key } = options;
    if (key === undefined) return await this.advanceWithoutKey();
    if (node.height === 0 && !node.hasWal) {
      return report.wait(
        "import",
        "This home has no blocks. Ask another operator for a file from `touchmark node recover export`, and run `touchmark node recover import --backup FILE`.",
        AGAIN,
      );
    }

    const replica = this.replay();
    if (this.isComplete()) {
      for (const it of this.local.ballots) this.shared.addBallot(it);
      return report.wait(
        "complete",
        "This node has the manifest. Start it with `touchmark node start`.",
        "If the chain has lost its quorum again, run this command with an empty directory.",
      );
    }

    for (const data of [node.data, this.local.data]) this.shared.addData(data);
    const { own: operator, committee } = this.tally;
    const { epoch } = committee;
    if (operator === undefined) {
      throw refused(
        `no validator of epoch ${epoch} has registered this recovery key. Check the key file. If this node's data is old, import a newer export.`,
      );
    }
    this.reportPosition(operator, committee, replica);

    const homeKey = await readPublicKey(this.paths.validatorKey);
    this.requireOwnHome(operator, homeKey);

    const decided = this.tally.withQuorum("precommit");
    if (decided !== undefined) return await this.follow(replica, decided);

    const voter = { operator, key, homeKey };
    const hasStatement = operator.statements.some((it) => equalBytes(it.nextKey, homeKey));
    if (!hasStatement) {
      const isRetired = await this.retireKey(voter, replica);
      if (!isRetired) return undefined;
    }

    if (replica.uncertifiedEpochEnd !== undefined) {
      return this.certifyEpochEnd(key, replica.uncertifiedEpochEnd);
    }
    return await this.vote(voter, replica);
  }

  private reportPosition(operator: Operator, { n, quorum, epoch }: Committee, replica: OfflineReplica): void {
    const { report } = this;
    report.known.push(
      `Epoch ${epoch} has ${n} validators, and a recovery needs ${quorum}. You are ${operator.name}.`,
    );
    report.known.push(
      `The highest committed block that this node can execute has height ${replica.committedHeight}.`,
    );
    if (replica.prepared !== undefined) {
      report.known.push(
        `Height ${replica.height} is prepared and may be final, so the recovery includes it.`,
      );
    }
  }

  /** Refuses a home whose validator key belongs to another operator. */
  private requireOwnHome(operator: Operator, homeKey: Voter["homeKey"]): void {
    const ownsHome = ({ key, statements }: Operator) =>
      equalBytes(key, homeKey) || statements.some((it) => equalBytes(it.nextKey, homeKey));
    const owner = this.tally.operators.find(ownsHome);
    if (owner !== undefined && owner.index !== operator.index) {
      throw refused(
        `this home belongs to ${owner.name}, but the recovery key belongs to ${operator.name}. Check --home and --key.`,
      );
    }
  }

  private tallyOf(committee: Committee): Tally {
    const operators = operatorsOf(this.node.view, committee, this.statements);
    return new Tally(this.node.start.chain, committee, operators, this.ballots, this.options);
  }

  /** Counts the statements and votes again, and writes the valid ones to both directories. */
  private update(committee = this.tally.committee): void {
    this.tally = this.tallyOf(committee);
    for (const directory of [this.local, this.shared]) {
      for (const statement of this.tally.operators.flatMap(({ statements }) => statements)) {
        directory.addStatement(statement);
      }
      for (const { ballot } of this.tally.votes) directory.addBallot(ballot);
    }
  }

  private replay(): OfflineReplica {
    const { node, local, shared } = this;
    const { height } = node;
    const replica = node.replay(local.data, shared.data, (it) => this.target(this.tallyOf(it)));
    if (node.height > height || replica.prepared !== undefined) local.addData(node.verifiedData(replica));
    this.update(replica.committee);
    return replica;
  }

  /** An operator executes no block that is omitted by a manifest that it may have to sign or install. */
  private target(tally: Tally): Position | undefined {
    const { lock } = tally.voter;
    const prevoted = lock !== undefined || this.options.acceptsLoss ? tally.withQuorum("prevote") : undefined;
    return tally.withQuorum("precommit") ?? prevoted ?? (lock && tally.proposal(lock.manifest));
  }

  /** Whether this node has the directory's manifest, and the operators have not begun another recovery. */
  private isComplete(): boolean {
    const { selection, committee } = this.tally;
    const hasManifest = this.shared.ballots.some(
      (it) => it.cut?.recovery !== undefined && this.node.hasBlock(it.body),
    );
    return hasManifest && selection.filter(Boolean).length <= committee.n - committee.quorum;
  }

  private async advanceWithoutKey(): Promise<Outcome> {
    const { report, node, shared } = this;
    const decided = this.tally.withQuorum("precommit");
    if (decided !== undefined) {
      if (!existsSync(this.paths.signed) || this.options.isFork) return this.addPeers(decided);
      // A validator asks only its own set for blocks, so it cannot fetch the manifest from the new keys.
      const replica = this.replay();
      return this.isComplete() ? this.addPeers(decided) : await this.follow(replica, decided);
    }
    shared.addData(node.data);
    report.done.push(`Added this node's data, up to height ${node.height}, to ${shared.path}.`);
    return report.wait(
      "data",
      "Give the new file to the operators, and wait until they have signed a manifest.",
      AGAIN,
      "If this node is a validator, add --key with your recovery key instead of waiting.",
    );
  }

  /** A follower needs only the new keys, because it fetches the manifest from its peers. */
  private addPeers(decided: Proposal): undefined {
    const { report, node } = this;
    const { manifest, recovery } = decided;
    const hasManifest = this.ballots.some(
      ({ body }) => this.tally.fingerprintOf(body) === manifest && node.hasBlock(body),
    );
    if (!hasManifest) this.requireNoBlocksOmittedBy(decided);
    report.fingerprint = manifest;
    report.done.push(
      `Added ${addRecoveredPeers(this.paths.config, recovery.changes)} peers with new keys to config.toml.`,
    );
    return report.wait(
      "complete",
      "Start the node with `touchmark node start`. It verifies the manifest as it catches up.",
    );
  }

  private requireNoBlocksOmittedBy(position: Position): void {
    if (this.node.hasBlocksOmittedBy(position)) {
      throw refused(
        `the manifest continues from height ${position.height - 1}, and omits blocks that this node has executed. Tell the operators, and keep this node's data as evidence. To give up those blocks, import the export of a node that lacks them.`,
      );
    }
  }

  /** Returns false if the operator has not consented. */
  private async retireKey({ operator, key, homeKey }: Voter, replica: OfflineReplica): Promise<boolean> {
    const { paths, report, options, node } = this;
    if (options.retire === undefined) {
      report.risks.push(
        "The next step deletes this home's validator key. If the chain is still running, or was just recovered, do not continue.",
      );
      report.wait(
        "retire",
        "Agree with the other operators that too many validators are lost for the chain to continue.",
        "Then run this command again with --retire-key.",
      );
      return false;
    }

    const passphrase = options.retire();
    await protectEncryptionKeys(paths, passphrase);
    const hasWal = equalBytes(homeKey, operator.key) && existsSync(paths.signed) && node.hasWal;

    const secret = secretKeyFromSeed("ed25519", randomBytes(32));
    const signer = nativeSigner(secret);
    const temporary = `${paths.validatorKey}.new`;
    rmSync(temporary, { force: true });
    await writeKeyFile(temporary, secret, passphrase);

    // The statement promises that the old key never signs again, so the key is deleted first.
    renameSync(temporary, paths.validatorKey);
    rmSync(paths.signed, { force: true });
    syncDirectoryOf(paths.validatorKey);

    const { chain } = node.start;
    const body = {
      validator: operator.key,
      recoveryKey: key.publicKey,
      nextKey: must(toValidatorKeys([signer.publicKey])[0], "the new key"),
      endorsement: signer.sign(endorsementDigest(chain, key.publicKey)),
      at: now(),
      height: node.height > replica.height ? node.height : replica.committedHeight,
      preparedView: node.height > replica.height ? undefined : replica.prepared?.view,
      hasWal,
    };
    this.statements.push({ ...body, signature: key.signer.sign(statementDigest(chain, body)) });
    this.update();

    report.done.push(
      "Deleted the old validator key, created a new one and signed your statement. Delete every other copy of the old key.",
    );
    if (passphrase !== undefined) {
      report.done.push("The new key is encrypted. Start the node with the same passphrase.");
    }
    return true;
  }

  private sign(key: RecoveryKey, vote: Omit<Ballot, "recoveryKey" | "signature">): void {
    const digest = recoveryVoteDigest(this.node.start.chain, vote.phase, vote.round, vote.body);
    this.ballots.push({ ...vote, recoveryKey: key.publicKey, signature: key.signer.sign(digest) });
    this.update();
  }

  /** K-5: the next epoch can start only from a certificate. A lost one would have signed the same result. */
  private certifyEpochEnd(key: RecoveryKey, body: FinalBody): Outcome {
    if (this.options.isFork && this.waitsForStatements()) return undefined;
    this.sign(key, { phase: "precommit", round: EPOCH_END_ROUND, body, cut: undefined });
    const finality = this.tally.certificateOf(body);
    if (finality === undefined) {
      this.report.done.push(
        `Signed the result of height ${body.height}, which ends its epoch and had no certificate.`,
      );
      return this.report.wait("votes", `Wait until ${this.tally.quorum} operators have signed it.`, AGAIN);
    }
    this.pinIfFork(finality);
    const data: ChainData = { records: [{ kind: "finality", finality }], bodies: [] };
    this.local.addData(data);
    return "repeat";
  }

  private reportStatements({ height }: OfflineReplica): void {
    const { known, risks } = this.report;
    const { committee, operators, selection } = this.tally;
    const absent = operators.filter((it) => selection[it.index] === undefined).map((it) => it.name);
    known.push(
      `${committee.n - absent.length} of ${committee.n} operators have retired their keys.${absent.length > 0 ? ` Missing: ${absent.join(", ")}.` : ""}`,
    );
    for (const { name, statements } of operators) {
      const count = new Set(statements.map((it) => bytesToHex(it.signature))).size;
      if (count > 1) known.push(`${name} has signed ${count} statements. If it signs more, use --exclude.`);
    }
    risks.push(riskOf(committee, selection.filter((it) => it?.hasWal).length, height));
  }

  private waitsForStatements(): boolean {
    const { selection, quorum } = this.tally;
    if (selection.filter(Boolean).length < quorum) {
      this.report.wait("statements", `Wait until ${quorum} operators have retired their keys.`, AGAIN);
    } else if (selection.includes(undefined) && !this.options.withoutAbsent) {
      this.report.wait(
        "statements",
        "Wait for the missing operators, because they may hold a later block.",
        "To continue without them, run this command with --without-absent.",
      );
    } else {
      return false;
    }
    return true;
  }

  /** `claimants` are the operators whose unproven blocks count. */
  private waitsForData(replica: OfflineReplica, claimants: readonly Operator[]): boolean {
    const { report, tally, node, options } = this;
    const claims = claimants.flatMap(({ name, index }) => {
      const statement = tally.selection[index];
      return statement === undefined ? [] : { name, ...statement };
    });
    const losses = findLosses(replica, node.height, claims);
    report.risks.push(...losses);
    if (losses.length === 0 || options.acceptsLoss) return false;
    report.wait(
      "data",
      "Import an export of the node with the highest block, and get its files for the shared directory.",
      "If nobody has that data, or a quorum has already voted without it, run this command with --accept-loss.",
    );
    return true;
  }

  /** The recovery that follows from the statements. Undefined if the operator must wait. */
  private propose(replica: OfflineReplica): Pick<Proposal, "recovery" | "horizon"> | undefined {
    const { operators, selection, quorum, committee } = this.tally;
    if (this.waitsForStatements() || this.waitsForData(replica, operators)) return undefined;
    const horizon = addNanos(stopTime(selection, quorum), this.node.params.ttl);
    const remaining = horizon - now();
    if (remaining > 0n) {
      return this.report.wait(
        "expiry",
        `Wait ${(remaining + SECOND - 1n) / SECOND} seconds, until every transaction from before the stop has expired.`,
        AGAIN,
      );
    }
    return {
      horizon,
      recovery: recoveryOf(this.node.start.chain, operators, selection, quorum < committee.quorum),
    };
  }

  /**
   * Votes for a preferred proposal that follows this replica's chain, or else for a new one, and installs the
   * block once a quorum has precommitted it. The voter's state is saved before any vote is signed.
   */
  private async vote({ operator, key }: Voter, replica: OfflineReplica): Promise<Outcome> {
    const { report, tally } = this;
    this.reportStatements(replica);

    const supported = tally.preferred.find((it) => equalBytes(it.parent, replica.next.parent));
    if (supported !== undefined && this.waitsForData(replica, [])) return undefined;
    const proposal = supported ?? this.propose(replica);
    if (proposal === undefined) return undefined;

    const { cut, body, manifest } = this.preview(replica, proposal);
    const round = View.of(tally.round);
    const { voter, phases } = castRecoveryVotes(tally.voter, operator.index, manifest, tally);
    key.save(tally.set, voter);
    for (const phase of phases) this.sign(key, { phase, round, body, cut });
    if (phases.length > 0) {
      report.done.push(`Signed the ${phases.join(" and the ")} for the manifest in round ${round}.`);
    }

    const certificate = this.tally.certificateOf(body);
    if (certificate === undefined) return this.reportVotes(manifest, cut);
    return await this.install(replica, cut, certificate);
  }

  private preview(replica: OfflineReplica, { recovery, horizon }: Pick<Proposal, "recovery" | "horizon">) {
    this.requireNoBlocksOmittedBy(replica.next);
    const { cut, body } = replica.recover(recovery, horizon);
    const manifest = this.tally.fingerprintOf(body);
    this.report.fingerprint = manifest;
    return { cut, body, manifest };
  }

  /** Once a manifest is valid, a late operator gains nothing by retiring its key. */
  private async follow(replica: OfflineReplica, decided: Proposal): Promise<Outcome> {
    const { paths, node } = this;
    const hasSigned = existsSync(paths.signed);
    // S-3: the installed WAL would hide the loss, and the key could sign a second batch with the same number.
    const isWalLost = hasSigned
      ? !node.hasWal
      : node.view.get(validators, await readPublicKey(paths.validatorKey)) !== undefined;
    if (isWalLost) {
      throw refused(
        "this home has a validator's key, but not its WAL. Create a new home, and import an export.",
      );
    }
    this.requireNoBlocksOmittedBy(decided);

    const isReached =
      equalBytes(replica.next.parent, decided.parent) && replica.uncertifiedEpochEnd === undefined;
    if (isReached && this.waitsForData(replica, [])) return undefined;

    const block = isReached ? this.preview(replica, decided) : undefined;
    const certificate = block && this.tally.certificateOf(block.body);
    if (block === undefined || certificate === undefined) {
      throw refused(
        `this node cannot reproduce the signed manifest after height ${decided.height - 1}. Get every file of the shared directory, or import a newer export.`,
      );
    }

    return await this.install(replica, block.cut, certificate);
  }

  private reportVotes(manifest: string, cut: Cut): undefined {
    const { report, tally } = this;
    const { quorum, round } = tally;
    const inRound = tally.votes.filter((it) => it.round === round);

    const countVoters = (phase: Ballot["phase"]): number => {
      const votes = inRound.filter((it) => it.phase === phase && it.manifest === manifest);
      return new Set(votes.map((it) => it.validator)).size;
    };
    const prevotes = countVoters("prevote");
    const precommits = countVoters("precommit");
    report.known.push(
      `In round ${round}, this manifest has ${prevotes} prevotes and ${precommits} precommits. It needs ${quorum} of each.`,
    );

    const next = ["Share the new files, and wait until the other operators have run this command.", AGAIN];
    if (tally.voter.prevote !== manifest || inRound.some((it) => it.manifest !== manifest)) {
      next.push(
        `Some operators voted for another manifest. If the round cannot finish, merge your directories, and all run this command with --round ${round + 1}.`,
      );
    }

    const prevoted = tally.withQuorum("prevote") ?? cut;
    if (prevoted.height <= cut.height && !equalBytes(prevoted.parent, cut.parent)) {
      next.push(
        "A quorum has prevoted for a manifest that omits blocks which may be final. If no new round finishes, support it with --accept-loss.",
      );
    }

    return report.wait("votes", ...next);
  }

  /** K-6: returns false if the certificate has a quorum. */
  private pinIfFork(certificate: FinalityCertificate): boolean {
    const { paths, tally } = this;
    if (certificate.signers.length >= tally.committee.quorum) return false;
    const pinned = new Set([...readForks(paths).map(bytesToHex), tally.fingerprintOf(certificate)]);
    writePrivateFile(paths.forks, `${[...pinned].join("\n")}\n`);
    return true;
  }

  private async install(replica: OfflineReplica, cut: Cut, manifest: FinalityCertificate): Promise<Outcome> {
    const { report, paths, node } = this;
    const { changes } = must(cut.recovery, "the recovery of the manifest's cut");
    const keys = changes.flatMap((it) => (it.next === undefined ? [] : [it.next.key])).sort(compareBytes);

    addRecoveredPeers(paths.config, changes);
    if (this.pinIfFork(manifest)) {
      const fingerprint = setFingerprint(node.start.chain, Epoch.of(manifest.epoch + 1), keys);
      const command = `touchmark config network trust ${bytesToHex(fingerprint)}`;
      report.risks.push(
        `This is a fork. Every client refuses it until its user runs \`${command}\`. Channels cannot follow it.`,
      );
    }

    await node.install(replica, cut, manifest);
    // N-64: a validator that keeps its key asks the set in its state, so it must execute the recovery block first.
    if (existsSync(paths.signed)) return "repeat";

    const homeKey = await readPublicKey(paths.validatorKey);
    if (!keys.some((it) => equalBytes(it, homeKey))) {
      report.risks.push(
        "The manifest does not name this home's key. When the chain runs again, replace your validator's key as after a lost disk.",
      );
    }

    report.done.push(`Installed the manifest, which ${manifest.signers.length} operators have signed.`);
    return report.wait(
      "complete",
      "Share the new files, and start the node with `touchmark node start`.",
      "Send the manifest's fingerprint to the members of every channel, and to the issuers.",
    );
  }
}
