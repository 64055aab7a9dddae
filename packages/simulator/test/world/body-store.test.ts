import { defaultParams, readerLimits } from "@touchmark/consensus";
import { MINUTE, Nanos, Prng } from "@touchmark/core";
import { expect, test } from "vitest";
import { BodyStore, type BodyStorePorts } from "../../src/world/body-store.ts";
import { MICROS, MILLIS, RUN_EPOCH, toDuration } from "../../src/world/time.ts";
import { createSender, type SimTransaction, TransactionRegistry } from "../../src/world/transactions.ts";

const BYTES = 60_000;

/** A store with its own clock that records when each body is timestamped and forwarded. */
class Harness {
  readonly store: BodyStore;
  readonly timestamped = new Map<string, number>();
  readonly forwarded: { readonly key: string; readonly introducer: number }[] = [];
  private readonly pool = new TransactionRegistry();
  private readonly prng = new Prng(1);
  private readonly due: { readonly at: number; readonly run: () => void }[] = [];
  private now = 0;

  constructor() {
    const ports: BodyStorePorts = {
      pool: this.pool,
      prng: this.prng,
      after: (delay, run) => {
        this.due.push({ at: this.now + delay, run });
      },
      input: () => undefined,
      arrived: ({ key }) => this.timestamped.set(key, this.now),
      now: (): Nanos => this.time,
      isKnown: ({ metadata }) => metadata.sender[0] === 0,
      isTimely: ({ metadata }) => metadata.validUntil > this.time,
      peers: () => [1],
      hostsOf: () => [],
      send: (_to, { key }, introducer) => {
        this.forwarded.push({ key, introducer });
      },
      request: () => undefined,
    };
    const timing = { checkMin: 100 * MICROS, checkSpread: 0, forwardTo: 1 };
    this.store = new BodyStore(ports, timing, readerLimits(defaultParams(4)), true);
  }

  private get time(): Nanos {
    return Nanos.of(RUN_EPOCH + toDuration(this.now));
  }

  create(kind: "known" | "unknown", validFor: bigint = MINUTE): SimTransaction {
    const sender = createSender(this.prng, kind, 0);
    return this.pool.create(this.prng, sender, Nanos.of(this.time + validFor), BYTES, false);
  }

  run(until: number): void {
    for (;;) {
      this.due.sort((a, b) => a.at - b.at);
      const next = this.due[0];
      if (next === undefined || next.at > until) break;
      this.due.shift();
      this.now = next.at;
      next.run();
    }
    this.now = until;
  }
}

test("S-2, S-1 a flood from one introducer through many peers does not delay another introducer", () => {
  const harness = new Harness();
  const flood = Array.from({ length: 900 }, () => harness.create("known"));
  flood.forEach((it, i) => {
    harness.store.arrive(it, "bundle", { peer: i % 60, introducer: 7 });
  });
  expect(harness.timestamped.size).toBeLessThan(flood.length / 2);
  const honest = harness.create("known");
  harness.store.arrive(honest, "bundle", { peer: 61, introducer: 3 });
  harness.run(MILLIS);
  expect(harness.timestamped.get(honest.key)).toBeLessThanOrEqual(200 * MICROS);
  expect(harness.forwarded.find(({ key }) => key === honest.key)?.introducer).toBe(3);
  harness.run(1_000 * MILLIS);
  // S-1: backpressure delays the flood but loses none of it.
  for (const it of flood) expect(harness.timestamped.has(it.key)).toBe(true);
});

test("S-2 a flood from clients does not delay a requested body, even from an unknown sender", () => {
  const harness = new Harness();
  for (let i = 0; i < 300; i++) harness.store.arrive(harness.create("known"), "client");
  const requested = harness.create("unknown");
  harness.store.arrive(requested, "fetched", { peer: 2, introducer: 2 });
  harness.run(MILLIS);
  expect(harness.timestamped.get(requested.key)).toBeLessThanOrEqual(200 * MICROS);
});

test("S-2 unknown senders are rate limited, and their queued bodies are processed later", () => {
  const harness = new Harness();
  const unknown = Array.from({ length: 10 }, () => harness.create("unknown"));
  for (const it of unknown) harness.store.arrive(it, "bundle", { peer: 1, introducer: 1 });
  const timestamped = () => unknown.filter(({ key }) => harness.timestamped.has(key)).length;
  expect(timestamped()).toBe(1);
  harness.run(450 * MILLIS);
  expect(timestamped()).toBe(5);
  harness.run(2_000 * MILLIS);
  expect(timestamped()).toBe(10);
});

test("S-2 a body that can no longer be sighted is not forwarded", () => {
  const harness = new Harness();
  const [late, timely] = [harness.create("known", 0n), harness.create("known")];
  for (const it of [late, timely]) harness.store.arrive(it, "client");
  harness.run(MILLIS);
  expect([late, timely].map(({ key }) => harness.timestamped.has(key))).toEqual([true, true]);
  expect(harness.forwarded.map(({ key }) => key)).toEqual([timely.key]);
});
