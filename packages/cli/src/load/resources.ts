/** The CPU time and memory that the nodes, the generator and its host use during a test. */
import { cpus } from "node:os";
import { systemTimer } from "@touchmark/client";
import { type MetricsSource, type MetricValues, NODE_STAGES, readMetrics } from "./node-metrics.ts";

const MS_PER_SECOND = 1e3;
const MICROSECONDS_PER_SECOND = 1e6;
const BYTES_PER_MB = 1e6;
const CPU = "cpu_seconds_total";
const MEMORY = "resident_memory_bytes";
const CORES = "cpu_cores";
const THREAD = /^thread_busy_seconds_total\{kind="(\w+)"\}$/;
const KEPT = /^(?:cpu_|resident_|thread_|stage_seconds_(?:sum|count)|api_throttled_|transactions_total)/;
const LOOPBACK = /^https?:\/\/(?:127(?:\.\d+){3}|localhost|\[::1\])[:/]/;

/** Milliseconds since the start of the test. */
export interface Window {
  readonly from: number;
  readonly to: number;
}

/** Means over a window. CPU percentages are of one core. */
export interface Usage {
  readonly name: string;
  readonly cpuPercent: number;
  readonly cores: number | undefined;
  readonly busiestThread: string | undefined;
  /** How much of the time that thread had work. It includes waits for a core or the disk. */
  readonly busyPercent: number;
  /** The highest reading. */
  readonly memoryMb: number;
  /** How much of the time a request waited because of `api.client-time-percent`. */
  readonly throttledPercent: number;
  /** Undefined without transactions. */
  readonly stageMs: Readonly<Record<string, number>> | undefined;
}

interface Interval extends Window {
  readonly before: MetricValues;
  readonly after: MetricValues;
}

/** The mean time of a transaction in each stage, from the increase of the counters. Undefined without transactions. */
function meanStageMs(increase: (name: string) => number): Usage["stageMs"] {
  const stages = NODE_STAGES.flatMap((stage) => {
    const count = increase(`stage_seconds_count{stage="${stage}"}`);
    const seconds = increase(`stage_seconds_sum{stage="${stage}"}`);
    return count > 0 ? [[stage, Number(((MS_PER_SECOND * seconds) / count).toFixed(1))] as const] : [];
  });
  return stages.length === 0 ? undefined : Object.fromEntries(stages);
}

/** The readings of one process or host. */
export class History {
  readonly name: string;
  restarts = 0;
  /** Why the latest failed reading failed. */
  problem: string | undefined;
  private readonly intervals: Interval[] = [];
  private last: { readonly at: number; readonly values: MetricValues } | undefined;

  constructor(name: string) {
    this.name = name;
  }

  add(at: number, reading: MetricValues | string): void {
    if (typeof reading === "string") {
      this.problem = reading;
      return;
    }
    const { last } = this;
    const after = new Map([...reading].filter(([name]) => KEPT.test(name)));
    this.last = { at, values: after };
    if (last === undefined) return;
    // A restart resets the counters, so the interval around it is left out.
    if ([CPU, "transactions_total"].some((it) => (after.get(it) ?? 0) < (last.values.get(it) ?? 0))) {
      this.restarts++;
    } else {
      this.intervals.push({ from: last.at, to: at, before: last.values, after });
    }
  }

  /** The mean CPU usage and peak memory in a window. Undefined if the readings cover less than half of it. */
  usage({ from, to }: Window): Usage | undefined {
    const overlapOf = (it: Window) => Math.min(to, it.to) - Math.max(from, it.from);
    const parts = this.intervals.filter((it) => overlapOf(it) > 0);
    const sum = (of: (part: Interval) => number) => parts.reduce((total, it) => total + of(it), 0);
    const ms = sum(overlapOf);
    const latest = parts.at(-1)?.after;
    if (latest === undefined || ms < (to - from) / 2) return undefined;

    // An interval counts in proportion to its overlap with the window.
    const increase = (name: string) =>
      sum((part) => {
        const difference = Math.max(0, (part.after.get(name) ?? 0) - (part.before.get(name) ?? 0));
        return (difference * overlapOf(part)) / (part.to - part.from);
      });
    const percent = (name: string) => Math.round((100 * MS_PER_SECOND * increase(name)) / ms);

    const [busiest = ""] = [...latest.keys()]
      .filter((it) => THREAD.test(it))
      .sort((a, b) => increase(b) - increase(a));

    return {
      name: this.name,
      cpuPercent: percent(CPU),
      cores: latest.get(CORES),
      busiestThread: THREAD.exec(busiest)?.[1],
      busyPercent: Math.min(100, percent(busiest)),
      memoryMb: Math.round(Math.max(...parts.map((it) => it.after.get(MEMORY) ?? 0)) / BYTES_PER_MB),
      throttledPercent: Math.min(100, percent('api_throttled_seconds_total{kind="client_time"}')),
      stageMs: meanStageMs(increase),
    };
  }
}

/** This process's counters, under the names of a node's. */
export function readProcess(): MetricValues {
  const { user, system } = process.cpuUsage();
  return new Map([
    [CPU, (user + system) / MICROSECONDS_PER_SECOND],
    [MEMORY, process.memoryUsage.rss()],
    ['thread_busy_seconds_total{kind="main"}', performance.eventLoopUtilization().active / MS_PER_SECOND],
  ]);
}

function readHost(): MetricValues {
  const times = cpus().map(({ times: it }) => it.user + it.nice + it.sys + it.irq);
  return new Map([
    [CPU, times.reduce((sum, it) => sum + it, 0) / MS_PER_SECOND],
    [CORES, times.length],
  ]);
}

/** Calls `read` now, after each interval, and a last time after `ms` or when `stopped` aborts. */
export async function poll(
  { ms, intervalMs }: { readonly ms: number; readonly intervalMs: number },
  stopped: AbortSignal,
  read: (elapsed: () => number) => unknown,
): Promise<void> {
  const startedAt = performance.now();
  const elapsed = () => performance.now() - startedAt;
  await read(elapsed);
  do {
    await systemTimer.sleep(Math.max(0, Math.ceil(Math.min(intervalMs, ms - elapsed()))), stopped);
    await read(elapsed);
  } while (elapsed() < ms && !stopped.aborted);
}

/** Holds one history of readings for each node, for each generator process and for this host. */
export class Resources {
  readonly nodes: readonly History[];
  /** The nodes with a loopback address. */
  readonly localNodes: readonly History[];
  readonly generators: readonly History[];
  readonly host = new History("host");
  private readonly sources: readonly (MetricsSource & { readonly history: History })[];

  constructor(sources: readonly MetricsSource[], processes: number) {
    this.sources = sources.map((it) => ({
      ...it,
      history: new History(it.url.replace(/^https?:\/\/|(?:\/metrics)?(?:\?.*)?$/g, "")),
    }));
    this.nodes = this.sources.map((it) => it.history);
    this.localNodes = this.sources.filter((it) => LOOPBACK.test(it.url)).map((it) => it.history);
    this.generators = Array.from(
      { length: processes },
      (_, at) => new History(processes === 1 ? "generator" : `generator ${at + 1}`),
    );
  }

  /** Reads the nodes and the host. Each generator process reads itself. */
  async watch(schedule: Parameters<typeof poll>[0], stopped: AbortSignal): Promise<void> {
    await Promise.all([
      poll(schedule, stopped, (elapsed) => this.host.add(elapsed(), readHost())),
      ...this.sources.map((source) =>
        poll(schedule, stopped, async (elapsed) => {
          const reading = await readMetrics(source);
          source.history.add(elapsed(), reading);
        }),
      ),
    ]);
  }
}
