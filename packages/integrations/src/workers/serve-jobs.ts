/** The worker's side of a `WorkerPool`. */
import { serialize } from "node:v8";
import { Worker } from "node:worker_threads";
import { formatSize } from "@touchmark/client/text";
import {
  CPU_LIMIT_SIGNAL,
  deserializeError,
  invoke,
  type JobOutcome,
  type JobRequest,
  type JobResponse,
  type Jobs,
  type ServiceCall,
  type ServiceReply,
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

export type CallServer<Services extends Jobs<Services>> = <Name extends keyof Services & string>(
  name: Name,
  ...args: Parameters<Services[Name]>
) => Promise<Awaited<ReturnType<Services[Name]>>>;

/** A worker runs one job at a time. */
let runningJob: JobRequest | undefined;
let callCount = 0;
const openCalls = new Map<number, (reply: ServiceReply) => void>();

/** Calls the services of the running job. */
export function serverOfJob<Services extends Jobs<Services>>(): CallServer<Services>;
export function serverOfJob(): (name: string, ...args: unknown[]) => Promise<unknown> {
  const job = runningJob;
  return async (name, ...args) => {
    // A late call would reach the services of the next job, which can have another caller.
    if (job !== runningJob) throw new Error(`a job called ${name} after it had ended`);

    const callId = callCount++;
    const reply = await new Promise<ServiceReply>((resolve) => {
      openCalls.set(callId, resolve);
      process.send?.({ callId, name, args } satisfies ServiceCall);
    });
    openCalls.delete(callId);

    if ("error" in reply) throw deserializeError(reply.error);
    return reply.value;
  };
}

function expandsTooMuch(): JobOutcome {
  return { error: serializeError(tooComplex(`expands to more than ${formatSize(RESULT_BYTES_MAX)}`)) };
}

async function runJob(jobs: object, request: JobRequest): Promise<JobOutcome> {
  try {
    const result = serialize(await invoke(jobs, request));
    return result.length > RESULT_BYTES_MAX ? expandsTooMuch() : { result };
  } catch (thrown) {
    // An error can quote the file.
    const error = serializeError(thrown);
    return serialize(error).length > RESULT_BYTES_MAX ? expandsTooMuch() : { error };
  }
}

/** Runs the pool's requests. The arguments of the process are its limits on memory in bytes and on CPU time in seconds. */
export function serveJobs<T extends Jobs<T>>(jobs: T): void {
  const [, , bytesMax, cpuSecondsMax] = process.argv;
  const workerData = {
    bytesMax: Number(bytesMax),
    cpuMicrosMax: Number(cpuSecondsMax) * 1e6,
    server: process.ppid,
  };
  const watchdog = new Worker(WATCHDOG, { eval: true, workerData, execArgv: [] });

  const run = async (request: JobRequest) => {
    runningJob = request;
    watchdog.postMessage(process.cpuUsage());
    const outcome = await runJob(jobs, request);
    watchdog.postMessage(undefined);
    runningJob = undefined;
    process.send?.({ ...outcome, residentBytes: process.memoryUsage.rss() } satisfies JobResponse);
  };
  process.on("message", async (message: JobRequest | ServiceReply) => {
    if ("callId" in message) openCalls.get(message.callId)?.(message);
    else await run(message);
  });

  // Ctrl-C and service managers signal all processes, but only the server may end a job.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => undefined);

  watchdog.once("online", () => {
    watchdog.unref();
    process.send?.("ready");
  });
}
