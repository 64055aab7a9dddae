/**
 * The child process of `replay.ts`. It runs the executor thread of the build in the current directory, with that
 * build's heap settings. That build can be another commit, so only types may be imported from this one's packages.
 *
 * Steps and results are lines of JSON on the standard streams, because `limitMainHeap` closes an IPC channel.
 */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { createInterface } from "node:readline";
import { deserialize } from "node:v8";
import type { Worker } from "node:worker_threads";
import type { Block } from "@touchmark/consensus";
import type { ExecutorOptions } from "@touchmark/node/execution/block-executor";
import type { ExecutorThread } from "@touchmark/node/execution/executor-thread";
import type * as Heaps from "@touchmark/node/runtime/heaps";
import { importBundle } from "../../scripts/bundle-cache.ts";

/** The content of the file that the first argument names. */
interface ReplayInput {
  readonly options: ExecutorOptions;
  /** The blocks have only the fields of a `BlockRecord` and `isCheckpoint`. The executor reads no others. */
  readonly blocks: readonly { readonly block: Block; readonly bodies: readonly Uint8Array[] }[];
}

export interface ReplayStep {
  /** How many further blocks to execute. */
  readonly blocks: number;
  /** Whether to wait until they are durable. The executor also flushes on its own timer, as on a node. */
  readonly flushes: boolean;
}

export interface StepResult {
  /** The roots of each block, in hex. */
  readonly roots: readonly { readonly stateRoot: string; readonly receiptsRoot: string }[];
  /** CPU time since the process started. */
  readonly executorMicros: number;
  readonly processMicros: number;
}

/** The thread reports a block's whole outcome, although consensus declares only the fields that it reads. */
interface ReportedRoots {
  readonly stateRoot: Uint8Array;
  readonly receiptsRoot?: Uint8Array;
}

const heaps: typeof Heaps = await importBundle(resolve("packages/node/src/runtime/heaps.ts"));
heaps.limitMainHeap();
heaps.limitHeapGrowth();

const { ledger } = await import("./replay-ledger.ts");
const build: { readonly ExecutorThread: typeof ExecutorThread } = await importBundle(
  resolve("packages/node/src/execution/executor-thread.ts"),
);
const input: ReplayInput = deserialize(readFileSync(process.argv[2] ?? ""));
const remaining = [...input.blocks];

const executorWorker = findWorker("executor");
const executor = await build.ExecutorThread.start(ledger, input.options);
const worker = await executorWorker;

function findWorker(name: string): Promise<Worker> {
  return new Promise((found) => {
    process.on("worker", (started) => {
      if (started.threadName === name) found(started);
    });
  });
}

/** Queues all blocks at once, so that the executor does not wait between them. */
function execute(count: number): Promise<StepResult["roots"]> {
  const roots: StepResult["roots"][number][] = [];
  return new Promise((done, fail) => {
    executor.onFailure = fail;
    executor.onExecuted = ({ stateRoot, receiptsRoot }: ReportedRoots) => {
      if (receiptsRoot === undefined) throw new Error("The executor thread reported no receipts root.");
      roots.push({ stateRoot: stateRoot.toHex(), receiptsRoot: receiptsRoot.toHex() });
      if (roots.length === count) done(roots);
    };
    for (const { block, bodies } of remaining.splice(0, count)) executor.execute(block, bodies);
  });
}

function microsOf({ user, system }: NodeJS.CpuUsage): number {
  return user + system;
}

for await (const line of createInterface({ input: process.stdin })) {
  const step: ReplayStep = JSON.parse(line);
  const roots = await execute(step.blocks);
  if (step.flushes) await executor.flush();

  const executorMicros = microsOf(await worker.cpuUsage());
  const processMicros = microsOf(process.cpuUsage());
  console.log(JSON.stringify({ roots, executorMicros, processMicros } satisfies StepResult));
}
await executor.close();
