/** Where a company bought a lot. The search follows only its own flows, so it ends at its direct suppliers. */
import { LOT_RECEIPTS_MAX, type LotReceipt } from "@touchmark/api";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import {
  batchDetails,
  batches,
  isGoingBack,
  lots,
  outsideReceipts,
  purchaseOrders,
  type StateView,
  shipments,
} from "@touchmark/state";
import type { Viewer } from "../../access/viewer.ts";
import { type Sql, textIn } from "../../indexer/database.ts";
import { accountText, storedId } from "../../indexer/ids.ts";

/** The lots that one search visits, and the flows that it reads for each. */
const ANCESTORS_MAX = 64;
const FLOWS_MAX = 512;
const INCOMING = "SELECT source, partner FROM flows WHERE target = ? AND company = ? LIMIT ?";

const UNKNOWN = {
  supplier: undefined,
  outsideSupplier: undefined,
  order: undefined,
  shipment: undefined,
  deliveryNote: undefined,
} as const;

interface Search {
  readonly sql: Sql;
  readonly state: StateView;
  readonly viewer: Viewer;
  readonly owner: Id<"acct">;
}

function visibleOrder({ state, viewer }: Search, id: Id<"pord"> | undefined): LotReceipt["order"] {
  const record = id && state.get(purchaseOrders, id);
  return id && record && viewer.canSeeEntry(purchaseOrders, id, record)
    ? { id, reference: record.reference }
    : undefined;
}

function outsideReceipt(search: Search, batch: Id<"lot">): readonly LotReceipt[] {
  const outsideSupplier = search.state.get(batchDetails, batch)?.supplier;
  const receipt = search.state.get(outsideReceipts, batch);
  const order = visibleOrder(search, receipt?.purchase);
  return outsideSupplier
    ? [{ ...UNKNOWN, outsideSupplier, order, deliveryNote: order && receipt?.deliveryNote }]
    : [];
}

/** `source` is the shipment, or empty for a transfer. A customer that returns goods is not their supplier. */
function memberReceipt(search: Search, source: string, supplier: Id<"acct">): readonly LotReceipt[] {
  const { state, viewer } = search;
  const shipment = source === "" ? undefined : storedId("ship", source);
  const record = shipment && state.get(shipments, shipment);
  if (record && isGoingBack(record)) return [];
  if (!shipment || !record || !viewer.canSeeEntry(shipments, shipment, record)) {
    return [{ ...UNKNOWN, supplier }];
  }
  const original = record.adjusts ? state.get(shipments, record.adjusts.shipment) : record;
  return [
    {
      ...UNKNOWN,
      supplier,
      shipment,
      deliveryNote: record.reference,
      order: visibleOrder(search, original?.order),
    },
  ];
}

/**
 * Finds the receipts through which a lot's goods reached its owner. It follows the owner's flows backwards from lot
 * to lot, and stops at each flow that names a partner. `isComplete` is false if a limit was reached.
 */
export async function findReceipts(search: Search, id: Id<"lot">) {
  const { sql, state, owner } = search;
  const lot = state.get(lots, id);
  if (lot === undefined || !equalBytes(lot.owner, owner)) return { items: [], isComplete: true };

  const maker = lot.batch && state.get(batches, lot.batch)?.maker;
  if (lot.batch && maker && equalBytes(maker, owner)) {
    return { items: outsideReceipt(search, lot.batch), isComplete: true };
  }

  // The loop also visits the lots that it adds.
  const ancestors = new Set([idToText("lot", id)]);
  const deliveries = new Map<string, { readonly source: string; readonly partner: string }>();
  for (const target of ancestors) {
    for (const row of await sql.query(INCOMING, [target, accountText(owner), FLOWS_MAX])) {
      const source = textIn(row, "source");
      const partner = textIn(row, "partner");
      if (partner !== "") deliveries.set(source || partner, { source, partner });
      else if (source.startsWith("lot1") && ancestors.size < ANCESTORS_MAX) ancestors.add(source);
    }
  }

  const items = [...deliveries.values()]
    .slice(0, LOT_RECEIPTS_MAX)
    .flatMap((it) => memberReceipt(search, it.source, storedId("acct", it.partner)));
  return { items, isComplete: ancestors.size < ANCESTORS_MAX && deliveries.size <= LOT_RECEIPTS_MAX };
}
