/** The workers that run EPCIS queries and parse captured documents. */
import type { ServerContext } from "../server/integration.ts";
import { type JobLimits, WorkerPool } from "../workers/worker-pool.ts";
import type { EpcisJobs } from "./epcis-pool-worker.ts";

const EPCIS_LIMITS: JobLimits = { cpuSecondsMax: 10, memoryMiBMax: 512 };

export interface EpcisContext extends ServerContext {
  readonly pool: WorkerPool<EpcisJobs>;
}

export function withPool(server: ServerContext): EpcisContext {
  const entry = new URL("./epcis-pool-worker.ts", import.meta.url);
  return { ...server, pool: new WorkerPool(entry, EPCIS_LIMITS, server.client.signal) };
}
