import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import {
  parseScenario,
  runScenario,
  runSeed,
  ScenarioError,
  type SearchOptions,
  Timeline,
  Tracer,
} from "@touchmark/simulator";
import { EXIT_OK, EXIT_USAGE, EXIT_VIOLATION } from "./flags.ts";
import type { Options } from "./options.ts";
import { violationText } from "./report.ts";

function runText(name: string, text: string, { trace, timeline }: Options, run: SearchOptions): number {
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
  for (const it of violations) console.error(violationText(it));
  if (violations.length === 0) console.log(`${name}: ${scenario.steps.length} steps passed`);
  return violations.length === 0 ? EXIT_OK : EXIT_VIOLATION;
}

/** Runs a scenario file (docs/guide/scenarios.md) and returns the exit code. */
export function runScenarioFile(path: string, options: Options, run: SearchOptions): number {
  if (existsSync(path)) return runText(basename(path), readFileSync(path, "utf8"), options, run);
  console.error(`${path}: no such file`);
  return EXIT_USAGE;
}

export function runSeedScenario(seed: number, options: Options, run: SearchOptions): number {
  const text = runSeed(seed, run).lines.join("\n");
  console.log(`${text}\n`);
  return runText(`seed ${seed}`, text, options, run);
}
