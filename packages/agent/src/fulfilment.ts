/** Takes an order from acceptance to payment. Each call takes the next step that proven state allows. */
import { InputError } from "@touchmark/client";
import { equalBytes, type Id } from "@touchmark/core";
import { isInProduction, orderOutcomes, orders } from "@touchmark/state";
import { participantName } from "@touchmark/tasks/internal";
import {
  assembleOrder,
  CANCELLATION_TEXTS,
  describeGoods,
  type OrderPart,
  type ProductionStep,
  productionSteps,
  readOrderParts,
  readOrderProduction,
  shipOrder,
} from "@touchmark/tasks/internal/trade";
import { bidBehind, considerOrder, planWork, requireAllowed } from "./bidding.ts";
import type { Commitment } from "./commitments.ts";
import type { AgentContext, FoundOrder } from "./context.ts";
import { Waiting } from "./declined.ts";
import { obtainDesign } from "./design-file.ts";
import { collectInspections, followProcess, requireShippable, requireSoundUnits } from "./finishing.ts";
import { followPurchases, isOutstanding, type MaterialPurchase, obtainLots } from "./purchasing.ts";
import { needsOf, readOrderRecipe } from "./recipe.ts";
import { partsInHand, receiveParts, sourceParts } from "./sourcing.ts";
import { bookOrder, runJob } from "./workshop.ts";

const MANUAL_STEPS: Partial<Record<ProductionStep["kind"], string>> = {
  inspect: "inspect the units",
  attachSeals: "attach the seals",
  activateSeals: "activate the seals",
  askCertifier: "ask a certifier to activate the replacement seals",
};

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
  requireAllowed(policy, terms);
  const { exposure, stock } = await planWork(ctx, terms, await readOrderRecipe(ctx, { id, record }));
  await commitments.reserve({ order: id }, exposure, client.now());
  await commitments.change({ order: id }, { stock });
}

async function ship(ctx: AgentContext, { id, record: { terms } }: FoundOrder): Promise<void> {
  const { client } = ctx;
  await shipOrder(client, { order: id }).catch((error: unknown) => {
    // A person may have attached a seal since the units were read, and not activated it yet.
    const isNotReady =
      error instanceof InputError && ["NOT_READY_TO_SHIP", "WARNING_UNACKNOWLEDGED"].includes(error.code);
    throw isNotReady ? new Waiting(error.message) : error;
  });

  const goods = await describeGoods(client, terms);
  ctx.log("ship", `Shipped ${goods} to ${await participantName(client, terms.buyer)}`);
}

async function produce(
  ctx: AgentContext,
  id: Id<"ordr">,
  own: Commitment,
  parts: readonly OrderPart[],
  purchases: readonly MaterialPurchase[],
): Promise<void> {
  const { client, me } = ctx;
  const production = await readOrderProduction(client, id);
  const order = { id, record: production.order };
  const { terms } = order.record;
  const step = productionSteps(production).find((it) => it.isOptional !== true);
  if (step === undefined || !isInProduction(order.record)) return;

  if (step.kind === "startJob" || step.kind === "finishJob") return await runJob(ctx, step.job);
  if (step.kind === "openJob") {
    const recipe = await readOrderRecipe(ctx, order);
    const needs = needsOf(recipe, step.quantity);
    const lots = await obtainLots(ctx, order, purchases, { next: needs, all: needs });
    // The job waits for the parts, so that it does not block a machine that must make some of them.
    await partsInHand(ctx, own, parts);
    return await bookOrder(ctx, order, recipe, step.quantity, lots);
  }

  await requireSoundUnits(ctx, production);
  if (step.kind === "assemble") {
    const { installed } = await assembleOrder(client, {
      order: id,
      parts: await partsInHand(ctx, own, parts),
    });
    if (installed === 0) throw new Waiting("a person must remove the parts that the bill does not list");
    return ctx.log("assemble", `Installed ${installed} parts in ${await describeGoods(client, terms)}`);
  }

  await followProcess(ctx, order, own, production);
  if (step.kind !== "ship") {
    const actor = equalBytes(step.by, me) ? "a person" : await participantName(client, step.by);
    throw new Waiting(`${actor} must ${MANUAL_STEPS[step.kind] ?? "take the step that the inbox shows"}`);
  }

  await requireShippable(ctx, production);
  await ship(ctx, order);
}

/** The ledger pays the maker at settlement. The amount comes from the proven outcome. */
async function conclude(ctx: AgentContext, { id, record: { terms } }: FoundOrder): Promise<void> {
  const { client } = ctx;
  const outcome = await client.get(orderOutcomes, id);
  if (outcome === undefined) return;

  const goods = await describeGoods(client, terms);
  const money = (amount: number) => client.money(amount, terms.currency);
  await ctx.commitments.change({ order: id }, { isOpen: false });
  if (outcome.kind === "cancelled") {
    return ctx.log("cancelled", `The order for ${goods} is cancelled. ${CANCELLATION_TEXTS[outcome.reason]}`);
  }

  const { units, earned, penalty, forfeited } = outcome;
  const losses = [
    units < terms.quantity && `The buyer paid for ${units} of ${terms.quantity}.`,
    penalty > 0 && `The late penalty was ${await money(penalty)}.`,
    forfeited > 0 && `The buyer received ${await money(forfeited)} of your bond.`,
  ].filter((it) => it !== false);
  const earnings = `Earned ${await money(earned)} for ${goods}`;
  ctx.log(
    units === 0 ? "unpaid" : "paid",
    losses.length === 0 ? earnings : `${earnings}. ${losses.join(" ")}`,
  );
}

/**
 * Takes the steps that one of the maker's orders allows now: it answers a new order, and sources and produces an
 * accepted one. An order that has ended is concluded only when none of its inspections, purchases or sub-orders is
 * open.
 */
export async function advanceOrder(ctx: AgentContext, id: Id<"ordr">): Promise<void> {
  const { client, me, commitments } = ctx;
  const record = await client.get(orders, id);
  if (record === undefined || !equalBytes(record.terms.maker, me)) return;
  const order = { id, record };
  if (record.status === "PLACED") return await considerOrder(ctx, order);

  if ((await commitments.find({ order: id })) === undefined) await adopt(ctx, order);
  const stored = await commitments.find({ order: id });
  if (stored?.isOpen !== true) return;

  const own = { ...stored, inspecting: await collectInspections(ctx, order, stored) };
  const purchases = await followPurchases(ctx, order);
  const parts = await readOrderParts(client, order);
  // BM-4: sub-orders stay binding after their parent has ended.
  await receiveParts(ctx, parts);

  const isWaiting =
    own.inspecting.length > 0 ||
    purchases.some(isOutstanding) ||
    parts.some((part) => part.subOrders.some((it) => it.details?.isOpen));
  if (record.until === undefined && !isWaiting) await conclude(ctx, order);
  if (!isInProduction(record)) return;

  await obtainDesign(ctx, order);
  if (!(await sourceParts(ctx, order, own, parts, purchases))) await produce(ctx, id, own, parts, purchases);
}
