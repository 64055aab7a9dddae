/** Decides on RFQs and direct orders, and follows a bid until it wins or loses. */
import { type Amount, durationToText, equalBytes, type Id, type Nanos, ZERO_DIGEST } from "@touchmark/core";
import { bids, ORDER_UNITS_MAX, type Order, rfqs, type Terms } from "@touchmark/state";
import { requireFunds } from "../payments/payments.ts";
import type { Found } from "../records/names.ts";
import { createBid, ownBid, revealBid } from "../trade/bids.ts";
import { describeGoods } from "../trade/order-summary.ts";
import { acceptOrder } from "../trade/orders.ts";
import type { Commitment } from "./commitments.ts";
import type { AgentContext } from "./context.ts";
import type { AgentPolicy } from "./policy.ts";
import { Declined, estimate, exposureOf, priceFor } from "./pricing.ts";
import { chooseLots } from "./workshop.ts";

type Request = Omit<Terms, "maker" | "kit" | "feeSeq" | "fee" | "acceptBy" | "priceSeq"> &
  Partial<Pick<Terms, "kit">>;

type Conditions = Pick<Request, "currency" | "buyer" | "version" | "paymentTerms" | "inspector" | "kit"> &
  Pick<Request, "releaseSeal" | "releaseCertificates" | "termsDigest" | "configDigest">;

/** Why the policy rules out these terms, if it does. */
export function objectionTo(
  policy: Pick<AgentPolicy, "currency" | "buyers" | "designs">,
  terms: Conditions,
): string | undefined {
  const allows = (allowed: readonly Uint8Array[] | undefined, id: Uint8Array) =>
    allowed?.some((it) => equalBytes(it, id)) ?? true;
  const objections = [
    terms.currency !== policy.currency && `the currency is ${terms.currency}`,
    !allows(policy.buyers, terms.buyer) && "the buyer is not in the policy",
    !allows(policy.designs, terms.version) && "the design is not in the policy",
    terms.paymentTerms !== undefined && "the payment is deferred",
    // any verified participant can be the inspector, and one FAIL gives the buyer the bond.
    terms.inspector !== undefined &&
      policy.buyers === undefined &&
      "the terms name an inspector, and the policy lists no buyers",
    terms.releaseSeal && "the terms require seals",
    terms.releaseCertificates && "the terms require certificates",
    terms.kit !== undefined && "the terms require a kit",
    !equalBytes(terms.termsDigest, ZERO_DIGEST) && "a person must read the contract document",
    terms.configDigest !== undefined && "a person must read the configuration file",
  ];
  return objections.find((it) => it !== false);
}

/** Checks the policy, the deadline and the stock. `terms.unitPrice` is the most that the buyer pays. */
async function evaluate(ctx: AgentContext, terms: Request, startsAt: Nanos) {
  const { client, policy } = ctx;
  const objection = objectionTo(policy, terms);
  if (objection !== undefined) throw new Declined(objection);
  const { quantity, version, currency } = terms;
  const plan = await estimate(client, policy, version);
  const price = priceFor(policy, plan.cost, terms);
  if (price > terms.unitPrice)
    throw new Declined(
      `the buyer pays at most ${await client.money(terms.unitPrice, currency)} each, and the price is ${await client.money(price, currency)}`,
    );
  const parts = plan.parts.map((it) => ({ record: it.record, quantity: it.quantity * quantity }));
  if (parts.some((it) => it.quantity > ORDER_UNITS_MAX))
    throw new Declined(`it needs more than ${ORDER_UNITS_MAX} of one part`);
  const sourcingTime = parts.length > 0 ? (policy.sourcing?.delivery ?? 0n) : 0n;
  if (startsAt + sourcingTime + policy.leadTime > terms.dueAt)
    throw new Declined(`it is due too soon for the lead time of ${durationToText(policy.leadTime)}`);
  await chooseLots(ctx, [{ record: plan.record, quantity }, ...(policy.sourcing === undefined ? parts : [])]);
  const exposure: Amount = exposureOf(policy, plan, terms);
  await requireFunds(client, exposure, currency);
  return { price, exposure };
}

export async function considerRfq(ctx: AgentContext, id: Id<"rfq">): Promise<void> {
  const { client, commitments } = ctx;
  const rfq = await client.get(rfqs, id);
  if (rfq?.status !== "OPEN" || (await ownBid(client, rfq)) !== undefined) return;
  const terms = { ...rfq, ...rfq.agreement, unitPrice: rfq.maxUnitPrice };
  const { price, exposure } = await evaluate(ctx, terms, rfq.decidedBy);
  await commitments.reserve({ rfq: id }, exposure, client.now());
  const { bid } = await createBid(client, { rfq: id, unitPrice: price });
  await commitments.change({ rfq: id }, { bid });
  ctx.log(
    "bid",
    `Bid ${await client.money(price, terms.currency)} each for ${await describeGoods(client, terms)}`,
  );
}

export async function considerOrder(ctx: AgentContext, { id, record }: Found<"ordr", Order>): Promise<void> {
  const { client, commitments } = ctx;
  const { terms } = record;
  const { exposure } = await evaluate(ctx, terms, client.now());
  await commitments.reserve({ order: id }, exposure, client.now());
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
  for (const it of await commitments.open()) {
    const bid =
      it.order === undefined && it.bid !== undefined ? await client.require(bids, it.bid) : undefined;
    if (bid?.status !== "AWARDED" || bid.priorityAt !== order.committedAt) continue;
    const { buyer, agreement } = await client.require(rfqs, bid.rfq);
    if (equalBytes(buyer, order.terms.buyer) && equalBytes(agreement.version, order.terms.version)) return it;
  }
  return undefined;
}
