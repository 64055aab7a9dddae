/**
 * Draws an arbiter for a case (AR-1 to AR-3).
 *
 *   startDraw → answer period → candidate → rejection period → the candidate is appointed
 *                                                            → after a rejection, another arbiter is appointed
 *
 * A draw has no timer of its own. The case sets its timer to the draw's deadline, and then calls `advanceDraw`.
 */

import { compareBytes, concatBytes, type Digest, type Duration, type Id, Nanos } from "@touchmark/core";
import {
  acct,
  arbiterRoster,
  type Context,
  chainDigest,
  check,
  event,
  fromNow,
  includesId,
  isImpartial,
  isSameId,
  named,
  postponeUntil,
  SINGLETON_KEY,
} from "@touchmark/engine";
import { fileDigests, files } from "../../records/files.ts";
import { addGrant, granted } from "../file-access/grants.ts";
import { canArbitrate } from "./eligibility.ts";
import { type ArbitrationCase, arbiterDraws, arbitrationCase } from "./records.ts";

export const drawFields = { case: arbitrationCase, filer: acct, respondent: acct } as const;
export const bothSides = named("filer", "respondent");

export const drawStarted = event(
  "arbiter.drawStarted",
  1180,
  { ...drawFields, until: Nanos.schema },
  bothSides,
);
const drawn = event(
  "arbiter.drawn",
  1181,
  { ...drawFields, candidate: acct, until: Nanos.schema },
  bothSides,
);
const appointed = event(
  "arbiter.appointed",
  1183,
  { ...drawFields, arbiter: acct },
  named("filer", "respondent", "arbiter"),
);

/** The events of `advanceDraw`. */
export const DRAW_EVENTS = [drawn, appointed, granted] as const;

/** A draw stops after finding this many eligible arbiters, which limits its cost. */
const CANDIDATES_MAX = 16;

/** The parties of a case. The case supplies them at every step, because an owner can change meanwhile. */
export interface DrawTerms {
  readonly case: ArbitrationCase;
  readonly filer: Id<"acct">;
  readonly respondent: Id<"acct">;
  /** Other participants of which the arbiter must be independent. */
  readonly involved?: readonly Id<"acct">[];
  /** Participants of which the arbiter should be independent. A side may have named them without their consent. */
  readonly interested?: readonly Id<"acct">[];
  /** The documents that the parties filed in the case. */
  readonly documents: readonly (readonly [party: Id<"acct">, digest: Digest])[];
}

/** The conditions on the arbiter of a case. */
export interface Selection {
  /** The id of the disputed record. */
  readonly id: Uint8Array;
  readonly sides: readonly Id<"acct">[];
  readonly interested?: readonly Id<"acct">[];
  readonly replaced?: Id<"acct"> | undefined;
}

export function selectionOf(terms: DrawTerms, replaced?: Id<"acct">): Selection {
  const { filer, respondent, involved = [], interested = [] } = terms;
  return { id: terms.case.id, sides: [filer, respondent, ...involved], interested, replaced };
}

/**
 * The first `CANDIDATES_MAX` eligible arbiters, in an order that depends on the hash of the current block.
 * Independence from the sides is required. Arbiters that are close to an interested participant are left out only if
 * at least half of the candidates remain.
 */
export function eligibleArbiters(ctx: Context, selection: Selection): readonly Id<"acct">[] {
  const { sides, interested = [], replaced } = selection;
  const rankOf = (id: Id<"acct">) =>
    chainDigest(ctx.chain, "arbiter-draw", concatBytes(ctx.blockHash, selection.id, id));
  const ranked = (ctx.get(arbiterRoster, SINGLETON_KEY) ?? [])
    .map((id) => ({ id, rank: rankOf(id) }))
    .sort((a, b) => compareBytes(a.rank, b.rank));

  const eligible: Id<"acct">[] = [];
  for (const { id } of ranked) {
    if (!isSameId(id, replaced) && canArbitrate(ctx, id, sides)) eligible.push(id);
    if (eligible.length === CANDIDATES_MAX) break;
  }

  const impartial = eligible.filter((id) => interested.every((it) => isImpartial(ctx, id, it, ctx.now)));
  // Without this limit, a side could name participants that rule out every arbiter except a friend.
  return 2 * impartial.length >= eligible.length ? impartial : eligible;
}

export function hasEligibleArbiter(ctx: Context, terms: DrawTerms, replaced?: Id<"acct">): boolean {
  return eligibleArbiters(ctx, selectionOf(terms, replaced)).length > 0;
}

/**
 * AR-1: for a filing with a deadline. It ignores affiliations, because they may end only after the
 * deadline has passed. It ignores legal digests, because one registrar can give a side that of an arbiter.
 */
export function hasOutsideArbiter(
  ctx: Context,
  { filer, respondent }: Pick<DrawTerms, "filer" | "respondent">,
): boolean {
  return (ctx.get(arbiterRoster, SINGLETON_KEY) ?? []).some((id) => !includesId([filer, respondent], id));
}

export function requireAnyArbiter(hasArbiter: boolean): void {
  check(hasArbiter, "NOT_INDEPENDENT", {
    reason: "no arbiter is independent of both sides",
  });
}

/** AR-1: starts the answer period, and returns its end. `replaced` is an arbiter that did not rule in time. */
export function startDraw(
  ctx: Context,
  terms: DrawTerms,
  replaced?: Id<"acct">,
  period: "caseAnswerTerm" | "contestTerm" = "caseAnswerTerm",
): Nanos {
  const { filer, respondent } = terms;
  const until = fromNow(ctx, period);
  const draw = { filer, respondent, replaced, candidate: undefined, isRejected: false, until };
  ctx.put(arbiterDraws, terms.case, draw);
  ctx.emit(drawStarted, { case: terms.case, filer, respondent, until });
  return until;
}

/** For a case that ends before it has an arbiter. */
export function cancelDraw(ctx: Context, key: ArbitrationCase): void {
  if (ctx.get(arbiterDraws, key) !== undefined) ctx.remove(arbiterDraws, key);
}

/** L-54: a draw stores the deadline of its case, so the two must move together. */
export function postponeDraw(ctx: Context, key: ArbitrationCase, by: Duration): void {
  if (ctx.get(arbiterDraws, key) !== undefined) postponeUntil(ctx, arbiterDraws, key, by);
}

/** The arbiter, if it is appointed now, and the case's next deadline. */
interface DrawStep {
  readonly arbiter: Id<"acct"> | undefined;
  readonly until: Nanos;
}

/** Ends the answer period or the rejection period. Undefined if no arbiter is eligible. Never refuses. */
export function advanceDraw(
  ctx: Context,
  terms: DrawTerms,
  rulingPeriod: "contestTerm" | "rulingTerm",
): DrawStep | undefined {
  const { filer, respondent } = terms;
  const about = { case: terms.case, filer, respondent };
  const draw = ctx.require(arbiterDraws, terms.case);
  const { candidate, isRejected, replaced } = draw;
  const selection = selectionOf(terms, replaced);
  const others = eligibleArbiters(ctx, selection).filter((it) => !isSameId(it, candidate));
  const [next] = others;

  // With one eligible arbiter, a rejection could change nothing.
  if (candidate === undefined && next !== undefined && others.length > 1) {
    const until = fromNow(ctx, "drawRejectionTerm");
    ctx.put(arbiterDraws, terms.case, { ...draw, respondent, candidate: next, until });
    ctx.emit(drawn, { ...about, candidate: next, until });
    return { arbiter: undefined, until };
  }

  ctx.remove(arbiterDraws, terms.case);
  const kept =
    candidate !== undefined && canArbitrate(ctx, candidate, selection.sides) ? candidate : undefined;
  // AR-2: a rejected candidate stays if nobody else is eligible, so that a rejection cannot end the case.
  const arbiter = isRejected ? (next ?? kept) : (kept ?? next);
  if (arbiter === undefined) return undefined;

  ctx.emit(appointed, { ...about, arbiter });
  shareDocuments(ctx, terms.documents, arbiter);
  return { arbiter, until: fromNow(ctx, rulingPeriod) };
}

/** AR-3: a party cannot know the arbiter when it files a document, so the ledger makes the grant. */
export function shareDocuments(ctx: Context, documents: DrawTerms["documents"], arbiter: Id<"acct">): void {
  for (const [party, digest] of documents) {
    const id = ctx.get(fileDigests, { registrant: party, digest });
    const file = id && ctx.get(files, id);
    // An attached file is a design or a kit, and may have been sold since the party registered it.
    if (id !== undefined && file?.plainDigest !== undefined && file.attachedTo === undefined) {
      addGrant(ctx, id, party, arbiter);
    }
  }
}
