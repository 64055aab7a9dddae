/** between its due date and its final deadline, a late order keeps its usual status on the ledger. */

import { isOrderLate } from "@touchmark/api";
import { formatShare } from "@touchmark/client/files";
import { addNanos } from "@touchmark/core";
import type { NextSteps, Order } from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import { formatDeadline } from "../../runtime/summary.ts";

/** Since when the order is late, and what follows. A view shows it instead of `otherwiseText`. Empty unless it is late. */
export async function describeLateness(
  client: TaskClient,
  order: Order,
  next: (NextSteps & { readonly otherwiseText: string }) | undefined,
): Promise<readonly string[]> {
  if (next?.otherwise.kind !== "overdue" || !isOrderLate(order, client.now())) return [];

  const { terms } = order;
  const isShipped = order.shippedAt !== undefined;

  // the notice for shipped goods is at least as long as the review window.
  const noticeTerm = await client.parameter("noticeTerm");
  const notice = isShipped && terms.window > noticeTerm ? terms.window : noticeTerm;
  const noticeEnd = formatDeadline(addNanos(next.until, notice));

  const { lateBpsPerDay, lateCapBps } = terms;
  const hasPenalty = lateBpsPerDay > 0 && lateCapBps > 0;
  return [
    `It was due ${formatDeadline(terms.dueAt)}.`,
    `If it is not ${isShipped ? "delivered" : "shipped"} by ${formatDeadline(next.until)}: ${next.otherwiseText}`,
    `The notice would end on ${noticeEnd}.`,
    hasPenalty &&
      `Late delivery costs the maker ${formatShare(lateBpsPerDay)} per day, up to ${formatShare(lateCapBps)}.`,
  ].filter((it) => it !== false);
}
