import { propertiesOf } from "@touchmark/core";
import { defaultParams, VALIDATORS_MAX } from "../protocol/params.ts";
import { RULES, type Rules, UPGRADABLE_PARAMS, type Upgrade } from "../protocol/rules.ts";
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
  if (typeof actual !== typeof standard) {
    return `must export ${path} with the type ${typeof standard}, got ${typeof actual}. Start from a copy of RULES`;
  }
  if (typeof standard !== "object" || Array.isArray(standard)) return undefined;
  const given = propertiesOf(actual);
  const expected = propertiesOf(standard);
  return Object.keys({ ...expected, ...given })
    .map((key) => findShapeDefect(`${path}.${key}`, given[key], expected[key]))
    .find((it) => it !== undefined);
}

/** An upgrade lists only what it changes. */
function findChangeDefect(path: string, actual: unknown, allowed: unknown): string | undefined {
  if (allowed === undefined) return `exports ${path}, which is unknown or cannot change in an upgrade`;
  if (typeof actual !== typeof allowed) {
    return `must export ${path} with the type ${typeof allowed}, got ${typeof actual}`;
  }
  if (typeof allowed !== "object") return undefined;
  return Object.entries(propertiesOf(actual))
    .map(([key, value]) => findChangeDefect(`${path}.${key}`, value, propertiesOf(allowed)[key]))
    .find((it) => it !== undefined);
}

function findParamsDefect(path: string, upgrade: Upgrade): string | undefined {
  if (upgrade.params === undefined) return undefined;
  for (let n = 1; n <= VALIDATORS_MAX; n++) {
    const defaults = defaultParams(n);
    const allowed = Object.fromEntries(UPGRADABLE_PARAMS.map((it) => [it, defaults[it]]));
    try {
      const defect = findChangeDefect(`${path}(${n})`, upgrade.params(n), allowed);
      if (defect !== undefined) return defect;
    } catch (error) {
      return `threw ${error} in ${path}(${n})`;
    }
  }
  return undefined;
}

/** E-12: a defect would otherwise show only after the vote for its version. */
function findUpgradesDefect({ upgrades }: Rules): string | undefined {
  if (!Array.isArray(upgrades)) return "must export rules.upgrades as an array";
  const allowed: Record<keyof Upgrade, unknown> = {
    version: 1,
    lanes: RULES.lanes,
    order: { ...RULES.order, ignoredUpTo: undefined, rememberedUntil: undefined },
    agreement: { ...RULES.agreement, quorum: undefined },
    election: RULES.election,
    params: defaultParams,
  };
  for (const [i, upgrade] of upgrades.entries()) {
    const path = `rules.upgrades[${i}]`;
    const previous = upgrades[i - 1]?.version ?? 1;
    if (!Number.isInteger(upgrade?.version) || upgrade.version <= previous) {
      return `must export ${path}.version as an integer above ${previous}, got ${upgrade?.version}`;
    }
    const defect = findChangeDefect(path, upgrade, allowed) ?? findParamsDefect(`${path}.params`, upgrade);
    if (defect !== undefined) return defect;
  }
  return undefined;
}

/** Node loads a fork without checking its types, so a misspelt rule would otherwise have no effect. */
export function findForkDefect({ rules, createReplica }: Fork): string | undefined {
  const isValid = createReplica === undefined ? rules !== undefined : typeof createReplica === "function";
  if (!isValid) return "must export rules, a function createReplica, or both";
  return rules === undefined
    ? undefined
    : (findShapeDefect("rules", rules, RULES) ?? findUpgradesDefect(rules));
}
