/**
 * RP-1: how reputation is counted: by the machines that see how things end, and by nobody's word.
 *
 * What it is worth to somebody to have a good name, it is worth to forge one: with companies of one's own, with one
 * friend and a thousand orders, with orders over nothing. So each fact counts once for each legal person on the other
 * side, who must be VERIFIED and independent, and an order only from `reputationLeastValue` on. What speaks against
 * somebody counts once too, and no later good order with the same party takes it away.
 */
import type { Digest, Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import type { StateView } from "../../store/keyspace.ts";
import { isIndependent } from "../identity/guards.ts";
import { participants } from "../identity/records.ts";
import { type Fact, type Pair, type Reputation, reputationPairs, reputations, type Side } from "./records.ts";

export const NO_REPUTATION: Reputation = {
  completed: 0,
  late: 0,
  disputed: 0,
  ruledAgainst: 0,
  passed: 0,
  failed: 0,
};

const NOTHING_YET: Pair = {
  completed: false,
  late: false,
  disputed: false,
  ruledAgainst: false,
  passed: false,
  failed: false,
};

export function reputationOf(state: StateView, who: Id<"acct">, side: Side): Reputation {
  return state.get(reputations, { who, side }) ?? NO_REPUTATION;
}

export interface EndedOrder {
  readonly maker: Id<"acct">;
  readonly buyer: Id<"acct">;
  /** What was ordered, in minor units: qty · unitPrice. */
  readonly value: number;
  /** Units were paid for; else it is completed for nobody. */
  readonly isSettled: boolean;
  readonly onTime: boolean;
  readonly disputed: boolean;
  /** By an arbiter; nobody, where a seal was in doubt for nothing. */
  readonly ruledAgainst?: Side | "nobody" | undefined;
}

/** Called once for each order that is settled, or that failed because its maker didn't deliver. */
export function orderEnded(ctx: Context, order: EndedOrder): void {
  const { maker, buyer, value } = order;
  if (value < ctx.parameter("reputationLeastValue")) return;
  count(ctx, { who: maker, side: "maker", other: buyer }, factsOf("maker", order));
  count(ctx, { who: buyer, side: "buyer", other: maker }, factsOf("buyer", order));
}

function factsOf(side: Side, { isSettled, onTime, disputed, ruledAgainst }: EndedOrder): readonly Fact[] {
  const isGuilty = ruledAgainst === side;
  // A dispute that was decided, and not against this side, is no stain on it.
  const isStained = disputed && (ruledAgainst === undefined || isGuilty);
  const facts: readonly (Fact | false)[] = [
    isSettled && !isGuilty && "completed",
    side === "maker" && !onTime && "late",
    isStained && "disputed",
    isGuilty && "ruledAgainst",
  ];
  return facts.filter((it) => it !== false);
}

/** An inspector's verdict on work of this maker. */
export function inspected(
  ctx: Context,
  maker: Id<"acct">,
  inspector: Id<"acct">,
  verdict: "PASS" | "FAIL",
): void {
  count(ctx, { who: maker, side: "maker", other: inspector }, [verdict === "PASS" ? "passed" : "failed"]);
}

interface Meeting {
  readonly who: Id<"acct">;
  readonly side: Side;
  readonly other: Id<"acct">;
}

function count(ctx: Context, { who, side, other }: Meeting, facts: readonly Fact[]): void {
  if (ctx.get(participants, other)?.status !== "VERIFIED") return;
  if (!isIndependent(ctx, who, other, ctx.now)) return;
  const key = { who, side, other: knownAs(ctx, { who, side, other }) };
  const pair = ctx.get(reputationPairs, key) ?? NOTHING_YET;
  const fresh = facts.filter((fact) => !pair[fact]);
  if (fresh.length === 0) return;
  const reputation = reputationOf(ctx, who, side);
  ctx.put(reputationPairs, key, { ...pair, ...Object.fromEntries(fresh.map((fact) => [fact, true])) });
  const risen = Object.fromEntries(fresh.map((fact) => [fact, reputation[fact] + 1]));
  ctx.put(reputations, { who, side }, { ...reputation, ...risen });
}

/** Affiliates count as one: as the first of them that was met. */
function knownAs(ctx: Context, { who, side, other }: Meeting): Digest {
  const { legalDigest, affiliates } = ctx.need(participants, other);
  const theirs = affiliates.map((it) => ctx.need(participants, it).legalDigest);
  const known = theirs.find((it) => ctx.get(reputationPairs, { who, side, other: it }) !== undefined);
  const isKnown = ctx.get(reputationPairs, { who, side, other: legalDigest }) !== undefined;
  return isKnown ? legalDigest : (known ?? legalDigest);
}
