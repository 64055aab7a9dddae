import { isInPeriod } from "@touchmark/api";
import { idToText } from "@touchmark/core";
import { holds } from "@touchmark/state";
import type { Badges } from "../../declarations/output.ts";
import { read } from "../../declarations/read.ts";
import { PERIOD_FIELDS, statusField, subjectField } from "../../declarations/read-fields.ts";
import { field } from "../../fields/field.ts";
import type { WithdrawalStatus } from "./bank-protocol.ts";
import { readBankActivity, readPayInInstructions } from "./bank-server.ts";

export const WITHDRAWAL_BADGES: Badges<WithdrawalStatus> = {
  requested: ["Requested", "info"],
  sent: ["Sent to the bank", "info"],
  paid: ["Paid", "success"],
  refunded: ["Not paid, back in your balance", "warning"],
  returned: ["Returned by your bank, back in your balance", "warning"],
};

export const showHold = read({
  name: "pay.hold.show",
  summary: "Show a hold or a withdrawal",
  examples: ["hold1… --as cy"],
  input: { hold: subjectField(holds, "The hold's id") },
  async load(client, { hold: id }) {
    const record = await client.require(holds, id);
    const { owner } = record;
    const parties = owner.kind === "parties" ? owner : undefined;
    return { id, record, parties, redemption: owner.kind === "redemption" ? owner : undefined };
  },
  isProven: true,
  output: (out) => ({
    ...out.record(holds, (it) => it),
    left: out.moneyIn((it) => it.record.currency)("Left", (it) => it.record.left),
    currency: out.currency((it) => it.record.currency),
    payer: out.participant("Payer", (it) => it.record.payer),
    payee: out.participant("Payee", (it) => it.parties?.payee),
    releaser: out.participant("Releaser", (it) => it.parties?.releaser),
    issuer: out.participant("Issuer", (it) => it.redemption?.issuer),
    lockedAt: out.time("Locked", (it) => it.redemption?.lock?.at),
    until: out.time("Expires", (it) => it.record.until),
  }),
});

export const showPayInDetails = read({
  name: "pay.add-money",
  summary: "Show the bank details for adding money to your balance",
  details:
    "The currency's issuer signs the details. In JSON, `epcQr` is the text of a QR code for banking apps.",
  examples: ["--amount 50 --as cy"],
  isLocal: true,
  input: {
    amount: field.money("Amount", "The amount that you want to transfer").optional(),
    currency: field.currency(),
  },
  load: async (client, { amount, currency }) => ({
    ...(await readPayInInstructions(client, currency, amount)),
    amount,
    currency,
  }),
  isProven: true,
  output: (out) => ({
    holder: out.text("Holder", (it) => it.holder),
    iban: out.text("IBAN", (it) => it.iban),
    bic: out.text("BIC", (it) => it.bic),
    reference: out.text("Reference", (it) => it.reference),
    amount: out.moneyIn((it) => it.currency)("Amount", (it) => it.amount),
    currency: out.text("Currency", (it) => it.currency),
    testBank: out.text("Test bank", (it) => it.testBank),
    epcQr: out.text("QR code", (it) => it.epcQr).only("json"),
    notes: out.notes("", () => ["Include the reference in your transfer."]),
  }),
});

export const listWithdrawals = read({
  name: "pay.withdrawals",
  summary: "List your latest withdrawals, as the currency's issuer reports them",
  examples: ["--as mia"],
  isLocal: true,
  input: {
    currency: field.currency(),
    status: statusField(Object.keys(WITHDRAWAL_BADGES)),
    ...PERIOD_FIELDS,
  },
  async load(client, { currency, status, ...period }) {
    const { withdrawals } = await readBankActivity(client, currency, await client.signer());
    return withdrawals
      .filter((it) => isInPeriod(period, it.requestedAt) && (status === undefined || it.status === status))
      .map((it) => ({ ...it, currency }));
  },
  isProven: false,
  reporter: "the issuer",
  output: (out) => ({
    items: out.table(
      "Withdrawals",
      (it) => it,
      (row) => ({
        requestedAt: row.time("Requested", (it) => it.requestedAt),
        amount: row.moneyIn((it) => it.currency)("Amount", (it) => it.amount),
        status: row.status(WITHDRAWAL_BADGES, (it) => it.status).only("json"),
        statusText: row.text("Status", (it) => WITHDRAWAL_BADGES[it.status][0]),
        hold: row.text("Hold", (it) => idToText("hold", it.hold)),
        currency: row.currency((it) => it.currency),
      }),
      "No withdrawals.",
    ),
  }),
});
