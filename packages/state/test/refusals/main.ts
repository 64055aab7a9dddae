import { MACHINES } from "../../src/modules/all.ts";
import { type Coverage, coverageTable, gapsOf } from "../support/transition-table.ts";
import { CASES } from "./all.ts";

const HELP = `Usage: pnpm transitions

Prints how often each operation and timer of the ledger is taken, and how often it is refused with which
code, in the cases of packages/state/test/refusals. Exits with 1 if one was never taken, or if a code
that it declares was never provoked.
`;

function main(args: readonly string[]): number {
  if (args.includes("--help")) {
    console.log(HELP);
    return 0;
  }
  const coverage: Coverage = new Map();
  for (const it of CASES) it.run(coverage);
  console.log(coverageTable(coverage, MACHINES));
  const gaps = gapsOf(coverage, MACHINES);
  for (const gap of gaps) console.error(gap);
  return gaps.length === 0 ? 0 : 1;
}

process.exitCode = main(process.argv.slice(2));
