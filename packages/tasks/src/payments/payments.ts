/** Transfers between participants, and redemptions with a currency's issuer. */

import { InputError, op } from "@touchmark/client";
import { bytesToHex, idToText } from "@touchmark/core";
import { balances, currencies } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { hashFile, storeDocuments, textFile } from "../files/order-documents.ts";
import { participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { isAccessDenied } from "../runtime/ledger-reads.ts";
import { missingFunds } from "../runtime/refusals.ts";
import { formatDeadline, moneyLine } from "../runtime/summary.ts";
import { suggest, task } from "../runtime/task.ts";

/** The arguments of a command that takes money, such as `12.50 EUR`. */
export const MONEY_FIELDS = {
  amount: field.money("Amount", "A decimal amount, such as 12.50").positional(),
  currency: field.currency().positional(),
};

/** Throws unless the caller can spend this much. A delegate may be unable to read the balance, and is not stopped. */
export async function requireFunds(client: TaskClient, amount: number, currency: string): Promise<void> {
  if (amount === 0) return;
  const free = await client.get(balances, { account: await client.me(), currency }).then(
    (balance) => balance?.free ?? 0,
    (error: unknown) => (isAccessDenied(error) ? amount : Promise.reject(error)),
  );
  if (free >= amount) return;
  const [needed, available] = [await client.money(amount, currency), await client.money(free, currency)];
  const { reason, advice, fix } = await missingFunds(client, currency, needed, available);
  throw new InputError(reason, advice, "INSUFFICIENT_FUNDS", { fix });
}

export const transferMoney = task({
  name: "pay.transfer",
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
  report: ({ shown, result }) => ({
    message: `Sent ${shown.amount} to ${shown.to}.`,
    fields: { txid: bytesToHex(result.txid) },
    next: [suggest("pay.balance")],
  }),
});

export const redeemMoney = task({
  name: "pay.redeem",
  title: "Pay out to your bank",
  summary: "Ask the currency's issuer to pay money out to your bank",
  details: "Your account details are stored encrypted, and only the issuer can read them.",
  examples: ['100.00 EUR --to "IBAN DE02 1203 0000 0000 2020 51" --as mia'],
  input: {
    ...MONEY_FIELDS,
    to: field.text("Bank account", "Your account details").optional(),
    instructions: field
      .file("Instructions", "A file with payout instructions, instead of the bank account")
      .optional(),
  },
  async execute(client, { amount, currency, to, instructions }, run) {
    const file = to === undefined ? instructions && (await hashFile(instructions)) : await textFile(run, to);
    if (file === undefined || (to !== undefined && instructions !== undefined))
      throw new InputError(
        "the issuer needs your account details",
        "Give a bank account or a file with instructions, but not both.",
      );
    const { issuer } = await client.require(currencies, currency);
    const receipt = await run.submit("redeem", async () => {
      const until = client.after(await client.parameter("redemptionTerm"));
      await client.confirm({
        title: `Redeem money with ${await participantName(client, issuer)}`,
        lines: [await moneyLine(client, "You give up", amount, currency)],
        notes: [`It returns to you unless the issuer confirms the payout by ${formatDeadline(until)}.`],
      });
      return op("pay.redeem", { amount, currency, payout: file.digest });
    });
    const files = await storeDocuments(client, run, [file], [issuer]);
    return { hold: receipt.id("hold", "pay.redeeming", "hold"), files };
  },
  report({ shown, result }) {
    const hold = idToText("hold", result.hold);
    return {
      message: `Asked the issuer to pay out ${shown.amount}.`,
      fields: { hold, files: result.files.map((it) => idToText("file", it)) },
      next: [{ ...suggest("pay.currency.honour", hold), by: "the issuer" }],
    };
  },
});
