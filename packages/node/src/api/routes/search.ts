/** The routes that query the index. */
import {
  custodyOutlook,
  DESIGN_SORTS,
  designsFound,
  inboxResponse,
  lotTrace,
  makerMatches,
  makersFound,
  NAME_CHARACTERS_MAX,
  namesResponse,
  SEARCH_PAGE_MAX,
} from "@touchmark/client";
import { Amount, type Id, idToText, must, Nanos } from "@touchmark/core";
import { BPS, jobs, lots, machines, orders, publicUnits, rfqs, units } from "@touchmark/state";
import { indexedEntities } from "../../indexer/ids.ts";
import { collectInbox } from "../inbox/collect.ts";
import {
  choiceParameter,
  idParameter,
  integerParameter,
  optionalId,
  requiredText,
  textParameter,
} from "../parameters.ts";
import { Problem } from "../problems.ts";
import { json, type Route, reply, route, visibilityOf } from "../router.ts";
import { countCustody } from "../search/custody.ts";
import { DESIGN_CURSOR, findDesigns } from "../search/designs.ts";
import { currentIndex, INDEX_PROBLEMS } from "../search/index-access.ts";
import { derivedLots, unitsOfLot } from "../search/lot-trace.ts";
import { findMakers, type Present } from "../search/makers.ts";
import { findNames } from "../search/names.ts";
import { findMatches } from "../search/rfq-matches.ts";
import type { Service } from "../service.ts";

const KINDS = [...indexedEntities().keys()];
const TEXT = new RegExp(`^[\\s\\S]{1,${NAME_CHARACTERS_MAX}}$`);

const AFTER = "The `next` value of the previous page.";

const limit = integerParameter(`Maximum number of items to return, from 1 to ${SEARCH_PAGE_MAX}.`, {
  min: 1,
  max: SEARCH_PAGE_MAX,
  defaultValue: 20,
});
const makerPage = {
  after: integerParameter(AFTER, { min: 0, max: Number.MAX_SAFE_INTEGER, defaultValue: 0 }),
  limit,
};

function countParameter(description: string, max = Number.MAX_SAFE_INTEGER) {
  return integerParameter(description, { min: 0, max, defaultValue: undefined });
}

function presentOf({ chain, finality }: Service): Present {
  return { state: chain.view, now: finality.horizon ?? Nanos.min };
}

export const SEARCH_ROUTES: readonly Route[] = [
  route({
    method: "GET",
    path: "/v1/names",
    visibility: "filtered",
    description:
      "Finds up to 50 records by id prefix or by exact name, ignoring case, newest first. A name is a participant's name, a serial number, a standard's code, a material, or the title of a record's design.",
    query: {
      kind: requiredText(
        `The prefix of the ids: ${KINDS.join(", ")}.`,
        new RegExp(`^(?:${KINDS.join("|")})$`),
      ),
      q: requiredText("A name or an id prefix, of at most 256 characters.", TEXT),
      party: optionalId(
        "acct",
        "If more than 50 records match, prefer this participant's. Defaults to the caller.",
      ),
    },
    responses: { 200: json("The matching records.", namesResponse) },
    problems: INDEX_PROBLEMS,
    async handle(service, { query: { kind, q, party }, viewer }) {
      const entity = must(indexedEntities().get(kind), "an indexed kind");
      // Preferring another participant's records would show which records name it.
      const query = { entity, text: q, party: viewer.seesEverything ? party : undefined };
      return reply(
        namesResponse,
        await findNames(await currentIndex(service), service.chain.view, viewer, query),
      );
    },
  }),
  route({
    method: "GET",
    path: "/v1/inbox",
    visibility: visibilityOf(orders),
    description:
      "Lists what waits for a participant, by deadline. In members mode, a participant can read only its own inbox.",
    query: { participant: idParameter("acct") },
    responses: { 200: json("The participant's tasks.", inboxResponse) },
    problems: INDEX_PROBLEMS,
    async handle(service, { query: { participant }, viewer }) {
      if (!viewer.seesEverything && !viewer.is(participant)) throw viewer.denial();
      return reply(
        inboxResponse,
        await collectInbox(await currentIndex(service), presentOf(service), participant),
      );
    },
  }),
  route({
    method: "GET",
    path: "/v1/custody",
    visibility: "members",
    description:
      "Counts the encrypted files that would have too few key shares among the validators if one validator left.",
    query: { without: idParameter("acct") },
    responses: { 200: json("The numbers of files.", custodyOutlook) },
    problems: INDEX_PROBLEMS,
    handle: async (service, { query: { without } }) =>
      reply(custodyOutlook, await countCustody(await currentIndex(service), service.chain.view, without)),
  }),
  route({
    method: "GET",
    path: "/v1/search/designs",
    visibility: "public",
    description:
      "Searches the designs that can be ordered. Each result is a design's newest available version.",
    query: {
      q: textParameter("Words that must all occur in the title, description, tags or designer's name.", TEXT),
      tags: textParameter("Comma-separated tags that a design must all have.", TEXT),
      designer: optionalId("acct", "The design's owner."),
      policy: textParameter(
        "The licensing policy: open, licensed or private.",
        /^(?:open|licensed|private)$/,
      ),
      licence: textParameter("The name of the licence, such as CC-BY-4.0.", TEXT),
      format: textParameter("The file format, such as stl.", TEXT),
      currency: textParameter("The currency of the price.", /^[A-Z0-9.-]{1,12}$/),
      maxPrice: countParameter("The highest price per unit, in minor units of `currency`.", Amount.max),
      sort: choiceParameter(
        "The order. relevance puts the exact title first, then titles with every word, and is newest first otherwise. Prices are grouped by currency.",
        DESIGN_SORTS,
        "relevance",
      ),
      after: textParameter(AFTER, DESIGN_CURSOR),
      limit,
    },
    responses: { 200: json("A page of results.", designsFound) },
    problems: INDEX_PROBLEMS,
    handle: async (service, { query }) =>
      reply(designsFound, await findDesigns(await currentIndex(service), query)),
  }),
  route({
    method: "GET",
    path: "/v1/search/makers",
    visibility: visibilityOf(machines),
    description:
      "Searches verified makers with an active machine, by most completed orders. More pages may follow a short one.",
    query: {
      process: textParameter("A process, such as fdm. It matches the machine tag process:fdm.", TEXT),
      material: textParameter("A material, such as PLA. It matches the machine tag material:PLA.", TEXT),
      region: textParameter(
        "The machine's region: EU, a country such as DE, or a subdivision such as DE-BY.",
        TEXT,
      ),
      standard: optionalId(
        "stnd",
        "The maker has an active programme, or the machine a valid certificate, under it.",
      ),
      minCompleted: countParameter("The minimum number of buyers with a completed order."),
      maxDisputedBps: countParameter("The highest dispute rate, in basis points.", BPS),
      ...makerPage,
    },
    responses: { 200: json("A page of results.", makersFound) },
    problems: INDEX_PROBLEMS,
    handle: async (service, { query }) =>
      reply(makersFound, await findMakers(await currentIndex(service), presentOf(service), query)),
  }),
  route({
    method: "GET",
    path: "/v1/rfqs/{id}/makers",
    visibility: visibilityOf(rfqs),
    description:
      "Lists the makers that meet an RFQ's criteria, by most completed orders, with reasons. It says nothing about bids. More pages may follow a short one.",
    parameters: { id: idParameter("rfq") },
    query: {
      include: choiceParameter(
        "Use all to add the makers that miss a criterion.",
        ["eligible", "all"],
        "eligible",
      ),
      maker: optionalId("acct", "Examine only this maker."),
      ...makerPage,
    },
    responses: { 200: json("A page of results.", makerMatches) },
    problems: ["RECORD_NOT_FOUND", ...INDEX_PROBLEMS],
    async handle(service, { path: { id }, query, viewer }) {
      const rfq = service.chain.view.get(rfqs, id);
      if (rfq === undefined || !viewer.canSeeEntry(rfqs, id, rfq)) throw new Problem("RECORD_NOT_FOUND");
      return reply(
        makerMatches,
        await findMatches(await currentIndex(service), presentOf(service), rfq, query),
      );
    },
  }),
  route({
    method: "GET",
    path: "/v1/lots/{id}/trace",
    visibility: visibilityOf(lots),
    description:
      "Follows a lot through splits and merges, and lists the public records of the units that may contain its material. In members mode, it lists the lots that the caller may read, and the units whose record or job it may read.",
    parameters: { id: idParameter("lot") },
    query: { after: optionalId("unit", AFTER), limit },
    responses: { 200: json("A page of results.", lotTrace) },
    problems: INDEX_PROBLEMS,
    async handle(service, { path: { id }, query, viewer }) {
      const sql = await currentIndex(service);
      const { view } = service.chain;
      const isVisibleLot = (lot: Id<"lot">) => viewer.canSeeEntry(lots, lot, view.get(lots, lot));
      const { items, last } = await unitsOfLot(sql, id, query, (unit) => {
        const record = view.get(publicUnits, unit);
        if (record === undefined) return undefined;
        // A maker loses access to a unit with the sale, but must still be able to recall it.
        const isVisible =
          viewer.seesEverything ||
          viewer.canSeeEntry(jobs, record.job, view.get(jobs, record.job)) ||
          viewer.canSeeEntry(units, unit, view.get(units, unit));
        return isVisible ? { id: unit, record } : undefined;
      });
      const derived = query.after === undefined ? await derivedLots(sql, id, isVisibleLot) : [];
      return reply(lotTrace, { lots: derived, items, next: last && idToText("unit", last) });
    },
  }),
];
