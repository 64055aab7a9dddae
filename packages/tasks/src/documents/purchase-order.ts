/** The order that a buyer sends to its supplier. */
import { InputError } from "@touchmark/client";
import { formatMoney, formatQuantity } from "@touchmark/client/text";
import { type Id, must } from "@touchmark/core";
import type { Parties } from "@touchmark/standards/parties";
import { isPurchaseOpen, type PurchaseOrder, purchaseOrders } from "@touchmark/state";
import { describeOrderedLines } from "../domains/purchasing/purchase-page.ts";
import {
  describeReturn,
  type PurchaseReturns,
  readPurchaseReturns,
} from "../domains/purchasing/purchase-returns.ts";
import type { TaskClient } from "../runtime/client.ts";
import { formatDay } from "../runtime/summary.ts";
import { PartnerList } from "../shared/files/partner-list.ts";
import { pricedLines } from "../shared/purchasing/prices.ts";
import { purchaseState } from "../shared/purchasing/purchase-state.ts";
import { memberAddress, withPartName } from "./names.ts";
import type { PrintedDocument, Table } from "./pdf.ts";

type OrderedLine = Awaited<ReturnType<typeof describeOrderedLines>>["rows"][number];

async function supplierLines(
  client: TaskClient,
  order: PurchaseOrder,
  parties: Parties | undefined,
): Promise<readonly string[]> {
  if (order.supplier !== undefined) return await memberAddress(client, order.supplier, parties);

  const outsideSupplier = must(order.outsideSupplier, "the order's supplier");
  const partner = (await PartnerList.read(client, outsideSupplier)).get(outsideSupplier);
  if (partner === undefined) {
    throw new InputError(
      "you cannot read the supplier's name",
      "Use a key that can open your company's partners.",
    );
  }
  return [partner.name, ...partner.contact.split("\n")];
}

/** An order that is printed again still says what was ordered. These tables say what happened afterwards. */
function returnTables(lines: readonly OrderedLine[], { items }: PurchaseReturns): readonly Table[] {
  if (items.length === 0) return [];

  const quantityColumns = ["Ordered", "Received", "Returned", "Still due"];
  const deliveries = {
    columns: [
      { label: "Line", width: 0.07 },
      { label: "Part", width: 0.33 },
      ...quantityColumns.map((label) => ({ label, width: 0.15, isNumber: true })),
    ],
    rows: lines.map(({ line, part, unit, quantity, received, returned, outstanding }) => [
      `${line}`,
      part,
      ...[quantity, received, returned, outstanding].map((it) => formatQuantity(it, unit)),
    ]),
  };

  const returns = {
    columns: [
      { label: "Line", width: 0.07 },
      { label: "Return", width: 0.2 },
      { label: "Sent", width: 0.14 },
      { label: "Reason", width: 0.44 },
      { label: "Quantity", width: 0.15, isNumber: true },
    ],
    rows: items.map((item) => [
      `${item.line + 1}`,
      item.shipment.record.reference,
      formatDay(item.shipment.record.despatchedAt),
      describeReturn(item),
      formatQuantity(item.quantity, item.unit),
    ]),
  };
  return [deliveries, returns];
}

export async function purchaseOrderDocument(
  client: TaskClient,
  id: Id<"pord">,
  parties?: Parties,
): Promise<PrintedDocument> {
  const order = await client.require(purchaseOrders, id);
  const { reference, revision } = order;
  const lines = await pricedLines(client, order);
  const returns = await readPurchaseReturns(client, id, order);
  const { rows, total, totals, currency } = await describeOrderedLines(client, order, lines, returns);

  const cells = rows.map(async ({ netAmount, amount, max, unit, ...it }) => {
    const shown = netAmount ?? amount;
    return [
      `${it.line}`,
      await withPartName(client, it.part, it.version),
      formatDay(it.dueAt),
      formatQuantity(it.quantity, unit) + (max ? `\nup to ${formatQuantity(max, unit)}` : ""),
      // The VAT gets a line of its own.
      it.price?.replace(/ (?=\+|incl)/, "\n") ?? "",
      shown === undefined ? "" : formatMoney(shown, currency),
    ];
  });
  const sums = total === undefined ? [] : totals.map((it) => [it.label, it.value]);
  const last = sums.at(-1);

  const { badge, isException } = purchaseState.of(order);
  const isOnSchedule = isPurchaseOpen(order) && !isException;
  return {
    title: "Purchase order",
    fileName: `purchase-order-${reference.replace(/[^\w-]/g, "_")}.pdf`,
    facts: {
      Number: reference,
      "Ordered on": formatDay(order.placedAt),
      Revision: revision > 0 ? `${revision}, which replaces all earlier ones` : undefined,
      Status: isOnSchedule ? undefined : `This order is ${badge[0].toLowerCase()}`,
    },
    parties: {
      Buyer: await memberAddress(client, order.buyer, parties),
      Supplier: await supplierLines(client, order, parties),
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
        rows: await Promise.all(cells),
      },
      {
        columns: [
          { label: "Totals", width: 0.7 },
          { label: "", width: 0.3, isNumber: true },
        ],
        rows: sums.slice(0, -1),
        ...(last && { total: last }),
      },
      ...returnTables(rows, returns),
    ],
    notes: [`State the number ${reference} on your delivery note and your invoice.`, returns.warning].filter(
      (it) => it !== undefined,
    ),
  };
}
