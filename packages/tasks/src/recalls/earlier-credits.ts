/** RT-6: a credit note names no pieces, so only the issuer can decide whether a refund would repeat one. */
import { bytesToKey, equalBytes, type Id } from "@touchmark/core";
import { creditNotes, distinctIds, shipments, unitDetails } from "@touchmark/state";
import { describeCreditNote, readEarlierCredits } from "../purchasing/credit-page.ts";
import { readPacking } from "../purchasing/shipment-page.ts";
import { participantName } from "../records/names.ts";
import { findMine } from "../records/related.ts";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import type { Review } from "./refund-requests.ts";

/** The keys of these units, their batches and their parts. */
async function originsOf(client: TaskClient, ids: readonly Id<"unit">[]): Promise<ReadonlySet<string>> {
  const details = await Promise.all(ids.map((it) => getIfReadable(client, unitDetails, it)));
  const origins = [...ids, ...details.flatMap((it) => [it?.batch, it?.version])];
  return new Set(origins.filter((it) => it !== undefined).map(bytesToKey));
}

async function warningsFor(
  client: TaskClient,
  owner: Id<"acct">,
  ids: readonly Id<"unit">[],
  credited: readonly Id<"ship">[],
) {
  const origins = await originsOf(client, ids);
  const name = await participantName(client, owner);
  const warnings: string[] = [];
  for (const shipment of credited) {
    const record = await client.require(shipments, shipment);
    // The sender can no longer read a delivered lot. Without a packing list, any batch of the part fits.
    const packing = await readPacking(client, record);
    const hasUnits = record.items.map(({ goods, version }, at) => {
      const origin = goods.kind === "unit" ? goods.id : (packing.goods[at]?.batchId ?? version);
      return origin !== undefined && origins.has(bytesToKey(origin));
    });
    if (!hasUnits.includes(true)) continue;
    for (const note of await readEarlierCredits(client, shipment)) {
      if (!note.isReturn && (note.lines.length === 0 || note.lines.some((it) => hasUnits[it.item]))) {
        warnings.push(
          `You have already credited ${name} for such goods of ${record.reference} (${await describeCreditNote(client, note)}). The refund is paid in addition.`,
        );
      }
    }
  }
  return warnings;
}

/** One warning for each credit note that can cover a requested unit. A node can omit some. */
export async function earlierCreditWarnings(client: TaskClient, reviews: readonly Review[]) {
  const unitsOf = (buyer: Id<"acct">) =>
    reviews.filter((it) => it.owner && equalBytes(it.owner, buyer)).map((it) => it.unit);
  const notes = await findMine(
    client,
    creditNotes,
    (it, me) => equalBytes(it.supplier, me) && unitsOf(it.buyer).length > 0,
  );
  const warnings: string[] = [];
  for (const buyer of distinctIds(notes.map((it) => it.record.buyer))) {
    const credited = notes.filter((it) => equalBytes(it.record.buyer, buyer)).map((it) => it.record.shipment);
    warnings.push(...(await warningsFor(client, buyer, unitsOf(buyer), distinctIds(credited))));
  }
  return warnings;
}
