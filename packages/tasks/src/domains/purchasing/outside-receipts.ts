/** PO-6, BA-4: goods from a supplier outside the network, with or without a purchase order. */
import { type FieldsOf, InputError, op } from "@touchmark/client";
import { type Id, must } from "@touchmark/core";
import { purchaseOrders } from "@touchmark/state";
import { resolveVersion } from "../../records/design-lookup.ts";
import { versionTitle } from "../../records/design-metadata.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Run } from "../../runtime/run.ts";
import { partnerNamed } from "../../shared/files/partner-list.ts";
import {
  describeExpected,
  type ExpectedLine,
  excessLines,
  expectedOnOrder,
} from "../../shared/purchasing/expected-lines.ts";
import { agreeTerms, prepareGoods } from "../production/batches.ts";
import { findKnownBatch, knownBatchWarnings } from "../production/known-batches.ts";
import { arrivalsOf, arrivedOn, type ReceiptLine } from "./expected.ts";
import { supplierName } from "./purchase-page.ts";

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

export async function buildOrderReceipt(client: TaskClient, purchase: Id<"pord">, delivery: Delivery) {
  const order = await client.require(purchaseOrders, purchase);
  const expected = await expectedOnOrder(client, order);
  const arrivals = await arrivalsOf(client, expected, delivery.lines);
  if (arrivals.length === 0) {
    throw new InputError(`these goods of ${order.reference} have all been received`, "", "WRONG_STATUS");
  }

  const notes = delivery.deliveryNote ? [`Delivery note: ${delivery.deliveryNote}.`] : [];
  for (const line of expected) {
    const arrived = arrivedOn(line, arrivals);
    if (arrived < line.open) notes.push(`Still expected: ${describeExpected(line, line.open - arrived)}.`);
  }

  const rows = await Promise.all(
    arrivals.map(async (it) => ({ ...it, ...(await batchOf(client, it.expected, it, delivery)) })),
  );
  const deliveries = rows.map((it) => ({ line: it.expected.line, quantity: it.quantity, ...it.batch }));

  const lines = rows.map((row) => ({
    label: `Line ${row.expected.line + 1}`,
    value: describeExpected({ ...row.expected, batch: row.batch.number }, row.quantity),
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
