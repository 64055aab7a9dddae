/** A unit's totals, limits and faults, computed from proven entries by the ledger's own functions. */

import type { ThreadEntry } from "@touchmark/api";
import type { Id, Nanos } from "@touchmark/core";
import {
  ASSEMBLY_DEPTH_MAX,
  assemblyCounters,
  faultsOf,
  type Keyspace,
  METERS,
  type Meter,
  meterStateOf,
  meterUsageOf,
  NO_UNIT_USAGE,
  planOfUnit,
  servicePlans,
  type UnitDetails,
  type UnitFault,
  type UnitPlan,
  type UsageChain,
  unitDetails,
  unitUsage,
} from "@touchmark/state";
import { ClientError } from "../errors.ts";
import { threadEvents } from "./digital-thread.ts";

type Get = <K, V>(space: Keyspace<K, V>, key: K) => Promise<V | undefined>;

export interface MeterStatus {
  readonly meter: Meter;
  readonly total: number;
  /** The device time of the last reading that counts for the unit. */
  readonly readAt: Nanos | undefined;
  /** The totals at which the unit needs service, at which it expires, and at which its first part expires. */
  readonly serviceDueAt: number | undefined;
  readonly lifeLimit: number | undefined;
  readonly partsLimit: number | undefined;
}

export interface Usage {
  readonly plan: UnitPlan | undefined;
  readonly chain: UsageChain;
  /** The meters that the plan declares, or that have counted for the unit. */
  readonly meters: readonly MeterStatus[];
  /** Including those of the unit's parts. */
  readonly faults: readonly UnitFault[];
}

export const FAULT_TEXT: Readonly<Record<UnitFault, string>> = {
  expired: "Life limit reached",
  unknownLife: "Usage unknown",
  inspectionRequired: "Inspection required",
};

function inconsistent(): ClientError {
  return new ClientError("UNPROVEN", "unit usage", "the records of the unit and its assembly do not agree");
}

async function readChain(get: Get, unit: UnitDetails, own = NO_UNIT_USAGE): Promise<UsageChain> {
  let chain: UsageChain = [own];
  let top = { counterHandle: unit.counterHandle, installedAt: own.installedAt };
  while (top.counterHandle !== undefined) {
    if (chain.length > ASSEMBLY_DEPTH_MAX) throw inconsistent();
    const assembly = await get(assemblyCounters, top.counterHandle);
    if (assembly === undefined) break;
    chain = [...chain, assembly];
    top = assembly;
  }
  // The entries can be from different blocks. An offset without its parent would understate the total.
  if (top.installedAt !== undefined) throw inconsistent();
  return chain;
}

export function meterStatuses(chain: UsageChain, plan: UnitPlan | undefined): readonly MeterStatus[] {
  return METERS.flatMap((meter) => {
    const { total, readAt } = meterStateOf(chain, meter);
    const planned = plan?.meters.find((it) => it.meter === meter);
    if (planned === undefined && total === 0 && readAt === undefined) return [];
    const { servicedAt, total: counter } = meterUsageOf(chain[0], meter);
    const serviceDueAt = planned?.serviceInterval && servicedAt + planned.serviceInterval;
    return [
      { meter, total, readAt, serviceDueAt, lifeLimit: planned?.lifeLimit, partsLimit: counter.partsLimit },
    ];
  });
}

/** `get` must prove what it returns, as `TaskClient.get` does. */
export async function readUsage(get: Get, unit: Id<"unit">, version: Id<"vers">): Promise<Usage> {
  const [details, own, declared] = await Promise.all([
    get(unitDetails, unit),
    get(unitUsage, unit),
    get(servicePlans, version),
  ]);
  if (details === undefined) throw inconsistent();
  const chain = await readChain(get, details, own);
  const plan = planOfUnit(declared, details);
  const meters = meterStatuses(chain, plan);
  if (meters.some((it) => it.total < 0)) throw inconsistent();
  return { plan, chain, meters, faults: faultsOf(chain, plan) };
}

export interface MeterPoint {
  readonly time: Nanos;
  readonly total: number;
}

export const EVENTS_WITH_TOTALS = [
  "meter.bound",
  "meter.read",
  "meter.certified",
  "service.recorded",
] as const;

/** The totals that the events of a verified digital thread state, oldest first. */
export function meterHistory(items: readonly ThreadEntry[], meter: Meter): readonly MeterPoint[] {
  return threadEvents(items, ...EVENTS_WITH_TOTALS).flatMap((event) => {
    const time = event.kind === "meter.read" ? event.at : event.time;
    const found = event.totals.find((it) => it.meter === meter);
    return found === undefined ? [] : [{ time, total: found.value }];
  });
}
