import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { must } from "@touchmark/core";
import { onTestFinished } from "vitest";
import type { ExecutedReport } from "../../src/consensus/ports.ts";
import { type ExecutorOptions, ExecutorThread } from "../../src/execution/executor-thread.ts";
import type { NodeError } from "../../src/runtime/errors.ts";
import type { FullBlock } from "./world.ts";

/** A folder that is gone when the test is over. */
export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** A thread that a test waits for. */
export class Driver {
  readonly thread: ExecutorThread;
  readonly reports: ExecutedReport[] = [];
  private readonly waiting: ((report: ExecutedReport) => void)[] = [];
  private readonly failure: Promise<NodeError>;

  private constructor(thread: ExecutorThread) {
    this.thread = thread;
    thread.onExecuted = (told) => {
      // How long the disk took is another each time.
      const report = { ...told, writeMs: 0 };
      this.reports.push(report);
      this.waiting.shift()?.(report);
    };
    this.failure = new Promise((resolve) => {
      thread.onFailure = resolve;
    });
  }

  static async start(options: Omit<ExecutorOptions, "sync">): Promise<Driver> {
    const driver = new Driver(await ExecutorThread.start({ ...options, sync: false }));
    onTestFinished(() => driver.thread.close());
    return driver;
  }

  /** What the next answer is. */
  next(): Promise<ExecutedReport> {
    return new Promise((resolve) => this.waiting.push(resolve));
  }

  async run(blocks: Iterable<FullBlock>): Promise<readonly ExecutedReport[]> {
    const answers = [...blocks].map(({ block, contents }) => {
      const answer = this.next();
      this.thread.execute(block, contents);
      return answer;
    });
    return await Promise.all(answers);
  }

  async runOne(block: FullBlock): Promise<ExecutedReport> {
    return must((await this.run([block]))[0], "an answer");
  }

  failed(): Promise<NodeError> {
    return this.failure;
  }

  durable(): Promise<void> {
    return new Promise((resolve) => this.thread.whenDurable(resolve));
  }
}
