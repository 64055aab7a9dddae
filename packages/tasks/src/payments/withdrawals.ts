/** Withdrawals to a bank account, which the ledger calls redemptions. The issuer's server normally ends them. */

import { InputError, op } from "@touchmark/client";
import { bytesToHex, DIGEST_BYTES, type Id, toDigest } from "@touchmark/core";
import { HOLDER_NAME_MAX, inGroups, parseHolderName, parseIban } from "@touchmark/standards/bank-identifiers";
import { holds } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { task } from "../reads/task.ts";
import { participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { moneyLine } from "../runtime/summary.ts";
import { suggest } from "../runtime/task.ts";
import { payoutDigest } from "./bank-protocol.ts";
import { sendPayout } from "./bank-server.ts";
import { freeBalance, MONEY_FIELDS } from "./payments.ts";

function requireIban(text: string): string {
  const iban = parseIban(text);
  if (iban !== undefined) return iban;
  throw new InputError("this is not a valid IBAN", "Check it for a missing or mistyped character.");
}

function requireHolderName(text: string): string {
  const name = parseHolderName(text);
  if (name !== undefined) return name;
  throw new InputError("invalid account holder", `Write a name of at most ${HOLDER_NAME_MAX} characters.`);
}

async function requireAvailable(client: TaskClient, amount: number, currency: string): Promise<void> {
  const free = (await freeBalance(client, currency)) ?? amount;
  if (free >= amount) return;
  const wanted = await client.money(amount, currency);
  const available = await client.money(free, currency);
  throw new InputError(
    `you cannot withdraw ${wanted}, because ${available} is available`,
    `${free > 0 ? `Withdraw at most ${available}. ` : ""}Money on hold cannot be withdrawn.`,
    "INSUFFICIENT_FUNDS",
  );
}

export const withdrawMoney = task({
  name: "pay.withdraw",
  localReason: "outsideLedger",
  operations: ["pay.redeem"],
  audience: ["participant"],
  title: "Withdraw",
  summary: "Send money from your balance to a bank account",
  details:
    "Only the currency's issuer receives the IBAN and the name. The ledger stores a salted digest of them.",
  examples: ['100.00 EUR --iban "DE02 1203 0000 0000 2020 51" --holder "Mia Huber" --as mia'],
  input: {
    ...MONEY_FIELDS,
    iban: field.parsed<string>("IBAN", "The account that receives the money", { parse: requireIban }),
    holder: field.parsed<string>("Account holder", "The name on that account", { parse: requireHolderName }),
  },
  async execute(client, { amount, currency, ...input }, run) {
    const iban = requireIban(input.iban);
    const holder = requireHolderName(input.holder);
    const salt = await run.remember("salt", () => crypto.getRandomValues(new Uint8Array(DIGEST_BYTES)));
    const payout = { salt: toDigest(salt), holder, iban };
    const receipt = await run.submit("withdraw", async () => {
      await requireAvailable(client, amount, currency);
      const redeem = op("pay.redeem", { amount, currency, payout: payoutDigest(client.chainId, payout) });
      await client.confirm({
        title: "Withdraw to your bank",
        lines: [
          await moneyLine(client, "Amount", amount, currency),
          { label: "Account holder", value: holder },
          { label: "IBAN", value: inGroups(iban) },
        ],
        notes: [
          "A withdrawal cannot be cancelled. If the bank rejects it, the money returns to your balance.",
        ],
      });
      // The server learns the account first, so no money is held unless the server can pay it out.
      if (client.options.dryRun !== true) {
        await client.checkBeforeUpload([redeem], () => run.isSigned("withdraw"));
        await sendPayout(client, currency, payout);
      }
      return redeem;
    });
    return { hold: receipt.event("pay.redeeming").hold };
  },
  report: ({ shown }) => ({
    message: `${shown.amount} is on its way to your bank.`,
    next: [suggest("pay.withdrawals")],
  }),
  output: (out) => ({ hold: out.id("Hold", "hold", (it) => it.result.hold) }),
});

async function requireWithdrawal(client: TaskClient, id: Id<"hold">) {
  const { owner, payer, left, currency } = await client.require(holds, id);
  if (owner.kind !== "redemption") throw new InputError("this hold is not a withdrawal", "", "HOLD_OWNED");
  return { lock: owner.lock?.id, holder: await participantName(client, payer), left, currency };
}

export const honourRedemption = task({
  name: "pay.currency.honour",
  operations: ["currency.honour"],
  audience: ["issuer"],
  title: "Mark as paid",
  summary: "Confirm that the bank has paid a withdrawal, as the issuer",
  details:
    "Your server does this when a statement shows the payment's id. Use it if the bank has left the id out.",
  examples: ["hold1… --as bank"],
  input: {
    hold: field
      .record(holds, {
        where: ({ owner }, { isMe }) =>
          owner.kind === "redemption" && owner.lock !== undefined && isMe(owner.issuer),
      })
      .positional(),
  },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { holder, left, currency } = await requireWithdrawal(client, input.hold);
      await client.confirm({
        title: `Confirm that the bank has paid ${holder}`,
        lines: [await moneyLine(client, "Destroyed on the ledger", left, currency)],
      });
      return op("currency.honour", input);
    }),
  report: "Marked the withdrawal as paid.",
  output: (out) => ({ txid: out.text("Txid", (it) => bytesToHex(it.result.txid)) }),
});

export const refundRedemption = task({
  name: "pay.currency.refund",
  operations: ["currency.refund"],
  audience: ["issuer"],
  title: "Refund the withdrawal",
  summary: "Return the money of a withdrawal to its holder's balance, as the issuer",
  examples: ["hold1… --as bank"],
  input: {
    hold: field
      .record(holds, { where: ({ owner }, { isMe }) => owner.kind === "redemption" && isMe(owner.issuer) })
      .positional(),
  },
  inbox: ["hold.honour"],
  execute: (client, { hold }, run) =>
    run.submitOnly(async () => {
      const { lock, holder, left, currency } = await requireWithdrawal(client, hold);
      const warning =
        "The bank may have this payment. Continue only if it has confirmed that it will not pay.";
      await client.confirm({
        title: "Refund the withdrawal",
        lines: [await moneyLine(client, `Back to ${holder}`, left, currency)],
        notes: lock === undefined ? [] : [warning],
      });
      return op("currency.refund", { hold, lock });
    }),
  report: "Refunded the withdrawal.",
  output: (out) => ({ txid: out.text("Txid", (it) => bytesToHex(it.result.txid)) }),
});
