import type { Id } from "@touchmark/core";
import {
  accreditations,
  bids,
  certificates,
  designs,
  designVersions,
  jobs,
  type Keyspace,
  kits,
  licences,
  lots,
  machines,
  offers,
  orders,
  programmes,
  rfqs,
  seals,
  standards,
  units,
} from "@touchmark/state";
import type { LinkedKind } from "../../execution/links.ts";
import { idParameter, textParameter } from "../parameters.ts";
import { Problem } from "../problems.ts";
import { AS_OF_PROBLEMS, asOf, recordAt } from "../records.ts";
import { answer, json, type Route, route } from "../route.ts";
import { pageOf, recordOf } from "../schemas.ts";
import { entityPage } from "../thing-pages.ts";
import { limit } from "./blocks.ts";

const query = {
  of: textParameter(
    "an id of any kind: only what an event has named together with it",
    /^[a-z]{3,5}1[02-9ac-hj-np-z]{6,80}$/,
  ),
  status: textParameter("only those with this status", /^[A-Z]{1,16}$/),
  after: textParameter("the `next` of the page before", /^(?:[0-9a-f]{2}){1,256}$/),
  limit,
} as const;

/** N-48: one of them, and all of them. */
function routesOf<Kind extends LinkedKind, V>(
  kind: Kind,
  space: Keyspace<Id<Kind>, V>,
  { path, one, many }: { readonly path: string; readonly one: string; readonly many: string },
): readonly Route[] {
  const item = recordOf(space);
  const page = pageOf(item);
  return [
    route({
      method: "GET",
      path: `/v1/${path}`,
      about: `${many}, by their ids; all, or those that have to do with somebody or something.`,
      parameters: {},
      query,
      answers: { 200: json("a page", page) },
      problems: [],
      async handle({ chain }, { query: ask }) {
        return answer(page, await entityPage(chain, { kind, space }, ask));
      },
    }),
    route({
      method: "GET",
      path: `/v1/${path}/{id}`,
      about: `${one}, as it is now, or as it was.`,
      parameters: { id: idParameter(kind) },
      query: asOf,
      answers: { 200: json("the record", item) },
      problems: ["RECORD_UNKNOWN", ...AS_OF_PROBLEMS],
      async handle({ chain }, { path: { id }, query: when }) {
        const record = await recordAt(chain, space, id, when);
        if (record === undefined) throw new Problem("RECORD_UNKNOWN");
        return answer(item, { id, record });
      },
    }),
  ];
}

export const ENTITY_ROUTES: readonly Route[] = [
  ...routesOf("dsgn", designs, { path: "designs", one: "A design", many: "Designs" }),
  ...routesOf("vers", designVersions, { path: "versions", one: "A version", many: "Versions of designs" }),
  ...routesOf("kit", kits, { path: "kits", one: "A kit", many: "Kits" }),
  ...routesOf("licn", licences, { path: "licences", one: "A licence", many: "Licences" }),
  ...routesOf("offr", offers, { path: "offers", one: "An offer", many: "Makers' offers" }),
  ...routesOf("ordr", orders, { path: "orders", one: "An order", many: "Orders" }),
  ...routesOf("rfq", rfqs, { path: "rfqs", one: "A request for quotes", many: "Requests for quotes" }),
  ...routesOf("bid", bids, { path: "bids", one: "A bid", many: "Bids" }),
  ...routesOf("job", jobs, { path: "jobs", one: "A job", many: "Jobs" }),
  ...routesOf("unit", units, { path: "units", one: "A unit", many: "Units" }),
  ...routesOf("seal", seals, { path: "seals", one: "A seal", many: "Seals" }),
  ...routesOf("lot", lots, { path: "lots", one: "A lot", many: "Lots of material" }),
  ...routesOf("mach", machines, { path: "machines", one: "A machine", many: "Machines" }),
  ...routesOf("stnd", standards, { path: "standards", one: "A standard", many: "Standards" }),
  ...routesOf("accr", accreditations, {
    path: "accreditations",
    one: "An accreditation",
    many: "Accreditations",
  }),
  ...routesOf("prog", programmes, { path: "programmes", one: "A programme", many: "Programmes" }),
  ...routesOf("cert", certificates, { path: "certificates", one: "A certificate", many: "Certificates" }),
];
