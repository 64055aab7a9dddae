import type { Id } from "@touchmark/core";
import { isPurchaseOpen, type Order, orders, purchaseOrders } from "@touchmark/state";
import { accountText, versionText } from "../../indexer/ids.ts";
import { type RowRule, rowRule } from "../../indexer/row-rule.ts";

export function awaitsDelivery({ status, shippedAt, deliveredAt }: Order): boolean {
  if (status === "OVERDUE") return shippedAt !== undefined && deliveredAt === undefined;
  return ["PLACED", "ACCEPTED", "MAKING", "READY", "SHIPPED"].includes(status);
}

function orderedParts(
  record: string,
  parties: readonly (Id<"acct"> | undefined)[],
  versions: readonly Id<"vers">[],
) {
  const companies = new Set(parties.flatMap((it) => (it ? [accountText(it)] : [])));
  const parts = [...new Set(versions.map((it) => versionText(it)))];
  return {
    details: {
      ordered_parts: [...companies].flatMap((company) => parts.map((part) => ({ record, company, part }))),
    },
  };
}

export const PART_ROWS: readonly RowRule[] = [
  rowRule("pord", purchaseOrders, (it, { text }) =>
    orderedParts(
      text,
      [it.buyer, it.supplier],
      isPurchaseOpen(it) ? it.lines.map((line) => line.version) : [],
    ),
  ),
  rowRule("ordr", orders, (it, { text }) =>
    orderedParts(text, [it.terms.buyer, it.terms.maker], awaitsDelivery(it) ? [it.terms.version] : []),
  ),
];
