/**
 * Contests (D-8): somebody says that a version is theirs, and not its authors'.
 *
 *   LIVE, RETIRED → contest → CONTESTED → resolve: upheld → RETIRED*, the contester's
 *                                       → resolve: dismissed, ⏱until → as before
 *
 * Only money that the version itself earns waits; its ancestors' and descendants' goes on. The arbiter is drawn, since
 * the authors had no say in it: who could name one would bring a friend. Nor can anybody bar all but a friend by naming
 * them as authors: then some of these judge. A dismissed contest costs its bond, and the next one twice as much, so nobody can keep a
 * rival's income waiting for ever; and the fund has it, or an owner's friends could make the next one dear for nothing.
 */
import {
  Amount,
  addNanos,
  boolean,
  byteAt,
  type Digest,
  digestSchema,
  equalBytes,
  Height,
  type Id,
} from "@touchmark/core";
import { blocks } from "../../engine/blocks.ts";
import { chainSpace } from "../../engine/genesis.ts";
import { type Context, operation, timer } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { ONLY_KEY } from "../../engine/versions.ts";
import { arbiterRoster } from "../governance/records.ts";
import {
  closeObject,
  hasRole,
  isIndependent,
  needIndependent,
  needRole,
  needVerified,
  openObject,
  tie,
  untie,
} from "../identity/guards.ts";
import { participants } from "../identity/records.ts";
import { addAmounts, DEBIT_CODES, postHold, releaseHold, takeHold } from "../payments/money.ts";
import { holds } from "../payments/records.ts";
import { countVersion } from "./design.ts";
import { contestDismissed, contested, contestUpheld } from "./events.ts";
import { BPS, type Contest, contests, designs, designVersions, type Version, versionId } from "./records.ts";
import { sharesOf } from "./royalties.ts";

/** So many of the roster are looked at; more would cost more than a contest is worth. */
const DRAWS_MAX = 16;
/** Whoever earns so much as an author shouldn't judge. */
const AUTHOR_BPS = BPS / 4;
/** The bond doubles so often at most. */
const DOUBLINGS_MAX = 16;

/** What the next contest of this version must put up at least. */
export function leastBond(least: number, { dismissals }: Pick<Version, "dismissals">): number {
  return least * (1 << Math.min(dismissals, DOUBLINGS_MAX));
}

export const contestLapses = timer({
  name: "design.contestLapses",
  number: 402,
  fields: { version: versionId },
  guard:
    "nothing was decided → dismissed: as before the contest, what waited to the authors, the bond to the fund",
  codes: [],
  events: [contestDismissed],
  run(ctx, { version: id }) {
    dismiss(ctx, id, ctx.need(contests, id), undefined);
  },
});

export const contest = operation({
  name: "design.contest",
  number: 411,
  fields: { version: versionId, bond: Amount.schema, reason: digestSchema },
  who: "anybody VERIFIED",
  guard:
    "LIVE or RETIRED; independent of the design's owner; an arbiter of the roster, drawn by the last block's hash, who is independent of contester and owner, and doesn't earn a quarter or more, where at least half of these don't; bond ≥ contestBond, doubled for each dismissed contest → CONTESTED: what it earns waits; ⏱contestTerm",
  codes: [...DEBIT_CODES.filter((it) => it !== "AMOUNT_ZERO"), "BOND_TOO_LOW"],
  events: [contested],
  objects: (fields) => [fields.version],
  since: 1,
  run(ctx, { version: id, bond: amount, reason }) {
    const contester = ctx.acting;
    needVerified(ctx, contester);
    const version = ctx.need(designVersions, id);
    check(version.status !== "CONTESTED", "WRONG_STATUS");
    const { owner } = ctx.need(designs, version.design);
    needIndependent(ctx, contester, owner);
    const least = leastBond(ctx.parameter("contestBond"), version);
    check(amount >= least, "BOND_TOO_LOW", { least });
    const arbiter = drawArbiter(ctx, [contester, owner], version);
    openObject(ctx, contester);
    const { currency } = version;
    const bond = takeHold(ctx, { payer: contester, currency, amount, owner: { kind: "object", id } });
    const until = addNanos(ctx.now, ctx.parameter("contestTerm"));
    ctx.setTimer(contestLapses, until, { version: id });
    const wasLive = version.status === "LIVE";
    ctx.put(contests, id, { contester, arbiter, bond, royalties: undefined, wasLive, until });
    ctx.put(designVersions, id, { ...version, status: "CONTESTED" });
    ctx.emit(contested, { version: id, contester, arbiter, currency, bond: amount, reason, until });
  },
});

/**
 * From a place in the roster that nobody knows when the contest is sent, the first that can judge it. Whoever earns much as an
 * author doesn't, unless that would bar more than half of those who can: nobody need consent to being named as one.
 */
function drawArbiter(ctx: Context, sides: readonly Id<"acct">[], { authors }: Version): Id<"acct"> {
  const roster = ctx.need(arbiterRoster, ONLY_KEY);
  const { hash } = ctx.get(blocks, Height.of(ctx.height - 1)) ?? { hash: ctx.cause };
  const first = byteAt(hash, 0) % roster.length;
  const drawn = [...roster.slice(first), ...roster.slice(0, first)].slice(0, DRAWS_MAX);
  const isApart = (a: Id<"acct">, others: readonly Id<"acct">[]) =>
    others.every((it) => isIndependent(ctx, a, it, ctx.now));
  const able = drawn.filter((it) => {
    const participant = ctx.need(participants, it);
    const mayJudge = participant.status === "VERIFIED" && hasRole(participant, "arbiter", ctx.now);
    return mayJudge && isApart(it, sides);
  });
  const earners = authors.filter((it) => it.bps >= AUTHOR_BPS).map((it) => it.payee);
  const apart = able.filter((it) => isApart(it, earners));
  const [arbiter] = 2 * apart.length >= able.length ? apart : able;
  return arbiter ?? refuse("NOT_INDEPENDENT");
}

export const resolve = operation({
  name: "design.resolve",
  number: 412,
  fields: { version: versionId, upheld: boolean, reason: digestSchema },
  who: "the contest's arbiter",
  guard:
    "role arbiter; CONTESTED, now ≤ until → upheld: what waited, the bond and the version to the contester, RETIRED; dismissed: as when the time passes",
  codes: [],
  events: [contestUpheld, contestDismissed],
  objects: (fields) => [fields.version],
  since: 1,
  run(ctx, { version: id, upheld, reason }) {
    const record = ctx.need(contests, id);
    check(equalBytes(record.arbiter, ctx.acting), "NOT_YOURS");
    needRole(ctx, ctx.acting, "arbiter");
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

/** Orders that pinned the version pay on, and from here on they pay the contester. */
function uphold(ctx: Context, id: Id<"vers">, record: Contest, reason: Digest): void {
  const { contester, bond, royalties, wasLive } = record;
  const version = ctx.need(designVersions, id);
  const back = releaseHold(ctx, bond);
  const earned = royalties === undefined ? 0 : releaseHold(ctx, royalties);
  tie(ctx, contester);
  for (const { payee } of version.authors) untie(ctx, payee);
  const authors = [{ payee: contester, bps: BPS }];
  ctx.put(designVersions, id, { ...version, authors, wrongful: true, status: "RETIRED" });
  if (wasLive) countVersion(ctx, version.design, -1);
  endContest(ctx, id, record);
  const amount = addAmounts(back, earned);
  ctx.emit(contestUpheld, { version: id, contester, currency: version.currency, amount, reason });
}

/** By the arbiter with a reason, or by nobody in time. */
function dismiss(ctx: Context, id: Id<"vers">, record: Contest, reason: Digest | undefined): void {
  const version = ctx.need(designVersions, id);
  const { bond: hold, royalties, wasLive, arbiter } = record;
  const { currency, left: bond } = ctx.need(holds, hold);
  postHold(ctx, hold, ctx.need(chainSpace, ONLY_KEY).fund, bond);
  if (royalties !== undefined) payOut(ctx, royalties, version);
  const status = wasLive ? "LIVE" : "RETIRED";
  ctx.put(designVersions, id, { ...version, dismissals: version.dismissals + 1, status });
  endContest(ctx, id, record);
  const by = reason === undefined ? undefined : arbiter;
  ctx.emit(contestDismissed, { version: id, by, currency, bond, reason });
}

function payOut(ctx: Context, royalties: Id<"hold">, version: Version): void {
  const { left } = ctx.need(holds, royalties);
  for (const { payee, amount } of sharesOf(version, left)) postHold(ctx, royalties, payee, amount);
}
