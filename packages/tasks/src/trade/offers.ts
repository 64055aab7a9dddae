/** A-1: a maker's standing price for a design. */

import { InputError, op } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { type Amount, type Duration, durationToText, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  designVersions,
  kits,
  type Machine,
  machines,
  type Offer,
  offers,
  orderTotal,
} from "@touchmark/state";
import { type HashedFile, storeDocuments } from "../files/order-documents.ts";
import { versionTitle } from "../records/design-metadata.ts";
import { type Found, participantName } from "../records/names.ts";
import { findRelated } from "../records/related.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { formatDeadline, moneyLine } from "../runtime/summary.ts";
import { describeTerms, plannedLines } from "./order-summary.ts";
import { checkPrice, completeTerms, currentDues, type OrderTerms } from "./order-terms.ts";

export interface OfferInput {
  readonly version: Id<"vers">;
  readonly currency: string;
  readonly unitPrice: Amount;
  /** The most units that buyers can order. */
  readonly qty: number;
  readonly leadTime: Duration;
  readonly expiresIn: Duration;
  /** Orders are accepted automatically, and each one holds the bond. */
  readonly isFirm?: boolean | undefined;
  /** Its model and region are advertised. The default is the caller's only kind of fabricator. */
  readonly machine?: Id<"mach"> | undefined;
  readonly kit?: Id<"kit"> | undefined;
  readonly licence?: Id<"licn"> | undefined;
  /** A percentage refers to the price of one unit. */
  readonly terms?: OrderTerms | undefined;
  /** It is stored as a public file, because any member may take the offer. */
  readonly contract?: HashedFile | undefined;
}

export function publishOffer(
  client: WorkflowClient,
  input: OfferInput,
): Promise<{ readonly offer: Id<"offr">; readonly files: readonly Id<"file">[] }> {
  const { version, currency, unitPrice, qty, leadTime, kit, licence, isFirm: firm = false } = input;
  const contract = input.contract?.digest;
  return client.run("offer.publish", { ...input, contract }, async (run) => {
    const receipt = await run.submit("publish", async () => {
      const maker = await client.me();
      const dues = await currentDues(client, { version, currency, kit });
      await checkPrice(client, { ...dues, unitPrice, currency });
      const deal = { version, currency, unitPrice, qty: 1, maker };
      const agreement = await completeTerms(client, { ...deal, contract }, input.terms ?? {});
      const { model: machineModel, region } = await advertisedMachine(client, input);
      const [until, dueAt] = [client.after(input.expiresIn), client.after(leadTime)];
      const sample = {
        ...agreement,
        ...dues,
        ...deal,
        buyer: maker,
        configDigest: undefined,
        acceptBy: dueAt,
        dueAt,
      };
      await client.confirm({
        title: `Offer up to ${qty} × ${await versionTitle(client, version)} until ${formatDeadline(until)}`,
        lines: [
          await moneyLine(client, "A buyer of one unit pays", orderTotal(sample), currency),
          ...(await plannedLines(client, sample)),
        ],
        notes: [
          `You deliver within ${durationToText(leadTime)}. ${firm ? "Each order is accepted automatically, and your bond is held." : "You can accept or decline each order."}`,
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
        qty,
        firm,
        until,
      });
    });
    const files = await storeDocuments(client, run, [input.contract], "public");
    return { offer: receipt.id("offr", "offer.published", "offer"), files };
  });
}

/** The caller's active fabricators. */
export async function ownFabricators(client: WorkflowClient): Promise<readonly Found<"mach", Machine>[]> {
  const me = await client.me();
  const where = (it: Machine) =>
    equalBytes(it.owner, me) && it.kind === "fabricator" && it.status === "ACTIVE";
  return await findRelated(client, machines, idToText("acct", me), where);
}

async function advertisedMachine(client: WorkflowClient, { machine, kit }: OfferInput): Promise<Machine> {
  if (machine !== undefined) return await client.require(machines, machine);
  const model = kit && (await client.require(kits, kit)).machineModel;
  const own = (await ownFabricators(client)).map((it) => it.record);
  const fitting = own.filter((it) => model === undefined || it.model === model);
  const [first] = fitting;
  if (first === undefined)
    throw new InputError(
      `you have no active fabricator${model === undefined ? "" : ` of the kit's model, ${model}`}`,
      "Register one with `touchmark machine register`.",
      "NOT_FOUND",
    );
  if (fitting.every((it) => it.model === first.model && it.region === first.region)) return first;
  const choices = fitting.map((it) => `  ${it.serial}  ${it.model}  ${it.region}`).join("\n");
  throw new InputError(
    "you have several kinds of fabricator",
    `Choose one with --machine:\n${choices}`,
    "AMBIGUOUS",
  );
}

export async function withdrawOffer(
  client: WorkflowClient,
  input: { readonly offer: Id<"offr"> },
): Promise<void> {
  await client.submit("offer.withdraw", input, () => op("offer.withdraw", input));
}

export interface OfferQuery {
  readonly version: Id<"vers">;
  readonly maker?: Id<"acct"> | undefined;
  readonly qty: number;
}

/** The offers that can be taken now, cheapest first. */
export async function findOffers(
  client: WorkflowClient,
  { version, maker, qty }: OfferQuery,
): Promise<readonly Found<"offr", Offer>[]> {
  const { priceSeq } = await client.require(designVersions, version);
  const fits = (it: Offer) =>
    it.status === "OPEN" &&
    equalBytes(it.agreement.version, version) &&
    (maker === undefined || equalBytes(it.maker, maker)) &&
    it.priceSeq === priceSeq &&
    it.qtyLeft >= qty;
  const found = await findRelated(client, offers, idToText("vers", version), fits);
  return found.toSorted((a, b) => a.record.unitPrice - b.record.unitPrice);
}

/** One indented line per offer, for an error's advice. */
export async function listOffers(
  client: WorkflowClient,
  found: readonly Found<"offr", Offer>[],
): Promise<string> {
  const lines = found.map(async ({ id, record: { maker, unitPrice, agreement, leadTime } }) => {
    const price = await client.money(unitPrice, agreement.currency);
    return `  ${shortId("offr", id)}  ${await participantName(client, maker)}  ${price} each  within ${durationToText(leadTime)}`;
  });
  return (await Promise.all(lines)).join("\n");
}
