/** The material, steps and machines that one unit of a design needs. */

import type { ProcessStep } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import type { Id } from "@touchmark/core";
import {
  designVersions,
  machines,
  materialsOf,
  type Order,
  type PartCount,
  rateCards,
  recallCounts,
  type Terms,
  type Version,
} from "@touchmark/state";
import { type Found, readBillLines, readProcess } from "@touchmark/tasks/internal";
import {
  ESTIMATED_MG_PER_MM3,
  isPurchase,
  type PurchaseOrder,
  readOrderedPart,
} from "@touchmark/tasks/internal/shop";
import { partsToInstall } from "@touchmark/tasks/internal/trade";
import type { AgentContext } from "./context.ts";
import { Declined, declineInputError } from "./declined.ts";

/** An amount of one material. */
export interface Need {
  readonly class: string;
  readonly unit: string;
  readonly quantity: number;
  /** In lowercase. Undefined if any colour will do. */
  readonly colour?: string | undefined;
  /** Each lot must have a valid certificate for all of these. */
  readonly standards: Terms["lotStandards"];
}

export interface Recipe {
  readonly record: Version;
  /** The highest consumption of one unit. */
  readonly materials: readonly Need[];
  readonly parts: readonly PartCount[];
  readonly process: readonly ProcessStep[];
  /** The policy's machines that can perform all of the machine steps. */
  readonly machines: readonly Id<"mach">[];
}

export function needsOf({ materials }: Recipe, units: number): readonly Need[] {
  return materials.map((it) => ({ ...it, quantity: it.quantity * units }));
}

/** Those of the machines that have every process that the steps need. */
async function capableMachines(
  client: AgentContext["client"],
  candidates: readonly Id<"mach">[],
  process: Recipe["process"],
): Promise<readonly Id<"mach">[]> {
  const required = process.flatMap((it) => (it.by === "machine" && it.needs ? [it.needs.toLowerCase()] : []));
  const capable: Id<"mach">[] = [];
  for (const id of candidates) {
    const { tags } = await client.require(machines, id);
    if (required.every((it) => tags.includes(`process:${it}`))) capable.push(id);
  }
  return capable;
}

export async function readRecipe(
  { client, policy }: AgentContext,
  { version, lotStandards: standards }: Pick<Terms, "version" | "lotStandards">,
): Promise<Recipe> {
  const record = await client.require(designVersions, version);
  // RC-4: every unit would have the warning, and the agent would not ship it.
  if ((await client.get(recallCounts, { kind: "version", id: version }))?.open) {
    throw new Declined(`the design ${shortId("vers", version)} has a recall or a warning`);
  }

  const lines = await readBillLines(client, version);
  if (lines.some((it) => it.item.kind === "version" && !it.isInstalled)) {
    throw new Declined(
      `the design ${shortId("vers", version)} takes parts from lots, so its cost is unknown`,
    );
  }

  const process = await readProcess(client, version).catch(declineInputError);
  const capable = await capableMachines(client, policy.machines, process);

  const materials = materialsOf(lines).map((it) => ({
    class: it.class,
    unit: it.unit,
    quantity: it.max,
    standards,
  }));
  return { record, materials, process, parts: partsToInstall(lines), machines: capable };
}

/** A lot has no colour, so the policy names the suppliers' parts that have one. */
async function orderedColour(
  { client, policy }: AgentContext,
  { purchase }: PurchaseOrder,
  material: string,
) {
  const colour = purchase.colour.toLowerCase();
  if (policy.purchasing?.sources.some((it) => it.class === material && it.colour === colour)) return colour;
  const card = await client.require(rateCards, purchase.card);
  const offered = card.materials.find((it) => it.name === purchase.material)?.colours;
  if (offered?.length === 1 && offered[0] === purchase.colour) return undefined;
  throw new Declined(`purchasing.materials does not say which part is ${colour} ${material}`);
}

/** Like `readRecipe`, with the material and the colour that a customer chose in the shop. */
export async function readOrderRecipe(
  ctx: AgentContext,
  { id, record: order }: Found<"ordr", Order>,
): Promise<Recipe> {
  const recipe = await readRecipe(ctx, order.terms);
  if (!isPurchase(order)) return recipe;

  const { material } = order.purchase;
  const isChosen = (it: Pick<Need, "class">) => it.class.toLowerCase() === material.toLowerCase();
  let chosen = recipe.materials.find(isChosen);
  if (recipe.materials.length === 0) {
    const { size } = await readOrderedPart(ctx.client, id, order).catch(declineInputError);
    const quantity = Math.ceil((size?.volume ?? 0) * ESTIMATED_MG_PER_MM3);
    if (!Number.isSafeInteger(quantity) || quantity < 1) throw new Declined("the part's size is not known");
    const name = ctx.policy.pricing.materials.find(isChosen)?.class ?? material;
    chosen = { class: name, unit: "mg", quantity, standards: [] };
  }
  if (chosen === undefined) throw new Declined(`the design does not list the ordered material, ${material}`);

  const colour = await orderedColour(ctx, order, chosen.class);
  return { ...recipe, materials: [{ ...chosen, colour }, ...recipe.materials.filter((it) => it !== chosen)] };
}
