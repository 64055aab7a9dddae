/** `touchmark-node verify`: checks a stopped node's data by replaying its blocks. */

import { availableParallelism } from "node:os";
import {
  blockHash,
  Committee,
  type FinalityCertificate,
  MessageVerifier,
  type ValidatorKey,
} from "@touchmark/consensus";
import { bytesToHex, encode, equalBytes, Height, isRejection, must } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { equalKeyLists } from "@touchmark/node/consensus/committees";
import { outcomeOf } from "@touchmark/node/execution/block-executor";
import { consensusFieldsOf } from "@touchmark/node/execution/block-records";
import { type ChainGenesis, toValidatorKeys } from "@touchmark/node/execution/chain-genesis";
import {
  type BlockRecord,
  type OutcomeRecord,
  outcomeRecord,
  readRecord,
  tableKey,
  tables,
} from "@touchmark/node/execution/tables";
import { reportProgress } from "@touchmark/node/runtime/progress";
import { checkAllFiles } from "@touchmark/node/storage/level-files/check-files";
import { openState } from "@touchmark/node/storage/level-store";
import { readWalRecords } from "@touchmark/node/storage/wal/offline-wal";
import { VerifierPool } from "@touchmark/node/verify/verifier-pool";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { type AppliedBlock, SINGLETON_KEY } from "@touchmark/state";
import { openStoppedChain, type StoppedChain } from "./databases.ts";
import { type Replay, startReplay, storedBlock } from "./replay.ts";
import { checkSnapshotPath } from "./snapshot.ts";
import { verifyPages } from "./verify-pages.ts";
import { checkLinks, type Difference, verifyStorage } from "./verify-storage.ts";

export interface VerifyOptions {
  readonly home: string;
  /** A snapshot file to replay from if early blocks have been pruned. */
  readonly snapshot: string | undefined;
  /** Also verify sender signatures, instead of relying on the validators' certificates for them. */
  readonly checkSignatures: boolean;
}

export interface VerifySummary {
  /** The height of the state that the replay started from. */
  readonly from: Height;
  readonly to: Height;
  readonly transactions: number;
  /** The number of certificates verified. */
  readonly certificates: number;
  /** The height of the latest verified certificate, which covers all earlier heights. */
  readonly certifiedTo: Height;
  /** The number of sender signatures verified. */
  readonly signatures: number;
  readonly seconds: number;
  /** Verification stops at the first difference. */
  readonly difference: Difference | undefined;
}

/** P-2: Certification lags behind ordering, so the last few heights may have no certificate yet. */
const UNCERTIFIED_MAX = 16;

/**
 * N-110: Replays every stored block and compares the bodies, block hash, receipts, roots and certificate with
 * the stored ones. Validator sets are derived from the replay itself. The validators' certificates are
 * trusted only for the transaction order and, unless `checkSignatures` is set, for the validity of sender
 * signatures.
 */
export async function verifyChain({
  home,
  snapshot,
  checkSignatures,
}: VerifyOptions): Promise<VerifySummary> {
  checkSnapshotPath(snapshot);
  const chain = await openStoppedChain(home);
  try {
    const { start, source } = chain;
    checkAllFiles(source.path);
    // The node cannot start with a damaged WAL, so the data is not intact without this check.
    await readWalRecords(chain.paths.wal, start.chain);
    // L-23: Opening the state checks that the stored entries match the root of the last block.
    const { head } = openState(nodeLedger, start.chain, source);
    await verifyPages(chain, head);
    const replay = await startReplay({ start, source, snapshot, to: head.height });
    const senders = checkSignatures ? new SignatureChecker(start.chain.chainId) : undefined;
    try {
      const summary = await new ChainVerifier(chain, replay, senders).run(head.height);
      const detail = compareDigests("the root of the latest state", head.root, replay.state.head.root);
      const inState = detail === undefined ? undefined : { height: head.height, detail };
      return { ...summary, difference: summary.difference ?? inState ?? verifyStorage(chain, head.height) };
    } finally {
      await senders?.close();
      await replay.close();
    }
  } finally {
    await chain.close();
  }
}

class ChainVerifier {
  private readonly start: ChainGenesis;
  private readonly source: StoppedChain["source"];
  private readonly blocks: StoppedChain["blocks"];
  private readonly replay: Replay;
  private readonly senders: SignatureChecker | undefined;
  private transactions = 0;
  private certificates = 0;
  private certifiedTo: Height;
  /** The set that must sign the next certificate. Only a certificate changes it, because blocks can be forged. */
  private signers: readonly ValidatorKey[] | undefined;

  constructor(
    { start, source, blocks }: StoppedChain,
    replay: Replay,
    senders: SignatureChecker | undefined,
  ) {
    this.start = start;
    this.source = source;
    this.blocks = blocks;
    this.replay = replay;
    this.senders = senders;
    this.certifiedTo = replay.height;
  }

  async run(to: Height): Promise<VerifySummary> {
    const from = this.replay.height;
    const startedAt = performance.now();
    let detail = this.checkState(from);
    let height = from;
    while (detail === undefined && this.senders?.first === undefined && height < to) {
      height = Height.of(height + 1);
      const { block, bodies } = storedBlock({ source: this.source, blocks: this.blocks }, height);
      detail = this.check(block, bodies);
      if (detail === undefined) await this.senders?.add(height, bodies);
      reportProgress("Executing blocks", height - from, to - from);
    }
    await this.senders?.drain();
    const seconds = Math.round(performance.now() - startedAt) / 1_000;
    // A bad signature is always the earliest difference: only blocks that otherwise match are checked.
    const difference =
      this.senders?.first ?? (detail === undefined ? this.uncertified(to) : { height, detail });
    const { transactions, certificates, certifiedTo } = this;
    const signatures = this.senders?.verifiedCount ?? 0;
    return { from, to, transactions, certificates, certifiedTo, signatures, seconds, difference };
  }

  /** Reports a chain that ends in too many blocks without a certificate. Anyone could forge such blocks. */
  private uncertified(to: Height): Difference | undefined {
    if (to - this.certifiedTo <= UNCERTIFIED_MAX) return undefined;
    const detail = "no certificate covers this or any later height";
    return { height: Height.of(this.certifiedTo + 1), detail };
  }

  /** The base state of the replay must match the stored root at that height. */
  private checkState(height: Height): string | undefined {
    const outcome = this.blocks.outcome(height) ?? readRecord(this.source, tables.adopted, height);
    if (outcome === undefined) return undefined;
    const { state, engine } = this.replay;
    return (
      compareDigests("the state root", outcome.stateRoot, state.head.root) ??
      compareOutcomes(outcome, { ...outcome, ...consensusFieldsOf(engine.consensusState()) })
    );
  }

  private check(block: BlockRecord, bodies: readonly Uint8Array[]): string | undefined {
    const { height } = block;
    const outcome = this.blocks.outcome(height);
    if (outcome === undefined) return "the execution outcome is missing";
    const mismatch = this.checkOrder(block, bodies);
    if (mismatch !== undefined) return mismatch;
    const applied = this.replay.apply(block, bodies);
    this.signers ??= toValidatorKeys(applied.validators);
    this.transactions += bodies.length;
    return (
      compareDigests("the state root", outcome.stateRoot, applied.stateRoot) ??
      compareDigests("the receipts root", outcome.receiptsRoot, applied.receiptsRoot) ??
      compareItems("receipt", [...this.blocks.encodedReceipts(height)], applied.encodedReceipts) ??
      compareItems("event", [...this.blocks.encodedEvents(height)], applied.encodedEvents) ??
      compareOutcomes(outcome, outcomeOf(block, applied)) ??
      this.checkPastValues(applied) ??
      this.checkFinality(block, applied) ??
      checkLinks(this.source, applied.receipts)
    );
  }

  /** N-406: A missing past value (N-115) would make a later value look older than it is. */
  private checkPastValues({ height, writes }: AppliedBlock): string | undefined {
    if (height <= (readRecord(this.source, tables.earliestState, SINGLETON_KEY) ?? height)) return undefined;
    const lost = writes.find(
      ({ key }) => this.source.get(tableKey(tables.history, { key, height })) === undefined,
    );
    return lost && `the past value of entry ${bytesToHex(lost.key)} is missing`;
  }

  /** The txid commits to each transaction's bytes, and the block hash commits to their order. */
  private checkOrder(block: BlockRecord, bodies: readonly Uint8Array[]): string | undefined {
    const { height, epoch, digest, parentBlockHash, transactions } = block;
    const badIndex = transactions.findIndex(({ txid }, i) => {
      return !equalBytes(nativeHasher.sha256(must(bodies[i], "a transaction body")), txid);
    });
    if (badIndex >= 0) return `the body of transaction ${badIndex} does not match its txid`;
    const previousHash =
      height === 1 ? this.start.genesis.digest : this.blocks.block(Height.of(height - 1))?.blockHash;
    return (
      (previousHash && compareDigests("the parent hash", parentBlockHash, previousHash)) ??
      compareDigests(
        "the block hash",
        block.blockHash,
        blockHash(this.start.chain, epoch, digest, parentBlockHash, transactions),
      )
    );
  }

  private checkFinality(
    { height, digest, blockHash: hash }: BlockRecord,
    applied: AppliedBlock,
  ): string | undefined {
    const finality = readRecord(this.source, tables.finalities, height);
    if (finality === undefined) return undefined;
    this.certificates++;
    const mismatch =
      compareDigests("the certified cut", digest, finality.digest) ??
      compareDigests("the certified block", hash, finality.blockHash) ??
      compareDigests("the certified state", applied.stateRoot, finality.stateRoot) ??
      this.checkSigners(finality, applied);
    if (mismatch === undefined) this.certifiedTo = height;
    return mismatch;
  }

  private checkSigners(finality: FinalityCertificate, applied: AppliedBlock): string | undefined {
    const { validators, nextValidators } = consensusFieldsOf(applied);
    if (!equalKeyLists(validators, this.signers ?? []))
      return "the previous validator set did not certify the change to this one";
    if (finality.nextValidatorsHash !== undefined) this.signers = nextValidators ?? validators;
    const committeeOf = () => new Committee(finality.epoch, validators);
    const verifier = new MessageVerifier(this.start.chain, committeeOf, nativeVerifier);
    const result = verifier.verify({ kind: "finality", finality });
    return isRejection(result) ? `the certificate is not signed by the validator set: ${result}` : undefined;
  }
}

/** Consensus takes its validator sets from the stored outcomes. */
function compareOutcomes(stored: OutcomeRecord, expected: OutcomeRecord): string | undefined {
  const isSame = equalBytes(encode(outcomeRecord, stored), encode(outcomeRecord, expected));
  return isSame ? undefined : "the stored execution outcome differs";
}

function compareDigests(label: string, stored: Uint8Array, expected: Uint8Array): string | undefined {
  return equalBytes(stored, expected)
    ? undefined
    : `${label} is stored as ${bytesToHex(stored)}, expected ${bytesToHex(expected)}`;
}

/** Signatures are awaited in groups of this size. The replay waits if two groups are unverified. */
const GROUP_SIZE = 1_024;

interface SignatureFailure {
  readonly height: Height;
  readonly index: number;
  readonly code: string;
}

/** N-110: Verifies sender signatures on worker threads while blocks are being replayed. */
class SignatureChecker {
  private readonly pool: VerifierPool;
  private readonly failed = new AbortController();
  private currentGroup: Promise<void>[] = [];
  private groupSize = 0;
  private previousGroup: Promise<unknown> = Promise.resolve();
  /** Stays short, because the replay stops at the first known failure. */
  private readonly failures: SignatureFailure[] = [];
  verifiedCount = 0;

  constructor(chainId: string) {
    const onFailure = (error: unknown) => this.failed.abort(error);
    // Leave one core for the replay.
    this.pool = new VerifierPool({
      ledger: nodeLedger,
      chainId,
      threads: Math.max(1, availableParallelism() - 1),
      onFailure,
    });
  }

  /** The earliest known failure in chain order. Workers finish out of order. */
  get first(): Difference | undefined {
    const [first] = this.failures.toSorted((a, b) => a.height - b.height || a.index - b.index);
    if (first === undefined) return undefined;
    const { height, index, code } = first;
    return { height, detail: `transaction ${index} has an invalid sender signature: ${code}` };
  }

  async add(height: Height, bodies: readonly Uint8Array[]): Promise<void> {
    if (bodies.length > 0) this.currentGroup.push(this.verify(height, bodies));
    this.groupSize += bodies.length;
    if (this.groupSize < GROUP_SIZE) return;
    this.groupSize = 0;
    const { previousGroup, currentGroup } = this;
    this.previousGroup = Promise.all(currentGroup);
    this.currentGroup = [];
    await this.waitFor(previousGroup);
  }

  /** Waits until every queued transaction is verified. */
  async drain(): Promise<void> {
    await this.waitFor(Promise.all([this.previousGroup, ...this.currentGroup]));
  }

  close(): Promise<void> {
    return this.pool.close();
  }

  /** A race against one long-lived promise would keep memory for every group. */
  private waitFor(group: Promise<unknown>): Promise<unknown> {
    const { signal } = this.failed;
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      signal.onabort = () => reject(signal.reason);
      group.then(resolve, reject);
    });
  }

  private async verify(height: Height, bodies: readonly Uint8Array[]): Promise<void> {
    const results = await this.pool.verifyTransactions(bodies);
    this.verifiedCount += results.length;
    for (const [index, { code }] of results.entries())
      if (code !== undefined) this.failures.push({ height, index, code });
  }
}

export function formatVerifySummary(summary: VerifySummary): string {
  const { from, to, transactions, certificates, certifiedTo, signatures, seconds, difference } = summary;
  if (difference !== undefined) return `verify: height ${difference.height} differs: ${difference.detail}`;
  const senders = signatures === 0 ? [] : [`${signatures} sender signatures`];
  const counts = [`${transactions} transactions`, `${certificates} certificates`, ...senders, `${seconds} s`];
  const rest = to > certifiedTo ? `; heights from ${certifiedTo + 1} have no certificate yet` : "";
  return `verify: heights ${from + 1} to ${certifiedTo} match their certificates: ${counts.join(", ")}${rest}`;
}

function compareItems(name: string, stored: readonly Uint8Array[], expected: readonly Uint8Array[]) {
  const at = expected.findIndex((it, i) => !equalBytes(it, stored[i] ?? new Uint8Array()));
  if (at >= 0) return `${name} ${at} differs`;
  return stored.length > expected.length ? `${name} ${expected.length} differs` : undefined;
}
