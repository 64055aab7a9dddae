/** A-1: a maker's standing price for a design. */

import { InputError, op } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { durationToText, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  designVersions,
  kits,
  type Machine,
  machines,
  type Offer,
  offers,
  orderTotal,
  royaltiesAndKitFee,
} from "@touchmark/state";
import { field } from "../fields/field.ts";
import { storeDocuments } from "../files/order-documents.ts";
import { task } from "../reads/task.ts";
import { versionTitle } from "../records/design-metadata.ts";
import { type Found, participantName } from "../records/names.ts";
import { findMine, findRelated } from "../records/related.ts";
import type { TaskClient } from "../runtime/client.ts";
import { formatDeadline, moneyLine } from "../runtime/summary.ts";
import { suggest } from "../runtime/task.ts";
import { termsDigest } from "../runtime/terms.ts";
import {
  contractField,
  currencyField,
  dealKitField,
  dealLicenceField,
  designField,
  fabricatorField,
  hashOptional,
} from "./deal-fields.ts";
import { describeTerms, plannedLines } from "./order-summary.ts";
import { checkPrice, completeTerms, currentDues } from "./order-terms.ts";
import { chosenTerms } from "./term-fields.ts";
import { termsFields } from "./terms-file.ts";

const QUANTITY_MAX = 1_000_000;

export const createOffer = task({
  name: "trade.offer.create",
  operations: ["offer.publish"],
  audience: ["maker"],
  title: "Publish the offer",
  summary: "Publish your price for making a design",
  details:
    "A buyer's order then uses this price and these terms. The offer ends if the design's royalty changes. A percentage in the terms refers to the price of one unit.",
  examples: ['"Wheel hub" --price 12.00 --lead-time 7d --terms sealed --as mia'],
  input: {
    version: designField,
    unitPrice: field
      .money("Unit price", "The price per unit, including VAT, royalties and the network's fee", {
        mayBeZero: true,
      })
      .flag("price"),
    currency: currencyField,
    quantity: field
      .integer("Units on offer", "The most units that you offer, across all orders", 1, QUANTITY_MAX)
      .default("100"),
    leadTime: field.duration("Lead time", "The time from an order to its delivery").default("14d"),
    expires: field.deadline("Open for", "How long the offer stays open").default("30d"),
    machine: fabricatorField("The machine whose model and region buyers see, if you have several kinds"),
    isFirm: field
      .flag("Accept orders automatically", "Accept every order automatically. Your bonds are held in advance")
      .flag("firm"),
    maxOrders: field
      .integer(
        "Most orders",
        "The number of bonds that a firm offer holds. Each order uses one",
        1,
        QUANTITY_MAX,
      )
      .default("10")
      .onlyIf("isFirm", "true"),
    ...termsFields,
    kit: dealKitField((context) => context.valueOf(designField)),
    licence: dealLicenceField("The licence on which a firm offer reserves its units", (context) =>
      context.valueOf(designField),
    ),
    contract: contractField("It is a public file, because any member may take the offer"),
  },
  async execute(client, input, run) {
    const { version, currency, unitPrice, quantity, leadTime, kit, licence, isFirm: firm } = input;
    const contract = await hashOptional(input.contract);
    const receipt = await run.submitOnly(async () => {
      const maker = await client.me();
      const dues = await currentDues(client, { version, currency, kit });
      await checkPrice(client, { ...dues, unitPrice, currency });
      const deal = { version, currency, unitPrice, quantity: 1, maker };
      const agreement = await completeTerms(
        client,
        { ...deal, contract: contract?.digest },
        chosenTerms(input),
      );
      const { model: machineModel, region } = await advertisedMachine(client, input.machine, kit);
      const until = client.after(input.expires);
      const dueAt = client.after(leadTime);
      const sample = {
        ...agreement,
        ...dues,
        ...deal,
        buyer: maker,
        configDigest: undefined,
        acceptBy: dueAt,
        dueAt,
      };
      const maxOrders = Math.min(quantity, input.maxOrders ?? quantity);
      const bonds = firm ? agreement.bond * maxOrders : 0;
      await client.confirm({
        terms: termsDigest(version, royaltiesAndKitFee(dues)),
        title: `Offer up to ${quantity} × ${await versionTitle(client, version)} until ${formatDeadline(until)}`,
        lines: [
          await moneyLine(client, "A buyer of one unit pays", orderTotal(sample), currency),
          ...(await plannedLines(client, sample)),
          ...(bonds > 0 ? [await moneyLine(client, "Your bonds, held now", bonds, currency)] : []),
        ],
        notes: [
          `You deliver within ${durationToText(leadTime)}. ${firm ? "Each order is accepted automatically. Other businesses can work out how many units are left." : "You can accept or reject each order."}`,
          ...(bonds > 0
            ? [`The offer closes after order number ${maxOrders}. Unused bonds return when it ends.`]
            : []),
          ...(firm && agreement.paymentTerms !== undefined
            ? ["Any verified buyer that is not in default can order on credit, without your approval."]
            : []),
          ...(await describeTerms(client, agreement)),
        ],
      });
      return op("offer.publish", {
        agreement,
        kit,
        licence,
        machineModel,
        region,
        unitPrice,
        leadTime,
        quantity,
        firm,
        until,
        maxDuesPerUnit: royaltiesAndKitFee(dues),
        maxOrders,
      });
    });
    const files = await storeDocuments(client, run, [contract], "public");
    return { offer: receipt.event("offer.published").offer, files };
  },
  async report({ client, input, result }) {
    const offer = idToText("offr", result.offer);
    const maker = await participantName(client, await client.me());
    return {
      message: "Published the offer.",
      next: [
        { ...suggest("order.create", idToText("vers", input.version), { maker }), by: "a buyer" },
        suggest("trade.offer.show", offer),
      ],
    };
  },
  output: (out) => ({
    offer: out.id("Offer", "offr", (it) => it.result.offer),
    files: out.ids("Files", "file", (it) => it.result.files),
  }),
});

/** The caller's active fabricators. */
export function ownFabricators(client: TaskClient): Promise<readonly Found<"mach", Machine>[]> {
  return findMine(
    client,
    machines,
    (it, me) => equalBytes(it.owner, me) && it.kind === "fabricator" && it.status === "ACTIVE",
  );
}

async function advertisedMachine(
  client: TaskClient,
  machine: Id<"mach"> | undefined,
  kit: Id<"kit"> | undefined,
): Promise<Machine> {
  if (machine !== undefined) return await client.require(machines, machine);
  const model = kit && (await client.require(kits, kit)).machineModel;
  const own = (await ownFabricators(client)).map((it) => it.record);
  const fitting = own.filter((it) => model === undefined || it.model === model);
  const [first] = fitting;
  if (first === undefined) {
    throw new InputError(
      `you have no active fabricator${model === undefined ? "" : ` of the kit's model, ${model}`}`,
      "",
      "NOT_FOUND",
      { fix: suggest("production.machine.create") },
    );
  }
  if (fitting.every((it) => it.model === first.model && it.region === first.region)) return first;
  const choices = fitting.map((it) => `  ${it.serial}  ${it.model}  ${it.region}`).join("\n");
  throw new InputError(
    "you have several kinds of fabricator",
    `Choose one of these machines:\n${choices}`,
    "AMBIGUOUS",
  );
}

export const cancelOffer = task({
  name: "trade.offer.cancel",
  operations: ["offer.withdraw"],
  audience: ["maker"],
  title: "Cancel the offer",
  summary: "Cancel your offer",
  details: "Unused bonds return to you. Existing orders are not affected.",
  examples: ['"Wheel hub" --as mia'],
  input: {
    offer: field
      .record(offers, { where: (it, { isMe }) => it.status === "OPEN" && isMe(it.maker) })
      .positional(),
  },
  execute: (_, input, run) => run.submitOnly(() => op("offer.withdraw", input)),
  report: "Cancelled the offer.",
});

export interface OfferQuery {
  readonly version: Id<"vers">;
  readonly maker?: Id<"acct"> | undefined;
  readonly quantity: number;
}

/** The offers that are open, cheapest first. Only its maker knows how much of a firm offer is left. */
export async function findOffers(
  client: TaskClient,
  { version, maker, quantity }: OfferQuery,
): Promise<readonly Found<"offr", Offer>[]> {
  const { priceSeq } = await client.require(designVersions, version);
  const fits = (it: Offer) =>
    it.status === "OPEN" &&
    equalBytes(it.agreement.version, version) &&
    (maker === undefined || equalBytes(it.maker, maker)) &&
    it.priceSeq === priceSeq &&
    it.quantity >= quantity;
  const found = await findRelated(client, offers, idToText("vers", version), fits);
  return found.toSorted((a, b) => a.record.unitPrice - b.record.unitPrice);
}

/** One indented line per offer, for an error's advice. */
export async function listOffers(
  client: TaskClient,
  found: readonly Found<"offr", Offer>[],
): Promise<string> {
  const lines = found.map(async ({ id, record: { maker, unitPrice, agreement, leadTime } }) => {
    const price = await client.money(unitPrice, agreement.currency);
    return `  ${shortId("offr", id)}  ${await participantName(client, maker)}  ${price} each  within ${durationToText(leadTime)}`;
  });
  return (await Promise.all(lines)).join("\n");
}
