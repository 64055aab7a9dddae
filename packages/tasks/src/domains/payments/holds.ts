/** Money that a payer sets aside for a payee, until a releaser pays it or it expires. */

import { InputError, op } from "@touchmark/client";
import { bytesToHex, type Id, idToText } from "@touchmark/core";
import { type Hold, holds } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { amountEntry } from "../../fields/entries.ts";
import { field } from "../../fields/field.ts";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Viewer } from "../../runtime/field.ts";
import { formatDeadline, moneyLine } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { MONEY_FIELDS, requireFunds } from "./payments.ts";

export const createHold = task({
  name: "pay.hold.create",
  operations: ["pay.hold"],
  audience: ["verified"],
  title: "Set money aside",
  summary: "Set money aside for a payee, to be released later",
  examples: ["mia 50.00 EUR --releaser ivo --expires 14d --as cy"],
  input: {
    payee: field.participant("Payee", "The participant's name or id").positional(),
    ...MONEY_FIELDS,
    releaser: field.participant("Releaser", "Who decides how much is paid. By default, you do").optional(),
    expires: field.deadline("Expires", "When the rest returns to you").default("30d"),
  },
  async execute(client, { payee, amount, currency, ...input }, run) {
    const receipt = await run.submitOnly(async () => {
      await requireFunds(client, amount, currency);
      const releaser = input.releaser ?? (await client.me());
      const until = client.after(input.expires);
      await client.confirm({
        title: `Hold money for ${await participantName(client, payee)}`,
        lines: [await moneyLine(client, "You set aside", amount, currency)],
        notes: [
          `${await participantName(client, releaser)} decides how much is paid.`,
          `The rest returns to you at ${formatDeadline(until)}. You cannot take it back earlier.`,
        ],
      });
      return op("pay.hold", { payee, releaser, amount, currency, until });
    });
    return { hold: receipt.event("pay.held").hold };
  },
  report({ input, shown, result }) {
    const hold = idToText("hold", result.hold);
    return {
      message: `Set aside ${shown.amount} for ${shown.payee}.`,
      next: [{ ...suggest("pay.hold.release", hold), ...(input.releaser && { by: shown.releaser }) }],
    };
  },
  output: (out) => ({ hold: out.id("Hold", "hold", (it) => it.result.hold) }),
});

async function requirePaymentHold(client: TaskClient, id: Id<"hold">) {
  const hold: Hold = await client.require(holds, id);
  if (hold.owner.kind === "parties") return { ...hold, ...hold.owner };
  throw new InputError(
    "this hold is not money that was set aside for a payee",
    "It ends with its order, RFQ, contest or redemption.",
    "HOLD_OWNED",
  );
}

export const releaseHold = task({
  name: "pay.hold.release",
  operations: ["pay.post"],
  audience: ["verified"],
  title: "Release",
  summary: "Pay held money to its payee, as the releaser",
  examples: ["hold1… 20.00 --as ivo"],
  input: {
    hold: field
      .record(holds, { where: ({ owner }, { isMe }) => owner.kind === "parties" && isMe(owner.releaser) })
      .positional(),
    amount: field.money("Amount", "How much to pay. By default, all that is left").optional().positional(),
  },
  inbox: ["hold.post"],
  initial: {
    from: "hold",
    async read(client, id) {
      const { left, currency } = await requirePaymentHold(client, id);
      return { amount: await amountEntry(client, left, currency) };
    },
  },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { payer, payee, left, currency } = await requirePaymentHold(client, input.hold);
      const { amount = left } = input;
      if (amount > left) {
        throw new InputError(
          `the hold has only ${await client.money(left, currency)} left`,
          "Release at most that.",
          "INSUFFICIENT_FUNDS",
        );
      }
      await client.confirm({
        title: `Release money that ${await participantName(client, payer)} set aside`,
        lines: [
          await moneyLine(client, `To ${await participantName(client, payee)}`, amount, currency),
          await moneyLine(client, "Left on hold", left - amount, currency),
        ],
      });
      return op("pay.post", { hold: input.hold, amount });
    }),
  report: "Released the money.",
  output: (out) => ({ txid: out.text("Txid", (it) => bytesToHex(it.result.txid)) }),
});

/** The payer must wait until the hold expires, even if it is also the releaser. */
function mayCancel({ payer, owner, until }: Hold, { isMe, now }: Viewer): boolean {
  if (owner.kind !== "parties") return false;
  return isMe(payer) ? until !== undefined && now > until : isMe(owner.payee) || isMe(owner.releaser);
}

export const cancelHold = task({
  name: "pay.hold.cancel",
  operations: ["pay.void"],
  audience: ["verified"],
  title: "Return to the payer",
  summary: "Return held money to its payer, as the payee or the releaser",
  examples: ["hold1… --as mia"],
  input: { hold: field.record(holds, { where: mayCancel }).positional() },
  inbox: ["hold.post"],
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { payer, left, currency } = await client.require(holds, input.hold);
      const lines = [
        await moneyLine(client, `Back to ${await participantName(client, payer)}`, left, currency),
      ];
      await client.confirm({ title: "Cancel the hold", lines });
      return op("pay.void", input);
    }),
  report: "Returned the money to its payer.",
  output: (out) => ({ txid: out.text("Txid", (it) => bytesToHex(it.result.txid)) }),
});
