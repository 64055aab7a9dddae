import {
  isValidatorKey,
  type LaneAdvance,
  OrderEngine,
  type OrderPoint,
  type SightedBatch,
  TransactionTable,
  type ValidatorKey,
} from "@touchmark/consensus";
import {
  assert,
  Duration,
  Height,
  isRejection,
  must,
  Nanos,
  type Prng,
  Seq,
  toDigest,
  toTxid,
  ZERO_DIGEST,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { median } from "@touchmark/report";
import type { Bench, Context, Measured } from "../figure.ts";
import { measureTogether } from "../harness.ts";
import { Laps, type Tally } from "../laps.ts";

/**
 * The cost of ordering per transaction: merging the lanes' timestamps cut by cut (O-1 to O-4) and settling
 * each cut. Each lane receives a transaction with its own delay, so its sightings can span two cuts, as on a
 * real network.
 *
 * The baseline reads every timestamp once and sorts one timestamp per transaction.
 */
const GENESIS = 1_790_000_000_000_000_000n;
const PERIOD_NS = 30_000_000;
const JITTER_NS = 6_000_000;
const TTL = 300_000_000_000n;
const BATCH = 1_024;
/** The number of open cuts before the first is settled, equal to the consensus window. */
const DEPTH = 4;
const CUTS = DEPTH + 3;
const TRANSACTION_BYTES = 300;

interface OrderPlan {
  readonly lanes: number;
  /** Transactions per cut. */
  readonly transactions: number;
}

/** One lane's sightings in order. Typed arrays avoid garbage that would distort the measurement. */
interface LaneSightings {
  readonly indexes: Int32Array;
  readonly timestamps: BigUint64Array;
}

/** The inputs that can be reused across transaction tables. */
interface Fixture {
  readonly plan: OrderPlan;
  readonly keys: readonly ValidatorKey[];
  readonly txids: readonly ReturnType<typeof toTxid>[];
  readonly sightings: readonly LaneSightings[];
}

function drawFixture(prng: Prng, plan: OrderPlan): Fixture {
  const keys = Array.from({ length: plan.lanes }, () => {
    const key = prng.bytes(32);
    assert(isValidatorKey(key), "a key has 32 bytes");
    return key;
  });
  const count = plan.transactions * CUTS;
  const txids = Array.from({ length: count }, () => toTxid(prng.bytes(32)));
  return { plan, keys, txids, sightings: keys.map(() => drawSightings(prng, plan.transactions, count)) };
}

function drawSightings(prng: Prng, perCut: number, count: number): LaneSightings {
  const gap = PERIOD_NS / perCut;
  const arrivals = Float64Array.from(
    { length: count },
    (_, i) => Math.floor(i * gap) + 1 + prng.below(JITTER_NS),
  );
  const indexes = Int32Array.from({ length: count }, (_, i) => i);
  indexes.sort((a, b) => (arrivals[a] ?? 0) - (arrivals[b] ?? 0) || a - b);
  const timestamps = new BigUint64Array(count);
  // S-1: strictly increasing.
  let last = 0;
  indexes.forEach((index, i) => {
    last = Math.max(arrivals[index] ?? 0, last + 1);
    timestamps[i] = GENESIS + BigInt(last);
  });
  return { indexes, timestamps };
}

type Cuts = readonly (readonly LaneAdvance[])[];

/** Builds each cut's lane advances from the records of this table. */
function makeCuts({ keys, txids, sightings }: Fixture, table: TransactionTable): Cuts {
  const validUntil = Nanos.of(GENESIS + TTL / 2n);
  const records = txids.map((txid) => {
    const record = table.use(txid);
    record.metadata = { txid, sender: txid, validUntil, bytes: TRANSACTION_BYTES };
    return record;
  });
  const digests = Array.from({ length: CUTS + 1 }, (_, cut) => toDigest(new Uint8Array(32).fill(cut)));
  const offsets = keys.map(() => 0);
  return digests.map((digest, cut) => {
    const head = Nanos.of(GENESIS + BigInt((cut + 1) * PERIOD_NS));
    return keys.map((key, lane) => {
      const { indexes, timestamps } = must(sightings[lane], "the lane's sightings");
      const from = must(offsets[lane], "an offset");
      let until = from;
      while (until < timestamps.length && must(timestamps[until], "timestamp") <= head) until++;
      offsets[lane] = until;
      const batches: SightedBatch[] = [];
      for (let at = from; at < until; at += BATCH) {
        const end = Math.min(at + BATCH, until);
        batches.push({
          records: Array.from(indexes.subarray(at, end), (index) => must(records[index], "record")),
          timestamps: timestamps.slice(at, end),
        });
      }
      return { key, tip: { seq: Seq.of(cut + 1), digest }, head, batches, counts: true };
    });
  });
}

/** Orders and settles all cuts. Returns the number of transactions. */
function orderAll(engine: OrderEngine, cuts: Cuts, f: number): number {
  const open: OrderPoint[] = [];
  let ordered = 0;
  let parent = engine.settled;
  for (const lanes of cuts) {
    const height = Height.of(parent.height + 1);
    const point = engine.extend(parent, { height, parentDigest: ZERO_DIGEST, f, lanes });
    assert(!isRejection(point) && "horizon" in point, "the benchmark's cut is valid");
    open.push(point);
    if (open.length > DEPTH) engine.settle(must(open.shift(), "point"));
    parent = point;
    ordered += point.transactions.length;
  }
  return ordered;
}

function mergeLap(fixture: Fixture): (tally: Tally) => void {
  const { plan, keys, txids } = fixture;
  const limits = {
    ttl: Duration.of(TTL),
    blockTransactionsMax: 2 * plan.transactions,
    blockBytesMax: 2 * plan.transactions * TRANSACTION_BYTES,
  };
  return ({ ms, items }) => {
    const table = new TransactionTable();
    const cuts = makeCuts(fixture, table);
    const engine = OrderEngine.atGenesis({ limits, table, hasher: nativeHasher }, Nanos.of(GENESIS), keys);
    const startedAt = performance.now();
    const ordered = orderAll(engine, cuts, Math.floor((plan.lanes - 1) / 3));
    ms[0] = (ms[0] ?? 0) + performance.now() - startedAt;
    assert(ordered === txids.length, "every transaction is ordered");
    items[0] = (items[0] ?? 0) + ordered;
  };
}

function baselineLap({ sightings, txids }: Fixture): (tally: Tally) => void {
  return ({ ms, items }) => {
    const startedAt = performance.now();
    let highest = 0n;
    for (const { timestamps } of sightings)
      for (const timestamp of timestamps) if (timestamp > highest) highest = timestamp;
    const sorted = must(sightings[0], "a lane").timestamps.slice().sort();
    ms[0] = (ms[0] ?? 0) + performance.now() - startedAt;
    assert(sorted.length === txids.length && highest > GENESIS, "the baseline read every timestamp");
    items[0] = (items[0] ?? 0) + txids.length;
  };
}

const FULL_CUT = 10_000;
const TINY_CUT = 100;
/** Fewer inputs mean a smoke run. */
const FULL_INPUTS = 1_000;

function mergeBench(lanes: number, max: number): Bench {
  const baselineLabel = "reading each timestamp, and sorting one per transaction";
  return {
    kinds: [
      { bench: `micro.order.merge-${lanes}-lanes`, unit: "ns", baselineLabel, target: { of: "value", max } },
    ],
    run({ prng, plan, inputs }: Context): readonly Measured[] {
      const transactions = inputs < FULL_INPUTS ? TINY_CUT : FULL_CUT;
      const fixture = drawFixture(prng, { lanes, transactions });
      const ours = new Laps(1, mergeLap(fixture));
      const baseline = new Laps(1, baselineLap(fixture), plan.runMs / 2);
      measureTogether([ours, baseline], plan);
      return [
        { value: median(must(ours.runs[0], "runs")), baseline: median(must(baseline.runs[0], "runs")) },
      ];
    },
  };
}

export const orderBenches: readonly Bench[] = [mergeBench(4, 1_500), mergeBench(31, 8_000)];
