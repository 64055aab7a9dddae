import { isRejection, must, Prng } from "@touchmark/core";
import { expect, test } from "vitest";
import { FrameReader, joinFrames } from "../../src/p2p/frames.ts";
import { OutQueue } from "../../src/p2p/out-queue.ts";
import { Pieces } from "../../src/p2p/pieces.ts";
import type { Channel } from "../../src/p2p/transport.ts";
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

test("N-50 frames come out as they went in, however the bytes between are cut up", () => {
  const prng = new Prng(51);
  for (let round = 0; round < 120; round++) {
    const longest = prng.pick([1, 5, 300, 20_000]);
    const sent = Array.from({ length: prng.between(1, 40) }, () => prng.bytes(prng.between(1, longest)));
    const bytes = joinFrames(sent);
    const cut = prng.pick([1, 3, 50, 3_000, bytes.length]);
    const reader = new FrameReader();
    const received: Uint8Array[] = [];
    for (let at = 0; at < bytes.length; ) {
      const end = Math.min(bytes.length, at + prng.between(1, cut));
      reader.push(bytes.subarray(at, end));
      at = end;
      if (prng.chance(0.6)) received.push(...takeAll(reader, longest));
    }
    received.push(...takeAll(reader, longest));
    expect(received.length).toBe(sent.length);
    expect(Buffer.compare(Buffer.concat(received), Buffer.concat(sent))).toBe(0);
    expect(received.every((frame) => frame.buffer.byteLength === frame.length)).toBe(true);
    expect(reader.held).toBe(0);
  }
});

test("N-53 a length beyond the limit is refused with its header alone, and so is none at all", () => {
  const tooLong = new FrameReader();
  tooLong.push(Uint8Array.of(0, 0, 1));
  expect(tooLong.take(256)).toBe(undefined);
  tooLong.push(Uint8Array.of(1));
  expect(tooLong.take(256)).toMatchObject({ code: "FRAME_TOO_LONG", data: { length: 257 } });
  const empty = new FrameReader();
  empty.push(new Uint8Array(4));
  expect(empty.take(256)).toMatchObject({ code: "FRAME_EMPTY" });
});

test("N-53 bytes that come one by one don't become as many objects", () => {
  const reader = new FrameReader();
  const frame = new Prng(53).bytes(60_000);
  for (const byte of joinFrames([frame])) {
    reader.push(Uint8Array.of(byte));
    expect(reader.parts).toBeLessThan(64 + 60);
  }
  expect(takeAll(reader, 60_000)).toEqual([frame]);
});

interface Waiting {
  readonly channel: Channel;
  readonly number: number;
  readonly weight: number;
}

/** N-52 from its text: a list, and the oldest content goes first. */
class QueueOracle {
  waiting: Waiting[] = [];

  push(frame: Waiting, room: number): boolean {
    const weigh = (frames: readonly Waiting[]) => frames.reduce((sum, { weight }) => sum + weight, 0);
    if (weigh(this.waiting.filter(({ channel }) => channel === "consensus")) + frame.weight > room)
      return false;
    this.waiting.push(frame);
    while (weigh(this.waiting) > room) {
      this.waiting.splice(
        this.waiting.findIndex(({ channel }) => channel === "content"),
        1,
      );
    }
    return true;
  }

  take(channel: Channel): number | undefined {
    const at = this.waiting.findIndex((it) => it.channel === channel);
    return at < 0 ? undefined : must(this.waiting.splice(at, 1)[0], "a frame").number;
  }
}

test("N-52 a queue holds what its bound allows: the oldest content makes room, consensus stays", () => {
  const prng = new Prng(52);
  for (let round = 0; round < 40; round++) {
    const queue = new OutQueue(10_000);
    const oracle = new QueueOracle();
    for (let number = 0; number < 200; number++) {
      const channel = prng.pick(["consensus", "content"] as const);
      if (prng.chance(0.6)) {
        const length = prng.between(4, prng.pick([40, 1_000, 4_000]));
        const isTaken = oracle.push({ channel, number, weight: length + 64 }, 10_064);
        expect(queue.push(channel, numbered(number, length))).toBe(isTaken);
      } else {
        const frame = queue.take(channel);
        expect(frame === undefined ? undefined : numberOf(frame)).toBe(oracle.take(channel));
      }
      expect(queue.weight).toBe(oracle.waiting.reduce((sum, { weight }) => sum + weight, 0));
    }
    queue.clear();
    expect([queue.weight, queue.take("content"), queue.take("consensus")]).toEqual([0, undefined, undefined]);
  }
});

test("N-52 small frames leave together, long ones in slices, and the other channel's are left alone", () => {
  const queue = new OutQueue(8_000_000);
  const lengths = [10, 200, 70_000, 200_000, 900_000, 5, 262_140, 262_141, 1];
  const sent = lengths.map((length, i) => numbered(i, Math.max(4, length)));
  for (const bytes of sent) queue.push("consensus", bytes);
  queue.push("content", numbered(99, 50));
  const pieces = new Pieces(queue, "consensus");
  const reader = new FrameReader();
  let count = 0;
  for (let piece = pieces.next(); piece !== undefined; piece = pieces.next()) {
    expect(piece.length).toBeLessThanOrEqual(256 * 1_024);
    reader.push(piece);
    count += 1;
  }
  expect(takeAll(reader, 1_000_000).map(({ length }) => length)).toEqual(sent.map(({ length }) => length));
  expect(count).toBeLessThan(14);
  expect(pieces.framesOut).toBe(sent.length);
  expect(queue.take("content")).toEqual(numbered(99, 50));
});
