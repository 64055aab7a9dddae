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
  invoke,
  type JobRequest,
  type JobResponse,
  type Jobs,
  type ServiceCall,
  type ServiceReply,
  serializeError,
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

interface JobOwner {
  /** The name of the API key. */
  readonly caller: string;
  /** The functions that the job can call through `serverOfJob`. */
  readonly services?: object;
  /** Ends the job, and its worker. */
  readonly signal?: AbortSignal;
}

function unavailable(problem: string): HttpError {
  return new HttpError(503, "WORKERS_UNAVAILABLE", `${problem}. Repeat the request later.`);
}

async function replyTo(call: ServiceCall, services: object): Promise<ServiceReply> {
  const { callId } = call;
  try {
    return { callId, value: await invoke(services, call) };
  } catch (error) {
    return { callId, error: serializeError(error) };
  }
}

function isServiceCall(message: unknown): message is ServiceCall {
  return typeof message === "object" && message !== null && "callId" in message;
}

/** Replies to the worker's calls until it sends another message. Resolves to undefined if the worker exits first. */
function nextMessage<T>(worker: ChildProcess, services: object = {}): Promise<T | undefined> {
  return new Promise((resolve) => {
    const finish = (message?: T) => {
      worker.off("message", onMessage).off("close", onClose);
      resolve(message);
    };
    const onMessage = async (message: T | ServiceCall) => {
      if (!isServiceCall(message)) return finish(message);
      const reply = await replyTo(message, services);
      // The callback drops the error of a worker that has just died, because "close" reports the real cause.
      worker.send(reply, () => undefined);
    };
    const onClose = () => finish();
    worker.on("message", onMessage).on("close", onClose);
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
  run<Name extends keyof T & string>(caller: string, name: Name, ...args: Parameters<T[Name]>) {
    return this.runFor({ caller }, name, ...args);
  }

  /** Like `run`, for a job that calls the server or can be cancelled. */
  async runFor<Name extends keyof T & string>(
    owner: JobOwner,
    name: Name,
    ...args: Parameters<T[Name]>
  ): Promise<Awaited<ReturnType<T[Name]>>> {
    const { caller } = owner;
    const queue = this.queues.getOrInsertComputed(caller, () => pLimit(1));
    if (queue.activeCount + queue.pendingCount >= JOBS_PER_CALLER_MAX) {
      throw unavailable(`This API key has ${JOBS_PER_CALLER_MAX} files or queries in progress`);
    }
    return deserialize(await queue(() => this.turns(() => this.execute({ name, args }, owner))));
  }

  private async execute(request: JobRequest, { services, signal }: JobOwner): Promise<Uint8Array> {
    const { cpuSecondsMax, memoryMiBMax } = this.limits;
    const worker = this.takeIdle() ?? (await this.start());

    const kill = () => worker.kill("SIGKILL");
    const timer = setTimeout(kill, WALL_TIME_FACTOR * cpuSecondsMax * 1_000);
    signal?.addEventListener("abort", kill);
    if (signal?.aborted) kill();
    else worker.send(request);
    const response = await nextMessage<JobResponse>(worker, services);
    signal?.removeEventListener("abort", kill);
    clearTimeout(timer);

    if (response === undefined) {
      this.requireRunning();
      throw this.causeOfExit(worker);
    }
    // Memory that one job leaves behind would count against the next caller.
    if (response.residentBytes > (memoryMiBMax * MIB) / 2) worker.kill("SIGKILL");
    else this.release(worker);
    if ("error" in response) throw deserializeError(response.error);
    return response.result;
  }

  /** The journal repeats a request only after status 503, so a job that has ended its worker does not run again. */
  private causeOfExit({ signalCode, exitCode, killed }: ChildProcess): HttpError {
    const { cpuSecondsMax, memoryMiBMax } = this.limits;
    if (signalCode === null) {
      const detail = `The worker for this file or query exited with code ${exitCode}. The server's standard error has the cause.`;
      return new HttpError(500, "WORKER_FAILED", detail);
    }
    if (signalCode === CPU_LIMIT_SIGNAL) return tooComplex(`needs more than ${cpuSecondsMax} s of CPU time`);
    if (killed) return unavailable("The server is too busy to finish this file or query");
    // Its watchdog, V8 or the operating system has killed it.
    return tooComplex(`needs more than ${formatSize(memoryMiBMax * MIB)} of memory`);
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
