/** Prints the heap bytes that decoded values retain per input byte, as JSON. Run it with --expose-gc. */
import * as core from "@touchmark/core";

function heapBytes(): number {
  const collectGarbage = core.must(globalThis.gc, "the flag --expose-gc");
  collectGarbage();
  collectGarbage();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

function retainedRatio<T extends { readonly length: number }>(schema: core.Schema<T>, original: T): number {
  const bytes = core.encode(schema, original);
  const before = heapBytes();
  const value = core.decode(schema, bytes);
  const retained = heapBytes() - before;
  // This keeps both values alive during the measurement. Indexing a string would flatten it and hide its overhead.
  core.assert(!core.isRejection(value) && value.length === original.length, "the value must decode");
  return retained / bytes.length;
}

const MEGABYTE = 1_000_000;
const TEXTS = [
  ["ASCII", "a".repeat(MEGABYTE)],
  ["two-byte characters", "é".repeat(MEGABYTE / 2)],
  ["three-byte characters", "鋼".repeat(MEGABYTE / 3)],
  ["four-byte characters", "🔩".repeat(MEGABYTE / 4)],
  ["ASCII with one non-Latin-1 character", `${"a".repeat(MEGABYTE)}鋼`],
] as const;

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

const texts = TEXTS.map(([name, text]) => [name, retainedRatio(core.text(0, 4 * MEGABYTE), text)]);
const lists = SMALLEST.map(([name, schema, value]) => [
  name,
  retainedRatio(
    core.list(schema, 0, MANY),
    Array.from({ length: MANY }, () => value),
  ),
]);
process.stdout.write(JSON.stringify({ texts, lists }));
