/** the inbox items that can cost the company money, goods or its account. The agent reports them to a person. */
import type { InboxItem } from "@touchmark/api";
import { idFromText, isRejection, type Nanos } from "@touchmark/core";
import { orders } from "@touchmark/state";
import { formatDeadline, type TaskClient } from "@touchmark/tasks/internal";
import { inboxText } from "@touchmark/tasks/internal/domains";
import { endsSoon, riskOf } from "@touchmark/tasks/internal/overview";

/** An alert repeats at this interval for as long as its cause lasts. */
export const ALERT_INTERVAL_MS = 3_600_000;

/** The agent never makes such a decision. */
export function asksForDecision({ action, notice }: InboxItem): boolean {
  return notice !== undefined || riskOf(action) === "decision";
}

/** Work without a deadline is already overdue, such as an invoice in default. */
export function isUrgentWork(item: InboxItem, now: Nanos): boolean {
  if (asksForDecision(item) || riskOf(item.action) !== "work") return false;
  return item.deadline === undefined || endsSoon(item, now);
}

/** A buyer that has received every unit, and none with a warning, only pays what it agreed to pay. */
export async function settlesAsAgreed(client: TaskClient, item: InboxItem): Promise<boolean> {
  const { action, record, notice } = item;
  if (notice === undefined || riskOf(action) === "decision") return false;

  const order = idFromText("ordr", record);
  if (isRejection(order) || notice.unitsWithWarnings.length > 0) return false;

  const { terms, received } = await client.require(orders, order);
  return received.length >= terms.quantity;
}

export function alertText(item: InboxItem): string {
  const { action, deadline, otherwise } = item;
  const request = asksForDecision(item) ? "A person must act" : "This work must be done";
  const time = deadline === undefined ? "now" : `by ${formatDeadline(deadline)}`;

  return `${request} ${time}. ${inboxText(action).summary}. Otherwise: ${otherwise}`;
}
