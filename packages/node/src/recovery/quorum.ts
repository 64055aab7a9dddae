/**
 * K-4, K-5: `touchmark-node recover quorum`. Every operator runs it several times on a shared directory. Each run
 * does every step that has become possible, and reports what is known, what could be lost and what to do next.
 */
import { randomBytes } from "node:crypto";
import { appendFileSync, existsSync, renameSync, rmSync } from "node:fs";
import { readPublicKey, writeKeyFile } from "@touchmark/client/native";
import {
  Committee,
  type Cut,
  castRecoveryVotes,
  cutDigest,
  type FinalBody,
  type FinalityCertificate,
  finalDigest,
  NEW_VOTER,
  type OfflineReplica,
  type Params,
  preferredManifests,
  type Recovery,
  type RecoveryVote,
  recoveryQuorums,
  setFingerprint,
} from "@touchmark/consensus";
import {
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
import { SINGLETON_KEY, validatorSet, validators } from "@touchmark/state";
import { readConfig } from "../config/config.ts";
import { type HomePaths, homePaths, readGenesis } from "../config/home.ts";
import { toValidatorKeys } from "../execution/chain-genesis.ts";
import { syncDirectoryOf } from "../runtime/durable-file.ts";
import { NodeError } from "../runtime/errors.ts";
import {
  newestStatements,
  type Operator,
  operatorsOf,
  operatorWithKey,
  recoveryOf,
  type Selection,
  statementsIn,
} from "./operators.ts";
import { addRecoveredPeers } from "./peers.ts";
import type { RecoveryKey } from "./recovery-key.ts";
import { RecoveryReport, riskOf } from "./report.ts";
import { type Ballot, SharedDirectory } from "./shared-directory.ts";
import { refused, StoppedNode } from "./stopped-node.ts";

export interface QuorumOptions {
  readonly home: string;
  readonly directory: string;
  /** Undefined on a follower, which only supplies data and learns the new keys. */
  readonly key: RecoveryKey | undefined;
  /** The operator's consent to delete its validator key. Returns the passphrase for the new key. */
  readonly retire: (() => string | undefined) | undefined;
  /** Vote although some operators have no statement. */
  readonly withoutAbsent: boolean;
  /** Vote although a later block is known or claimed. */
  readonly acceptsLoss: boolean;
  readonly isFork: boolean;
  readonly round: number | undefined;
  /** Replaces default consensus parameters, as for a running node. */
  readonly params: Partial<Params>;
}

type Vote = RecoveryVote & { readonly ballot: Ballot; readonly operator: Operator };
type Quorum = { readonly round: number; readonly manifest: string; readonly votes: readonly Vote[] };

/** Statements may be dated this far ahead of the local clock. */
const CLOCK_TOLERANCE = MINUTE;
/** Votes that only certify the last block of an epoch cannot conflict, so they all use this round. */
const EPOCH_END_ROUND = View.of(0);
const AGAIN = "Then run this command again.";

function now(): Nanos {
  return Nanos.of(BigInt(Date.now()) * MILLISECOND);
}

export async function recoverQuorum(options: QuorumOptions): Promise<RecoveryReport> {
  const paths = homePaths(options.home);
  if (!existsSync(paths.config)) throw new NodeError("HOME_MISSING", { at: options.home });
  if (readGenesis(paths.genesis).channel !== undefined)
    throw refused(
      "a channel cannot be recovered. Close it on the main chain with `touchmark channel close --request`.",
    );
  const config = readConfig({ path: paths.config, flags: {}, env: {} });
  if (options.key !== undefined && config["signer.socket"] !== "")
    throw refused(
      "a remote signer holds this home's key. Run the command without --key to supply the node's data. Then delete the signer's key, and continue in a new home, as after a lost disk.",
    );
  for (;;) {
    const node = await StoppedNode.open(paths, config["storage.history"], options.params);
    try {
      const run = new RecoveryRun(options, paths, node);
      if ((await run.advance()) !== "repeat") return run.finish();
    } finally {
      await node.close();
    }
  }
}

class RecoveryRun {
  private readonly options: QuorumOptions;
  private readonly paths: HomePaths;
  private readonly node: StoppedNode;
  private readonly directory: SharedDirectory;
  private readonly report = new RecoveryReport();
  private committee: Committee;
  private operators: readonly Operator[] = [];

  constructor(options: QuorumOptions, paths: HomePaths, node: StoppedNode) {
    this.options = options;
    this.paths = paths;
    this.node = node;
    this.directory = new SharedDirectory(options.directory, node.start.chain);
    const { epoch, current } = must(node.view.get(validatorSet, SINGLETON_KEY), "the validator set");
    this.committee = new Committee(epoch, toValidatorKeys(current));
    this.readOperators();
  }

  finish(): RecoveryReport {
    const { invalid } = this.directory;
    if (invalid.size > 0)
      this.report.known.push(`These files are invalid, and were ignored: ${[...invalid].join(", ")}.`);
    return this.report;
  }

  async advance(): Promise<"repeat" | undefined> {
    const { node, directory, options, report } = this;
    if (options.key === undefined) return this.advanceFollower();
    if (node.height === 0 && !node.hasWal)
      return report.wait(
        "import",
        "This home has no blocks. Get a backup from another node, and run `touchmark recover import --backup DIR`.",
        AGAIN,
      );
    const homeKey = await readPublicKey(this.paths.validatorKey);
    const hasStatement = directory.statements.some(
      (it) =>
        equalBytes(it.nextKey, homeKey) && equalBytes(it.recoveryKey, options.key?.publicKey ?? homeKey),
    );
    if (hasStatement && (node.hasManifestFor(homeKey) || node.view.get(validators, homeKey) !== undefined))
      return report.wait("complete", "This node has the manifest. Start it with `touchmark start`.");
    const ownHeight = node.height;
    directory.addData(node.data);
    const replica = node.replay(directory.data, this.heightLimit());
    this.committee = replica.committee;
    this.readOperators();
    const own = operatorWithKey(this.operators, options.key.publicKey);
    if (own === undefined)
      throw refused(
        `no validator of epoch ${this.committee.epoch} has registered this recovery key. Check the key file. If this node's data is old, import a newer backup.`,
      );
    const { n, quorum, epoch } = this.committee;
    report.known.push(
      `Epoch ${epoch} has ${n} validators, and a recovery needs ${quorum}. You are ${own.name}.`,
    );
    report.known.push(`The highest committed block that this node can execute has height ${replica.height}.`);
    if (!hasStatement && !(await this.retireKey(own, options.key, homeKey, ownHeight))) return undefined;
    if (replica.uncertifiedEpochEnd !== undefined)
      return this.certifyEpochEnd(options.key, replica.uncertifiedEpochEnd);
    return await this.vote(own, options.key, replica);
  }

  private readOperators(): void {
    const latest = now() + CLOCK_TOLERANCE;
    const statements = this.directory.statements.filter((it) => it.at <= latest);
    this.operators = operatorsOf(this.node.view, this.committee, statements);
  }

  /** The number of votes that decide. A fork needs every operator that takes part. */
  private get quorum(): number {
    const present = this.operators.filter((it) => it.statements.length > 0).length;
    const { quorum } = this.committee;
    return this.options.isFork ? Math.max(1, Math.min(quorum, present)) : quorum;
  }

  /** The valid votes of this epoch's operators. Votes of an earlier recovery name other keys, and are left out. */
  private get votes(): readonly Vote[] {
    return this.directory.ballots.flatMap((ballot) => {
      const operator = operatorWithKey(this.operators, ballot.recoveryKey);
      const isCurrent = ballot.cut?.recovery?.changes.every(
        (it) => this.committee.indexOf(it.previous) !== undefined,
      );
      if (operator === undefined || isCurrent === false) return [];
      const { phase, round, body } = ballot;
      return [
        { phase, round, manifest: this.fingerprintOf(body), validator: operator.index, ballot, operator },
      ];
    });
  }

  private fingerprintOf(body: FinalBody): string {
    return bytesToHex(finalDigest(this.node.start.chain, body));
  }

  private cutOf(manifest: string): Cut | undefined {
    return this.votes.find((it) => it.manifest === manifest && it.ballot.cut?.recovery !== undefined)?.ballot
      .cut;
  }

  private get decided(): Quorum | undefined {
    return recoveryQuorums(this.votes, "precommit", this.quorum).find(
      (it) => this.cutOf(it.manifest) !== undefined,
    );
  }

  /** A locked operator must stay able to sign its manifest, so it executes no block beyond it. */
  private heightLimit(): number | undefined {
    const { key, acceptsLoss } = this.options;
    const own = key && operatorWithKey(this.operators, key.publicKey);
    const lock = own && key?.voter(own.key).lock;
    const [certified] = recoveryQuorums(this.votes, "prevote", this.quorum);
    const isLocked = lock !== undefined && lock.round >= (certified?.round ?? 0);
    const decided = acceptsLoss ? this.decided?.manifest : undefined;
    const manifest = decided ?? (isLocked ? lock.manifest : undefined);
    const cut = manifest === undefined ? undefined : this.cutOf(manifest);
    return cut && cut.height - 1;
  }

  private advanceFollower(): undefined {
    const { report, node } = this;
    const decided = this.decided;
    const changes = decided && this.cutOf(decided.manifest)?.recovery?.changes;
    if (decided === undefined || changes === undefined) {
      this.directory.addData(node.data);
      report.done.push(`Added this node's data, up to height ${node.height}, to ${this.directory.path}.`);
      return report.wait(
        "data",
        "Give the new file to the operators, and wait until they have signed a manifest.",
        AGAIN,
      );
    }
    const height = must(this.cutOf(decided.manifest), "the decided cut").height;
    if (
      node.height >= height &&
      node.view.get(validators, must(changes[0], "a change").previous) !== undefined
    )
      throw refused(
        `this node has executed height ${node.height}, but the manifest continues from height ${height - 1}. The recovery omits committed blocks. Tell the operators, and keep this node's data as evidence.`,
      );
    report.fingerprint = decided.manifest;
    report.done.push(
      `Added ${addRecoveredPeers(this.paths.config, changes)} peers with new keys to config.toml.`,
    );
    return report.wait(
      "complete",
      "Start the node with `touchmark start`. It verifies the manifest as it catches up.",
    );
  }

  /** Returns false if the operator has not consented. */
  private async retireKey(
    own: Operator,
    key: RecoveryKey,
    homeKey: Uint8Array,
    height: StoppedNode["height"],
  ) {
    const { paths, report, options } = this;
    if (options.retire === undefined) {
      report.risks.push(
        "The next step deletes this home's validator key. If the chain is still running, do not continue.",
      );
      report.wait(
        "retire",
        `Agree with the other operators that more than ${this.committee.f} validators are lost.`,
        "Then run this command again with --retire-key.",
      );
      return false;
    }
    const passphrase = options.retire();
    const hasWal = equalBytes(homeKey, own.key) && existsSync(paths.signed) && this.node.hasWal;
    const secret = secretKeyFromSeed("ed25519", randomBytes(32));
    const signer = nativeSigner(secret);
    const temporary = `${paths.validatorKey}.new`;
    rmSync(temporary, { force: true });
    await writeKeyFile(temporary, secret, passphrase);
    // The statement promises that the old key never signs again, so the key is deleted first.
    renameSync(temporary, paths.validatorKey);
    rmSync(paths.signed, { force: true });
    syncDirectoryOf(paths.validatorKey);
    const [nextKey] = toValidatorKeys([signer.publicKey]);
    const statement = {
      recoveryKey: key.publicKey,
      nextKey: must(nextKey, "the new key"),
      at: now(),
      height,
      hasWal,
    };
    this.directory.addStatement(statement, key.signer, signer);
    this.readOperators();
    report.done.push(
      "Deleted the old validator key, created a new one and signed your statement. Delete every other copy of the old key.",
    );
    return true;
  }

  private manifestOf(body: FinalBody, { round, votes }: Quorum): FinalityCertificate {
    const signers = votes.map(({ operator, ballot }) => ({
      validator: operator.index,
      signature: ballot.signature,
    }));
    const keys = votes.map(({ operator }) => must(operator.recovery, "the recovery key of a voter"));
    return { ...body, signers, recovery: { round: View.of(round), keys } };
  }

  /** K-5: the next epoch can start only from a certificate. A lost one would have signed the same result. */
  private certifyEpochEnd(key: RecoveryKey, body: FinalBody): "repeat" | undefined {
    const vote = {
      phase: "precommit",
      round: EPOCH_END_ROUND,
      body,
      cut: undefined,
      recoveryKey: key.publicKey,
    } as const;
    this.directory.addBallot(vote, key.signer);
    const quorums = recoveryQuorums(this.votes, "precommit", this.committee.quorum);
    const quorum = quorums.find((it) => it.manifest === this.fingerprintOf(body));
    if (quorum === undefined) {
      this.report.done.push(
        `Signed the result of height ${body.height}, which ends its epoch and had no certificate.`,
      );
      return this.report.wait(
        "votes",
        `Wait until ${this.committee.quorum} operators have signed it.`,
        AGAIN,
      );
    }
    this.directory.addData({
      records: [{ kind: "finality", finality: this.manifestOf(body, quorum) }],
      bodies: [],
    });
    return "repeat";
  }

  /** The key changes of a proposed cut, if they follow from valid statements and continue this node's chain. */
  private checked(cut: Cut | undefined, replica: OfflineReplica): Selection | undefined {
    if (cut?.recovery === undefined || cut.height !== replica.height + 1) return undefined;
    const { chain } = this.node.start;
    const selection = statementsIn(this.operators, cut.recovery);
    const expected = { ...cut, recovery: this.recoveryOf(selection) };
    const { epoch } = this.committee;
    const isSame = equalBytes(cutDigest(chain, epoch, cut), cutDigest(chain, epoch, expected));
    return isSame && selection.filter(Boolean).length >= this.quorum ? selection : undefined;
  }

  private recoveryOf(selection: Selection): Recovery {
    const isFork = selection.filter(Boolean).length < this.committee.quorum;
    return recoveryOf(this.node.start.chain, this.operators, selection, isFork);
  }

  /** Reports why the operator must not vote for a manifest with these statements yet. */
  private mustWait(selection: Selection, replica: OfflineReplica, isOwnProposal: boolean): boolean {
    const { report, options, operators, committee } = this;
    const statements = selection.filter((it) => it !== undefined);
    const absent = operators.filter((_, i) => selection[i] === undefined).map((it) => it.name);
    const claimed = Math.max(replica.certifiedHeight, this.node.height, ...statements.map((it) => it.height));
    const remaining =
      statements.reduce((max, { at }) => (at > max ? at : max), Nanos.min) + this.node.params.ttl - now();
    report.known.push(
      `${statements.length} of ${committee.n} operators have retired their keys.${absent.length > 0 ? ` Missing: ${absent.join(", ")}.` : ""}`,
    );
    report.risks.push(riskOf(committee, statements.filter((it) => it.hasWal).length, replica.height));
    if (claimed > replica.height)
      report.risks.push(
        `A certificate or a statement names height ${claimed}, but the data after height ${replica.height} is missing.`,
      );
    if (statements.length < this.quorum)
      report.wait("statements", `Wait until ${this.quorum} operators have retired their keys.`, AGAIN);
    else if (absent.length > 0 && isOwnProposal && !options.withoutAbsent && !options.isFork)
      report.wait(
        "statements",
        "Wait for the missing operators, because they may hold a later block.",
        "To continue without them, run this command with --without-absent.",
      );
    else if (claimed > replica.height && !options.acceptsLoss)
      report.wait(
        "data",
        "Import a backup of the node with the highest block, and get its files for the shared directory.",
        "If nobody has that data, run this command with --accept-loss.",
      );
    else if (remaining > 0n)
      report.wait(
        "expiry",
        `Wait ${(remaining + SECOND - 1n) / SECOND} seconds, until every transaction from before the stop has expired.`,
        AGAIN,
      );
    else return false;
    return true;
  }

  private async vote(own: Operator, key: RecoveryKey, replica: OfflineReplica): Promise<undefined> {
    const { report, options, quorum } = this;
    const voter = key.voter(own.key);
    const { votes, decided } = this;
    const round = options.round ?? this.currentRound(voter.round);
    const preferred = decided ? [decided.manifest] : preferredManifests(voter, { round, quorum, votes });
    const [supported] = preferred.flatMap((it) => [this.checked(this.cutOf(it), replica)].filter(Boolean));
    if (decided !== undefined && supported === undefined) throw this.mismatch(decided, replica);
    const selection = supported ?? newestStatements(this.operators);
    if (this.mustWait(selection, replica, supported === undefined)) return undefined;
    if (this.node.height > replica.height)
      throw refused(
        `this node has executed a block that the manifest would omit. Run \`touchmark rollback --to ${replica.height}\` first.`,
      );
    const { cut, body } = this.node.preview(replica, this.recoveryOf(selection));
    const manifest = this.fingerprintOf(body);
    report.fingerprint = manifest;
    if (decided !== undefined && decided.manifest !== manifest) throw this.mismatch(decided, replica);
    if (decided === undefined) {
      const cast = castRecoveryVotes(voter, own.index, manifest, { round, quorum, votes });
      key.save(own.key, cast.voter);
      for (const phase of cast.phases)
        this.directory.addBallot(
          { phase, round: View.of(round), body, cut, recoveryKey: key.publicKey },
          key.signer,
        );
      if (cast.phases.length > 0)
        report.done.push(`Signed the ${cast.phases.join(" and the ")} for the manifest in round ${round}.`);
    }
    const complete = recoveryQuorums(this.votes, "precommit", quorum).find((it) => it.manifest === manifest);
    if (complete === undefined) return this.reportVotes(manifest, round);
    return await this.install(replica, cut, this.manifestOf(body, complete));
  }

  /** The highest round that this operator, or more than f others, have voted in. */
  private currentRound(own: number): number {
    const highest = this.operators.map(({ index }) =>
      Math.max(NEW_VOTER.round, ...this.votes.filter((it) => it.validator === index).map((it) => it.round)),
    );
    return Math.max(1, own, highest.sort((a, b) => b - a)[this.committee.f] ?? 0);
  }

  private mismatch({ manifest }: Quorum, replica: OfflineReplica): NodeError {
    const from = must(this.cutOf(manifest), "the decided cut").height - 1;
    if (from < replica.height)
      return refused(
        `the signed manifest continues from height ${from}, but height ${replica.height} is committed. Tell the other operators. To give up the later blocks, run \`touchmark rollback --to ${from}\`, and then this command with --accept-loss.`,
      );
    return refused(
      `this node cannot reproduce the signed manifest after height ${from}. Get every file of the shared directory, or import a newer backup.`,
    );
  }

  private reportVotes(manifest: string, round: number): undefined {
    const { report, quorum } = this;
    const inRound = this.votes.filter((it) => it.round === round);
    const voters = (test: (vote: Vote) => boolean) =>
      new Set(inRound.filter(test).map((it) => it.validator)).size;
    const [prevotes, precommits] = (["prevote", "precommit"] as const).map((phase) =>
      voters((it) => it.phase === phase && it.manifest === manifest),
    );
    report.known.push(
      `In round ${round}, this manifest has ${prevotes} of ${quorum} prevotes and ${precommits} of ${quorum} precommits.`,
    );
    const split = `Some operators voted for another manifest. If the round cannot finish, merge your directories, and all run this command with --round ${round + 1}.`;
    return report.wait(
      "votes",
      "Share the new files, and wait until the other operators have run this command.",
      AGAIN,
      ...(voters((it) => it.manifest !== manifest) > 0 ? [split] : []),
    );
  }

  private async install(
    replica: OfflineReplica,
    cut: Cut,
    manifest: FinalityCertificate,
  ): Promise<undefined> {
    const { report, paths, committee, node } = this;
    const { changes } = must(cut.recovery, "the recovery of the manifest's cut");
    addRecoveredPeers(paths.config, changes);
    if (manifest.signers.length < committee.quorum) {
      appendFileSync(paths.forks, `${this.fingerprintOf(manifest)}\n`);
      const keys = changes.flatMap((it) => it.next ?? []).sort(compareBytes);
      const fingerprint = setFingerprint(node.start.chain, Epoch.of(manifest.epoch + 1), keys);
      const command = `touchmark network trust ${bytesToHex(fingerprint)}`;
      report.risks.push(
        `This is a fork. Every client refuses it until its user runs \`${command}\`. Channels cannot follow it.`,
      );
    }
    await node.install(replica, cut, manifest);
    report.done.push(`Installed the manifest, which ${manifest.signers.length} operators have signed.`);
    return report.wait(
      "complete",
      "Share the new files, and start the node with `touchmark start`.",
      "Send the manifest's fingerprint to the members of every channel, and to the issuers.",
    );
  }
}
