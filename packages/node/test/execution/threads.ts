import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { must } from "@touchmark/core";
import { afterAll, onTestFinished } from "vitest";
import type { ExecutedReport } from "../../src/consensus/ports.ts";
import type { ExecutorOptions } from "../../src/execution/block-executor.ts";
import { ExecutorThread } from "../../src/execution/executor-thread.ts";
import { connectToProver } from "../../src/execution/prover.ts";
import type { NodeError } from "../../src/runtime/errors.ts";
import type { NodeLedger } from "../../src/runtime/ledger.ts";
import { ledger as testLedger } from "../test-ledger.ts";
import type { FullBlock } from "./test-chain.ts";

/** Registers a clean-up step. The steps run in reverse order. */
export type OnFinished = (cleanUp: () => void | Promise<void>) => void;

/** For resources that the tests of a file share. Call it at the top level of the file. */
export function onFileFinished(): OnFinished {
  const steps: Parameters<OnFinished>[0][] = [];
  afterAll(async () => {
    for (const step of steps.toReversed()) await step();
  });
  return (step) => void steps.push(step);
}

/** A directory that is deleted when the test finishes. */
export function temporaryDirectory(onFinished: OnFinished = onTestFinished): string {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-"));
  onFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** Wraps an executor thread in promises. */
export class Driver {
  readonly thread: ExecutorThread;
  readonly reports: ExecutedReport[] = [];
  private readonly waiting: ((report: ExecutedReport) => void)[] = [];
  private readonly failure: Promise<NodeError>;

  private constructor(thread: ExecutorThread) {
    this.thread = thread;
    thread.onExecuted = (original) => {
      // The write time varies between runs.
      const report = { ...original, writeMs: 0 };
      this.reports.push(report);
      this.waiting.shift()?.(report);
    };
    this.failure = new Promise((resolve) => {
      thread.onFailure = resolve;
    });
  }

  static async start(
    { ledger = testLedger, ...options }: Omit<ExecutorOptions, "sync"> & { readonly ledger?: NodeLedger },
    onFinished: OnFinished = onTestFinished,
  ): Promise<Driver> {
    const driver = new Driver(await ExecutorThread.start(ledger, { ...options, sync: false }));
    onFinished(() => driver.thread.close());
    return driver;
  }

  /** Resolves to the next report. */
  next(): Promise<ExecutedReport> {
    return new Promise((resolve) => this.waiting.push(resolve));
  }

  async run(blocks: Iterable<FullBlock>): Promise<readonly ExecutedReport[]> {
    const pending = [...blocks].map(({ block, bodies }) => {
      const report = this.next();
      this.thread.execute(block, bodies);
      return report;
    });
    return await Promise.all(pending);
  }

  async runOne(block: FullBlock): Promise<ExecutedReport> {
    return must((await this.run([block]))[0], "a report");
  }

  failed(): Promise<NodeError> {
    return this.failure;
  }

  durable(): Promise<void> {
    return new Promise((resolve) => this.thread.whenDurable(resolve));
  }
}

/** The port opens after all earlier requests to the thread, so the proof follows them. */
export async function proveOn(thread: ExecutorThread, key: Uint8Array) {
  return must((await connectToProver(thread.openProofPort())([key])).proofs[0], "a proof");
}
