/** Runs a workload in this process or in several child processes, and collects the samples in one place. */
import { fork } from "node:child_process";
import { Prng } from "@touchmark/core";
import { type CustomPlan, startCustom } from "./custom.ts";
import { type LoadPlan, type RunSummary, runLoad, type Sample } from "./load-run.ts";
import { Manufacturing } from "./manufacturing.ts";
import type { ManufacturingPlan } from "./manufacturing-setup.ts";
import type { Measurements } from "./measurements.ts";
import type { MetricValues } from "./node-metrics.ts";
import { Payments, type PaymentsPlan } from "./payments.ts";
import { poll, type Resources, readProcess } from "./resources.ts";
import { durationOf } from "./schedule.ts";
import { type SeriesPlan, seriesWorkload } from "./series.ts";
import { onAbort } from "./workload.ts";
import type { Workload } from "./workload-api.ts";
import { describeFailure } from "./workload-file.ts";

export type WorkloadPlan = PaymentsPlan | ManufacturingPlan | SeriesPlan | CustomPlan;

/** A seed and the number of any request fit in one safe integer. */
export const SEED_MAX = 99_999;

interface GeneratorPlan extends LoadPlan {
  readonly workload: WorkloadPlan;
  readonly seed: number;
  /** How often the process reads its own resource use. */
  readonly intervalMs: number;
}

/** The messages to a child process. It starts only when all of them have loaded their workloads. */
export type ParentMessage =
  | { readonly kind: "prepare"; readonly plan: GeneratorPlan }
  | { readonly kind: "start" }
  | { readonly kind: "stop" };

export type ChildMessage =
  | { readonly kind: "listening" | "ready" }
  | { readonly kind: "samples"; readonly samples: readonly Sample[] }
  | { readonly kind: "reading"; readonly at: number; readonly values: MetricValues }
  | { readonly kind: "failure"; readonly text: string }
  | { readonly kind: "done"; readonly result: GeneratorResult };

interface GeneratorResult {
  readonly summary: RunSummary;
  readonly openOrders: number;
}

interface Listener {
  onSample(sample: Sample): void;
  onReading(at: number, values: MetricValues): void;
  /** Must stop the run. */
  onFailure(text: string): void;
}

/** Without `seq`, the numbers are those of the preflight. */
export function randomOf(seed: number, seq = -1): Prng {
  return new Prng((seq + 1) * (SEED_MAX + 1) + seed);
}

export async function workloadOf(plan: WorkloadPlan, stopped: AbortSignal): Promise<Workload> {
  if (plan.kind === "custom") return await startCustom(plan, stopped);
  if (plan.kind === "series") return seriesWorkload(plan, stopped);
  return plan.kind === "payments" ? new Payments(plan, stopped) : new Manufacturing(plan, stopped);
}

/** Loads the workload, and returns the function that runs it. */
export async function prepareGenerator(
  plan: GeneratorPlan,
  stopped: AbortSignal,
  { onSample, onReading, onFailure }: Listener,
): Promise<() => Promise<GeneratorResult>> {
  const workload = await workloadOf(plan.workload, stopped);
  const onError = (error: unknown) => onFailure(`the workload threw an error: ${describeFailure(error)}`);
  const request = (seq: number) => workload.request(seq, randomOf(plan.seed, seq));
  return async () => {
    const schedule = { ms: durationOf(plan.stages), intervalMs: plan.intervalMs };
    const [, summary] = await Promise.all([
      poll(schedule, stopped, (elapsed) => onReading(elapsed(), readProcess())),
      runLoad({ ...plan, onError }, request, onSample, stopped),
    ]);
    return { summary, openOrders: (await workload.finish?.().catch(onError)) ?? 0 };
  };
}

/** Like `prepareGenerator`, in a child process that runs until `ended` aborts. */
async function prepareChild(
  plan: GeneratorPlan,
  stopped: AbortSignal,
  listener: Listener,
  ended: AbortSignal,
) {
  // The secret keys travel over the IPC channel, so they appear in no argument list and no file.
  const child = fork(new URL("./load-worker.ts", import.meta.url), {
    serialization: "advanced",
    execArgv: [],
  });
  ended.addEventListener("abort", () => child.kill("SIGKILL"));
  const send = (message: ParentMessage) => child.connected && child.send(message);
  const ready = Promise.withResolvers<void>();
  const done = Promise.withResolvers<GeneratorResult | undefined>();
  const fail = (text: string) => {
    if (!ended.aborted) listener.onFailure(text);
    ready.resolve();
    done.resolve(undefined);
  };
  child.on("error", (error) => fail(error.message));
  child.on("close", (code, signal) => fail(`a generator process exited with ${code ?? signal}`));
  child.on("message", (message: ChildMessage) => {
    if (message.kind === "samples") for (const sample of message.samples) listener.onSample(sample);
    else if (message.kind === "reading") listener.onReading(message.at, message.values);
    else if (message.kind === "failure") listener.onFailure(message.text);
    else if (message.kind === "done") done.resolve(message.result);
    else if (message.kind === "listening") send({ kind: "prepare", plan });
    else ready.resolve();
  });
  await ready.promise;
  return () => {
    onAbort(stopped, () => send({ kind: "stop" }));
    send({ kind: "start" });
    return done.promise;
  };
}

export interface Generation extends Pick<GeneratorPlan, "workload" | "concurrency" | "stepMs" | "seed"> {
  readonly interrupted: AbortSignal;
  /** Called when the first request is due. */
  readonly onStart: () => void;
}

/** Runs the stages of `measurements`. If one process fails, the others stop, and their results are kept. */
export async function generate(
  { concurrency, interrupted, onStart, ...shared }: Generation,
  measurements: Measurements,
  resources: Resources,
): Promise<{ readonly openOrders: number; readonly errors: readonly string[] }> {
  const { stages, intervalMs } = measurements;
  const failed = new AbortController();
  const ended = new AbortController();
  const stopped = AbortSignal.any([interrupted, failed.signal]);
  const prepared = resources.generators.map((history, index, { length: count }) => {
    const share = { index, count };
    const plan = {
      ...shared,
      stages,
      intervalMs,
      share,
      concurrency: Math.floor((concurrency + index) / count),
    };
    const listener: Listener = {
      onSample: measurements.record,
      onReading: (at, values) => history.add(at, values),
      onFailure: (text) => failed.abort(text),
    };
    return count === 1
      ? prepareGenerator(plan, stopped, listener)
      : prepareChild(plan, stopped, listener, ended.signal);
  });
  try {
    const generators = await Promise.all(prepared);
    onStart();
    const startedAt = performance.now();
    onAbort(stopped, () => measurements.stop(performance.now() - startedAt));
    const watching = resources.watch({ ms: durationOf(stages), intervalMs }, stopped);
    const results = (await Promise.all(generators.map((run) => run()))).filter((it) => it !== undefined);
    await watching;
    for (const { summary } of results) measurements.addSummary(summary);
    const errors = failed.signal.aborted ? [String(failed.signal.reason)] : [];
    return { openOrders: results.reduce((sum, it) => sum + it.openOrders, 0), errors };
  } finally {
    ended.abort();
  }
}
