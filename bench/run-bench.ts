import { assert, must, Prng } from "@touchmark/core";
import { mean, median } from "@touchmark/report";
import { type Bench, describeFigures, type Figure, type Measured, namesOf, SKIPPED } from "./figure.ts";
import { Progress } from "./progress.ts";
import type { Settings } from "./settings.ts";

function wantedFigures({ kinds }: Bench, { isSelected }: Settings): readonly string[] {
  const selected = kinds.filter((it) => isSelected(it.bench));
  return namesOf(selected.some((it) => it.coversAllSteps) ? kinds : selected);
}

/** A figure that the options do not select may be NaN. */
export async function runBench(
  bench: Bench,
  options: Settings,
  progress = new Progress(),
): Promise<readonly Figure[]> {
  const first = must(bench.kinds[0], "a bench's first figure");
  const wanted = wantedFigures(bench, options);
  const isWanted = (name: string) => wanted.includes(name);
  const context = { ...options, prng: new Prng(options.seed).fork(first.bench), isWanted, progress };
  const description = describeFigures(wanted);
  const repeats = bench.isOnce === true ? options.repeats : 1;

  const runs: (readonly Measured[])[] = [];
  for (let run = 1; run <= repeats; run++) {
    if (bench.isOnce === true) progress.step(`Run ${run} of ${repeats}: ${description}`);
    const measured = await progress.during(description, async () => await bench.run(context));
    assert(
      measured.length === bench.kinds.length,
      `${first.bench}: a benchmark returns one measurement per figure`,
    );
    const skipped = bench.kinds.find((it, at) => isWanted(it.bench) && measured[at] === SKIPPED);
    assert(skipped === undefined, `${skipped?.bench} is selected, but its benchmark skipped it`);
    runs.push(measured);
  }

  return bench.kinds.map((kind, at) => {
    const all = runs.map((run) => must(run[at], kind.bench));
    const combine = kind.isCounted === true ? mean : median;
    return {
      ...kind,
      value: combine(all.map((it) => it.value)),
      baseline: combine(all.map((it) => it.baseline)),
      // Compute the ratio per run, because the host's speed can change between runs.
      ratio: combine(all.map((it) => it.value / it.baseline)),
    };
  });
}

export function figureNamed(figures: readonly Figure[], name: string): Figure {
  return must(
    figures.find((it) => it.bench === name),
    `the figure ${name}`,
  );
}
