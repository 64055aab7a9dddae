import { afterEach, expect, test, vi } from "vitest";
import { type Bench, type FigureKind, measureIfWanted, SKIPPED } from "../../bench/figure.ts";
import { viewChangesKind } from "../../bench/net/view-changes.ts";
import { parseOptions } from "../../bench/options.ts";
import { Progress } from "../../bench/progress.ts";
import { runBench } from "../../bench/run-bench.ts";

const MEASURED = { value: 1, baseline: 1 };
const STEPS = ["a.first", "a.second"];
const KINDS = STEPS.map((bench): FigureKind => ({ bench, unit: "ms", baselineLabel: "nothing" }));

afterEach(() => vi.useRealTimers());

function run(bench: Bench, only: string) {
  const options = parseOptions(["a", "--only", only], new Map([["a", [bench]]]), []);
  if ("problem" in options) throw new Error(options.problem);
  return runBench(bench, options, new Progress(() => undefined));
}

async function stepsFor(only: string): Promise<readonly string[]> {
  const steps: string[] = [];
  const bench: Bench = {
    kinds: [...KINDS, viewChangesKind("a")],
    async run(context) {
      const measure = (name: string) =>
        measureIfWanted(context, [name], () => {
          steps.push(name);
          return Promise.resolve([MEASURED]);
        });
      return [...(await Promise.all(STEPS.map(measure))).flat(), MEASURED];
    },
  };
  await run(bench, only);
  return steps;
}

test("a step runs only if one of its figures is selected", async () => {
  expect(await stepsFor("second")).toEqual(["a.second"]);
});

test("every step runs if the view changes are selected, because an idle network would have none", async () => {
  expect(await stepsFor("view-changes")).toEqual(STEPS);
});

test("a benchmark that skips a selected figure fails", async () => {
  const bench = { kinds: KINDS, run: () => [MEASURED, SKIPPED] };
  await expect(run(bench, "second")).rejects.toThrow("a.second is selected, but its benchmark skipped it");
});

test("progress has a count every 5 seconds, and a line after 30 seconds of silence", async () => {
  vi.useFakeTimers();
  const lines: string[] = [];
  const progress = new Progress((line) => lines.push(line.trimEnd()));

  await progress.during("a.first", async () => {
    for (let at = 0; at < 6; at++) {
      progress.count("Blocks", at, 6);
      await vi.advanceTimersByTimeAsync(1_000);
    }
    await vi.advanceTimersByTimeAsync(40_000);
  });
  await vi.advanceTimersByTimeAsync(60_000);

  expect(lines).toEqual(["[0 s] Blocks: 1 of 6", "[5 s] Blocks: 6 of 6", "[35 s] Still running: a.first"]);
});
