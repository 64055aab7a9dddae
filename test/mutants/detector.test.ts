import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runInNewContext } from "node:vm";
import { expect, onTestFinished, test, vi } from "vitest";
import { Detector, readOutcomes } from "./detector.ts";
import { describeMutant, mutantsOf } from "./generate.ts";
import { instrument, SWITCHES_GLOBAL, Switches } from "./switches.ts";

const SOURCE = `(${SWITCHES_GLOBAL}) => (size, isExact) => { // size ≥ 0
  if (isExact) return size;
  let power = 1;
  while (power < size) power *= 2;
  return power;
}`;
const MUTANTS = mutantsOf("round.ts", SOURCE);

function setUp() {
  const directory = mkdtempSync(join(tmpdir(), "mutants-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [log, switches] = [join(directory, "log"), new Switches()];
  const roundUp: (size: number) => number = runInNewContext(instrument("round.ts", SOURCE, MUTANTS))(
    switches,
  );
  return {
    log,
    roundUp,
    start: (costMax = 10) => new Detector({ mutants: MUTANTS, log, costMax }, switches),
  };
}

test("a check separates wrong results and endless loops from survivors and unreached mutants", async () => {
  const { log, roundUp, start } = setUp();
  await start().check("3", () => expect(roundUp(3)).toBe(4));
  expect(MUTANTS.map(describeMutant)).toEqual([
    "round.ts:2:1  isExact => false",
    "round.ts:4:1  power < size => power <= size",
    "round.ts:4:2  power < size => power > size",
    "round.ts:4:3  power *= 2 => undefined",
  ]);
  const detected = {
    "round.ts:4:2": expect.stringContaining("expected 1 to be 4"),
    "round.ts:4:3": "Error: The run does not end.",
  };
  expect(readOutcomes(log)).toEqual([{ check: "3", detected, missed: ["round.ts:4:1"] }]);
});

test("a later pass runs only the postponed checks, with the remaining mutants", async () => {
  const { log, roundUp, start } = setUp();
  await start().check("3", () => expect(roundUp(3)).toBe(4));
  await start(1).check("4", () => expect(roundUp(4)).toBe(4));
  expect(readOutcomes(log)).toHaveLength(1);
  const [resumed, repeated] = [start(), vi.fn()];
  await resumed.check("3", repeated);
  await resumed.check("4", () => expect(roundUp(4)).toBe(4));
  expect(repeated).not.toHaveBeenCalled();
  expect(readOutcomes(log)[1]?.detected).toEqual({ "round.ts:4:1": expect.any(String) });
});

test("a check that passes only once fails, and detects nothing", async () => {
  const { log, roundUp, start } = setUp();
  let size = 4;
  await expect(start().check("once", () => expect(roundUp(size++)).toBe(4))).rejects.toThrow("to be 4");
  expect(readOutcomes(log)).toEqual([]);
});
