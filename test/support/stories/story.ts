/**
 * Stories run the help examples of tasks on an in-process devnet. They are in packages/tasks/test/stories, where
 * finance.integration.test.ts explains how to write one. This directory has the parts that need other packages.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import { setImmediate } from "node:timers/promises";
import { systemTimer } from "@touchmark/client";
import { durationFromText, MILLISECOND, must } from "@touchmark/core";
import { DOMAINS, type DomainName, loadTasks } from "@touchmark/importer/internal/catalog";
import { balances, CLAIM_AGE_MIN, type Transaction } from "@touchmark/state";
import type { AnyTask, TaskClient } from "@touchmark/tasks";
import {
  type AnyRead,
  type Outputs,
  outputsOf,
  readsIn,
  readsOf,
  schemaOf,
} from "@touchmark/tasks/internal/reads";
import { loadSharedReads } from "@touchmark/tasks/internal/views";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { commandOf, type RunOptions, type RunResult } from "../../../packages/cli/test/support/test-io.ts";
import { violationsOf } from "../../../packages/standards/test/json-schema.ts";
import { scratchDirectory, storyHome, TestDevnet } from "../devnet.ts";
import { createSampleFiles } from "../guides/sample-files.ts";
import { wordsOf } from "../words.ts";
import { requireBoundTerms } from "./bound-terms.ts";
import { expectDeclaredOperations } from "./declared-operations.ts";
import { withReadableConfirmations } from "./readable-confirmations.ts";
import { type Attempt, repeatUntilFinished } from "./signed-once.ts";

export interface StoryOptions {
  /** The default is 1. The validators' operators are `operator-0`, `operator-1` and so on. */
  readonly validators?: number;
  /** The value of `--domains`. The default is all. */
  readonly domains?: string;
}

type Fields = Record<string, string>;

/** Time passes before each repetition, so that a resume key which depends on the time changes. */
const RETRY_DELAY_MS = 1_000;

/** A client subtracts real time from its wait for a design claim, but the chain's clock has not moved in that time. */
const SLEEP_MS_MIN = Number(CLAIM_AGE_MIN / MILLISECOND);

/** Set for the code that a story runs. */
export const storyScope = new AsyncLocalStorage<true>();

function exampleLine(task: AnyTask | AnyRead, replacements: Readonly<Fields>): string {
  let args = task.examples[0];
  for (const [placeholder, value] of Object.entries(replacements)) {
    expect(args, `the example of ${task.name}`).toContain(placeholder);
    args = args.replaceAll(placeholder, () => value);
  }
  return `${commandOf(task.name)} ${args}`;
}

/** The command line writes amounts and records as the ledger does. */
function expectSchema(outputs: Outputs, json: unknown): void {
  const schema = schemaOf(outputs, "Result", { money: { type: "integer" }, ledger: () => ({}) });
  expect(violationsOf(schema, json)).toBe("");
}

/** A devnet whose clock the test controls. `Date.now()` is the chain's time, and it does not pass by itself. */
export class Story extends TestDevnet {
  /** The names of the tasks whose example has passed. */
  readonly covered = new Set<string>();
  /** The transactions of the latest call of `interrupted`. */
  private executed: readonly Transaction[] = [];

  /** Starts a new devnet, and changes to an empty working directory, until the test ends. */
  static async start({ validators = 1, domains }: StoryOptions = {}): Promise<Story> {
    const story = new Story(await storyHome(validators, domains));
    const previous = process.cwd();
    process.chdir(scratchDirectory());
    vi.useFakeTimers({ toFake: ["Date"] });
    onTestFinished(() => {
      process.chdir(previous);
      return story.stop().finally(() => vi.useRealTimers());
    });
    await story.startInProcess();
    story.skipSleeps();
    return story;
  }

  /** A client that waits for a delay of the ledger, such as a proposal's, moves the clock instead. */
  private skipSleeps(): void {
    const { sleep } = systemTimer;
    const spy = vi.spyOn(systemTimer, "sleep").mockImplementation(async (ms, signal) => {
      // Servers run in this process too, and their waits must not move the story's clock.
      if (storyScope.getStore() === undefined) return await sleep(ms, signal);
      if (!signal.aborted) this.advanceMs(Math.max(Math.ceil(ms), SLEEP_MS_MIN));
      await setImmediate();
    });
    onTestFinished(() => spy.mockRestore());
  }

  private advanceMs(ms: number): void {
    vi.setSystemTime(Date.now() + ms);
    this.chain?.runTimers();
  }

  /** Creates the models, documents and images that the command names, unless they exist. */
  override attempt(line: string, options?: RunOptions): Promise<RunResult> {
    // A server's polling must not move the clock.
    if (line.startsWith("integrations serve")) return storyScope.exit(() => super.attempt(line, options));
    createSampleFiles("story", wordsOf(line));
    return storyScope.run(true, () => super.attempt(line, options));
  }

  /** Removes and returns the node's internal errors, for a story that causes some on purpose. */
  takeFailures(): readonly unknown[] {
    return must(this.chain, "a started chain").failures.splice(0);
  }

  /** The SDK client of a participant. */
  as(name: string): Promise<TaskClient> {
    return this.actors.as(name);
  }

  /** The free balance of a participant, in cents. */
  async balance(name: string): Promise<number> {
    const client = await this.as(name);
    return (await client.get(balances, { account: await client.me(), currency: "EUR" }))?.free ?? 0;
  }

  /** Returns a function that reports by how many cents each balance has changed since its previous call. */
  async watchBalances(...names: readonly string[]): Promise<() => Promise<Record<string, number>>> {
    const last = new Map<string, number>();
    const changeOf = async (name: string) => {
      const [previous = 0, current] = [last.get(name), await this.balance(name)];
      last.set(name, current);
      return [name, current - previous] as const;
    };
    const changes = async () => Object.fromEntries(await Promise.all(names.map(changeOf)));
    await changes();
    return changes;
  }

  /** Moves the time of the chain and of all clients, such as by "3d", and runs the timers that become due. */
  advance(duration: string): void {
    this.advanceMs(Number(must(durationFromText(duration), `the duration ${duration}`) / MILLISECOND));
  }

  /** Runs the task's first help example with `interrupted`, and checks its result's schema. `replacements` fills its placeholders. */
  async example<T = Fields>(task: AnyTask, replacements: Readonly<Fields> = {}): Promise<T> {
    const result = await this.interrupted<T>(exampleLine(task, replacements));
    expectDeclaredOperations(task, this.executed);
    expectSchema(outputsOf(task), result);
    this.covered.add(task.name);
    return result;
  }

  /** Runs the read's first help example, and checks its JSON against its schema. Returns its text. */
  async read(read: AnyRead, replacements: Readonly<Fields> = {}): Promise<string> {
    const line = exampleLine(read, replacements);
    const { code, out, err } = await this.attempt(`${line} --json`);
    expect(code, err).toBe(0);
    const items = out
      .split("\n")
      .filter(Boolean)
      .map((it) => JSON.parse(it));
    const { items: rows } = read.outputs;
    if (rows === undefined) expectSchema(read.outputs, items[0]);
    else expectSchema({ items: rows }, { items });
    this.covered.add(read.name);
    return await this.run(line);
  }

  /** Runs the first help example of a task that must never be resumed. Returns its output. */
  async uninterruptedExample(task: AnyTask, replacements: Readonly<Fields> = {}): Promise<string> {
    const line = exampleLine(task, replacements);
    const out = await withReadableConfirmations(line, () => this.run(line));
    this.covered.add(task.name);
    return out;
  }

  /**
   * Interrupts a command after each of its transactions has executed, before the command learns the outcome, and
   * repeats it until it finishes. Fails if a step is signed twice, accepts terms without their digest,
   * or has an unreadable confirmation.
   * Returns the result of --json.
   */
  async interrupted<T = Fields>(line: string, beforeRetry: () => void = () => undefined): Promise<T> {
    const attempts: Attempt[] = [];
    const { out } = await repeatUntilFinished(line, async (earlier) => {
      if (earlier.length > 0) {
        beforeRetry();
        this.advanceMs(RETRY_DELAY_MS);
      }
      const attempt = await withReadableConfirmations(line, () => this.runUntilExecuted(`${line} --json`));
      attempts.push(attempt);
      return attempt;
    });
    requireBoundTerms(line, attempts);
    this.executed = attempts.flatMap((it) => it.executed);
    return JSON.parse(out.trim().split("\n").at(-1) ?? "");
  }

  /** Interrupts a command once a transaction has executed. */
  async runUntilExecuted(line: string): Promise<Attempt> {
    const chain = must(this.chain, "a started chain");
    const interrupt = new AbortController();
    const executed: Transaction[] = [];
    chain.onSuccess = (transaction) => {
      executed.push(transaction);
      interrupt.abort("SIGINT");
    };
    try {
      return { executed, ...(await this.attempt(line, { interrupted: interrupt.signal })) };
    } finally {
      chain.onSuccess = () => undefined;
    }
  }
}

/**
 * Declares one test for each story, each on a new devnet. A last test fails unless the stories have passed every
 * task of the domains to `example`, and every read to `read`. The stories of `designs` also cover the shared reads.
 */
export function taskStories(
  domains: DomainName | readonly DomainName[],
  stories: Readonly<Record<string, (story: Story) => Promise<void>>>,
  options: StoryOptions = {},
): void {
  const names = [domains].flat();
  describe(names.join(" and "), () => {
    const covered = new Set<string>();
    for (const [title, body] of Object.entries(stories))
      test(title, async () => {
        const story = await Story.start(options);
        await storyScope.run(true, () => body(story));
        for (const name of story.covered) covered.add(name);
      });

    test("the stories run the help example of every task and read", async () => {
      const tasks = (await Promise.all(names.map((it) => loadTasks(DOMAINS[it])))).flat();
      const reads = (await Promise.all(names.map((it) => readsOf(DOMAINS[it])))).flat();
      if (names.includes("designs")) reads.push(...readsIn(await loadSharedReads()));
      expect([...tasks, ...reads].map((it) => it.name).filter((it) => !covered.has(it))).toEqual([]);
    });
  });
}
