/** The steps between the job and shipping. The agent orders the independent inspection, and waits for the others. */

import { op } from "@touchmark/client";
import { bytesToHex, equalBytes, type Id, idSchema } from "@touchmark/core";
import { acknowledgementOfUnit, finalDeadline, type Op, unitCertificates, units } from "@touchmark/state";
import { readInspections } from "../production/inspections.ts";
import type { OrderProduction, SealedUnit } from "../production/order-production.ts";
import { participantName } from "../records/names.ts";
import { readProcess, readUnitProcess } from "../records/process.ts";
import { batchesOf } from "../runtime/batches.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import type { Commitment } from "./commitments.ts";
import { type AgentContext, type FoundOrder, purchaseOnce, reserveCosts } from "./context.ts";
import { Waiting } from "./declined.ts";
import type { Inspection } from "./policy.ts";
import { meetsStandards } from "./stock.ts";

async function isAtFactory({ client, me }: AgentContext, unit: Id<"unit">): Promise<boolean> {
  const { offer, custodian } = await client.require(units, unit);
  return offer === undefined && custodian !== undefined && equalBytes(custodian, me);
}

/** The request is an offer of custody, which puts the units in the laboratory's inbox. */
async function requestInspection(
  ctx: AgentContext,
  order: FoundOrder,
  own: Commitment,
  { laboratory, fee }: Inspection,
  due: readonly SealedUnit[],
): Promise<never> {
  const { client, commitments } = ctx;
  const name = await participantName(client, laboratory);
  const here: Id<"unit">[] = [];
  for (const { id } of due) if (await isAtFactory(ctx, id)) here.push(id);
  if (here.length === 0) throw new Waiting(`${name} must inspect the units`);
  const added = here.filter((id) => !own.inspecting.some((it) => equalBytes(it, id)));
  const inspections = own.inspections + added.length;
  await reserveCosts(ctx, order, { inspection: inspections * fee });
  await commitments.change(own, { inspections, inspecting: [...own.inspecting, ...added] });
  const offer = { what: "custody", price: undefined, until: finalDeadline(order.record.terms) } as const;
  for (const batch of batchesOf(here)) {
    // A laboratory that has refused the units is not asked again.
    const isRefused = await purchaseOnce(ctx, {
      key: `inspection ${inspections} ${bytesToHex(laboratory)} ${batch.map(bytesToHex)}`,
      schema: idSchema("acct"),
      plan: () => laboratory,
      async perform(keyed, to) {
        await keyed.submit("request inspection", batch, () =>
          batch.map((unit) => op("unit.offer", { unit, to, ...offer })),
        );
        return keyed.hasResumed;
      },
    });
    if (isRefused) throw new Waiting(`a person must arrange the inspection, unless ${name} has the units`);
  }
  ctx.log("inspect", `Asked ${name} to inspect ${here.length} ${here.length === 1 ? "unit" : "units"}`);
  throw new Waiting();
}

/** Takes the units back from the laboratory, and pays for each of its verdicts. Returns those that still wait. */
export async function collectInspections(
  ctx: AgentContext,
  own: Commitment,
): Promise<Commitment["inspecting"]> {
  const { client, me, policy, commitments } = ctx;
  if (policy.inspection === undefined) return own.inspecting;
  const { laboratory, fee } = policy.inspection;
  const { currency } = policy;
  const remaining: Id<"unit">[] = [];
  for (const unit of own.inspecting) {
    const { offer, custodian, quality, serial, status, partChanges } = await client.require(units, unit);
    const isAway = custodian !== undefined && equalBytes(custodian, laboratory);
    const isOfferedTo = (it: Id<"acct">) =>
      offer?.what === "custody" && !offer.price && equalBytes(offer.to, it);
    const hasVerdict = quality !== "NONE";
    let takeBack: Op | undefined;
    if (isAway && isOfferedTo(me))
      takeBack = op("unit.accept", { unit, what: "custody", price: undefined, partChanges });
    // The laboratory has inspected the unit at the factory.
    else if (hasVerdict && isOfferedTo(laboratory)) takeBack = op("unit.rescind", { unit });
    if (status === "MADE" && (!hasVerdict || (isAway && takeBack === undefined))) remaining.push(unit);
    if (takeBack === undefined) continue;
    const inspector = hasVerdict ? (await readInspections(client, unit)).at(-1)?.inspector : undefined;
    const isOwed = fee > 0 && inspector !== undefined && equalBytes(inspector, laboratory);
    // The ledger accepts the first operation only once, so the payment cannot be repeated.
    const ops = [
      takeBack,
      ...(isOwed ? [op("pay.transfer", { to: laboratory, amount: fee, currency })] : []),
    ];
    await client.submit("collect inspection", [unit, own.inspections], () => ops);
    const payment = isOwed ? `, and paid ${await client.money(fee, currency)}` : "";
    const verdict = hasVerdict ? `the verdict ${quality}` : "no verdict";
    ctx.log(
      "collect",
      `Got ${serial} back from ${await participantName(client, laboratory)} with ${verdict}${payment}`,
    );
  }
  if (remaining.length < own.inspecting.length) await commitments.change(own, { inspecting: remaining });
  return remaining;
}

/** Throws `Waiting` if a unit has failed or has a warning, even if the order's terms would let it ship. */
export async function requireSoundUnits(
  { client }: AgentContext,
  production: OrderProduction,
): Promise<void> {
  const entries = new Map<string, Uint8Array | undefined>();
  for (const { id, record } of production.units) {
    if (record.quality === "FAIL")
      throw new Waiting(`a person must scrap or rework ${record.serial}, which failed its inspection`);
    if (
      (await withProvenState(client, (state) => acknowledgementOfUnit(state, id), { entries })) !== undefined
    )
      throw new Waiting(`a person must decide about ${record.serial}, which has a warning`);
  }
}

/** Returns once every unit has passed through the bill of process in order. */
export async function followProcess(
  ctx: AgentContext,
  order: FoundOrder,
  own: Commitment,
  production: OrderProduction,
): Promise<void> {
  const { client, policy } = ctx;
  const { version, inspector } = order.record.terms;
  if ((await readProcess(client, version)).length === 0) return;
  const due: SealedUnit[] = [];
  for (const unit of production.units) {
    const next = (await readUnitProcess(client, unit.id)).find((it) => it.status !== "done");
    if (next === undefined) continue;
    const step = `the step "${next.step.name}" of ${unit.record.serial}`;
    if (next.status !== "missing")
      throw new Waiting(`a person must decide, because ${step} is ${next.status}`);
    if (next.step.by !== "inspection") throw new Waiting(`a person must perform ${step}`);
    due.push(unit);
  }
  if (due.length === 0) return;
  if (inspector !== undefined)
    throw new Waiting(`${await participantName(client, inspector)} must inspect the units`);
  if (policy.inspection === undefined) throw new Waiting("a person must arrange the inspection");
  await requestInspection(ctx, order, own, policy.inspection, due);
}

/** The ledger checks the same when the order ships, but the agent would pay for each refused attempt. */
export async function requireShippable(ctx: AgentContext, production: OrderProduction): Promise<void> {
  const { client } = ctx;
  const { unitStandards } = production.order.terms;
  for (const { id, record } of production.units) {
    if (!(await isAtFactory(ctx, id))) throw new Waiting(`${record.serial} must be handed back`);
    if (
      unitStandards.length > 0 &&
      !(await meetsStandards(client, (await client.get(unitCertificates, id)) ?? [], unitStandards))
    )
      throw new Waiting(`a person must get the certificates of ${record.serial}`);
  }
}
