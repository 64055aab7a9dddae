import { expect, test } from "vitest";
import { sampleSize } from "../support/sample-size.ts";
import { fuzz } from "./fuzz.ts";

const SIZE = sampleSize({
  quick: { cases: 32, bytes: 2 ** 12, isQuick: true },
  full: { cases: 512, bytes: 2 ** 16, isQuick: false },
});

test("N-104 every parser accepts or rejects each input within the limits on work and memory", async () => {
  const results = await fuzz({ seed: 1, ...SIZE });
  expect(results).not.toEqual([]);
  expect(results.filter((it) => it.error !== undefined)).toEqual([]);
  // If every input is accepted, or none is, the mutations are too weak or too strong to find bugs.
  expect(results.filter((it) => it.cases === SIZE.cases && [0, it.cases].includes(it.accepted))).toEqual([]);
});

test("N-104 the fuzzer finds planted faults, and a seed reproduces its fault", async () => {
  const plan = { seed: 1, cases: 10_000, bytes: 3_000 };
  const results = await fuzz(plan, "run-faults.ts");
  const errors = ["planted fault", "steps", "bytes of buffers", "the process ended"];
  expect(results.map((it) => it.error)).toEqual(errors.map((it) => expect.stringContaining(it)));
  const [again] = await fuzz({ ...plan, seed: results[0]?.seed ?? 0, cases: 1 }, "run-faults.ts");
  expect(again?.error).toContain("planted fault");
});
