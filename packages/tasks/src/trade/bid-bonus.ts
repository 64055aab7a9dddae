/** RW-7, RW-8: describes the bonus for early bids. */
import type { Id } from "@touchmark/core";
import { earlyBidBonus, type Order, orderBonuses, type Rfq } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { formatDeadline } from "../runtime/summary.ts";

/** What a bid would earn if it were placed now. Empty if the RFQ has no bonus. */
export async function rfqBonusNotes(
  client: TaskClient,
  { bonus, agreement, status }: Rfq,
): Promise<readonly string[]> {
  if (bonus === undefined) return [];
  const money = (amount: number) => client.money(amount, agreement.currency);
  const rule = `The winner also receives a bonus at settlement. It falls from ${await money(bonus.amount)} to zero at ${formatDeadline(bonus.until)}, and is fixed by the time of the winner's last bid.`;
  return status === "OPEN"
    ? [`${rule} A bid now earns about ${await money(earlyBidBonus(bonus, client.now()))}.`]
    : [rule];
}

export async function orderBonusNotes(
  client: TaskClient,
  id: Id<"ordr">,
  { terms, until }: Order,
): Promise<readonly string[]> {
  const bonus = await client.get(orderBonuses, id);
  if (bonus === undefined) return [];
  const amount = await client.money(bonus.amount, terms.currency);
  if (until !== undefined) {
    return [`The maker also receives a bonus of ${amount} for its early bid, if every unit is paid for.`];
  }
  return [
    `The maker received ${await client.money(bonus.paid, terms.currency)} of its bonus of ${amount} for an early bid.`,
  ];
}
