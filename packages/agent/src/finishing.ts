/** The steps between the job and shipping. The agent orders the independent inspection, and waits for the others. */

import { op } from "@touchmark/client";
import { NodePassportSource, threadEvents } from "@touchmark/client/light";
import { equalBytes, type Id } from "@touchmark/core";
import {
  acknowledgementOfUnit,
  finalDeadline,
  isInProduction,
  type Op,
  unitCertificates,
  units,
} from "@touchmark/state";
import {
  batchesOf,
  counted,
  getIfReadable,
  participantName,
  readProcess,
  readUnitProcess,
  withProvenState,
} from "@touchmark/tasks/internal";
import type { OrderProduction, SealedUnit } from "@touchmark/tasks/internal/trade";
import type { Commitment } from "./commitments.ts";
import { type AgentContext, type FoundOrder, reserveCosts } from "./context.ts";
import { Waiting } from "./declined.ts";
import type { Inspection } from "./policy.ts";
import { meetsStandards } from "./stock.ts";

type InspectionRequest = Commitment["inspecting"][number];

async function isAtFactory({ client, me }: AgentContext, unit: Id<"unit">): Promise<boolean> {
  const { offer, custodian } = await client.require(units, unit);
  return offer === undefined && custodian !== undefined && equalBytes(custodian, me);
}

function requestFor({ inspecting }: Commitment, unit: Id<"unit">) {
  return inspecting.find((it) => equalBytes(it.unit, unit));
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
  const here: SealedUnit[] = [];
  for (const unit of due) {
    if (await isAtFactory(ctx, unit.id)) here.push(unit);
  }
  if (here.length === 0) throw new Waiting(`${name} must inspect the units`);

  // An offer extends the digital thread, so a laboratory that has refused a unit is not asked again.
  const unasked = here
    .map(({ id, record }) => ({ unit: id, seq: record.seq }))
    .filter(({ unit, seq }) => seq === (requestFor(own, unit)?.seq ?? seq));
  if (unasked.length === 0) {
    throw new Waiting(`a person must arrange the inspection, because ${name} has not taken the units`);
  }

  const added = unasked.filter((it) => requestFor(own, it.unit) === undefined);
  const inspections = own.inspections + added.length;
  await reserveCosts(ctx, order, { inspection: inspections * fee });
  await commitments.change(own, { inspections, inspecting: [...own.inspecting, ...added] });

  const offer = { what: "custody", price: undefined, until: finalDeadline(order.record.terms) } as const;
  for (const batch of batchesOf(unasked)) {
    await client.submit("request inspection", batch, () =>
      batch.map(({ unit }) => op("unit.offer", { unit, to: laboratory, ...offer })),
    );
  }
  ctx.log("inspect", `Asked ${name} to inspect ${counted(unasked.length, "unit")}`);
  throw new Waiting();
}

async function inspectorsSince({ client }: AgentContext, unit: Id<"unit">, seq: number) {
  const { items } = await new NodePassportSource(client.api, client.light).thread(unit);
  return threadEvents(items.slice(seq), "job.inspected").map((it) => it.inspector);
}

/** Takes a unit back from the laboratory, and pays for its verdict. Returns whether the request stays open. */
async function collectUnit(
  ctx: AgentContext,
  order: FoundOrder,
  { laboratory, fee }: Inspection,
  { unit, seq }: InspectionRequest,
): Promise<boolean> {
  const { client, me } = ctx;
  const { currency } = ctx.policy;
  const record = await getIfReadable(client, units, unit);
  if (record === undefined) return false;

  const { offer, custodian, quality, serial, status, partChanges } = record;
  const isAway = custodian !== undefined && equalBytes(custodian, laboratory);
  const isOfferedTo = (party: Id<"acct">) =>
    offer?.what === "custody" && !offer.price && equalBytes(offer.to, party);
  const inspectors = quality === "NONE" ? [] : await inspectorsSince(ctx, unit, seq);
  // N-217: the maker's own pass does not complete the step.
  const hasVerdict = quality === "PASS" ? inspectors.some((it) => !equalBytes(it, me)) : quality !== "NONE";
  const isWanted = !hasVerdict && isInProduction(order.record);

  let takeBack: Op | undefined;
  if (isAway && isOfferedTo(me)) {
    takeBack = op("unit.accept", { unit, what: "custody", price: undefined, partChanges });
  } else if (!isWanted && isOfferedTo(laboratory)) {
    // The unit no longer needs a verdict, usually because the order has ended.
    takeBack = op("unit.rescind", { unit });
  }
  if (takeBack === undefined) return status === "MADE" && (isWanted || isAway);

  const isOwed = fee > 0 && inspectors.some((it) => equalBytes(it, laboratory));
  // The ledger accepts the first operation only once, so the payment cannot be repeated.
  const ops = [takeBack, ...(isOwed ? [op("pay.transfer", { to: laboratory, amount: fee, currency })] : [])];
  await client.submit("collect inspection", [unit, seq], () => ops);

  const payment = isOwed ? `, and paid ${await client.money(fee, currency)}` : "";
  const verdict = hasVerdict ? `the verdict ${quality}` : "no verdict";
  ctx.log(
    "collect",
    `Got ${serial} back from ${await participantName(client, laboratory)} with ${verdict}${payment}`,
  );
  return isWanted;
}

/** Returns the requests that stay open. */
export async function collectInspections(
  ctx: AgentContext,
  order: FoundOrder,
  own: Commitment,
): Promise<readonly InspectionRequest[]> {
  const { policy, commitments } = ctx;
  if (policy.inspection === undefined) return [];
  const remaining: InspectionRequest[] = [];
  for (const request of own.inspecting) {
    if (await collectUnit(ctx, order, policy.inspection, request)) remaining.push(request);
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
    if (record.quality === "FAIL") {
      throw new Waiting(`a person must scrap or rework ${record.serial}, which failed its inspection`);
    }
    if (
      (await withProvenState(client, (state) => acknowledgementOfUnit(state, id), { entries })) !== undefined
    ) {
      throw new Waiting(`a person must decide about ${record.serial}, which has a warning`);
    }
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
    if (next?.step.by !== "inspection" && requestFor(own, unit.id) !== undefined) {
      throw new Waiting(`the laboratory must hand back ${unit.record.serial}`);
    }
    if (next === undefined) continue;

    const step = `the step "${next.step.name}" of ${unit.record.serial}`;
    if (next.status !== "missing") {
      throw new Waiting(`a person must decide, because ${step} is ${next.status}`);
    }
    if (next.step.by !== "inspection") throw new Waiting(`a person must perform ${step}`);
    due.push(unit);
  }
  if (due.length === 0) return;

  if (inspector !== undefined) {
    throw new Waiting(`${await participantName(client, inspector)} must inspect the units`);
  }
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
    ) {
      throw new Waiting(`a person must get the certificates of ${record.serial}`);
    }
  }
}
