/** between its due date and its final deadline, a late order keeps its usual status on the ledger. */

import { isOrderLate } from "@touchmark/api";
import { formatShare } from "@touchmark/client/files";
import { addNanos } from "@touchmark/core";
import { escrowTotal, type NextSteps, type Order } from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import { formatDeadline } from "../../runtime/summary.ts";

/** Since when the order is late, and when the buyer's money returns. Empty unless it is late. */
export async function describeLateness(
  client: TaskClient,
  order: Order,
  next: NextSteps | undefined,
): Promise<readonly string[]> {
  if (next?.otherwise.kind !== "overdue" || !isOrderLate(order, client.now())) return [];

  const { terms } = order;
  const { refund, settlement } = next.otherwise;
  const isShipped = order.shippedAt !== undefined;
  const money = (amount: number) => client.money(amount, terms.currency);

  // the notice for shipped goods is at least as long as the review window.
  const noticeTerm = await client.parameter("noticeTerm");
  const notice = isShipped && terms.window > noticeTerm ? terms.window : noticeTerm;
  const noticeEnd = formatDeadline(addNanos(next.until, notice));

  // If the buyer pays for some units, the pending outcome states the amounts.
  const rest = settlement.payable.length > 0 ? 0 : escrowTotal(terms) - refund - settlement.total;
  const refunds = [
    refund > 0 && `${await money(refund)} is refunded at that time`,
    rest > 0 && `${await money(rest)} is refunded on ${noticeEnd}, unless a party opens a dispute`,
  ].filter((it) => it !== false);
  const result = refunds.length > 0 ? refunds.join(", and ") : `it settles on ${noticeEnd}`;

  const { lateBpsPerDay, lateCapBps } = terms;
  const hasPenalty = lateBpsPerDay > 0 && lateCapBps > 0;
  return [
    `It was due ${formatDeadline(terms.dueAt)}.`,
    `If it is not ${isShipped ? "delivered" : "shipped"} by ${formatDeadline(next.until)}, ${result}.`,
    hasPenalty &&
      `Late delivery costs the maker ${formatShare(lateBpsPerDay)} per day, up to ${formatShare(lateCapBps)}.`,
  ].filter((it) => it !== false);
}
