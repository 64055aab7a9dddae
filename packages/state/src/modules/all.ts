import type { VariantOf } from "@touchmark/core";
import { type CustomModule, checkCustomModules } from "../engine/custom-module.ts";
import { chainSpace } from "../engine/genesis.ts";
import { ledgerHead } from "../engine/ledger-header.ts";
import { blocks } from "../engine/limits/block-ring.ts";
import { allowanceUsage, budgetUsage, raisedLimits, stateUsage } from "../engine/limits/budgets.ts";
import type { Module, Operation } from "../engine/module.ts";
import { recent } from "../engine/recent-transactions.ts";
import { createRegistry, type Registry, updateRegistry } from "../engine/registry.ts";
import { secretRotations } from "../engine/secret-rotation.ts";
import { pauses } from "../engine/timers/outages.ts";
import { parkedTimers, parking } from "../engine/timers/parked-timers.ts";
import { timerPages, timerQueues } from "../engine/timers/timer-queue.ts";
import { recoveryCount, validatorSet, validators } from "../engine/validators.ts";
import { versions, withdrawn } from "../engine/versions.ts";
import { KEYSPACES, setCustomManifests } from "../records/all.ts";
import { parameters } from "../records/parameters.ts";
import type { Keyspace } from "../store/keyspace.ts";
import { arbitrationModule } from "./arbitration/module.ts";
import { certificationModule } from "./certification/module.ts";
import { channelsModule } from "./channels/module.ts";
import { contractsModule } from "./contracts/module.ts";
import { designsModule } from "./designs/module.ts";
import { fabricationModule } from "./fabrication/module.ts";
import { filesModule } from "./files/module.ts";
import { financeModule } from "./finance/module.ts";
import { governanceModule } from "./governance/module.ts";
import { gtinsModule } from "./gtins/module.ts";
import { identityModule } from "./identity/module.ts";
import { kitsModule } from "./kits/module.ts";
import { licencesModule } from "./licences/module.ts";
import { materialsModule } from "./materials/module.ts";
import { metersModule } from "./meters/module.ts";
import { ordersModule } from "./orders/module.ts";
import { paymentsModule } from "./payments/module.ts";
import { purchasingModule } from "./purchasing/module.ts";
import { recallsModule } from "./recalls/module.ts";
import { remanufactureModule } from "./remanufacture/module.ts";
import { reviewsModule } from "./reviews/module.ts";
import { rewardsModule } from "./rewards/module.ts";
import { rfqsModule } from "./rfqs/module.ts";
import { sealsModule } from "./seals/module.ts";
import { unitsModule } from "./units/module.ts";
import { warrantiesModule } from "./warranties/module.ts";

/**
 * Every module of the ledger. A directory under `modules/` may import only the ones listed before it here:
 *
 * identity, payments, unit-lifecycle, file-lifecycle, certification, materials, arbitration, designs, kits,
 * licences, files, reputation, job-lifecycle, invoice-lifecycle, orders, rfqs, finance, fabrication, units,
 * gtins, meters, seals, recalls, remanufacture, warranties, contracts, rewards, reviews, channels,
 * purchasing, governance.
 *
 * The `-lifecycle` directories and `reputation` have no operations. They hold the transitions that several
 * modules trigger. Any module may import any file in `records/`.
 */
export const MODULES = [
  identityModule,
  certificationModule,
  materialsModule,
  arbitrationModule,
  designsModule,
  kitsModule,
  licencesModule,
  filesModule,
  paymentsModule,
  ordersModule,
  rfqsModule,
  rewardsModule,
  financeModule,
  sealsModule,
  contractsModule,
  fabricationModule,
  unitsModule,
  metersModule,
  recallsModule,
  governanceModule,
  remanufactureModule,
  warrantiesModule,
  channelsModule,
  gtinsModule,
  reviewsModule,
  purchasingModule,
] as const;

type KindsOf<Ops extends Readonly<Record<string, Operation>>> = {
  readonly [Name in keyof Ops]: readonly [number: number, fields: Ops[Name]["fields"]];
};

type OpsOf<M> = M extends Module ? VariantOf<KindsOf<M["operations"]>> : never;

/** Any operation of the ledger with its fields, as written when building a transaction. */
export type Op = OpsOf<(typeof MODULES)[number]>;

export const registry: Registry = createRegistry(MODULES);

function keyspaceDefinitions(): readonly Keyspace<unknown, unknown>[] {
  return [
    chainSpace,
    registry.timerSpace,
    recent,
    blocks,
    parameters,
    versions,
    withdrawn,
    validators,
    validatorSet,
    recoveryCount,
    secretRotations,
    ledgerHead,
    allowanceUsage,
    budgetUsage,
    stateUsage,
    raisedLimits,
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
  const updated = createRegistry([...MODULES, ...custom]);
  setCustomManifests(custom.map((it) => it.manifest));
  updateRegistry(registry, updated);
  KEYSPACE_DEFINITIONS = keyspaceDefinitions();
}
