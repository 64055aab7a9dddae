/**
 * Contests (D-8): a participant challenges the authorship of a version and deposits a bond.
 *
 *   LIVE, RETIRED → contest → CONTESTED → upheld → RETIRED, with the contester as sole author
 *                                       → dismissed, or not decided by two arbiters → previous status
 *
 * The royalties of the version's authors are withheld meanwhile, but the authors of its ancestors are still
 * paid. The arbiter is drawn from the roster (the arbiters that governance appointed), so neither side can
 * choose a friend. Each dismissal doubles the next bond, so a rival cannot freeze royalties indefinitely.
 *
 * A lost bond goes to the community fund, not to the design's owner. Otherwise the owner's friends could lose
 * contests on purpose, get their money back from the owner, and so raise the bond for real challengers.
 *
 * An undecided contest returns the bond. It doubles the next bond of the same contester only: the owner's
 * friends must not be able to raise everyone's bond without losing their own (ADR 38).
 */

import { Amount, boolean, type Digest, digestSchema, type Id, Nanos } from "@touchmark/core";
import { fromNow, isSameId, requireActing } from "../../engine/checks.ts";
import { type Context, event, operation, timer } from "../../engine/module.ts";
import { postponeUntil } from "../../engine/outages.ts";
import { check, refuse } from "../../engine/refusal.ts";
import {
  BPS,
  type Contest,
  contests,
  designs,
  designVersions,
  lapsedContests,
  type Version,
  versionId,
} from "../../records/designs.ts";
import { currencyCode } from "../../records/fields.ts";
import { acct } from "../../records/identity.ts";
import { holds } from "../../records/payments.ts";
import { named } from "../../store/visibility.ts";
import { drawArbiters } from "../identity/arbiters.ts";
import {
  addDependent,
  closeObject,
  isIndependent,
  openObject,
  removeDependent,
  requireIndependent,
  requireRole,
  requireVerified,
} from "../identity/guards.ts";
import {
  addAmounts,
  fundAccount,
  HOLDING_CODES,
  postHold,
  releaseHold,
  takeHold,
} from "../payments/money.ts";
import { payAuthors, royaltiesPaid } from "./royalty-split.ts";
import { adjustAvailableVersions } from "./versions.ts";

const contested = event(
  "design.contested",
  412,
  {
    version: versionId,
    contester: acct,
    arbiter: acct,
    currency: currencyCode,
    bond: Amount.schema,
    reason: digestSchema,
    until: Nanos.schema,
  },
  "members",
);
/** `amount` is the returned bond plus the withheld royalties. */
const contestUpheld = event(
  "design.contestUpheld",
  413,
  {
    version: versionId,
    contester: acct,
    currency: currencyCode,
    amount: Amount.schema,
    reason: digestSchema,
  },
  named("contester"),
);
/** The bond goes to the fund. */
const contestDismissed = event(
  "design.contestDismissed",
  414,
  {
    version: versionId,
    by: acct,
    contester: acct,
    currency: currencyCode,
    bond: Amount.schema,
    reason: digestSchema,
  },
  "members",
);
/** The first arbiter did not decide in time. `arbiter` replaces it. */
const contestReassigned = event(
  "design.contestReassigned",
  415,
  { version: versionId, arbiter: acct, until: Nanos.schema },
  "members",
);
/** No arbiter decided. The bond returns to the contester. */
const contestLapsed = event(
  "design.contestLapsed",
  416,
  { version: versionId, contester: acct, currency: currencyCode, bond: Amount.schema },
  "members",
);

/** An arbiter should be independent of every author with at least this share. */
const MAJOR_AUTHOR_BPS = BPS / 4;
const BOND_DOUBLINGS_MAX = 16;

/** `failures` counts the version's dismissed contests and the contester's own undecided ones. */
export function minContestBond(baseBond: number, failures: number): number {
  return baseBond * (1 << Math.min(failures, BOND_DOUBLINGS_MAX));
}

export const contestLapses = timer({
  name: "design.contestLapses",
  number: 402,
  fields: { version: versionId },
  description:
    "Pass a contest that its arbiter did not decide in time (the `contestTerm` parameter) to a second arbiter. If there is none, or it does not decide in time either, end the contest: the authors receive the withheld royalties and the contester gets the bond back.",
  events: [contestReassigned, contestLapsed, royaltiesPaid],
  run(ctx, { version: id }) {
    const record = ctx.require(contests, id);
    const arbiter = record.isReassigned
      ? undefined
      : drawArbiter(ctx, ctx.require(designVersions, id), record.contester, record.arbiter);
    if (arbiter === undefined) {
      lapse(ctx, id, record);
      return;
    }
    const until = fromNow(ctx, "contestTerm");
    ctx.setTimer(contestLapses, until, { version: id });
    ctx.put(contests, id, { ...record, arbiter, isReassigned: true, until });
    ctx.emit(contestReassigned, { version: id, arbiter, until });
  },
  postpone: (ctx, { version }, by) => postponeUntil(ctx, contests, version, by),
  refund: (ctx, { version }) => lapse(ctx, version, ctx.require(contests, version)),
});

export const contest = operation({
  name: "design.contest",
  number: 411,
  fields: { version: versionId, bond: Amount.schema, reason: digestSchema },
  who: "Any verified participant",
  description:
    "Challenge the authorship of a version. Its royalties are withheld until an arbiter decides. The contester must be independent of the design's owner. `bond` must be at least the `contestBond` parameter, doubled for each dismissed contest of the version and for each of your own that no arbiter decided.",
  codes: [...HOLDING_CODES, "BOND_TOO_LOW"],
  events: [contested],
  objects: (fields) => [fields.version],
  run(ctx, { version: id, bond: amount, reason }) {
    const contester = ctx.acting;
    requireVerified(ctx, contester);
    const version = ctx.require(designVersions, id);
    check(version.status !== "CONTESTED", "WRONG_STATUS", { reason: "the version is already contested" });
    const { owner } = ctx.require(designs, version.design);
    requireIndependent(ctx, contester, owner);
    const lapses = ctx.get(lapsedContests, { version: id, contester }) ?? 0;
    const min = minContestBond(ctx.parameter("contestBond"), version.dismissals + lapses);
    check(amount >= min, "BOND_TOO_LOW", { min, currency: version.currency });
    const arbiter = drawArbiter(ctx, version, contester) ?? refuse("NOT_INDEPENDENT");
    openObject(ctx, contester);
    const { currency } = version;
    const bond = takeHold(ctx, { payer: contester, currency, amount, owner: { kind: "object", id } });
    const until = fromNow(ctx, "contestTerm");
    ctx.setTimer(contestLapses, until, { version: id });
    const wasLive = version.status === "LIVE";
    ctx.put(contests, id, {
      contester,
      reason,
      arbiter,
      isReassigned: false,
      bond,
      royalties: undefined,
      wasLive,
      until,
    });
    ctx.put(designVersions, id, { ...version, status: "CONTESTED" });
    ctx.emit(contested, { version: id, contester, arbiter, currency, bond: amount, reason, until });
  },
});

/**
 * Picks the first eligible arbiter, starting at a roster position that the contester cannot predict. Arbiters
 * that are not independent of a major author are skipped, unless that would exclude more than half of the
 * candidates. This limit is needed because an owner can name anyone as an author, and could choose authors
 * that rule out every arbiter except a friend.
 */
function drawArbiter(
  ctx: Context,
  { design, authors }: Version,
  contester: Id<"acct">,
  replaced?: Id<"acct">,
): Id<"acct"> | undefined {
  const sides = [contester, ctx.require(designs, design).owner];
  const eligible = drawArbiters(ctx, sides).filter((it) => !isSameId(it, replaced));
  const majorAuthors = authors.filter((it) => it.bps >= MAJOR_AUTHOR_BPS).map((it) => it.payee);
  const impartial = eligible.filter((it) =>
    majorAuthors.every((author) => isIndependent(ctx, it, author, ctx.now)),
  );
  const [arbiter] = 2 * impartial.length >= eligible.length ? impartial : eligible;
  return arbiter;
}

export const resolve = operation({
  name: "design.resolve",
  number: 412,
  fields: { version: versionId, upheld: boolean, reason: digestSchema },
  who: "The contest's arbiter",
  description:
    "Decide a contest before its deadline. If it is upheld, the version is retired and the contester receives its authorship, the withheld royalties and the bond.",
  events: [contestUpheld, contestDismissed, royaltiesPaid],
  objects: (fields) => [fields.version],
  run(ctx, { version: id, upheld, reason }) {
    const record = ctx.require(contests, id);
    requireActing(ctx, record.arbiter);
    requireRole(ctx, ctx.acting, "arbiter");
    check(ctx.now <= record.until, "DEADLINE_PASSED");
    ctx.cancelTimer(contestLapses, record.until, { version: id });
    if (upheld) uphold(ctx, id, record, reason);
    else dismiss(ctx, id, record, reason);
  },
});

function endContest(ctx: Context, id: Id<"vers">, { contester }: Contest): void {
  ctx.remove(contests, id);
  closeObject(ctx, contester);
}

/** Existing orders for the version stay valid and pay their royalties to the contester. */
function uphold(ctx: Context, id: Id<"vers">, record: Contest, reason: Digest): void {
  const { contester, bond, royalties, wasLive } = record;
  const version = ctx.require(designVersions, id);
  const refunded = releaseHold(ctx, bond);
  addDependent(ctx, contester);
  for (const { payee } of version.authors) removeDependent(ctx, payee);
  const authors = [{ payee: contester, bps: BPS }];
  ctx.put(designVersions, id, { ...version, authors, wrongful: true, status: "RETIRED" });
  const earned = payWithheldRoyalties(ctx, id, royalties);
  if (wasLive) adjustAvailableVersions(ctx, version.design, -1);
  endContest(ctx, id, record);
  const amount = addAmounts(refunded, earned);
  ctx.emit(contestUpheld, { version: id, contester, currency: version.currency, amount, reason });
}

function dismiss(ctx: Context, id: Id<"vers">, record: Contest, reason: Digest): void {
  const { currency, left: bond } = ctx.require(holds, record.bond);
  postHold(ctx, record.bond, fundAccount(ctx), bond);
  const version = ctx.require(designVersions, id);
  restore(ctx, id, record, { ...version, dismissals: version.dismissals + 1 });
  const { arbiter: by, contester } = record;
  ctx.emit(contestDismissed, { version: id, by, contester, currency, bond, reason });
}

function lapse(ctx: Context, id: Id<"vers">, record: Contest): void {
  const key = { version: id, contester: record.contester };
  const bond = releaseHold(ctx, record.bond);
  ctx.put(lapsedContests, key, (ctx.get(lapsedContests, key) ?? 0) + 1);
  const version = ctx.require(designVersions, id);
  restore(ctx, id, record, version);
  ctx.emit(contestLapsed, { ...key, currency: version.currency, bond });
}

/** Ends a contest that was not upheld. The version gets its previous status back. */
function restore(ctx: Context, id: Id<"vers">, record: Contest, version: Version): void {
  payWithheldRoyalties(ctx, id, record.royalties);
  ctx.put(designVersions, id, { ...version, status: record.wasLive ? "LIVE" : "RETIRED" });
  endContest(ctx, id, record);
}

/** Pays the version's current authors, and returns the amount. */
function payWithheldRoyalties(ctx: Context, id: Id<"vers">, royalties: Id<"hold"> | undefined): number {
  if (royalties === undefined) return 0;
  const { left: amount, currency } = ctx.require(holds, royalties);
  const { authors } = ctx.require(designVersions, id);
  payAuthors(ctx, royalties, { version: id, authors, currency, amount });
  return amount;
}
