import { afterEach, expect, test, vi } from "vitest";
import { FramePace } from "../../src/p2p/frame-pace.ts";
import { keyOf } from "./nodes.ts";

afterEach(() => void vi.useRealTimers());

test("N-57 a peer that says more than anybody has to say is read at a pace, and the others as they come", () => {
  vi.useFakeTimers();
  const told: string[] = [];
  const nameOf = (peer: Uint8Array) => (peer === EVIL ? "evil" : "good");
  const [EVIL, GOOD] = [keyOf(1), keyOf(2)];
  const pace = new FramePace({
    now: Date.now,
    pause: (peer) => told.push(`pause ${nameOf(peer)}`),
    resume: (peer) => told.push(`resume ${nameOf(peer)}`),
    flooded: () => undefined,
  });
  let frames = 0;
  // As fast as it is read, for ten seconds.
  for (let ms = 0; ms < 10_000; ms++) {
    for (let i = 0; i < 100 && told.at(-1) !== "pause evil"; i++) {
      pace.took(EVIL, 100);
      frames += 1;
    }
    if (ms % 2 === 0) pace.took(GOOD, 1_000);
    vi.advanceTimersByTime(1);
  }
  expect(frames).toBeGreaterThan(20_000);
  expect(frames).toBeLessThan(25_000);
  expect(told).not.toContain("pause good");
  // The longest frames weigh as much as reading them takes.
  pace.took(GOOD, 100_000_000);
  expect(told).toContain("pause good");
  pace.stop();
  expect(vi.getTimerCount()).toBe(0);
});

test("N-57 nothing is kept of those who are silent, and whoever has used all up gets no more by that", () => {
  let now = 0;
  const paused: Uint8Array[] = [];
  const pace = new FramePace({
    now: () => now,
    pause: (peer) => paused.push(peer),
    resume: () => undefined,
    flooded: () => undefined,
  });
  for (let i = 0; i < 1_000; i++) {
    pace.took(keyOf(i), 100);
    now += 10;
  }
  expect(pace.known).toBeLessThan(10);
  const evil = keyOf(1_001);
  for (let i = 0; i < 3_000; i++) pace.took(evil, 100);
  pace.took(keyOf(1_002), 100);
  for (let i = 0; i < 1_500; i++) pace.took(evil, 100);
  expect(paused).toEqual([evil]);
  pace.stop();
});
