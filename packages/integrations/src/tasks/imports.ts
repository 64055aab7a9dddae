/** The server's side of an import. A worker reads the file and the ledger, and the server only signs and stores. */
import { DOMAINS } from "@touchmark/importer/internal/catalog";
import type { AnyTask } from "@touchmark/tasks";
import { type JobLimits, WorkerPool } from "../workers/worker-pool.ts";
import { jobOf, servicesOf } from "./import-job.ts";
import type { ImportJobs } from "./import-pool-worker.ts";
import type { PerformTask } from "./perform.ts";
import type { Uploads } from "./uploads.ts";

/** An import also waits for the ledger. It has its own workers, so that it delays no other file. */
const IMPORT_LIMITS: JobLimits = { cpuSecondsMax: 300, memoryMiBMax: 1_280 };

export function isImport({ name }: AnyTask): boolean {
  return DOMAINS.imports.prefixes.some((it) => name.startsWith(`${it}.`));
}

/** The signal ends all workers. None starts before the first import. */
export function importsInWorkers(uploads: Uploads, signal: AbortSignal): PerformTask {
  const entry = new URL("./import-pool-worker.ts", import.meta.url);
  const pool = new WorkerPool<ImportJobs>(entry, IMPORT_LIMITS, signal);
  return async (client, call) => {
    const { caller } = call;
    const owner = { caller, services: servicesOf(client, uploads, caller), signal: client.signal };
    return await pool.runFor(owner, "runImport", await jobOf(client, call));
  };
}
