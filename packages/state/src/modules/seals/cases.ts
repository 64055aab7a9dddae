/**
 * SE-6: seals in doubt. Two answers of one chip with one number show by themselves that there are two chips. Anything else
 * is somebody's word, and costs a bond: who has the goods of others looked at for nothing pays them.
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
import { ONLY_KEY } from "../../engine/versions.ts";
import { arbiterRoster } from "../governance/records.ts";
import { closeObject, isIndependent, needIndependent, needRole, openObject } from "../identity/guards.ts";
import { HOLDING_CODES } from "../orders/codes.ts";
import { giveBack, post } from "../orders/escrow.ts";
import { PROGRESS_EVENTS } from "../orders/events.ts";
import { orders } from "../orders/records.ts";
import { currencyCode } from "../payments/currency-code.ts";
import { takeHold } from "../payments/money.ts";
import { holds } from "../payments/records.ts";
import { type Unit, units } from "../units/records.ts";
import { extendThread } from "../units/thread.ts";
import { holdersOf } from "../units/unit.ts";
import { answerSchema, countedDigest, hear } from "./chip.ts";
import { caseEnded, cleared, doubted, retired } from "./events.ts";
import { doubt } from "./proofs.ts";
import { type Seal, sealCases, sealId, seals } from "./records.ts";
import { endSeal } from "./standing.ts";

/** Who gets the bond of a case that is over: whoever was wronged by it. */
type Outcome = "genuine" | "false" | "open";

/** The case is over, and the bond is the owner's where the seal was genuine; else it goes back. Declare event `caseEnded`. */
function endCase(ctx: Context, id: Id<"seal">, outcome: Outcome): void {
  const found = ctx.get(sealCases, id);
  if (found === undefined) return;
  const { by, bond, until } = found;
  ctx.cancelTimer(caseEnds, until, { seal: id });
  ctx.remove(sealCases, id);
  closeObject(ctx, by);
  if (bond === undefined) return;
  const { currency, left: amount } = ctx.need(holds, bond);
  const payee = outcome === "genuine" ? wronged(ctx, id, by) : by;
  if (outcome === "genuine") post(ctx, bond, payee, amount);
  else giveBack(ctx, bond);
  ctx.emit(caseEnded, { seal: id, by, payee, currency, amount });
}

/** Who reports what is its own, to hold up a buyer, pays too: then the fund gets it. */
function wronged(ctx: Context, id: Id<"seal">, by: Id<"acct">): Id<"acct"> {
  const { unit } = ctx.need(seals, id);
  const { owner } = holdersOf(ctx, ctx.need(units, unit ?? refuse("WRONG_STATUS")));
  return isIndependent(ctx, owner, by, ctx.now) ? owner : ctx.need(chainSpace, ONLY_KEY).fund;
}

export const caseEnds = timer({
  name: "seal.caseEnds",
  number: 901,
  fields: { seal: sealId },
  guard:
    "no arbiter has said otherwise → ACTIVE, the bond to the owner; the seal gone with its unit → the bond back",
  codes: [],
  events: [cleared, caseEnded],
  run(ctx, { seal: id }) {
    const seal = ctx.need(seals, id);
    const isOver = seal.status === "RETIRED";
    endCase(ctx, id, isOver ? "open" : "genuine");
    if (!isOver) restore(ctx, id, seal, undefined);
  },
});

function restore(ctx: Context, id: Id<"seal">, seal: Seal, by: Id<"acct"> | undefined): void {
  const { unit } = seal;
  if (unit === undefined) return refuse("WRONG_STATUS");
  ctx.put(seals, id, { ...seal, status: "ACTIVE" });
  extendThread(ctx, cleared, { seal: id, unit, by });
}

const saidSchema = tuple({ digest: digestSchema, answer: answerSchema });
type Said = ValueOf<typeof saidSchema>;

/** What the chip signed, by its own signature. */
function signedIn(ctx: Context, { chip }: Seal, { digest, answer }: Said) {
  const reading = hear(ctx, chip, digest, answer).reading ?? refuse("PROFILE_DIFFERS");
  return { counter: reading.counter, message: countedDigest(ctx.chain, digest, reading) };
}

export const accuse = operation({
  name: "seal.accuse",
  number: 904,
  fields: { seal: sealId, first: saidSchema, second: saidSchema },
  who: "anyone",
  guard:
    "on a unit, and neither opened nor gone; a chip with a counter has signed two things with one number, above the last for which it was accused → SUSPECT, for an arbiter to look at; of a case the bond goes back",
  codes: ["PROFILE_DIFFERS", "PROOF_INVALID", "EVIDENCE_INVALID"],
  events: [doubted, caseEnded, ...PROGRESS_EVENTS],
  exitSet: true,
  objects: (fields) => [fields.seal],
  since: 1,
  hearsChip: true,
  run(ctx, { seal: id, first, second }) {
    const seal = ctx.need(seals, id);
    const isKnown = seal.status === "SUSPECT" && ctx.get(sealCases, id) === undefined;
    const isThere = seal.unit !== undefined && seal.status !== "TAMPERED" && seal.status !== "RETIRED";
    check(isThere && !isKnown, "WRONG_STATUS");
    const [a, b] = [signedIn(ctx, seal, first), signedIn(ctx, seal, second)];
    check(a.counter === b.counter && !equalBytes(a.message, b.message), "EVIDENCE_INVALID");
    // An arbiter has seen what was shown before.
    check(seal.accused === undefined || a.counter > seal.accused, "DUPLICATE");
    ctx.put(seals, id, { ...seal, accused: a.counter });
    endCase(ctx, id, "false");
    doubt(ctx, id, ctx.acting, true);
  },
});

/** Whose business it is: owner, custodian, issuer; and the buyer's, once the unit is on its way. */
function mayReport(ctx: Context, { issuer }: Seal, unit: Unit): boolean {
  const { owner, custodian } = holdersOf(ctx, unit);
  if ([owner, custodian, issuer].some((it) => equalBytes(it, ctx.acting))) return true;
  const order = unit.order === undefined ? undefined : ctx.need(orders, unit.order);
  const isOnItsWay = order?.status === "SHIPPED" || order?.status === "DELIVERED";
  return isOnItsWay && equalBytes(order.terms.buyer, ctx.acting);
}

export const report = operation({
  name: "seal.report",
  number: 905,
  fields: { seal: sealId, currency: currencyCode, digest: digestSchema },
  who: "owner or custodian of the unit, the seal's issuer; its buyer while the order is SHIPPED or DELIVERED",
  guard: "ACTIVE → SUSPECT; reportBond held; ⏱caseTerm",
  codes: HOLDING_CODES,
  events: [doubted, ...PROGRESS_EVENTS],
  objects: (fields) => [fields.seal],
  since: 1,
  run(ctx, { seal: id, currency, digest }) {
    const seal = ctx.need(seals, id);
    check(seal.status === "ACTIVE" && seal.unit !== undefined, "WRONG_STATUS");
    check(mayReport(ctx, seal, ctx.need(units, seal.unit)), "NOT_YOURS");
    const by = ctx.acting;
    const amount = Amount.of(ctx.parameter("reportBond"));
    const until = addNanos(ctx.now, ctx.parameter("caseTerm"));
    openObject(ctx, by);
    const owner = { kind: "object", id } as const;
    const bond = amount === 0 ? undefined : takeHold(ctx, { payer: by, currency, amount, owner });
    ctx.put(sealCases, id, { by, bond, digest, until });
    ctx.setTimer(caseEnds, until, { seal: id });
    doubt(ctx, id, by, false);
  },
});

export const clear = operation({
  name: "seal.clear",
  number: 906,
  fields: { seal: sealId, isGenuine: boolean, digest: digestSchema },
  who: "an arbiter of the roster",
  guard:
    "SUSPECT; independent of the unit's owner, and of whoever reported it → genuine: ACTIVE, the bond to the owner; else RETIRED, the bond back",
  codes: [],
  events: [cleared, retired, caseEnded],
  exitSet: true,
  objects: (fields) => [fields.seal],
  since: 1,
  run(ctx, { seal: id, isGenuine }) {
    const seal = ctx.need(seals, id);
    const { unit, status } = seal;
    if (status !== "SUSPECT" || unit === undefined) return refuse("WRONG_STATUS", { status });
    needArbiter(ctx);
    const { owner } = holdersOf(ctx, ctx.need(units, unit));
    const reporter = ctx.get(sealCases, id)?.by;
    for (const party of [owner, reporter ?? owner]) needIndependent(ctx, ctx.acting, party);
    endCase(ctx, id, isGenuine ? "genuine" : "false");
    if (isGenuine) restore(ctx, id, seal, ctx.acting);
    else endSeal(ctx, id);
  },
});

function needArbiter(ctx: Context): void {
  needRole(ctx, ctx.acting, "arbiter");
  const roster = ctx.get(arbiterRoster, ONLY_KEY) ?? [];
  const isOnIt = roster.some((it) => equalBytes(it, ctx.acting));
  check(isOnIt, "ROLE_MISSING", { role: "arbiter" });
}
