import { must, Nanos, Prng } from "@touchmark/core";
import { expect, test } from "vitest";
import { ReplayMarkers, SEGMENT_MARKERS } from "../../src/execution/replay-markers.ts";

const BLOCKS = 60;
/** Enough markers to span several segments and to make the table grow. */
const BLOCK_MARKERS_MAX = SEGMENT_MARKERS / 4;
const BLOCKS_KEPT = 20;

test("L-4 a marker is found until the last block that contained it expires", () => {
  const prng = new Prng(1);
  const markers = new ReplayMarkers([prng.below(2 ** 30), prng.below(2 ** 30)]);
  const senders = Array.from({ length: 40 }, () => prng.bytes(32));
  const lastBlockOf = new Map<string, number>();
  const ends: number[] = [];
  const counts = { live: 0, expired: 0, wrong: 0 };
  for (let block = 0; block < BLOCKS; block++) {
    for (let left = prng.below(BLOCK_MARKERS_MAX); left > 0; left--) {
      const index = prng.below(senders.length);
      // Values of `at` that differ in only one of their 32-bit halves.
      const at = Nanos.of((BigInt(prng.below(20)) << 32n) + BigInt(prng.below(20)));
      const sender = must(senders[index], "a sender").slice();
      const last = lastBlockOf.get(`${index} ${at}`);
      const isLive = last !== undefined && last >= block - BLOCKS_KEPT;
      if (markers.has(sender, at) !== isLive) counts.wrong++;
      if (last !== undefined) counts[isLive ? "live" : "expired"]++;
      markers.add(sender, at);
      lastBlockOf.set(`${index} ${at}`, block);
    }
    ends.push(markers.end);
    const expiredEnd = ends[block - BLOCKS_KEPT];
    if (expiredEnd !== undefined) markers.expireBefore(expiredEnd);
  }
  expect(counts.wrong).toBe(0);
  expect(Math.min(counts.live, counts.expired)).toBeGreaterThan(1_000);
});

test.each([1, SEGMENT_MARKERS - 1, SEGMENT_MARKERS, SEGMENT_MARKERS + 1])(
  "L-4 new markers are found after all %i earlier markers have expired",
  (count) => {
    const markers = new ReplayMarkers([1, 2]);
    const sender = new Uint8Array(32);
    for (let at = 0; at < count; at++) markers.add(sender, Nanos.of(BigInt(at)));
    markers.expireBefore(markers.end);
    const [newest, next] = [Nanos.of(BigInt(count - 1)), Nanos.of(BigInt(count))];
    markers.add(sender, next);
    expect(markers.has(sender, newest)).toBe(false);
    expect(markers.has(sender, next)).toBe(true);
  },
);

test("L-4 markers with the same 32-bit hash are distinguished", () => {
  // Among this many markers, some pairs that differ only in the sender, or only in `at`, share a hash.
  const markers = new ReplayMarkers([1, 2]);
  const sender = new Uint32Array(8);
  let found = 0;
  for (let i = 1; i <= 400_000; i++) {
    sender[0] = i % 2 === 0 ? i : 0;
    const [key, at] = [new Uint8Array(sender.buffer).slice(), Nanos.of(BigInt(i % 2 === 0 ? 0 : i))];
    if (markers.has(key, at)) found++;
    markers.add(key, at);
  }
  expect(found).toBe(0);
});
