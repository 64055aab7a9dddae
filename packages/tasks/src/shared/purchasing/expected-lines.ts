/** The goods that a purchase order still expects. */

import { formatMoney, formatQuantity } from "@touchmark/client/text";
import { type Id, must } from "@touchmark/core";
import { addedAmount, designVersions, type PurchaseOrder, unitOfVersion } from "@touchmark/state";
import { versionTitle } from "../../records/design-metadata.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { SummaryLine } from "../../runtime/summary.ts";
import { purchaseCurrency, WITH_VAT } from "./prices.ts";
import { readableLines } from "./purchase-lines.ts";

export interface ExpectedLine {
  /** The index in the order, the shipment or the delivery note. */
  readonly line: number;
  readonly version: Id<"vers"> | undefined;
  readonly part: string;
  readonly batch: string;
  readonly open: number;
  readonly unit: string;
}

export function expectedOnOrder(client: TaskClient, { lines }: PurchaseOrder): Promise<ExpectedLine[]> {
  return Promise.all(
    lines.map(async ({ version, quantity, received }, line) => ({
      line,
      version,
      part: await versionTitle(client, version),
      batch: "",
      open: Math.max(0, quantity - received),
      unit: unitOfVersion(await client.require(designVersions, version)),
    })),
  );
}

export function describeExpected(
  { part, batch, open, unit }: Omit<ExpectedLine, "line">,
  quantity = open,
): string {
  return `${formatQuantity(quantity, unit)} of ${part}${batch && `, batch ${batch}`}`;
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
  return excesses.map((expected) => {
    const price = priced[expected.line]?.price;
    const amount = addedAmount(
      price,
      must(order.lines[expected.line], "the line").received + expected.open,
      expected.excess,
    );
    const cost = price ? `, for ${formatMoney(amount, currency)} ${WITH_VAT}` : "";
    return {
      label: "Over-delivery",
      value: `${describeExpected(expected, expected.excess)} more than ordered${cost}`,
    };
  });
}
