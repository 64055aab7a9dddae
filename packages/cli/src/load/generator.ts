/** Runs a workload in this process or in several child processes, and collects the samples in one place. */
import { fork } from "node:child_process";
import { type LoadPlan, type RunSummary, runLoad, type Sample } from "./load-run.ts";
import { Manufacturing } from "./manufacturing.ts";
import type { ManufacturingPlan } from "./manufacturing-setup.ts";
import type { Measurements } from "./measurements.ts";
import { Payments, type PaymentsPlan } from "./payments.ts";
import { Series, type SeriesPlan } from "./series.ts";
import type { Workload } from "./workload.ts";

export type WorkloadPlan = PaymentsPlan | ManufacturingPlan | SeriesPlan;

/** The messages to a child process. It starts only when all of them have loaded their code. */
export type ParentMessage =
  | { readonly kind: "start"; readonly workload: WorkloadPlan; readonly plan: LoadPlan }
  | { readonly kind: "stop" };

export type ChildMessage =
  | { readonly kind: "ready" }
  | { readonly kind: "samples"; readonly samples: readonly Sample[] }
  | { readonly kind: "done"; readonly result: GeneratorResult };

interface GeneratorResult {
  readonly summary: RunSummary;
  readonly openOrders: number;
}

export function workloadOf(plan: WorkloadPlan, stopped: AbortSignal): Workload {
  if (plan.kind === "series") return new Series(plan, stopped);
  return plan.kind === "payments" ? new Payments(plan, stopped) : new Manufacturing(plan, stopped);
}

export async function runWorkload(
  workloadPlan: WorkloadPlan,
  plan: LoadPlan,
  record: (sample: Sample) => void,
  stopped: AbortSignal,
): Promise<GeneratorResult> {
  const workload = workloadOf(workloadPlan, stopped);
  const summary = await runLoad(plan, (seq) => workload.request(seq), record, stopped);
  return { summary, openOrders: await workload.finish() };
}

function startChild(record: (sample: Sample) => void) {
  // The secret keys travel over the IPC channel, so they appear in no argument list and no file.
  const child = fork(new URL("./load-worker.ts", import.meta.url), {
    serialization: "advanced",
    execArgv: [],
  });
  const ended = new Promise<never>((_, reject) => {
    child.on("error", reject);
    child.on("close", (code, signal) =>
      reject(new Error(`a generator process exited with ${code ?? signal}`)),
    );
  });
  const ready = new Promise((resolve) => child.once("message", resolve));
  const done = new Promise<GeneratorResult>((resolve) => {
    child.on("message", (message: ChildMessage) => {
      if (message.kind === "samples") for (const sample of message.samples) record(sample);
      else if (message.kind === "done") resolve(message.result);
    });
  });
  return {
    ready: Promise.race([ready, ended]),
    run(message: ParentMessage): Promise<GeneratorResult> {
      child.send(message);
      return Promise.race([done, ended]);
    },
    stop: () => child.connected && child.send({ kind: "stop" } satisfies ParentMessage),
    kill: () => child.kill("SIGKILL"),
  };
}

export interface Generation extends Pick<LoadPlan, "concurrency" | "stepMs"> {
  readonly workload: WorkloadPlan;
  readonly processes: number;
  readonly stopped: AbortSignal;
  /** Called when the first request is due. */
  readonly onStart: () => void;
}

/** Runs the stages of `measurements`. If a child process exits, the others stop, and their results are kept. */
export async function generate(
  { workload, concurrency, stepMs, processes: count, stopped, onStart }: Generation,
  measurements: Measurements,
): Promise<{ readonly openOrders: number; readonly errors: readonly string[] }> {
  const { stages, record } = measurements;
  const children = Array.from({ length: count === 1 ? 0 : count }, () => startChild(record));
  const ended = new AbortController();
  try {
    await Promise.all(children.map((it) => it.ready));
    onStart();
    const startedAt = performance.now();
    const stop = () => {
      measurements.stop(performance.now() - startedAt);
      for (const child of children) child.stop();
    };
    const errors: string[] = [];
    const running = children.map((child, index) => {
      const plan = {
        stages,
        stepMs,
        concurrency: Math.floor((concurrency + index) / count),
        share: { index, count },
      };
      return child.run({ kind: "start", workload, plan }).catch((error: Error) => {
        errors.push(error.message);
        stop();
        return undefined;
      });
    });
    if (stopped.aborted) stop();
    else stopped.addEventListener("abort", stop, { signal: ended.signal });
    const all =
      count === 1 ? [runWorkload(workload, { stages, concurrency, stepMs }, record, stopped)] : running;
    const results = (await Promise.all(all)).filter((it) => it !== undefined);
    for (const { summary } of results) measurements.addSummary(summary);
    return { openOrders: results.reduce((sum, it) => sum + it.openOrders, 0), errors };
  } finally {
    ended.abort();
    for (const child of children) child.kill();
  }
}
