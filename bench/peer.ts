/** `pnpm bench peer`: compares the headline figures with those of a CometBFT network on the same host. */
import { execFile, spawnSync } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { claimPorts } from "../test/support/ports.ts";
import { isMet, type Target } from "./figure.ts";
import { median } from "./harness.ts";
import { cellOf, markdownTable } from "./markdown.ts";
import { headlineBench } from "./net/network.ts";
import type { Options } from "./options.ts";
import { metToText, targetToText } from "./report.ts";
import { figureNamed, runBench } from "./run-bench.ts";

const SOURCES = join(import.meta.dirname, "cometbft");
const [PEAK_SECONDS, PEAK_SECONDS_TINY] = [20, 2];

interface Measure {
  readonly title: string;
  readonly figure: string;
  /** The name in the peer's JSON line. */
  readonly field: string;
  readonly target?: Target;
}

const MEASURES: readonly Measure[] = [
  {
    title: "Median time to finality at 100 per second, ms",
    figure: "net.latency-100",
    field: "at100P50Ms",
    target: { of: "ratio", max: 1.2 },
  },
  {
    title: "99th percentile at 100 per second, ms",
    figure: "net.latency-100-p99",
    field: "at100P99Ms",
    target: { of: "ratio", max: 1.5 },
  },
  { title: "Median time to finality at rest, ms", figure: "net.latency-unloaded", field: "restP50Ms" },
  {
    title: "Sustained signed transfers per second",
    figure: "net.four-validators",
    field: "txPerS",
    target: { of: "ratio", min: 1 },
  },
  {
    title: "Memory per validator under load, MB",
    figure: "net.memory",
    field: "residentMb",
    target: { of: "ratio", max: 1.45 },
  },
];

/** One value per entry of `MEASURES`. */
type Run = readonly number[];

async function runPeer({ isTiny }: Options): Promise<Run> {
  const flags = [
    "-seconds",
    `${isTiny ? PEAK_SECONDS_TINY : PEAK_SECONDS}`,
    "-port",
    `${await claimPorts()}`,
  ];
  const { stdout } = await promisify(execFile)("go", ["run", ".", "bench", ...flags], { cwd: SOURCES });
  const line = stdout.split("\n").findLast((it) => it.startsWith("{")) ?? "{}";
  const fields: Readonly<Record<string, unknown>> = JSON.parse(line);
  return MEASURES.map(({ field }) => {
    const value = fields[field];
    if (typeof value === "number") return value;
    throw new Error(`bench/cometbft must print a JSON line with the number ${field}, but printed: ${stdout}`);
  });
}

/** The runs alternate, because the host's speed drifts. Returns a table of the medians and one of all runs. */
export async function compareWithPeer(options: Options): Promise<string> {
  if (spawnSync("go", ["version"]).status !== 0)
    throw new Error("Go is needed to build CometBFT. Install it from https://go.dev/dl and add it to PATH.");
  console.error("Measuring CometBFT. The first build downloads its modules, and takes several minutes.");
  const [ours, theirs]: [Run[], Run[]] = [[], []];
  const viewChanges: number[] = [];
  // Report each run at once, so that a later failure does not lose it.
  const record = (name: string, runs: Run[], run: Run): void => {
    runs.push(run);
    const values = MEASURES.map(({ figure }, at) => `${figure} ${cellOf(run[at] ?? Number.NaN)}`);
    console.error(`${name}, run ${runs.length} of ${options.repeats}: ${values.join("; ")}`);
  };
  for (let run = 0; run < options.repeats; run++) {
    record("CometBFT", theirs, await runPeer(options));
    const figures = await runBench(headlineBench, { ...options, repeats: 1 });
    record(
      "Touchmark",
      ours,
      MEASURES.map(({ figure }) => figureNamed(figures, figure).value),
    );
    viewChanges.push(figureNamed(figures, "net.view-changes").value);
  }
  const rows = MEASURES.map(({ title, target }, at) => {
    const valuesOf = (runs: readonly Run[]) => runs.map((it) => it[at] ?? Number.NaN);
    const [a, b] = [valuesOf(ours), valuesOf(theirs)];
    const [value, ratio] = [median(a), median(a) / median(b)];
    const result = target && `${targetToText(target, "")}: ${metToText(isMet({ target, value, ratio }))}`;
    return {
      medians: [title, value, median(b), ratio.toFixed(2), result ?? "none"],
      runs: [title, ...[a, b].map((it) => it.map(cellOf).join("; "))],
    };
  });
  const head = ["Measure", "Touchmark", "CometBFT"];
  return [
    markdownTable(
      [...head, "Ratio", "Target"],
      rows.map((it) => it.medians),
    ),
    markdownTable(
      head,
      rows.map((it) => it.runs),
    ),
    `View changes in Touchmark's runs: ${viewChanges.join("; ")}`,
  ].join("\n\n");
}
