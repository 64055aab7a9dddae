/** Decides on RFQs and direct orders, and follows a bid until it wins or loses. */
import { Duration, durationToText, equalBytes, type Id, type Nanos, ZERO_DIGEST } from "@touchmark/core";
import { bids, ORDER_UNITS_MAX, type Order, rfqs, type Terms } from "@touchmark/state";
import { requireFunds } from "@touchmark/tasks/internal/payments";
import { acceptOrder, createBid, describeGoods, ownBid, revealBid } from "@touchmark/tasks/internal/trade";
import { type Commitment, ORDER_LOTS_MAX } from "./commitments.ts";
import type { AgentContext, FoundOrder } from "./context.ts";
import { Declined } from "./declined.ts";
import { accessFeeOf, checkShopOrder, requireLicence } from "./design-file.ts";
import { readKeyLimit } from "./key-limit.ts";
import type { AgentPolicy } from "./policy.ts";
import { estimate, inspectionFor, materialCost, partCostsOf, priceFor, totalOf } from "./pricing.ts";
import { needsOf, type Recipe, readOrderRecipe, readRecipe } from "./recipe.ts";
import { allocateStock, describeNeed, promisedStock, sourcesOf } from "./stock.ts";

type Request = Omit<Terms, "maker" | "kit" | "feeSeq" | "fee" | "acceptBy" | "priceSeq"> &
  Partial<Pick<Terms, "kit">>;

type Conditions = Pick<Request, "currency" | "buyer" | "version" | "paymentTerms" | "inspector" | "kit"> &
  Pick<Request, "lotStandards" | "unitStandards" | "termsDigest" | "configDigest">;

/** Why the policy rules out these terms, if it does. */
export function objectionTo(
  policy: Pick<AgentPolicy, "currency" | "buyers" | "designs" | "standards" | "inspection">,
  terms: Conditions,
): string | undefined {
  const allows = (allowed: readonly Uint8Array[] | undefined, id: Uint8Array) =>
    allowed?.some((it) => equalBytes(it, id)) ?? true;
  const objections = [
    terms.currency !== policy.currency && `the currency is ${terms.currency}`,
    !allows(policy.buyers, terms.buyer) && "the buyer is not in the policy",
    !allows(policy.designs, terms.version) && "the design is not in the policy",
    terms.paymentTerms !== undefined && "the payment is deferred",
    // any verified participant can be the inspector, and can keep the order from shipping.
    terms.inspector !== undefined &&
      policy.buyers === undefined &&
      !(policy.inspection && equalBytes(policy.inspection.laboratory, terms.inspector)) &&
      "the terms name an inspector, and the policy lists no buyers",
    // A buyer could win the bond by requiring a certificate that the maker cannot get.
    ![...terms.lotStandards, ...terms.unitStandards].every((it) => allows(policy.standards, it)) &&
      "the terms require a certificate, and the policy's standards do not include its standard",
    terms.kit !== undefined && "the terms require a kit",
    !equalBytes(terms.termsDigest, ZERO_DIGEST) && "a person must read the contract document",
    terms.configDigest !== undefined && "a person must read the configuration file",
  ];
  return objections.find((it) => it !== false);
}

/** The cost of each unit, the time that the work takes, and the most that it takes from the agent's balance. */
export async function planWork(ctx: AgentContext, terms: Request, recipe: Recipe) {
  const { policy } = ctx;
  const { quantity } = terms;
  const plan = await estimate(ctx, recipe, terms);
  const parts = plan.parts.map((it) => ({ ...it, quantity: it.quantity * quantity }));
  if (parts.some((it) => it.quantity > ORDER_UNITS_MAX)) {
    throw new Declined(`it needs more than ${ORDER_UNITS_MAX} of one part`);
  }

  const ownParts = parts.filter((it) => !it.isSourced);
  const needs = [{ recipe, quantity }, ...ownParts].flatMap((it) => needsOf(it.recipe, it.quantity));
  const { shortages, lots: stock } = await allocateStock(ctx, needs, terms, await promisedStock(ctx));
  if (stock.length > ORDER_LOTS_MAX) {
    throw new Declined(`its material is in more than ${ORDER_LOTS_MAX} lots`);
  }

  const fee = await accessFeeOf(ctx, terms.version);
  const inspection = inspectionFor(policy, recipe, terms);
  const partsTime = (parts.length > ownParts.length && policy.sourcing?.delivery) || 0n;
  const materialTime = (shortages.length > 0 && policy.purchasing?.delivery) || 0n;
  // The agent orders parts and material at the same time.
  const deliveryTime = partsTime > materialTime ? partsTime : materialTime;

  const purchases = [fee, materialCost(policy, shortages), quantity * (inspection?.fee ?? 0)];
  return {
    ownParts,
    shortages,
    stock,
    cost: plan.cost + Math.ceil(fee / quantity),
    leadTime: Duration.of(deliveryTime + policy.leadTime + (inspection?.leadTime ?? 0n)),
    exposure: totalOf([terms.bond, ...purchases, ...partCostsOf(plan, quantity)]),
  };
}

export function requireAllowed(policy: AgentPolicy, terms: Conditions): void {
  const objection = objectionTo(policy, terms);
  if (objection !== undefined) throw new Declined(objection);
}

/** Checks the price, the deadline, the material and the money. `terms.unitPrice` is the most that the buyer pays. */
async function evaluate(ctx: AgentContext, terms: Request, recipe: Recipe, startsAt: Nanos) {
  const { client, policy } = ctx;
  const money = (amount: number) => client.money(amount, terms.currency);
  const { cost, leadTime, exposure, shortages, stock, ownParts } = await planWork(ctx, terms, recipe);

  const price = priceFor(policy, cost, terms);
  if (price > terms.unitPrice) {
    throw new Declined(
      `the buyer pays at most ${await money(terms.unitPrice)} each, and the price is ${await money(price)}`,
    );
  }
  if (startsAt + leadTime > terms.dueAt) {
    throw new Declined(`it is due too soon for the lead time of ${durationToText(leadTime)}`);
  }

  const unavailable = shortages.find((it) => sourcesOf(policy, it).length === 0);
  if (unavailable !== undefined) {
    throw new Declined(
      `${describeNeed(unavailable)} is missing from stock, and purchasing.materials has no supplier for it`,
    );
  }
  for (const part of ownParts) await requireLicence(ctx, part, part.recipe);

  const limit = await readKeyLimit(client, terms.currency);
  if (limit !== undefined && exposure > limit.left) {
    throw new Declined(
      `it can cost ${await money(exposure)}, and ${await money(limit.left)} of the key's limit is left`,
    );
  }
  await requireFunds(client, exposure, terms.currency);
  return { price, exposure, stock };
}

export async function considerRfq(ctx: AgentContext, id: Id<"rfq">): Promise<void> {
  const { client, commitments } = ctx;
  const rfq = await client.get(rfqs, id);
  if (rfq?.status !== "OPEN" || (await ownBid(client, rfq)) !== undefined) return;

  const terms = { ...rfq, ...rfq.agreement, unitPrice: rfq.maxUnitPrice };
  requireAllowed(ctx.policy, terms);
  const recipe = await readRecipe(ctx, terms);
  const licence = await requireLicence(ctx, terms, recipe);
  const { price, exposure, stock } = await evaluate(ctx, terms, recipe, rfq.decidedBy);

  await commitments.reserve({ rfq: id }, exposure, client.now());
  await commitments.change({ rfq: id }, { stock });

  const { bid } = await createBid(client, { rfq: id, unitPrice: price, licence });
  await commitments.change({ rfq: id }, { bid });
  ctx.log(
    "bid",
    `Bid ${await client.money(price, terms.currency)} each for ${await describeGoods(client, terms)}`,
  );
}

export async function considerOrder(ctx: AgentContext, order: FoundOrder): Promise<void> {
  const { client, commitments } = ctx;
  const { id, record } = order;
  const { terms } = record;
  requireAllowed(ctx.policy, terms);
  await checkShopOrder(ctx, order);
  const recipe = await readOrderRecipe(ctx, order);
  await requireLicence(ctx, terms, recipe, id);
  const { exposure, stock } = await evaluate(ctx, terms, recipe, client.now());
  await commitments.reserve({ order: id }, exposure, client.now());
  await commitments.change({ order: id }, { stock });
  await acceptOrder(client, { order: id });
  const price = await client.money(terms.unitPrice, terms.currency);
  ctx.log("accept", `Accepted the order for ${await describeGoods(client, terms)} at ${price} each`);
}

/** Reveals a sealed bid in time, and releases a bid that has lost. Returns whether the bid has won. */
export async function followBid(
  ctx: AgentContext,
  id: Id<"rfq">,
  { bid: known }: Commitment,
): Promise<boolean> {
  const { client, commitments } = ctx;
  const rfq = await client.require(rfqs, id);

  const bid = known ?? (await ownBid(client, rfq))?.id;
  if (bid === undefined) {
    if (rfq.status !== "OPEN") await commitments.release({ rfq: id });
    return false;
  }
  if (known === undefined) await commitments.change({ rfq: id }, { bid });

  const { status } = await client.require(bids, bid);
  const goods = () => describeGoods(client, rfq.agreement);
  if (status === "SEALED" && rfq.status === "REVEALING") {
    await revealBid(client, { rfq: id });
    ctx.log("reveal", `Revealed the bid for ${await goods()}`);
  } else if (status === "RETURNED") {
    await commitments.release({ rfq: id });
    ctx.log("lost", `Did not win the RFQ for ${await goods()}`);
  } else if (status === "FORFEITED") {
    await commitments.change({ rfq: id }, { isOpen: false });
    ctx.log("lost", `Forfeited the deposit of the bid for ${await goods()}`);
  }
  return status === "AWARDED";
}

/** The agent's bid that became this order. R-4: the order keeps the time of its winning bid. */
export async function bidBehind({ client, commitments }: AgentContext, order: Order) {
  for (const commitment of await commitments.open()) {
    const bid =
      commitment.order === undefined && commitment.bid !== undefined
        ? await client.require(bids, commitment.bid)
        : undefined;
    if (bid?.status !== "AWARDED" || bid.priorityAt !== order.committedAt) continue;
    const { buyer, agreement } = await client.require(rfqs, bid.rfq);
    if (equalBytes(buyer, order.terms.buyer) && equalBytes(agreement.version, order.terms.version)) {
      return commitment;
    }
  }
  return undefined;
}
