/** Prints by how many MiB the executor's heap limit exceeds the verifier's, under the settings of a node. */
import { once } from "node:events";
import { limitHeapGrowth, limitMainHeap, type WorkerName } from "../../src/runtime/heaps.ts";

limitMainHeap();
limitHeapGrowth();
const { startWorker } = await import("../../src/runtime/worker-rpc.ts");

const REPORT_LIMIT = `data:text/javascript,
  import { getHeapStatistics } from "node:v8";
  import { parentPort } from "node:worker_threads";
  parentPort.postMessage(getHeapStatistics().heap_size_limit / 2 ** 20);`;

async function limitOf(name: WorkerName): Promise<number> {
  const [limit] = await once(startWorker(new URL(REPORT_LIMIT), name, undefined), "message");
  return Number(limit);
}

process.stdout.write(`${(await limitOf("executor")) - (await limitOf("verifier"))}\n`);
