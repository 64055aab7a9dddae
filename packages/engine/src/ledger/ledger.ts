/** Assembles a ledger from its domains. */
import type { VariantOf } from "@touchmark/core";
import { type CustomModule, checkCustomModules } from "../execution/custom-module.ts";
import { chainSpace } from "../execution/genesis.ts";
import { ledgerHead } from "../execution/ledger-header.ts";
import { blocks } from "../execution/limits/block-ring.ts";
import { allowanceUsage, budgetUsage, raisedLimits, stateUsage } from "../execution/limits/budgets.ts";
import { importGrants, importRefunds, importUsage } from "../execution/limits/import-allowance.ts";
import type { Domain, Module, Operation } from "../execution/module.ts";
import { recent } from "../execution/recent-transactions.ts";
import { createRegistry, type Ledger, type Registry, updateRegistry } from "../execution/registry.ts";
import { secretRotations } from "../execution/secret-rotation.ts";
import { pauses } from "../execution/timers/outages.ts";
import { parkedTimers, parking } from "../execution/timers/parked-timers.ts";
import { timerPages, timerQueues } from "../execution/timers/timer-queue.ts";
import { recoveryCount, validatorSet, validators } from "../execution/validators.ts";
import { versionDigests, withdrawn } from "../execution/versions.ts";
import { versions } from "../execution/versions-record.ts";
import { type Catalog, createCatalog } from "../records/catalog.ts";
import { enabledDomains } from "../records/enabled-domains.ts";
import { parameters } from "../records/parameters.ts";
import type { Keyspace } from "../store/keyspace.ts";

type KindsOf<Ops extends Readonly<Record<string, Operation>>> = {
  readonly [Name in keyof Ops]: readonly [number: number, fields: Ops[Name]["fields"]];
};

type OpsOfModule<M> = M extends Module ? VariantOf<KindsOf<M["operations"]>> : never;

/** Any operation of these domains with its fields, as written when building a transaction. */
export type OpOf<Domains extends readonly Domain[]> = OpsOfModule<Domains[number]["modules"][number]>;

/** `catalog` must have the manifests and parameters of the domains. Pass it if light clients share it. */
export function createLedger(domains: readonly Domain[], catalog = createCatalog(domains)): Ledger {
  const modules = domains.flatMap((it) => it.modules);
  const optional = domains.filter((it) => it.isOptional);
  const registry = createRegistry(modules, optional, catalog.retiredOperations);
  return { domains, catalog, registry, keyspaces: keyspacesOf(catalog, registry) };
}

function keyspacesOf(catalog: Catalog, registry: Registry): readonly Keyspace<unknown, unknown>[] {
  return [
    chainSpace,
    registry.timerSpace,
    recent,
    blocks,
    parameters,
    versions,
    versionDigests,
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
    ...catalog.keyspaces.filter((it): it is Keyspace<unknown, unknown> => "visibility" in it),
  ];
}

/**
 * N-470: makes the ledger describe its own domains and these custom modules. Schemas that were built from it follow
 * the change. It throws, and changes nothing, if a module is invalid. No block may be executing.
 */
export function setCustomModules(ledger: Ledger, custom: readonly CustomModule[]): void {
  const { domains, catalog, registry } = ledger;
  checkCustomModules(
    domains.flatMap((it) => it.modules),
    custom,
  );
  const added: Domain = {
    name: "custom",
    isOptional: false,
    dependsOn: [],
    modules: custom,
    manifests: custom.map((it) => it.manifest),
    parameters: {},
  };
  const updated = createLedger([...domains, added], catalog);
  Object.assign(catalog, createCatalog([...catalog.parts, added]), { parts: catalog.parts });
  updateRegistry(registry, updated.registry);
  Object.assign(ledger, { keyspaces: keyspacesOf(catalog, registry) });
}
