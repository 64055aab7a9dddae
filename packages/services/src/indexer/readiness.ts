import type { Sql } from "./database.ts";

/** While the index is `replaying`, it has the rows of records, at most one group of blocks late, but not the history. */
export type Readiness = "ready" | "replaying" | "behind" | "failed";

/** The rows that a query needs. */
export type NeededRows = "records" | "all";

/** What the API needs from the index, on the same thread or another. */
export interface Index extends Sql {
  /** Waits until the index includes this final height, for at most `ms` milliseconds. */
  reach(height: number, ms: number, needed?: NeededRows): Promise<Readiness>;
}
