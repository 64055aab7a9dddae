/** Runs in the fuzzed process, and limits the work and the buffers of each case. */
import { Session } from "node:inspector/promises";
import { assert, Prng, utf8ToBytes } from "@touchmark/core";
import { enlarge, mutate } from "../support/fuzz/inputs.ts";
import type { Target } from "../support/fuzz/target.ts";
import type { Plan, Result } from "./fuzz.ts";

/** A step is one execution of a function or a block, as V8's coverage counts them. */
const STEPS_BASE = 5_000_000;
const STEPS_PER_BYTE = 200;
/** Reading the counters is slow, so a case is not counted if it ended sooner than its limit at this rate. */
const STEPS_PER_MS_MAX = 100_000;
/** The limit of the heap does not include buffers. */
const BUFFER_BYTES_MAX = 128 * 2 ** 20;
const ENLARGED_INTERVAL = 16;

const session = new Session();

async function takeSteps(): Promise<number> {
  const { result } = await session.post("Profiler.takePreciseCoverage");
  const ranges = result.flatMap((it) => it.functions).flatMap((it) => it.ranges);
  return ranges.reduce((sum, it) => sum + it.count, 0);
}

async function runCase(target: Target, bytes: Uint8Array, seed: number): Promise<boolean> {
  const run = () => target.accepts(bytes.slice(), new Prng(seed));
  const stepsMax = STEPS_BASE * (target.weight ?? 1) + STEPS_PER_BYTE * bytes.length;
  const [buffersBefore, startMs] = [process.memoryUsage().arrayBuffers, performance.now()];
  const isAccepted = await run();
  const buffers = process.memoryUsage().arrayBuffers - buffersBefore;
  assert(buffers <= BUFFER_BYTES_MAX, `${bytes.length} bytes took ${buffers} bytes of buffers`);
  if ((performance.now() - startMs) * STEPS_PER_MS_MAX < stepsMax) return isAccepted;
  await takeSteps();
  await run();
  const steps = await takeSteps();
  assert(steps <= stepsMax, `${bytes.length} bytes took ${steps} steps, and the limit is ${stepsMax}`);
  return isAccepted;
}

function inputOf(target: Target, seed: number, bytes: number): Uint8Array {
  const prng = new Prng(seed);
  const sample = target.sample(prng);
  return seed % ENLARGED_INTERVAL === 0
    ? enlarge(prng, sample, bytes)
    : mutate(prng, sample, target.sample(prng));
}

/** Waits until the message is written, because the next case may end the process. */
function report(result: Result): Promise<unknown> {
  return new Promise((resolve) => process.stdout.write(`${JSON.stringify(result)}\n`, resolve));
}

async function runTarget(target: Target, plan: Plan): Promise<void> {
  const result = { target: target.name, seed: plan.seed, cases: 0, accepted: 0 };
  try {
    await report(result);
    for (const text of target.worstCases ?? []) await runCase(target, utf8ToBytes(text), plan.seed);
    while (result.cases < plan.cases / (target.weight ?? 1)) {
      if (await runCase(target, inputOf(target, result.seed, plan.bytes), result.seed)) result.accepted++;
      result.cases++;
      if (++result.seed % ENLARGED_INTERVAL === 0) await report(result);
    }
    await report(result);
  } catch (error) {
    await report({ ...result, error: `${error instanceof Error ? error.stack : error}` });
  }
}

/** V8 counts blocks only in code that it compiles afterwards, so `load` must import the targets. */
export async function runPlan(load: (plan: Plan) => Promise<readonly Target[]>): Promise<void> {
  const plan: Plan = JSON.parse(process.argv[2] ?? "");
  session.connect();
  await session.post("Profiler.enable");
  await session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
  for (const target of await load(plan))
    if (plan.targets?.includes(target.name) ?? true) await runTarget(target, plan);
}
