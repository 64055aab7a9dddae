import { readdirSync, readFileSync } from "node:fs";
import type { Load } from "./load.ts";

const BYTES_PER_MB = 1e6;
const BYTES_PER_KIB = 1_024;
const MS_PER_SECOND = 1e3;

/** Values from a node's metrics. */
export interface NodeFigures {
  readonly cpuSeconds: number;
  /** Event loop delay since the previous scrape. */
  readonly delayMs: number;
  readonly megabytes: number;
}

/**
 * Thread groups of a node. `loop` is consensus, and `runtime` is V8's garbage collection and compilation. `files`
 * has all other threads, of which the database and file writes do the most work.
 */
export const WORKERS = ["loop", "executor", "verifier", "api", "indexer", "runtime", "files"] as const;
export type WorkerName = (typeof WORKERS)[number];

const BY_THREAD: Readonly<Record<string, WorkerName>> = {
  MainThread: "loop",
  executor: "executor",
  verifier: "verifier",
  api: "api",
  index: "indexer",
  V8Worker: "runtime",
};
/** Node adds it to the names of its own threads, but not to those of workers. */
const NODE_PREFIX = /^node-/;
/** The kernel's clock tick rate (USER_HZ). */
const TICKS_PER_SECOND = 100;

interface ThreadUsage {
  readonly name: string;
  readonly cpuSeconds: number;
}

function readStat(path: string): ThreadUsage {
  const [, name = "", rest = ""] = /^\d+ \((.*)\) (.*)$/s.exec(readFileSync(path, "utf8")) ?? [];
  const fields = rest.split(" ");
  return { name, cpuSeconds: (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND };
}

/** The CPU time and resident memory of any process. Needs Linux. */
export function processUsageOf(pid: number): Pick<NodeFigures, "cpuSeconds" | "megabytes"> {
  const kib = Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]);
  const { cpuSeconds } = readStat(`/proc/${pid}/stat`);
  return { cpuSeconds, megabytes: (kib * BYTES_PER_KIB) / BYTES_PER_MB };
}

/** Throws if a group has no thread, because the time of a renamed thread would otherwise count as `files`. */
export function secondsByGroup(threads: readonly ThreadUsage[]): ReadonlyMap<WorkerName, number> {
  const seconds = new Map<WorkerName, number>();
  for (const { name, cpuSeconds } of threads) {
    const group = BY_THREAD[name.replace(NODE_PREFIX, "")] ?? "files";
    seconds.set(group, (seconds.get(group) ?? 0) + cpuSeconds);
  }

  const empty = WORKERS.filter((it) => !seconds.has(it));
  if (empty.length > 0) {
    const names = [...new Set(threads.map((it) => it.name))].join(", ");
    throw new Error(
      `No thread of the node counts as ${empty.join(" or ")}. Its threads are ${names}. Update BY_THREAD in bench/net/node-figures.ts.`,
    );
  }
  return new Map(WORKERS.map((it) => [it, seconds.get(it) ?? 0]));
}

/** A node's CPU seconds per thread group. All values are 0 on systems other than Linux. */
export function threadSecondsOf(pid: number): ReadonlyMap<WorkerName, number> {
  if (process.platform !== "linux") return new Map(WORKERS.map((it) => [it, 0]));
  const directory = `/proc/${pid}/task`;
  return secondsByGroup(readdirSync(directory).map((it) => readStat(`${directory}/${it}/stat`)));
}

/** The number of open file descriptors, or 0 on systems other than Linux. */
export function handlesOf(pid: number): number {
  return process.platform === "linux" ? readdirSync(`/proc/${pid}/fd`).length : 0;
}

/** `name` includes the labels of the series. */
export function metricIn(text: string, name: string, fallback?: number): number {
  const line = text.split("\n").find((it) => it.startsWith(`${name} `));
  const value = line === undefined ? fallback : Number(line.slice(name.length));
  if (value === undefined) throw new Error(`the node has no metric ${name}`);
  return value;
}

export function readNodes({ network, apis }: Load): Promise<readonly NodeFigures[]> {
  return Promise.all(
    apis.map(async (_, at) => {
      const text = await network.metricsOf(at);
      return {
        cpuSeconds: metricIn(text, "touchmark_cpu_seconds_total"),
        delayMs: metricIn(text, "touchmark_event_loop_delay_seconds") * MS_PER_SECOND,
        megabytes: metricIn(text, "touchmark_resident_memory_bytes") / BYTES_PER_MB,
      };
    }),
  );
}
