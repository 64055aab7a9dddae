/** What an agent charges for a design, and the most that the parts of an order can cost it. */

import { shortId } from "@touchmark/client/text";
import { Amount, bytesToKey, type Id } from "@touchmark/core";
import { BPS, type PartCount, royaltyPerUnit, type Terms } from "@touchmark/state";
import type { AgentContext } from "./context.ts";
import { Declined } from "./declined.ts";
import type { AgentPolicy } from "./policy.ts";
import { type Need, type Recipe, readRecipe } from "./recipe.ts";

/** The terms of an agent's own RFQs, as parts of the highest price. The bond is the sum of both. */
const COMPENSATION_BPS = 1_000;
const ARBITER_FEE_BPS = 500;

/** `value` × `multiplier` ÷ `divisor`, rounded up so that an estimate is never too low. */
function scaled(value: number, multiplier: number, divisor: number): Amount {
  if (!Amount.is(value)) throw new Declined("the amounts are too large");
  const result = Number((BigInt(value) * BigInt(multiplier) + BigInt(divisor - 1)) / BigInt(divisor));
  if (Amount.is(result)) return result;
  throw new Declined("the amounts are too large");
}

export interface PartPlan {
  readonly version: Id<"vers">;
  readonly recipe: Recipe;
  /** For one unit of the assembly. */
  readonly quantity: number;
  /** The agent makes a part only if one job completes it. */
  readonly canMake: boolean;
  /** Whether the agent first asks its suppliers. They may not make a private design. */
  readonly isSourced: boolean;
  /** The highest price of a sourced part, or else the cost of making it. */
  readonly budget: Amount;
}

export interface Estimate {
  /** Labour, materials, services and parts for one unit. */
  readonly cost: number;
  readonly parts: readonly PartPlan[];
  /** AR-6: it applies to each RFQ for parts. */
  readonly arbiterFeeMin: number;
}

type Conditions = Partial<Pick<Terms, "inspector" | "requiresSeal">>;

/** The lowest unit price that leaves the cost and the margin after the royalties and the fund's share. */
export function priceFor(
  { pricing }: AgentPolicy,
  cost: number,
  dues: Pick<Terms, "table" | "fundBps">,
): Amount {
  const earned = scaled(cost, BPS + pricing.marginBps, BPS);
  return scaled(earned + royaltyPerUnit(dues.table), BPS, BPS - dues.fundBps);
}

export function materialCost({ pricing }: AgentPolicy, needs: readonly Need[]): number {
  return needs.reduce((sum, { class: name, unit, quantity }) => {
    const known = pricing.materials.find((it) => it.class === name && it.unit === unit);
    if (known === undefined) throw new Declined(`the policy has no price for the material ${name}`);
    return sum + scaled(known.price, scaled(quantity, 1, 1), known.per);
  }, 0);
}

/** The inspection that the agent must order, if any. The buyer pays an inspector that the terms name. */
export function inspectionFor({ inspection }: AgentPolicy, { process }: Recipe, { inspector }: Conditions) {
  const steps = process.filter((it) => it.by === "inspection");
  if (inspector !== undefined || steps.length === 0) return undefined;
  if (steps.length > 1) throw new Declined("the design needs more than one inspection");
  if (inspection !== undefined) return inspection;
  throw new Declined(
    "the design needs an independent inspection, and the policy has no inspection.laboratory",
  );
}

/** A price in the policy also states that the maker's people can perform the step. */
function serviceCost({ pricing }: AgentPolicy, { process }: Recipe, { requiresSeal }: Conditions): number {
  const services = process.filter((it) => it.by === "service").map((it) => it.needs ?? it.name);
  const seals = Math.max(Number(requiresSeal === true), process.filter((it) => it.by === "seal").length);
  return [...services, ...new Array<string>(seals).fill("seal")].reduce((sum, name) => {
    const price = pricing.services.get(name.toLowerCase());
    if (price === undefined) throw new Declined(`pricing.services has no price for "${name}"`);
    return sum + price;
  }, 0);
}

/** The most versions, at all levels of a bill, that the agent reads for one estimate. */
const VERSIONS_MAX = 128;

/** Throws `Declined` if the agent cannot make the design or get its parts. */
export async function estimate(ctx: AgentContext, root: Recipe, terms: Conditions): Promise<Estimate> {
  const { client, policy } = ctx;
  const { currency, pricing, sourcing } = policy;
  const fundBps = await client.parameter("fundBps");
  const arbiterFeeMin = await client.parameter("arbiterFeeMin");
  // A version can occur many times in the levels of a bill.
  const known = new Map<string, PartPlan>();
  let visited = 1;
  const planPart = async ({ version, quantity }: PartCount): Promise<PartPlan> => {
    if (++visited > VERSIONS_MAX) throw new Declined(`the bill has more than ${VERSIONS_MAX} versions`);
    const recipe = await readRecipe(ctx, { version, lotStandards: [] });
    const { record, parts, machines, process } = recipe;
    const name = `the part ${shortId("vers", version)}`;
    const { cost } = await estimateOf(name, recipe, {});
    if (record.status === "RETIRED") throw new Declined(`${name} is retired`);
    if (record.price > 0 && record.currency !== currency) {
      throw new Declined(`${name} has a royalty in ${record.currency}`);
    }
    const canMake = parts.length === 0 && machines.length > 0 && process.every((it) => it.by === "machine");
    const isSourced = sourcing !== undefined && record.policy !== "private";
    if (!canMake && !isSourced) {
      throw new Declined(
        `${name} needs more than one job on your machines, and the policy has no supplier for it`,
      );
    }
    const budget = isSourced
      ? scaled(priceFor(policy, cost, { table: record.table, fundBps }), BPS + sourcing.premiumBps, BPS)
      : scaled(cost + record.price, 1, 1);
    return { version, recipe, quantity, budget, canMake, isSourced };
  };
  const estimateOf = async (name: string, recipe: Recipe, conditions: Conditions): Promise<Estimate> => {
    if (recipe.materials.length + recipe.parts.length === 0) {
      throw new Declined(`${name} lists no materials, so its cost is unknown`);
    }
    const parts: PartPlan[] = [];
    for (const part of recipe.parts) {
      const plan = known.get(bytesToKey(part.version)) ?? (await planPart(part));
      known.set(bytesToKey(part.version), plan);
      parts.push({ ...plan, quantity: part.quantity });
    }
    const work =
      pricing.perUnit +
      serviceCost(policy, recipe, conditions) +
      (inspectionFor(policy, recipe, conditions)?.fee ?? 0);
    const partsCost = parts.reduce((sum, it) => sum + it.quantity * it.budget, 0);
    return { parts, arbiterFeeMin, cost: work + materialCost(policy, recipe.materials) + partsCost };
  };
  if (root.machines.length === 0) {
    throw new Declined("no machine of the policy has all processes that the design needs");
  }
  return await estimateOf("the design", root, terms);
}

/** The amounts of an RFQ for `quantity` parts. `held` is what the ledger takes from the agent's balance. */
export function rfqAmounts(maxUnitPrice: Amount, quantity: number, arbiterFeeMin: number) {
  const total = scaled(maxUnitPrice, quantity, 1);
  const arbiterFee = Amount.of(Math.max(scaled(total, ARBITER_FEE_BPS, BPS), arbiterFeeMin));
  const bond = totalOf([scaled(total, COMPENSATION_BPS, BPS), arbiterFee]);
  return { bond, arbiterFee, held: total + bond + arbiterFee };
}

/** The most that each part takes from the agent's balance for `quantity` units: its RFQ's holds, or its royalties. */
export function partCostsOf({ parts, arbiterFeeMin }: Estimate, quantity: number): readonly Amount[] {
  return parts.map((it) =>
    it.isSourced
      ? scaled(rfqAmounts(it.budget, it.quantity * quantity, arbiterFeeMin).held, 1, 1)
      : scaled(it.recipe.record.price, it.quantity * quantity, 1),
  );
}

export function totalOf(costs: readonly number[]): Amount {
  return scaled(
    costs.reduce((sum, it) => sum + it, 0),
    1,
    1,
  );
}
