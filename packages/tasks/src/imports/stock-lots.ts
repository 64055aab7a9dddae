/** The lot that a row of stock describes, and its comparison with a lot that was imported earlier. */
import { op } from "@touchmark/client";
import { timeToText } from "@touchmark/client/text";
import { equalBytes, type Nanos, type Quantity } from "@touchmark/core";
import {
  BATCH_NUMBER_BYTES_MAX,
  batchDetails,
  batches,
  lotReferences,
  lots,
  type Op,
  type Pieces,
} from "@touchmark/state";
import type { PartnerList } from "../files/partner-list.ts";
import type { TaskClient } from "../runtime/client.ts";
import { follow, type OwnParts, requireLive, supplierIn } from "./lookup.ts";
import type { Row } from "./row.ts";

export function stockIn(row: Row, parts: OwnParts, partners: PartnerList) {
  const part = parts.named(row);
  const isInstalled = row.has("installedIn");
  if (isInstalled) {
    row.note("installedIn", "the installation is not recorded, so the item is imported into quarantine");
  }
  const terms = {
    version: part.version,
    number: row.text("batch", BATCH_NUMBER_BYTES_MAX),
    supplier: row.has("supplier") ? supplierIn(row, partners).reference : undefined,
    producedAt: row.date("madeOn", "start"),
    bestBefore: row.date("bestBefore", "end"),
    isQuarantined: row.choice("status", ["available", "quarantined"]) === "quarantined" || isInstalled,
  };
  return { row, part, terms, partners };
}
export type Stock = ReturnType<typeof stockIn>;

/** Checks stock that is not on the ledger yet, and returns it as it will be recorded. */
export function asNewStock(stock: Stock, now: Nanos): Stock {
  const { row, part, terms } = stock;
  const { producedAt = now, bestBefore } = terms;
  requireLive(row, "part", part);
  if (producedAt > now) row.fail("madeOn", "the date is in the future");
  if (bestBefore === undefined || producedAt < bestBefore) return stock;
  if (row.has("madeOn")) row.fail("bestBefore", "the date is before the production date");
  // The ledger needs a production time before the expiry, so the latest possible day is used.
  row.note(
    "bestBefore",
    "the stock has expired and has no production date, so it is recorded as made on this day",
  );
  return { ...stock, terms: { ...terms, producedAt: row.date("bestBefore", "start") } };
}

export function importOf({ terms }: Stock, reference: string, quantity: Quantity, pieces?: Pieces): Op {
  return op("lot.import", {
    rows: [{ ...terms, reference, quantity, pieces, licence: undefined, maxPerUnit: undefined }],
  });
}

export async function readImportedLots(client: TaskClient, references: readonly string[]) {
  const owner = await client.me();
  const ids = await client.getMany(
    lotReferences,
    references.map((reference) => ({ owner, reference })),
  );
  const records = await follow(client, lots, ids);
  const headers = await follow(client, batches, ids);
  const details = await follow(client, batchDetails, ids);
  return ids.map((id, at) => {
    const lot = records[at];
    return id && lot && { id, lot, number: headers[at]?.number, supplier: details[at]?.supplier };
  });
}
export type ImportedLot = NonNullable<Awaited<ReturnType<typeof readImportedLots>>[number]>;

export function requireSameStock(
  { row, terms, partners }: Stock,
  { lot, number, supplier }: ImportedLot,
): void {
  const dateText = (time: Nanos | undefined) => (time === undefined ? "" : timeToText(time));
  if (lot.version === undefined || !equalBytes(lot.version, terms.version)) {
    row.fail("part", "the row has changed: the ledger has another part or revision");
  }
  const values = {
    batch: [number, terms.number],
    supplier: [
      supplier && partners.get(supplier)?.name,
      terms.supplier && partners.get(terms.supplier)?.name,
    ],
    madeOn: [dateText(lot.producedAt), dateText(terms.producedAt ?? lot.producedAt)],
    bestBefore: [dateText(lot.bestBefore), dateText(terms.bestBefore)],
  } as const;
  // A later export can have fewer columns than the first one.
  row.requireUnchanged(
    Object.fromEntries(Object.entries(values).filter(([field]) => field === "batch" || row.cells.has(field))),
  );
  // The status may have changed on the ledger instead of in the file, so this is not an error.
  if (terms.isQuarantined !== (lot.status === "QUARANTINED")) {
    row.note("status", `the lot is ${lot.status} on the ledger, and stays so`);
  }
}
