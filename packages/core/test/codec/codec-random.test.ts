import * as core from "@touchmark/core";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { drawEnvelope, drawShape, sampleSchemas } from "./sample-schemas.ts";

/** W-6: the limit on decoding steps per input byte. */
const STEPS_PER_BYTE_MAX = 8;
const INPUTS = sampleSize({ quick: 50_000, full: 1_000_000 });
/** Set TOUCHMARK_SEED to generate different inputs. */
const SEED = Number(process.env["TOUCHMARK_SEED"] || 1);

const CORPUS_SIZE = 2_000;

function mutate(prng: core.Prng, original: Uint8Array, other: Uint8Array): Uint8Array {
  const bytes = original.slice();
  const at = prng.below(Math.max(bytes.length, 1));
  switch (prng.below(8)) {
    case 0:
      return bytes;
    case 1:
      bytes[at] = prng.below(256);
      return bytes;
    case 2:
      bytes[at] = core.byteAt(bytes, at) ^ (1 << prng.below(8));
      return bytes;
    case 3:
      return bytes.subarray(0, at);
    case 4:
      return core.concatBytes(bytes.subarray(0, at), prng.bytes(prng.between(1, 9)), bytes.subarray(at));
    case 5:
      return core.concatBytes(bytes.subarray(0, at), other.subarray(prng.below(other.length)));
    case 6:
      // Overwrite a byte with a MessagePack marker.
      bytes[at] = prng.between(0xc0, 0xdf);
      return bytes;
    default:
      return prng.bytes(prng.below(64));
  }
}

test(`W-1, W-6 random and mutated inputs either re-encode to the same bytes or are rejected (TOUCHMARK_SEED=${SEED})`, () => {
  const prng = new core.Prng(SEED);
  const schemas = [sampleSchemas.envelope, sampleSchemas.shape, sampleSchemas.point] as const;
  const originals = Array.from({ length: CORPUS_SIZE }, (_, i) =>
    i % 2 === 0
      ? core.encode(sampleSchemas.envelope, drawEnvelope(prng))
      : core.encode(sampleSchemas.shape, drawShape(prng)),
  );
  const rejected = new Map<string, number>();
  let decoded = 0;
  for (let i = 0; i < INPUTS; i++) {
    const index = prng.below(CORPUS_SIZE);
    const original = core.must(originals[index], "original");
    const input = mutate(prng, original, core.must(originals[(index + 1) % CORPUS_SIZE], "other"));
    const schema: core.Schema<unknown> = prng.chance(0.9)
      ? schemas[index % 2 === 0 ? 0 : 1]
      : prng.pick<core.Schema<unknown>>(schemas);
    const { value, steps } = core.decodeWithSteps(schema, input);
    if (steps > STEPS_PER_BYTE_MAX * input.length)
      throw new Error(`${steps} steps for ${input.length} bytes`);
    if (core.isRejection(value)) {
      rejected.set(value.code, (rejected.get(value.code) ?? 0) + 1);
      continue;
    }
    decoded++;
    if (!core.equalBytes(core.encode(schema, value), input)) {
      throw new Error(`not canonical: ${core.bytesToHex(input)}`);
    }
  }
  expect(decoded).toBeGreaterThan(INPUTS / 20);
  // All codes except CODEC_REFUSED and CODEC_UNKNOWN_FIELD, which these schemas cannot produce from bytes.
  expect([...rejected.keys()].sort()).toEqual([
    "CODEC_LENGTH",
    "CODEC_NON_CANONICAL",
    "CODEC_RANGE",
    "CODEC_TEXT",
    "CODEC_TRAILING",
    "CODEC_TRUNCATED",
    "CODEC_TYPE",
    "CODEC_UNKNOWN_KIND",
  ]);
});
