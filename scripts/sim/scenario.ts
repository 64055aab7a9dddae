import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import {
  PLANTED_FAULTS,
  parseScenario,
  type RunListener,
  runScenario,
  ScenarioError,
  Timeline,
  Tracer,
} from "@touchmark/simulator";
import { EXIT_OK, EXIT_USAGE, EXIT_VIOLATION } from "./flags.ts";
import type { Options } from "./options.ts";

const DIRECTORY = join(import.meta.dirname, "../../packages/simulator/test/scenarios");

/** Runs a scenario file (docs/guide/scenarios.md) and returns the exit code. */
export function runScenarioFile(path: string, { trace, timeline, spec }: Options): number {
  const scenario = existsSync(path) ? parseScenario(readFileSync(path, "utf8")) : undefined;
  if (scenario === undefined || scenario instanceof ScenarioError) {
    console.error(`${path}: ${scenario?.message ?? "no such file"}`);
    return EXIT_USAGE;
  }
  const listeners: RunListener[] = [];
  const recorder = timeline === undefined ? undefined : new Timeline();
  if (recorder !== undefined) listeners.push(recorder);
  if (trace) listeners.push(new Tracer((line) => console.log(line)));
  const plantedFault = spec.plantedFault === undefined ? undefined : PLANTED_FAULTS.get(spec.plantedFault);
  const violations = runScenario(scenario, { plantedFault, listeners });
  if (timeline !== undefined && recorder !== undefined)
    writeFileSync(timeline, recorder.page(basename(path, ".scenario")));
  for (const { property, detail } of violations) console.error(`violation: ${property}: ${detail}`);
  if (violations.length === 0) console.log(`${basename(path)}: ${scenario.steps.length} steps passed`);
  return violations.length === 0 ? EXIT_OK : EXIT_VIOLATION;
}

/** Finds the scenario that is declared to fail with this planted fault. */
function scenarioOf(plantedFault: string): string | undefined {
  return readdirSync(DIRECTORY)
    .map((file) => join(DIRECTORY, file))
    .find((path) => {
      const scenario = parseScenario(readFileSync(path, "utf8"));
      return (
        !(scenario instanceof ScenarioError) &&
        scenario.expectedFailures.some((it) => it.plantedFault === plantedFault)
      );
    });
}

/** Runs the planted fault's scenario, if there is one. Returns whether it failed. */
export function failsInScenario(options: Options): boolean {
  const { plantedFault } = options.spec;
  const path = plantedFault === undefined ? undefined : scenarioOf(plantedFault);
  if (path === undefined) return false;
  console.log(`${basename(path)} with planted fault ${plantedFault}`);
  return runScenarioFile(path, options) !== EXIT_OK;
}
