import { boolean, digestSchema, integer, tuple, type ValueOf } from "@touchmark/core";
import { choice } from "../../records/choice.ts";
import { keyspace } from "../../store/keyspace.ts";
import { acct } from "../identity/records.ts";

const sideSchema = choice(["maker", "buyer"]);
export type Side = ValueOf<typeof sideSchema>;

const parties = integer(0, Number.MAX_SAFE_INTEGER);

/** RP-1: each counter is a number of distinct counterparty legal entities. */
const reputation = tuple({
  /** Counterparties with a settled order that was not ruled against this side. */
  completed: parties,
  /** Buyers that had at least one late delivery. */
  late: parties,
  /** Counterparties with a dispute that was undecided or was ruled against this side. */
  disputed: parties,
  /** Counterparties that won a ruling against this side. */
  ruledAgainst: parties,
  /** Inspectors that passed, or failed, a unit of this maker. */
  passed: parties,
  failed: parties,
});
export type Reputation = ValueOf<typeof reputation>;
export type ReputationCounter = keyof Reputation;
export const reputations = keyspace("reputation", tuple({ who: acct, side: sideSchema }), reputation);

/** The outcomes already counted for one counterparty. */
const pair = tuple({
  completed: boolean,
  late: boolean,
  disputed: boolean,
  ruledAgainst: boolean,
  passed: boolean,
  failed: boolean,
} satisfies Readonly<Record<ReputationCounter, typeof boolean>>);
export type CountedOutcomes = ValueOf<typeof pair>;
export const reputationPairs = keyspace(
  "reputationPairs",
  tuple({ who: acct, side: sideSchema, other: digestSchema }),
  pair,
);
