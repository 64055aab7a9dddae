/** What an agent charges for a design, and the most that the parts of an order can cost it. */

import { shortId } from "@touchmark/client/text";
import { Amount, bytesToKey, type Id } from "@touchmark/core";
import {
  BPS,
  bills,
  designVersions,
  materialsOf,
  type PartCount,
  royaltyPerUnit,
  type Terms,
  type Version,
} from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { partsToInstall } from "../trade/bills.ts";
import type { AgentPolicy } from "./policy.ts";

/** The terms of an agent's own RFQs, as parts of the highest price. */
const BOND_BPS = 1_000;
const ARBITER_FEE_BPS = 500;

/** The agent does not act on an RFQ or order now. The message is the reason. */
export class Declined extends Error {}

/** `value` × `multiplier` ÷ `divisor`, rounded up so that an estimate is never too low. */
function scaled(value: number, multiplier: number, divisor: number): Amount {
  if (!Amount.is(value)) throw new Declined("the amounts are too large");
  const result = Number((BigInt(value) * BigInt(multiplier) + BigInt(divisor - 1)) / BigInt(divisor));
  if (Amount.is(result)) return result;
  throw new Declined("the amounts are too large");
}

export interface PartPlan {
  readonly version: Id<"vers">;
  readonly record: Version;
  /** For one unit of the assembly. */
  readonly quantity: number;
  /** A part that has parts of its own can only be bought. */
  readonly isAssembly: boolean;
  /** With sourcing, the highest price for the part. Without, the cost of making it. */
  readonly budget: Amount;
}

export interface Estimate {
  readonly record: Version;
  /** Labour, materials and parts for one unit. */
  readonly cost: number;
  readonly parts: readonly PartPlan[];
}

type Reader = Pick<TaskClient, "get" | "require" | "parameter">;
type Prices = Pick<AgentPolicy, "currency" | "pricing" | "sourcing">;

/** The lowest unit price that leaves the cost and the margin after the royalties and the fund's share. */
export function priceFor({ pricing }: Prices, cost: number, dues: Pick<Terms, "table" | "fundBps">): Amount {
  const earned = scaled(cost, BPS + pricing.marginBps, BPS);
  return scaled(earned + royaltyPerUnit(dues.table), BPS, BPS - dues.fundBps);
}

function materialCost({ pricing }: Prices, { materials }: Version): number {
  return materials.reduce((sum, { class: name, unit, max }) => {
    const known = pricing.materials.find((it) => it.class === name && it.unit === unit);
    if (known === undefined) throw new Declined(`the policy has no price for the material ${name}`);
    return sum + scaled(known.price, max, known.per);
  }, 0);
}

/** The most versions, at all levels of a bill, that the agent reads for one estimate. */
const VERSIONS_MAX = 128;

/** Throws `Declined` if the agent cannot make the design or get its parts. */
export async function estimate(client: Reader, policy: Prices, root: Id<"vers">): Promise<Estimate> {
  const { currency, pricing, sourcing } = policy;
  const fundBps = await client.parameter("fundBps");
  // A version can occur many times in the levels of a bill.
  const known = new Map<string, Estimate>();
  let visited = 0;
  const planPart = async ({ version, quantity }: PartCount): Promise<PartPlan> => {
    const { record, cost, parts } = known.get(bytesToKey(version)) ?? (await estimateOf(version));
    const name = `the part ${shortId("vers", version)}`;
    if (record.status === "RETIRED") throw new Declined(`${name} is retired`);
    if (record.price > 0 && record.currency !== currency)
      throw new Declined(`${name} has a royalty in ${record.currency}`);
    if (sourcing === undefined && parts.length > 0)
      throw new Declined(`${name} is an assembly, and the policy has no suppliers`);
    const budget =
      sourcing === undefined
        ? scaled(cost + record.price, 1, 1)
        : scaled(priceFor(policy, cost, { table: record.table, fundBps }), BPS + sourcing.premiumBps, BPS);
    return { version, record, quantity, budget, isAssembly: parts.length > 0 };
  };
  const estimateOf = async (id: Id<"vers">): Promise<Estimate> => {
    const record = await client.require(designVersions, id);
    const name = `the design ${shortId("vers", id)}`;
    if (record.policy === "private") throw new Declined(`${name} is private`);
    if (++visited > VERSIONS_MAX) throw new Declined(`the bill has more than ${VERSIONS_MAX} versions`);
    const lines = (await client.get(bills, id))?.lines ?? [];
    if (lines.length === 0) throw new Declined(`${name} lists no materials, so its cost is unknown`);
    if (lines.some((it) => it.item.kind === "version" && !it.isInstalled))
      throw new Declined(`${name} takes parts from lots, so its cost is unknown`);
    if (materialsOf(lines).length > record.materials.length)
      throw new Declined(`${name} has too many materials`);
    const parts: PartPlan[] = [];
    for (const part of partsToInstall(lines)) parts.push(await planPart(part));
    const partsCost = parts.reduce((sum, it) => sum + it.quantity * it.budget, 0);
    const result = { record, parts, cost: pricing.perUnit + materialCost(policy, record) + partsCost };
    known.set(bytesToKey(id), result);
    return result;
  };
  return await estimateOf(root);
}

/** The amounts of an RFQ for `quantity` parts. `held` is what the ledger takes from the agent's balance. */
export function rfqAmounts(maxUnitPrice: Amount, quantity: number) {
  const total = scaled(maxUnitPrice, quantity, 1);
  const [bond, arbiterFee] = [scaled(total, BOND_BPS, BPS), scaled(total, ARBITER_FEE_BPS, BPS)];
  return { bond, arbiterFee, held: total + bond + arbiterFee };
}

/** The most that each part takes from the agent's balance for `quantity` units: its RFQ's holds, or its royalties. */
export function partCostsOf({ sourcing }: Prices, { parts }: Estimate, quantity: number): readonly Amount[] {
  return parts.map((it) =>
    sourcing === undefined
      ? scaled(it.record.price, it.quantity * quantity, 1)
      : scaled(rfqAmounts(it.budget, it.quantity * quantity).held, 1, 1),
  );
}

/** The most that an order takes from the agent's balance: its bond and its parts. */
export function exposureOf(
  policy: Prices,
  plan: Estimate,
  { quantity, bond }: Pick<Terms, "quantity" | "bond">,
): Amount {
  const total = partCostsOf(policy, plan, quantity).reduce((sum: number, it) => sum + it, bond);
  return scaled(total, 1, 1);
}
