/** placing, accepting and cancelling orders. */

import { InputError, op } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { type Amount, DAY, Duration, durationToText, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  currentArbiter,
  designs,
  designVersions,
  escrowTotal,
  finalDeadline,
  jobs,
  type Licence,
  licenceCovers,
  licences,
  type Offer,
  type Order,
  offers,
  orders,
  orderTotal,
  royaltiesAndKitFee,
  type Terms,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { versionTitle } from "../../records/design-metadata.ts";
import { participantName } from "../../records/names.ts";
import { hasPartConsent } from "../../records/part-lookup.ts";
import { findRelated } from "../../records/related.ts";
import type { Deadline, TaskClient } from "../../runtime/client.ts";
import type { Values } from "../../runtime/field.ts";
import { type Entries, readEntries } from "../../runtime/input.ts";
import { withProvenState } from "../../runtime/proven-state.ts";
import type { Run } from "../../runtime/run.ts";
import { formatDeadline, moneyLine } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { termsDigest } from "../../runtime/terms.ts";
import { storeDocuments } from "../../shared/files/order-documents.ts";
import { ensureMessageKey } from "../../shared/messages/keys.ts";
import { isPurchase } from "../../shared/pricing/price-check.ts";
import { describeCredit, describeDueDate, plannedLines } from "../../shared/trade/payment-text.ts";
import { type OrderPayout, plannedPayouts } from "../../shared/trade/payouts.ts";
import { requireFunds } from "../payments/payments.ts";
import { checkSubOrder } from "./bills.ts";
import {
  configurationField,
  contractField,
  currencyField,
  dealKitField,
  dealLicenceField,
  designField,
  hashOptional,
  OTHER_OPTIONS,
  parentField,
  quantityField,
} from "./deal-fields.ts";
import { findOffers, listOffers } from "./offers.ts";
import { orderField, orderOutput, orderReport, requireOrderFor } from "./order-checks.ts";
import { buyerLines, describeGoods, describeTerms, kitFeeNotes } from "./order-summary.ts";
import { checkPrice, completeTerms, currentDues } from "./order-terms.ts";
import { confirmPurchaseAcceptance, mayLeavePurchase } from "./rate-card-orders.ts";
import { chosenTerms } from "./term-fields.ts";
import { termsFields } from "./terms-file.ts";

const DEFAULT_DUE_DAYS = 14n;
const DEFAULT_ACCEPT_DAYS = 3n;
/** A taken licence has no scrap allowance, so its quota must cover remakes. Unused quota costs nothing. */
const QUOTA_PER_ORDERED_UNIT = 2;

const READERS = "It is stored encrypted, for the maker and the arbiter";

const orderFields = {
  version: designField,
  maker: field.participant("Maker", "Who makes the units", "maker"),
  quantity: quantityField.default("1"),
  unitPrice: field
    .money(
      "Price per unit",
      "The price per unit, including VAT and royalties. Default: that of the maker's offer",
      {
        mayBeZero: true,
      },
    )
    .flag("price")
    .optional(),
  currency: currencyField,
  dueIn: field
    .deadline("Deliver within", "The time until delivery. Default: the offer's lead time, or 14d")
    .flag("due")
    .optional(),
  configuration: configurationField(READERS),
  ...termsFields,
  offer: field
    .record(offers, { hint: "The id of the maker's offer, if it has several" })
    .optional()
    .under(OTHER_OPTIONS),
  acceptWithin: field
    .deadline("Time to accept", "How long the maker has to accept. Default: up to 3d")
    .optional()
    .under(OTHER_OPTIONS),
  kit: dealKitField((context) => context.valueOf(designField)),
  parent: parentField,
  contract: contractField(READERS),
};

type OrderInput = Values<typeof orderFields>;

export const createOrder = task({
  name: "order.create",
  operations: ["order.place", "offer.take"],
  title: "Place the order",
  summary: "Order units of a design from a maker",
  details:
    "Your payment is held in escrow until you receive the units. Without a price, the price and the terms come from the maker's offer. To compare prices, create a request for quotes.",
  examples: [
    '"Wheel hub" --maker mia --quantity 3 --due 14d --price 12.00 --as cy',
    '"Wheel hub" --maker mia --price 12.00 --terms inspected --inspector ivo --as cy',
  ],
  input: orderFields,
  async execute(client, input, run) {
    const documents = [await hashOptional(input.contract), await hashOptional(input.configuration)];
    const receipt = await run.submitOnly(async () => {
      const { terms, operation, offer, isFirm } = await draftOrder(client, input);
      await confirmPlacement(client, terms, offer, isFirm);
      return operation;
    });
    const { order } = receipt.event("order.placed");
    const record = await client.require(orders, order);
    const files = await storeDocuments(client, run, documents, documentReaders(record));
    return { order, status: record.status, files };
  },
  report: ({ client, result }) => orderReport(client, result.order, "Placed the order."),
  output: (out) => ({ ...orderOutput(out), files: out.ids("Files", "file", (it) => it.result.files) }),
});

/** The participants that can read the documents about an order. */
export function documentReaders(order: Order): readonly Id<"acct">[] {
  return [order.terms.buyer, order.terms.maker, currentArbiter(order)];
}

/**
 * Completes the terms of an order, and builds its operation without signing it. If the buyer changes nothing in the
 * maker's offer, the operation takes that offer. Otherwise it places a new order, for which an offer only supplies
 * defaults.
 */
async function draftOrder(client: TaskClient, input: OrderInput) {
  const { version, maker, quantity, currency, parent } = input;
  await checkSubOrder(client, input);

  const { unitPrice, id, offer } = await resolvePrice(client, input);
  const kit = input.kit ?? offer?.kit;
  const dues = await currentDues(client, { version, currency, kit });
  await checkPrice(client, { ...dues, unitPrice, currency });

  const deal = { version, currency, unitPrice, quantity, buyer: await client.me(), maker };
  const contract = input.contract?.digest;
  const configDigest = input.configuration?.digest;
  const agreed = await completeTerms(client, { ...deal, contract }, chosenTerms(input), offer?.agreement);
  const agreement = { ...agreed, quantity, configDigest };
  const terms = { ...agreement, ...dues, ...deal };

  if (id !== undefined && offer !== undefined && takesAsOffered(client, input, offer)) {
    if (quantity > offer.quantity) {
      throw new InputError("the offer has too few units left", `Order at most ${offer.quantity}.`);
    }
    return {
      terms: { ...terms, ...offeredDeadlines(client, offer) },
      operation: op("offer.take", { offer: id, quantity, configDigest, parent }),
      offer: id,
      isFirm: offer.firm,
    };
  }

  const { acceptBy, dueAt } = requestedDeadlines(client, input, offer);
  const maxDuesPerUnit = royaltiesAndKitFee(dues);
  return {
    terms: { ...terms, acceptBy, dueAt },
    operation: op("order.place", {
      maker,
      agreement,
      kit,
      unitPrice,
      acceptBy,
      dueAt,
      parent,
      maxDuesPerUnit,
    }),
    offer: id,
    isFirm: false,
  };
}

/** Taking an offer gives the maker half of the lead time to accept, but no longer than the offer lasts. */
function offeredDeadlines(client: TaskClient, { leadTime, until }: Offer) {
  const dueAt = client.after(leadTime);
  const halfway = client.after(Duration.of(client.timeUntil(leadTime) / 2n));
  return { acceptBy: until < halfway ? until : halfway, dueAt };
}

/** The deadlines that the buyer has entered, or else their defaults. */
function requestedDeadlines(client: TaskClient, input: OrderInput, offer: Offer | undefined) {
  const dueIn = input.dueIn ?? offer?.leadTime ?? Duration.of(DEFAULT_DUE_DAYS * DAY);
  const dueAt = client.after(dueIn);
  const acceptBy = client.after(acceptanceDeadline(client, input, client.timeUntil(dueIn)));
  return { acceptBy, dueAt };
}

export interface OrderPreview {
  readonly terms: Terms;
  readonly payouts: readonly OrderPayout[];
  /** The order would be accepted at once. */
  readonly isFirm: boolean;
}

/** The terms and payouts that `createOrder` would ask the buyer to confirm. It signs nothing. */
export async function previewOrder(client: TaskClient, entries: Entries): Promise<OrderPreview> {
  const { terms, isFirm } = await draftOrder(client, await readEntries(client, orderFields, entries));
  return { terms, isFirm, payouts: await withProvenState(client, (state) => plannedPayouts(state, terms)) };
}

/** Whether the maker cannot start until the design's owner grants a licence. Unreadable licences do not count. */
export async function needsLicenceGrant(
  client: TaskClient,
  deal: Pick<Terms, "maker" | "version" | "quantity">,
  order?: Id<"ordr">,
): Promise<boolean> {
  const { policy } = await client.require(designVersions, deal.version);
  if (policy !== "private" || (await hasPartConsent(client, deal.version, deal.maker))) return false;
  return (await usableLicence(client, order, deal, deal.quantity)) === undefined;
}

/** Any change makes the order a new request, which the maker may reject even if its offer is firm. */
function takesAsOffered(client: TaskClient, input: OrderInput, offer: Offer): boolean {
  const { unitPrice, kit, contract, acceptWithin, dueIn } = input;
  const isChanged =
    Object.keys(chosenTerms(input)).length > 0 ||
    [unitPrice, kit, contract, acceptWithin].some((it) => it !== undefined);
  return !isChanged && (dueIn === undefined || (offer.firm && offer.leadTime <= client.timeUntil(dueIn)));
}

function acceptanceDeadline(client: TaskClient, { acceptWithin }: OrderInput, dueIn: Duration): Deadline {
  const usual = Duration.of(DEFAULT_ACCEPT_DAYS * DAY);
  if (acceptWithin === undefined) return usual < dueIn / 2n ? usual : Duration.of(dueIn / 2n);
  const period = client.timeUntil(acceptWithin);
  if (period < dueIn) return acceptWithin;
  throw new InputError(
    `the maker has ${durationToText(period)} to accept, but the order is due in ${durationToText(dueIn)}`,
    "Make the time to accept shorter than the time until delivery.",
  );
}

interface Price {
  readonly unitPrice: Amount;
  readonly id?: Id<"offr">;
  readonly offer?: Offer;
}

/**
 * Finds the unit price, and the offer that the order is based on. A price without a named offer needs none. Otherwise
 * the offer is the named one, or else the maker's only one, and an entered price replaces its price.
 */
async function resolvePrice(client: TaskClient, input: OrderInput): Promise<Price> {
  const { unitPrice, offer: named } = input;
  if (unitPrice !== undefined && named === undefined) return { unitPrice };

  const id = named ?? (await onlyOffer(client, input));
  const offer = await client.require(offers, id);
  const { version, currency } = offer.agreement;
  const matchesOrder =
    equalBytes(offer.maker, input.maker) && equalBytes(version, input.version) && currency === input.currency;
  if (!matchesOrder) {
    throw new InputError(
      `offer ${shortId("offr", id)} is for another maker, design or currency`,
      "",
      "USAGE",
      { fix: suggest("trade.offer.show", idToText("offr", id)) },
    );
  }

  return { unitPrice: unitPrice ?? offer.unitPrice, id, offer };
}

async function onlyOffer(client: TaskClient, { version, maker, quantity }: OrderInput): Promise<Id<"offr">> {
  const all = await findOffers(client, { version, quantity });
  const own = all.filter(({ record }) => equalBytes(record.maker, maker));
  const [only] = own;
  if (only !== undefined && own.length === 1) return only.id;

  const name = await participantName(client, maker);
  if (only !== undefined) {
    throw new InputError(
      `${name} has ${own.length} offers for this design`,
      `Choose one of these offers:\n${await listOffers(client, own)}`,
      "AMBIGUOUS",
    );
  }

  const others = all.length === 0 ? "" : `\nOther makers offer it:\n${await listOffers(client, all)}`;
  throw new InputError(
    `${name} has no open offer for ${await describeGoods(client, { quantity, version })}, so the price is unknown`,
    `Propose a unit price, or ask makers for quotes.${others}`,
    "PRICE_UNKNOWN",
    { fix: suggest("trade.rfq.create", idToText("vers", version)) },
  );
}

async function confirmPlacement(
  client: TaskClient,
  terms: Terms,
  offer: Id<"offr"> | undefined,
  isFirm: boolean,
): Promise<void> {
  const { currency, arbiterFee, unitPrice } = terms;
  const escrow = escrowTotal(terms);
  await requireFunds(client, escrow + arbiterFee, currency);
  const maker = await participantName(client, terms.maker);
  await client.confirm({
    // Without an offer, the buyer has set the price, which includes the royalties.
    terms: offer && termsDigest(offer),
    title: `Order ${await describeGoods(client, terms)} from ${maker} at ${await client.money(unitPrice, currency)} each`,
    lines: [
      ...(await buyerLines(client, terms)),
      await moneyLine(client, "Refundable deposit, for an arbiter's fee", arbiterFee, currency),
      await moneyLine(client, "Total held now", escrow + arbiterFee, currency),
    ],
    notes: [
      isFirm
        ? "The offer is firm, so the order is accepted at once."
        : `You are refunded unless ${maker} accepts by ${formatDeadline(terms.acceptBy)}.`,
      describeDueDate(terms),
      ...(await describeTerms(client, terms)),
      ...kitFeeNotes(terms),
    ],
  });
}

const placedOrder = orderField(["accept"]).positional();

export const acceptOrder = task({
  name: "order.accept",
  operations: ["order.accept", "licence.take", "order.useLicence"],
  audience: ["maker"],
  title: "Accept the order",
  summary: "Accept an order, as its maker",
  details:
    "Your bond is held until the order ends. If the design needs a licence, one of yours is used or a new one is taken. For an order that is already accepted, this only attaches the licence.\n\nFor an order on your rate card, you first see the price that the card gives. Afterwards you can read the delivery address and download the file.",
  examples: ['"Wheel hub" --as mia'],
  inbox: ["order.accept", "shop.accept"],
  input: {
    order: placedOrder,
    licence: dealLicenceField(
      "The licence to use. Default: one of yours or, if the design allows it, a new one",
      async (context) =>
        (await context.client.require(orders, await context.valueOf(placedOrder))).terms.version,
    ).hiddenBy("order"),
  },
  async execute(client, input, run) {
    const { order: id } = input;
    const { status } = await client.require(orders, id);
    if (!(status === "ACCEPTED" || status === "MAKING") || (await run.isSigned("accept"))) {
      await run.submit("accept", async () => {
        const order = await requireOrderFor(client, id, "accept");
        const licence = input.licence ?? (await usableLicence(client, id, order.terms, order.terms.quantity));
        const notes = licence === undefined ? await licenceNotes(client, order.terms.version) : [];
        if (isPurchase(order)) {
          await requireFunds(client, order.terms.bond, order.terms.currency);
          await ensureMessageKey(client, run);
          await confirmPurchaseAcceptance(client, id, order, notes);
        } else {
          await confirmAcceptance(client, id, order.terms, notes);
        }
        return op("order.accept", { order: id, licence });
      });
    }
    return { licence: await licenseOrder(client, run, id, input.licence) };
  },
  report: ({ client, input }) => orderReport(client, input.order, "Accepted the order."),
  output: (out) => ({
    ...orderOutput(out),
    licence: out.optional.id("Licence", "licn", (it) => it.result.licence),
  }),
});

async function confirmAcceptance(
  client: TaskClient,
  id: Id<"ordr">,
  terms: Terms,
  notes: readonly string[],
): Promise<void> {
  const { currency, bond } = terms;
  await client.confirm({
    terms: termsDigest(id),
    title: `Accept the order for ${await describeGoods(client, terms)} from ${await participantName(client, terms.buyer)}`,
    lines: [
      await moneyLine(client, "The buyer pays", orderTotal(terms), currency),
      ...(await plannedLines(client, terms)),
      await moneyLine(client, "Your bond, held until the order ends", bond, currency),
    ],
    notes: [
      describeDueDate(terms),
      ...(await describeTerms(client, terms)),
      ...(terms.paymentTerms === undefined ? [] : [await describeCredit(client, terms.buyer)]),
      ...notes,
    ],
  });
}

/** What a maker without a licence should know before it commits. */
export async function licenceNotes(client: TaskClient, id: Id<"vers">): Promise<readonly string[]> {
  const { policy, design } = await client.require(designVersions, id);
  if (policy !== "private" || (await hasPartConsent(client, id, await client.me()))) return [];
  const { owner: ownerId } = await client.require(designs, design);
  const owner = await participantName(client, ownerId);
  return [
    `${await versionTitle(client, id)} is private. You cannot start until ${owner} grants you a licence.`,
  ];
}

export async function usableLicence(
  client: TaskClient,
  order: Id<"ordr"> | undefined,
  { maker, version }: Pick<Terms, "maker" | "version">,
  units: number,
): Promise<Id<"licn"> | undefined> {
  if ((await client.require(designVersions, version)).policy === "open") return undefined;
  const fits = (it: Licence) =>
    it.status === "ACTIVE" &&
    equalBytes(it.grantee, maker) &&
    licenceCovers(it, { maker, version, order, test: false }) &&
    it.quota - it.used - it.reserved >= units;
  const found = await findRelated(client, licences, idToText("acct", maker), fits);
  // A licence for this order has no other use, and one for a single machine limits the jobs.
  const rank = ({ record }: { readonly record: Licence }) =>
    (record.order ? 0 : 2) + (record.machine ? 1 : 0);
  return found.toSorted((a, b) => rank(a) - rank(b))[0]?.id;
}

/** How many of an order's units are neither made nor covered by a job. */
export async function unplannedUnits(client: TaskClient, order: Order): Promise<number> {
  let missing = order.terms.quantity - order.units.length;
  for (const id of order.jobs) {
    const { quantity, made } = await client.require(jobs, id);
    missing -= quantity - made;
  }
  return missing;
}

/**
 * gives an accepted order the licence quota that its unplanned units need. Returns the order's licence,
 * which is undefined if the design is open, or if it is private and its owner has not granted one.
 */
export async function licenseOrder(
  client: TaskClient,
  run: Run,
  id: Id<"ordr">,
  chosen?: Id<"licn">,
): Promise<Id<"licn"> | undefined> {
  const order = await requireOrderFor(client, id, "make");
  const { terms } = order;
  const { version } = terms;
  const { policy } = await client.require(designVersions, version);
  const unplanned = await unplannedUnits(client, order);
  if (policy === "open" || order.quota > 0 || unplanned === 0) return order.licence;

  const take = async () => {
    const quota = unplanned * QUOTA_PER_ORDERED_UNIT;
    const fields = { version, order: id, quota, until: finalDeadline(terms) };
    const receipt = await run.submit("take licence", () => op("licence.take", fields));
    return receipt.event("licence.granted").licence;
  };

  const own = chosen ?? (await usableLicence(client, id, terms, unplanned));
  const licence = own ?? (policy === "licensed" ? await take() : undefined);
  if (licence === undefined) {
    for (const note of await licenceNotes(client, version)) client.warn(note);
    return undefined;
  }

  await run.submit("use licence", () => op("order.useLicence", { order: id, licence }));
  return licence;
}

/** the maker of a rate-card order cancels without penalty, because the file is not as stated. */
export const leaveOrder = task({
  name: "order.leave",
  operations: ["order.leaveAfterCheck"],
  audience: ["maker"],
  title: "Cancel without penalty",
  summary: "Cancel an order on your rate card whose file is not as stated",
  details:
    "This is possible only soon after you accept the order, and your public record counts it. The buyer is refunded, and you get your bond back.",
  examples: ['"Wheel hub" --as mia'],
  input: {
    order: orderField(["make"], { where: (it, { client }) => mayLeavePurchase(it, client) }).positional(),
  },
  fixes: { DEADLINE_PASSED: "order.propose" },
  execute: (client, { order: id }, run) =>
    run.submitOnly(async () => {
      const order = await requireOrderFor(client, id, "make");
      const { terms } = order;
      const { arbiterFee, bond, currency } = terms;
      if (!isPurchase(order)) {
        throw new InputError(
          "this order was not placed on a rate card",
          "The buyer must agree to a cancellation.",
          "WRONG_STATUS",
          { fix: suggest("order.propose", idToText("ordr", id), { isCancellation: "true" }) },
        );
      }
      await client.confirm({
        title: `Cancel the order for ${await describeGoods(client, terms)}`,
        lines: [
          await moneyLine(client, "Refund to the buyer", escrowTotal(terms) + arbiterFee, currency),
          await moneyLine(client, "Your bond, returned", bond, currency),
        ],
        notes: [
          "Anyone can see how many orders you have cancelled in this way. An access fee is not refunded.",
        ],
      });
      return op("order.leaveAfterCheck", { order: id });
    }),
  report: ({ client, input }) =>
    orderReport(
      client,
      input.order,
      "Cancelled the order. The buyer was refunded, and your bond was returned.",
    ),
  output: (out) => orderOutput(out),
});

function endPlacedOrder(action: "decline" | "withdraw") {
  return (client: TaskClient, { order: id }: { readonly order: Id<"ordr"> }, run: Run) =>
    run.submitOnly(async () => {
      const { terms } = await requireOrderFor(client, id, action);
      const label = `Refund to ${await participantName(client, terms.buyer)}`;
      await client.confirm({
        title: `Cancel the order for ${await describeGoods(client, terms)}`,
        lines: [await moneyLine(client, label, escrowTotal(terms) + terms.arbiterFee, terms.currency)],
      });
      return op(`order.${action}`, { order: id });
    });
}

export const rejectOrder = task({
  name: "order.reject",
  operations: ["order.decline"],
  audience: ["maker"],
  title: "Reject the order",
  summary: "Reject an order, as its maker",
  examples: ['"Wheel hub" --as mia'],
  inbox: ["order.accept", "shop.accept"],
  input: { order: orderField(["decline"]).positional() },
  execute: endPlacedOrder("decline"),
  report: ({ client, input }) =>
    orderReport(client, input.order, "Rejected the order. The buyer was refunded."),
  output: (out) => orderOutput(out),
});

export const cancelOrder = task({
  name: "order.cancel",
  operations: ["order.withdraw"],
  title: "Cancel the order",
  summary: "Cancel your order before the maker accepts it",
  details: "After that, you can only propose to cancel it, and the maker must agree.",
  examples: ['"Wheel hub" --as cy'],
  input: { order: orderField(["withdraw"]).positional() },
  execute: endPlacedOrder("withdraw"),
  report: ({ client, input }) => orderReport(client, input.order, "Cancelled the order. You were refunded."),
  output: (out) => orderOutput(out),
});
