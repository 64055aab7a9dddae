import {
  CASES,
  DEFAULT_PROTOCOL,
  type Exploration,
  explore,
  PLANTED_FAULTS,
  TOUCHMARK,
} from "../src/index.ts";
import { EXIT_OK, EXIT_VIOLATION, nameFlag, parseFlags, textFlag, UsageError } from "./flags.ts";
import { loadCheckedProtocol } from "./protocol.ts";

const HELP = `Usage: sim explore [case ...] [--planted-fault NAME] [--protocol FILE]

Checks every message schedule of a four-validator cluster. Exits with 1 on a violation.
Cases: ${[...CASES.keys()].map((name) => JSON.stringify(name)).join(", ")}.
--planted-fault explores a replica with that bug and stops at the first violation.
--protocol explores the rules of a fork.
`;
/** Schedules per case that are replayed on fresh replicas and then healed. */
const SAMPLES = 25;
const MICROS_PER_SECOND = 1e6;

function row(name: string, it: Exploration, seconds: number): string {
  const violations = it.violation === undefined ? 0 : 1;
  const numbers = [
    it.states,
    it.schedules.toExponential(2),
    it.ends,
    it.healed,
    violations,
    seconds.toFixed(1),
  ];
  return name.padEnd(24) + numbers.map((number) => String(number).padStart(11)).join("");
}

/** `sim explore`: prints one table row per case. */
export async function exploreCases(args: readonly string[]): Promise<number> {
  const names = args.filter((it) => CASES.has(it));
  const flags = parseFlags(
    args.filter((it) => !CASES.has(it)),
    ["planted-fault", "protocol"],
    ["help"],
  );
  if (flags.has("help")) {
    console.log(HELP);
    return EXIT_OK;
  }
  const plantedFault = nameFlag(flags, "planted-fault", PLANTED_FAULTS);
  const { createReplica, rules } = await loadCheckedProtocol(textFlag(flags, "protocol") ?? DEFAULT_PROTOCOL);
  if (createReplica !== TOUCHMARK.createReplica) {
    throw new UsageError("Only the standard replica can be explored. Use a fork that exports only rules.");
  }
  const headings = ["states", "schedules", "ends", "healed", "violations", "CPU s"];
  console.log("case".padEnd(24) + headings.map((it) => it.padStart(11)).join(""));
  let violations = 0;
  for (const name of names.length === 0 ? CASES.keys() : names) {
    const it = CASES.get(name);
    if (it === undefined) continue;
    const before = process.cpuUsage();
    const result = explore(
      it,
      plantedFault === undefined ? undefined : PLANTED_FAULTS.get(plantedFault),
      SAMPLES,
      rules,
    );
    const { user, system } = process.cpuUsage(before);
    console.log(row(name, result, (user + system) / MICROS_PER_SECOND));
    if (result.violation === undefined) continue;
    violations += 1;
    console.error([`violation: ${result.violation}`, ...result.lines].join("\n"));
  }
  return violations === 0 ? EXIT_OK : EXIT_VIOLATION;
}
