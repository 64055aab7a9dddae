import type { Route } from "../api/router.ts";
import type { Activity } from "../indexer/dashboards/activity.ts";
import type { Condition } from "../indexer/database.ts";
import type { EventRules } from "../indexer/event-rule.ts";
import type { InboxSource } from "../indexer/inbox-source.ts";
import type { RowRule } from "../indexer/row-rule.ts";
import type { Payment, Sale } from "../indexer/statements/payment-rule.ts";
import type { Table } from "../indexer/table.ts";

/** What a domain adds to a node's index and API. */
export interface Domain {
  readonly name: string;
  readonly tables?: readonly Table[];
  /** How its records are named, listed and copied into the tables. */
  readonly rows?: readonly RowRule[];
  /** Queries for the `kind` and `id` of the records whose rows an event changes without naming them. */
  readonly dependants?: EventRules<Condition>;
  readonly inbox?: readonly InboxSource[];
  /** Every event that moves money needs a rule, or statements will not add up to balances. */
  readonly payments?: EventRules<Payment>;
  readonly sales?: EventRules<Sale>;
  readonly activity?: EventRules<Activity>;
  /** Its endpoints with their handlers. They load on demand, because the index thread does not use them. */
  readonly routes?: () => Promise<readonly Route[]>;
}
