import { isRejection, must, Prng, packList } from "@touchmark/core";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { FrameReader } from "../../src/p2p/frames.ts";
import { FrameChunker, SendQueue } from "../../src/p2p/send-queue.ts";
import type { StreamName } from "../../src/p2p/transport.ts";
import { numbered, numberOf } from "./nodes.ts";

function takeAll(reader: FrameReader, lengthMax: number): readonly Uint8Array[] {
  const frames: Uint8Array[] = [];
  for (;;) {
    const frame = reader.take(lengthMax);
    if (frame === undefined) return frames;
    if (isRejection(frame)) throw new Error(frame.code);
    frames.push(frame);
  }
}

test("N-50 frames are reassembled however the byte stream is split", () => {
  const prng = new Prng(51);
  for (let round = 0; round < sampleSize({ quick: 30, full: 120 }); round++) {
    const longest = prng.pick([1, 5, 300, 20_000]);
    const sent = Array.from({ length: prng.between(1, 40) }, () => prng.bytes(prng.between(1, longest)));
    const bytes = packList(sent);
    const cut = prng.pick([1, 3, 50, 3_000, bytes.length]);
    const reader = new FrameReader();
    const received: Uint8Array[] = [];
    for (let at = 0; at < bytes.length;) {
      const end = Math.min(bytes.length, at + prng.between(1, cut));
      reader.push(bytes.subarray(at, end));
      at = end;
      if (prng.chance(0.6)) received.push(...takeAll(reader, longest));
    }
    received.push(...takeAll(reader, longest));
    expect(received.length).toBe(sent.length);
    expect(Buffer.compare(Buffer.concat(received), Buffer.concat(sent))).toBe(0);
    for (const frame of received) expect(frame.buffer.byteLength).toBe(frame.length);
    expect(reader.bufferedBytes).toBe(0);
  }
});

test("N-53 an oversized or empty frame is rejected from its header alone", () => {
  const tooLong = new FrameReader();
  tooLong.push(Uint8Array.of(0, 0, 1));
  expect(tooLong.take(256)).toBe(undefined);
  tooLong.push(Uint8Array.of(1));
  expect(tooLong.take(256)).toMatchObject({ code: "FRAME_TOO_LONG", data: { length: 257 } });
  const empty = new FrameReader();
  empty.push(new Uint8Array(4));
  expect(empty.take(256)).toMatchObject({ code: "FRAME_EMPTY" });
});

test("N-53 a frame that arrives byte by byte uses a bounded number of buffers", () => {
  const reader = new FrameReader();
  const frame = new Prng(53).bytes(60_000);
  for (const byte of packList([frame])) {
    reader.push(Uint8Array.of(byte));
    expect(reader.bufferCount).toBeLessThan(64 + 60);
  }
  expect(takeAll(reader, 60_000)).toEqual([frame]);
});

interface Waiting {
  readonly streamName: StreamName;
  readonly number: number;
  readonly weight: number;
}

/** A reference model of N-52: a single list from which the oldest content frame is dropped first. */
class QueueOracle {
  waiting: Waiting[] = [];

  push(frame: Waiting, capacity: number): boolean {
    const weigh = (frames: readonly Waiting[]) => frames.reduce((sum, { weight }) => sum + weight, 0);
    if (weigh(this.waiting.filter(({ streamName }) => streamName === "consensus")) + frame.weight > capacity)
      return false;
    this.waiting.push(frame);
    while (weigh(this.waiting) > capacity) {
      this.waiting.splice(
        this.waiting.findIndex(({ streamName }) => streamName === "content"),
        1,
      );
    }
    return true;
  }

  take(streamName: StreamName): number | undefined {
    const at = this.waiting.findIndex((it) => it.streamName === streamName);
    return at < 0 ? undefined : must(this.waiting.splice(at, 1)[0], "a frame").number;
  }
}

test("N-52 a full queue drops the oldest content frames and keeps consensus frames", () => {
  const prng = new Prng(52);
  for (let round = 0; round < 40; round++) {
    const queue = new SendQueue(10_000);
    const oracle = new QueueOracle();
    for (let number = 0; number < 200; number++) {
      const streamName = prng.pick(["consensus", "content"] as const);
      if (prng.chance(0.6)) {
        const length = prng.between(4, prng.pick([40, 1_000, 4_000]));
        const isTaken = oracle.push({ streamName, number, weight: length + 64 }, 10_064);
        expect(queue.push(streamName, numbered(number, length))).toBe(isTaken);
      } else {
        const frame = queue.take(streamName);
        expect(frame === undefined ? undefined : numberOf(frame)).toBe(oracle.take(streamName));
      }
      expect(queue.weight).toBe(oracle.waiting.reduce((sum, { weight }) => sum + weight, 0));
    }
    queue.clear();
    expect([queue.weight, queue.take("content"), queue.take("consensus")]).toEqual([0, undefined, undefined]);
  }
});

test("N-52 small frames are joined, large frames are sliced, and the other stream is untouched", () => {
  const queue = new SendQueue(8_000_000);
  const lengths = [10, 200, 70_000, 200_000, 900_000, 5, 262_140, 262_141, 1];
  const sent = lengths.map((length, i) => numbered(i, Math.max(4, length)));
  for (const bytes of sent) queue.push("consensus", bytes);
  queue.push("content", numbered(99, 50));
  const chunker = new FrameChunker(queue, "consensus");
  const reader = new FrameReader();
  let count = 0;
  for (let chunk = chunker.next(); chunk !== undefined; chunk = chunker.next()) {
    expect(chunk.length).toBeLessThanOrEqual(256 * 1_024);
    reader.push(chunk);
    count += 1;
  }
  expect(takeAll(reader, 1_000_000).map(({ length }) => length)).toEqual(sent.map(({ length }) => length));
  expect(count).toBeLessThan(14);
  expect(chunker.framesOut).toBe(sent.length);
  expect(queue.take("content")).toEqual(numbered(99, 50));
});
