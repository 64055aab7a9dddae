/**
 * What units pay to the authors of a version and of all that it is derived from. The table says how much for one unit,
 * and was fixed with the price: here it is only multiplied, so nothing is rounded away and nothing changes later.
 */
import { Amount, type Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { split } from "../../engine/split.ts";
import { addAmounts, moveHold, postHold, timesAmount } from "../payments/money.ts";
import { holds } from "../payments/records.ts";
import { royaltiesPaid, royaltiesWithheld } from "./events.ts";
import { contests, designVersions, type Payout, type Version } from "./records.ts";

/** What `postRoyalties` emits; it refuses nothing that the escrow has money for. */
export const ROYALTY_EVENTS = [royaltiesPaid, royaltiesWithheld] as const;

/** What a unit pays by this table. */
export function tableCost(table: readonly Payout[]): Amount {
  return table.reduce((sum, { amount }) => addAmounts(sum, amount), Amount.of(0));
}

/** Out of the hold, to the authors of each version in the table. */
export function postRoyalties(ctx: Context, from: Id<"hold">, table: readonly Payout[], units: number): void {
  for (const { version, amount } of table) {
    const due = timesAmount(amount, units);
    if (due > 0) payVersion(ctx, from, version, due);
  }
}

function payVersion(ctx: Context, from: Id<"hold">, id: Id<"vers">, amount: Amount): void {
  const version = ctx.need(designVersions, id);
  const { currency } = ctx.need(holds, from);
  if (version.status === "CONTESTED") {
    const into = withhold(ctx, from, id, amount);
    ctx.emit(royaltiesWithheld, { version: id, hold: from, currency, amount, into });
    return;
  }
  const payees = sharesOf(version, amount);
  for (const { payee, amount: share } of payees) postHold(ctx, from, payee, share);
  ctx.emit(royaltiesPaid, { version: id, hold: from, currency, payees });
}

/** Nobody's until the contest is over: it is held in the contester's name, who gets it if the contest is upheld. */
function withhold(ctx: Context, from: Id<"hold">, id: Id<"vers">, amount: Amount): Id<"hold"> {
  const contest = ctx.need(contests, id);
  const mine = { payer: contest.contester, owner: { kind: "object", id } } as const;
  const royalties = moveHold(ctx, from, amount, contest.royalties ?? mine);
  ctx.put(contests, id, { ...contest, royalties });
  return royalties;
}

/** Authors are kept by id, ascending: that is the order in which ties are broken (L-21). */
export function sharesOf(
  { authors }: Pick<Version, "authors">,
  amount: Amount,
): readonly { readonly payee: Id<"acct">; readonly amount: Amount }[] {
  const shares = split(
    amount,
    authors.map((it) => ({ name: it.payee, weight: it.bps })),
  );
  return shares.filter((it) => it.amount > 0).map((it) => ({ payee: it.name, amount: it.amount }));
}
