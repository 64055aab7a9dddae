/**
 * Runs work whose cost a caller chooses, with limits on CPU time and memory. The workers are processes, because a thread
 * cannot be stopped inside SQLite and its memory cannot be measured.
 */
import { type ChildProcess, fork } from "node:child_process";
import { deserialize } from "node:v8";
import { formatSize } from "@touchmark/client/text";
import pLimit, { type LimitFunction } from "p-limit";
import { HttpError } from "../server/http-error.ts";
import {
  CPU_LIMIT_SIGNAL,
  deserializeError,
  type JobRequest,
  type JobResponse,
  type Jobs,
  tooComplex,
} from "./protocol.ts";

/** One caller uses at most one worker, so the second is free for the others. */
const WORKERS_MAX = 2;
export const JOBS_PER_CALLER_MAX = 32;
/** An idle worker exits after this time, which releases its memory. */
const IDLE_MS = 60_000;
/** A job also ends after this multiple of its CPU limit in wall time, in case it hangs or the host is overloaded. */
export const WALL_TIME_FACTOR = 6;
const MIB = 2 ** 20;

/** The caller of the server's own jobs. No API key can have this name. */
export const SERVER_CALLER = "(server)";

export interface JobLimits {
  readonly cpuSecondsMax: number;
  /** The resident size of the worker, including about 150 MiB for Node and the code. */
  readonly memoryMiBMax: number;
}

function unavailable(problem: string): HttpError {
  return new HttpError(503, "WORKERS_UNAVAILABLE", `${problem}. Repeat the request later.`);
}

/** Resolves to undefined if the worker exits first. */
function nextMessage<T>(worker: ChildProcess): Promise<T | undefined> {
  return new Promise((resolve) => {
    const finish = (message?: T) => {
      worker.off("message", finish).off("close", onClose);
      resolve(message);
    };
    const onClose = () => finish();
    worker.on("message", finish).on("close", onClose);
  });
}

export class WorkerPool<T extends Jobs<T>> {
  private readonly entry: URL;
  private readonly limits: JobLimits;
  private readonly signal: AbortSignal;
  /** Each caller has at most one job in this queue, so the callers take turns. */
  private readonly turns = pLimit(WORKERS_MAX);
  /** The jobs of each API key. Only the operator can add keys. */
  private readonly queues = new Map<string, LimitFunction>();
  private readonly idle = new Map<ChildProcess, NodeJS.Timeout>();

  /** `entry` is a file named `*-pool-worker.ts` that calls `serveJobs`. The signal ends all workers. */
  constructor(entry: URL, limits: JobLimits, signal: AbortSignal) {
    this.entry = entry;
    this.limits = limits;
    this.signal = signal;
  }

  /** Rejects with the job's own error, with status 413 if it exceeds a limit, or with 503 if it cannot run now. */
  async run<Name extends keyof T & string>(
    caller: string,
    name: Name,
    ...args: Parameters<T[Name]>
  ): Promise<Awaited<ReturnType<T[Name]>>> {
    const queue = this.queues.get(caller) ?? pLimit(1);
    this.queues.set(caller, queue);
    if (queue.activeCount + queue.pendingCount >= JOBS_PER_CALLER_MAX)
      throw unavailable(`This API key has ${JOBS_PER_CALLER_MAX} files or queries in progress`);
    return deserialize(await queue(() => this.turns(() => this.execute({ name, args }))));
  }

  private async execute(request: JobRequest): Promise<Uint8Array> {
    const { cpuSecondsMax, memoryMiBMax } = this.limits;
    const worker = this.takeIdle() ?? (await this.start());
    const timer = setTimeout(() => worker.kill("SIGKILL"), WALL_TIME_FACTOR * cpuSecondsMax * 1_000);
    worker.send(request);
    const response = await nextMessage<JobResponse>(worker);
    clearTimeout(timer);
    if (response === undefined) {
      this.requireRunning();
      if (worker.signalCode === null) throw new Error(`a worker exited with code ${worker.exitCode}`);
      if (worker.signalCode === CPU_LIMIT_SIGNAL)
        throw tooComplex(`needs more than ${cpuSecondsMax} s of CPU time`);
      if (worker.killed) throw unavailable("The server is too busy to finish this file or query");
      // Its watchdog, V8 or the operating system has killed it.
      throw tooComplex(`needs more than ${formatSize(memoryMiBMax * MIB)} of memory`);
    }
    // Memory that one job leaves behind would count against the next caller.
    if (response.residentBytes > (memoryMiBMax * MIB) / 2) worker.kill("SIGKILL");
    else this.release(worker);
    if ("error" in response) throw deserializeError(response.error);
    return response.result;
  }

  private async start(): Promise<ChildProcess> {
    this.requireRunning();
    const { cpuSecondsMax, memoryMiBMax } = this.limits;
    const worker = fork(this.entry, [`${memoryMiBMax * MIB}`, `${cpuSecondsMax}`], {
      execArgv: [`--max-old-space-size=${memoryMiBMax}`],
      serialization: "advanced",
      stdio: ["ignore", "ignore", "inherit", "ipc"],
      signal: this.signal,
      killSignal: "SIGKILL",
    });
    // An error is followed by "close", which ends the job.
    worker.on("error", () => worker.kill("SIGKILL"));
    if ((await nextMessage(worker)) !== undefined) return worker;
    throw unavailable("The server cannot start a worker process");
  }

  private release(worker: ChildProcess): void {
    const stop = () => {
      this.idle.delete(worker);
      worker.kill("SIGKILL");
    };
    this.idle.set(worker, setTimeout(stop, IDLE_MS).unref());
  }

  private takeIdle(): ChildProcess | undefined {
    for (const [worker, timer] of this.idle) {
      this.idle.delete(worker);
      clearTimeout(timer);
      if (worker.connected && !worker.killed) return worker;
    }
    return undefined;
  }

  private requireRunning(): void {
    if (this.signal.aborted) throw unavailable("The server is stopping");
  }
}
