/** `pnpm bench peer`: compares the headline figures with those of a CometBFT network on the same host. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { median } from "./harness.ts";
import { cellOf, markdownTable } from "./markdown.ts";
import { headlineBench } from "./net/network.ts";
import type { Options } from "./options.ts";
import { figureNamed, runBench } from "./run-bench.ts";

const PEER_ARGUMENTS = ["bench", "-seconds", "20"];

/** Each measure, with the name of its figure and of its field in the peer's JSON line. */
const MEASURES = [
  { title: "Median time to finality at 100 per second, ms", figure: "net.latency-100", field: "at100P50Ms" },
  { title: "99th percentile at 100 per second, ms", figure: "net.latency-100-p99", field: "at100P99Ms" },
  { title: "Median time to finality at rest, ms", figure: "net.latency-unloaded", field: "restP50Ms" },
  { title: "Sustained signed transfers per second", figure: "net.four-validators", field: "txPerS" },
  { title: "Memory per validator under load, MB", figure: "net.memory", field: "residentMb" },
] as const;

/** One value per entry of `MEASURES`. */
type Run = readonly number[];

async function runPeer(program: string): Promise<Run> {
  const { stdout } = await promisify(execFile)(program, PEER_ARGUMENTS);
  const line = stdout.split("\n").findLast((it) => it.startsWith("{")) ?? "{}";
  const fields: Readonly<Record<string, unknown>> = JSON.parse(line);
  return MEASURES.map(({ field }) => {
    const value = fields[field];
    if (typeof value === "number") return value;
    throw new Error(`${program} must print a JSON line with the number ${field}, but printed: ${stdout}`);
  });
}

async function runTouchmark(options: Options): Promise<Run> {
  const figures = await runBench(headlineBench, { ...options, repeats: 1 });
  return MEASURES.map(({ figure }) => figureNamed(figures, figure).value);
}

/** The runs alternate, because the host's speed drifts. Returns a table of the medians and one of all runs. */
export async function compareWithPeer(program: string, options: Options): Promise<string> {
  const [ours, theirs]: [Run[], Run[]] = [[], []];
  // Report each run at once, so that a later failure does not lose it.
  const record = (name: string, runs: Run[], run: Run): void => {
    runs.push(run);
    const values = MEASURES.map(({ figure }, at) => `${figure} ${cellOf(run[at] ?? Number.NaN)}`);
    console.error(`${name}, run ${runs.length} of ${options.repeats}: ${values.join("; ")}`);
  };
  for (let run = 0; run < options.repeats; run++) {
    record("CometBFT", theirs, await runPeer(program));
    record("Touchmark", ours, await runTouchmark(options));
  }
  const rows = MEASURES.map(({ title }, at) => {
    const valuesOf = (runs: readonly Run[]) => runs.map((it) => it[at] ?? Number.NaN);
    const [a, b] = [valuesOf(ours), valuesOf(theirs)];
    return {
      medians: [title, median(a), median(b), (median(a) / median(b)).toFixed(2)],
      runs: [title, ...[a, b].map((it) => it.map(cellOf).join("; "))],
    };
  });
  const head = ["Measure", "Touchmark", "CometBFT"];
  return [
    markdownTable(
      [...head, "Ratio"],
      rows.map((it) => it.medians),
    ),
    markdownTable(
      head,
      rows.map((it) => it.runs),
    ),
  ].join("\n\n");
}
