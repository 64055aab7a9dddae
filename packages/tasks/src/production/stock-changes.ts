/** Finds the lots that a task takes stock from, and shows them to the user. */
import { InputError } from "@touchmark/client";
import { formatMeasurement, quantityIn, shortId } from "@touchmark/client/text";
import { equalBytes, type Id, Quantity } from "@touchmark/core";
import { batches, type Lot, type LotQuantities, type LotQuantity, lots } from "@touchmark/state";
import { field } from "../fields/field.ts";
import type { Wanted } from "../fields/production.ts";
import { resolve } from "../records/names.ts";
import { findMine } from "../records/related.ts";
import type { SummaryLine, TaskClient } from "../runtime/client.ts";

export function isSameBatch(a: Lot, b: Lot): boolean {
  return a.batch !== undefined && b.batch !== undefined && equalBytes(a.batch, b.batch);
}

/** A batch number is not ambiguous here, because the task looks up the batch's other lots. */
export function batchStockField(statuses: readonly Lot["status"][]) {
  return field.record(lots, {
    hint: "The batch number, the material or the lot's id",
    where: (it, { isMe }) => isMe(it.owner) && statuses.includes(it.status),
    find: (text, { client }, where) => resolve(client, lots, text, { where, areAlike: isSameBatch }),
  });
}

/** The caller's lots that meet a condition, oldest first. */
export async function findOwnLots(client: TaskClient, where: (lot: Lot) => boolean) {
  const found = await findMine(client, lots, (it, me) => equalBytes(it.owner, me) && where(it));
  return found.toSorted((a, b) => Number(a.record.registeredAt - b.record.registeredAt));
}

/** A batch number takes from all the caller's open lots of that batch. An id takes from that lot only. */
export async function takeWanted(
  client: TaskClient,
  { id, quantity, isByName }: Wanted<"lot">,
): Promise<LotQuantities> {
  const lot = await client.require(lots, id);
  const wanted = quantity && quantityIn(quantity, lot.unit);
  const stock =
    isByName && lot.batch
      ? await findOwnLots(client, (it) => it.status === "OPEN" && isSameBatch(it, lot))
      : [];
  const free = stock.reduce((sum, { record }) => sum + record.left - record.reserved, 0);
  if (stock.length <= 1 || free === 0)
    return [{ lot: id, quantity: wanted ?? Quantity.of(lot.left - lot.reserved) }];
  let missing = wanted ?? free;
  if (missing > free)
    throw new InputError(
      `your ${stock.length} lots of ${await batchNumberOf(client, lot)} have only ${formatMeasurement(free, lot.unit)} free`,
      "Use a smaller quantity, or add another batch.",
      "QUANTITY_EXCEEDED",
    );
  const portions: LotQuantity[] = [];
  for (const it of stock) {
    const taken = Quantity.of(Math.min(missing, it.record.left - it.record.reserved));
    if (taken > 0) portions.push({ lot: it.id, quantity: taken });
    missing -= taken;
  }
  return portions;
}

/** Empty for raw material, and for a batch without a number. */
export async function batchNumberOf(client: TaskClient, { batch }: Lot): Promise<string> {
  return (batch && (await client.get(batches, batch))?.number) ?? "";
}

export async function lotLabel(client: TaskClient, id: Id<"lot">, lot: Lot): Promise<string> {
  return `${(await batchNumberOf(client, lot)) || lot.class} (${shortId("lot", id)})`;
}

/** Call it in the step that consumes or writes off the portions. */
export async function confirmRemoval(
  client: TaskClient,
  title: string,
  portions: LotQuantities,
): Promise<void> {
  const lines: SummaryLine[] = [];
  for (const { lot: id, quantity } of portions) {
    const lot = await client.require(lots, id);
    const value = `${formatMeasurement(quantity, lot.unit)} of ${formatMeasurement(lot.left, lot.unit)}`;
    lines.push({ label: await lotLabel(client, id, lot), value });
  }
  if (lines.length > 0) await client.confirm({ title, lines });
}
