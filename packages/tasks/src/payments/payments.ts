/** Transfers between participants. */

import { InputError, op } from "@touchmark/client";
import { bytesToHex } from "@touchmark/core";
import { balances } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { task } from "../reads/task.ts";
import { participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { ignoreForbidden } from "../runtime/ledger-reads.ts";
import { missingFunds } from "../runtime/refusals.ts";
import { moneyLine } from "../runtime/summary.ts";
import { suggest } from "../runtime/task.ts";

/** The arguments of a command that takes money, such as `12.50 EUR`. */
export const MONEY_FIELDS = {
  amount: field.money("Amount", "A decimal amount, such as 12.50").positional(),
  currency: field.currency().positional(),
};

/** What the caller can spend. Undefined for a delegate that cannot read the balance. */
export async function freeBalance(client: TaskClient, currency: string): Promise<number | undefined> {
  return await client
    .get(balances, { account: await client.me(), currency })
    .then((balance) => balance?.free ?? 0, ignoreForbidden);
}

/** Throws unless the caller can spend this much. A delegate may be unable to read the balance, and is not stopped. */
export async function requireFunds(client: TaskClient, amount: number, currency: string): Promise<void> {
  if (amount === 0) return;
  const free = (await freeBalance(client, currency)) ?? amount;
  if (free >= amount) return;
  const needed = await client.money(amount, currency);
  const available = await client.money(free, currency);
  const { reason, advice, fix } = await missingFunds(client, currency, needed, available);
  throw new InputError(reason, advice, "INSUFFICIENT_FUNDS", { fix });
}

export const transferMoney = task({
  name: "pay.transfer",
  operations: ["pay.transfer"],
  audience: ["participant"],
  title: "Send money",
  summary: "Send money to another participant",
  examples: ["ben 12.50 EUR --as cy"],
  input: { to: field.participant("Recipient", "The participant's name or id").positional(), ...MONEY_FIELDS },
  execute: (client, { to, amount, currency }, run) =>
    run.submitOnly(async () => {
      await client.confirm({
        title: `Transfer to ${await participantName(client, to)}`,
        lines: [await moneyLine(client, "You pay", amount, currency)],
        notes: ["A transfer cannot be undone."],
      });
      return op("pay.transfer", { to, amount, currency });
    }),
  report: ({ shown }) => ({
    message: `Sent ${shown.amount} to ${shown.to}.`,
    next: [suggest("pay.balance")],
  }),
  output: (out) => ({ txid: out.text("Txid", (it) => bytesToHex(it.result.txid)) }),
});
