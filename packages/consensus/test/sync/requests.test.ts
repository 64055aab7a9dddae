import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { Lane, laneCapacity } from "../../src/lanes/lane.ts";
import { LaneSet } from "../../src/lanes/lane-set.ts";
import type { TransactionRecord } from "../../src/order/transaction-table.ts";
import { BATCH_IDS_MAX, type BatchId } from "../../src/protocol/messages.ts";
import { defaultParams } from "../../src/protocol/params.ts";
import type { Effect } from "../../src/state/io.ts";
import { ReplicaState } from "../../src/state/replica-state.ts";
import { Requests } from "../../src/sync/requests.ts";
import { at, CHAIN, chainOf, EPOCH, keyOf, signerOf, T0, tipOf } from "../lanes/lane-world.ts";

const MS = core.MILLISECOND;
const SIGNERS = [1, 2, 3, 4].map(signerOf).sort((a, b) => core.compareBytes(a.publicKey, b.publicKey));
const KEYS = SIGNERS.map(keyOf);
const indexOfPeer = (to: Uint8Array) => KEYS.findIndex((it) => core.equalBytes(it, to));
const key = (i: number) => core.must(KEYS[i], "key");

/** Replica 0, the leader, which holds no batches of lane 3. */
class Rig {
  readonly state: ReplicaState;
  readonly lanes: LaneSet;
  readonly requests: Requests;
  readonly chain = chainOf(core.must(SIGNERS[3], "signer"), 3);

  constructor() {
    const params = defaultParams(4);
    const genesis = {
      digest: core.ZERO_DIGEST,
      time: T0,
      stateRoot: core.ZERO_DIGEST,
      validators: KEYS,
    };
    const signer = core.must(SIGNERS[0], "signer");
    this.state = new ReplicaState({ chain: CHAIN, params, genesis, signer });
    this.lanes = new LaneSet(CHAIN, this.state.table, laneCapacity(params), {
      held: () => undefined,
      forked: () => undefined,
    });
    for (const lane of KEYS) this.lanes.admit(lane, Lane.genesisPosition(T0));
    this.requests = new Requests({ state: this.state, lanes: this.lanes });
  }

  get id(): BatchId {
    return { lane: key(3), ...tipOf(core.must(this.chain[0], "batch")) };
  }

  /** Advances time and counts the requests for these bodies. */
  fetched(until: bigint, records: readonly TransactionRecord[]): number {
    const keys = new Set(records.map((it) => core.bytesToKey(it.txid)));
    let count = 0;
    for (const effect of this.effects(until)) {
      if (effect.kind !== "fetch") continue;
      count += effect.txids.filter((txid) => keys.has(core.bytesToKey(txid))).length;
    }
    return count;
  }

  /** Advances time and returns the batch requests as "peer: seq". */
  batchRequests(until: bigint): readonly string[] {
    const requested: string[] = [];
    for (const effect of this.effects(until)) {
      if (effect.kind !== "send" || effect.message.kind !== "getBatches") continue;
      for (const { id } of effect.message.batches) requested.push(`${indexOfPeer(effect.to)}: ${id.seq}`);
    }
    return requested;
  }

  /** Advances time and returns the heights reported as unavailable. */
  blockUnavailable(until: bigint): readonly number[] {
    return [...this.effects(until)].flatMap((it) =>
      it.kind === "observe" && it.event.kind === "blockUnavailable" ? [it.event.height] : [],
    );
  }

  /** Advances time and returns the block requests as "peer: height". */
  blockRequests(until: bigint): readonly string[] {
    return [...this.effects(until)].flatMap((effect) =>
      effect.kind === "send" && effect.message.kind === "getBlock"
        ? [`${indexOfPeer(effect.to)}: ${effect.message.height}`]
        : [],
    );
  }

  private *effects(until: bigint): Iterable<Effect> {
    for (let time = this.state.now; time <= at(until); time = core.Nanos.of(time + 10n * MS)) {
      this.state.now = time;
      this.requests.tick();
      yield* this.state.out.take();
    }
  }
}

/** Transaction records without bodies. */
function recordsOf(rig: Rig, count: number, salt: number): TransactionRecord[] {
  return Array.from({ length: count }, (_, i) =>
    rig.state.table.use(
      core.toTxid(Uint8Array.from({ length: 32 }, (__, offset) => [salt, i >> 8, i][offset] ?? 0)),
    ),
  );
}

/** Ids of batches that do not exist. */
function junk(from: number): BatchId[] {
  return Array.from({ length: BATCH_IDS_MAX }, (_, i) => ({
    lane: key(3),
    seq: core.Seq.of(1_000 + from + i),
    digest: core.toDigest(new Uint8Array(32).fill(1 + (i % 200))),
  }));
}

describe("offered batches", () => {
  test("V-2 if the first validator withholds a batch it offered, the other offerers are tried", () => {
    const rig = new Rig();
    rig.requests.offered([rig.id], key(3));
    rig.requests.offered([rig.id], key(1));
    rig.requests.offered([rig.id], key(2));
    expect(rig.batchRequests(100n * MS)).toEqual(["3: 1", "1: 1", "2: 1"]);
  });

  test("V-2 if the first offerer serves the batch, no other peer is tried", () => {
    const rig = new Rig();
    rig.requests.offered([rig.id], key(1));
    rig.requests.offered([rig.id], key(2));
    expect(rig.batchRequests(20n * MS)).toEqual(["1: 1"]);
    rig.lanes.add(core.must(rig.chain[0], "batch"), EPOCH, rig.state.now);
    expect(rig.batchRequests(1_000n * MS)).toEqual([]);
  });

  test("V-2 one validator's flood of offers does not crowd out another's", () => {
    const rig = new Rig();
    for (let from = 0; from < 8 * BATCH_IDS_MAX; from += BATCH_IDS_MAX)
      rig.requests.offered(junk(from), key(3));
    rig.requests.offered([rig.id], key(1));
    expect(rig.batchRequests(0n)).toContain("1: 1");
  });

  test("V-2, V-1 an id with the right digest but the wrong lane does not mask the real batch", () => {
    const rig = new Rig();
    rig.requests.offered([{ ...rig.id, lane: key(2), seq: core.Seq.of(9) }], key(3));
    rig.requests.batches([{ ...rig.id, lane: key(2), seq: core.Seq.of(9) }], [key(3)]);
    expect(rig.batchRequests(0n)).toEqual(["3: 9", "3: 9"]);
    rig.requests.offered([rig.id], key(1));
    rig.requests.batches([rig.id], [key(1)]);
    expect(rig.batchRequests(10n * MS)).toEqual(["1: 1", "1: 1"]);
  });
});

describe("batches that a cut needs", () => {
  test("V-1 a batch is requested from the leader, then from f + 1 others after 50 ms, each once per round", () => {
    const rig = new Rig();
    rig.requests.batches([rig.id], [key(2)]);
    expect(rig.batchRequests(40n * MS)).toEqual(["2: 1"]);
    expect(rig.batchRequests(60n * MS)).toEqual(["3: 1", "1: 1"]);
    expect(rig.batchRequests(260n * MS)).toEqual([]);
    expect(rig.batchRequests(270n * MS)).toEqual(["2: 1", "3: 1"]);
  });

  test("V-1 a leader that also owns the lane is tried only once per round", () => {
    const rig = new Rig();
    rig.requests.batches([rig.id], [key(3)]);
    expect(rig.batchRequests(60n * MS)).toEqual(["3: 1", "1: 1", "2: 1"]);
  });
});

describe("transaction bodies", () => {
  test("V-1, S-2 one lane's junk sightings crowd out neither a cut's bodies nor another lane's", () => {
    const rig = new Rig();
    const junked = recordsOf(rig, 8_192, 1);
    for (const record of junked) rig.requests.sightedBody(record, key(3));
    const [needed, sighted] = [recordsOf(rig, 3, 2), recordsOf(rig, 2, 3)];
    for (const record of needed) rig.requests.body(record, [key(1)], 0n);
    for (const record of sighted) rig.requests.sightedBody(record, key(2));
    expect(rig.fetched(150n * MS, [...needed, ...sighted])).toBe(5);
    expect(rig.fetched(160n * MS, junked)).toBeLessThanOrEqual(1_024);
  });

  test("S-2 all sighted bodies are requested, even if they exceed one message", () => {
    const rig = new Rig();
    const sighted = recordsOf(rig, 1_000, 1);
    for (const record of sighted) rig.requests.sightedBody(record, key(3));
    expect(rig.fetched(150n * MS, sighted)).toBe(1_000);
  });

  /** Lane 3 sights 200 bodies of the largest size. `end` decides what becomes of each request. */
  function afterLargeBodies(end: (record: TransactionRecord, deliver: () => void) => void): Rig {
    const rig = new Rig();
    const records = recordsOf(rig, 200, 1);
    for (const record of records) rig.requests.sightedBody(record, key(3));
    expect(rig.fetched(150n * MS, records)).toBe(200);
    for (const record of records)
      end(record, () => {
        const bytes = rig.state.params.transactionBytesMax;
        rig.state.table.hold(record, { txid: record.txid, sender: key(3), validUntil: T0, bytes }, T0);
        rig.requests.onBody(record);
      });
    rig.fetched(500n * MS, []);
    return rig;
  }

  function isFetched(rig: Rig, lane: number, carrierCount: number): boolean {
    const record = core.must(recordsOf(rig, 1, 10 * lane + carrierCount)[0], "record");
    record.carrierCount = carrierCount;
    rig.requests.sightedBody(record, key(lane));
    return rig.fetched(rig.state.now - T0 + 150n * MS, [record]) > 0;
  }

  test("S-2 after many declined bodies, a lane's bodies are fetched only if f + 1 lanes carry them, or later", () => {
    const rig = afterLargeBodies((_, deliver) => deliver());
    expect(isFetched(rig, 3, 1)).toBe(false);
    expect(isFetched(rig, 3, 2)).toBe(true);
    expect(isFetched(rig, 2, 1)).toBe(true);
    rig.state.now = at(core.HOUR);
    expect(isFetched(rig, 3, 1)).toBe(true);
  });

  test("S-2 a lane cannot avoid that limit by withholding bodies until their requests have ended", () => {
    const rig = afterLargeBodies((record) => {
      record.refCount = 0;
    });
    expect(isFetched(rig, 3, 1)).toBe(false);
  });

  test("S-2 fetched bodies that the replica sights do not count against their lane", () => {
    const rig = afterLargeBodies((record, deliver) => {
      record.isSighted = true;
      deliver();
    });
    expect(isFetched(rig, 3, 1)).toBe(true);
  });

  test("V-1 a request that has backed off is sent immediately once a cut needs the body", () => {
    const rig = new Rig();
    const [record] = recordsOf(rig, 1, 1);
    const wanted = core.must(record, "record");
    rig.requests.sightedBody(wanted, key(3));
    expect(rig.fetched(60_000n * MS, [wanted])).toBeGreaterThan(10);
    rig.requests.body(wanted, [key(1)], 0n);
    expect(rig.fetched(60_010n * MS, [wanted])).toBe(1);
  });
});

test("S-3 a gap is not requested while the lane is over half its capacity", () => {
  const rig = new Rig();
  const { batches } = laneCapacity(rig.state.params);
  const chain = chainOf(core.must(SIGNERS[3], "signer"), batches / 2 + 4);
  const lane = core.must(rig.lanes.get(key(3)), "lane");
  const add = (from: number, to: number) => {
    for (const batch of chain.slice(from, to)) rig.lanes.add(batch, EPOCH, at(0n));
  };
  add(0, batches / 2 + 1);
  add(batches / 2 + 2, batches / 2 + 3);
  rig.requests.gap(lane, []);
  expect(rig.batchRequests(1_000n * MS)).toEqual([]);
  // Settling one batch frees enough capacity.
  rig.lanes.settle(key(3), tipOf(core.must(chain[0], "batch")));
  expect(rig.batchRequests(1_250n * MS)).toEqual([`3: ${batches / 2 + 2}`]);
});

test("Y-1 a peer that timed out on one block is tried last for the next", () => {
  const rig = new Rig();
  const requested = (until: bigint) => rig.blockRequests(until);
  rig.requests.block(core.Height.of(1), true);
  expect(requested(250n * MS)).toEqual(["1: 1", "2: 1"]);
  rig.requests.block(core.Height.of(2), true);
  expect(requested(260n * MS)).toEqual(["2: 2"]);
  // No peer responds. Each is tried once per height before any is retried.
  const later = requested(700n * MS);
  for (const height of [1, 2]) {
    const of = later.filter((line) => line.endsWith(`: ${height}`)).map((line) => line[0]);
    expect(new Set(of).size).toBe(of.length);
  }
  expect(later.filter((line) => line.startsWith("3")).length).toBe(2);
});

test("Y-1 a speculative block request restarts when the height becomes final, without penalising the peer", () => {
  const rig = new Rig();
  rig.requests.block(core.Height.of(1), false);
  expect(rig.blockRequests(10n * MS)).toEqual(["1: 1"]);
  rig.requests.block(core.Height.of(1), true);
  expect(rig.blockRequests(20n * MS)).toEqual(["1: 1"]);
  rig.requests.block(core.Height.of(2), true);
  expect(rig.blockRequests(30n * MS)).toEqual(["1: 2"]);
});

test("Y-1 a peer that withholds a final block's bodies is also tried last", () => {
  const rig = new Rig();
  const [record] = recordsOf(rig, 1, 7);
  rig.requests.bodies([core.must(record, "a record")], () => [], 0n, true);
  rig.fetched(250n * MS, []);
  rig.requests.block(core.Height.of(1), true);
  expect(rig.blockRequests(260n * MS)).toEqual(["2: 1"]);
});

test("P-6 a request is dropped if there are no peers", () => {
  const rig = new Rig();
  rig.state.startEpoch([key(0)]);
  rig.requests.block(core.Height.of(1), false);
  expect(rig.blockRequests(10n * MS)).toEqual([]);
  expect(rig.requests.next).toBe(undefined);
});

test("Y-1 only the next final block is reported as unavailable, and only once", () => {
  const rig = new Rig();
  for (const height of [1, 2]) rig.requests.block(core.Height.of(height), true);
  expect(rig.blockUnavailable(5_000n * MS)).toEqual([]);
  expect(rig.blockUnavailable(60_000n * MS)).toEqual([1]);
});

test("Y-1 a body that arrives frees its share of the request limit at once", () => {
  const rig = new Rig();
  const first = recordsOf(rig, 1_024, 1);
  const second = recordsOf(rig, 1_024, 2);
  for (const record of first) rig.requests.sightedBody(record, key(3));
  for (const record of first) rig.requests.onBody(record);
  for (const record of second) rig.requests.sightedBody(record, key(3));
  expect(rig.fetched(150n * MS, second)).toBe(second.length);
});
