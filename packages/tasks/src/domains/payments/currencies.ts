/** The work of a currency's issuer and attestor. */

import { InputError, op } from "@touchmark/client";
import { bytesToHex, DIGEST_BYTES, type Digest, Duration, hexToBytes, must, toDigest } from "@touchmark/core";
import { currencies, supplies } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { amountEntry } from "../../fields/entries.ts";
import { field } from "../../fields/field.ts";
import { participantName } from "../../records/names.ts";
import { moneyLine } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { hashFile, storeDocuments } from "../../shared/files/order-documents.ts";
import { payInReference } from "./bank-protocol.ts";
import { MONEY_FIELDS } from "./payments.ts";

export const attestReserves = task({
  name: "pay.currency.attest",
  localReason: "severalSteps",
  operations: ["currency.attest"],
  audience: ["attestor"],
  title: "Attest the reserves",
  summary: "Confirm the issuer's total reserves, as the attestor",
  details: "The issuer can mint until the supply reaches this amount.",
  examples: ["20000000 EUR --report reserves.pdf --as attestor"],
  input: {
    ...MONEY_FIELDS,
    report: field.file("Report", "Your report, which is stored as a public file"),
    expires: field
      .deadline("Expires", "How long the attestation lasts. By default, nine tenths of the network's limit")
      .optional(),
    dailyLimit: field
      .money("Daily limit", "How much bank files can mint per day without your approval", { mayBeZero: true })
      .optional(),
  },
  async execute(client, { amount, currency, expires, dailyLimit, ...input }, run) {
    const report = await hashFile(input.report);
    await run.submit("attest", async () => {
      const max = await client.parameter("attestationMax");
      const until = client.after(expires ?? Duration.of(max - max / 10n));
      return op("currency.attest", { amount, currency, digest: report.digest, until, dailyLimit });
    });
    return { files: await storeDocuments(client, run, [report], "public") };
  },
  report: ({ input, shown }) => ({
    message: `Attested reserves of ${shown.amount}.`,
    next: [suggest("pay.currency.show", input.currency)],
  }),
  output: (out) => ({ files: out.ids("Files", "file", (it) => it.result.files) }),
});

function requireCreditId(text: string): Digest {
  const bytes = hexToBytes(text);
  if (bytes?.length === DIGEST_BYTES) return toDigest(bytes);
  throw new InputError("invalid credit id", "Copy its 64 hexadecimal digits from the issuer's request.");
}

export const approveCredit = task({
  name: "pay.currency.approve",
  operations: ["currency.approve"],
  audience: ["attestor"],
  title: "Approve a bank credit",
  summary: "Let the issuer mint a bank credit above the daily limit, as the attestor",
  examples: ["cy 25000 EUR --credit 3f9a… --as attestor"],
  input: {
    to: field.participant("Recipient", "The participant's name or id").positional(),
    ...MONEY_FIELDS,
    credit: field.parsed<Digest>("Credit id", "From the issuer's review queue", { parse: requireCreditId }),
  },
  execute: (client, { to, amount, currency, credit }, run) =>
    run.submitOnly(async () => {
      const { supply } = must(await client.get(supplies, currency), "the supply of a currency");
      await client.confirm({
        title: "Approve a bank credit",
        lines: [
          await moneyLine(client, `To ${await participantName(client, to)}`, amount, currency),
          { label: "Reference", value: payInReference(to) },
          await moneyLine(client, "Supply afterwards", supply + amount, currency),
        ],
        notes: ["Check with the bank itself that it has this payment, and a balance that covers the supply."],
      });
      return op("currency.approve", { to, amount, currency, credit });
    }),
  report: "Approved the credit. The issuer's server will mint it.",
});

export const setMinimumWithdrawal = task({
  name: "pay.currency.set-minimum",
  operations: ["currency.setMinimum"],
  audience: ["issuer"],
  title: "Set the minimum withdrawal",
  summary: "Set the smallest amount that can be withdrawn, as the issuer",
  examples: ["5 EUR --as bank"],
  input: MONEY_FIELDS,
  initial: {
    from: "currency",
    isEdit: true,
    async read(client, code) {
      const { minWithdrawal } = await client.require(currencies, code);
      return { amount: await amountEntry(client, minWithdrawal, code) };
    },
  },
  execute: (_, input, run) => run.submitOnly(() => op("currency.setMinimum", input)),
  report: "Set the minimum withdrawal.",
});

export const mintMoney = task({
  name: "pay.currency.mint",
  operations: ["currency.mint"],
  audience: ["issuer"],
  title: "Mint money",
  summary: "Create money in a participant's account, as the issuer",
  examples: ["cy 500 EUR --as bank"],
  input: { to: field.participant("Recipient", "The participant's name or id").positional(), ...MONEY_FIELDS },
  execute: (client, { to, amount, currency }, run) =>
    run.submitOnly(async () => {
      const { attested, attestedUntil, attestor } = await client.require(currencies, currency);
      const { supply } = must(await client.get(supplies, currency), "the supply of a currency");
      const available = client.now() > attestedUntil ? 0 : Math.max(0, attested - supply);
      if (amount > available) {
        throw new InputError(
          `the attested reserves cover only ${await client.money(available, currency)} more`,
          `Ask ${await participantName(client, attestor)} to attest the current reserves.`,
          "RESERVES_EXCEEDED",
        );
      }
      await client.confirm({
        title: `Mint ${currency}`,
        lines: [
          await moneyLine(client, `To ${await participantName(client, to)}`, amount, currency),
          await moneyLine(client, "Supply afterwards", supply + amount, currency),
          await moneyLine(client, "Attested reserves", attested, currency),
        ],
      });
      return op("currency.mint", { to, amount, currency });
    }),
  report: ({ shown }) => `Minted ${shown.amount} for ${shown.to}.`,
  output: (out) => ({ txid: out.text("Txid", (it) => bytesToHex(it.result.txid)) }),
});

export const burnMoney = task({
  name: "pay.currency.burn",
  operations: ["currency.burn"],
  audience: ["issuer"],
  title: "Burn money",
  summary: "Destroy money in your own account, as the issuer",
  examples: ["500 EUR --as bank"],
  input: MONEY_FIELDS,
  execute: (client, { amount, currency }, run) =>
    run.submitOnly(async () => {
      const lines = [await moneyLine(client, "Destroyed from your balance", amount, currency)];
      await client.confirm({ title: `Burn ${currency}`, lines });
      return op("currency.burn", { amount, currency });
    }),
  report: ({ shown }) => `Burned ${shown.amount}.`,
  output: (out) => ({ txid: out.text("Txid", (it) => bytesToHex(it.result.txid)) }),
});

const BALANCE_FIELDS = {
  account: field.participant("Account holder", "The participant's name or id").positional(),
  currency: MONEY_FIELDS.currency,
};

export const freezeBalance = task({
  name: "pay.currency.freeze",
  localReason: "severalSteps",
  operations: ["pay.freeze"],
  audience: ["issuer"],
  title: "Freeze a balance",
  summary: "Stop debits and pending withdrawals of a participant's balance, as the issuer",
  examples: ["ben EUR --legal-order court-order.pdf --as bank"],
  input: {
    ...BALANCE_FIELDS,
    legalOrder: field.file(
      "Legal order",
      "The order that requires the freeze. The account holder can read this file",
    ),
  },
  async execute(client, { account, currency, ...input }, run) {
    const legalOrder = await hashFile(input.legalOrder);
    await run.submit("freeze", async () => {
      await client.confirm({
        title: `Freeze the ${currency} of ${await participantName(client, account)}`,
        lines: [],
      });
      return op("pay.freeze", { account, currency, order: legalOrder.digest });
    });
    return { files: await storeDocuments(client, run, [legalOrder], [account]) };
  },
  report: ({ shown }) => `Froze the ${shown.currency} of ${shown.account}.`,
  output: (out) => ({ files: out.ids("Files", "file", (it) => it.result.files) }),
});

export const unfreezeBalance = task({
  name: "pay.currency.unfreeze",
  operations: ["pay.unfreeze"],
  audience: ["issuer"],
  title: "Unfreeze a balance",
  summary: "Allow debits of a frozen balance again, as the issuer",
  examples: ["ben EUR --as bank"],
  input: BALANCE_FIELDS,
  execute: (_, input, run) => run.submitOnly(() => op("pay.unfreeze", input)),
  report: ({ shown }) => `Unfroze the ${shown.currency} of ${shown.account}.`,
  output: (out) => ({ txid: out.text("Txid", (it) => bytesToHex(it.result.txid)) }),
});
