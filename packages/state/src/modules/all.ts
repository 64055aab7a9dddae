import type { VariantOf } from "@touchmark/core";
import { DOMAINS } from "../domains.ts";
import { type CustomModule, checkCustomModules } from "../engine/custom-module.ts";
import { chainSpace } from "../engine/genesis.ts";
import { ledgerHead } from "../engine/ledger-header.ts";
import { blocks } from "../engine/limits/block-ring.ts";
import { allowanceUsage, budgetUsage, raisedLimits, stateUsage } from "../engine/limits/budgets.ts";
import { importGrants, importRefunds, importUsage } from "../engine/limits/import-allowance.ts";
import type { Module, Operation } from "../engine/module.ts";
import { recent } from "../engine/recent-transactions.ts";
import { createRegistry, type Registry, updateRegistry } from "../engine/registry.ts";
import { secretRotations } from "../engine/secret-rotation.ts";
import { pauses } from "../engine/timers/outages.ts";
import { parkedTimers, parking } from "../engine/timers/parked-timers.ts";
import { timerPages, timerQueues } from "../engine/timers/timer-queue.ts";
import { recoveryCount, validatorSet, validators } from "../engine/validators.ts";
import { LATER_VERSIONS } from "../engine/version-numbers.ts";
import { versions, withdrawn } from "../engine/versions.ts";
import { KEYSPACES, setCustomManifests } from "../records/all.ts";
import { enabledDomains } from "../records/enabled-domains.ts";
import { parameters } from "../records/parameters.ts";
import type { Keyspace } from "../store/keyspace.ts";
import { OPTIONAL_DOMAINS } from "./optional-domains.ts";

type BuiltInModule = (typeof DOMAINS)[number]["modules"][number];

export const MODULES: readonly BuiltInModule[] = DOMAINS.flatMap<BuiltInModule>((it) => it.modules);

type KindsOf<Ops extends Readonly<Record<string, Operation>>> = {
  readonly [Name in keyof Ops]: readonly [number: number, fields: Ops[Name]["fields"]];
};

type OpsOf<M> = M extends Module ? VariantOf<KindsOf<M["operations"]>> : never;

/** Any operation of the ledger with its fields, as written when building a transaction. */
export type Op = OpsOf<BuiltInModule>;

export const registry: Registry = createRegistry(MODULES, LATER_VERSIONS, OPTIONAL_DOMAINS);

function keyspaceDefinitions(): readonly Keyspace<unknown, unknown>[] {
  return [
    chainSpace,
    registry.timerSpace,
    recent,
    blocks,
    parameters,
    versions,
    withdrawn,
    enabledDomains,
    validators,
    validatorSet,
    recoveryCount,
    secretRotations,
    ledgerHead,
    allowanceUsage,
    budgetUsage,
    stateUsage,
    raisedLimits,
    importUsage,
    importRefunds,
    importGrants,
    pauses,
    parkedTimers,
    parking,
    timerQueues,
    timerPages,
    ...KEYSPACES.filter((it): it is Keyspace<unknown, unknown> => "visibility" in it),
  ];
}

/** Every keyspace with its schemas and visibility. The engine's manifest lists only names and numbers. */
export let KEYSPACE_DEFINITIONS = keyspaceDefinitions();

/**
 * N-470: makes the registry and the ledger-wide tables of this thread describe the built-in modules and these
 * custom ones. It throws, and changes nothing, if a module is invalid. No engine may be running.
 */
export function setCustomModules(custom: readonly CustomModule[]): void {
  checkCustomModules(MODULES, custom);
  const updated = createRegistry([...MODULES, ...custom], LATER_VERSIONS, OPTIONAL_DOMAINS);
  setCustomManifests(custom.map((it) => it.manifest));
  updateRegistry(registry, updated);
  KEYSPACE_DEFINITIONS = keyspaceDefinitions();
}
