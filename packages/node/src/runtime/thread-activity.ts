/** How long each kind of thread has had work. Node measures this anyway, and reading it needs no thread message. */
import type { Worker } from "node:worker_threads";
import type { WorkerName } from "./heaps.ts";

const MS_PER_SECOND = 1_000;

const running = new Map<Worker, WorkerName>();

export function trackActivity(worker: Worker, name: WorkerName): void {
  running.set(worker, name);
  worker.once("exit", () => running.delete(worker));
}

/** Call it on the consensus thread. The value of a pool is the mean of its threads. */
export function busySeconds(): readonly (readonly [kind: string, seconds: number])[] {
  const workers = [...Map.groupBy(running, ([, name]) => name)].map(([name, pool]) => {
    const ms = pool.reduce((sum, [it]) => sum + Math.max(0, it.performance.eventLoopUtilization().active), 0);
    return [name, ms / pool.length / MS_PER_SECOND] as const;
  });
  return [["consensus", performance.eventLoopUtilization().active / MS_PER_SECOND], ...workers];
}
