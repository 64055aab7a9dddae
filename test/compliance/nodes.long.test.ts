import { join } from "node:path";
import { expect, test } from "vitest";
import { expectSameRoots, outputOf } from "./nodes.ts";

const NODES = join(import.meta.dirname, "../../scripts/test-nodes.ts");

test("L-1 1,000 random blocks give the same roots and outcomes on Node 22, 24 and 26", () => {
  const binaries = outputOf(process.execPath, NODES, "--binaries").split("\n");
  expect(binaries.map((it) => outputOf(it, "--version").slice(0, 3))).toEqual(["v22", "v24", "v26"]);
  expectSameRoots(binaries, 1_000);
});
