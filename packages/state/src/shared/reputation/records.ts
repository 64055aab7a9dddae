/** What others have experienced with a participant: the outcomes of its orders. */
import { boolean, digestSchema, tuple, type ValueOf } from "@touchmark/core";
import {
  acct,
  choice,
  countSchema,
  keyParties,
  keyspace,
  type Manifest,
  membersAnd,
} from "@touchmark/engine";

const sideSchema = choice(["maker", "buyer"]);
export type Side = ValueOf<typeof sideSchema>;

/** RP-1: reputation on one side, maker or buyer. Each counter counts distinct counterparty legal entities. */
const reputation = tuple({
  /** Counterparties with a settled order that was not ruled against this side. */
  completed: countSchema,
  /** Buyers that had at least one late delivery. */
  late: countSchema,
  /** Counterparties with a dispute that was undecided or was ruled against this side. */
  disputed: countSchema,
  /** Counterparties that won a ruling against this side. */
  ruledAgainst: countSchema,
  /** Inspectors that passed, or failed, a unit of this maker. */
  passed: countSchema,
  failed: countSchema,
});
export type Reputation = ValueOf<typeof reputation>;
export type ReputationCounter = keyof Reputation;
export const reputations = keyspace(
  "reputation",
  70,
  tuple({ who: acct, side: sideSchema }),
  reputation,
  membersAnd(keyParties("The participant", ({ who }) => [who])),
);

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
  "operator",
  "blinded",
);

export const reputationManifest = {
  name: "reputation",
  keyspaces: [reputations, reputationPairs],
  commands: {},
  refusals: {},
  staffAreas: { company: { reads: ["reputation"] } },
} as const satisfies Manifest;
