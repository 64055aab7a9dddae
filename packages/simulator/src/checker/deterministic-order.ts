import type { Block, EpochSettings, LaneBatch, OrderedTransaction, Tip } from "@touchmark/consensus";
import {
  type Digest,
  equalBytes,
  isRejection,
  Nanos,
  type Result,
  reject,
  Seq,
  ZERO_DIGEST,
} from "@touchmark/core";
import { type Batches, digestOfCut, hashOfBlock } from "./batches.ts";
import { differ, settingsOf, withBlockLimits } from "./epoch-settings.ts";
import { compareBigints, latest, nameOfBytes, nameOfLane } from "./helpers.ts";
import { atEnd, type Property } from "./property.ts";
import { countFitting, type Due, ReferenceOrder, sortByRank } from "./reference-order.ts";
import type { RunLog } from "./run-log.ts";
import type { ValidatorSet } from "./validator-sets.ts";

interface Selection {
  readonly horizon: bigint;
  /** The block's transactions, in their final order (O-3). */
  readonly due: readonly Due[];
}

/**
 * Checks that the cuts alone determine the order. Each delivered block is recomputed from its cut and the
 * batches that were sent, and its horizon, transactions, times, expiry marks, digest and hash must match
 * (C-2, O-1 to O-4). Cuts must be well formed (C-1, C-3) and in the right epoch (E-1).
 *
 * Only the first mismatch is reported, because later heights depend on it.
 */
export function deterministicOrder(log: RunLog): Property {
  return atEnd("deterministic-order", () => {
    const replay = new BlockReplay(log);
    for (const { block } of log.deliveries.chain) {
      const set = log.sets.of(block.epoch);
      const reason =
        set === undefined ? "the validator set of its epoch is unknown" : replay.checkBlock(block, set);
      if (replay.hasUnseenBatch) return [];
      if (reason !== undefined) return [`height ${block.height}: ${reason}`];
    }
    return [];
  });
}

class BlockReplay {
  /**
   * Set if a cluster's only validator ordered a batch but crashed before sending it. The check then stops.
   */
  hasUnseenBatch = false;
  private readonly log: RunLog;
  private readonly lanes: LanePositions;
  private readonly order: ReferenceOrder;
  private digest: Digest;
  private blockHash: Digest;
  private epoch = 0;
  /** E-1: the last height of the epoch. */
  private epochEnd: number;
  private settings: EpochSettings;
  private horizon: bigint;
  private lastTime = 0n;

  constructor(log: RunLog) {
    const { params, genesis } = log.setup;
    this.log = log;
    const tip = { seq: Seq.of(0), digest: ZERO_DIGEST };
    this.lanes = new LanePositions(log.batches, params.laneAheadBatches, tip, genesis.time);
    this.order = new ReferenceOrder(params, log.transactions);
    this.epochEnd = params.epochHeights;
    this.settings = settingsOf(log, 0);
    this.digest = genesis.digest;
    this.blockHash = genesis.digest;
    this.horizon = genesis.time;
  }

  /** Describes how the block differs from the recomputed one, or returns undefined if it matches. */
  checkBlock(block: Block, set: ValidatorSet): string | undefined {
    const { cut, epoch, height } = block;
    this.startEpoch(height);
    if (epoch !== this.epoch) return `E-1: the block has epoch ${epoch}, expected ${this.epoch}`;
    if (cut.height !== height) return `C-1: the cut has height ${cut.height}`;
    if (!equalBytes(cut.parent, this.digest)) return `C-1: unexpected parent ${nameOfBytes(cut.parent)}`;

    const selection = this.choose(block, set);
    if (isRejection(selection)) return String(selection.data["reason"]);
    if (block.horizon !== selection.horizon) return `C-2: horizon ${block.horizon}, not ${selection.horizon}`;
    const transactions = this.timesOf(selection.due);
    const reason = differenceOf(block.transactions, transactions) ?? this.checkHashes(block, transactions);
    if (reason !== undefined) return reason;

    for (const { seen } of selection.due) this.order.markOrdered(seen.key);
    this.digest = block.digest;
    this.blockHash = block.blockHash;
    this.horizon = block.horizon;
    this.lastTime = transactions.at(-1)?.time ?? this.lastTime;
    return undefined;
  }

  /**
   * E-1: an epoch lasts `epochHeights` heights. After a suspension, new validators or new settings, it lasts at
   * most `window` more heights.
   */
  private startEpoch(height: number): void {
    const { epochHeights, window } = this.log.setup.params;
    const before = this.log.deliveries.executedAt(height - 1);
    const isChange =
      before !== undefined &&
      (before.suspends || before.nextValidators !== undefined || differ(before.nextSettings, this.settings));
    if (isChange && height - 1 + window < this.epochEnd) this.epochEnd = height - 1 + window;
    if (height <= this.epochEnd) return;
    this.epoch++;
    this.settings = settingsOf(this.log, this.epoch);
    this.epochEnd += epochHeights;
  }

  /**
   * Advances the lanes to the cut's tips, and computes the block's horizon and due transactions. The horizon
   * may advance as far as the (f + 1)-th smallest head of the counting lanes. If that head is not after the
   * parent's horizon, the block is empty, and its cut must add a batch.
   */
  private choose({ cut }: Block, set: ValidatorSet): Result<Selection, CutCode> {
    if (cut.tips.length < set.n) return invalidCut(`C-1: ${cut.tips.length} tips for ${set.n} lanes`);
    const added = this.lanes.advance(set.keys, cut.tips);
    if (isRejection(added)) {
      this.hasUnseenBatch = added.code === "BATCH_UNSEEN" && set.n === 1;
      return added;
    }

    const suspended = added.find(({ lane }) => set.keys.includes(lane) && !set.counting.includes(lane));
    if (suspended !== undefined) {
      return invalidCut(`E-1: the suspended ${nameOfLane(suspended.lane)} advances`);
    }

    for (const { lane, batch } of added) this.order.add(this.log.batches, lane, batch);
    const heads = set.counting.map((lane) => this.lanes.headOf(lane)).sort(compareBigints);
    const head = heads[set.f] ?? this.horizon;
    if (head > this.horizon) return this.fit(set, head);
    if (added.length === 0) {
      return invalidCut(`C-2: the (f + 1)-th smallest head ${head} is not after the parent's horizon`);
    }
    return { horizon: this.horizon, due: [] };
  }

  /**
   * C-2: selects the unordered transactions whose consensus timestamp is at most `head`, the highest horizon
   * that the lanes allow. If they do not fit in a block, lowers the horizon.
   */
  private fit(set: ValidatorSet, head: bigint): Selection {
    const params = withBlockLimits(this.log.setup.params, this.settings);
    const all = this.order.due(set, head, this.horizon);
    if (countFitting(all, params) === all.length) return { horizon: head, due: this.rank(all) };
    const byTimestamp = [...all].sort((a, b) => compareBigints(a.c, b.c));
    const firstExcluded = byTimestamp[countFitting(byTimestamp, params)];
    const lower = (firstExcluded?.c ?? 0n) - 1n;
    if (lower > this.horizon) return { horizon: lower, due: this.rank(all.filter((it) => it.c <= lower)) };
    const horizon = this.horizon + 1n;
    const ranked = this.rank(all.filter((it) => it.c <= horizon));
    return { horizon, due: ranked.slice(0, countFitting(ranked, params)) };
  }

  private rank(due: readonly Due[]): readonly Due[] {
    return sortByRank(due, this.digest, this.log.setup.chain.hasher);
  }

  /** O-4: a transaction's time is its consensus timestamp `c`, raised if needed so that times increase. */
  private timesOf(due: readonly Due[]): readonly OrderedTransaction[] {
    let last = this.lastTime;
    return due.map(({ seen, c, validUntil }) => {
      last = latest(c, this.horizon + 1n, last + 1n);
      return { txid: seen.txid, time: Nanos.of(last), expired: last > validUntil };
    });
  }

  private checkHashes(block: Block, transactions: readonly OrderedTransaction[]): string | undefined {
    const { chain } = this.log.setup;
    const { epoch, cut, digest, parentBlockHash, blockHash, horizon, timersUntil } = block;
    if (!equalBytes(digest, digestOfCut(chain, epoch, cut))) return "its digest does not match its cut";
    if (!equalBytes(parentBlockHash, this.blockHash)) {
      return "its parent hash does not match the previous block";
    }
    const hash = hashOfBlock(chain, { epoch, transactions }, digest, parentBlockHash);
    if (!equalBytes(blockHash, hash)) return "its hash does not match its transactions";
    const until = latest(horizon, transactions.at(-1)?.time ?? 0n);
    return timersUntil === until ? undefined : `O-4: timersUntil ${timersUntil}, not ${until}`;
  }
}

function differenceOf(
  actual: readonly OrderedTransaction[],
  expected: readonly OrderedTransaction[],
): string | undefined {
  const count = Math.max(actual.length, expected.length);
  for (let i = 0; i < count; i++) {
    const a = actual[i];
    const b = expected[i];
    const isSame =
      a !== undefined &&
      b !== undefined &&
      a.time === b.time &&
      a.expired === b.expired &&
      equalBytes(a.txid, b.txid);
    if (!isSame) return `transaction ${i} is ${describeOrdered(a)}, expected ${describeOrdered(b)}`;
  }
  return undefined;
}

function describeOrdered(transaction: OrderedTransaction | undefined): string {
  if (transaction === undefined) return "none";
  return `${nameOfBytes(transaction.txid)} at ${transaction.time}${transaction.expired ? " (expired)" : ""}`;
}

interface LanePosition {
  readonly tip: Tip;
  readonly head: bigint;
}

interface LaneStep {
  readonly position: LanePosition;
  /** The batches that the cut adds to the lane, oldest first. */
  readonly batches: readonly LaneBatch[];
}

type CutCode = "CUT_BREAKS_RULES" | "BATCH_UNSEEN";

function invalidCut(reason: string): Result<never, CutCode> {
  return reject("CUT_BREAKS_RULES", { reason });
}

/**
 * C-1, C-3: collects the batches that a cut adds to a lane, by following the hash links from the cut's tip
 * back to the parent cut's tip. There may be at most `batchesMax` of them.
 */
function walkLane(
  sent: Batches,
  lane: string,
  from: LanePosition,
  tip: Tip,
  batchesMax: number,
): Result<LaneStep, CutCode> {
  if (tip.seq < from.tip.seq) return invalidCut(`C-1: ${nameOfLane(lane)} goes back to ${tip.seq}`);
  if (tip.seq - from.tip.seq > batchesMax) return invalidCut(`C-3: ${nameOfLane(lane)} runs too far ahead`);

  const batches: LaneBatch[] = [];
  let digest: Uint8Array = tip.digest;
  for (let seq: number = tip.seq; seq > from.tip.seq; seq--) {
    const seen = sent.find(lane, seq, digest);
    if (seen === undefined) {
      const reason = `C-1: batch ${seq} ${nameOfBytes(digest)} of ${nameOfLane(lane)} was never sent`;
      return reject("BATCH_UNSEEN", { reason });
    }
    batches.push(seen.batch);
    digest = seen.batch.prev;
  }
  if (!equalBytes(digest, from.tip.digest)) {
    return invalidCut(`C-1: ${nameOfLane(lane)} does not extend its committed prefix`);
  }

  batches.reverse();
  return { position: { tip, head: batches.at(-1)?.head ?? from.head }, batches };
}

/** How far the cuts so far cover each lane. Lanes start at sequence number 0 and the genesis time. */
class LanePositions {
  private readonly sent: Batches;
  private readonly batchesMax: number;
  private readonly genesis: LanePosition;
  private readonly positions = new Map<string, LanePosition>();

  constructor(sent: Batches, batchesMax: number, genesisTip: Tip, genesisTime: bigint) {
    this.sent = sent;
    this.batchesMax = batchesMax;
    this.genesis = { tip: genesisTip, head: genesisTime };
  }

  headOf(lane: string): bigint {
    return (this.positions.get(lane) ?? this.genesis).head;
  }

  /** Advances every lane to its tip in the cut and returns the added batches. */
  advance(
    keys: readonly string[],
    tips: readonly Tip[],
  ): Result<readonly { readonly lane: string; readonly batch: LaneBatch }[], CutCode> {
    const added: { lane: string; batch: LaneBatch }[] = [];
    for (const [i, tip] of tips.entries()) {
      // E-1: joiners' tips come after the validators' tips. To find a joiner's key, look up its batch.
      const lane = keys[i] ?? this.sent.laneOf(tip.seq, tip.digest);
      if (lane === undefined && tip.seq === 0 && equalBytes(tip.digest, ZERO_DIGEST)) continue;
      if (lane === undefined) return invalidCut(`C-1: tip ${i} belongs to no known lane`);
      const from = this.positions.get(lane) ?? this.genesis;
      const step = walkLane(this.sent, lane, from, tip, this.batchesMax);
      if (isRejection(step)) return step;
      this.positions.set(lane, step.position);
      for (const batch of step.batches) added.push({ lane, batch });
    }
    return added;
  }
}
