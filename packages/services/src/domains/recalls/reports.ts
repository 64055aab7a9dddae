/**
 * The reports with which a company acts on a recall: its affected lots and units, the customers that received them, the
 * requests for refunds, and the progress. The diversion report, at the end, is independent of recalls. It lists the
 * times that a company's units were seen outside their intended market.
 *
 * These queries do not work out what a recall affects. The ledger does that, by spreading the recall from record to
 * record and putting a mark on each. While it is still spreading, a report can be incomplete. `mark-rows.ts` copies the
 * marks into `recall_marks`, where:
 * - subject is the marked lot or unit.
 * - party is a company that may list it: a lot's owner, or a unit's maker, owner or custodian. Each has its own row.
 *   One more row, for `EVERY_PARTY`, serves the viewers that see everything.
 * - outcome is the subject's remedy or else its status. It is `IN_PART` for an assembly that only contains a recalled
 *   part, which does not count towards the progress.
 *
 * A withdrawal removes the marks, so the lots of a withdrawn recall come from `withdrawals.ts` instead.
 *
 * What must stay true:
 * - A page of marks starts from the rows of the viewer's companies, or from their own sales. Filtering all marks
 *   instead would reveal, through cursors and short pages, how much other companies hold.
 * - Being listed does not make a record readable. A maker still finds a unit that it has sold, but the present holders
 *   and assemblies appear only if the viewer may read them.
 * - The overall rate counts every party's units. It is only for the issuer and the viewers that see everything, and it
 *   is rounded down so that it does not reveal the number of units.
 */
import {
  type Diversion,
  LOCATION_SOURCES,
  type Page,
  type RecalledSale,
  type RecalledUnit,
  type RecallProgress,
  type TracedLot,
} from "@touchmark/api";
import { equalBytes, type Id, idToText, MILLISECOND, must, Nanos } from "@touchmark/core";
import {
  holdersOf,
  isGoingBack,
  lots,
  quantityOutside,
  recalls,
  receiptAdjustments,
  refundRequests,
  remedies,
  type StateView,
  shipments,
  type Unit,
  units,
} from "@touchmark/state";
import { categoryOf, numberOf } from "../../indexer/compact-rows.ts";
import {
  bindNamed,
  numberIn,
  queryEach,
  queryNamed,
  type Row,
  type Sql,
  textIn,
  unionOf,
} from "../../indexer/database.ts";
import { accountText, storedId } from "../../indexer/ids.ts";
import { toMilliseconds } from "../../indexer/row-rule.ts";
import { describeLots, type Reader, scopeOf, withCustomers } from "../../indexer/trading-partners.ts";
import { findUnaccounted } from "../../indexer/unaccounted.ts";
import type { UnitRange } from "../../indexer/unit-pages.ts";
import { outsideDeliveryOf } from "../production/batch-totals.ts";
import { countriesOf } from "../trade/makers.ts";
import { EVERY_PARTY, IN_PART } from "./mark-rows.ts";
import { releasableLots } from "./withdrawals.ts";

/** The rows that one query returns. A page of diversions can therefore be short and still have a `next`. */
const CANDIDATES_MAX = 1_000;
/** The locations of all participants that one page of diversions examines. */
const LOCATIONS_EXAMINED_MAX = 50_000;
/** The units that one page of a recall's progress counts. */
const COUNTED_MAX = 10_000;

const MARKED = `SELECT subject, outcome FROM recall_marks
  WHERE party = :party AND recall = :recall AND subject > :after AND subject < :before ORDER BY subject LIMIT :limit`;

const SOLD = `SELECT DISTINCT t.record AS subject, m.outcome FROM transfers t CROSS JOIN recall_marks m
  WHERE t.seller = :party AND m.subject = t.record AND m.recall = :recall AND m.party = '${EVERY_PARTY}'
  AND t.record > :after AND t.record < :before ORDER BY t.record LIMIT :limit`;

function lotQueries(state: StateView, recall: Id<"rcll">, parties: readonly string[]): readonly string[] {
  if (state.get(recalls, recall)?.status !== "WITHDRAWN") return [MARKED, SOLD];
  return [releasableLots(parties.includes(EVERY_PARTY) ? "c.party <> :party" : "c.party = :party")];
}

/** The records of one kind that the viewer made or holds, and the lots that it has sold. */
async function markedPage(
  { sql, state, viewer }: Reader,
  recall: Id<"rcll">,
  kind: "lot" | "unit",
  { after, limit }: UnitRange,
  parties = scopeOf(viewer, kind === "lot" ? lots : units) ?? [EVERY_PARTY],
): Promise<Page<Row>> {
  if (parties.length === 0) return { items: [], next: undefined };

  const range = {
    recall: idToText("rcll", recall),
    after: after?.startsWith(kind) ? after : kind,
    before: `${kind}2`,
    limit: limit + 1,
  };
  const selects = kind === "lot" ? lotQueries(state, recall, parties) : [MARKED];
  const union = unionOf(parties.flatMap((party) => selects.map((it) => bindNamed(it, { party, ...range }))));
  const rows = await queryNamed(sql, ":union ORDER BY subject LIMIT :limit", { union, limit: limit + 1 });

  const last = rows.length > limit ? rows[limit - 1] : undefined;
  return { items: rows.slice(0, limit), next: last && textIn(last, "subject") };
}

export async function findRecalledLots(
  reader: Reader,
  recall: Id<"rcll">,
  range: UnitRange,
): Promise<Page<TracedLot>> {
  const { items, next } = await markedPage(reader, recall, "lot", range);
  const ids = items.map((it) => textIn(it, "subject"));
  const described = await describeLots(reader, ids);

  const readable = described.filter((it) => it.left !== undefined).map((it) => it.id);
  const missing = await findUnaccounted(reader, readable);
  return {
    items: described.map((it) => ({ ...it, unaccounted: missing.get(idToText("lot", it.id))?.unaccounted })),
    next,
  };
}

const SHIPPED = "SELECT source, target, company FROM flows WHERE source IN (?) AND kind = 'shipped'";
const REVERSED = "SELECT target, quantity FROM flows WHERE target IN (?) AND kind = 'despatchReversed'";

/** RT-2: undefined if the lot went back to its supplier. */
function saleToMember(state: StateView, id: Id<"ship">, lot: Id<"lot">) {
  const shipment = must(state.get(shipments, id), "an indexed shipment");
  if (isGoingBack(shipment)) return undefined;
  const at = shipment.items.findIndex(({ receipt }) => receipt?.lot && equalBytes(receipt.lot, lot));
  const { accepted } = must(shipment.items[at]?.receipt, "the lot's receipt");
  const { return: returned = 0, lower = 0 } = state.get(receiptAdjustments, id)?.items[at] ?? {};
  const holder = { customer: shipment.receiver, outsideCustomer: undefined, isAtSubcontractor: false };
  return { ...holder, sent: accepted - lower, returned };
}

/** OP-6: goods that were offered to a member count for that member, once it has received them. */
function saleOutside(state: StateView, seller: Id<"acct">, lot: Id<"lot">, reversals: readonly Row[] = []) {
  const delivery = outsideDeliveryOf(state, seller, lot);
  if (delivery === undefined) return undefined;
  const { partner, item, isSubcontract } = delivery;
  const holder = { customer: undefined, outsideCustomer: partner, isAtSubcontractor: isSubcontract };
  if (isSubcontract) return { ...holder, sent: quantityOutside(item), returned: 0 };
  const reversed = reversals.reduce((sum, it) => sum + numberIn(it, "quantity"), 0);
  return { ...holder, sent: item.quantity - item.offered - reversed, returned: item.returned - reversed };
}

/** Each despatch splits off a lot, so a lot has at most one sale. */
export async function findRecalledSales(
  reader: Reader,
  recall: Id<"rcll">,
  seller: Id<"acct">,
  range: UnitRange,
): Promise<Page<RecalledSale>> {
  const { sql, state } = reader;
  const company = accountText(seller);
  const page = await markedPage(reader, recall, "lot", range, [company]);
  const texts = page.items.map((it) => textIn(it, "subject"));

  const shipped = (await queryEach(sql, SHIPPED, texts)).filter((it) => it["company"] === company);
  const shipmentOf = new Map(
    shipped.map((it) => [textIn(it, "source"), storedId("ship", textIn(it, "target"))]),
  );
  const reversals = Map.groupBy(await queryEach(sql, REVERSED, texts), (it) => textIn(it, "target"));

  const items = texts.flatMap((text) => {
    const id = storedId("lot", text);
    const shipment = shipmentOf.get(text);
    const sale = shipment
      ? saleToMember(state, shipment, id)
      : saleOutside(state, seller, id, reversals.get(text));
    const { class: material, version, unit } = must(state.get(lots, id), "an indexed lot");
    return sale && sale.sent > 0 ? [{ ...sale, material, version, unit }] : [];
  });
  return { items, next: page.next };
}

function assembliesOf(reader: Reader, { parent }: Unit): RecalledUnit["assemblies"] {
  const assembly = parent && reader.state.get(units, parent);
  return parent && assembly && reader.viewer.canSeeEntry(units, parent, assembly)
    ? [{ id: parent, serial: assembly.serial }, ...assembliesOf(reader, assembly)]
    : [];
}

export async function findRecalledUnits(
  reader: Reader,
  recall: Id<"rcll">,
  range: UnitRange,
): Promise<Page<RecalledUnit>> {
  const { state, viewer } = reader;
  const page = await markedPage(reader, recall, "unit", range);
  const found = page.items.map((row) => {
    const id = storedId("unit", textIn(row, "subject"));
    return {
      id,
      record: must(state.get(units, id), "an indexed unit"),
      isInPart: row["outcome"] === IN_PART,
    };
  });
  const items = (await withCustomers(reader, found)).map(({ record, ...unit }) => {
    const isReadable = viewer.canSeeEntry(units, unit.id, record);
    const holders = isReadable ? holdersOf(state, record) : { owner: undefined, custodian: undefined };
    const remedy = state.get(remedies, { recall, unit: unit.id })?.kind;
    const { serial, status } = record;
    return { ...unit, serial, status, assemblies: assembliesOf(reader, record), ...holders, remedy };
  });
  return { items, next: page.next };
}

const REQUESTED = `SELECT unit FROM remedy_steps
  WHERE party = :issuer AND step = 'request' AND recall = :recall AND unit > :after AND deadline >= :now
  ORDER BY unit LIMIT :limit`;

export async function findRefundRequests(
  { sql, state, viewer }: Reader,
  recall: Id<"rcll">,
  { after = "", limit }: UnitRange,
  now: Nanos,
): Promise<Page<Id<"unit">>> {
  const issuer = accountText(must(state.get(recalls, recall), "a recall").issuer);
  if (scopeOf(viewer, refundRequests)?.includes(issuer) === false) return { items: [], next: undefined };
  const rows = await queryNamed(sql, REQUESTED, {
    issuer,
    recall: idToText("rcll", recall),
    after,
    now: toMilliseconds(now),
    limit: limit + 1,
  });
  const ids = rows.slice(0, limit).map((it) => textIn(it, "unit"));
  return { items: ids.map((it) => storedId("unit", it)), next: rows.length > limit ? ids.at(-1) : undefined };
}

/** RC-16: an exact rate would reveal how many records the other companies have. */
const RATE_STEP = 10;
const OUT_OF_SERVICE = ["SCRAPPED", "RETIRED"];
const COMPLETED = ["repair", "replacement", "refund", ...OUT_OF_SERVICE];

/** A rate of only some of the units would mislead, so there is none while the recall spreads, or above the limit. */
async function overallRate({ sql, state, viewer }: Reader, recall: Id<"rcll">): Promise<number | undefined> {
  const scope = scopeOf(viewer, lots);
  const record = state.get(recalls, recall);
  if (record?.isSpreading) return undefined;
  if (scope !== undefined && !(record && scope.includes(accountText(record.issuer)))) return undefined;

  // "unit2" ends the range of the ids that start with "unit1".
  const rows = await queryNamed(sql, MARKED, {
    party: EVERY_PARTY,
    recall: idToText("rcll", recall),
    after: "unit",
    before: "unit2",
    limit: COUNTED_MAX + 1,
  });
  const outcomes = rows.map((it) => textIn(it, "outcome")).filter((it) => it !== IN_PART);
  if (rows.length > COUNTED_MAX || outcomes.length === 0) return undefined;

  const percent = (100 * outcomes.filter((it) => COMPLETED.includes(it)).length) / outcomes.length;
  return RATE_STEP * Math.floor(percent / RATE_STEP);
}

export async function findProgress(
  reader: Reader,
  recall: Id<"rcll">,
  after: string | undefined,
): Promise<RecallProgress> {
  const { items, next } = await markedPage(reader, recall, "unit", { after, limit: COUNTED_MAX });
  const sum = (...outcomes: readonly string[]) =>
    items.filter((it) => outcomes.includes(textIn(it, "outcome"))).length;
  return {
    units: items.length - sum(IN_PART),
    repaired: sum("repair"),
    replaced: sum("replacement"),
    refunded: sum("refund"),
    outOfService: sum(...OUT_OF_SERVICE),
    overall: after === undefined ? await overallRate(reader, recall) : undefined,
    next,
  };
}

/** A market that is not a list of country codes and `EU` cannot be checked, so nothing is outside it. */
function isOutside(market: string, country: string): boolean {
  const names = market
    .toUpperCase()
    .split(",")
    .map((it) => it.trim());
  return (
    names.every((it) => /^[A-Z]{2}$/.test(it)) && !names.flatMap(countriesOf).includes(country.toUpperCase())
  );
}

const LAST_EXAMINED = `SELECT height, position FROM unit_locations WHERE (height, position) < (:height, :position)
  ORDER BY height DESC, position DESC LIMIT 1 OFFSET ${LOCATIONS_EXAMINED_MAX}`;

/** Includes private designs, which the table `designs` lacks. */
const OWN_DESIGNS = `SELECT (SELECT value FROM strings WHERE number = record) FROM party_rows
  WHERE participant = ${numberOf(":company")}
  AND category = (SELECT number FROM strings WHERE value = '${categoryOf("dsgn", "owner")}')`;

const LOCATIONS = `SELECT l.*, u.market FROM unit_locations l JOIN units u ON u.id = l.unit
  WHERE u.market IS NOT NULL AND (l.height, l.position) < (:height, :position)
  AND (l.height, l.position) >= (:endHeight, :endPosition)
  AND (u.maker = :company OR u.version IN (SELECT v.id FROM versions v WHERE v.design IN (${OWN_DESIGNS})))
  ORDER BY l.height DESC, l.position DESC LIMIT :limit`;

export async function findDiversions(
  sql: Sql,
  state: StateView,
  participant: Id<"acct">,
  { after, limit }: { readonly after: string | undefined; readonly limit: number },
): Promise<Page<Diversion>> {
  const [height, position] = after?.split("-").map(Number) ?? [Number.MAX_SAFE_INTEGER, 0];
  const [last] = await queryNamed(sql, LAST_EXAMINED, { height, position });
  const end = last && [numberIn(last, "height"), numberIn(last, "position")];
  const [endHeight, endPosition] = end ?? [0, 0];
  const rows = await queryNamed(sql, LOCATIONS, {
    height,
    position,
    endHeight,
    endPosition,
    company: accountText(participant),
    limit: CANDIDATES_MAX + 1,
  });

  const items: Diversion[] = [];
  for (const [at, row] of rows.entries()) {
    const market = textIn(row, "market");
    const country = textIn(row, "country");
    const source = LOCATION_SOURCES.find((it) => it === textIn(row, "source"));
    const isDiverted = source !== undefined && /^[A-Za-z]{2}$/.test(country) && isOutside(market, country);
    if (isDiverted) {
      const time = Nanos.of(BigInt(numberIn(row, "time")) * MILLISECOND);
      const unit = storedId("unit", textIn(row, "unit"));
      const serial = must(state.get(units, unit), "an indexed unit").serial;
      items.push({ unit, serial, market, source, country, time });
    }

    const isFull = items.length === limit || at === CANDIDATES_MAX - 1;
    if (isFull && at < rows.length - 1) return { items, next: `${row["height"]}-${row["position"]}` };
  }
  return { items, next: end?.join("-") };
}
