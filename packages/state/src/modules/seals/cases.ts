/**
 * SE-6: suspect seals. Two signatures with the same counter prove a clone by themselves. Any other report
 * opens a case and requires a bond, which the reporter loses if the seal turns out to be genuine.
 */
import {
  Amount,
  addNanos,
  boolean,
  digestSchema,
  equalBytes,
  type Id,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { chainSpace } from "../../engine/genesis.ts";
import { type Context, operation, timer } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { currencyCode } from "../../records/fields.ts";
import { arbiterRoster } from "../../records/governance.ts";
import { orders } from "../../records/orders.ts";
import { holds } from "../../records/payments.ts";
import { type Seal, sealCases, sealId, seals } from "../../records/seals.ts";
import { type Unit, units } from "../../records/units.ts";
import { SINGLETON_KEY } from "../../store/keyspace.ts";
import {
  closeObject,
  isIndependent,
  openObject,
  requireIndependent,
  requireRole,
} from "../identity/guards.ts";
import { ORDER_HOOK_EVENTS } from "../orders/events.ts";
import { payFromHold, refundHold } from "../orders/lifecycle.ts";
import { HOLDING_CODES, takeHold } from "../payments/money.ts";
import { emitUnitEvent } from "../unit-lifecycle/digital-thread.ts";
import { holdersOf } from "../unit-lifecycle/guards.ts";
import { caseEnded, cleared, retired, suspected } from "../unit-lifecycle/seal-events.ts";
import { retireSeal } from "../unit-lifecycle/unit-seals.ts";
import { chipResponseSchema, counterDigest, verifyChipResponse } from "./chip.ts";
import { markSuspect } from "./proofs.ts";

type CaseOutcome = "genuine" | "counterfeit" | "undecided";

/** Closes the case. The reporter loses the bond if the seal was genuine and gets it back otherwise. */
function endCase(ctx: Context, id: Id<"seal">, outcome: CaseOutcome): void {
  const record = ctx.get(sealCases, id);
  if (record === undefined) return;
  const { by, bond, until } = record;
  ctx.cancelTimer(caseEnds, until, { seal: id });
  ctx.remove(sealCases, id);
  closeObject(ctx, by);
  if (bond === undefined) return;
  const { currency, left: amount } = ctx.require(holds, bond);
  const payee = outcome === "genuine" ? bondRecipient(ctx, id, by) : by;
  if (outcome === "genuine") payFromHold(ctx, bond, payee, amount);
  else refundHold(ctx, bond);
  ctx.emit(caseEnded, { seal: id, by, payee, currency, amount });
}

/** The owner, or the fund if the reporter is tied to the owner. Stalling a buyer must not be free. */
function bondRecipient(ctx: Context, id: Id<"seal">, by: Id<"acct">): Id<"acct"> {
  const { unit } = ctx.require(seals, id);
  const { owner } = holdersOf(ctx, ctx.require(units, unit ?? refuse("WRONG_STATUS")));
  return isIndependent(ctx, owner, by, ctx.now) ? owner : ctx.require(chainSpace, SINGLETON_KEY).fund;
}

export const caseEnds = timer({
  name: "seal.caseEnds",
  number: 901,
  fields: { seal: sealId },
  guard:
    "Close a case that no arbiter decided within caseTerm. The seal becomes active and the reporter loses the bond. If the seal was retired meanwhile, the bond is returned.",
  events: [cleared, caseEnded],
  run(ctx, { seal: id }) {
    const seal = ctx.require(seals, id);
    const isRetired = seal.status === "RETIRED";
    endCase(ctx, id, isRetired ? "undecided" : "genuine");
    if (!isRetired) restore(ctx, id, seal, undefined);
  },
});

function restore(ctx: Context, id: Id<"seal">, seal: Seal, by: Id<"acct"> | undefined): void {
  const { unit } = seal;
  if (unit === undefined) return refuse("WRONG_STATUS");
  ctx.put(seals, id, { ...seal, status: "ACTIVE" });
  emitUnitEvent(ctx, cleared, { seal: id, unit, by });
}

const evidenceSchema = tuple({ digest: digestSchema, response: chipResponseSchema });
type Evidence = ValueOf<typeof evidenceSchema>;

/** Verifies one piece of clone evidence. Returns its counter and the signed message. */
function verifyEvidence(ctx: Context, { chip }: Seal, { digest, response }: Evidence) {
  const reading = verifyChipResponse(ctx, chip, digest, response).reading ?? refuse("PROFILE_MISMATCH");
  return { counter: reading.counter, message: counterDigest(ctx.chain, digest, reading) };
}

export const reportClone = operation({
  name: "seal.reportClone",
  number: 904,
  fields: { seal: sealId, first: evidenceSchema, second: evidenceSchema },
  who: "Any participant",
  guard:
    "Prove that a bound chip was cloned by submitting two different signed messages with the same counter. The seal becomes suspect. The counter must exceed that of any earlier clone report.",
  codes: ["PROFILE_MISMATCH", "PROOF_INVALID", "EVIDENCE_INVALID"],
  events: [suspected, caseEnded, ...ORDER_HOOK_EVENTS],
  alwaysAllowed: true,
  objects: (fields) => [fields.seal],
  since: 1,
  verifiesChip: true,
  run(ctx, { seal: id, first, second }) {
    const seal = ctx.require(seals, id);
    const isKnownClone = seal.status === "SUSPECT" && ctx.get(sealCases, id) === undefined;
    const isAttached = seal.unit !== undefined && seal.status !== "TAMPERED" && seal.status !== "RETIRED";
    check(isAttached && !isKnownClone, "WRONG_STATUS");
    const [a, b] = [verifyEvidence(ctx, seal, first), verifyEvidence(ctx, seal, second)];
    check(a.counter === b.counter && !equalBytes(a.message, b.message), "EVIDENCE_INVALID");
    // Evidence that was already reviewed cannot be reused to stall an order.
    check(seal.cloneCounter === undefined || a.counter > seal.cloneCounter, "DUPLICATE");
    ctx.put(seals, id, { ...seal, cloneCounter: a.counter });
    endCase(ctx, id, "counterfeit");
    markSuspect(ctx, id, ctx.acting, true);
  },
});

function mayReport(ctx: Context, { issuer }: Seal, unit: Unit): boolean {
  const { owner, custodian } = holdersOf(ctx, unit);
  if ([owner, custodian, issuer].some((it) => equalBytes(it, ctx.acting))) return true;
  const order = unit.order === undefined ? undefined : ctx.require(orders, unit.order);
  const isShipped = order?.status === "SHIPPED" || order?.status === "DELIVERED";
  return isShipped && equalBytes(order.terms.buyer, ctx.acting);
}

export const report = operation({
  name: "seal.report",
  number: 905,
  fields: { seal: sealId, currency: currencyCode, digest: digestSchema },
  who: "The unit's owner or custodian, the seal's issuer, or the buyer of a shipped or delivered order",
  guard:
    "Report an active seal as suspect. The reportBond is held, and an arbiter has caseTerm to decide the case.",
  codes: HOLDING_CODES,
  events: [suspected, ...ORDER_HOOK_EVENTS],
  objects: (fields) => [fields.seal],
  since: 1,
  run(ctx, { seal: id, currency, digest }) {
    const seal = ctx.require(seals, id);
    check(seal.status === "ACTIVE" && seal.unit !== undefined, "WRONG_STATUS");
    check(mayReport(ctx, seal, ctx.require(units, seal.unit)), "NOT_YOURS");
    const by = ctx.acting;
    const amount = Amount.of(ctx.parameter("reportBond"));
    const until = addNanos(ctx.now, ctx.parameter("caseTerm"));
    openObject(ctx, by);
    const owner = { kind: "object", id } as const;
    const bond = amount === 0 ? undefined : takeHold(ctx, { payer: by, currency, amount, owner });
    ctx.put(sealCases, id, { by, bond, digest, until });
    ctx.setTimer(caseEnds, until, { seal: id });
    markSuspect(ctx, id, by, false);
  },
});

export const clear = operation({
  name: "seal.clear",
  number: 906,
  fields: { seal: sealId, isGenuine: boolean, digest: digestSchema },
  who: "An arbiter on the roster",
  guard:
    "Decide whether a suspect seal is genuine. A genuine seal becomes active and the reporter loses the bond. Otherwise the seal is retired. The arbiter must be independent of owner and reporter.",
  events: [cleared, retired, caseEnded],
  alwaysAllowed: true,
  objects: (fields) => [fields.seal],
  since: 1,
  run(ctx, { seal: id, isGenuine }) {
    const seal = ctx.require(seals, id);
    const { unit, status } = seal;
    if (status !== "SUSPECT" || unit === undefined) return refuse("WRONG_STATUS", { status });
    requireRosterArbiter(ctx);
    const { owner } = holdersOf(ctx, ctx.require(units, unit));
    const reporter = ctx.get(sealCases, id)?.by;
    for (const party of [owner, reporter ?? owner]) requireIndependent(ctx, ctx.acting, party);
    endCase(ctx, id, isGenuine ? "genuine" : "counterfeit");
    if (isGenuine) restore(ctx, id, seal, ctx.acting);
    else retireSeal(ctx, id);
  },
});

function requireRosterArbiter(ctx: Context): void {
  requireRole(ctx, ctx.acting, "arbiter");
  const roster = ctx.get(arbiterRoster, SINGLETON_KEY) ?? [];
  const isOnRoster = roster.some((it) => equalBytes(it, ctx.acting));
  check(isOnRoster, "ROLE_MISSING", { role: "arbiter" });
}
