import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { measureProtocol, NETWORKS, PROTOCOLS, type Protocol } from "../src/index.ts";
import { compareCapacity } from "./capacity.ts";
import { comparisonPage, METRICS, type Row } from "./comparison-page.ts";
import { EXIT_OK, integerFlag, parseFlags, textFlag } from "./flags.ts";
import { SEED_MAX } from "./options.ts";
import { loadCheckedProtocol } from "./protocol.ts";

const SIZES = [4, 7, 10, 16, 22, 31];
const PAIRS = 30;
const PAIRS_MAX = 100;
const OUT = "out/sim/comparison.html";

const HELP = `Usage: sim compare [flags]
       sim compare capacity [flags]

Compares Touchmark with other protocols, such as leader-ordered PBFT, and writes an HTML report. Each protocol
orders pairs of concurrent transactions with 4 to 31 validators, on one host and across five regions. A Byzantine
leader tries to swap each pair. Results are deterministic. The whole comparison takes a few minutes.

  --protocol FILE  also measure this fork
  --validators N   use only this cluster size, 4 to 31
  --pairs N        pairs of transactions per run (default ${PAIRS})
  --seed N         seed of the workload (default 1)
  --out FILE       where to write the report (default ${OUT})
  --json           print one JSON object per run instead of the table
  --help           show this help
`;

const HEADINGS = ["network", "leader", "protocol", "n", ...METRICS.map((it) => it.heading)];
const WIDTHS = [14, 11, 16, 3];

function tableLine(cells: readonly string[]): string {
  return cells.map((it, at) => (at < WIDTHS.length ? it.padEnd(WIDTHS[at] ?? 0) : it.padStart(13))).join("");
}

function cellsOf(row: Row): readonly string[] {
  return [
    row.network,
    row.leader,
    row.protocol,
    `${row.validators}`,
    ...METRICS.map((it) => it.format(it.of(row))),
  ];
}

/** `sim compare`: prints one line per run as it finishes. */
export async function compare(
  args: readonly string[],
  forks: Readonly<Record<string, string>> = {},
): Promise<number> {
  if (args[0] === "capacity") return await compareCapacity(args.slice(1));
  const flags = parseFlags(args, ["protocol", "validators", "pairs", "seed", "out"], ["json", "help"]);
  if (flags.has("help")) {
    console.log(HELP);
    return EXIT_OK;
  }
  const size = integerFlag(flags, "validators", 4, 31);
  const pairs = integerFlag(flags, "pairs", 1, PAIRS_MAX) ?? PAIRS;
  const seed = integerFlag(flags, "seed", 0, SEED_MAX) ?? 1;
  const [fork, out = OUT] = [textFlag(flags, "protocol"), textFlag(flags, "out")];
  const protocols = new Map<string, Protocol>(PROTOCOLS);
  for (const [name, path] of Object.entries(forks)) protocols.set(name, await loadCheckedProtocol(path));
  if (fork !== undefined) protocols.set("your fork", await loadCheckedProtocol(fork));
  const cases = [...NETWORKS].flatMap(([network, delays]) =>
    (["honest", "Byzantine"] as const).flatMap((leader) =>
      (size === undefined ? SIZES : [size]).map((validators) => ({ network, delays, leader, validators })),
    ),
  );
  const rows: Row[] = [];
  if (!flags.has("json")) console.log(tableLine(HEADINGS));
  for (const { delays, ...it } of cases) {
    for (const [name, protocol] of protocols) {
      const measurement = measureProtocol(protocol, it.leader, {
        seed,
        validators: it.validators,
        pairs,
        delays,
      });
      const row = { ...it, protocol: name, ...measurement };
      rows.push(row);
      console.log(flags.has("json") ? JSON.stringify(row) : tableLine(cellsOf(row)));
    }
  }
  mkdirSync(dirname(out), { recursive: true });
  writeFileSync(out, comparisonPage(rows));
  console.error(`The report is in ${out}`);
  return EXIT_OK;
}
