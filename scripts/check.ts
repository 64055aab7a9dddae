import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { COMPILER_ENV } from "./release/checkout.ts";

const HELP = `Usage: pnpm check

Runs all static checks: types, formatting and lint, unused code and dependencies, the
project rules (pnpm tidy), accidental changes of ledger rules, and whether docs/reference is
current (pnpm reference). Exits with 1 if any check fails.
Run pnpm format to apply automatic fixes.
`;

const ROOT = join(import.meta.dirname, "..");
const BIN = join(ROOT, "node_modules/.bin");

interface Gate {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
}

/** Biome writes colour codes to pipes unless they are turned off. */
const BIOME_COLORS = process.stdout.isTTY ? [] : ["--colors=off"];

const GATES: readonly Gate[] = [
  // Projects already build in parallel. Each further checker would compute the same large types again.
  { name: "types", command: join(BIN, "tsc"), args: ["-b", "--checkers", "1"] },
  { name: "lint", command: join(BIN, "biome"), args: ["ci", "--error-on-warnings", ...BIOME_COLORS] },
  { name: "unused", command: join(BIN, "knip"), args: ["--treat-config-hints-as-errors"] },
  { name: "tidy", command: process.execPath, args: [join(ROOT, "scripts/tidy.ts")] },
  { name: "rules", command: process.execPath, args: [join(ROOT, "scripts/check-rules.ts")] },
  { name: "reference", command: process.execPath, args: [join(ROOT, "scripts/reference.ts"), "--check"] },
];

const ENV = { ...COMPILER_ENV, ...process.env };

/** Prints the tool's output when it ends, because the tools run at the same time. */
async function passes({ name, command, args }: Gate): Promise<boolean> {
  const startedAt = performance.now();
  const child = spawn(command, args, { cwd: ROOT, env: ENV, stdio: ["ignore", "pipe", "pipe"] });
  const output: Buffer[] = [];
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk: Buffer) => output.push(chunk));
  await once(child, "close");
  const hasPassed = child.exitCode === 0;
  const seconds = (performance.now() - startedAt) / 1_000;
  process.stdout.write(Buffer.concat(output));
  console.log(`=== ${name}: ${hasPassed ? "ok" : "FAILED"}, ${seconds.toFixed(1)} s\n`);
  return hasPassed;
}

async function main(args: readonly string[]): Promise<number> {
  if (args.includes("--help")) {
    console.log(HELP);
    return 0;
  }
  // Most of the tools use only one core.
  const results = await Promise.all(GATES.map(passes));
  const failed = GATES.filter((_, index) => !results[index]).map((gate) => gate.name);
  const failures = failed.length === 0 ? "" : `: ${failed.join(", ")}`;
  console.log(`check: ${GATES.length - failed.length} gates ok, ${failed.length} failed${failures}`);
  return failed.length === 0 ? 0 : 1;
}

process.exitCode = await main(process.argv.slice(2));
