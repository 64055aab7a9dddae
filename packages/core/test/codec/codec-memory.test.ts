import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import * as core from "@touchmark/core";
import { expect, test } from "vitest";

/** W-6: limits on retained heap bytes per input byte. */
const TEXT_MULTIPLE_MAX = 4;
const MULTIPLE_MAX = 128;

function loadCollector(): () => void {
  setFlagsFromString("--expose-gc");
  return runInNewContext("gc") as () => void;
}

const collectGarbage = loadCollector();

function heapBytes(): number {
  collectGarbage();
  collectGarbage();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

function retainedRatio<T>(schema: core.Schema<T>, bytes: Uint8Array, touch: (value: T) => unknown): number {
  const before = heapBytes();
  const value = core.decode(schema, bytes);
  if (core.isRejection(value)) throw new Error(String(value));
  touch(value);
  const retained = heapBytes() - before;
  // Use the value again so that it stays alive during the measurement.
  touch(value);
  return retained / bytes.length;
}

const MEGABYTE = 1_000_000;
const wide = core.text(0, 4 * MEGABYTE);

test.each([
  ["ASCII", "a".repeat(MEGABYTE)],
  ["two-byte characters", "é".repeat(MEGABYTE / 2)],
  ["three-byte characters", "鋼".repeat(MEGABYTE / 3)],
  ["four-byte characters", "🔩".repeat(MEGABYTE / 4)],
  ["ASCII with one non-Latin-1 character", `${"a".repeat(MEGABYTE)}鋼`],
])("W-6 a decoded 1 MB string retains less than four times its size: %s", (_, letters) => {
  const bytes = core.encode(wide, letters);
  // Read only the length: indexing would flatten the rope and hide its overhead.
  expect(retainedRatio(wide, bytes, (value) => value.length)).toBeLessThan(TEXT_MULTIPLE_MAX);
  expect(core.decode(wide, bytes)).toBe(letters);
});

const MANY = 100_000;
const SMALLEST: readonly (readonly [what: string, schema: core.Schema<unknown>, value: unknown])[] = [
  ["empty byte strings", core.binary(0, 1), new Uint8Array(0)],
  ["byte strings of one byte", core.binary(0, 1), Uint8Array.of(1)],
  ["empty lists", core.list(core.boolean, 0, 1), []],
  ["lists of one item", core.list(core.boolean, 0, 1), [true]],
  ["objects without fields", core.tuple({}), {}],
  ["variants without fields", core.variant({ none: [1, {}] }), { kind: "none" }],
  ["one-character strings", core.text(0, 1), "a"],
  ["32-character strings", core.text(0, 32), "a".repeat(32)],
  ["bigints", core.u64, 1n],
];

test.each(SMALLEST)(
  "W-6 many small values retain a bounded multiple of their encoded size: %s",
  (_, schema, value) => {
    const many = core.list(schema, 0, MANY);
    const bytes = core.encode(
      many,
      Array.from({ length: MANY }, () => value),
    );
    expect(retainedRatio(many, bytes, (values) => values.length)).toBeLessThan(MULTIPLE_MAX);
  },
);
