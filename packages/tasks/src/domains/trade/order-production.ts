/** An order's jobs, units and seals, and who must do what next to make and deliver it. All of it is proven. */
import type { Id } from "@touchmark/core";
import {
  designVersions,
  distinctIds,
  type Job,
  jobs,
  type Order,
  orders,
  stepsOf,
  type UnitDetails,
  type Version,
  viewOf,
} from "@touchmark/state";
import type { Found } from "../../records/names.ts";
import { detailedUnits } from "../../records/production-names.ts";
import { batchesOf } from "../../runtime/batches.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { sealsForCertifier } from "../../shared/chips/replacement-seals.ts";
import { sealsOnUnits, type UnitSeal } from "../../shared/chips/seal-scans.ts";

type Reader = Pick<TaskClient, "get" | "getEntry" | "require">;

export interface SealedUnit extends Found<"unit", UnitDetails> {
  readonly seals: readonly UnitSeal[];
  /** Those of its seals that only a certifier can activate. */
  readonly forCertifier: readonly UnitSeal[];
}

export interface OrderProduction {
  readonly order: Order;
  readonly version: Version;
  /** The open jobs, and the ended jobs that made one of the units. */
  readonly jobs: readonly Found<"job", Job>[];
  readonly units: readonly SealedUnit[];
  /** The units whose parts do not match the bill of materials. */
  readonly incomplete: readonly SealedUnit[];
}

async function readSealedUnit(client: Reader, id: Id<"unit">): Promise<SealedUnit> {
  const [record, seals] = await Promise.all([client.require(detailedUnits, id), sealsOnUnits(client, [id])]);
  return { id, record, seals, forCertifier: await sealsForCertifier(client, record, seals) };
}

export async function readOrderProduction(client: Reader, id: Id<"ordr">): Promise<OrderProduction> {
  const order = await client.require(orders, id);
  const units: SealedUnit[] = [];
  for (const batch of batchesOf(order.units)) {
    units.push(...(await Promise.all(batch.map((unit) => readSealedUnit(client, unit)))));
  }
  const ids = distinctIds([...units.map((it) => it.record.job), ...order.jobs]);
  const [version, found] = await Promise.all([
    client.require(designVersions, order.terms.version),
    Promise.all(ids.map(async (job) => ({ id: job, record: await client.require(jobs, job) }))),
  ]);
  const incomplete = units.filter((it) => it.record.matchesBill === false);
  return { order, version, units, incomplete, jobs: found };
}

export type ProductionStep = {
  readonly by: Id<"acct">;
  /** The order can continue without this step. */
  readonly isOptional?: boolean;
} & (
  | { readonly kind: "openJob"; readonly quantity: number }
  | { readonly kind: "startJob" | "finishJob"; readonly job: Found<"job", Job> }
  | {
      /** `replace` is for units that failed a required inspection, and `unblock` for those with a bad seal. */
      readonly kind:
        | "assemble"
        | "inspect"
        | "replace"
        | "attachSeals"
        | "activateSeals"
        | "askCertifier"
        | "unblock";
      readonly units: readonly SealedUnit[];
    }
  | { readonly kind: "ship" | "deliver" | "receive" | "takeCustody" }
);

function jobSteps({ order: { terms }, jobs: all, units }: OrderProduction): readonly ProductionStep[] {
  const by = terms.maker;
  const open = all.filter(({ record }) => record.status === "OPEN" || record.status === "RUNNING");
  const quantity = open.reduce(
    (left, { record }) => left - (record.quantity - record.made),
    terms.quantity - units.length,
  );
  return [
    ...open.map(
      (job) => ({ kind: job.record.status === "OPEN" ? "startJob" : "finishJob", by, job }) as const,
    ),
    ...(quantity > 0 ? [{ kind: "openJob", by, quantity } as const] : []),
  ];
}

/** Whether the unit has an unsealed slot to which no new seal is attached. */
function hasEmptySlot({ record, seals }: SealedUnit): boolean {
  return record.unsealedSlots.some((slot) => !seals.some((it) => it.record.slot === slot));
}

function unitSteps({ order: { terms }, units, incomplete }: OrderProduction): readonly ProductionStep[] {
  const { maker, inspector, requiresInspection, requiresSeal, activation } = terms;
  const isRejected = (it: SealedUnit) => requiresInspection && it.record.quality === "FAIL";
  const kept = units.filter((it) => !isRejected(it));
  const withSeal = (fits: (status: UnitSeal["record"]["status"]) => boolean) =>
    kept.filter(({ seals, forCertifier }) =>
      seals.some((seal) => fits(seal.record.status) && !forCertifier.includes(seal)),
    );

  // A unit without any seal is in the step for attaching seals.
  const unusable = withSeal((it) => it !== "BOUND" && it !== "ACTIVE");
  const isBlocked = (unit: SealedUnit) =>
    unusable.includes(unit) || (requiresSeal && unit.seals.length > 0 && hasEmptySlot(unit));

  // A buyer activates seals when it receives the units, but a unit with an unsealed slot cannot ship until then.
  const needsActivation = ({ record }: SealedUnit) =>
    activation !== "buyer" || (requiresSeal && record.unsealedSlots.length > 0);

  const steps = [
    { kind: "replace", by: maker, units: units.filter(isRejected) },
    { kind: "assemble", by: maker, units: incomplete },
    { kind: "unblock", by: maker, units: kept.filter(isBlocked) },
    {
      kind: "inspect",
      by: inspector ?? maker,
      isOptional: !requiresInspection,
      // Installing a part resets the inspection.
      units: units.filter((it) => it.record.quality === "NONE" && !incomplete.includes(it)),
    },
    {
      kind: "attachSeals",
      by: maker,
      isOptional: !requiresSeal,
      units: kept.filter((it) => it.seals.length === 0),
    },
    {
      kind: "activateSeals",
      by: terms[activation] ?? maker,
      units: withSeal((it) => it === "BOUND").filter(needsActivation),
    },
    // No certifier is a party to the order, so the maker must find one.
    { kind: "askCertifier", by: maker, units: kept.filter((it) => it.forCertifier.length > 0) },
  ] as const;

  return steps.filter((it) => it.units.length > 0);
}

function deliverySteps(order: Order): readonly ProductionStep[] {
  const { carrier, buyer } = order.terms;
  // Only the financier's steps depend on other records.
  const actions = stepsOf(viewOf({ get: () => undefined }), order).map((it) => it.action);
  const isDisputed = order.status === "DISPUTED";
  if (actions.includes("deliver") && carrier !== undefined) {
    return [{ kind: "deliver", by: carrier, isOptional: isDisputed }];
  }
  if (!actions.includes("receive") && !actions.includes("confirm")) return [];
  return [isDisputed ? { kind: "takeCustody", by: buyer, isOptional: true } : { kind: "receive", by: buyer }];
}

/** The steps that can be taken now, in their usual order. The ledger checks certificates only on shipping. */
export function productionSteps(production: OrderProduction): readonly ProductionStep[] {
  const { order } = production;
  const { status } = order;
  if (status !== "ACCEPTED" && status !== "MAKING" && status !== "READY") return deliverySteps(order);
  const steps = [...jobSteps(production), ...unitSteps(production)];
  const canShip = status === "READY" && steps.every((it) => it.isOptional === true);
  return canShip ? [...steps, { kind: "ship", by: order.terms.maker }] : steps;
}
