import { Problem, RETRY_AFTER } from "@touchmark/api";
import { inTurn } from "@touchmark/client/native/scheduler";
import { Nanos } from "@touchmark/core";
import { type Sql, TOO_MANY_ROWS } from "../indexer/database.ts";
import type { Index, NeededRows } from "../indexer/readiness.ts";
import type { Present } from "../indexer/records.ts";
import type { Service } from "./service.ts";

/** With the wait for metadata files, this stays below a client's default timeout. */
const CATCH_UP_MS = 7_000;

interface Source {
  readonly index: Index | undefined;
  readonly finality: { readonly finalHeight: number };
  readonly link: { log(level: "warn", message: string, fields: { readonly error: string }): void };
}

interface ReachedIndex extends Sql {
  /** False while a rebuild replays the history. The latest changes of records can then be missing too. */
  readonly isComplete: boolean;
}

/** Returns the index once it includes the node's final height. Its failures become problems. */
export function currentIndex(source: Source): Promise<Sql> {
  return indexWith("all", source);
}

/** Deadlines keep running during a rebuild, so the inbox does not wait for the history. */
export function inboxIndex(source: Source): Promise<ReachedIndex> {
  return indexWith("records", source);
}

async function indexWith(needed: NeededRows, { index, finality, link }: Source): Promise<ReachedIndex> {
  if (index === undefined) throw new Problem("INDEX_DISABLED");

  const readiness = await index.reach(finality.finalHeight, CATCH_UP_MS, needed);
  if (readiness === "behind") throw new Problem("INDEX_BEHIND", "", RETRY_AFTER);
  if (readiness === "failed") throw new Problem("INDEX_UNAVAILABLE", "", RETRY_AFTER);

  return {
    isComplete: readiness === "ready",
    dialect: index.dialect,
    query: (statement, parameters) =>
      inTurn("index", () =>
        index.query(statement, parameters).catch((error: unknown) => {
          const cause = `${(error instanceof Error && error.cause) || error}`;
          if (cause.includes(TOO_MANY_ROWS)) throw new Problem("QUERY_TOO_LARGE");
          link.log("warn", "an index query failed", { error: cause });
          throw new Problem("INDEX_UNAVAILABLE", "", RETRY_AFTER);
        }),
      ),
  };
}

/** The latest state, with the time up to which transactions are final. */
export function presentOf({ chain, finality }: Service): Present {
  return { state: chain.view, now: finality.horizon ?? Nanos.min };
}
