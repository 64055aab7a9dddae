/** Selling, lending and pledging a unit, and reporting it as missing. */

import { InputError, op } from "@touchmark/client";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { jobs, orders, type Unit, units } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { priceField, TRANSFER_FIELDS, transferTerms } from "../../fields/transfer.ts";
import { isAtRest, isLoose, isSellable, unitFields, wherePrivate } from "../../fields/units.ts";
import { acknowledgementFor, acknowledgeWarningsField, despiteWarningsField } from "../../fields/warnings.ts";
import { requireLive } from "../../records/live-units.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { confirmPurchase, dueLines } from "../payments/sales.ts";
import { readNextSteps } from "../trade/order-page.ts";

const whereOwned = (fits: (unit: Unit) => boolean) =>
  wherePrivate((it, { isMe }) => isMe(it.owner) && fits(it));

export const transferUnit = task({
  name: "unit.transfer",
  operations: ["unit.offer"],
  title: "Transfer",
  summary: "Offer a unit to another participant",
  examples: ["WHEEL-HUB-1 --to ben --price 12.50 --as cy"],
  input: {
    ...unitFields({
      where: wherePrivate(
        (it, { isMe }) =>
          isLoose(it) &&
          !it.isInTransit &&
          it.offer === undefined &&
          it.flag === "none" &&
          [it.owner, it.custodian].some(isMe),
      ),
    }),
    ...TRANSFER_FIELDS,
    only: field
      .choice(
        "Transfer only",
        "Leave it out to transfer both rights. Custody alone is for a loan or a repair",
        ["ownership", "custody"],
      )
      .optional(),
    coreDeposit: priceField("Core deposit", "The buyer gets it back for a used unit of this design")
      .under("Ask for a used unit in return")
      .inDomain("remanufacture"),
    coreTerm: field
      .duration("Time to return a core", "How long the buyer has to return the used unit")
      .default("90d")
      .under("Ask for a used unit in return")
      .inDomain("remanufacture"),
    acknowledgeWarnings: despiteWarningsField,
  },
  inbox: ["unit.handBack"],
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { unit, only, coreDeposit, coreTerm: term } = input;
      const [what, terms] = [only ?? "both", transferTerms(client, input)] as const;
      const isSale = what !== "custody" || terms.price !== undefined;
      const { serial, offer } = await (isSale ? requireLive(client, unit) : client.require(units, unit));
      if (offer !== undefined && offer.until > client.now()) {
        throw new InputError(`${serial} is already offered`, "Cancel that offer first.", "WRONG_STATUS", {
          fix: suggest("unit.cancel-transfer", idToText("unit", unit)),
        });
      }
      const coreCharge = coreDeposit?.amount ? { ...coreDeposit, term } : undefined;
      return op("unit.offer", { unit, what, ...terms, coreCharge });
    }),
  report: ({ input, shown }) => ({
    message: `Offered ${shown.unit} to ${shown.to}.`,
    next: [{ ...suggest("unit.accept", idToText("unit", input.unit)), by: shown.to }],
  }),
});

/** Any maker can copy a serial number, and offer that unit to the user. */
const OFFERED_UNIT = unitFields({
  mustBeUnique: true,
  where: wherePrivate((it, { isMe }) => isMe(it.offer?.to)),
});

export const acceptUnit = task({
  name: "unit.accept",
  operations: ["unit.accept"],
  title: "Accept",
  summary: "Accept a unit that is offered to you, and pay its price",
  examples: ["WHEEL-HUB-1 --as ben"],
  input: { ...OFFERED_UNIT, acknowledgeWarnings: acknowledgeWarningsField },
  inbox: ["unit.accept"],
  execute: (client, { unit, acknowledgeWarnings }, run) =>
    run.submitOnly(async () => {
      const { serial, offer, owner, custodian, partChanges = 0 } = await client.require(units, unit);
      const seller = offer?.what === "custody" ? custodian : owner;
      if (offer === undefined || seller === undefined) {
        throw new InputError(
          `${serial} is not offered`,
          "Ask its owner to transfer it to you.",
          "WRONG_STATUS",
        );
      }

      const { what, price, coreCharge } = offer;
      const retry = suggest("unit.accept", idToText("unit", unit));
      const acknowledged =
        what === "custody" ? undefined : await acknowledgementFor(client, unit, acknowledgeWarnings, retry);
      const goods = what === "both" ? serial : `the ${what} of ${serial}`;
      const acceptance = op("unit.accept", { unit, acknowledged, what, price, coreCharge, partChanges });
      return await confirmPurchase(client, goods, seller, acceptance);
    }),
  report: ({ input, shown }) => ({
    message: `Accepted ${shown.unit}.`,
    next: [suggest("unit.seal.scan", idToText("unit", input.unit))],
  }),
});

/** whether the caller is the order's buyer, and its pending outcome pays for the unit. */
async function mustStillPay(client: TaskClient, id: Id<"ordr">, unit: Id<"unit">): Promise<boolean> {
  const order = await getIfReadable(client, orders, id);
  if (order === undefined || !equalBytes(order.terms.buyer, await client.me())) return false;
  const otherwise = (await readNextSteps(client, id, order))?.otherwise;
  if (otherwise?.kind !== "settle" || otherwise.cause !== "notice") return false;
  return otherwise.settlement.payable.some((it) => equalBytes(it, unit));
}

export const rejectUnit = task({
  name: "unit.reject",
  operations: ["unit.rescind"],
  title: "Reject the transfer",
  summary: "Reject a unit that is offered to you",
  examples: ["WHEEL-HUB-1 --as ben"],
  input: OFFERED_UNIT,
  inbox: ["unit.accept"],
  async execute(client, { unit }, run) {
    const { order } = (await getIfReadable(client, units, unit)) ?? {};
    await run.submitOnly(() => op("unit.rescind", { unit }));
    return order !== undefined && (await mustStillPay(client, order, unit)) ? order : undefined;
  },
  report: ({ shown, result: order }) =>
    order === undefined
      ? `Rejected the offer of ${shown.unit}.`
      : {
          message: `Rejected the offer of ${shown.unit}. This does not stop the payment, because the order's notice has begun. Unless you open a dispute, you pay for the unit.`,
          next: [suggest("dispute.create.order", idToText("ordr", order))],
        },
});

export const cancelUnitTransfer = task({
  name: "unit.cancel-transfer",
  operations: ["unit.rescind"],
  title: "Cancel the transfer",
  summary: "Cancel your offer of a unit",
  examples: ["WHEEL-HUB-1 --as cy"],
  input: unitFields({
    where: wherePrivate(
      (it, { client, isMe }) =>
        !!it.offer &&
        isMe(it.offer.what === "custody" ? it.custodian : it.owner) &&
        (!isMe(it.maker) || isAtRest(client, it)),
    ),
  }),
  execute: (_, { unit }, run) => run.submitOnly(() => op("unit.rescind", { unit })),
  report: ({ shown }) => `Cancelled the offer of ${shown.unit}.`,
});

export const pledgeUnit = task({
  name: "unit.pledge",
  operations: ["unit.pledge"],
  title: "Pledge",
  summary: "Pledge a unit to a financier as collateral",
  examples: ["WHEEL-HUB-1 --to financier --as cy"],
  input: {
    ...unitFields({ where: whereOwned((it) => isSellable(it) && !it.offer) }),
    to: field.participant("Financier", "Only this participant can release the unit", "financier"),
  },
  execute: (client, { unit, to }, run) =>
    run.submitOnly(async () => {
      await requireLive(client, unit);
      return op("unit.pledge", { unit, to });
    }),
  report: ({ shown }) => `Pledged ${shown.unit} to ${shown.to}.`,
});

export const releaseUnit = task({
  name: "unit.release",
  operations: ["unit.release"],
  title: "Release the pledge",
  summary: "Release a unit that is pledged to you",
  examples: ["WHEEL-HUB-1 --as financier"],
  input: unitFields({ where: wherePrivate((it, { isMe }) => isMe(it.lien)) }),
  execute: (_, { unit }, run) => run.submitOnly(() => op("unit.release", { unit })),
  report: ({ shown }) => `Released ${shown.unit}.`,
});

export const regulariseUnit = task({
  name: "unit.regularise",
  operations: ["unit.regularise"],
  audience: ["maker"],
  title: "Pay the royalties",
  summary: "Pay the royalties of a unit whose order failed, so that you can sell it",
  examples: ["WHEEL-HUB-1 --as mia"],
  input: unitFields({
    where: wherePrivate(async (it, { client, isMe }) => {
      if (!isMe(it.maker) || it.royalty !== "DUE" || it.status !== "MADE") return false;
      const status = it.order && (await getIfReadable(client, orders, it.order))?.status;
      return status === undefined || status === "SETTLED" || status === "CANCELLED";
    }),
  }),
  execute: (client, { unit }, run) =>
    run.submitOnly(async () => {
      const { serial, job } = await client.require(units, unit);
      const lines = await dueLines(client, await client.require(jobs, job), 1);
      if (lines.length > 0) await client.confirm({ title: `Pay what is due on ${serial}`, lines });
      return op("unit.regularise", { unit });
    }),
  report: ({ input, shown }) => ({
    message: `${shown.unit} can now be sold.`,
    next: [suggest("unit.transfer", idToText("unit", input.unit))],
  }),
});

export const flagUnit = task({
  name: "unit.flag",
  operations: ["unit.flag"],
  title: "Report missing",
  summary: "Flag your unit as stolen or lost. Its passport then shows a warning, and it cannot be sold",
  examples: ["WHEEL-HUB-1 stolen --as cy"],
  input: {
    ...unitFields({ where: whereOwned((it) => it.flag === "none") }),
    flag: field.choice("What happened", undefined, ["stolen", "lost"]).positional(),
  },
  execute: (_, { unit, flag }, run) => run.submitOnly(() => op("unit.flag", { unit, flag })),
  report: ({ shown }) => `Flagged ${shown.unit} as ${shown.flag}.`,
});

export const unflagUnit = task({
  name: "unit.unflag",
  operations: ["unit.unflag"],
  title: "Report as found",
  summary: "Clear a unit's stolen or lost flag",
  examples: ["WHEEL-HUB-1 --as cy"],
  input: unitFields({ where: whereOwned((it) => it.flag !== "none") }),
  execute: (_, { unit }, run) => run.submitOnly(() => op("unit.unflag", { unit })),
  report: ({ shown }) => `Cleared the flag of ${shown.unit}.`,
});
