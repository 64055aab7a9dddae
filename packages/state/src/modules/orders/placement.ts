/**
 * how an order begins. Everything that could make it go wrong for somebody who didn't agree to that is asked here, once:
 * an order that was placed can always be settled.
 */
import { Amount, addNanos, equalBytes, type Id, Nanos, optional } from "@touchmark/core";
import { type Context, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { ONLY_KEY } from "../../engine/versions.ts";
import { needWorkable } from "../designs/versions.ts";
import { arbiterRoster } from "../governance/records.ts";
import { needIndependent, needRole, needVerified } from "../identity/guards.ts";
import { acct } from "../identity/records.ts";
import { kitId, kits } from "../kits/records.ts";
import { reserveQuota } from "../licences/quota.ts";
import { HOLDING_CODES, PLACEMENT_CODES, PRICE_CODES } from "./codes.ts";
import { holdFor } from "./escrow.ts";
import { placed } from "./events.ts";
import { addOrder } from "./lifecycle.ts";
import { agreementSchema, type Order, type Terms } from "./records.ts";
import { escrowOf, failBy, leastPriceMet } from "./terms.ts";

const ZERO = Amount.of(0);

type Priced = Pick<Terms, "version" | "kit" | "currency">;
type Fee = Pick<Terms, "kit" | "feeSeq" | "fee">;
type Price = Fee & Pick<Terms, "priceSeq" | "table" | "fundBps">;

/** What each unit owes, as it is now: an order keeps to it, whatever becomes of the prices. */
export function priceOf(ctx: Context, asked: Priced): Price {
  const version = needWorkable(ctx, asked.version);
  check(version.price === 0 || version.currency === asked.currency, "CURRENCY_DIFFERS");
  const { priceSeq, table } = version;
  return { priceSeq, table, fundBps: ctx.parameter("fundBps"), ...feeOf(ctx, asked) };
}

/** The part of it that the maker's choice of a kit decides. */
export function feeOf(ctx: Context, { version, kit: id, currency }: Priced): Fee {
  if (id === undefined) return { kit: undefined, feeSeq: undefined, fee: ZERO };
  const kit = ctx.need(kits, id);
  check(equalBytes(kit.version, version), "KIT_DIFFERS");
  check(kit.status === "LIVE", "WRONG_STATUS");
  check(kit.fee === 0 || kit.currency === currency, "CURRENCY_DIFFERS");
  return { kit: id, feeSeq: kit.feeSeq, fee: kit.fee };
}

/** The whole placement guard: who takes part, the money, the times. `priceOf` has asked whether the version can be made. */
export function checkPlacement(ctx: Context, terms: Terms): void {
  checkTerms(ctx, terms);
  if (ctx.now > terms.acceptBy) refuse("DEADLINE_PASSED");
  check(terms.acceptBy <= terms.dueAt, "DEADLINE_OUT_OF_BOUNDS");
  checkRoles(ctx, terms);
  checkIndependence(ctx, terms);
}

/** What must hold of terms by themselves, also when they are amended. */
export function checkTerms(ctx: Context, terms: Omit<Terms, "maker">): void {
  const { inspector, lotStandards, unitStandards, releaseCertificates } = terms;
  check(leastPriceMet(terms), "PRICE_TOO_LOW");
  // Refuses what no hold could have.
  escrowOf(terms);
  // Else nobody pays the arbiter for a ruling against the maker.
  check(terms.bond >= terms.arbiterFee, "BOND_TOO_LOW");
  const mostLate = ctx.parameter("lateBpsMost");
  check(terms.lateCapBps <= mostLate && terms.lateBpsPerDay <= mostLate, "PENALTY_TOO_HIGH");
  const isInspected = terms.releaseInspection || terms.inspectionFee > 0 || terms.activation === "inspector";
  check(!isInspected || inspector !== undefined, "TERMS_INCOMPLETE", { missing: "inspector" });
  const asksPapers = lotStandards.length + unitStandards.length > 0;
  check(asksPapers === releaseCertificates, "TERMS_INCOMPLETE", { missing: "standards" });
  const [least, most] = [ctx.parameter("windowLeast"), ctx.parameter("windowMost")];
  check(least <= terms.window && terms.window <= most, "DEADLINE_OUT_OF_BOUNDS");
  const fails = failBy(terms);
  if (ctx.now >= fails) refuse("DEADLINE_PASSED");
  check(fails <= addNanos(ctx.now, ctx.parameter("deadlineMax")), "DEADLINE_OUT_OF_BOUNDS");
}

/** Of a request for quotes there is no maker yet. */
type Parties = Pick<Terms, "buyer" | "inspector" | "carrier" | "arbiter" | "backupArbiter"> & {
  readonly maker?: Id<"acct">;
};

export function checkRoles(ctx: Context, parties: Parties): void {
  const { buyer, maker, inspector, carrier, arbiter, backupArbiter } = parties;
  needVerified(ctx, buyer);
  if (maker !== undefined) needRole(ctx, maker, "maker");
  if (inspector !== undefined) needVerified(ctx, inspector);
  if (carrier !== undefined) needRole(ctx, carrier, "carrier");
  const roster = ctx.get(arbiterRoster, ONLY_KEY) ?? [];
  for (const id of [arbiter, backupArbiter]) {
    needRole(ctx, id, "arbiter");
    check(
      roster.some((it) => equalBytes(it, id)),
      "ROLE_MISSING",
      { role: "arbiter" },
    );
  }
}

/** Who says or does something between buyer and maker. */
function namedIn({ inspector, carrier, arbiter, backupArbiter }: Parties): readonly Id<"acct">[] {
  return [arbiter, backupArbiter, inspector, carrier].filter((it) => it !== undefined);
}

/** Asked where somebody binds itself, and never again: what two become to one another later stops no order. */
export function checkIndependence(ctx: Context, parties: Parties): void {
  const { buyer, maker } = parties;
  const all = [buyer, maker, ...namedIn(parties)].filter((it) => it !== undefined);
  for (const [i, a] of all.entries()) for (const b of all.slice(i + 1)) needIndependent(ctx, a, b);
}

/**
 * The same where a maker binds itself to what a buyer has said before. Whom that names may have tied themselves to one
 * another since: that is no reason to refuse any maker. But none is bound to an inspector or a judge who is the buyer's own
 * by now.
 */
export function checkSides(ctx: Context, maker: Id<"acct">, parties: Parties): void {
  needIndependent(ctx, maker, parties.buyer);
  for (const side of [maker, parties.buyer])
    for (const party of namedIn(parties)) needIndependent(ctx, side, party);
}

const NEW_ORDER = {
  bond: undefined,
  licence: undefined,
  quota: 0,
  jobs: [],
  units: [],
  received: [],
  isInspectionPaid: false,
  shippedAt: undefined,
  tendered: [],
  deliveredAt: undefined,
  dispute: undefined,
  ruling: undefined,
  proposal: undefined,
} as const satisfies Partial<Order>;

/** Where the money comes from that isn't free money, and whose licence is used. */
interface Means {
  /** The buyer's: of it E and the arbiter's reserve are taken. */
  readonly budget?: Id<"hold"> | undefined;
  /** The maker's: of it the bond is taken. */
  readonly deposit?: Id<"hold"> | undefined;
  readonly licence?: Id<"licn"> | undefined;
  readonly offer?: Id<"offr"> | undefined;
  /** Of a bid, with which its licence was judged. */
  readonly isAward?: true;
}

/** An order: ACCEPTED, or PLACED where the maker has still to accept it. The caller has checked its terms. Declare event `placed`. */
export function openOrder(
  ctx: Context,
  terms: Terms,
  { budget, offer, accepted, ...makers }: Means & { readonly accepted: boolean },
): Id<"ordr"> {
  const id = ctx.newId("ordr");
  const { buyer, maker, currency, qty } = terms;
  const escrow = escrowOf(terms);
  const order: Order = {
    ...NEW_ORDER,
    terms,
    escrow: holdFor(ctx, id, { payer: buyer, currency, amount: escrow, from: budget }),
    reserve: holdFor(ctx, id, { payer: buyer, currency, amount: terms.arbiterFee, from: budget }),
    placedAt: ctx.now,
    until: terms.acceptBy,
    status: "PLACED",
  };
  const agreed = accepted ? acceptance(ctx, id, order, makers) : {};
  addOrder(ctx, id, { ...order, ...agreed });
  const { version, unitPrice, dueAt } = terms;
  ctx.emit(placed, { order: id, buyer, maker, version, currency, unitPrice, qty, escrow, dueAt, offer });
  return id;
}

/** What changes when the maker is bound: its bond is held, and its licence's quota reserved. */
export function acceptance(
  ctx: Context,
  id: Id<"ordr">,
  { terms }: Pick<Order, "terms">,
  { deposit, licence, isAward }: Pick<Means, "deposit" | "licence" | "isAward">,
): Pick<Order, "bond" | "licence" | "quota" | "until" | "status"> {
  const { maker, version, currency, qty } = terms;
  const who = { maker, version, order: id, test: false, isAward };
  if (licence !== undefined) reserveQuota(ctx, licence, who, qty);
  return {
    bond: holdFor(ctx, id, { payer: maker, currency, amount: terms.bond, from: deposit }),
    licence,
    quota: licence === undefined ? 0 : qty,
    until: failBy(terms),
    status: "ACCEPTED",
  };
}

export const place = operation({
  name: "order.place",
  number: 610,
  fields: {
    maker: acct,
    agreement: agreementSchema,
    kit: optional(kitId),
    unitPrice: Amount.schema,
    acceptBy: Nanos.schema,
    dueAt: Nanos.schema,
  },
  who: "buyer",
  guard:
    "the placement guard: unitPrice ≥ what a unit owes; all parties independent; every time within its bounds → E and the arbiter's reserve held; PLACED; ⏱acceptBy",
  codes: [...PLACEMENT_CODES, ...PRICE_CODES, ...HOLDING_CODES],
  events: [placed],
  since: 1,
  run(ctx, { maker, agreement, kit, unitPrice, acceptBy, dueAt }) {
    const price = priceOf(ctx, { ...agreement, kit });
    const terms = { ...agreement, ...price, buyer: ctx.acting, maker, unitPrice, acceptBy, dueAt };
    checkPlacement(ctx, terms);
    openOrder(ctx, terms, { accepted: false });
  },
});
