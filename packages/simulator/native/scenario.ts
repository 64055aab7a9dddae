import { existsSync, globSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import {
  DEFAULT_PROTOCOL,
  parseScenario,
  type RunViolation,
  runScenario,
  runSeed,
  ScenarioError,
  type SearchOptions,
  shrink,
  Timeline,
  Tracer,
} from "../src/index.ts";
import { EXIT_OK, EXIT_USAGE, EXIT_VIOLATION, UsageError } from "./flags.ts";
import type { Options } from "./options.ts";
import { exclusionHelp } from "./properties.ts";
import { violationText } from "./report.ts";

/** Writes a short scenario that reproduces the violation, and returns its path. */
export function saveFailure(
  name: string,
  lines: readonly string[],
  first: RunViolation,
  { spec, out, command }: Options,
  run: SearchOptions,
): string {
  const path = out ?? `out/sim/${name}.scenario`;
  mkdirSync(dirname(path), { recursive: true });
  console.error(`${violationText(first)}\nShrinking ${path}. Ctrl-C keeps the shortest version so far.`);
  let text = "";
  shrink(lines, first, run, ({ statements, violation }) => {
    text = `# ${violation.property}: ${violation.detail.replaceAll("\n", " ")}\n${statements.join("\n")}\n`;
    writeFileSync(path, text);
  });
  const protocol = spec.protocol === DEFAULT_PROTOCOL ? "" : ` --protocol ${spec.protocol}`;
  const fault = spec.plantedFault === undefined ? "" : ` --planted-fault ${spec.plantedFault}`;
  const exclusion = exclusionHelp(first, spec.protocol, run.protocol);
  console.error(
    `\n${text}\n${exclusion}To see every event, run:\n  ${command} --scenario ${path}${protocol}${fault} --trace`,
  );
  return path;
}

function runText(name: string, text: string, options: Options, run: SearchOptions): number {
  const { trace, timeline } = options;
  const scenario = parseScenario(text);
  if (scenario instanceof ScenarioError) {
    console.error(`${name}: ${scenario.message}`);
    return EXIT_USAGE;
  }
  const recorder = new Timeline();
  const listeners = [
    ...(timeline === undefined ? [] : [recorder]),
    ...(trace ? [new Tracer(console.log)] : []),
  ];
  const violations = runScenario(scenario, { ...run, listeners });
  if (timeline !== undefined) writeFileSync(timeline, recorder.page(name));
  const [first] = violations;
  if (first === undefined) {
    console.log(`${name}: ${scenario.steps.length} steps passed`);
    return EXIT_OK;
  }
  if (options.shrink) {
    saveFailure(`shrunk-${basename(name, ".scenario").replaceAll(" ", "-")}`, [text], first, options, run);
  } else {
    const exclusion = exclusionHelp(first, options.spec.protocol, run.protocol);
    console.error([...violations.map(violationText), `${exclusion}${name}: failed`].join("\n"));
  }
  return EXIT_VIOLATION;
}

/** Runs a scenario file (docs/guide/scenarios.md) or a directory of them, and returns the exit code. */
export function runScenarioFiles(path: string, options: Options, run: SearchOptions): number {
  if (!existsSync(path)) throw new UsageError(`${path}: no such file`);
  const files = statSync(path).isDirectory()
    ? globSync("**/*.scenario", { cwd: path }).map((it) => join(path, it))
    : [path];
  if (files.length === 0) throw new UsageError(`${path} contains no .scenario file.`);
  if (files.length > 1 && (options.timeline ?? options.out) !== undefined) {
    throw new UsageError("--timeline and --out require a single scenario file.");
  }
  files.sort((a, b) => a.localeCompare(b));
  return Math.max(...files.map((it) => runText(basename(it), readFileSync(it, "utf8"), options, run)));
}

export function runSeedScenario(seed: number, options: Options, run: SearchOptions): number {
  const text = runSeed(seed, run).lines.join("\n");
  console.log(`${text}\n`);
  return runText(`seed ${seed}`, text, options, run);
}
