import * as core from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import { describe, expect, test } from "vitest";
import { OwnLane } from "../../src/lanes/own-lane.ts";
import { TransactionTable } from "../../src/order/transaction-table.ts";
import type { LaneBatch } from "../../src/protocol/messages.ts";
import { checkParams, defaultParams, type Params } from "../../src/protocol/params.ts";
import { batchDigest, batchInfo } from "../../src/protocol/signing.ts";
import { at, CHAIN, EPOCH, laneViolations, signerOf, T0, txidOf } from "./lane-world.ts";

const NO_HEAD = core.Nanos.of(0n);

class Rig {
  readonly lane: OwnLane;
  readonly params: Params;
  readonly batches: LaneBatch[] = [];
  private readonly table = new TransactionTable();
  private names = 0;

  constructor(params: Partial<Params> = {}) {
    this.params = { ...defaultParams(4), ...params };
    this.lane = new OwnLane(CHAIN, this.params, signerOf(1), T0);
  }

  /** Completes verification of an arrival successfully. */
  accept(ref: number): core.Nanos | undefined {
    const timestamp = this.lane.finishVerification(ref);
    if (timestamp !== undefined) this.lane.sight(this.table.use(txidOf(this.names++)), timestamp);
    return timestamp;
  }

  seal(now: bigint | number, foreignHead: core.Nanos = NO_HEAD): LaneBatch | undefined {
    const sealed = this.lane.seal(EPOCH, at(now), foreignHead);
    if (sealed !== undefined) this.batches.push(sealed.batch);
    return sealed?.batch;
  }
}

const timestampsOf = (batch: LaneBatch | undefined): bigint[] =>
  batch?.sightings.map(({ timestamp }) => timestamp - T0) ?? [];

describe("timestamps", () => {
  test("S-1 timestamps are arrival times, and strictly increase even if the clock stops or goes back", () => {
    const { lane } = new Rig();
    const timestamps = [100, 100, 100, 40, 7, 103, 104].map((now) => lane.timestamp(at(now)) - T0);
    expect(timestamps).toEqual([100n, 101n, 102n, 103n, 104n, 105n, 106n]);
    expect(lane.timestamp(at(5_000)) - T0).toBe(5_000n);
  });

  test("S-1 the first timestamp is after the genesis time, regardless of the clock", () => {
    const { lane } = new Rig();
    expect(lane.timestamp(core.Nanos.of(0n))).toBe(T0 + 1n);
  });

  test("S-1 timestamps exceed every published head, including one raised to a foreign head", () => {
    const rig = new Rig();
    expect(rig.seal(10, at(900))?.head).toBe(at(900));
    expect(rig.lane.timestamp(at(20))).toBe(at(901));
  });
});

describe("heads", () => {
  test("S-1 the head stays below every arrival under verification", () => {
    const rig = new Rig();
    rig.lane.arrived(1, at(100));
    rig.lane.arrived(2, at(200));
    rig.accept(2);
    expect(rig.lane.hasSightings).toBe(false);
    const first = rig.seal(300);
    expect([first?.head, timestampsOf(first)]).toEqual([at(99), []]);
    // The head cannot advance until the first arrival is verified.
    expect(rig.seal(400)).toBe(undefined);
    rig.accept(1);
    const second = rig.seal(500);
    expect([second?.head, timestampsOf(second)]).toEqual([at(500), [100n, 200n]]);
    expect(laneViolations(rig.batches)).toEqual([]);
  });

  test("S-1 sightings are sorted by timestamp even if verification finishes out of order", () => {
    const rig = new Rig();
    for (let ref = 0; ref < 6; ref++) rig.lane.arrived(ref, at(10 * (ref + 1)));
    for (const ref of [3, 0, 5, 1, 4, 2]) rig.accept(ref);
    expect(timestampsOf(rig.seal(100))).toEqual([10n, 20n, 30n, 40n, 50n, 60n]);
  });

  test("S-1 an invalid body is never sighted and does not hold back the head", () => {
    const rig = new Rig();
    rig.lane.arrived(1, at(10));
    rig.lane.arrived(2, at(20));
    rig.accept(2);
    expect(rig.lane.finishVerification(1)).toBe(at(10));
    expect(rig.lane.finishVerification(1)).toBe(undefined);
    expect(timestampsOf(rig.seal(30))).toEqual([20n]);
  });

  test("S-1 an arrival whose verification times out is dropped", () => {
    const rig = new Rig();
    const timeout = rig.params.verifyTimeout;
    rig.lane.arrived(1, at(10));
    rig.lane.arrived(2, at(20));
    expect(rig.lane.nextOverdue).toBe(at(10n + timeout + 1n));
    expect(rig.lane.dropOverdue(at(10n + timeout))).toEqual([]);
    expect(rig.lane.dropOverdue(at(10n + timeout + 1n))).toEqual([1]);
    expect(rig.accept(1)).toBe(undefined);
    expect(rig.seal(10n + timeout + 1n)?.head).toBe(at(19));
    expect(rig.lane.pendingCount).toBe(1);
  });

  test("S-1 an empty batch advances the head, and none is made if the head cannot advance", () => {
    const rig = new Rig();
    expect(rig.seal(0)).toBe(undefined);
    expect(rig.seal(-5)).toBe(undefined);
    expect(rig.seal(7)?.head).toBe(at(7));
    expect(rig.seal(7)).toBe(undefined);
    expect(rig.seal(3)).toBe(undefined);
    expect(rig.lane.lastSentAt).toBe(at(7));
  });

  test("S-4 a full batch leaves the remaining sightings for the next, with its head below them", () => {
    const rig = new Rig({ batchSightingsMax: 3 });
    for (let ref = 0; ref < 8; ref++) {
      rig.lane.arrived(ref, at(10 + ref));
      expect(rig.lane.isFull).toBe(ref > 2);
      rig.accept(ref);
    }
    expect(timestampsOf(rig.seal(100))).toEqual([10n, 11n, 12n]);
    expect(rig.batches[0]?.head).toBe(at(12));
    expect(timestampsOf(rig.seal(100))).toEqual([13n, 14n, 15n]);
    expect(rig.lane.isFull).toBe(false);
    expect(timestampsOf(rig.seal(100))).toEqual([16n, 17n]);
    expect(rig.batches[2]?.head).toBe(at(100));
    expect(laneViolations(rig.batches)).toEqual([]);
  });

  test.each([
    ["batchBytesMax", { batchBytesMax: 900 }],
    ["three quarters of laneAheadBytes", { batchBytesMax: 1_200, laneAheadBytes: 1_200 }],
  ])("S-4 a full batch, with its header and signature, stays within %s", (_, params) => {
    const rig = new Rig(params);
    for (let ref = 0; ref < 100; ref++) {
      rig.lane.arrived(ref, at(ref + 1));
      rig.accept(ref);
    }
    const largest = { ...core.must(rig.seal(200), "a batch"), epoch: core.Epoch.max, seq: core.Seq.max };
    const { bytes } = batchInfo(CHAIN, largest);
    expect(bytes).toBeGreaterThan(800);
    expect(bytes).toBeLessThanOrEqual(900);
  });

  test("S-4 limits that leave no space for a sighting are rejected", () => {
    for (const limits of [{ batchBytesMax: 200 }, { batchBytesMax: 256, laneAheadBytes: 256 }])
      expect(() => checkParams({ ...defaultParams(4), ...limits })).toThrow("a batch with one sighting");
  });

  test("S-3 every batch is signed and links to its predecessor", () => {
    const rig = new Rig();
    for (let i = 1; i <= 5; i++) rig.seal(i * 10);
    expect(laneViolations(rig.batches)).toEqual([]);
    for (const batch of rig.batches) {
      const message = batchDigest(CHAIN, batch);
      const item = {
        algorithm: "ed25519" as const,
        publicKey: batch.lane,
        message,
        signature: batch.signature,
      };
      expect(nativeVerifier.verify(item)).toBe(true);
    }
  });
});

describe("a restart", () => {
  test("S-1, S-3 continues after the newest batch, reusing no sequence number or timestamp", () => {
    const before = new Rig();
    before.lane.arrived(1, at(50));
    before.accept(1);
    for (const now of [100, 200, 300]) before.seal(now);
    const newest = core.must(before.batches[2], "batch");
    const after = new Rig();
    after.lane.resume(newest);
    after.lane.arrived(1, at(20));
    expect(after.accept(1)).toBe(at(301));
    expect(after.seal(150)?.head).toBe(at(301));
    expect(laneViolations([...before.batches, ...after.batches])).toEqual([]);
  });
});

describe("random schedules", () => {
  test("S-1 a lane stays valid under random clocks, verification orders and crashes", () => {
    let sealed = 0;
    for (let seed = 1; seed <= 300; seed++) sealed += runSchedule(seed);
    expect(sealed).toBeGreaterThan(3_000);
  });
});

/** Runs one random schedule of arrivals, verifications, seals, clock jumps and restarts. */
function runSchedule(seed: number): number {
  const prng = new core.Prng(seed);
  const small = {
    batchSightingsMax: prng.between(1, 6),
    verifyTimeout: core.Duration.of(BigInt(prng.between(5, 80))),
  };
  const signed: LaneBatch[] = [];
  let rig = new Rig(small);
  let pending = new Map<number, bigint>();
  let [now, ref] = [prng.between(-50, 50), 0];
  for (let i = 0; i < 120; i++) {
    now += prng.chance(0.1) ? prng.between(-60, 60) : prng.below(8);
    const clock = at(now);
    switch (prng.below(6)) {
      case 0:
      case 1:
        rig.lane.arrived(ref, clock);
        pending.set(ref++, clock);
        break;
      case 2: {
        if (pending.size === 0) break;
        const chosen = prng.pick([...pending.keys()]);
        const arrivedAt = pending.get(chosen) ?? 0n;
        pending.delete(chosen);
        if (prng.chance(0.2)) rig.lane.finishVerification(chosen);
        // S-1: a timestamp is never before the arrival.
        else if ((rig.accept(chosen) ?? arrivedAt) < arrivedAt)
          throw new Error(`seed ${seed}: timestamp before arrival`);
        break;
      }
      case 3:
        for (const dropped of rig.lane.dropOverdue(clock)) pending.delete(dropped);
        break;
      default: {
        const batch = rig.seal(now, prng.chance(0.2) ? at(now + prng.between(-30, 30)) : NO_HEAD);
        if (batch === undefined) break;
        signed.push(batch);
        if (batch.head >= oldestPending(rig))
          throw new Error(`seed ${seed}: head passed an unverified arrival`);
      }
    }
    if (!prng.chance(0.01) || signed.length === 0) continue;
    rig = new Rig(small);
    pending = new Map();
    rig.lane.resume(core.must(signed[signed.length - 1], "batch"));
  }
  const violations = laneViolations(signed);
  if (violations.length > 0) throw new Error(`seed ${seed}: ${violations.join(", ")}`);
  return signed.length;
}

/** The timestamp of the oldest pending arrival, derived from its timeout. */
function oldestPending(rig: Rig): bigint {
  const overdue = rig.lane.nextOverdue;
  return overdue === undefined ? core.Nanos.max : overdue - rig.params.verifyTimeout - 1n;
}
