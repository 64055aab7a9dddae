/** Takes an order from acceptance to payment. Each call takes the next step that proven state allows. */
import { equalBytes, type Id } from "@touchmark/core";
import { type Order, orderOutcomes, orders } from "@touchmark/state";
import { createJob } from "../production/jobs.ts";
import { productionSteps, readOrderProduction } from "../production/order-production.ts";
import { type Found, participantName } from "../records/names.ts";
import { assembleOrder, isInProduction, type OrderPart, readOrderParts } from "../trade/bills.ts";
import { shipOrder } from "../trade/order-delivery.ts";
import { CANCELLATION_TEXTS } from "../trade/order-page.ts";
import { describeGoods } from "../trade/order-summary.ts";
import { bidBehind, considerOrder, objectionTo } from "./bidding.ts";
import type { Commitment } from "./commitments.ts";
import type { AgentContext } from "./context.ts";
import { Declined, estimate, exposureOf } from "./pricing.ts";
import { partsInHand, receiveParts, sourceParts } from "./sourcing.ts";
import { chooseLots, freeMachine, logBooking, runJob } from "./workshop.ts";

type FoundOrder = Found<"ordr", Order>;

/** Links an order to the agent's bid. Any other order that binds the maker must fit the policy and its limits. */
async function adopt(ctx: AgentContext, { id, record }: FoundOrder): Promise<void> {
  const { client, policy, commitments } = ctx;
  const { terms } = record;
  const bid = await bidBehind(ctx, record);
  if (bid !== undefined) {
    await commitments.change(bid, { order: id });
    const price = await client.money(terms.unitPrice, terms.currency);
    return ctx.log("won", `Won the order for ${await describeGoods(client, terms)} at ${price} each`);
  }
  if (!isInProduction(record)) return;
  const objection = objectionTo(policy, terms);
  if (objection !== undefined) throw new Declined(objection);
  const plan = await estimate(client, policy, terms.version);
  await commitments.reserve({ order: id }, exposureOf(policy, plan, terms), client.now());
}

async function produce(ctx: AgentContext, id: Id<"ordr">, own: Commitment, parts: readonly OrderPart[]) {
  const { client, me } = ctx;
  const production = await readOrderProduction(client, id);
  const { terms } = production.order;
  const step = productionSteps(production).find((it) => it.isOptional !== true);
  if (step === undefined || !equalBytes(step.by, me)) return;
  const goods = () => describeGoods(client, terms);
  if (step.kind === "startJob" || step.kind === "finishJob") await runJob(ctx, step.job);
  else if (step.kind === "openJob") {
    // The job waits for the parts, so that it does not block a machine that must make some of them.
    const machine = (await partsInHand(ctx, own, parts)) && (await freeMachine(ctx));
    if (machine === undefined) return;
    const lots = await chooseLots(ctx, [{ record: production.version, quantity: step.quantity }]);
    const { job } = await createJob(client, { target: { order: id }, machine, lots });
    await logBooking(ctx, job, machine, await describeGoods(client, { ...terms, quantity: step.quantity }));
  } else if (step.kind === "assemble") {
    const inHand = await partsInHand(ctx, own, parts);
    if (inHand === undefined) return;
    const { installed } = await assembleOrder(client, { order: id, parts: inHand });
    if (installed === 0) throw new Declined("a person must remove the parts that the bill does not list");
    ctx.log("assemble", `Installed ${installed} parts in ${await goods()}`);
  } else if (step.kind === "ship") {
    await shipOrder(client, { order: id });
    ctx.log("ship", `Shipped ${await goods()} to ${await participantName(client, terms.buyer)}`);
  } else if (step.kind !== "receive")
    throw new Declined("a person must take the next step, which the inbox shows");
}

/** The ledger pays the maker at settlement. The amount comes from the proven outcome. */
async function conclude(ctx: AgentContext, { id, record: { terms } }: FoundOrder): Promise<void> {
  const { client } = ctx;
  const outcome = await client.get(orderOutcomes, id);
  if (outcome === undefined) return;
  const goods = await describeGoods(client, terms);
  const message =
    outcome.kind === "settled"
      ? `Earned ${await client.money(outcome.earned, terms.currency)} for ${goods}`
      : `The order for ${goods} is cancelled. ${CANCELLATION_TEXTS[outcome.reason]}`;
  await ctx.commitments.change({ order: id }, { isOpen: false });
  ctx.log(outcome.kind === "settled" ? "paid" : "cancelled", message);
}

export async function advanceOrder(ctx: AgentContext, id: Id<"ordr">): Promise<void> {
  const { client, me, commitments } = ctx;
  const record = await client.get(orders, id);
  if (record === undefined || !equalBytes(record.terms.maker, me)) return;
  const order = { id, record };
  if (record.status === "PLACED") return await considerOrder(ctx, order);
  if ((await commitments.find({ order: id })) === undefined) await adopt(ctx, order);
  const own = await commitments.find({ order: id });
  if (own?.isOpen !== true) return;
  const parts = await readOrderParts(client, order);
  // BM-4: sub-orders stay binding after their parent has ended.
  await receiveParts(ctx, parts);
  const isWaiting = parts.some((part) => part.subOrders.some((it) => it.details?.isOpen));
  if (record.until === undefined && !isWaiting) await conclude(ctx, order);
  if (!isInProduction(record)) return;
  if (!(await sourceParts(ctx, order, own, parts))) await produce(ctx, id, own, parts);
}
