/**
 * RP-1: reputation is derived from the outcomes of orders and inspections. No operation writes it directly.
 *
 * To resist self-dealing, each outcome counts once per counterparty legal entity, which must be VERIFIED and
 * independent. Orders below a minimum value are ignored. Later good orders never erase a negative outcome.
 */
import type { Digest, Id } from "@touchmark/core";
import { type Context, isIndependent, participants, type StateView } from "@touchmark/engine";
import {
  type CountedOutcomes,
  type Reputation,
  type ReputationCounter,
  reputationPairs,
  reputations,
  type Side,
} from "./records.ts";

export const NO_REPUTATION: Reputation = {
  completed: 0,
  late: 0,
  disputed: 0,
  ruledAgainst: 0,
  passed: 0,
  failed: 0,
};

const NOTHING_COUNTED: CountedOutcomes = {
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
  /** quantity × unitPrice, in minor units. */
  readonly value: number;
  /** Whether any unit was paid for. */
  readonly isSettled: boolean;
  readonly onTime: boolean;
  readonly disputed: boolean;
  /** The side that lost the ruling. "nobody" if the sides share the arbiter's fee equally. */
  readonly ruledAgainst?: Side | "nobody" | undefined;
}

/** Called once for each order that settles. */
export function recordOrderOutcome(ctx: Context, order: EndedOrder): void {
  const { maker, buyer, value } = order;
  if (value < ctx.parameter("reputationMinValue")) return;
  countOutcomes(ctx, { who: maker, side: "maker", other: buyer }, outcomesOf("maker", order));
  countOutcomes(ctx, { who: buyer, side: "buyer", other: maker }, outcomesOf("buyer", order));
}

function outcomesOf(
  side: Side,
  { isSettled, onTime, disputed, ruledAgainst }: EndedOrder,
): readonly ReputationCounter[] {
  const lostRuling = ruledAgainst === side;
  // A dispute counts against a side unless an arbiter ruled and that side did not lose.
  const countsAsDisputed = disputed && (ruledAgainst === undefined || lostRuling);
  const outcomes: readonly (ReputationCounter | false)[] = [
    isSettled && !lostRuling && "completed",
    side === "maker" && !onTime && "late",
    countsAsDisputed && "disputed",
    lostRuling && "ruledAgainst",
  ];
  return outcomes.filter((it) => it !== false);
}

export function recordVerdict(
  ctx: Context,
  maker: Id<"acct">,
  inspector: Id<"acct">,
  verdict: "PASS" | "FAIL",
): void {
  const outcome = verdict === "PASS" ? "passed" : "failed";
  countOutcomes(ctx, { who: maker, side: "maker", other: inspector }, [outcome]);
}

interface Relationship {
  readonly who: Id<"acct">;
  readonly side: Side;
  readonly other: Id<"acct">;
}

function countOutcomes(
  ctx: Context,
  { who, side, other }: Relationship,
  outcomes: readonly ReputationCounter[],
): void {
  if (ctx.get(participants, other)?.status !== "VERIFIED") return;
  if (!isIndependent(ctx, who, other, ctx.now)) return;

  const key = { who, side, other: counterpartyKey(ctx, { who, side, other }) };
  const pair = ctx.get(reputationPairs, key) ?? NOTHING_COUNTED;
  const fresh = outcomes.filter((outcome) => !pair[outcome]);
  if (fresh.length === 0) return;

  const reputation = reputationOf(ctx, who, side);
  ctx.put(reputationPairs, key, { ...pair, ...Object.fromEntries(fresh.map((outcome) => [outcome, true])) });
  const incremented = Object.fromEntries(fresh.map((outcome) => [outcome, reputation[outcome] + 1]));
  ctx.put(reputations, { who, side }, { ...reputation, ...incremented });
}

/** The key under which `other` is counted. Reuses an already counted affiliate's key, so both count once. */
function counterpartyKey(ctx: Context, { who, side, other }: Relationship): Digest {
  const { legalDigest, affiliates } = ctx.require(participants, other);
  const affiliateDigests = affiliates.map((it) => ctx.require(participants, it).legalDigest);
  const known = affiliateDigests.find(
    (it) => ctx.get(reputationPairs, { who, side, other: it }) !== undefined,
  );
  const isKnown = ctx.get(reputationPairs, { who, side, other: legalDigest }) !== undefined;
  return isKnown ? legalDigest : (known ?? legalDigest);
}
