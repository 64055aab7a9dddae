/** The order that a buyer sends to its supplier. */
import { InputError } from "@touchmark/client";
import { formatMeasurement, formatMoney } from "@touchmark/client/text";
import type { Id } from "@touchmark/core";
import { isPurchaseOpen, type PurchaseOrder, purchaseOrders } from "@touchmark/state";
import { PartnerList } from "../files/partner-list.ts";
import { pricedLines, purchaseCurrency } from "../purchasing/prices.ts";
import { describeLines, supplierName } from "../purchasing/purchase-page.ts";
import { participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { formatDay } from "../runtime/summary.ts";
import type { PrintedDocument } from "./pdf.ts";

async function supplierLines(client: TaskClient, order: PurchaseOrder): Promise<readonly string[]> {
  const { outsideSupplier } = order;
  if (outsideSupplier === undefined) return [await supplierName(client, order)];
  const partner = (await PartnerList.read(client, outsideSupplier)).get(outsideSupplier);
  if (partner === undefined)
    throw new InputError(
      "you cannot read the supplier's name",
      "Use a key that can open your company's partners.",
    );
  return [partner.name, ...partner.contact.split("\n")];
}

export async function purchaseOrderDocument(client: TaskClient, id: Id<"pord">): Promise<PrintedDocument> {
  const order = await client.require(purchaseOrders, id);
  const { reference, revision, status } = order;
  const currency = await purchaseCurrency(client, order.currency);
  const { rows, total, totals } = await describeLines(client, await pricedLines(client, order), currency);
  const cells = rows.map(({ netAmount, amount, max, unit, ...it }) => {
    const shown = netAmount ?? amount;
    return [
      `${it.line}`,
      it.part,
      formatDay(it.dueAt),
      formatMeasurement(it.quantity, unit) + (max ? `\nup to ${formatMeasurement(max, unit)}` : ""),
      // The VAT gets a line of its own.
      it.price?.replace(/ (?=\+|incl)/, "\n") ?? "",
      shown === undefined ? "" : formatMoney(shown, currency),
    ];
  });
  const sums = total === undefined ? [] : totals.map((it) => [it.label, it.value]);
  const last = sums.at(-1);
  return {
    title: "Purchase order",
    fileName: `purchase-order-${reference.replace(/[^\w-]/g, "_")}.pdf`,
    facts: {
      Number: reference,
      "Ordered on": formatDay(order.placedAt),
      Revision: revision > 0 ? `${revision}, which replaces all earlier ones` : undefined,
      Status: isPurchaseOpen(order) ? undefined : `This order is ${status.toLowerCase()}`,
    },
    parties: {
      Buyer: [await participantName(client, order.buyer)],
      Supplier: await supplierLines(client, order),
    },
    tables: [
      {
        columns: [
          { label: "Line", width: 0.07 },
          { label: "Part", width: 0.25 },
          { label: "Due", width: 0.14 },
          { label: "Quantity", width: 0.15, isNumber: true },
          { label: "Price", width: 0.21, isNumber: true },
          { label: "Amount", width: 0.18, isNumber: true },
        ],
        rows: cells,
      },
      {
        columns: [
          { label: "Totals", width: 0.7 },
          { label: "", width: 0.3, isNumber: true },
        ],
        rows: sums.slice(0, -1),
        ...(last && { total: last }),
      },
    ],
    notes: [`State the number ${reference} on your delivery note and your invoice.`],
  };
}
