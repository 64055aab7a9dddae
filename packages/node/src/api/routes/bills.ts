/** Bills of materials, the assemblies that use a part, and the sub-orders of an order. */
import { assembliesResponse, billResponse, subOrdersResponse } from "@touchmark/client";
import { idToText } from "@touchmark/core";
import { bills, designVersions, orders, subOrders } from "@touchmark/state";
import { numberIn, textIn } from "../../indexer/database.ts";
import { storedId } from "../../indexer/ids.ts";
import { idParameter, optionalId } from "../parameters.ts";
import { Problem } from "../problems.ts";
import { json, type Route, reply, route, visibilityOf } from "../router.ts";
import { currentIndex, INDEX_PROBLEMS } from "../search/index-access.ts";
import { pageQuery } from "../state-queries.ts";

export const BILL_ROUTES: readonly Route[] = [
  route({
    method: "GET",
    path: "/v1/versions/{id}/bill",
    visibility: visibilityOf(bills),
    description:
      "Lists the parts that are installed in each unit of a version. Bought-in parts are among the version's materials.",
    parameters: { id: idParameter("vers") },
    responses: { 200: json("The lines of the bill of materials, if there is one.", billResponse) },
    problems: ["RECORD_NOT_FOUND"],
    handle({ chain: { view } }, { path: { id } }) {
      if (view.get(designVersions, id) === undefined) throw new Problem("RECORD_NOT_FOUND");
      return reply(billResponse, { items: view.get(bills, id)?.lines ?? [] });
    },
  }),
  route({
    method: "GET",
    path: "/v1/versions/{id}/assemblies",
    visibility: visibilityOf(bills),
    description: "Lists the versions whose bill of materials names this version as a direct part.",
    parameters: { id: idParameter("vers") },
    query: { after: optionalId("vers", "The `next` value of the previous page."), limit: pageQuery.limit },
    responses: { 200: json("A page of results.", assembliesResponse) },
    problems: INDEX_PROBLEMS,
    async handle(service, { path: { id }, query: { after, limit } }) {
      const sql = await currentIndex(service);
      const rows = await sql.query(
        "SELECT assembly, qty FROM bill_lines WHERE part = ? AND assembly > ? ORDER BY assembly LIMIT ?",
        [idToText("vers", id), after === undefined ? "" : idToText("vers", after), limit + 1],
      );
      const items = rows
        .slice(0, limit)
        .map((it) => ({ version: storedId("vers", textIn(it, "assembly")), qty: numberIn(it, "qty") }));
      const last = rows.length > limit ? items.at(-1) : undefined;
      return reply(assembliesResponse, { items, next: last && idToText("vers", last.version) });
    },
  }),
  route({
    method: "GET",
    path: "/v1/orders/{id}/sub-orders",
    visibility: visibilityOf(orders),
    description: "Lists the RFQs and orders with which an order's maker buys its parts, oldest first.",
    parameters: { id: idParameter("ordr") },
    responses: { 200: json("The sub-orders.", subOrdersResponse) },
    problems: ["RECORD_NOT_FOUND"],
    handle({ chain: { view } }, { path: { id }, viewer }) {
      const order = view.get(orders, id);
      if (order === undefined || !viewer.canSeeEntry(orders, id, order))
        throw new Problem("RECORD_NOT_FOUND");
      return reply(subOrdersResponse, { items: view.get(subOrders, id) ?? [] });
    },
  }),
];
