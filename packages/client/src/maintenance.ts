/** The service and life limits that units are approaching. The forecast has no proof. */
import { boolean, type Id, idToText, list, Nanos, optional, tuple, type ValueOf } from "@touchmark/core";
import { choice, countSchema, type MeterValues, meterSchema, serialText, unitId } from "@touchmark/state";
import type { Api, CallOptions } from "./http.ts";

export const MAINTENANCE_ITEMS_MAX = 500;

const maintenanceItem = tuple({
  unit: unitId,
  serial: serialText,
  /** The top-level assembly, if the unit is a part. */
  assembly: optional(tuple({ unit: unitId, serial: serialText })),
  limit: choice(["service", "life"]),
  meter: meterSchema,
  total: countSchema,
  /** The total at which the limit is reached. */
  dueAt: countSchema,
  status: choice(["ok", "due", "overdue"]),
  /** When the limit will be reached. Absent if it has been, or if there is no recent usage. */
  forecast: optional(Nanos.schema),
});
export type MaintenanceItem = ValueOf<typeof maintenanceItem>;

export const maintenanceResponse = tuple({
  items: list(maintenanceItem, 0, MAINTENANCE_ITEMS_MAX),
  /** False if a limit left out units or items. */
  isComplete: boolean,
});
export type Maintenance = ValueOf<typeof maintenanceResponse>;

/** The limits of a unit and its parts, or of every unit that a participant owns. The most urgent come first. */
export function readMaintenance(
  api: Api,
  subject: { readonly unit: Id<"unit"> } | { readonly owner: Id<"acct"> },
  { signal }: CallOptions = {},
): Promise<Maintenance> {
  const request =
    "unit" in subject
      ? { path: `/v1/units/${idToText("unit", subject.unit)}/maintenance` }
      : { path: "/v1/maintenance", query: { owner: idToText("acct", subject.owner) } };
  return api.json(maintenanceResponse, { ...request, signal });
}

/** For example "4,600 hours, 310 cycles". */
export function formatTotals(totals: MeterValues): string {
  return totals.map(({ meter, value }) => `${value.toLocaleString("en-GB")} ${meter}`).join(", ");
}
