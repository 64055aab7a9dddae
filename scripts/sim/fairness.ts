import {
  FAIRNESS_PROTOCOLS,
  type FairnessOptions,
  type FairnessRow,
  measureFairness,
} from "@touchmark/simulator";
import { EXIT_OK, EXIT_VIOLATION, integerFlag, parseFlags } from "./flags.ts";

const SIZES: readonly number[] = [4, 7, 10, 16];
const PAIRS_PER_RUN = 40;
const TRANSACTIONS = 1_000;
const RUNS = 2;
const RUNS_MAX = 1_000;
const HELP = `Usage: pnpm sim fairness [flags]

Compares Touchmark with leader-ordered PBFT, under an honest leader and under a Byzantine leader that tries to
reverse pairs of concurrent transactions. Results are deterministic.

  --runs N        number of seeds, each with ${PAIRS_PER_RUN} pairs per cluster size (default 2)
  --from N        first seed (default 1)
  --validators N  use only this cluster size, 4 to 31
  --json          print one JSON object per row
  --help          show this help

Exits with 1 if Touchmark violates ordering linearizability, and with 2 on a usage error.
`;

interface Options {
  readonly help: boolean;
  readonly json: boolean;
  readonly runs: number;
  readonly seed: number;
  readonly sizes: readonly number[];
}

function parse(args: readonly string[]): Options {
  const flags = parseFlags(args, ["runs", "from", "validators"], ["json", "help"]);
  const size = integerFlag(flags, "validators", 4, 31);
  return {
    help: flags.has("help"),
    json: flags.has("json"),
    runs: integerFlag(flags, "runs", 1, RUNS_MAX) ?? RUNS,
    seed: integerFlag(flags, "from", 0, Number.MAX_SAFE_INTEGER - RUNS_MAX) ?? 1,
    sizes: size === undefined ? SIZES : [size],
  };
}

function percent(part: number, whole: number): string {
  return whole === 0 ? "–" : `${((100 * part) / whole).toFixed(0)} %`;
}

function twoPercents(a: number, ofA: number, b: number, ofB: number): string {
  return `${percent(a, ofA)} → ${percent(b, ofB)}`;
}

const COLUMNS: readonly (readonly [title: string, cell: (row: FairnessRow) => string])[] = [
  ["protocol", (row) => row.protocol],
  ["n", (row) => String(row.validators)],
  ["timestamps", ({ byzantine }) => String(byzantine.timestampViolations ?? "–")],
  ["arrivals", ({ byzantine }) => String(byzantine.arrivalViolations)],
  [
    "flipped",
    ({ honest, byzantine }) => twoPercents(honest.flipped, honest.pairs, byzantine.flipped, byzantine.pairs),
  ],
  [
    "of overlapping",
    ({ honest, byzantine }) =>
      twoPercents(
        honest.overlappingFlipped,
        honest.overlapping,
        byzantine.overlappingFlipped,
        byzantine.overlapping,
      ),
  ],
  ["delivery", ({ latency }) => `${latency.delivery.toFixed(2)} md`],
  ["finality", ({ latency }) => `${latency.finality.toFixed(2)} md`],
  ["bytes/tx", ({ bytes }) => bytes.toFixed(0)],
  ["per node", ({ bytes, validators }) => (bytes / validators).toFixed(0)],
];

const NOTES = `timestamps      ordering linearizability violations under the Byzantine leader, by lane timestamps
arrivals        the same, by arrival times at correct validators
flipped         pairs submitted less than 5 md apart and ordered in reverse: honest → Byzantine leader
of overlapping  the same, among pairs whose correct timestamps overlap
md              message delays, on an idle chain
bytes/tx        total validator traffic per 200-byte transaction at 1,000 per second, including bodies
per node        the same, per validator`;

function table(rows: readonly FairnessRow[]): string {
  const cells = [COLUMNS.map(([title]) => title), ...rows.map((row) => COLUMNS.map(([, cell]) => cell(row)))];
  const widths = COLUMNS.map((_, at) => Math.max(...cells.map((line) => line[at]?.length ?? 0)));
  return cells
    .map((line) =>
      line
        .map((cell, at) => (at === 0 ? cell.padEnd(widths[at] ?? 0) : cell.padStart(widths[at] ?? 0)))
        .join("  "),
    )
    .join("\n");
}

function run({ seed, runs, sizes, json }: Options): number {
  const rows: FairnessRow[] = [];
  for (const validators of sizes) {
    for (const protocol of FAIRNESS_PROTOCOLS) {
      const options: FairnessOptions = {
        seed,
        runs,
        validators,
        pairsPerRun: PAIRS_PER_RUN,
        transactions: TRANSACTIONS,
      };
      const row = measureFairness(protocol, options);
      rows.push(row);
      if (json) console.log(JSON.stringify({ ...row, seed, runs }));
    }
  }
  if (!json) console.log(`${table(rows)}\n${NOTES}`);
  const hasViolation = rows.some(
    ({ honest, byzantine }) =>
      (byzantine.timestampViolations ?? 0) + (honest.timestampViolations ?? 0) > 0 ||
      (byzantine.timestampViolations !== undefined &&
        byzantine.arrivalViolations + honest.arrivalViolations > 0),
  );
  return hasViolation ? EXIT_VIOLATION : EXIT_OK;
}

/** `pnpm sim fairness`: prints one table row per protocol and cluster size. */
export function fairness(args: readonly string[]): number {
  const options = parse(args);
  if (!options.help) return run(options);
  console.log(HELP);
  return EXIT_OK;
}
