/** Parses captured documents and runs queries, outside the server's process. */
import { Sqlite } from "@touchmark/client/native";
import { serveJobs } from "../workers/serve-jobs.ts";
import { parseCapture } from "./capture-file.ts";
import { listValues, searchEvents } from "./search.ts";

const BUSY_TIMEOUT_MS = 5_000;
/** The server writes meanwhile, so a query's statements share one transaction. */
const SETUP = `PRAGMA busy_timeout = ${BUSY_TIMEOUT_MS}; BEGIN`;

function onDatabase<Args extends unknown[], Result>(query: (db: Sqlite, ...args: Args) => Result) {
  return (path: string, ...args: Args): Result => {
    using db = new Sqlite(path, { readOnly: true, setup: SETUP });
    return query(db, ...args);
  };
}

const jobs = { parseCapture, searchEvents: onDatabase(searchEvents), listValues: onDatabase(listValues) };

export type EpcisJobs = typeof jobs;

serveJobs(jobs);
