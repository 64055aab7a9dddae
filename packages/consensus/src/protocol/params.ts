import { assert, Duration, MILLISECOND, MINUTE, SECOND } from "@touchmark/core";
import { maxTime } from "./time.ts";

/** Protocol parameters. Those that affect validity must be identical on all validators. */
export interface Params {
  /** S-4 (δ): the interval between batches under light load. */
  readonly batchInterval: Duration;
  /** P-10: the longest that a batch or a proposal waits for a block in flight. Zero turns the wait off. */
  readonly batchingDelay: Duration;
  /** S-4: the minimum interval between heartbeats while no pending transaction needs a later head. */
  readonly spareHeartbeatInterval: Duration;
  /** S-4: the number of consecutive heartbeats (empty batches) before their interval starts doubling. */
  readonly heartbeatsBeforeBackoff: number;
  /** S-4: the maximum interval between heartbeats while work is pending. */
  readonly heartbeatGapMax: Duration;
  readonly batchSightingsMax: number;
  readonly batchBytesMax: number;
  /** O-2: the maximum validity of a transaction, and the age at which a sighting stops counting. */
  readonly ttl: Duration;
  /** S-2 (a): how long a transaction must remain valid for the first lane to sight it. */
  readonly minValidity: Duration;
  /** C-3: how far one cut may advance a lane. */
  readonly laneAheadBatches: number;
  readonly laneAheadBytes: number;
  /** S-6: the maximum number of sightings per lane whose transactions are still waiting to be ordered. */
  readonly liveMax: number;
  readonly blockTransactionsMax: number;
  readonly blockBytesMax: number;
  readonly transactionBytesMax: number;
  /** V-3: after this long without a block, validators accept an empty one. */
  readonly idleInterval: Duration;
  /** S-1: a transaction body loses its receive timestamp if its verification takes longer than this. */
  readonly verifyTimeout: Duration;
  /** S-2 (d): how long a body may be missing before it is fetched. */
  readonly fetchAfter: Duration;
  /** V-2 (Λ): validators reject a cut that omits a batch they reported to the leader this long ago. */
  readonly inclusionDelay: Duration;
  readonly inclusionDelayMax: Duration;
  /** P-5: how long the leader may leave work pending before a view change starts. */
  readonly viewTimeout: Duration;
  readonly viewTimeoutMax: Duration;
  /** P-16: delays doubled by failures halve after this many delivered heights. */
  readonly backoffDecayHeights: number;
  /** The size of the hash in tables of txids. The simulator lowers it to cause collisions. */
  readonly txidHashBits: number;
  /** P-6: the retransmission interval. */
  readonly resendInterval: Duration;
  /** P-2 (W): how many heights above the last final one may be voted on at once. */
  readonly window: number;
  /** S-7: two clocks agree if they differ by at most this much. */
  readonly clockAheadMax: Duration;
  readonly clockSampleTtl: Duration;
  readonly pingInterval: Duration;
  /** E-1: the maximum number of heights in an epoch. */
  readonly epochHeights: number;
  /** Y-1: validators sign a snapshot of the consensus state at every height divisible by this. */
  readonly snapshotEvery: number;
  /** S-8: they also sign one as soon as cuts have covered this many bytes of batches since the last. */
  readonly snapshotBytes: number;
  /** S-8: and one height after blocks have ordered this many transactions, which a restart would order again. */
  readonly snapshotTransactions: number;
  /** Y-1: how many recent heights a host keeps on disk for peers that are behind. It affects validity (S-8). */
  readonly retainedHeights: number;
}

/** The largest validator set that the wire formats and tests support. */
export const VALIDATORS_MAX = 31;
/** The wire format's limit on sightings per batch. */
export const BATCH_SIGHTINGS_FORMAT_MAX = 1_024;
/** The wire format's limit on `window`, and so on the cuts in a VIEW-CHANGE. */
export const WINDOW_FORMAT_MAX = 16;

/** V-3: an empty block is allowed if it advances some lane by this fraction of the per-cut limit. */
export const CATCH_UP_FRACTION = 1 / 4;

/** Upper bounds on the encoded size of one sighting, and of the rest of a batch with its signature. */
const SIGHTING_BYTES_MAX = 45;
const BATCH_OVERHEAD_BYTES_MAX = 168;

/**
 * S-4: the number of sightings in a full batch. If the batch does not fit in a cut (C-3), the batches before it
 * must be enough for an empty block (V-3). Otherwise no cut could ever reach it.
 */
export function sightingsPerBatch({ batchSightingsMax, batchBytesMax, laneAheadBytes }: Params): number {
  const bytes = Math.min(batchBytesMax, (1 - CATCH_UP_FRACTION) * laneAheadBytes);
  return Math.min(batchSightingsMax, Math.floor((bytes - BATCH_OVERHEAD_BYTES_MAX) / SIGHTING_BYTES_MAX));
}

/** The default parameters for `n` validators. */
export function defaultParams(n: number): Params {
  const params: Params = {
    batchInterval: Duration.of(maxTime(10n * MILLISECOND, BigInt(n) * MILLISECOND)),
    batchingDelay: Duration.of(100n * MILLISECOND),
    spareHeartbeatInterval: Duration.of(50n * MILLISECOND),
    heartbeatsBeforeBackoff: 10,
    heartbeatGapMax: SECOND,
    batchSightingsMax: 1_024,
    batchBytesMax: 64 * 1024,
    ttl: Duration.of(5n * MINUTE),
    // Half a second for each of the f + 1 lanes that must sight the transaction.
    minValidity: Duration.of(maxTime(2n * SECOND, BigInt(Math.floor((n - 1) / 3) + 1) * 500n * MILLISECOND)),
    laneAheadBatches: 512,
    laneAheadBytes: 4 * 1024 * 1024,
    liveMax: 32_768,
    blockTransactionsMax: 10_000,
    blockBytesMax: 8 * 1024 * 1024,
    transactionBytesMax: 64 * 1024,
    idleInterval: Duration.of(60n * SECOND),
    verifyTimeout: Duration.of(100n * MILLISECOND),
    fetchAfter: Duration.of(100n * MILLISECOND),
    inclusionDelay: Duration.of(250n * MILLISECOND),
    inclusionDelayMax: Duration.of(16n * SECOND),
    viewTimeout: SECOND,
    viewTimeoutMax: Duration.of(30n * SECOND),
    backoffDecayHeights: 100,
    txidHashBits: 32,
    resendInterval: SECOND,
    window: 4,
    clockAheadMax: SECOND,
    clockSampleTtl: Duration.of(10n * SECOND),
    pingInterval: Duration.of(3n * SECOND),
    epochHeights: 10_000,
    snapshotEvery: 1_000,
    snapshotBytes: 64 * 1024 * 1024,
    snapshotTransactions: 20_000,
    retainedHeights: 2_000,
  };
  checkParams(params);
  return params;
}

/** Asserts the relations between parameters that the rules depend on. */
export function checkParams(params: Params): void {
  assert(params.window <= WINDOW_FORMAT_MAX, `P-4: window must be at most ${WINDOW_FORMAT_MAX}`);
  assert(
    params.batchSightingsMax <= BATCH_SIGHTINGS_FORMAT_MAX,
    `S-4: batchSightingsMax must be at most ${BATCH_SIGHTINGS_FORMAT_MAX}`,
  );
  assert(params.window >= 1, "P-2: window must be at least 1");

  assert(
    params.viewTimeout >= 4n * params.inclusionDelay,
    "P-5: viewTimeout must be at least 4 × inclusionDelay",
  );
  assert(
    2n * params.batchingDelay <= params.inclusionDelay,
    "P-10: batchingDelay must be at most half of inclusionDelay",
  );
  assert(params.viewTimeoutMax >= params.viewTimeout, "P-5: viewTimeoutMax must be at least viewTimeout");
  assert(
    params.inclusionDelayMax >= params.inclusionDelay,
    "V-2: inclusionDelayMax must be at least inclusionDelay",
  );

  assert(
    params.blockBytesMax >= params.transactionBytesMax,
    "C-2: blockBytesMax must be at least transactionBytesMax",
  );
  assert(params.blockTransactionsMax >= 1, "C-2: blockTransactionsMax must be at least 1");
  assert(params.laneAheadBytes >= params.batchBytesMax, "C-3: laneAheadBytes must be at least batchBytesMax");
  assert(
    sightingsPerBatch(params) >= 1,
    "S-4: batchSightingsMax, batchBytesMax and laneAheadBytes must allow a batch with one sighting",
  );
  assert(params.laneAheadBatches >= 4, "V-3: laneAheadBatches must be at least 4");
  assert(params.batchSightingsMax <= params.liveMax, "S-6: batchSightingsMax must be at most liveMax");

  assert(
    params.ttl > params.verifyTimeout + params.inclusionDelayMax,
    "O-2: ttl must exceed verifyTimeout + inclusionDelayMax",
  );
  assert(params.minValidity < params.ttl, "S-2: minValidity must be less than ttl");

  assert(params.retainedHeights >= 2 * params.window, "Y-1: retainedHeights must be at least 2 × window");
  assert(
    params.retainedHeights >= params.snapshotEvery,
    "Y-1: retainedHeights must be at least snapshotEvery",
  );
  assert(params.epochHeights > params.window, "E-1: epochHeights must exceed window");
}
