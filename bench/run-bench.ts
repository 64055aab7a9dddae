import { assert, must, Prng } from "@touchmark/core";
import { mean, median } from "@touchmark/core/report";
import type { Bench, Figure, Measured } from "./figure.ts";
import type { Options } from "./options.ts";

/** Announces long benchmarks, because they print nothing until they finish. */
function announce({ kinds, isOnce }: Bench, { isTiny, repeats: runsOfOnce }: Options): void {
  if (isOnce !== true || isTiny) return;
  const times = runsOfOnce === 1 ? "" : `, ${runsOfOnce} times`;
  process.stderr.write(
    `Measuring ${kinds[0]?.bench} and ${kinds.length - 1} more figures${times}. This takes several minutes.\n`,
  );
}

export async function runBench(bench: Bench, options: Options): Promise<readonly Figure[]> {
  const first = must(bench.kinds[0], "a bench's first figure");
  announce(bench, options);
  const prng = new Prng(options.seed).fork(first.bench);
  const { command } = options;
  const isWanted = command.kind === "suites" ? command.isWanted : () => true;
  const runs: (readonly Measured[])[] = [];
  for (let run = 0; run < (bench.isOnce === true ? options.repeats : 1); run++) {
    const measured = await bench.run({ ...options, prng, isWanted });
    assert(
      measured.length === bench.kinds.length,
      `${first.bench}: a benchmark returns one measurement per figure`,
    );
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
