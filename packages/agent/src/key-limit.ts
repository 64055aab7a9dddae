/** I-21: the ledger's own limit on an agent that signs as a member of its company's staff. */

import { InputError } from "@touchmark/client";
import { type CurrencyFormat, formatMoney } from "@touchmark/client/text";
import { type Amount, DAY } from "@touchmark/core";
import { spentBy } from "@touchmark/state";
import { staffMember, type TaskClient } from "@touchmark/tasks/internal";

/**
 * The spending limit of the client's key, and how much of it is left. Undefined for a key that is not a staff
 * member's.
 */
export async function readKeyLimit(client: TaskClient, currency: string) {
  const company = client.options.for;
  const member = company && (await client.holderOf(await client.publicKey()));
  const staff = company && member && (await staffMember(client, company, member))?.staff;
  if (staff === undefined) return undefined;
  const amount = staff.limit?.currency === currency ? staff.limit.amount : 0;
  return { amount, period: staff.period, left: Math.max(0, amount - spentBy(staff, client.now())) };
}

/** Purchases have no escrow or arbiter, so their limit must not depend on the agent's code or files alone. */
export async function requireKeyLimit(
  client: TaskClient,
  perDay: Amount,
  currency: CurrencyFormat,
): Promise<void> {
  const limit = await readKeyLimit(client, currency.code);
  if (limit === undefined) {
    throw new InputError(
      "an agent that buys material or inspections needs a key with a spending limit",
      "Create a staff account for it, as the agent's help shows. Then run the agent as that account, for your company.",
    );
  }
  if (limit.amount > perDay || limit.period < DAY) {
    client.warn(
      `The agent's key can spend more than limits.per-day, which is ${formatMoney(perDay, currency)}. The ledger enforces only the key's limit.`,
    );
  }
}
