/** A report shows a company its own lots and units, and the companies with which it traded them directly. */
import type { TracedLot } from "@touchmark/api";
import { type Id, idToText, must } from "@touchmark/core";
import {
  batches,
  isGoingBack,
  type Keyspace,
  lots,
  orders,
  type StateView,
  shipments,
  type Unit,
  units,
} from "@touchmark/state";
import type { Viewer } from "../access/viewer.ts";
import { queryEach, type Row, type Sql, textIn } from "./database.ts";
import { accountText, storedId } from "./ids.ts";

/** The companies whose records a report covers. Undefined covers all of them. */
export type Scope = readonly string[] | undefined;

export interface Reader {
  readonly sql: Sql;
  readonly state: StateView;
  readonly viewer: Viewer;
}

export function scopeOf(viewer: Viewer, { name }: Pick<Keyspace<unknown, unknown>, "name">): Scope {
  if (viewer.seesEverything) return undefined;
  const companies = viewer.companies().filter((it) => viewer.rightsIn(it)?.reads.includes(name));
  return [viewer.participant, ...companies].filter((it) => it !== undefined).map(accountText);
}

const TRANSFERS =
  "SELECT record, seller, buyer, height FROM transfers WHERE record IN (?) ORDER BY height, position";
const RECEIPTS = `SELECT target AS record, company AS buyer, height, source FROM flows
  WHERE target IN (?) AND kind = 'received'`;

function transferKey({ record, buyer, height }: Row): string {
  return `${record} ${buyer} ${height}`;
}

/** RT-1: a return changes the owner, but it makes nobody a supplier or a customer. */
async function findSales({ sql, state }: Reader, records: readonly string[]): Promise<readonly Row[]> {
  const isReturn = (receipt: Row) => {
    const source = textIn(receipt, "source");
    const shipment = source.startsWith("ship1") ? state.get(shipments, storedId("ship", source)) : undefined;
    return shipment !== undefined && isGoingBack(shipment);
  };
  const receipts = await queryEach(sql, RECEIPTS, records);
  const returns = new Set(receipts.filter(isReturn).map(transferKey));

  const transfers = await queryEach(sql, TRANSFERS, records);
  return transfers.filter((it) => !returns.has(transferKey(it)));
}

/** By record: the other side of the scope's latest purchase and of its latest sale. */
async function findLatestPartners(reader: Reader, scope: Scope, records: readonly string[]) {
  const suppliers = new Map<string, Id<"acct">>();
  const customers = new Map<string, Id<"acct">>();
  for (const row of await findSales(reader, records)) {
    const record = textIn(row, "record");
    const seller = textIn(row, "seller");
    const buyer = textIn(row, "buyer");
    if (scope?.includes(buyer) ?? true) suppliers.set(record, storedId("acct", seller));
    if (scope?.includes(seller) ?? true) customers.set(record, storedId("acct", buyer));
  }
  return { suppliers, customers };
}

/** Leaves out the lots that the viewer neither may read nor has sold. */
export async function describeLots(reader: Reader, ids: readonly string[]): Promise<readonly TracedLot[]> {
  const { state, viewer } = reader;
  const { suppliers, customers } = await findLatestPartners(reader, scopeOf(viewer, lots), ids);
  return ids.flatMap((text) => {
    const id = storedId("lot", text);
    const supplier = suppliers.get(text);
    const customer = customers.get(text);
    const lot = must(state.get(lots, id), "an indexed lot");
    // What is left of a sold lot would show how much the customer has made.
    const left = viewer.canSeeEntry(lots, id, lot) ? lot.left : undefined;
    if (left === undefined && customer === undefined) return [];
    const batch = lot.batch && state.get(batches, lot.batch)?.number;
    return [
      { id, material: lot.class, version: lot.version, batch, unit: lot.unit, left, supplier, customer },
    ];
  });
}

/** Adds the company to which the viewer sold each unit, or for whose order it made the unit. */
export async function withCustomers<T extends { readonly id: Id<"unit">; readonly record: Unit }>(
  reader: Reader,
  found: readonly T[],
): Promise<readonly (T & { readonly customer: Id<"acct"> | undefined })[]> {
  const { state, viewer } = reader;
  const scope = scopeOf(viewer, units);
  const { customers } = await findLatestPartners(
    reader,
    scope,
    found.map((it) => idToText("unit", it.id)),
  );
  const buyerOf = ({ order, maker }: Unit) =>
    order && (scope?.includes(accountText(maker)) ?? true)
      ? state.get(orders, order)?.terms.buyer
      : undefined;
  return found.map((it) => ({
    ...it,
    customer: customers.get(idToText("unit", it.id)) ?? buyerOf(it.record),
  }));
}
