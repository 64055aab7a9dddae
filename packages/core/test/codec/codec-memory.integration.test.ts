import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";

/** W-6: limits on retained heap bytes per input byte. */
const TEXT_MULTIPLE_MAX = 4;
const MULTIPLE_MAX = 128;

let ratios: Readonly<Record<"texts" | "lists", readonly (readonly [name: string, ratio: number])[]>>;

// A new process has a small heap, which is quick to collect and holds no garbage from other tests.
beforeAll(() => {
  const args = ["--expose-gc", join(import.meta.dirname, "retained-memory.ts")];
  ratios = JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8" }));
});

test("W-6 a decoded 1 MB string retains less than four times its size", () => {
  expect(ratios.texts).not.toEqual([]);
  for (const [name, ratio] of ratios.texts) expect(ratio, name).toBeLessThan(TEXT_MULTIPLE_MAX);
});

test("W-6 many small values retain a bounded multiple of their encoded size", () => {
  expect(ratios.lists).not.toEqual([]);
  for (const [name, ratio] of ratios.lists) expect(ratio, name).toBeLessThan(MULTIPLE_MAX);
});
