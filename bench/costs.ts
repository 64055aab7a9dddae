/** The time per quota unit (L-9) of every operation. docs/guide/benchmarks.md describes the method. */
import { certificateVerifier } from "@touchmark/client/light";
import { assert, must } from "@touchmark/core";
import { median } from "@touchmark/report";
import { registry } from "@touchmark/state";
import type { Sample, Trial } from "../test/support/costs.ts";
import { type Bench, type Context, type Measured, SKIPPED } from "./figure.ts";

const RATIO_MAX = 4;
const ROUNDS_PER_RUN = 8;
/** A slow sample stops after this CPU time, once it has `ROUNDS_MIN` rounds. */
const SAMPLE_NS_MAX = 300e6;
const ROUNDS_MIN = 6;
const WARM_UP_ROUNDS = 3_000;
const NS_PER_MICROSECOND = 1_000;

function threadNanos(): number {
  // Linux updates a thread's time only at a scheduler tick, or when the process's time is read.
  process.cpuUsage();
  const { user, system } = process.threadCpuUsage();
  return (user + system) * NS_PER_MICROSECOND;
}

/** The time that the transaction adds to a block. */
function addedNanos(trial: Trial): number {
  const time = (block: "control" | "full"): number => {
    const startedAt = threadNanos();
    trial.run(block);
    const elapsed = threadNanos() - startedAt;
    trial.undo();
    return elapsed;
  };
  // The first run after another trial is slower, because the processor's caches are cold.
  time("control");
  return -time("control") + time("full");
}

/** Alternates with the transfer, because the speed of a shared host changes. The first half is a warm-up. */
function compare(trial: Trial, transfer: Trial, rounds: number): Measured {
  const all: Measured[] = [];
  const endsAt = threadNanos() + SAMPLE_NS_MAX;
  while (all.length < rounds && (all.length < ROUNDS_MIN || threadNanos() < endsAt)) {
    const value = addedNanos(trial);
    // A large sample must not slow down its own baseline.
    addedNanos(transfer);
    all.push({ value, baseline: addedNanos(transfer) });
  }
  const later = all.slice(all.length >> 1);
  return {
    value: median(later.map((it) => it.value)) / trial.finish().cost,
    baseline: median(later.map((it) => it.baseline)),
  };
}

async function measure({ isTiny, plan, isWanted, progress }: Context): Promise<readonly Measured[]> {
  // Import lazily, because loading the stories builds a genesis.
  const support = await import("../test/support/costs.ts");
  const large = isTiny ? new Map<string, Sample>() : support.largeSamples();
  const stories = support.storySamples();
  const transfer = new support.Trial(support.transferSample());
  for (let round = isTiny ? 0 : WARM_UP_ROUNDS; round > 0; round--) addedNanos(transfer);

  const wanted = registry.operations.map((it) => it.name).filter((it) => isWanted(`costs.${it}`));
  return registry.operations.map(({ name }) => {
    if (!wanted.includes(name)) return SKIPPED;
    progress.count("Operations", wanted.indexOf(name), wanted.length);

    const recorded = [must(stories.get(name), `a story with ${name}`), large.get(name)]
      .filter((it) => it !== undefined)
      .map((it) => ({ ...it, chain: { ...it.chain, certificates: certificateVerifier(it.chain) } }));
    for (const it of recorded) {
      const { code } = new support.Trial(it).finish();
      assert(code === "ok", `the sample of ${name} was refused with ${code}`);
    }
    const { samples, problems } = support.largestInputs(must(recorded.at(-1), "a sample"), name);
    for (const [path, code] of problems) process.stderr.write(`Full list not accepted: ${path} (${code})\n`);
    return [...recorded, ...samples]
      .map((it) => compare(new support.Trial(it), transfer, isTiny ? 1 : ROUNDS_PER_RUN * plan.runs))
      .reduce((worst, it) => (it.value / it.baseline > worst.value / worst.baseline ? it : worst));
  });
}

export const costsBench: Bench = {
  kinds: registry.operations.map(({ name }) => ({
    bench: `costs.${name}`,
    unit: "ns",
    baselineLabel: "a transfer, which costs one quota unit",
    isRelative: true,
    target: { of: "ratio", max: RATIO_MAX },
  })),
  run: measure,
};
