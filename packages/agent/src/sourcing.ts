/** Gets the parts of an order, from suppliers or from the agent's own machines. */

import { shortId } from "@touchmark/client/text";
import {
  Amount,
  bytesToHex,
  Duration,
  equalBytes,
  type Id,
  idSchema,
  idToText,
  integer,
  list,
  tuple,
} from "@touchmark/core";
import {
  acknowledgementOfUnit,
  JOB_UNITS_MAX,
  jobs,
  type LotQuantities,
  ORDER_UNITS_MAX,
  type Order,
  orders,
  units,
} from "@touchmark/state";
import {
  findRelated,
  getIfReadable,
  participantName,
  processWarnings,
  sealCheckWarnings,
  type TaskClient,
  withProvenState,
} from "@touchmark/tasks/internal";
import { createJob } from "@touchmark/tasks/internal/production";
import {
  createRfq,
  isUsablePart,
  type OrderPart,
  receiveOrder,
  unorderedParts,
  unplannedUnits,
} from "@touchmark/tasks/internal/trade";
import type { Commitment } from "./commitments.ts";
import { type AgentContext, type FoundOrder, purchaseOnce, reserveCosts, withCheck } from "./context.ts";
import { Declined, Waiting } from "./declined.ts";
import type { Sourcing } from "./policy.ts";
import { estimate, type PartPlan, partCostsOf, rfqAmounts } from "./pricing.ts";
import { type MaterialPurchase, obtainLots } from "./purchasing.ts";
import { type Need, needsOf, readOrderRecipe } from "./recipe.ts";
import { freeMachine, logBooking, runJob } from "./workshop.ts";

/** The RFQs for a part that the agent cannot make. For other parts it publishes one. */
const RFQ_ATTEMPTS_MAX = 3;
const PLAN_IDS_MAX = 256;

const rfqPlan = tuple({
  quantity: integer(1, ORDER_UNITS_MAX),
  maxUnitPrice: Amount.schema,
  suppliers: list(idSchema("acct"), 1, PLAN_IDS_MAX),
  bidding: Duration.schema,
  delivery: Duration.schema,
});

const jobPlan = tuple({
  quantity: integer(1, JOB_UNITS_MAX),
  machine: idSchema("mach"),
  lots: list(idSchema("lot"), 0, PLAN_IDS_MAX),
});

/**
 * Whether every unit has reached the buyer, and nobody has disputed the order or proposed anything. A person decides
 * about any other delivery. The agent's own confirmation of a late delivery is also a proposal, so it is sent only once.
 */
function isUncontested({ terms, tendered, dispute, proposal }: Order): boolean {
  return tendered.length === terms.quantity && dispute === undefined && proposal === undefined;
}

/** Accepts and pays the sub-orders that the policy's suppliers have shipped. */
export async function receiveParts(ctx: AgentContext, parts: readonly OrderPart[]): Promise<void> {
  const { client, policy } = ctx;
  for (const { title, subOrders } of parts) {
    for (const { order, details } of subOrders) {
      if (order === undefined || details?.isOpen !== true) continue;
      const record = await client.require(orders, order);
      if (!isUncontested(record)) continue;
      const { terms, units: shipped } = record;
      const name = `sub-order ${shortId("ordr", order)}`;
      if (!policy.sourcing?.suppliers.some((it) => equalBytes(it, terms.maker))) {
        throw new Waiting(`a person must receive ${name}, because its maker is not one of the suppliers`);
      }
      for (const unit of shipped) {
        if ((await withProvenState(client, (state) => acknowledgementOfUnit(state, unit))) !== undefined) {
          throw new Waiting(
            `a person must receive or dispute ${name}, because a part has failed or has a warning`,
          );
        }
      }
      const unitWarnings = await sealCheckWarnings(client, terms, shipped);
      const warning = unitWarnings[0] ?? (await processWarnings(client, order))[0];
      if (warning !== undefined) throw new Waiting(`a person must receive or dispute ${name}. ${warning}`);
      await receiveOrder(client, { order });
      const price = await client.money(terms.quantity * terms.unitPrice, terms.currency);
      ctx.log(
        "receive",
        `Received ${terms.quantity} × ${title} from ${await participantName(client, terms.maker)} for ${price}`,
      );
    }
  }
}

async function requestQuotes(
  ctx: AgentContext,
  parent: Id<"ordr">,
  part: OrderPart,
  wanted: Sourcing & { readonly maxUnitPrice: Amount },
): Promise<void> {
  const { version, title, subOrders } = part;
  const { currency } = ctx.policy;
  await purchaseOnce(ctx, {
    key: `rfq ${bytesToHex(parent)} ${bytesToHex(version)} ${subOrders.length}`,
    schema: rfqPlan,
    plan: () => ({ ...wanted, quantity: unorderedParts(part) }),
    async perform(client, { quantity, maxUnitPrice, suppliers, bidding, delivery }) {
      const { bond, arbiterFee } = rfqAmounts(
        maxUnitPrice,
        quantity,
        await client.parameter("arbiterFeeMin"),
      );
      const { rfq } = await createRfq(client, {
        parent,
        version,
        quantity,
        currency,
        maxUnitPrice,
        closesIn: bidding,
        dueIn: delivery,
        invited: suppliers,
        // Without a grace period, a supplier that fails leaves the lead time for making the part.
        terms: { bond, arbiterFee, lateMax: Duration.of(0n) },
      });
      const price = await client.money(maxUnitPrice, currency);
      ctx.log(
        "source",
        `Requested quotes for ${quantity} × ${title} at up to ${price} each as ${shortId("rfq", rfq)}`,
      );
    },
  });
}

/** The designer can raise the royalty after the agent has checked its limits. */
function withRoyaltyLimit(client: TaskClient, max: Amount): TaskClient {
  return withCheck(client, (operation) => {
    if (
      operation.kind === "job.open" &&
      operation.purpose.kind === "stock" &&
      (operation.purpose.maxPerUnit ?? Number.POSITIVE_INFINITY) > max
    ) {
      throw new Declined("the royalty of a part has just changed");
    }
  });
}

async function makePart(
  ctx: AgentContext,
  own: Commitment,
  part: OrderPart,
  { recipe }: PartPlan,
  findLots: () => Promise<LotQuantities>,
) {
  const { version, title } = part;
  const quantity = unorderedParts(part);
  const opened = await purchaseOnce(ctx, {
    key: `job ${own.order && bytesToHex(own.order)} ${bytesToHex(version)}`,
    schema: jobPlan,
    async plan() {
      const lots = (await findLots()).map((it) => it.lot);
      return { quantity, lots, machine: await freeMachine(ctx, recipe.machines) };
    },
    perform: async (client, plan) => ({
      ...plan,
      ...(await createJob(withRoyaltyLimit(client, recipe.record.price), {
        ...plan,
        target: { version },
        type: "stock",
      })),
    }),
  });
  await ctx.commitments.change(own, { jobs: [...own.jobs, { version, job: opened.job }] });
  await logBooking(ctx, opened.job, opened.machine, `${opened.quantity} × ${title}`);
}

/** Runs the jobs that make parts, and orders or starts to make each part that nothing covers. Returns whether there was one. */
export async function sourceParts(
  ctx: AgentContext,
  order: FoundOrder,
  own: Commitment,
  parts: readonly OrderPart[],
  purchases: readonly MaterialPurchase[],
): Promise<boolean> {
  const { client, policy } = ctx;
  const { terms } = order.record;
  for (const { job } of own.jobs) await runJob(ctx, { id: job, record: await client.require(jobs, job) });

  // A node that hides a sub-order must not make the agent buy its parts again.
  if (parts.some((part) => part.subOrders.some((it) => it.details === undefined))) {
    throw new Declined("the node does not show one of the sub-orders");
  }
  const uncovered = parts.filter(
    (part) => unorderedParts(part) > 0 && !own.jobs.some((it) => equalBytes(it.version, part.version)),
  );
  if (uncovered.length === 0) return false;

  // The royalties of the parts can have risen since the bid.
  const recipe = await readOrderRecipe(ctx, order);
  const plan = await estimate(ctx, recipe, terms);
  const costs = partCostsOf(plan, terms.quantity).map((cost, line) => [`part ${line}`, cost] as const);
  await reserveCosts(ctx, order, Object.fromEntries(costs));

  const toMake: { part: OrderPart; wanted: PartPlan; needs: readonly Need[] }[] = [];
  for (const wanted of plan.parts) {
    const part = uncovered.find((it) => equalBytes(it.version, wanted.version));
    if (part === undefined) continue;

    const rfqsMax = wanted.canMake ? 1 : RFQ_ATTEMPTS_MAX;
    if (policy.sourcing && wanted.isSourced && part.subOrders.length < rfqsMax) {
      await requestQuotes(ctx, order.id, part, { ...policy.sourcing, maxUnitPrice: wanted.budget });
    } else if (wanted.canMake) {
      toMake.push({ part, wanted, needs: needsOf(wanted.recipe, unorderedParts(part)) });
    } else {
      throw new Waiting(`a person must find a supplier for ${part.title}`);
    }
  }

  // The next part needs the updated commitment, and usually the same machine.
  const [first] = toMake;
  if (first === undefined) return true;

  const all = [
    ...needsOf(recipe, await unplannedUnits(client, order.record)),
    ...toMake.flatMap((it) => it.needs),
  ];
  await makePart(ctx, own, first.part, first.wanted, () =>
    obtainLots(ctx, order, purchases, { next: first.needs, all }),
  );
  return true;
}

/** The parts that were bought or made for the order. Throws `Waiting` until they cover all that is not installed. */
export async function partsInHand(
  { client, me }: AgentContext,
  own: Commitment,
  parts: readonly OrderPart[],
): Promise<readonly Id<"unit">[]> {
  if (parts.some((part) => part.subOrders.some((it) => it.details?.isOpen))) {
    throw new Waiting("the suppliers must deliver the parts");
  }
  const found: Id<"unit">[] = [];
  for (const { version, title, needed, installed, subOrders } of parts) {
    const usable: Id<"unit">[] = [];
    for (const { order } of subOrders) {
      for (const unit of order === undefined ? [] : (await client.require(orders, order)).units) {
        const record = await getIfReadable(client, units, unit);
        if (record !== undefined && isUsablePart(record, me)) usable.push(unit);
      }
    }
    for (const { job } of own.jobs.filter((it) => equalBytes(it.version, version))) {
      const { status } = await client.require(jobs, job);
      if (status === "OPEN" || status === "RUNNING") throw new Waiting(`a machine must finish ${title}`);
      const made = await findRelated(
        client,
        units,
        idToText("job", job),
        (it) => equalBytes(it.job, job) && isUsablePart(it, me),
      );
      usable.push(...made.map((it) => it.id));
    }
    if (installed + usable.length < needed) {
      throw new Waiting(`a person must replace ${needed - installed - usable.length} × ${title}`);
    }
    found.push(...usable);
  }
  return found;
}
