/**
 * The goods that a receipt reported missing. The ledger leaves them in the sender's shipped lot, in quarantine,
 * together with any damaged or rejected goods. Every report takes the missing quantity from here.
 */
import { equalBytes, type Id, idToText, Quantity } from "@touchmark/core";
import { type Lot, lots, receiptAdjustments, type StateView, shipments } from "@touchmark/state";
import { queryEach, textIn } from "./database.ts";
import { storedId } from "./ids.ts";
import type { Reader } from "./trading-partners.ts";

interface Unaccounted {
  readonly unaccounted: Quantity;
  readonly missingFrom: Id<"ship">;
}

/** A receipt's quarantine has no event. A lot with such an event was released since, so its goods were at hand. */
const DESPATCHES = `SELECT source, target FROM flows WHERE source IN (?) AND kind = 'inTransit'
  AND NOT EXISTS (SELECT 1 FROM quarantines q WHERE q.lot = flows.source)`;

function missingQuantity(state: StateView, id: Id<"lot">, shipmentId: Id<"ship">): number {
  const lot = state.get(lots, id);
  const shipment = state.get(shipments, shipmentId);
  if (lot === undefined || shipment === undefined || !equalBytes(lot.owner, shipment.sender)) return 0;

  const at = shipment.items.findIndex(({ goods }) => goods.kind === "lot" && equalBytes(goods.id, id));
  const reported = shipment.items[at]?.receipt?.missing ?? 0;
  const foundByReceiver = state.get(receiptAdjustments, shipmentId)?.items[at]?.raise ?? 0;

  // A split or a write-off takes the goods at hand first, so that missing goods never become stock by default.
  return Math.min(reported - foundByReceiver, lot.left);
}

/** By the id of each lot that has such goods. The caller must check that the viewer may read the lots. */
export async function findUnaccounted(
  { sql, state }: Pick<Reader, "sql" | "state">,
  ids: readonly Id<"lot">[],
): Promise<ReadonlyMap<string, Unaccounted>> {
  const quarantined = ids
    .filter((id) => state.get(lots, id)?.status === "QUARANTINED")
    .map((id) => idToText("lot", id));

  const found = new Map<string, Unaccounted>();
  for (const row of await queryEach(sql, DESPATCHES, quarantined)) {
    const lot = textIn(row, "source");
    const missingFrom = storedId("ship", textIn(row, "target"));
    const quantity = missingQuantity(state, storedId("lot", lot), missingFrom);
    if (quantity > 0) found.set(lot, { unaccounted: Quantity.of(quantity), missingFrom });
  }
  return found;
}

/** One lot's missing quantity, and its status, which is UNACCOUNTED if none of its goods are at hand. */
export async function findLotCondition(reader: Reader, id: Id<"lot">, { left, status }: Lot) {
  const { unaccounted = 0 } = (await findUnaccounted(reader, [id])).get(idToText("lot", id)) ?? {};
  const isAllMissing = unaccounted > 0 && unaccounted === left;
  return { unaccounted, status: isAllMissing ? ("UNACCOUNTED" as const) : status };
}
