/** the inbox items that can cost the company money. The agent never decides them, so it tells a person. */
import type { InboxAction, InboxItem } from "@touchmark/api";
import type { Id } from "@touchmark/core";
import { orders } from "@touchmark/state";
import { inboxText } from "../domains.ts";
import type { TaskClient } from "../runtime/client.ts";
import { formatDeadline } from "../runtime/summary.ts";

/** An alert repeats at this interval for as long as its cause lasts. */
export const ALERT_INTERVAL_MS = 3_600_000;

const DECISIONS: readonly InboxAction[] = [
  "order.reviewOutcome",
  "order.approveProposal",
  "order.giveEvidence",
  "order.approveRuling",
];

/** A buyer that has received every unit, and none with a warning, only pays what it agreed to pay. */
async function needsPerson(client: TaskClient, id: Id<"ordr">, { action, notice }: InboxItem) {
  if (DECISIONS.includes(action)) return true;
  if (notice === undefined) return false;
  const { terms, received } = await client.require(orders, id);
  return notice.unitsWithWarnings.length > 0 || received.length < terms.quantity;
}

/** The alert for an inbox item about this order, if it needs one. */
export async function alertFor(
  client: TaskClient,
  id: Id<"ordr">,
  item: InboxItem,
): Promise<string | undefined> {
  const { action, deadline, otherwise } = item;
  if (deadline === undefined || !(await needsPerson(client, id, item))) return undefined;
  return `A person must act by ${formatDeadline(deadline)}. ${inboxText(action).summary}. Otherwise: ${otherwise}`;
}
