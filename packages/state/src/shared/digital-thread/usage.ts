/**
 * Keeps a unit's usage record correct when it is installed, removed or damaged. See
 * docs/spec/manufacturing/modules/meters.md.
 */
import { durationBetween, type Id, type Nanos, SECOND } from "@touchmark/core";
import { type Context, check, type RefusalCode, refuse } from "@touchmark/engine";
import {
  type Counter,
  faultsOf,
  hasOwnMeter,
  limitsOf,
  lowerLimit,
  METER_TOTAL_MAX,
  METERS,
  type MeterUsage,
  meterStateOf,
  meterUsageOf,
  NO_UNIT_USAGE,
  planOfUnit,
  type ServicePlan,
  servicePlanOf,
  servicePlans,
  UNIT_FAULTS,
  type UnitFault,
  type UnitPlan,
  type UnitUsage,
  type UsageChain,
  unitUsage,
  usageChainOf,
} from "../../records/meters.ts";
import { installedParts, units } from "../../records/units.ts";
import { inspectionRequired } from "./meter-events.ts";
import { publishAssembly } from "./passports.ts";
import { changeUnit, emitUnitEvent } from "./unit-writer.ts";

const FAULT_CODES = {
  expired: "LIFE_EXPIRED",
  unknownLife: "LIFE_UNKNOWN",
  inspectionRequired: "INSPECTION_REQUIRED",
} as const satisfies Record<UnitFault, RefusalCode>;

export const SERVICEABLE_CODES: readonly RefusalCode[] = Object.values(FAULT_CODES);

/** MT-8: refuses if the unit or a part inside it is expired, has an unknown life or requires an inspection. */
export function requireServiceable(ctx: Context, unit: Id<"unit">): void {
  const [fault] = faultsOf(usageChainOf(ctx, unit), servicePlanOf(ctx, unit));
  if (fault !== undefined) refuse(FAULT_CODES[fault], { unit });
}

export function mapMeters(record: UnitUsage, change: (entry: MeterUsage) => MeterUsage): UnitUsage {
  const meters = METERS.map((meter) => change(meterUsageOf(record, meter)));
  const isUsed = ({ offset, partsLimit }: Counter) => offset !== 0 || partsLimit !== undefined;
  return {
    ...record,
    meters: meters.filter((it) => isUsed(it.total) || isUsed(it.unmetered) || it.servicedAt > 0),
  };
}

export function shiftMeter(entry: MeterUsage, total: number, unmetered: number): MeterUsage {
  return {
    ...entry,
    total: { ...entry.total, offset: entry.total.offset + total },
    unmetered: { ...entry.unmetered, offset: entry.unmetered.offset + unmetered },
  };
}

/**
 * Stores the record. Units that have nothing to do with meters get no entry. RC-6: a record does not show a second
 * fault of the same kind, so every change that may add one ends the earlier acknowledgements.
 */
export function putUsage(ctx: Context, id: Id<"unit">, record: UnitUsage, mayAddFault = true): void {
  const { meters, partFaults, device, installedAt, inspection, lastService } = record;
  const isEmpty =
    meters.length + partFaults.length === 0 &&
    [device, installedAt, inspection, lastService].every((it) => it === undefined);
  if (!isEmpty) ctx.put(unitUsage, id, record);
  else if (ctx.get(unitUsage, id) !== undefined) ctx.remove(unitUsage, id);
  else return;
  const unit = ctx.require(units, id);
  const plan = planOfUnit(ctx.get(servicePlans, unit.version), unit);
  const isUnserviceable = faultsOf([record], plan).length > 0 || undefined;
  if (isUnserviceable && mayAddFault) {
    const faultChanges = (unit.faultChanges ?? 0) + 1;
    changeUnit(ctx, id, { isUnserviceable, faultChanges });
  } else if (unit.isUnserviceable !== isUnserviceable) changeUnit(ctx, id, { isUnserviceable });
  if (unit.children.length > 0) publishAssembly(ctx, id);
}

/** MT-13: a removal cannot refuse, so every other change of an offset checks the total. */
export function requireBoundedTotal(total: number): void {
  check(total <= METER_TOTAL_MAX, "OVERFLOW", { total, max: METER_TOTAL_MAX });
}

/** MT-6: the seconds since the last reading, or since the installation if that was later. */
export function secondsUnmetered(
  now: Nanos,
  readAt: Nanos | undefined,
  installedAt: Nanos | undefined,
): number {
  if (readAt === undefined) return 0;
  const from = installedAt !== undefined && installedAt > readAt ? installedAt : readAt;
  return Number((durationBetween(from, now) + SECOND - 1n) / SECOND);
}

/** MT-5: from now on the part accrues the usage of the assembly. Both are still top-level units, and the part is serviceable. */
export function startAccrual(ctx: Context, id: Id<"unit">, into: Id<"unit">): void {
  const [before] = usageChainOf(ctx, id);
  const assembly = usageChainOf(ctx, into);
  const rebased = mapMeters(before, (entry) => {
    requireBoundedTotal(entry.total.offset);
    if (hasOwnMeter(before, entry.meter)) return entry;
    const { total, unmetered } = meterStateOf(assembly, entry.meter);
    return shiftMeter(entry, -total, -unmetered);
  });
  const part = { ...rebased, installedAt: assembly[0].device && ctx.now };
  putUsage(ctx, id, part);
  putUsage(ctx, into, withPart(assembly[0], [part], servicePlanOf(ctx, id)));
}

/**
 * MT-5, MT-6: carries the part's totals forward. Every way of removing a part calls this, after the assembly's
 * `children` were updated and before the part's `parent` is cleared. It never refuses and emits no event.
 */
export function endAccrual(ctx: Context, id: Id<"unit">, from: Id<"unit">): void {
  const [before, ...assembly] = usageChainOf(ctx, id);
  const part = mapMeters(before, (entry) => {
    if (hasOwnMeter(before, entry.meter)) return entry;
    const { total, unmetered, readAt } = meterStateOf(assembly, entry.meter);
    return shiftMeter(entry, total, unmetered + secondsUnmetered(ctx.now, readAt, before.installedAt));
  });
  // MT-11: otherwise stripping a damaged assembly would yield parts with a clean record.
  const inspection = stricterInspection(before.inspection, assembly[0]?.inspection);
  putUsage(ctx, id, { ...part, inspection, installedAt: undefined });
  if (ctx.get(unitUsage, from) !== undefined) summariseParts(ctx, from);
}

type Inspection = UnitUsage["inspection"];

function stricterInspection(own: Inspection, added: Inspection): Inspection {
  return own?.standard === undefined && added?.standard !== undefined ? added : (own ?? added);
}

/** MT-7: adds one direct part to an assembly's summary of its parts. */
function withPart(assembly: UnitUsage, part: UsageChain, plan: UnitPlan | undefined): UnitUsage {
  const [record] = part;
  const lower = (counter: Counter, limit: number | undefined, { offset }: Counter): Counter => ({
    ...counter,
    partsLimit: lowerLimit(counter.partsLimit, limit === undefined ? undefined : limit - offset),
  });
  const summary = mapMeters(assembly, (entry) => {
    if (hasOwnMeter(record, entry.meter)) return entry;
    const limits = limitsOf(record, plan, entry.meter);
    const { total, unmetered } = meterUsageOf(record, entry.meter);
    return {
      ...entry,
      total: lower(entry.total, limits.total, total),
      unmetered: lower(entry.unmetered, limits.unmetered, unmetered),
    };
  });
  const ownMeters = METERS.filter((it) => hasOwnMeter(record, it));
  const faults = [...assembly.partFaults, ...faultsOf(part, plan, ownMeters)];
  return { ...summary, partFaults: UNIT_FAULTS.filter((it) => faults.includes(it)) };
}

export function summariseParts(ctx: Context, id: Id<"unit">): void {
  const cleared = mapMeters({ ...(ctx.get(unitUsage, id) ?? NO_UNIT_USAGE), partFaults: [] }, (entry) => ({
    ...entry,
    total: { ...entry.total, partsLimit: undefined },
    unmetered: { ...entry.unmetered, partsLimit: undefined },
  }));
  const summary = installedParts(ctx, id).reduce(
    (sum, { unit }) => withPart(sum, [ctx.get(unitUsage, unit) ?? NO_UNIT_USAGE], servicePlanOf(ctx, unit)),
    cleared,
  );
  putUsage(ctx, id, summary);
}

/** MT-7: recomputes the summaries of the unit's ancestors, of which there are at most ASSEMBLY_DEPTH_MAX. */
export function updateAncestors(ctx: Context, id: Id<"unit">): void {
  const { parent } = ctx.require(units, id);
  if (parent === undefined) return;
  summariseParts(ctx, parent);
  updateAncestors(ctx, parent);
}

/** MT-11: the caller must declare the event `service.inspectionRequired`. */
export function requireInspection(ctx: Context, unit: Id<"unit">, reason: string): void {
  const [record] = usageChainOf(ctx, unit);
  const added = { reason, standard: servicePlanOf(ctx, unit)?.standard };
  putUsage(ctx, unit, { ...record, inspection: stricterInspection(record.inspection, added) });
  updateAncestors(ctx, unit);
  emitUnitEvent(ctx, inspectionRequired, { unit, reason });
}

/** MT-11: requires an inspection if a reported condition is outside the bounds in the unit's plan. */
export function checkCondition(
  ctx: Context,
  unit: Id<"unit">,
  report: ServicePlan["conditions"][number],
): void {
  const bounds = servicePlanOf(ctx, unit)?.conditions.find((it) => it.measured === report.measured);
  if (bounds === undefined) return;
  // Values in another unit of measurement cannot be compared, so they do not count as within bounds.
  const isWithin = report.in === bounds.in && bounds.min <= report.min && report.max <= bounds.max;
  if (!isWithin) requireInspection(ctx, unit, `${report.measured} out of bounds`);
}
