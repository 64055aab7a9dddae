/** Finds the lots that a task takes stock from, and shows them to the user. */
import { InputError } from "@touchmark/client";
import { formatMeasurement, quantityIn, shortId } from "@touchmark/client/text";
import { equalBytes, type Id, Quantity } from "@touchmark/core";
import { batches, type Job, type Lot, type LotQuantities, type LotQuantity, lots } from "@touchmark/state";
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

/** What a job has reserved or, without a job, what is free. A batch number means all the caller's lots of it. */
async function availableOf(
  client: TaskClient,
  { id, isByName }: Wanted<"lot">,
  lot: Lot,
  job?: Job,
): Promise<LotQuantities> {
  const ofBatch =
    isByName && lot.batch
      ? await findOwnLots(client, (it) => it.status === "OPEN" && isSameBatch(it, lot))
      : [];
  return (ofBatch.length > 1 ? ofBatch : [{ id, record: lot }]).flatMap((own) => {
    const free = Quantity.of(own.record.left - own.record.reserved);
    const quantity = job ? job.lots.find((it) => equalBytes(it.lot, own.id))?.reserved : free;
    return quantity === undefined ? [] : [{ lot: own.id, quantity }];
  });
}

/** Takes from the oldest lot first. */
export async function takeWanted(
  client: TaskClient,
  wanted: Wanted<"lot">,
  job?: Job,
): Promise<LotQuantities> {
  const lot = await client.require(lots, wanted.id);
  const available = await availableOf(client, wanted, lot, job);
  const last = available.at(-1);
  if (last === undefined)
    throw new InputError(
      "a lot is not one of the job's",
      "Record the output without it. Once the job has ended, amend the job to add the lot.",
      "MATERIAL_MISMATCH",
    );
  const total = available.reduce((sum, it) => sum + it.quantity, 0);
  let missing = wanted.quantity ? quantityIn(wanted.quantity, lot.unit) : total;
  // A job that deviates can use more than it has reserved.
  if (missing === 0 || (missing > total && job === undefined))
    throw new InputError(
      `only ${formatMeasurement(total, lot.unit)} of ${(await batchNumberOf(client, lot)) || lot.class} is available`,
      "Use a smaller quantity, or name another lot.",
      "QUANTITY_EXCEEDED",
    );
  const portions: LotQuantity[] = [];
  for (const it of available) {
    const quantity = Quantity.of(it === last ? missing : Math.min(missing, it.quantity));
    if (quantity > 0) portions.push({ lot: it.lot, quantity });
    missing -= quantity;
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
