import type { RunOptions, RunViolation } from "../run/run.ts";
import { parseScenario, statementsOf } from "../scenario/parse.ts";
import { runScenario } from "../scenario/run.ts";
import { ScenarioError } from "../scenario/tokens.ts";

export interface Failure {
  readonly statements: readonly string[];
  readonly violation: RunViolation;
}

/** Shrinking stops after this many runs, even if a further statement could be removed. */
const ATTEMPTS_MAX = 600;

/** Simpler versions of a statement: fewer transactions, a fixed instead of a random delay, a shorter pause. */
function simplifications(statement: string): readonly string[] {
  const half = (_match: string, prefix: string, count: string) => `${prefix}${Math.ceil(Number(count) / 2)}`;
  return [
    statement.replace(/^submit \d+ (\w+ to \d+).*/, "submit $1"),
    statement.replace(/^(submit |run |expect recovery with )(\d+)/, half),
    statement.replace(/^(links|\w+ takes) (\d+ \w+) to .*/, "$1 $2"),
    statement.replace(/^(crash|restart) (.*) \d+$/, "$1 $2"),
  ].filter((it) => it !== statement);
}

/** Removes and simplifies statements for as long as the scenario still violates the same property. */
export function shrink(
  lines: readonly string[],
  violation: RunViolation,
  options: RunOptions,
  onProgress?: (best: Failure) => void,
): Failure {
  let best: Failure = { statements: statementsOf(lines.join("\n")).map((it) => it.text), violation };
  onProgress?.(best);
  let attempts = 0;
  const attempt = (statements: readonly string[]): boolean => {
    const scenario = parseScenario(statements.join("\n"));
    if (scenario instanceof ScenarioError || ++attempts > ATTEMPTS_MAX) return false;
    const found = runScenario(scenario, options).find((it) => it.property === violation.property);
    if (found === undefined) return false;
    best = { statements, violation: found };
    onProgress?.(best);
    return true;
  };
  for (let before: Failure | undefined; before !== best;) {
    before = best;
    for (const size of [8, 4, 2, 1]) {
      // Later statements go first, because removing them leaves the earlier part of the run unchanged.
      for (let at = best.statements.length - size; at >= 0; at -= size) {
        attempt(best.statements.toSpliced(at, size));
      }
    }
    for (const [at, statement] of best.statements.entries()) {
      simplifications(statement).some((it) => attempt(best.statements.with(at, it)));
    }
  }
  return best;
}
