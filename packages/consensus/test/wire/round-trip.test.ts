import { isDeepStrictEqual } from "node:util";
import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import * as consensus from "../../src/index.ts";
import { readPlain } from "./plain-messagepack.ts";
import { RandomMessages } from "./random-messages.ts";
import { SAMPLES } from "./signed-world.ts";

const MESSAGES = sampleSize({ quick: 600, full: 3_000 });
const MUTATIONS = sampleSize({ quick: 10_000, full: 50_000 });

const KIND_NUMBERS = [
  "batch preprepare prepare commit final viewChange newView complaint evidence",
  "offer getBatches getCut cut getBlock block finality ping pong",
  "getSnapshot snapshot getChunks chunk committed custom setChanges",
]
  .join(" ")
  .split(" ");

/** The value that a generic MessagePack reader should see: nested lists, with kinds as numbers. */
function plain(value: unknown): unknown {
  if (value === undefined) return null;
  if (typeof value === "number" || typeof value === "bigint") return `${value}`;
  if (value instanceof Uint8Array) return core.bytesToHex(value);
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== "object" || value === null) return value;
  return Object.entries(value).map(([name, it]) =>
    name === "kind" ? `${KIND_NUMBERS.indexOf(String(it)) + 1}` : plain(it),
  );
}

describe("random messages", () => {
  test("W-1 round-trip through their encoding", () => {
    const messages = new RandomMessages(new core.Prng(1));
    const kinds = new Set<string>();
    for (let i = 0; i < MESSAGES; i++) {
      const message = messages.draw();
      kinds.add(message.kind);
      const bytes = core.encode(consensus.message, message);
      expect(bytes.length).toBeLessThanOrEqual(consensus.message.maxBytes);
      const decoded = core.decode(consensus.message, bytes);
      if (!isDeepStrictEqual(decoded, message))
        throw new Error(`message ${i}, ${message.kind}: ${String(decoded)}`);
    }
    expect(kinds.size).toBe(KIND_NUMBERS.length);
  });

  test("W-8 are readable by a generic MessagePack reader", () => {
    const messages = new RandomMessages(new core.Prng(2));
    for (let i = 0; i < 500; i++) {
      const message = messages.draw();
      const read = readPlain(core.encode(consensus.message, message));
      // Decoding puts the fields in schema order.
      const expected = plain(core.decode(consensus.message, core.encode(consensus.message, message)));
      expect(read, `message ${i}, ${message.kind}`).toStrictEqual(expected);
    }
  });
});

function mutate(prng: core.Prng, original: Uint8Array, other: Uint8Array): Uint8Array {
  const bytes = original.slice();
  const at = prng.below(bytes.length);
  switch (prng.below(7)) {
    case 0:
      bytes[at] = prng.below(256);
      return bytes;
    case 1:
      bytes[at] = core.byteAt(bytes, at) ^ (1 << prng.below(8));
      return bytes;
    case 2:
      return bytes.subarray(0, at);
    case 3:
      return core.concatBytes(bytes.subarray(0, at), prng.bytes(prng.between(1, 9)), bytes.subarray(at));
    case 4:
      return core.concatBytes(bytes.subarray(0, at), other.subarray(prng.below(other.length)));
    case 5:
      // Overwrite a byte with a MessagePack marker.
      bytes[at] = prng.between(0xc0, 0xdf);
      return bytes;
    default:
      // Overwrite the list header or the kind.
      bytes[prng.below(2)] = prng.below(256);
      return bytes;
  }
}

describe("mutated bytes", () => {
  test("W-1 mutations never throw: each is rejected or is a canonical encoding", () => {
    const prng = new core.Prng(3);
    const messages = new RandomMessages(prng);
    const random = Array.from({ length: 100 }, () => messages.draw());
    const originals = [...Object.values(SAMPLES), ...random].map((it) => core.encode(consensus.message, it));
    let decoded = 0;
    for (let i = 0; i < MUTATIONS; i++) {
      const input = mutate(prng, prng.pick(originals), prng.pick(originals));
      const value = core.decode(consensus.message, input);
      if (core.isRejection(value)) continue;
      decoded++;
      if (!core.equalBytes(core.encode(consensus.message, value), input))
        throw new Error(`not canonical: ${core.bytesToHex(input)}`);
    }
    expect(decoded).toBeGreaterThan(MUTATIONS / 10);
  });
});
