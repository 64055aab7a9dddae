import { afterEach, expect, test, vi } from "vitest";
import { PeerRateLimiter } from "../../src/p2p/peer-rate-limit.ts";
import { keyOf } from "./nodes.ts";

afterEach(() => void vi.useRealTimers());

test("N-57 a flooding peer is rate limited without affecting other peers", () => {
  vi.useFakeTimers();
  const calls: string[] = [];
  const nameOf = (peer: Uint8Array) => (peer === EVIL ? "evil" : "good");
  const [EVIL, GOOD] = [keyOf(1), keyOf(2)];
  const limiter = new PeerRateLimiter({
    now: Date.now,
    pause: (peer) => calls.push(`pause ${nameOf(peer)}`),
    resume: (peer) => calls.push(`resume ${nameOf(peer)}`),
    flooded: () => undefined,
  });
  let frames = 0;
  // Send as fast as allowed for ten seconds.
  for (let ms = 0; ms < 10_000; ms++) {
    for (let i = 0; i < 100 && calls.at(-1) !== "pause evil"; i++) {
      limiter.consume(EVIL, 100);
      frames += 1;
    }
    if (ms % 2 === 0) limiter.consume(GOOD, 1_000);
    vi.advanceTimersByTime(1);
  }
  expect(frames).toBeGreaterThan(20_000);
  expect(frames).toBeLessThan(25_000);
  expect(calls).not.toContain("pause good");
  // A large frame counts in proportion to its size.
  limiter.consume(GOOD, 100_000_000);
  expect(calls).toContain("pause good");
  limiter.stop();
  expect(vi.getTimerCount()).toBe(0);
});

test("N-57 idle peers are forgotten, but a busy peer's bucket is not reset", () => {
  let now = 0;
  const paused: Uint8Array[] = [];
  const limiter = new PeerRateLimiter({
    now: () => now,
    pause: (peer) => paused.push(peer),
    resume: () => undefined,
    flooded: () => undefined,
  });
  for (let i = 0; i < 1_000; i++) {
    limiter.consume(keyOf(i), 100);
    now += 10;
  }
  expect(limiter.size).toBeLessThan(10);
  const evil = keyOf(1_001);
  for (let i = 0; i < 3_000; i++) limiter.consume(evil, 100);
  limiter.consume(keyOf(1_002), 100);
  for (let i = 0; i < 1_500; i++) limiter.consume(evil, 100);
  expect(paused).toEqual([evil]);
  limiter.stop();
});
