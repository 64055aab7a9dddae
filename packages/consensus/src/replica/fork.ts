import { RULES, type Rules } from "../protocol/rules.ts";
import type { Effect, Input, ReplicaConfig, StateMachine } from "../state/io.ts";

/** The exports of a fork's file, which the simulator and the node both load. It needs at least one of them. */
export interface Fork {
  /** The host uses these too, for example to verify that a proposal comes from the leader. */
  readonly rules?: Rules | undefined;
  /** Defaults to the standard `Replica`. */
  readonly createReplica?: ((config: ReplicaConfig, rules: Rules) => StateMachine<Input, Effect>) | undefined;
}

function findShapeDefect(path: string, actual: unknown, standard: unknown): string | undefined {
  if (standard === undefined) return `exports the unknown rule ${path}`;
  if (typeof actual !== typeof standard)
    return `must export ${path} with the type ${typeof standard}, got ${typeof actual}. Start from a copy of RULES`;
  if (typeof standard !== "object" || Array.isArray(standard)) return undefined;
  const [given, expected] = [Object(actual), Object(standard)];
  return Object.keys({ ...expected, ...given })
    .map((key) => findShapeDefect(`${path}.${key}`, given[key], expected[key]))
    .find((it) => it !== undefined);
}

/** Node loads a fork without checking its types, so a misspelt rule would otherwise have no effect. */
export function findForkDefect({ rules, createReplica }: Fork): string | undefined {
  const isValid = createReplica === undefined ? rules !== undefined : typeof createReplica === "function";
  if (!isValid) return "must export rules, a function createReplica, or both";
  return rules === undefined ? undefined : findShapeDefect("rules", rules, RULES);
}
