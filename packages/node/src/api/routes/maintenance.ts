/** The routes that say when units need service. */
import { maintenanceResponse } from "@touchmark/client";
import { publicUnits, units } from "@touchmark/state";
import { idParameter } from "../parameters.ts";
import { Problem } from "../problems.ts";
import { json, type Route, reply, route, visibilityOf } from "../router.ts";
import { currentIndex, INDEX_PROBLEMS } from "../search/index-access.ts";
import { findFleetMaintenance, findUnitMaintenance } from "../search/maintenance.ts";

const responses = { 200: json("The limits, most urgent first.", maintenanceResponse) };

export const MAINTENANCE_ROUTES: readonly Route[] = [
  route({
    method: "GET",
    path: "/v1/units/{id}/maintenance",
    visibility: "public",
    description:
      "Lists the service intervals and life limits of a unit and its parts, whether each is due or overdue, and the date that recent usage forecasts.",
    parameters: { id: idParameter("unit") },
    responses,
    problems: ["RECORD_NOT_FOUND", ...INDEX_PROBLEMS],
    async handle(service, { path: { id } }) {
      if (service.chain.view.get(publicUnits, id) === undefined) throw new Problem("RECORD_NOT_FOUND");
      return reply(
        maintenanceResponse,
        await findUnitMaintenance(await currentIndex(service), service.chain.view, id),
      );
    },
  }),
  route({
    method: "GET",
    path: "/v1/maintenance",
    visibility: visibilityOf(units),
    description:
      "Lists the service intervals and life limits of all units that a participant owns, with their parts.",
    query: { owner: idParameter("acct") },
    responses,
    problems: INDEX_PROBLEMS,
    async handle(service, { query: { owner }, viewer }) {
      // Who owns a unit is private.
      if (!viewer.seesEverything && !viewer.is(owner)) throw viewer.denial();
      return reply(
        maintenanceResponse,
        await findFleetMaintenance(await currentIndex(service), service.chain.view, owner),
      );
    },
  }),
];
