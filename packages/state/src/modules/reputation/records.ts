/** What a participant is known for, as the ledger counts it: no operation writes it (RP-1). */
import { boolean, digestSchema, integer, tuple, type ValueOf } from "@touchmark/core";
import { choice } from "../../engine/choice.ts";
import { keyspace } from "../../store/keyspace.ts";
import { acct } from "../identity/records.ts";

/** As what somebody was met. */
const sideSchema = choice(["maker", "buyer"]);
export type Side = ValueOf<typeof sideSchema>;

const parties = integer(0, Number.MAX_SAFE_INTEGER);

/** Each number counts different legal persons, none of them twice. */
const reputation = tuple({
  /** With whom an order was settled that no arbiter decided against this side. */
  completed: parties,
  /** To whom it delivered late, at least once. */
  late: parties,
  /** With whom an order was disputed that no arbiter decided against the other side. */
  disputed: parties,
  /** With whom an arbiter decided against this side. */
  ruledAgainst: parties,
  /** Inspectors that let work of this maker pass, and those that didn't. */
  passed: parties,
  failed: parties,
});
export type Reputation = ValueOf<typeof reputation>;
export type Fact = keyof Reputation;
export const reputations = keyspace("reputation", tuple({ who: acct, side: sideSchema }), reputation);

/** What was counted already of one legal person. */
const pair = tuple({
  completed: boolean,
  late: boolean,
  disputed: boolean,
  ruledAgainst: boolean,
  passed: boolean,
  failed: boolean,
} satisfies Readonly<Record<Fact, typeof boolean>>);
export type Pair = ValueOf<typeof pair>;
export const reputationPairs = keyspace(
  "reputationPairs",
  tuple({ who: acct, side: sideSchema, other: digestSchema }),
  pair,
);
