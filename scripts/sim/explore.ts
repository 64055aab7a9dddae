import { CASES, type Exploration, explore, PLANTED_FAULTS } from "@touchmark/simulator";
import { EXIT_OK, EXIT_USAGE, EXIT_VIOLATION } from "./flags.ts";

const HELP = `Usage: pnpm sim explore [case ...] [--planted-fault NAME]

Checks every message schedule of a four-validator cluster. Exits with 1 on a violation.
Cases: ${[...CASES.keys()].map((name) => JSON.stringify(name)).join(", ")}.
--planted-fault explores a replica with that bug and stops at the first violation.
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

/** `pnpm sim explore`: prints one table row per case. */
export function exploreCases(args: readonly string[]): number {
  const at = args.indexOf("--planted-fault");
  const plantedFault = at < 0 ? undefined : (args[at + 1] ?? "");
  const names = args.filter((_, index) => at < 0 || (index !== at && index !== at + 1));
  const isKnown =
    names.every((it) => CASES.has(it)) && (plantedFault === undefined || PLANTED_FAULTS.has(plantedFault));
  if (!isKnown) {
    console.log(HELP);
    return args.includes("--help") ? EXIT_OK : EXIT_USAGE;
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
    );
    const { user, system } = process.cpuUsage(before);
    console.log(row(name, result, (user + system) / MICROS_PER_SECOND));
    if (result.violation === undefined) continue;
    violations += 1;
    console.error([`violation: ${result.violation}`, ...result.lines].join("\n"));
  }
  return violations === 0 ? EXIT_OK : EXIT_VIOLATION;
}
