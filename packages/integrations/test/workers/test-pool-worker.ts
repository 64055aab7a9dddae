/** Jobs that never end, or that fail. */
import { InputError } from "@touchmark/client";
import { Sqlite } from "@touchmark/client/native";
import { serveJobs, serverOfJob } from "../../src/workers/serve-jobs.ts";

const ENDLESS = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n";

/** Uses no CPU time, like a job on a host that is too busy to run it. */
function wait(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
}

const jobs = {
  wait,
  echo: (text: string) => text,
  query: () => new Sqlite(":memory:", {}).get(ENDLESS),
  /** The buffers are outside the heap. The job then blocks, so only the memory limit can end it. */
  allocate(mebibytes: number) {
    const buffers = Array.from({ length: mebibytes }, () => Buffer.alloc(2 ** 20, 1));
    wait();
    return buffers.length;
  },
  expand: () => new Uint8Array(65 * 2 ** 20),
  exit: () => process.exit(7),
  quote() {
    throw new InputError("a.csv has an invalid row", "x".repeat(65 * 2 ** 20));
  },
  ask: (text: string) => serverOfJob<{ answer: (text: string) => string }>()("answer", text),
  refuse() {
    throw new InputError("a.csv is empty", "Export it again.", "EMPTY");
  },
};

export type TestJobs = typeof jobs;

serveJobs(jobs);
