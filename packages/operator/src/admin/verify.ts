/** `touchmark-node verify`: checks a stopped node's data by replaying its blocks. */

import { availableParallelism } from "node:os";
import { bytesToHex, Height } from "@touchmark/core";
import { outcomeOf } from "@touchmark/node/execution/block-executor";
import type { DeliveredBlock } from "@touchmark/node/execution/block-history";
import { consensusFieldsOf } from "@touchmark/node/execution/block-records";
import { firstStoredHeight, readRecord, tableKey, tables } from "@touchmark/node/execution/tables";
import { reportProgress } from "@touchmark/node/runtime/progress";
import { checkAllFiles } from "@touchmark/node/storage/level-files/check-files";
import { openState } from "@touchmark/node/storage/level-store";
import { readWalRecords } from "@touchmark/node/storage/wal/offline-wal";
import { VerifierPool } from "@touchmark/node/verify/verifier-pool";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { type AppliedBlock, SINGLETON_KEY, type StateHead, viewOf } from "@touchmark/state";
import { findActivationSnapshot } from "./activation-snapshot.ts";
import { BlockChecker, compareDigests, compareOutcomes, type HeightRange, rangeOf } from "./block-checks.ts";
import { openStoppedChain, type StoppedChain } from "./databases.ts";
import { type Replay, requireOwnVersion, startReplay, storedBlock } from "./replay.ts";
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
  /** The height of the state that the replay started from. Undefined if there was none (N-1062). */
  readonly from: Height | undefined;
  readonly to: Height;
  /** The heights that were checked without execution. */
  readonly checked: HeightRange | undefined;
  readonly executed: HeightRange | undefined;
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
 * signatures. The blocks before the start of the replay are checked without execution (N-1061).
 */
export async function verifyChain({
  home,
  snapshot,
  checkSignatures,
}: VerifyOptions): Promise<VerifySummary> {
  checkSnapshotPath(snapshot);
  await using chain = await openStoppedChain(home);
  const { start, source } = chain;

  requireOwnVersion(source);
  checkAllFiles(source.path);
  // The node cannot start with a damaged WAL, so the data is not intact without this check.
  await readWalRecords(chain.paths.wal, start.chain);

  // L-23: Opening the state checks that the stored entries match the root of the last block.
  const { head } = openState(nodeLedger, start.chain, source);
  await verifyPages(chain, head);

  const canReplay = snapshot !== undefined || !lacksBase(chain, head.height);
  const replay = canReplay ? await startReplay(chain, snapshot, head.height) : undefined;
  const senders = checkSignatures ? new SignatureChecker(start.chain.chainId) : undefined;
  try {
    const summary = await new ChainVerifier(chain, head, replay, senders).run();
    const detail =
      replay && compareDigests("the root of the latest state", head.root, replay.state.head.root);
    const inState = detail === undefined ? undefined : { height: head.height, detail };
    return { ...summary, difference: summary.difference ?? inState ?? verifyStorage(chain, head.height) };
  } finally {
    await senders?.close();
    await replay?.close();
  }
}

/** N-1062: until the activation snapshot exists, the certificates from the genesis on can confirm the state. */
function lacksBase({ start, source, paths }: StoppedChain, height: Height): boolean {
  const hasSnapshot = (findActivationSnapshot(paths)?.height ?? Height.max) <= height;
  return start.isEarlierVersion && !hasSnapshot && firstStoredHeight(source) === 1;
}

class ChainVerifier {
  private readonly chain: StoppedChain;
  private readonly to: Height;
  private readonly replay: Replay | undefined;
  /** The state after the last block that is not executed. */
  private readonly base: StateHead;
  private readonly checker: BlockChecker;
  private readonly senders: SignatureChecker | undefined;

  constructor(
    chain: StoppedChain,
    head: StateHead,
    replay: Replay | undefined,
    senders: SignatureChecker | undefined,
  ) {
    this.chain = chain;
    this.to = head.height;
    this.replay = replay;
    this.base = replay?.state.head ?? head;
    this.checker = new BlockChecker(chain, viewOf(replay?.store ?? chain.source));
    this.senders = senders;
  }

  async run(): Promise<VerifySummary> {
    const { chain, to, base, replay, checker, senders } = this;
    const first = firstStoredHeight(chain.source);
    const startedAt = performance.now();

    let height = Height.of(first - 1);
    let detail = height === base.height ? this.checkBase() : undefined;
    let transactions = 0;
    while (detail === undefined && senders?.first === undefined && height < to) {
      height = Height.of(height + 1);
      const stored = storedBlock(chain, height);
      const isExecuted = replay !== undefined && height > base.height;
      detail = isExecuted
        ? this.execute(replay, stored)
        : checker.checkUnexecuted(stored, height === base.height);
      if (height === base.height) detail ??= this.checkBase();
      if (detail === undefined) await senders?.add(height, stored.bodies);

      transactions += stored.bodies.length;
      reportProgress(isExecuted ? "Executing blocks" : "Checking blocks", height - first + 1, to - first + 1);
    }

    await senders?.drain();
    return {
      from: replay && base.height,
      to,
      checked: rangeOf(first, base.height),
      executed: rangeOf(base.height + 1, to),
      transactions,
      certificates: checker.certificates,
      certifiedTo: checker.certifiedTo,
      signatures: senders?.verifiedCount ?? 0,
      seconds: Math.round(performance.now() - startedAt) / 1_000,
      // A bad signature is always the earliest difference: only blocks that otherwise match are checked.
      difference: senders?.first ?? (detail === undefined ? this.uncertified() : { height, detail }),
    };
  }

  /** Reports a chain that ends in too many blocks without a certificate. Anyone could forge such blocks. */
  private uncertified(): Difference | undefined {
    const { certifiedTo } = this.checker;
    if (this.to - certifiedTo <= UNCERTIFIED_MAX) return undefined;
    return { height: Height.of(certifiedTo + 1), detail: "no certificate covers this or any later height" };
  }

  /** The base state must match the stored outcome at its height. */
  private checkBase(): string | undefined {
    const { chain, base, replay } = this;
    if (replay !== undefined) this.checker.continueFrom(base.height);
    const outcome =
      chain.blocks.outcome(base.height) ?? readRecord(chain.source, tables.adopted, base.height);
    if (outcome === undefined) return undefined;
    return (
      compareDigests("the state root", outcome.stateRoot, base.root) ??
      compareOutcomes(outcome, {
        ...outcome,
        ...(replay && consensusFieldsOf(replay.engine.consensusState())),
      })
    );
  }

  private execute(replay: Replay, { block, bodies }: DeliveredBlock): string | undefined {
    const { chain, checker } = this;
    const outcome = chain.blocks.outcome(block.height);
    if (outcome === undefined) return "the execution outcome is missing";
    const mismatch = checker.checkOrder(block, bodies);
    if (mismatch !== undefined) return mismatch;
    const applied = replay.apply(block, bodies);
    return (
      compareDigests("the state root", outcome.stateRoot, applied.stateRoot) ??
      compareDigests("the receipts root", outcome.receiptsRoot, applied.receiptsRoot) ??
      checker.checkReceipts(block.height, applied) ??
      compareOutcomes(outcome, outcomeOf(block, applied)) ??
      this.checkPastValues(applied) ??
      checker.checkFinality(block, outcome) ??
      checkLinks(chain.source, applied.receipts)
    );
  }

  /** N-406: A missing past value (N-115) would make a later value look older than it is. */
  private checkPastValues({ height, writes }: AppliedBlock): string | undefined {
    const { source } = this.chain;
    if (height <= (readRecord(source, tables.earliestState, SINGLETON_KEY) ?? height)) return undefined;
    const lost = writes.find(
      ({ key }) => source.get(tableKey(tables.history, { key, height })) === undefined,
    );
    return lost && `the past value of entry ${bytesToHex(lost.key)} is missing`;
  }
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
    for (const [index, { code }] of results.entries()) {
      if (code !== undefined) this.failures.push({ height, index, code });
    }
  }
}

export function formatVerifySummary(summary: VerifySummary): string {
  const { to, checked, executed, transactions, certificates, certifiedTo, signatures, seconds, difference } =
    summary;
  if (difference !== undefined) return `verify: height ${difference.height} differs: ${difference.detail}`;
  const senders = signatures === 0 ? [] : [`${signatures} sender signatures`];
  const counts = [`${transactions} transactions`, `${certificates} certificates`, ...senders, `${seconds} s`];
  const rest = to > certifiedTo ? `; heights from ${certifiedTo + 1} have no certificate yet` : "";
  const first = (checked ?? executed)?.from ?? to + 1;
  const result = `verify: heights ${first} to ${certifiedTo} match their certificates: ${counts.join(", ")}${rest}`;
  if (checked === undefined) return result;
  const others = executed ? `, and heights ${executed.from} to ${to} were executed` : "";
  const reason = summary.from === undefined ? ", because the node has no activation snapshot yet" : others;
  return `${result}\nverify: heights ${first} to ${checked.to} were checked without execution${reason}`;
}
