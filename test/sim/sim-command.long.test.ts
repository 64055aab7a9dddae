import { join } from "node:path";
import { expect, test } from "vitest";
import { sim } from "./run-sim.ts";

test("1,000 runs violate no property, and reach every rare state and adversary", () => {
  const { status, stdout, stderr } = sim("--seeds", "1000", "--jobs", "2", "--json");
  expect(status, stderr).toBe(0);
  const { rareStates, attacks } = JSON.parse(stdout);
  expect(Object.entries({ ...rareStates, ...attacks }).filter(([, count]) => count === 0)).toEqual([]);
});

test("the Tendermint example violates no property in 12 runs", () => {
  const example = join(import.meta.dirname, "../../examples/consensus-fork/src/index.ts");
  const { status, stderr } = sim("--protocol", example, "--seeds", "12", "--jobs", "1");
  expect(status, stderr).toBe(0);
});
