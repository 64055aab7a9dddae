/** Replays produced blocks on the executor threads of one or more builds. docs/guide/benchmarks.md has the method. */

import { type ChildProcessByStdio, spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { serialize } from "node:v8";
import { must, toDigest } from "@touchmark/core";
import { makeDirectory, removeDirectory } from "../temporary.ts";
import {
  checkRoots,
  copyState,
  countTransactions,
  type ProducedBlock,
  type ProducedChain,
} from "./produced-chain.ts";
import type { ReplayStep, StepResult } from "./replay-process.ts";

/** No build runs further ahead than this, so that all of them see the same load on the host. */
const BLOCKS_PER_STEP = 10;
/** V8 compiles the executor's code during these blocks. */
const WARM_UP_SHARE = 0.5;
const PROGRAM = join(import.meta.dirname, "replay-process.ts");
/** Saves each replay from removing the types of every source file again. */
const COMPILE_CACHE = join(import.meta.dirname, "../../node_modules/.cache/replay");

export interface Checkout {
  /** For error messages. */
  readonly name: string;
  readonly root: string;
}

export const WORKING_TREE: Checkout = { name: "the working tree", root: join(import.meta.dirname, "../..") };

/** CPU time per transaction. */
export interface ReplayCost {
  readonly executorMicros: number;
  /** Includes the database's threads and V8's. */
  readonly processMicros: number;
}

class ReplayProcess {
  private readonly name: string;
  private readonly directory = makeDirectory();
  private readonly child: ChildProcessByStdio<Writable, Readable, null>;
  private readonly lines: AsyncIterator<string>;
  private readonly closed: Promise<unknown>;

  constructor({ name, root }: Checkout, chain: ProducedChain, treeCacheBytes: number | undefined) {
    const options = { ...copyState(chain.initial, this.directory), treeCacheBytes };
    const blocks = [...chain.setup, ...chain.blocks].map(({ block, bodies }) => ({
      block: { ...block, isCheckpoint: false },
      bodies,
    }));
    const input = join(this.directory, "replay-input");
    writeFileSync(input, serialize({ options, blocks }));

    const env = { NODE_COMPILE_CACHE: COMPILE_CACHE, ...process.env };
    this.name = name;
    this.child = spawn(process.execPath, [PROGRAM, input], {
      cwd: root,
      env,
      stdio: ["pipe", "pipe", "inherit"],
    });
    this.lines = createInterface({ input: this.child.stdout })[Symbol.asyncIterator]();
    this.closed = new Promise((resolve) => this.child.once("close", resolve));
    // `run` reports a process that has exited.
    this.child.stdin.on("error", () => undefined);
  }

  /** Executes the next blocks, and checks their roots. */
  async run(blocks: readonly ProducedBlock[], flushes: boolean): Promise<StepResult> {
    this.child.stdin.write(`${JSON.stringify({ blocks: blocks.length, flushes } satisfies ReplayStep)}\n`);
    const line = await this.lines.next();
    if (line.done === true) throw new Error(`The replay in ${this.name} stopped with the error above.`);

    const result: StepResult = JSON.parse(line.value);
    for (const [at, block] of blocks.entries()) {
      const { stateRoot, receiptsRoot } = must(result.roots[at], "the roots of a block");
      checkRoots(block, { stateRoot: digestOf(stateRoot), receiptsRoot: digestOf(receiptsRoot) }, this.name);
    }
    return result;
  }

  async stop(): Promise<void> {
    this.child.kill("SIGKILL");
    await this.closed;
    removeDirectory(this.directory);
  }
}

function digestOf(hex: string) {
  return toDigest(Uint8Array.fromHex(hex));
}

/** Returns each process's result when the last block is durable. */
async function runInStep(processes: readonly ReplayProcess[], blocks: readonly ProducedBlock[]) {
  let results: readonly StepResult[] = [];
  for (let from = 0; from < blocks.length; from += BLOCKS_PER_STEP) {
    const to = from + BLOCKS_PER_STEP;
    const isLast = to >= blocks.length;
    results = await Promise.all(processes.map((it) => it.run(blocks.slice(from, to), isLast)));
  }
  return results;
}

/** Replays the chain in all checkouts at the same time, and returns the cost in each. Throws if a root differs. */
export async function replayIn(
  checkouts: readonly Checkout[],
  chain: ProducedChain,
  treeCacheBytes?: number,
): Promise<readonly ReplayCost[]> {
  const firstMeasured = Math.ceil(chain.blocks.length * WARM_UP_SHARE);
  const warmUp = [...chain.setup, ...chain.blocks.slice(0, firstMeasured)];
  const measured = chain.blocks.slice(firstMeasured);
  const transactions = countTransactions(measured);

  const processes = checkouts.map((it) => new ReplayProcess(it, chain, treeCacheBytes));
  try {
    const starts = await runInStep(processes, warmUp);
    const ends = await runInStep(processes, measured);
    return ends.map((end, at) => {
      const start = must(starts[at], "the result of the warm-up");
      return {
        executorMicros: (end.executorMicros - start.executorMicros) / transactions,
        processMicros: (end.processMicros - start.processMicros) / transactions,
      };
    });
  } finally {
    await Promise.all(processes.map((it) => it.stop()));
  }
}
