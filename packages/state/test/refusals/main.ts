import { MODULES } from "../../src/ledger/ledger.ts";
import { type Coverage, coverageTable, gapsOf } from "../support/transition-table.ts";
import { CASES } from "./all.ts";

const HELP = `Usage: pnpm transitions

Runs the cases in packages/state/test/refusals and prints how often each operation and timer succeeded
and was refused. Exits with 1 if one never succeeded or a declared refusal code never occurred.
`;

function main(args: readonly string[]): number {
  if (args.includes("--help")) {
    console.log(HELP);
    return 0;
  }
  const coverage: Coverage = new Map();
  for (const it of CASES) it.run(coverage);
  console.log(coverageTable(coverage, MODULES));
  const gaps = gapsOf(coverage, MODULES);
  for (const gap of gaps) console.error(gap);
  return gaps.length === 0 ? 0 : 1;
}

process.exitCode = main(process.argv.slice(2));
