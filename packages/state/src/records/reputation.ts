import { boolean, digestSchema, integer, tuple, type ValueOf } from "@touchmark/core";
import { keyspace } from "../store/keyspace.ts";
import { choice } from "./fields.ts";
import { acct } from "./identity.ts";
import type { Manifest } from "./manifest.ts";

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
export const reputations = keyspace("reputation", 70, tuple({ who: acct, side: sideSchema }), reputation);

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
  71,
  tuple({ who: acct, side: sideSchema, other: digestSchema }),
  pair,
);

export const reputationManifest = {
  name: "reputation",
  keyspaces: [reputations, reputationPairs],
  commands: {},
  refusals: {},
} as const satisfies Manifest;
