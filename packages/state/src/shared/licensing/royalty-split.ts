/**
 * The royalty split (D-4): how the price of one unit of a version reaches its authors and those of its ancestors.
 *
 * A version can be a remix of parent versions. Its lineage is the version and all its ancestors. Each parent earns a
 * share of its child's income, in basis points (bps), but at least its minimum amount per unit (`minIn`). The parent
 * then pays its own parents in the same way. Each ancestor also receives at least its `remixBps` of the price. For
 * example, B costs 100 and gives 20% to its parent A:
 *
 *   A's minimum is 15:  A gets 20, B keeps 80
 *   A's minimum is 30:  A gets 30, B keeps 70
 *
 * The split has two stages. When a version is priced, its price is divided over the lineage and stored as a payout
 * table, with one amount per unit for each version. When units are paid for, each amount is multiplied by their number
 * and divided among that version's authors. The money comes from a hold that the caller has funded.
 *
 * These must stay true:
 *
 * - A table adds up to exactly the price. Callers size their holds from that sum.
 * - Payments only multiply the table, so no rounding between versions occurs later. An order or job keeps its own copy
 *   of the table, but the authors and the status of each version are read at the time of the payment.
 * - A contested version's royalties go to a hold instead of its authors, so that the ruling can still decide who gets
 *   them. The other versions in the table are paid as usual.
 */

import { Amount, bytesToKey, compareBytes, type Id, idSchema, list, must, tuple } from "@touchmark/core";
import {
  acct,
  addAmounts,
  BPS,
  type Context,
  check,
  currencyCode,
  event,
  holds,
  isAmong,
  moveHold,
  multiplyAmount,
  payeeOrFund,
  postHold,
  refuse,
  type StateView,
  split,
} from "@touchmark/engine";
import {
  ANCESTORS_MAX,
  AUTHORS_MAX,
  DEPTH_MAX,
  designs,
  designVersions,
  type Payout,
  type Version,
  versionId,
  withheldRoyalties,
} from "../../records/designs.ts";

const royaltyFields = { version: versionId, hold: idSchema("hold"), currency: currencyCode } as const;
export const royaltiesPaid = event(
  "design.royaltiesPaid",
  410,
  { ...royaltyFields, payees: list(tuple({ payee: acct, amount: Amount.schema }), 1, AUTHORS_MAX) },
  {
    who: "`payees`",
    includes: (member, { payees }) =>
      isAmong(
        member,
        payees.map((it) => it.payee),
      ),
  },
);
/** The version is contested, so its royalties were moved to the hold `into`. */
export const royaltiesWithheld = event(
  "design.royaltiesWithheld",
  411,
  { ...royaltyFields, amount: Amount.schema, into: idSchema("hold") },
  {
    who: "The version's authors",
    includes: (member, { version }) =>
      isAmong(member, member.state.get(designVersions, version)?.authors.map((it) => it.payee) ?? []),
  },
);

export type Derivation = Pick<Version, "parents" | "depth" | "currency">;

interface Ancestor extends Derivation {
  readonly version: Id<"vers">;
  /** The least share of the price that this version must receive. */
  readonly remixBps: number;
}

export function depthOf(parents: readonly Pick<Version, "depth">[]): number {
  const depth = parents.reduce((max, it) => Math.max(max, it.depth + 1), 0);
  if (depth > DEPTH_MAX) refuse("LINEAGE_TOO_LARGE", { depth });
  return depth;
}

/**
 * Splits the price among the version and its ancestors. Descendants are processed before their parents, so
 * each version is visited once, after all of its income is known. Refuses with PARENT_TERMS_UNMET if
 * the price does not cover the ancestors' minimums.
 *
 * An ancestor that receives less than its `remixBps` of the price gets the difference from the priced version.
 * Otherwise a remixer could put an empty version in between and give that version no share.
 */
export function computePayoutTable(
  state: StateView,
  version: Id<"vers">,
  derivation: Derivation,
  price: Amount,
): readonly Payout[] {
  const incoming = new Map([[bytesToKey(version), price]]);
  let shortfalls = 0;
  const table = lineageOf(state, { ...derivation, version, remixBps: 0 }).map((it) => {
    check(it.remixBps === 0 || it.currency === derivation.currency, "CURRENCY_MISMATCH");
    const received = must(incoming.get(bytesToKey(it.version)), "the income of a version in the lineage");
    const share = Number((BigInt(price) * BigInt(it.remixBps)) / BigInt(BPS));
    const income = Amount.of(Math.max(received, share));
    shortfalls += income - received;
    return { version: it.version, amount: creditParents(incoming, it.parents, income) };
  });
  const own = must(table[0], "the priced version's payout").amount - shortfalls;
  check(own >= 0, "PARENT_TERMS_UNMET", { amount: price, missing: -own });
  return table.with(0, { version, amount: Amount.of(own) });
}

/** The version and its ancestors, with every version listed before its parents. */
function lineageOf(state: StateView, first: Ancestor): readonly Ancestor[] {
  const visited = new Map([[bytesToKey(first.version), first]]);
  for (const { parents } of visited.values()) {
    for (const { version } of parents) {
      const name = bytesToKey(version);
      // L-9: one read for each link, so that the charge grows with the work of dividing the price.
      const parent = must(state.get(designVersions, version), "the parent version");
      if (visited.has(name)) continue;
      if (visited.size > ANCESTORS_MAX) refuse("LINEAGE_TOO_LARGE", { ancestors: visited.size });
      visited.set(name, { ...parent, version });
    }
  }
  return [...visited.values()].sort((a, b) => b.depth - a.depth || compareBytes(a.version, b.version));
}

/** Credits each parent with the larger of its share and its minimum. Returns what the authors keep. */
function creditParents(incoming: Map<string, Amount>, parents: Version["parents"], amount: Amount): Amount {
  const parentBps = parents.reduce((sum, { bps }) => sum + bps, 0);
  const shares = split(amount, [
    { name: undefined, weight: BPS - parentBps },
    ...parents.map((it) => ({ name: it, weight: it.bps })),
  ]);
  let own: number = amount;
  for (const { name: parent, amount: quota } of shares) {
    if (parent === undefined) continue;
    const passed = Amount.of(Math.max(quota, parent.minIn));
    const name = bytesToKey(parent.version);
    incoming.set(name, addAmounts(incoming.get(name) ?? 0, passed));
    own -= passed;
  }
  check(own >= 0, "PARENT_TERMS_UNMET", { amount, missing: -own });
  return Amount.of(own);
}

export function royaltyPerUnit(table: readonly Payout[]): Amount {
  return table.reduce((sum, { amount }) => addAmounts(sum, amount), Amount.of(0));
}

/** Pays the authors of each version in the table from the hold. */
export function postRoyalties(ctx: Context, from: Id<"hold">, table: readonly Payout[], units: number): void {
  for (const { version, amount } of table) {
    const due = multiplyAmount(amount, units);
    if (due > 0) payVersion(ctx, from, version, due);
  }
}

function payVersion(ctx: Context, from: Id<"hold">, id: Id<"vers">, amount: Amount): void {
  const version = ctx.require(designVersions, id);
  const { currency } = ctx.require(holds, from);
  if (version.status !== "CONTESTED") {
    payAuthors(ctx, from, { version: id, authors: version.authors, currency, amount });
    return;
  }
  const into = withhold(ctx, from, id, ctx.require(designs, version.design).owner, amount);
  ctx.emit(royaltiesWithheld, { version: id, hold: from, currency, amount, into });
}

interface Royalties extends Pick<Version, "authors" | "currency"> {
  readonly version: Id<"vers">;
  readonly amount: Amount;
}

/** Every royalty that reaches an author passes through here, so `royaltiesPaid` accounts for all of them. */
export function payAuthors(ctx: Context, from: Id<"hold">, royalties: Royalties): void {
  const { version, currency, amount } = royalties;
  const payees = splitAmongAuthors(royalties, amount);
  for (const { payee, amount: share } of payees) postHold(ctx, from, payee, share);
  ctx.emit(royaltiesPaid, { version, hold: from, currency, payees });
}

/**
 * Keeps a contested version's royalties on hold until the contest ends. The hold is in the name of the design's
 * owner, because its payer can read it, and so learns the size of every sale. A closed account must have no
 * balance (I-12), so the fund holds the royalties in its place. They still belong to the authors.
 */
function withhold(
  ctx: Context,
  from: Id<"hold">,
  id: Id<"vers">,
  designOwner: Id<"acct">,
  amount: Amount,
): Id<"hold"> {
  const existing = ctx.get(withheldRoyalties, id);
  const into = existing ?? ({ payer: payeeOrFund(ctx, designOwner), owner: { kind: "object", id } } as const);

  const hold = moveHold(ctx, from, amount, into);
  ctx.put(withheldRoyalties, id, hold);
  return hold;
}

/** Authors are sorted by id, which is the order in which rounding ties are broken (L-21). */
export function splitAmongAuthors(
  { authors }: Pick<Version, "authors">,
  amount: Amount,
): readonly { readonly payee: Id<"acct">; readonly amount: Amount }[] {
  const weights = authors.map((it) => ({ name: it.payee, weight: it.bps }));
  const shares = split(amount, weights);
  return shares.filter((it) => it.amount > 0).map((it) => ({ payee: it.name, amount: it.amount }));
}
