/** Which units need service, and when the others will. */

import { MAINTENANCE_ITEMS_MAX, type Maintenance, type MaintenanceItem } from "@touchmark/api";
import { meterStatuses } from "@touchmark/client/light";
import { DAY, equalBytes, type Id, idToText, MILLISECOND, must, Nanos, SECOND } from "@touchmark/core";
import { REPORT_BYTES, ReadBudget } from "@touchmark/node/execution/read-budget";
import {
  hasOwnMeter,
  type InstalledPart,
  installedParts,
  type Meter,
  meterStateOf,
  type StateView,
  servicePlanOf,
  type Unit,
  type UnitPlan,
  type UsageChain,
  units,
  usageChainOf,
} from "@touchmark/state";
import { numberIn, type Sql, textIn } from "../../indexer/database.ts";
import { findRecords } from "../../indexer/records.ts";

/** The most units, including parts, that one request examines. */
const UNITS_MAX = 2_000;
/** A limit is due once this share of its interval or life is left, or less. */
const DUE_SHARE = 0.1;
const RECENT_MS = Number((30n * DAY) / MILLISECOND);
const RECENT_READINGS_MAX = 200;
/** The most devices and meters for which one request queries the recent usage. */
const RATES_MAX = 200;
const FORECAST_MS_MAX = Number((36_500n * DAY) / MILLISECOND);

export interface ExaminedUnit {
  readonly id: Id<"unit">;
  readonly record: Unit;
  readonly plan: UnitPlan | undefined;
  readonly chain: UsageChain;
}

interface Examination {
  readonly found: readonly ExaminedUnit[];
  readonly isComplete: boolean;
}

type PartFilter = (part: InstalledPart) => boolean;

/** The units that are in service, followed by their parts, level by level. */
export function examine(
  state: StateView,
  roots: readonly Id<"unit">[],
  includes: PartFilter = () => true,
): Examination {
  const ids = [...roots];
  const found: ExaminedUnit[] = [];
  const budget = new ReadBudget(REPORT_BYTES);
  // The iteration also visits the parts that it adds.
  for (const id of budget.take(ids)) {
    if (found.length === UNITS_MAX) return { found, isComplete: false };
    const record = state.get(units, id);
    if (record === undefined || record.status === "RETIRED" || record.status === "SCRAPPED") continue;
    found.push({ id, record, plan: servicePlanOf(state, id), chain: usageChainOf(state, id) });
    ids.push(
      ...installedParts(state, id)
        .filter(includes)
        .map((it) => it.unit),
    );
  }
  return { found, isComplete: !budget.hasTruncated };
}

async function examineFleet(sql: Sql, state: StateView, owner: Id<"acct">): Promise<Examination> {
  const query = { party: owner, roles: ["maintainer"], statuses: ["MADE", "LIVE"], limit: UNITS_MAX + 1 };
  // The index can be behind the state, which may already have another owner.
  const owned = (await findRecords(sql, "unit", query)).filter((id) => {
    const current = state.get(units, id)?.owner;
    return current !== undefined && equalBytes(current, owner);
  });
  return examine(state, owned);
}

type Limit = Pick<MaintenanceItem, "limit" | "meter" | "total" | "dueAt" | "status">;

function limitStatus(total: number, dueAt: number, length: number): Limit["status"] {
  if (total >= dueAt) return "overdue";
  return dueAt - total <= length * DUE_SHARE ? "due" : "ok";
}

export function limitsOfUnit({ chain, plan }: ExaminedUnit): readonly Limit[] {
  return meterStatuses(chain, plan).flatMap(({ meter, total, serviceDueAt, lifeLimit }) => {
    const interval = plan?.meters.find((it) => it.meter === meter)?.serviceInterval;
    const limitOf = (limit: Limit["limit"], dueAt: number | undefined, length = 0): readonly Limit[] => {
      if (dueAt === undefined) return [];
      return [{ limit, meter, total, dueAt, status: limitStatus(total, dueAt, length) }];
    };
    return [...limitOf("service", serviceDueAt, interval), ...limitOf("life", lifeLimit, lifeLimit)];
  });
}

/** Whether the unit's own life is unknown, whatever is inside it. */
export function hasUnknownLife({ chain, plan }: ExaminedUnit): boolean {
  const allowed = plan?.unmeteredMax ?? 0n;
  return (
    plan?.meters.some(({ meter }) => BigInt(meterStateOf(chain, meter).unmetered) * SECOND > allowed) ?? false
  );
}

interface Rate {
  /** The time of the last reading, and the usage per millisecond before it. */
  readonly at: number;
  readonly perMs: number;
}

/** Uses the readings of the last 30 days and the one before them, but none from before a binding or correction. */
async function recentRate(sql: Sql, unit: string, meter: Meter): Promise<Rate | undefined> {
  const rows = await sql.query(
    `SELECT time, total, source FROM meter_readings WHERE unit = ? AND meter = ?
      ORDER BY height DESC, position DESC LIMIT ?`,
    [unit, meter, RECENT_READINGS_MAX],
  );
  const [last] = rows;
  if (last === undefined) return undefined;
  const at = numberIn(last, "time");
  const first =
    rows.find((it) => textIn(it, "source") !== "reading" || numberIn(it, "time") <= at - RECENT_MS) ??
    rows.at(-1) ??
    last;
  const usage = numberIn(last, "total") - numberIn(first, "total");
  const elapsed = at - numberIn(first, "time");
  return usage > 0 && elapsed > 0 ? { at, perMs: usage / elapsed } : undefined;
}

/** The unit and its ancestors, in the order of its usage chain. */
function lineOf(state: StateView, id: Id<"unit">): readonly Id<"unit">[] {
  const parent = state.get(units, id)?.parent;
  return parent === undefined ? [id] : [id, ...lineOf(state, parent)];
}

const URGENCY = ["overdue", "due", "ok"];

function byUrgency(a: MaintenanceItem, b: MaintenanceItem): number {
  const first = a.forecast ?? Nanos.max;
  const second = b.forecast ?? Nanos.max;
  return URGENCY.indexOf(a.status) - URGENCY.indexOf(b.status) || Number(first - second);
}

async function describeMaintenance(
  sql: Sql,
  state: StateView,
  { found, isComplete }: Examination,
): Promise<Maintenance> {
  // The state is read before the first query, so that all items are from one block.
  const pending = found.flatMap((unit) => {
    const line = lineOf(state, unit.id);
    const top = line.at(-1) ?? unit.id;
    const assembly =
      line.length > 1 ? { unit: top, serial: must(state.get(units, top), "an assembly").serial } : undefined;
    return limitsOfUnit(unit).map((limit) => ({
      item: { unit: unit.id, serial: unit.record.serial, assembly, ...limit },
      source: line[unit.chain.findIndex((it) => hasOwnMeter(it, limit.meter))],
    }));
  });

  const rates = new Map<string, Rate | undefined>();
  const items: MaintenanceItem[] = [];
  let hasAllRates = true;
  for (const { item, source } of pending) {
    const device = source && item.status !== "overdue" ? idToText("unit", source) : undefined;
    const key = `${device} ${item.meter}`;
    if (device !== undefined && !rates.has(key)) {
      if (rates.size < RATES_MAX) rates.set(key, await recentRate(sql, device, item.meter));
      else hasAllRates = false;
    }
    items.push({ ...item, forecast: forecastOf(item, rates.get(key)) });
  }

  const shown = items.sort(byUrgency).slice(0, MAINTENANCE_ITEMS_MAX);
  return { items: shown, isComplete: isComplete && hasAllRates && shown.length === items.length };
}

function forecastOf({ total, dueAt }: Limit, rate: Rate | undefined): Nanos | undefined {
  if (rate === undefined) return undefined;
  const ms = (dueAt - total) / rate.perMs;
  return ms > FORECAST_MS_MAX ? undefined : Nanos.of(BigInt(rate.at + Math.round(ms)) * MILLISECOND);
}

export function findUnitMaintenance(
  sql: Sql,
  state: StateView,
  unit: Id<"unit">,
  includes?: PartFilter,
): Promise<Maintenance> {
  return describeMaintenance(sql, state, examine(state, [unit], includes));
}

export async function findFleetMaintenance(
  sql: Sql,
  state: StateView,
  owner: Id<"acct">,
): Promise<Maintenance> {
  const fleet = await examineFleet(sql, state, owner);
  return await describeMaintenance(sql, state, fleet);
}
