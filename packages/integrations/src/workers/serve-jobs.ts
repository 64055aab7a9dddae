/** The worker's side of a `WorkerPool`. */
import { serialize } from "node:v8";
import { Worker } from "node:worker_threads";
import { formatSize } from "@touchmark/client/text";
import {
  CPU_LIMIT_SIGNAL,
  type JobOutcome,
  type JobRequest,
  type JobResponse,
  type Jobs,
  serializeError,
  tooComplex,
} from "./protocol.ts";

/** The server decodes a result on its only thread. */
const RESULT_BYTES_MAX = 64 * 2 ** 20;
const WATCH_INTERVAL_MS = 20;

/**
 * A heap limit would not count ArrayBuffers, WebAssembly or SQLite, so this watches the resident size. It has its own
 * thread, because a job blocks the main one. It also ends a job whose server has crashed, or that has used its CPU time.
 */
const WATCHDOG = `
  const { parentPort, workerData: { bytesMax, cpuMicrosMax, server } } = require("node:worker_threads");
  let usageBeforeJob;
  parentPort.on("message", (usage) => (usageBeforeJob = usage));
  setInterval(() => {
    if (process.memoryUsage.rss() > bytesMax || process.ppid !== server) process.kill(process.pid, "SIGKILL");
    if (usageBeforeJob === undefined) return;
    const { user, system } = process.cpuUsage(usageBeforeJob);
    if (user + system > cpuMicrosMax) process.kill(process.pid, "${CPU_LIMIT_SIGNAL}");
  }, ${WATCH_INTERVAL_MS});`;

/** Runs the pool's requests. The arguments of the process are its limits on memory in bytes and on CPU time in seconds. */
export function serveJobs<T extends Jobs<T>>(jobs: T): void {
  const [, , bytesMax, cpuSecondsMax] = process.argv;
  const workerData = {
    bytesMax: Number(bytesMax),
    cpuMicrosMax: Number(cpuSecondsMax) * 1e6,
    server: process.ppid,
  };
  const watchdog = new Worker(WATCHDOG, { eval: true, workerData, execArgv: [] });
  const respond = async ({ name, args }: JobRequest): Promise<JobOutcome> => {
    const result = serialize(await Reflect.apply(Reflect.get(jobs, name), jobs, args));
    if (result.length > RESULT_BYTES_MAX)
      throw tooComplex(`expands to more than ${formatSize(RESULT_BYTES_MAX)}`);
    return { result };
  };
  process.on("message", async (request: JobRequest) => {
    watchdog.postMessage(process.cpuUsage());
    const outcome = await respond(request).catch((error: unknown) => ({ error: serializeError(error) }));
    watchdog.postMessage(undefined);
    process.send?.({ ...outcome, residentBytes: process.memoryUsage.rss() } satisfies JobResponse);
  });
  // Ctrl-C and service managers signal all processes, but only the server may end a job.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => undefined);
  watchdog.once("online", () => {
    watchdog.unref();
    process.send?.("ready");
  });
}
