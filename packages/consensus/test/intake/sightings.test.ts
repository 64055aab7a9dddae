import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { Lane } from "../../src/lanes/lane.ts";
import { at, batchOf, EPOCH, keyOf, LANE_START, signerOf, T0, txidOf } from "../lanes/lane-world.ts";
import { MS, Rig, signer } from "./sightings-rig.ts";

describe("eligibility", () => {
  test("S-2 a transaction enters the lane once, however often it arrives", () => {
    const rig = new Rig().to(MS);
    rig.arrive("a");
    rig.arrive("a");
    rig.to(20n * MS);
    rig.arrive("a");
    rig.to(40n * MS);
    expect(rig.sighted.length).toBe(1);
    rig.order("a");
    rig.arrive("a");
    expect(rig.to(60n * MS).sighted.length).toBe(1);
  });

  test("S-2 a sighting has its arrival timestamp, and its body is persisted", () => {
    const rig = new Rig().to(3n * MS);
    rig.arrive("a");
    rig.to(4n * MS);
    expect(rig.batches[0]?.sightings[0]?.timestamp).toBe(at(3n * MS));
    expect(rig.effects.map((it) => it.kind)).toContain("persist");
  });

  test("S-2 a transaction is sighted only if timestamp < validUntil ≤ timestamp + TTL", () => {
    const rig = new Rig().to(MS);
    const { ttl } = rig.params;
    rig.arrive("over", 0n);
    // Each timestamp is 1 ns after the previous one.
    rig.arrive("longest", ttl + 1n);
    rig.arrive("too long", ttl + 3n);
    rig.to(20n * MS);
    expect(rig.has("over")).toBe(false);
    expect(rig.has("longest")).toBe(true);
    expect(rig.has("too long")).toBe(false);
    expect([rig.declined("over"), rig.declined("too long")]).toEqual([["WINDOW"], ["WINDOW"]]);
  });

  test("S-2 the required validity falls with each carrier, to zero at f + 1", () => {
    const rig = new Rig().to(MS);
    const { minValidity } = rig.params;
    // n = 4, so f + 1 = 2. Each timestamp is 1 ns after the previous one.
    rig.arrive("too short", minValidity);
    rig.arrive("shortest", minValidity + 2n);
    for (const name of ["half", "less than half", "two carry"]) rig.carried(1, name);
    rig.carried(2, "two carry");
    rig.arrive("half", minValidity / 2n + 10n);
    rig.arrive("less than half", minValidity / 2n - 10n);
    rig.arrive("two carry", 20n * MS);
    rig.to(10n * MS);
    const names = ["too short", "shortest", "half", "less than half", "two carry"];
    expect(names.filter((it) => rig.has(it))).toEqual(["shortest", "half", "two carry"]);
    expect([rig.declined("too short"), rig.declined("less than half")]).toEqual([["WINDOW"], ["WINDOW"]]);
  });

  test("S-2 a body with too little validity is sighted once another lane's batch carries it", () => {
    const rig = new Rig().to(MS);
    rig.arrive("first", rig.params.minValidity - 10n * MS);
    expect(rig.to(10n * MS).has("first")).toBe(false);
    rig.carried(1, "first");
    expect(rig.to(20n * MS).has("first")).toBe(true);
  });

  test("S-2 a transaction from a rejected sender is sighted with a new timestamp once f + 1 lanes carry it", () => {
    const rig = new Rig().to(MS);
    rig.sightings.setAdmission({ accepts: (sender) => sender[0] !== 9 });
    rig.arrive("poor", core.MINUTE, 9);
    rig.to(10n * MS);
    expect([rig.has("poor"), rig.declined("poor")]).toEqual([false, ["SENDER"]]);
    rig.carried(1, "poor");
    expect(rig.to(20n * MS).has("poor")).toBe(false);
    rig.carried(2, "poor");
    rig.to(40n * MS);
    expect(rig.has("poor")).toBe(true);
    const timestamp = rig.batches.flatMap((it) => it.sightings)[0]?.timestamp ?? 0n;
    expect(timestamp).toBeGreaterThanOrEqual(at(20n * MS));
  });

  test("S-2 a waiting transaction is sighted once the state accepts its sender", () => {
    const rig = new Rig().to(MS);
    rig.sightings.setAdmission({ accepts: () => false });
    rig.arrive("poor");
    rig.to(10n * MS);
    rig.sightings.setAdmission({ accepts: () => true });
    rig.sightings.onDelivered();
    expect(rig.to(30n * MS).has("poor")).toBe(true);
  });

  test("S-2 a transaction that expires while waiting is released and never sighted", () => {
    const rig = new Rig().to(MS);
    rig.sightings.setAdmission({ accepts: () => false });
    const { minValidity } = rig.params;
    rig.arrive("poor", minValidity + 10n * MS);
    rig.to(minValidity + 20n * MS);
    rig.sightings.setAdmission({ accepts: () => true });
    rig.sightings.onDelivered();
    rig.to(minValidity + 40n * MS);
    expect(rig.has("poor")).toBe(false);
    expect(rig.context.state.table.find(txidOf("poor"))).toBe(undefined);
  });
});

describe("transactions that expire unshared", () => {
  test("S-6 use lane capacity until the order ignores them, not just until they expire", () => {
    const rig = new Rig({ liveMax: 8, batchSightingsMax: 8 }).to(MS);
    for (const name of ["a", "b", "c", "d"]) rig.arrive(name, rig.params.minValidity + 10n * MS);
    const horizon = (time: bigint): void => {
      const { state } = rig.context;
      state.delivered = { ...state.delivered, horizon: at(time) };
      rig.sightings.onDelivered();
    };
    const over = rig.params.minValidity + 20n * MS;
    rig.to(over);
    horizon(over);
    rig.arrive("e");
    expect([rig.to(over + 10n * MS).has("e"), rig.declined("e")]).toEqual([false, ["CAPACITY"]]);
    rig.carried(1, "e");
    expect(rig.to(over + 20n * MS).has("e")).toBe(true);
    // All four timestamps are now ignored.
    rig.to(rig.params.ttl + 30n * MS);
    horizon(rig.params.ttl + 20n * MS);
    rig.arrive("f");
    expect(rig.to(rig.params.ttl + 60n * MS).has("f")).toBe(true);
  });

  test("S-6 live sightings covered by delivered cuts count towards capacity", () => {
    const rig = new Rig({ liveMax: 8, batchSightingsMax: 8 }).to(MS);
    rig.sightings.coveredLive = 4;
    rig.arrive("a");
    expect(rig.to(10n * MS).has("a")).toBe(false);
    rig.sightings.coveredLive = 3;
    rig.sightings.onDelivered();
    expect(rig.to(30n * MS).has("a")).toBe(true);
  });
});

describe("batch timing", () => {
  const NO_SPARE_INTERVAL = { spareHeartbeatInterval: core.Duration.of(0n) };

  test("S-4 the first sighting is sent immediately, then one batch every δ without P-10", () => {
    const rig = new Rig({ batchingDelay: core.Duration.of(0n) }).to(MS);
    const delta = rig.params.batchInterval;
    for (let i = 0; i < 100; i++) {
      rig.arrive(`t${i}`);
      rig.to(MS + BigInt(i + 1) * (MS / 2n));
    }
    const heads = rig.batches.map((it) => it.head);
    expect(heads[0]).toBe(at(MS));
    for (let i = 1; i < heads.length; i++)
      expect(core.must(heads[i], "head") - core.must(heads[i - 1], "head")).toBeGreaterThanOrEqual(
        delta - MS / 2n,
      );
    expect(heads.length).toBeLessThanOrEqual(Number((50n * MS) / delta) + 2);
    expect(rig.sighted.length).toBeGreaterThan(85);
  });

  test("S-4, P-10 while a block is in flight, a batch waits for the batching delay", () => {
    const rig = new Rig().to(MS);
    rig.arrive("a");
    rig.to(2n * MS).arrive("b");
    rig.context.state.batching.onPrepare(1, { transactions: 1, span: 0n });
    rig.to(MS + rig.params.batchingDelay - 1n);
    expect(rig.batches.length).toBe(1);
    rig.to(MS + rig.params.batchingDelay);
    expect(rig.batches.length).toBe(2);
  });

  test("S-4 a full batch is sent immediately", () => {
    const rig = new Rig({ batchSightingsMax: 4 }).to(MS);
    for (let i = 0; i < 9; i++) rig.arrive(`t${i}`);
    rig.to(MS + 2n);
    expect(rig.batches.map((it) => it.sightings.length).slice(0, 2)).toEqual([4, 4]);
  });

  test("S-4 no batch is sent while no transaction is pending", () => {
    const rig = new Rig().to(10_000n * MS);
    expect(rig.batches).toEqual([]);
    expect(rig.sightings.nextBatch("forTransactions")).toBe(undefined);
  });

  test("S-4 heartbeats are 50 ms apart, except for one after a later sighting in another lane", () => {
    const rig = new Rig().to(MS);
    rig.arrive("a");
    rig.otherLanesAt = 65n * MS;
    rig.to(70n * MS).carried(1, "a");
    rig.to(130n * MS);
    const heads = rig.batches.map((it) => (it.head - at(0n)) / MS);
    expect(heads).toEqual([1n, 51n, 70n, 120n]);
  });

  test("S-4 heartbeats continue while a transaction is unordered, backing off to 1 s after ten", () => {
    const rig = new Rig(NO_SPARE_INTERVAL).to(MS);
    rig.arrive("a");
    rig.to(20_000n * MS);
    const heads = rig.batches.map((it) => it.head);
    const gaps = heads.slice(1).map((head, i) => head - core.must(heads[i], "head"));
    const delta = rig.params.batchInterval;
    expect(gaps.slice(0, 10)).toEqual(new Array(10).fill(delta));
    expect(gaps.slice(10, 13)).toEqual([2n * delta, 4n * delta, 8n * delta]);
    expect(gaps[gaps.length - 1]).toBe(rig.params.heartbeatGapMax);
    rig.order("a");
    const count = rig.batches.length;
    expect(rig.to(30_000n * MS).batches.length).toBe(count);
  });

  test("S-4 the backoff resets on a new local sighting, and when f + 1 lanes carry a transaction", () => {
    const rig = new Rig(NO_SPARE_INTERVAL).to(MS);
    rig.arrive("a");
    rig.to(10_000n * MS);
    rig.arrive("b");
    let count = rig.batches.length;
    rig.to(10_120n * MS);
    expect(rig.batches.length - count).toBeGreaterThanOrEqual(10);
    rig.order("a", "b");
    rig.to(20_000n * MS);
    count = rig.batches.length;
    rig.carried(1, "c");
    expect(rig.to(20_100n * MS).batches.length).toBe(count);
    rig.carried(2, "c");
    rig.to(20_220n * MS);
    expect(rig.batches.length - count).toBeGreaterThanOrEqual(10);
  });

  test("S-4 a lane whose head cannot advance does not busy-loop", () => {
    const rig = new Rig().to(MS);
    // The other lanes' heads are ahead of the local clock, so the next timestamp is just above the local
    // head.
    for (const lane of [1, 2, 3]) for (let i = 0; i < 8_000; i += 1_000) rig.carried(lane, `x${i}`);
    rig.arrive("a");
    rig.to(MS + 1n);
    rig.sightings.arrived([999]);
    expect(() => rig.to(90n * MS)).not.toThrow();
  });
});

describe("clocks", () => {
  test("S-7 an unconfirmed clock pauses the lane and does not busy-loop", () => {
    const rig = new Rig().to(MS);
    rig.context.clocks.isConfirmed = false;
    rig.arrive("a");
    rig.to(11_000n * MS);
    expect(rig.batches).toEqual([]);
    rig.context.clocks.isConfirmed = true;
    rig.to(11_100n * MS);
    expect(rig.has("a")).toBe(true);
  });

  test("S-7 f + 1 lanes in the future move the head by at most the clock tolerance", () => {
    const rig = new Rig().to(MS);
    rig.otherLanesAt = 3_600_000n * MS;
    for (const lane of [1, 2]) rig.carried(lane, `x${lane}`);
    rig.arrive("a");
    rig.to(2n * MS);
    expect(rig.batches.map((it) => it.head - T0)).toEqual([MS + rig.params.clockAheadMax]);
  });

  test("S-7 a new head is at least the (f + 1)-th highest foreign head", () => {
    const rig = new Rig().to(10n);
    rig.carried(1, "x");
    for (let i = 0; i < 4; i++) rig.carried(2, `y${i}`);
    for (let i = 0; i < 7; i++) rig.carried(3, `z${i}`);
    rig.arrive("a");
    rig.to(20n);
    expect(rig.batches[0]?.head).toBe(at(4_000));
  });
});

describe("capacity", () => {
  test("S-6 above half capacity, only carried transactions are sighted, and a bounded number wait", () => {
    const rig = new Rig({ liveMax: 8 }).to(MS);
    for (let i = 0; i < 16; i++) rig.arrive(`t${i}`);
    rig.to(30n * MS);
    expect(rig.sighted.length).toBe(4);
    expect(rig.declined("t5")).toEqual(["CAPACITY"]);
    expect(rig.declined("t13")).toEqual(["BUSY"]);
    rig.carried(1, "t5", "t6");
    rig.to(60n * MS);
    expect(rig.has("t5")).toBe(true);
    expect(rig.has("t6")).toBe(true);
    expect(rig.has("t7")).toBe(false);
    rig.carried(2, "t8", "t9", "t10", "t11");
    expect(rig.to(90n * MS).sighted.length).toBe(8);
    // Ordering frees capacity.
    rig.order("t0", "t1", "t2", "t3", "t5", "t6", "t8", "t9");
    expect(rig.to(120n * MS).has("t7")).toBe(true);
  });

  test("S-6 waiting transactions are sighted by lowest known timestamp, as capacity allows", () => {
    const rig = new Rig({ liveMax: 8 }).to(MS);
    for (let i = 0; i < 8; i++) rig.arrive(`t${i}`);
    rig.carried(1, "t4", "t5", "t6", "t7");
    for (let i = 0; i < 4; i++) rig.arrive(`u${i}`);
    rig.carried(3, "x");
    rig.carried(3, "u0");
    rig.carried(2, "u2");
    const taken = () => [0, 1, 2, 3].map((i) => `u${i}`).filter((name) => rig.has(name));
    expect(rig.to(30n * MS).sighted.length).toBe(8);
    expect(taken()).toEqual([]);
    // u2 has a lower timestamp than u0 in other lanes. No other lane carries the rest.
    rig.order("t0");
    rig.to(60n * MS);
    expect(taken()).toEqual(["u2"]);
    rig.order("t1", "t2");
    rig.to(90n * MS);
    expect(taken()).toEqual(["u0", "u2"]);
    rig.order("t3", "t4", "t5", "t6");
    rig.to(120n * MS);
    expect(taken()).toEqual(["u0", "u1", "u2"]);
  });

  test("S-2 no record remains once all transactions are ordered and settled", () => {
    const rig = new Rig().to(MS);
    for (let i = 0; i < 20; i++) rig.arrive(`t${i}`);
    rig.to(50n * MS);
    for (let i = 0; i < 20; i++) rig.order(`t${i}`);
    const { lanes, state } = rig.context;
    lanes.settle(keyOf(signer(0)), core.must(lanes.get(keyOf(signer(0))), "lane").newest);
    expect(state.table.size).toBe(0);
    expect(state.table.takeForgotten().length).toBe(20);
  });
});

describe("lanes that count towards f + 1", () => {
  const dueSoon = (rig: Rig) => [...rig.sightings.dueSoon].map((it) => core.bytesToHex(it.txid));

  test("P-8, S-2, E-1 a joiner's lane counts only once it is in the committee", () => {
    const rig = new Rig().to(MS);
    const joiner = signerOf(9);
    const { lanes, state } = rig.context;
    lanes.admit(keyOf(joiner), Lane.genesisPosition(T0));
    lanes.add(batchOf(joiner, LANE_START, 1_000, [["a", 999]]), EPOCH, state.now);
    rig.carried(1, "a");
    expect(dueSoon(rig)).toEqual([]);
    // S-6: a joiner's sighting does not unlock the reserved capacity either.
    const full = new Rig({ liveMax: 2 }).to(MS);
    full.arrive("t");
    full.arrive("a");
    full.context.lanes.admit(keyOf(joiner), Lane.genesisPosition(T0));
    full.context.lanes.add(batchOf(joiner, LANE_START, 1_000, [["a", 999]]), EPOCH, state.now);
    expect(full.to(30n * MS).has("a")).toBe(false);
    const keys = [...state.committee.keys.slice(0, 3), keyOf(joiner)].sort(core.compareBytes);
    state.startEpoch(keys);
    rig.sightings.epochStarted();
    expect(dueSoon(rig)).toEqual([core.bytesToHex(txidOf("a"))]);
  });

  test("P-8, S-2, E-1 a dead lane no longer counts", () => {
    const rig = new Rig().to(MS);
    rig.carried(1, "a");
    rig.carried(2, "a");
    expect(dueSoon(rig)).toEqual([core.bytesToHex(txidOf("a"))]);
    core.must(rig.context.lanes.get(keyOf(signer(1))), "lane").dead = true;
    rig.sightings.epochStarted();
    expect(dueSoon(rig)).toEqual([]);
    rig.carried(3, "a");
    expect(dueSoon(rig)).toEqual([core.bytesToHex(txidOf("a"))]);
  });
});
