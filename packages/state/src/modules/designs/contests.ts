/**
 * Contests (D-8): a participant challenges the authorship of a version and deposits a bond.
 *
 *   LIVE, RETIRED → contest → CONTESTED → draw → ruling → appeal period → the ruling takes effect
 *                                                       → appeal → draw → final ruling
 *
 * An upheld contest retires the version and makes the contester its sole author. It never changes who owns the
 * design or its files. Any other outcome restores the previous status.
 *
 * The royalties of the version's authors are withheld meanwhile, but the authors of its ancestors are still
 * paid. Each dismissal doubles the next bond, so a rival cannot freeze royalties indefinitely.
 *
 * A lost bond goes to the community fund, not to the design's owner. Otherwise the owner's friends could lose
 * contests on purpose, get their money back from the owner, and so raise the bond for real challengers.
 *
 * An undecided contest returns the bond. It doubles the next bond of the same contester only: the owner's
 * friends must not be able to raise everyone's bond without losing their own.
 */

import { Amount, boolean, type Digest, digestSchema, type Id, Nanos } from "@touchmark/core";
import {
  acct,
  addAmounts,
  addDependent,
  BPS,
  type Context,
  check,
  closeObject,
  currencyCode,
  ESSENTIAL_OBJECTS,
  either,
  event,
  fromNow,
  fundAccount,
  HOLDING_CODES,
  holds,
  named,
  openObject,
  operation,
  postHold,
  postponeUntil,
  refuse,
  releaseHold,
  removeDependent,
  requireActing,
  requireImpartial,
  requireVerified,
  takeHold,
  timer,
  withoutId,
} from "@touchmark/engine";
import {
  type Contest,
  contests,
  designs,
  designVersions,
  lapsedContests,
  type Version,
  versionId,
  versionParties,
  withheldRoyalties,
} from "../../records/designs.ts";
import {
  type Dispute,
  deadlineExtended,
  drawnDispute,
  extendDispute,
  requireArbiter,
  resetExtensions,
} from "../../shared/arbitration/disputes.ts";
import {
  advanceDraw,
  cancelDraw,
  DRAW_EVENTS,
  type DrawTerms,
  drawStarted,
  hasEligibleArbiter,
  postponeDraw,
  requireAnyArbiter,
  startDraw,
} from "../../shared/arbitration/draws.ts";
import { payAuthors, royaltiesPaid } from "../../shared/licensing/royalty-split.ts";
import { adjustAvailableVersions, requireNotPart } from "./versions.ts";

const contested = event(
  "design.contested",
  412,
  {
    version: versionId,
    contester: acct,
    currency: currencyCode,
    bond: Amount.schema,
    reason: digestSchema,
    until: Nanos.schema,
  },
  either(named("contester"), versionParties("members")),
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
  either(named("by", "contester"), versionParties("members")),
);
/** The first ruling. It takes effect at `until`, unless it is appealed. */
const contestRuled = event(
  "design.contestRuled",
  415,
  { version: versionId, by: acct, upheld: boolean, reason: digestSchema, until: Nanos.schema },
  either(named("by"), versionParties("members")),
);
const contestAppealed = event(
  "design.contestAppealed",
  417,
  { version: versionId, by: acct, reason: digestSchema },
  either(named("by"), versionParties("members")),
);
/** No arbiter decided. The bond returns to the contester. */
const contestLapsed = event(
  "design.contestLapsed",
  416,
  { version: versionId, contester: acct, currency: currencyCode, bond: Amount.schema },
  either(named("contester"), versionParties("members")),
);

/** An arbiter should be independent of every author with at least this share. */
const MAJOR_AUTHOR_BPS = BPS / 4;
const BOND_DOUBLINGS_MAX = 16;

/** `failures` counts the version's dismissed contests and the contester's own undecided ones. */
export function minContestBond(baseBond: number, failures: number): number {
  return baseBond * (1 << Math.min(failures, BOND_DOUBLINGS_MAX));
}

function drawTermsOf(
  ctx: Context,
  id: Id<"vers">,
  record: Pick<Contest, "contester" | "reason" | "atFiling" | "ruling" | "appeal">,
): DrawTerms {
  const { contester, reason, atFiling, ruling, appeal } = record;
  const { design } = ctx.require(designVersions, id);
  const { owner } = ctx.require(designs, design);
  const terms = {
    case: { kind: "contest", id },
    filer: contester,
    respondent: owner,
    involved: [atFiling.owner],
    interested: atFiling.majorAuthors,
    documents: [[contester, reason]],
  } as const;
  if (ruling === undefined || appeal === undefined) return terms;
  return {
    ...terms,
    ...(ruling.upheld && { filer: appeal.by, respondent: contester }),
    involved: [...terms.involved, owner, ruling.by],
    documents: [...terms.documents, [ruling.by, ruling.reason], [appeal.by, appeal.reason]],
  };
}

/** A contest has exactly one timer, at its `until`. */
function putContest(ctx: Context, id: Id<"vers">, record: Contest): void {
  ctx.put(contests, id, record);
  ctx.setTimer(contestLapses, record.until, { version: id });
}

function leavePeriod(ctx: Context, id: Id<"vers">, { until }: Contest): void {
  check(ctx.now <= until, "DEADLINE_PASSED");
  ctx.cancelTimer(contestLapses, until, { version: id });
}

function disputeOf(ctx: Context, id: Id<"vers">): Dispute | undefined {
  const record = ctx.require(contests, id);
  // D-8: a first ruling is no default, so an appeal gets no extension while it has no arbiter.
  if (record.ruling !== undefined && record.arbiter === undefined) return undefined;
  return drawnDispute(ctx, drawTermsOf(ctx, id, record), record.arbiter, (arbiter) =>
    ctx.put(contests, id, { ...record, arbiter }),
  );
}

export const contestLapses = timer({
  name: "design.contestLapses",
  number: 402,
  fields: { version: versionId },
  description:
    "End the current period of a contest. Draw its arbiter, or apply a ruling that was not appealed. Replace an arbiter that did not decide in time (the `contestTerm` parameter), once. If no arbiter decides an appeal, the first ruling stands. If none decides the contest, the authors receive the withheld royalties and the contester gets the bond back.",
  events: [
    drawStarted,
    ...DRAW_EVENTS,
    contestUpheld,
    contestDismissed,
    contestLapsed,
    royaltiesPaid,
    deadlineExtended,
  ],
  run(ctx, { version: id }): void {
    if (extendDispute(ctx, contestLapses, { version: id }, disputeOf(ctx, id))) return;
    const record = ctx.require(contests, id);
    const { ruling } = record;
    if (ruling !== undefined && record.appeal === undefined) return applyRuling(ctx, id, record, ruling);
    const next = nextPeriod(ctx, id, record);
    if (next !== undefined) putContest(ctx, id, { ...record, ...next });
    else if (ruling !== undefined) applyRuling(ctx, id, record, ruling);
    else lapse(ctx, id, record);
  },
  postpone(ctx, { version }, by) {
    postponeDraw(ctx, { kind: "contest", id: version }, by);
    return postponeUntil(ctx, contests, version, by);
  },
  refund(ctx, { version }) {
    cancelDraw(ctx, { kind: "contest", id: version });
    lapse(ctx, version, ctx.require(contests, version));
  },
});

/** Moves a contest on to its next period, and returns the changed fields. Undefined if no arbiter is left. */
function nextPeriod(ctx: Context, id: Id<"vers">, record: Contest): Partial<Contest> | undefined {
  const terms = drawTermsOf(ctx, id, record);
  const { arbiter, isReassigned } = record;
  const step = arbiter === undefined ? advanceDraw(ctx, terms, "contestTerm") : undefined;
  if (step !== undefined || isReassigned) return step;
  const hasArbiter = hasEligibleArbiter(ctx, terms, arbiter);
  if (!hasArbiter && record.appeal === undefined) return undefined;
  // An appeal without an arbiter waits longer, so that governance can add one.
  const until = startDraw(ctx, terms, arbiter, hasArbiter ? "caseAnswerTerm" : "contestTerm");
  return { arbiter: undefined, isReassigned: true, until };
}

export const contest = operation({
  name: "design.contest",
  number: 411,
  fields: { version: versionId, bond: Amount.schema, reason: digestSchema },
  who: "Any verified participant",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Challenge the authorship of a version. Its royalties are withheld until the contest ends. An arbiter is drawn after the `caseAnswerTerm` parameter. The contester must be independent of the design's owner. `bond` must be at least the `contestBond` parameter, doubled for each dismissed contest of the version and for each of your own that no arbiter decided.",
  codes: [...HOLDING_CODES, "BOND_TOO_LOW"],
  events: [contested, drawStarted],
  objects: (fields) => [fields.version],
  run(ctx, { version: id, bond: amount, reason }) {
    const contester = ctx.acting;
    requireVerified(ctx, contester);

    const version = ctx.require(designVersions, id);
    check(version.status !== "CONTESTED", "WRONG_STATUS", { reason: "the version is already contested" });
    check(version.status !== "UNLISTED", "WRONG_STATUS", { reason: "this is an unlisted part" });
    requireNotPart(version);
    const { owner } = ctx.require(designs, version.design);
    requireImpartial(ctx, contester, owner);

    const lapses = ctx.get(lapsedContests, { version: id, contester }) ?? 0;
    const min = minContestBond(ctx.parameter("contestBond"), version.dismissals + lapses);
    check(amount >= min, "BOND_TOO_LOW", { min, currency: version.currency });

    const majorAuthors = version.authors.filter((it) => it.bps >= MAJOR_AUTHOR_BPS).map((it) => it.payee);
    const filed = {
      contester,
      reason,
      atFiling: { owner, majorAuthors },
      ruling: undefined,
      appeal: undefined,
    };
    const terms = drawTermsOf(ctx, id, filed);
    requireAnyArbiter(hasEligibleArbiter(ctx, terms));

    openObject(ctx, contester, ESSENTIAL_OBJECTS);
    const { currency } = version;
    const bond = takeHold(ctx, { payer: contester, currency, amount, owner: { kind: "object", id } });
    const until = startDraw(ctx, terms);

    const wasLive = version.status === "LIVE";
    putContest(ctx, id, {
      ...filed,
      arbiter: undefined,
      isReassigned: false,
      bond,
      wasLive,
      until,
    });
    ctx.put(designVersions, id, { ...version, status: "CONTESTED" });

    ctx.emit(contested, { version: id, contester, currency, bond: amount, reason, until });
  },
});

export const resolve = operation({
  name: "design.resolve",
  number: 412,
  fields: { version: versionId, upheld: boolean, reason: digestSchema },
  who: "The contest's arbiter",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Decide a contest or its appeal before the deadline. A first ruling takes effect after the `appealTerm` parameter, and a ruling on an appeal at once. An upheld contest retires the version, and the contester receives its authorship, the withheld royalties and the bond, but none of its files.",
  events: [contestRuled, contestUpheld, contestDismissed, royaltiesPaid],
  alwaysAllowed: true,
  objects: (fields) => [fields.version],
  run(ctx, { version: id, upheld, reason }) {
    const record = ctx.require(contests, id);
    requireArbiter(ctx, record.arbiter);
    leavePeriod(ctx, id, record);
    const ruling = { by: ctx.acting, upheld, reason };
    if (record.appeal !== undefined) return applyRuling(ctx, id, record, ruling);
    const until = fromNow(ctx, "appealTerm");
    putContest(ctx, id, { ...record, arbiter: undefined, isReassigned: false, ruling, until });
    ctx.emit(contestRuled, { version: id, ...ruling, until });
  },
});

export const appeal = operation({
  name: "design.appeal",
  number: 413,
  fields: { version: versionId, reason: digestSchema },
  who: "The contester if the contest was dismissed, and otherwise the design's owner or an author",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Appeal the first ruling on a contest, within the `appealTerm` parameter. An arbiter that is independent of the first one is drawn, and its ruling is final. If no arbiter decides the appeal, the first ruling stands.",
  events: [contestAppealed, drawStarted],
  alwaysAllowed: true,
  objects: (fields) => [fields.version],
  run(ctx, { version: id, reason }) {
    const record = ctx.require(contests, id);
    const { ruling } = record;
    if (ruling === undefined || record.appeal !== undefined) {
      refuse("WRONG_STATUS", { reason: "there is no ruling to appeal" });
    }

    const { design, authors } = ctx.require(designVersions, id);
    const defendants = [ctx.require(designs, design).owner, ...authors.map((it) => it.payee)];
    // A contester with a share could otherwise take the defendants' only appeal.
    requireActing(ctx, ...(ruling.upheld ? withoutId(defendants, record.contester) : [record.contester]));

    leavePeriod(ctx, id, record);
    resetExtensions(ctx, id);
    const appealed = { ...record, appeal: { by: ctx.acting, reason } };
    putContest(ctx, id, { ...appealed, until: startDraw(ctx, drawTermsOf(ctx, id, appealed)) });
    ctx.emit(contestAppealed, { version: id, ...appealed.appeal });
  },
});

type Ruling = NonNullable<Contest["ruling"]>;

function applyRuling(ctx: Context, id: Id<"vers">, record: Contest, ruling: Ruling): void {
  if (ruling.upheld) uphold(ctx, id, record, ruling.reason);
  else dismiss(ctx, id, record, ruling);
}

function endContest(ctx: Context, id: Id<"vers">, { contester }: Contest): void {
  ctx.remove(contests, id);
  resetExtensions(ctx, id);
  closeObject(ctx, contester);
}

/** Existing orders for the version stay valid and pay their royalties to the contester. */
function uphold(ctx: Context, id: Id<"vers">, record: Contest, reason: Digest): void {
  const { contester, bond, wasLive } = record;
  const version = ctx.require(designVersions, id);
  const refunded = releaseHold(ctx, bond);

  addDependent(ctx, contester);
  for (const { payee } of version.authors) removeDependent(ctx, payee);
  const authors = [{ payee: contester, bps: BPS }];
  ctx.put(designVersions, id, {
    ...version,
    authors,
    confirmedAuthors: [contester],
    unconfirmedAuthors: [],
    wrongful: true,
    status: "RETIRED",
  });

  const earned = payWithheldRoyalties(ctx, id);
  if (wasLive) adjustAvailableVersions(ctx, version.design, -1);
  endContest(ctx, id, record);
  const amount = addAmounts(refunded, earned);
  ctx.emit(contestUpheld, { version: id, contester, currency: version.currency, amount, reason });
}

function dismiss(ctx: Context, id: Id<"vers">, record: Contest, { by, reason }: Ruling): void {
  const { currency, left: bond } = ctx.require(holds, record.bond);
  postHold(ctx, record.bond, fundAccount(ctx), bond);
  const version = ctx.require(designVersions, id);
  restore(ctx, id, record, { ...version, dismissals: version.dismissals + 1 });
  const { contester } = record;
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
  payWithheldRoyalties(ctx, id);
  ctx.put(designVersions, id, { ...version, status: record.wasLive ? "LIVE" : "RETIRED" });
  endContest(ctx, id, record);
}

/** Pays the version's current authors, and returns the amount. */
function payWithheldRoyalties(ctx: Context, id: Id<"vers">): number {
  const royalties = ctx.get(withheldRoyalties, id);
  if (royalties === undefined) return 0;
  ctx.remove(withheldRoyalties, id);
  const { left: amount, currency } = ctx.require(holds, royalties);
  const { authors } = ctx.require(designVersions, id);
  payAuthors(ctx, royalties, { version: id, authors, currency, amount });
  return amount;
}
