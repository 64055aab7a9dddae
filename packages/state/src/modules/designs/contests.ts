/**
 * Contests (D-8): a participant challenges the authorship of a version and deposits a bond.
 *
 *   LIVE, RETIRED → contest → CONTESTED → upheld → RETIRED, with the contester as sole author
 *                                       → dismissed or timed out → previous status
 *
 * The royalties of the version's authors are withheld meanwhile, but the authors of its ancestors are still
 * paid. The arbiter is drawn from the roster (the arbiters that governance appointed), so neither side can
 * choose a friend. Each dismissal doubles the next bond, so a rival cannot freeze royalties indefinitely.
 *
 * A lost bond goes to the community fund, not to the design's owner. Otherwise the owner's friends could lose
 * contests on purpose, get their money back from the owner, and so raise the bond for real challengers.
 */

import {
  Amount,
  boolean,
  byteAt,
  type Digest,
  digestSchema,
  Height,
  type Id,
  Nanos,
  optional,
} from "@touchmark/core";
import { blocks } from "../../engine/block-ring.ts";
import { fromNow, requireActing } from "../../engine/checks.ts";
import { type Context, event, operation, timer } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import {
  BPS,
  type Contest,
  contests,
  designs,
  designVersions,
  type Version,
  versionId,
} from "../../records/designs.ts";
import { currencyCode } from "../../records/fields.ts";
import { arbiterRoster } from "../../records/governance.ts";
import { acct, hasRole, participants } from "../../records/identity.ts";
import { holds } from "../../records/payments.ts";
import { SINGLETON_KEY } from "../../store/keyspace.ts";
import { named } from "../../store/visibility.ts";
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
import { splitAmongAuthors } from "./royalty-split.ts";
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
/** `by` is absent if the contest timed out. The bond goes to the fund. */
const contestDismissed = event(
  "design.contestDismissed",
  414,
  {
    version: versionId,
    by: optional(acct),
    currency: currencyCode,
    bond: Amount.schema,
    reason: optional(digestSchema),
  },
  "members",
);

/** Roster entries examined per contest. Bounds the execution cost. */
const ARBITER_CANDIDATES_MAX = 16;
/** An arbiter should be independent of every author with at least this share. */
const MAJOR_AUTHOR_BPS = BPS / 4;
const BOND_DOUBLINGS_MAX = 16;

export function minContestBond(baseBond: number, { dismissals }: Pick<Version, "dismissals">): number {
  return baseBond * (1 << Math.min(dismissals, BOND_DOUBLINGS_MAX));
}

export const contestLapses = timer({
  name: "design.contestLapses",
  number: 402,
  fields: { version: versionId },
  description:
    "Dismiss a contest that the arbiter did not decide in time (the `contestTerm` parameter). Withheld royalties go to the authors, and the bond goes to the community fund.",
  events: [contestDismissed],
  run(ctx, { version: id }) {
    dismiss(ctx, id, ctx.require(contests, id), undefined);
  },
});

export const contest = operation({
  name: "design.contest",
  number: 411,
  fields: { version: versionId, bond: Amount.schema, reason: digestSchema },
  who: "Any verified participant",
  description:
    "Challenge the authorship of a version. Its royalties are withheld until an arbiter decides. The contester must be independent of the design's owner. `bond` must be at least the `contestBond` parameter, doubled for each earlier dismissed contest.",
  codes: [...HOLDING_CODES, "BOND_TOO_LOW"],
  events: [contested],
  objects: (fields) => [fields.version],
  since: 1,
  run(ctx, { version: id, bond: amount, reason }) {
    const contester = ctx.acting;
    requireVerified(ctx, contester);
    const version = ctx.require(designVersions, id);
    check(version.status !== "CONTESTED", "WRONG_STATUS");
    const { owner } = ctx.require(designs, version.design);
    requireIndependent(ctx, contester, owner);
    const min = minContestBond(ctx.parameter("contestBond"), version);
    check(amount >= min, "BOND_TOO_LOW", { min });
    const arbiter = drawArbiter(ctx, [contester, owner], version);
    openObject(ctx, contester);
    const { currency } = version;
    const bond = takeHold(ctx, { payer: contester, currency, amount, owner: { kind: "object", id } });
    const until = fromNow(ctx, "contestTerm");
    ctx.setTimer(contestLapses, until, { version: id });
    const wasLive = version.status === "LIVE";
    ctx.put(contests, id, { contester, arbiter, bond, royalties: undefined, wasLive, until });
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
function drawArbiter(ctx: Context, sides: readonly Id<"acct">[], { authors }: Version): Id<"acct"> {
  const roster = ctx.require(arbiterRoster, SINGLETON_KEY);
  const { hash } = ctx.get(blocks, Height.of(ctx.height - 1)) ?? { hash: ctx.cause };
  const first = byteAt(hash, 0) % roster.length;
  const drawn = [...roster.slice(first), ...roster.slice(0, first)].slice(0, ARBITER_CANDIDATES_MAX);
  const isIndependentOfAll = (a: Id<"acct">, others: readonly Id<"acct">[]) =>
    others.every((it) => isIndependent(ctx, a, it, ctx.now));
  const eligible = drawn.filter((it) => {
    const participant = ctx.require(participants, it);
    const isArbiter = participant.status === "VERIFIED" && hasRole(participant, "arbiter", ctx.now);
    return isArbiter && isIndependentOfAll(it, sides);
  });
  const majorAuthors = authors.filter((it) => it.bps >= MAJOR_AUTHOR_BPS).map((it) => it.payee);
  const impartial = eligible.filter((it) => isIndependentOfAll(it, majorAuthors));
  const [arbiter] = 2 * impartial.length >= eligible.length ? impartial : eligible;
  return arbiter ?? refuse("NOT_INDEPENDENT");
}

export const resolve = operation({
  name: "design.resolve",
  number: 412,
  fields: { version: versionId, upheld: boolean, reason: digestSchema },
  who: "The contest's arbiter",
  description:
    "Decide a contest before its deadline. If it is upheld, the version is retired and the contester receives its authorship, the withheld royalties and the bond.",
  events: [contestUpheld, contestDismissed],
  objects: (fields) => [fields.version],
  since: 1,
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
  const earned = royalties === undefined ? 0 : releaseHold(ctx, royalties);
  addDependent(ctx, contester);
  for (const { payee } of version.authors) removeDependent(ctx, payee);
  const authors = [{ payee: contester, bps: BPS }];
  ctx.put(designVersions, id, { ...version, authors, wrongful: true, status: "RETIRED" });
  if (wasLive) adjustAvailableVersions(ctx, version.design, -1);
  endContest(ctx, id, record);
  const amount = addAmounts(refunded, earned);
  ctx.emit(contestUpheld, { version: id, contester, currency: version.currency, amount, reason });
}

/** `reason` is undefined when the contest timed out. */
function dismiss(ctx: Context, id: Id<"vers">, record: Contest, reason: Digest | undefined): void {
  const version = ctx.require(designVersions, id);
  const { bond: hold, royalties, wasLive, arbiter } = record;
  const { currency, left: bond } = ctx.require(holds, hold);
  postHold(ctx, hold, fundAccount(ctx), bond);
  if (royalties !== undefined) payWithheldRoyalties(ctx, royalties, version);
  const status = wasLive ? "LIVE" : "RETIRED";
  ctx.put(designVersions, id, { ...version, dismissals: version.dismissals + 1, status });
  endContest(ctx, id, record);
  const by = reason === undefined ? undefined : arbiter;
  ctx.emit(contestDismissed, { version: id, by, currency, bond, reason });
}

function payWithheldRoyalties(ctx: Context, royalties: Id<"hold">, version: Version): void {
  const { left } = ctx.require(holds, royalties);
  for (const { payee, amount } of splitAmongAuthors(version, left)) postHold(ctx, royalties, payee, amount);
}
