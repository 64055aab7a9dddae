import { parseArgs } from "node:util";
import { closestMatch } from "@touchmark/core";
import { fuzz } from "./fuzz.ts";
import { loadTargets } from "./targets.ts";

const TARGETS = await loadTargets();
const HELP = `Usage: pnpm fuzz [flags]

Feeds mutated inputs to every decoder of untrusted bytes. A decoder must accept or reject
each input without throwing, and within limits on work and memory.

  --cases N       inputs for each decoder (default: 500)
  --bytes N       size of the enlarged inputs (default: 65536)
  --seed N        seed of the first case (default: random)
  --target NAME   fuzz only this decoder
  --help          show this help

Decoders: ${TARGETS.map(({ name }) => name).join(", ")}.
Exits with 1 and prints the seed if a decoder fails, and with 2 for invalid arguments.
`;

const CASES_MAX = 1e9;
const SEED_END = 2 ** 48;
const BYTES_MAX = 2 ** 20;

class UsageError extends Error {}

function numberOf(name: string, text: string, max: number): number {
  const value = /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN;
  if (value <= max) return value;
  throw new UsageError(`--${name} must be a number up to ${max}.`);
}

function targetsOf(name: string | undefined): readonly string[] {
  if (name === undefined) return TARGETS.map((it) => it.name);
  const found = TARGETS.find((it) => it.name === name);
  if (found !== undefined) return [name];
  throw new UsageError(
    `Unknown decoder ${name}. Did you mean ${closestMatch(
      name,
      TARGETS.map((it) => it.name),
    )}?`,
  );
}

async function main(args: readonly string[]): Promise<number> {
  const { values } = parseArgs({
    args: args.filter((arg) => arg !== "--"),
    options: {
      cases: { type: "string" },
      bytes: { type: "string" },
      seed: { type: "string" },
      target: { type: "string" },
      help: { type: "boolean" },
    },
  });
  if (values.help === true) {
    console.log(HELP);
    return 0;
  }
  const targets = targetsOf(values.target);
  const cases = numberOf("cases", values.cases ?? "500", CASES_MAX);
  const bytes = numberOf("bytes", values.bytes ?? "65536", BYTES_MAX);
  const seed = numberOf("seed", values.seed ?? `${Math.floor(Math.random() * SEED_END)}`, SEED_END);
  console.log(`seed ${seed}`);
  const results = await fuzz({ targets, seed, cases, bytes });
  let failures = 0;
  for (const it of results) {
    console.log(`${it.target.padEnd(22)} ${it.cases} cases, ${it.accepted} accepted`);
    if (it.error === undefined) continue;
    failures += 1;
    console.error(`FAILED: pnpm fuzz --target ${it.target} --seed ${it.seed} --bytes ${bytes}\n${it.error}`);
  }
  console.log(`fuzz: ${results.length - failures} of ${targets.length} decoders ok, ${failures} failed`);
  return failures === 0 ? 0 : 1;
}

try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  const isUsage = error instanceof UsageError || (error instanceof TypeError && "code" in error);
  if (!isUsage) throw error;
  console.error(`${error.message}\nRun pnpm fuzz --help for usage.`);
  process.exitCode = 2;
}
