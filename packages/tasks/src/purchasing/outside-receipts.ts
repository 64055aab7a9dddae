/** PO-6, BA-4: goods from a supplier outside the network, with or without a purchase order. */
import { type FieldsOf, InputError, op } from "@touchmark/client";
import { formatMoney } from "@touchmark/client/text";
import { type Id, must } from "@touchmark/core";
import { addedAmount, type PurchaseOrder, purchaseOrders } from "@touchmark/state";
import { partnerNamed } from "../files/partner-list.ts";
import { agreeTerms, prepareGoods } from "../production/batches.ts";
import { findKnownBatch, knownBatchWarnings } from "../production/known-batches.ts";
import { resolveVersion } from "../records/design-lookup.ts";
import { versionTitle } from "../records/design-metadata.ts";
import type { SummaryLine, TaskClient } from "../runtime/client.ts";
import type { Run } from "../runtime/run.ts";
import {
  arrivalsOf,
  arrivedOn,
  describeExpected,
  type ExpectedLine,
  expectedOnOrder,
  type ReceiptLine,
} from "./expected.ts";
import { purchaseCurrency, WITH_VAT } from "./prices.ts";
import { readableLines, supplierName } from "./purchase-page.ts";

/** The batch number and the date apply to the lines that have none. */
interface Delivery extends Pick<ReceiptLine, "batchNumber" | "bestBefore"> {
  readonly lines: readonly ReceiptLine[] | undefined;
  readonly deliveryNote: string | undefined;
  readonly serials: readonly string[] | undefined;
}

async function batchOf(
  client: TaskClient,
  { version, part }: Pick<ExpectedLine, "version" | "part">,
  line: Pick<ReceiptLine, "batchNumber" | "bestBefore">,
  delivery: Delivery,
) {
  const { batchNumber: number = delivery.batchNumber ?? "", bestBefore = delivery.bestBefore } = line;
  const id = must(version, "the part");
  const known = (await findKnownBatch(client, id, number))?.record;
  const warnings = [...(await knownBatchWarnings(client, id, number))];
  if (known?.origin === "imported") {
    client.warn(
      `Batch ${number} of ${part} was received before. If this is the same delivery, reverse the new lot.`,
    );
  } else if (known !== undefined) {
    warnings.push(
      `You made batch ${number} of ${part}. If a customer has returned these goods, open your despatch to that customer and receive them there instead.`,
    );
  }
  const batch = { number, bestBefore: bestBefore === undefined ? undefined : client.after(bestBefore) };
  return { batch, warnings };
}

/** PO-6: states each quantity that is more than the order has open. */
export async function excessLines(
  client: TaskClient,
  order: PurchaseOrder,
  deliveries: readonly { readonly line: number; readonly quantity: number }[],
): Promise<readonly SummaryLine[]> {
  const excesses = (await expectedOnOrder(client, order))
    .map((it) => ({
      ...it,
      excess: deliveries.reduce(
        (sum, { line, quantity }) => sum + (line === it.line ? quantity : 0),
        -it.open,
      ),
    }))
    .filter((it) => it.excess > 0);
  if (excesses.length === 0) return [];
  const priced = await readableLines(client, order);
  const currency = await purchaseCurrency(client, order.currency);
  return excesses.map((it) => {
    const price = priced[it.line]?.price;
    const amount = addedAmount(price, must(order.lines[it.line], "the line").received + it.open, it.excess);
    const cost = price ? `, for ${formatMoney(amount, currency)} ${WITH_VAT}` : "";
    return { label: "Over-delivery", value: `${describeExpected(it, it.excess)} more than ordered${cost}` };
  });
}

export async function buildOrderReceipt(client: TaskClient, purchase: Id<"pord">, delivery: Delivery) {
  const order = await client.require(purchaseOrders, purchase);
  const expected = await expectedOnOrder(client, order);
  const arrivals = await arrivalsOf(client, expected, delivery.lines);
  if (arrivals.length === 0) {
    throw new InputError(`these goods of ${order.reference} have all been received`, "", "WRONG_STATUS");
  }
  const notes = delivery.deliveryNote ? [`Delivery note: ${delivery.deliveryNote}.`] : [];
  for (const it of expected) {
    const arrived = arrivedOn(it, arrivals);
    if (arrived < it.open) notes.push(`Still expected: ${describeExpected(it, it.open - arrived)}.`);
  }
  const rows = await Promise.all(
    arrivals.map(async (it) => ({ ...it, ...(await batchOf(client, it.expected, it, delivery)) })),
  );
  const deliveries = rows.map((it) => ({ line: it.expected.line, quantity: it.quantity, ...it.batch }));
  const lines = rows.map(({ expected: it, quantity, batch }) => ({
    label: `Line ${it.line + 1}`,
    value: describeExpected({ ...it, batch: batch.number }, quantity),
  }));
  await client.confirm({
    title: `Receive ${order.reference} from ${await supplierName(client, order)}`,
    lines: [...lines, ...(await excessLines(client, order, deliveries))],
    notes,
    warnings: rows.flatMap((it) => it.warnings),
  });
  return op("purchase.receive", { purchase, deliveries, deliveryNote: delivery.deliveryNote });
}

export async function buildUnorderedReceipt(client: TaskClient, run: Run, from: string, delivery: Delivery) {
  const { lines = [], serials } = delivery;
  if (lines.length === 0 || lines.some((it) => it.quantity === undefined)) {
    throw new InputError("goods without an order need a part and a quantity", "Enter both on each line.");
  }
  if (serials !== undefined && lines.length > 1) {
    throw new InputError("serial numbers must be of one part", "Receive each part separately.");
  }
  const partner = await partnerNamed(client, from);
  const rows: FieldsOf<"lot.import">["rows"][number][] = [];
  const received: string[] = [];
  const warnings: string[] = [];
  for (const line of lines) {
    const { id: version } = await resolveVersion(client, line.part);
    const goods = {
      part: version,
      quantity: must(line.quantity, "a quantity"),
      serials,
      serialsFile: undefined,
    };
    const { unit, quantity, pieces } = await prepareGoods(client, run, goods);
    const named = { version, part: await versionTitle(client, version) };
    const { batch, warnings: ofBatch } = await batchOf(client, named, line, delivery);
    warnings.push(...ofBatch);
    received.push(describeExpected({ ...named, batch: batch.number, open: quantity, unit }));
    rows.push({
      ...(await agreeTerms(client, run, version, quantity)),
      ...batch,
      quantity,
      pieces,
      supplier: partner.reference,
      reference: undefined,
      producedAt: undefined,
      isQuarantined: false,
    });
  }
  await client.confirm({
    title: `Receive goods from ${partner.name}`,
    lines: received.map((value, at) => ({ label: `Line ${at + 1}`, value })),
    notes: partner.notes,
    warnings,
  });
  return [...partner.ops, op("lot.import", { rows })];
}
