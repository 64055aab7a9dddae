import { parseArgs } from "node:util";
import { closestMatch } from "@touchmark/core";
import { fuzz, stopAfter, type Target } from "./fuzz.ts";
import { TARGETS } from "./targets.ts";

const HELP = `Usage: pnpm fuzz [flags]

Feeds mutated inputs to every decoder of untrusted bytes. A decoder must accept or reject
each input without throwing, and every accepted input must be canonical.

  --minutes N     total run time (default: 1)
  --seed N        seed of the first case (default: random)
  --target NAME   fuzz only this decoder
  --help          show this help

Decoders: ${TARGETS.map(({ name }) => name).join(", ")}.
Exits with 1 and prints the seed if a decoder fails, and with 2 for invalid arguments.
`;

const MINUTES_MAX = 100_000;
const SEED_END = 2 ** 48;
const MINUTE_MS = 60_000;

class UsageError extends Error {}

function numberOf(name: string, text: string, max: number): number {
  const value = /^\d{1,15}(?:\.\d{1,3})?$/.test(text) ? Number(text) : Number.NaN;
  if (value <= max) return value;
  throw new UsageError(`--${name} must be a number up to ${max}.`);
}

function targetsOf(name: string | undefined): readonly Target[] {
  if (name === undefined) return TARGETS;
  const found = TARGETS.find((it) => it.name === name);
  if (found !== undefined) return [found];
  throw new UsageError(
    `Unknown decoder ${name}. Did you mean ${closestMatch(
      name,
      TARGETS.map((it) => it.name),
    )}?`,
  );
}

function main(args: readonly string[]): number {
  const { values } = parseArgs({
    args: args.filter((arg) => arg !== "--"),
    options: {
      minutes: { type: "string" },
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
  const minutes = numberOf("minutes", values.minutes ?? "1", MINUTES_MAX);
  const seed = Math.floor(
    numberOf("seed", values.seed ?? `${Math.floor(Math.random() * SEED_END)}`, SEED_END),
  );
  console.log(`seed ${seed}`);
  let failures = 0;
  for (const target of targets) {
    const { cases, accepted, finding } = fuzz(
      target,
      seed,
      stopAfter((minutes * MINUTE_MS) / targets.length),
    );
    console.log(
      `${target.name.padEnd(20)} ${cases} cases, ${accepted} accepted${finding === undefined ? "" : ", FAILED"}`,
    );
    if (finding === undefined) continue;
    failures += 1;
    console.error(
      `To reproduce: pnpm fuzz --target ${finding.target} --seed ${finding.seed}\n${finding.bytes}\n${finding.error}`,
    );
  }
  console.log(`fuzz: ${targets.length - failures} decoders ok, ${failures} failed`);
  return failures === 0 ? 0 : 1;
}

try {
  process.exitCode = main(process.argv.slice(2));
} catch (error) {
  const isUsage = error instanceof UsageError || (error instanceof TypeError && "code" in error);
  if (!isUsage) throw error;
  console.error(`${error.message}\nRun pnpm fuzz --help for usage.`);
  process.exitCode = 2;
}
