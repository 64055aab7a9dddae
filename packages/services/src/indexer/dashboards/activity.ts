import type { Metric } from "@touchmark/api";
import type { Id, Nanos } from "@touchmark/core";

/** What an event adds to one metric of a company's dashboard. */
export interface Activity {
  readonly company: Id<"acct">;
  readonly metric: Metric;
  /** The default is one event. */
  readonly amount?: number;
  readonly unit?: string;
  readonly record?: string;
  readonly partner?: Id<"acct">;
  readonly note?: string | undefined;
  /** The default is the time of the event. */
  readonly time?: Nanos;
}
