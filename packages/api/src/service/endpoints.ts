/** The service intervals and life limits that units are approaching. */

import { boolean, list, Nanos, optional, tuple, type ValueOf } from "@touchmark/core";
import { choice, countSchema, meterSchema, serialText, unitId, units } from "@touchmark/state";
import { get, jsonResponse, visibilityOf } from "../declaration/endpoint.ts";
import { INDEX_PROBLEMS } from "../declaration/pages.ts";
import { idParameter } from "../declaration/parameters.ts";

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

const maintenanceResponse = tuple({
  items: list(maintenanceItem, 0, MAINTENANCE_ITEMS_MAX),
  /** False if a limit left out units or items. */
  isComplete: boolean,
});
export type Maintenance = ValueOf<typeof maintenanceResponse>;

export const getUnitMaintenance = get("/v1/units/{id}/maintenance", {
  visibility: "filtered",
  description:
    "Lists the service intervals and life limits of a unit and its parts, whether each is due or overdue, and the date that recent usage forecasts. Only the unit's holders get its assembly and its hidden parts.",
  parameters: { id: idParameter("unit") },
  response: jsonResponse("The limits, most urgent first.", maintenanceResponse),
  problems: ["RECORD_NOT_FOUND", ...INDEX_PROBLEMS],
});

export const getFleetMaintenance = get("/v1/maintenance", {
  visibility: visibilityOf(units),
  description:
    "Lists the service intervals and life limits of all units that a participant owns, with their parts.",
  query: { owner: idParameter("acct") },
  response: jsonResponse("The limits, most urgent first.", maintenanceResponse),
  problems: INDEX_PROBLEMS,
});
