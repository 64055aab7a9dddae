/** `sim compare capacity`: latency against throughput, on hosts with limited CPU time and bandwidth. */
import { on } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { Worker } from "node:worker_threads";
import { propertiesOf } from "@touchmark/core";
import { csvLines, formatNumber, linePlot } from "@touchmark/report";
import {
  type Calibration,
  type CurvePoint,
  DEFAULT_PROTOCOL,
  type Hardware,
  predictPeak,
} from "../src/index.ts";
import DEFAULT_CALIBRATION from "./calibration.json" with { type: "json" };
import type { CurveTask } from "./capacity-worker.ts";
import { createDirectory } from "./comparison-report.ts";
import { delaysOf, MBPS_MAX, readExperiment, SIZE_MAX, SIZE_MIN } from "./experiment.ts";
import { EXIT_OK, integerFlag, integerListFlag, parseFlags, textFlag, UsageError } from "./flags.ts";
import { SEED_MAX } from "./options.ts";
import { loadCheckedProtocol } from "./protocol.ts";

const SIZES = [4, 10, 31];
const CORES = 8;
const CORES_MAX = 256;
const MBPS = 1_000;
const VERIFIERS_MAX = 64;
const OUT = "out/sim";
/** One thread holds the memory of all validators of a curve. */
const resourceLimits = { maxYoungGenerationSizeMb: 96, maxOldGenerationSizeMb: 8_192 };
/** The example experiment that has the delays of each network. */
const EXAMPLES = new Map([
  ["one data centre", "one-host"],
  ["five regions", "five-regions"],
]);

const HELP = `Usage: sim compare capacity [flags]

Simulates ${SIZES.join(", ")} validators on separate hosts, in one data centre and in five regions. It raises the rate of
transfers until the cluster falls behind, names what saturates first, and writes capacity.csv and capacity.svg.
It first compares the model with measurements of real nodes. The whole run takes about 15 minutes of CPU time.

  --validators N,N cluster sizes, ${SIZE_MIN} to ${SIZE_MAX} (default ${SIZES})
  --cores N        cores of each host (default ${CORES})
  --verifiers N    verifier threads of each node (default 1)
  --mbps N         outgoing bandwidth of each host, in Mbit/s (default ${MBPS})
  --costs FILE     the output of pnpm bench calibrate (default: measured on ${DEFAULT_CALIBRATION.host})
  --protocol FILE  simulate this fork
  --seed N         seed of the run (default 1)
  --out DIRECTORY  where to write the files (default ${OUT})
  --help           show this help
`;

const HEADINGS = [
  "network",
  "validators",
  "offered",
  "transfers/s",
  "median ms",
  "p99 ms",
  "busiest",
  "limit",
];
const WIDTHS = [17, 12, 9, 13, 11, 9, 24];

interface Curve {
  readonly network: string;
  readonly validators: number;
  readonly points: readonly CurvePoint[];
}

/** Returns the path of a value that is missing, has another type than in `example`, or is a negative number. */
function findDefect(value: unknown, example: unknown, path: string): string | undefined {
  if (typeof example === "number") return Number.isFinite(value) && Number(value) >= 0 ? undefined : path;
  if (typeof example !== "object" || example === null) {
    return typeof value === typeof example ? undefined : path;
  }
  if (typeof value !== "object" || value === null || Array.isArray(value) !== Array.isArray(example)) {
    return path;
  }
  const fields = Array.isArray(example)
    ? Object.keys(value).map((key) => [key, example[0]] as const)
    : Object.entries(example);
  return fields.map(([key, it]) => findDefect(Reflect.get(value, key), it, `${path}.${key}`)).find(Boolean);
}

function findInvalidCount({ cores, peaks }: Calibration): string | undefined {
  const isWithin = (count: number, min: number, max: number) =>
    Number.isInteger(count) && count >= min && count <= max;
  if (!isWithin(cores, 1, CORES_MAX)) return ".cores";
  const at = peaks.findIndex((it) => !isWithin(it.validators, SIZE_MIN, SIZE_MAX));
  return at < 0 ? undefined : `.peaks.${at}.validators`;
}

function readCalibration(path: string): Calibration {
  const fix = "Write the file with pnpm bench calibrate.";
  let calibration: Calibration;
  try {
    calibration = JSON.parse(readFileSync(path, "utf8"));
  } catch (cause) {
    throw new UsageError(`Cannot read ${path}: ${cause}. ${fix}`, { cause });
  }
  const defect = findDefect(calibration, DEFAULT_CALIBRATION, "") ?? findInvalidCount(calibration);
  if (defect === "") throw new UsageError(`${path} must contain a JSON object. ${fix}`);
  if (defect !== undefined) {
    throw new UsageError(`${path} has no valid value at "${defect.slice(1)}". ${fix}`);
  }
  return calibration;
}

function printRow(widths: readonly number[], cells: readonly (string | number)[]): void {
  const texts = cells.map((it) => (typeof it === "number" ? formatNumber(it) : it));
  console.log(
    texts
      .map((it, at) => it.padEnd(widths[at] ?? 0))
      .join("")
      .trimEnd(),
  );
}

function percent(share: number): string {
  return `${Math.round(100 * share)} %`;
}

/** Prints the predictions beside the measurements. Returns a sentence about the largest error. */
function checkModel(calibration: Calibration): string {
  const widths = [12, 13, 10, 8, 18, 10];
  console.log(`The model and real nodes, with all validators on ${calibration.host}:\n`);
  printRow(widths, [
    "validators",
    "transfers/s",
    "measured",
    "error",
    "CPU µs/transfer",
    "measured",
    "error",
  ]);

  const errors = calibration.peaks.flatMap((real) => {
    const model = predictPeak(calibration, real.validators);
    const rate = model.rate / real.rate - 1;
    const cpu = model.cpuMicros / real.cpuMicros - 1;
    const cells = [model.rate, real.rate, percent(rate), model.cpuMicros, real.cpuMicros, percent(cpu)];
    printRow(widths, [real.validators, ...cells]);
    return [
      { error: rate, text: `throughput of ${real.validators} real validators` },
      { error: cpu, text: `CPU time of ${real.validators} real validators` },
    ];
  });

  const [worst] = errors.toSorted((a, b) => Math.abs(b.error) - Math.abs(a.error));
  if (worst === undefined) return "The model was not compared with real nodes.";
  const verb = worst.error > 0 ? "overestimates" : "underestimates";
  return `Largest known error: the model ${verb} the ${worst.text} on shared cores by ${percent(Math.abs(worst.error))}.`;
}

async function simulate(workerData: CurveTask): Promise<readonly CurvePoint[]> {
  const url = new URL("./capacity-worker.ts", import.meta.url);
  const worker = new Worker(url, { workerData, resourceLimits });
  const points: CurvePoint[] = [];
  try {
    for await (const [point] of on(worker, "message", { close: ["exit"] })) points.push(point);
  } catch (error) {
    if (propertiesOf(error)["code"] !== "ERR_WORKER_OUT_OF_MEMORY") throw error;
    console.error(
      `The curve of ${workerData.validators} validators ends early, because the simulator ran out of memory.`,
    );
  }
  return points;
}

function printCurve({ network, validators, points }: Curve): void {
  for (const point of points) {
    const busiest = `${point.busiest} ${percent(point.utilisation[point.busiest] ?? 0)}`;
    const figures = [point.offered, point.throughput, point.medianMs, point.p99Ms];
    printRow(WIDTHS, [network, validators, ...figures, busiest, point.limit ?? ""]);
  }
}

/** `settings` are repeated in each row, so that the rows of several runs can be combined. */
function toCsv(curves: readonly Curve[], settings: object, accuracy: string): string {
  const rows = curves.flatMap(({ network, validators, points }) =>
    points.map((it) => ({
      ...settings,
      network,
      validators,
      offered_per_second: it.offered,
      transfers_per_second: Math.round(it.throughput),
      median_ms: it.medianMs.toFixed(1),
      p99_ms: it.p99Ms.toFixed(1),
      ...Object.fromEntries(
        Object.entries(it.utilisation).map(([name, share]) => [
          `${name.toLowerCase().replaceAll(" ", "_")}_utilisation`,
          share.toFixed(3),
        ]),
      ),
      limit: it.limit,
      accuracy,
    })),
  );
  return csvLines([Object.keys(rows[0] ?? {}), ...rows.map(Object.values)]);
}

function toSvg(curves: readonly Curve[], setup: string, accuracy: string): string {
  const sizes = [...new Set(curves.map((it) => it.validators))];
  return linePlot({
    title: `Simulated capacity on separate hosts (${setup})`,
    x: { label: "Transfers per second" },
    y: { label: "Median time to finality (ms)", isLog: true },
    note: accuracy,
    series: curves.map(({ network, validators, points }) => ({
      name: `${validators} validators, ${network} (limit: ${points.at(-1)?.limit ?? "not reached"})`,
      colour: sizes.indexOf(validators),
      isDashed: network !== curves[0]?.network,
      // Below saturation, the throughput differs from the offered rate only because a step has few blocks.
      points: points.map((it) => ({
        x: it.limit === undefined ? it.offered : it.throughput,
        y: it.medianMs,
      })),
    })),
  });
}

export async function compareCapacity(args: readonly string[]): Promise<number> {
  const names = ["cores", "verifiers", "mbps", "costs", "protocol", "seed", "out"];
  const flags = parseFlags(args, names, ["help"], ["validators"]);
  if (flags.has("help")) {
    console.log(HELP);
    return EXIT_OK;
  }
  const sizes = integerListFlag(flags, "validators", SIZE_MIN, SIZE_MAX) ?? SIZES;
  const cores = integerFlag(flags, "cores", 1, CORES_MAX) ?? CORES;
  const verifiers = integerFlag(flags, "verifiers", 1, VERIFIERS_MAX) ?? 1;
  const mbps = integerFlag(flags, "mbps", 1, MBPS_MAX) ?? MBPS;
  const seed = integerFlag(flags, "seed", 0, SEED_MAX) ?? 1;
  const path = textFlag(flags, "costs");
  const out = textFlag(flags, "out") ?? OUT;
  const calibration = path === undefined ? DEFAULT_CALIBRATION : readCalibration(path);
  const protocol = textFlag(flags, "protocol") ?? DEFAULT_PROTOCOL;
  await loadCheckedProtocol(protocol);

  const { costs } = calibration;
  const hardware: Hardware = { costs, cores, isShared: false, verifiers, bitsPerSecond: mbps * 1e6 };
  const setup = `${basename(protocol)}, ${cores} cores, ${formatNumber(mbps)} Mbit/s, one seed`;
  createDirectory(out);

  const accuracy = checkModel(calibration);
  console.log(`\n${accuracy}\n\nSimulated validators on separate hosts (${setup}):\n`);
  printRow(WIDTHS, HEADINGS);
  // By default, V8 lets a large heap grow to four times its live size.
  setFlagsFromString("--heap-growing-percent=50");
  const curves: Curve[] = [];
  // One network at a time, because the largest curve needs several gigabytes.
  for (const [network, example] of EXAMPLES) {
    const { regions } = await readExperiment(example);
    const delays = delaysOf(regions);
    const running = sizes.map(async (validators) => {
      const points = await simulate({ protocol, seed, validators, delays, hardware });
      printCurve({ network, validators, points });
      return { network, validators, points };
    });
    curves.push(...(await Promise.all(running)));
  }
  writeFileSync(
    join(out, "capacity.csv"),
    toCsv(curves, { protocol, seed, cores, verifiers, mbps }, accuracy),
  );
  writeFileSync(join(out, "capacity.svg"), `${toSvg(curves, setup, accuracy)}\n`);
  console.error(`capacity.csv and capacity.svg are in ${out}`);
  return EXIT_OK;
}
