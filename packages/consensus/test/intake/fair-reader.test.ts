import { Nanos, Prng, SECOND } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { FairReader, type QueuedBody, type ReaderLimits } from "../../src/intake/fair-reader.ts";

const KIB = 1_024;
const LIMITS: ReaderLimits = {
  peerBytesMax: 1_024 * KIB,
  checkingBytesMax: 4_096 * KIB,
  introducersMax: 5,
  unknownPerSecond: 10,
  unknownWaitingMax: 20,
  transactionBytesMax: 64 * KIB,
};
const at = (ms: number): Nanos => Nanos.of(BigInt(ms) * 1_000_000n);

function queued(
  introducer: string,
  bytes: number,
  overrides: Partial<QueuedBody<string>> = {},
): QueuedBody<string> {
  return { item: introducer, bytes, peer: `peer of ${introducer}`, introducer, isKnown: true, ...overrides };
}

function takeAll(reader: FairReader<string>, now: Nanos): QueuedBody<string>[] {
  const taken: QueuedBody<string>[] = [];
  for (let it = reader.take(now); it !== undefined; it = reader.take(now)) taken.push(it);
  return taken;
}

describe("fairness between introducers", () => {
  test("S-2 a flood delays only its own introducer, however many peers it uses", () => {
    const reader = new FairReader<string>(LIMITS);
    for (let i = 0; i < 2_000; i++) reader.put(queued("flooder", KIB, { peer: `peer ${i % 50}` }));
    reader.put(queued("honest", KIB));
    const order = takeAll(reader, at(0)).map((it) => it.introducer);
    expect(order.length).toBe(2_001);
    // At most one maximum-size transaction's worth is read before its turn.
    expect(order.indexOf("honest")).toBeLessThanOrEqual(LIMITS.transactionBytesMax / KIB);
  });

  test("S-2 shares are measured in bytes, so small and large transactions get equal throughput", () => {
    const reader = new FairReader<string>({
      ...LIMITS,
      peerBytesMax: 4_096 * KIB,
      checkingBytesMax: 2_048 * KIB,
    });
    for (let i = 0; i < 64; i++) reader.put(queued("large", 64 * KIB));
    for (let i = 0; i < 4_000; i++) reader.put(queued("small", KIB));
    const bytes = { large: 0, small: 0 };
    for (const it of takeAll(reader, at(0))) bytes[it.introducer === "large" ? "large" : "small"] += it.bytes;
    expect(Math.abs(bytes.large - bytes.small)).toBeLessThanOrEqual(LIMITS.transactionBytesMax);
    expect(bytes.large + bytes.small).toBeGreaterThan(1_900 * KIB);
  });

  test("S-2 each queue is FIFO, and an empty queue accumulates no credit", () => {
    const reader = new FairReader<string>(LIMITS);
    for (let i = 0; i < 5; i++) reader.put(queued("a", KIB, { item: `a${i}` }));
    expect(takeAll(reader, at(0)).map((it) => it.item)).toEqual(["a0", "a1", "a2", "a3", "a4"]);
    for (let i = 0; i < 200; i++) reader.put(queued("a", KIB));
    for (let i = 0; i < 200; i++) reader.put(queued("b", KIB));
    const first = takeAll(reader, at(0)).slice(0, 128);
    expect(first.filter((it) => it.introducer === "a").length).toBe(64);
  });

  test("S-2 unknown senders are rate limited per introducer, and not starved by known ones", () => {
    const reader = new FairReader<string>(LIMITS);
    for (let i = 0; i < 30; i++) reader.put(queued("a", KIB, { isKnown: false }));
    reader.put(queued("b", KIB, { isKnown: false }));
    for (let i = 0; i < 900; i++) reader.put(queued("a", KIB, { peer: "other" }));
    const unknown = (now: number) => takeAll(reader, at(now)).filter((it) => !it.isKnown);
    expect(unknown(0).map((it) => it.introducer)).toEqual(["a", "b"]);
    expect(reader.nextAt).toBe(SECOND / 10n);
    expect(unknown(99).length).toBe(0);
    expect(unknown(100).length).toBe(1);
    // Only 20 of the 30 were queued.
    let rest = 0;
    for (let ms = 200; ms <= 10_000; ms += 100) rest += unknown(ms).length;
    expect(rest).toBe(18);
    expect(reader.nextAt).toBe(undefined);
  });
});

describe("memory limits", () => {
  test("S-1 a peer's stream is paused when its queued and unverified bytes reach the limit", () => {
    const reader = new FairReader<string>({ ...LIMITS, peerBytesMax: 128 * KIB });
    expect(reader.mayRead("p")).toBe(true);
    expect(reader.put(queued("a", 64 * KIB, { peer: "p" }))).toBe(true);
    expect(reader.put(queued("b", 60 * KIB, { peer: "p" }))).toBe(true);
    expect(reader.mayRead("p")).toBe(false);
    expect(reader.put(queued("a", 5 * KIB, { peer: "p" }))).toBe(false);
    expect(reader.mayRead("q")).toBe(true);
    // Capacity is released on verification, not on reading.
    const [first] = takeAll(reader, at(0));
    expect(reader.mayRead("p")).toBe(false);
    if (first !== undefined) reader.checked(first);
    expect(reader.mayRead("p")).toBe(true);
  });

  test("S-1 bytes under verification are bounded, and reading resumes as verification completes", () => {
    const reader = new FairReader<string>({ ...LIMITS, checkingBytesMax: 128 * KIB });
    for (let i = 0; i < 4; i++) reader.put(queued("a", 60 * KIB));
    const taken = takeAll(reader, at(0));
    expect(taken.length).toBe(2);
    for (const it of taken) reader.checked(it);
    expect(takeAll(reader, at(0)).length).toBe(2);
  });

  test("S-2 at the queue limit, idle queues are evicted unless they are reserved or rate limited", () => {
    const reader = new FairReader<string>(LIMITS, ["own"]);
    for (const name of ["a", "b", "c"]) expect(reader.put(queued(name, KIB))).toBe(true);
    expect(reader.put(queued("d", KIB, { isKnown: false }))).toBe(true);
    expect(reader.put(queued("e", KIB))).toBe(false);
    expect(takeAll(reader, at(0)).length).toBe(4);
    for (const name of ["e", "f", "g"]) expect(reader.put(queued(name, KIB))).toBe(true);
    // Evicting a rate-limited queue would let its introducer bypass the limit.
    expect(reader.put(queued("h", KIB))).toBe(false);
    expect(reader.put(queued("own", KIB))).toBe(true);
    expect(reader.put(queued("d", KIB, { isKnown: false }))).toBe(true);
    expect(takeAll(reader, at(50)).map((it) => it.introducer)).toEqual(["e", "f", "g", "own"]);
    expect(takeAll(reader, at(100)).map((it) => it.introducer)).toEqual(["d"]);
  });

  test("S-1, S-2 under random input, every accepted body is read once and no capacity leaks", () => {
    for (let seed = 1; seed <= 20; seed++) {
      const prng = new Prng(seed);
      const reader = new FairReader<string>({ ...LIMITS, checkingBytesMax: 256 * KIB });
      const checking: QueuedBody<string>[] = [];
      let [put, taken, now] = [0, 0, 0];
      for (let i = 0; i < 2_000; i++) {
        now += prng.below(5);
        const name = `i${prng.below(4)}`;
        const overrides = { peer: `p${prng.below(3)}`, isKnown: prng.chance(0.9) };
        if (reader.put(queued(name, 1 + prng.below(64 * KIB), overrides))) put++;
        const next = prng.chance(0.6) ? reader.take(at(now)) : undefined;
        if (next !== undefined) checking.push(next);
        const done = prng.chance(0.6) ? checking.shift() : undefined;
        if (done === undefined) continue;
        reader.checked(done);
        taken++;
      }
      while (taken < put) {
        now += 100;
        checking.push(...takeAll(reader, at(now)));
        for (const it of checking.splice(0)) {
          reader.checked(it);
          taken++;
        }
      }
      expect(reader.take(at(now + 10_000))).toBe(undefined);
      for (const peer of ["p0", "p1", "p2"]) {
        const maxSize = { peer, bytes: LIMITS.transactionBytesMax };
        for (let i = 0; i < 16; i++) expect(reader.put({ ...queued("i0", 0), ...maxSize })).toBe(true);
        expect(reader.mayRead(peer)).toBe(false);
      }
    }
  });
});
