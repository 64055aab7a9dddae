/** Runs the inputs and the recorder, which share nothing but the buffer. Neither waits for the other's connection. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { backoffMs, InputError, systemTimer } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import { directorySpool } from "@touchmark/client/native";
import { formatSize, shortId } from "@touchmark/client/text";
import { TaskClient, type TaskClientOptions } from "@touchmark/tasks";
import { Database, lockBuffer } from "./buffer/database.ts";
import { runStore } from "./buffer/outbox.ts";
import { Problems } from "./buffer/problems.ts";
import { Queue } from "./buffer/queue.ts";
import type { GatewayConfig, InputConfig } from "./config.ts";
import { Intake } from "./intake.ts";
import { errorText } from "./machine-data/error-text.ts";
import type { Batch, InputContext, Ledger, Log } from "./machine-data/input.ts";
import { activeJobs } from "./recording/jobs.ts";
import { bindBuffer, Recorder } from "./recording/recorder.ts";

/** Well below the shortest trust period, which is one hour. */
const TRUST_RENEWAL_MS = 600_000;
/** The queue is polled, because another process can put refused events back into it. */
const POLL_MS = 100;
const FLUSH_INTERVAL_MS = 1_000;
const LEDGER = "ledger";

export interface GatewayOptions {
  readonly config: GatewayConfig;
  /** The network, and the machine's key. */
  readonly client: Pick<TaskClientOptions, "apis" | "trusted" | "crypto" | "timeoutMs" | "key">;
  /** The keys of meter devices, by the id of their unit as text. */
  readonly meterKeys: ReadonlyMap<string, AsyncSigner>;
  /** Returns the log of an input, or of the recorder. */
  readonly logOf: (source: string) => Log;
  /** Stops once the finite inputs have ended and no event is pending. Other inputs do not start. */
  readonly untilDone: boolean;
  readonly signal: AbortSignal;
}

/** What one run did. */
export interface GatewayResult {
  readonly recorded: number;
  readonly malformed: number;
  /** For each finite input that lacked the data that its rules need, a sentence without a full stop. */
  readonly unusable: readonly string[];
}

class Gateway {
  private readonly intakes: Intake[] = [];
  private readonly unusable: string[] = [];
  private readonly options: GatewayOptions;
  private readonly database: Database;
  private readonly queue: Queue;
  private readonly problems: Problems;
  private readonly stopped = new AbortController();
  private readonly signal: AbortSignal;
  private readonly recorder: Recorder;
  private readonly ledger: Ledger;

  constructor(options: GatewayOptions, database: Database) {
    this.options = options;
    this.database = database;
    this.queue = new Queue(database);
    this.problems = new Problems(database);
    this.signal = AbortSignal.any([options.signal, this.stopped.signal]);

    const log = options.logOf(LEDGER);
    const spool = directorySpool(join(options.config.buffer.directory, "spool"));
    const clientOptions = { ...options.client, preview: false, spool, signal: this.signal };
    this.recorder = new Recorder(database, clientOptions, options.meterKeys, log);

    const store = runStore(database);
    const client = new TaskClient({ ...clientOptions, store, onWarning: (it) => log.warn(it) });
    this.ledger = {
      client,
      machine: () => this.recorder.machine(),
      jobs: async () => await activeJobs(client, await this.recorder.machine()),
      flushed: () => this.waitUntil(() => this.queue.next() === undefined),
    };
  }

  async run(): Promise<GatewayResult> {
    const { config, untilDone } = this.options;
    const inputs = config.inputs.filter((it) => it.input.isFinite || !untilDone).map((it) => this.read(it));
    const done = Promise.all(inputs).then(async () => {
      if (!untilDone) return;
      await this.ledger.flushed();
      this.stopped.abort();
    });
    const tasks = [done, this.record(), this.renewTrust()];
    try {
      await Promise.all(tasks);
    } catch (error) {
      if (!this.signal.aborted) throw error;
    } finally {
      this.stopped.abort();
      await Promise.allSettled([...tasks, ...inputs]);
    }
    const malformed = this.intakes.reduce((sum, it) => sum + it.malformed, 0);
    return { recorded: this.recorder.recorded, malformed, unusable: this.unusable };
  }

  private async waitUntil(isMet: () => boolean): Promise<void> {
    while (!isMet()) {
      await systemTimer.sleep(POLL_MS, this.signal);
      this.signal.throwIfAborted();
    }
  }

  /** Repeats `attempt` until it succeeds or the gateway stops. An error is logged and stored when it changes. */
  private async retry(source: string, attempt: () => Promise<void>, isFatal: (error: unknown) => boolean) {
    for (let failures = 0; !this.signal.aborted; failures++) {
      try {
        await attempt();
        this.problems.clear(source);
        return;
      } catch (error) {
        if (this.signal.aborted) return;
        if (isFatal(error)) throw error;
        const text = errorText(error);
        if (this.problems.report(source, text)) {
          this.options.logOf(source).warn(`${text} The gateway keeps trying.`);
        }
        await systemTimer.sleep(backoffMs(failures, undefined, systemTimer), this.signal);
      }
    }
  }

  /** N-157: the gateway of an idle machine reads no other proofs, so its trust would expire. */
  private async renewTrust(): Promise<void> {
    const { client } = this.ledger;
    for (;;) {
      await client.sleep(TRUST_RENEWAL_MS);
      await client.light.readTime().catch((error: unknown) => client.warn(errorText(error)));
    }
  }

  private async record(): Promise<void> {
    const { recorder, queue, options } = this;
    const connect = async () => {
      const machine = await recorder.machine();
      options.logOf(LEDGER).info(`recording as the machine ${shortId("mach", machine)}`);
    };
    // A service keeps buffering until its key or its network is fixed, but a person who waits needs the error.
    await this.retry(LEDGER, connect, (error) => options.untilDone && error instanceof InputError);
    const recordNext = async () => {
      // Read in each attempt, because the operator may have discarded the event.
      const event = queue.next();
      if (event !== undefined) await recorder.record(event);
    };
    while (!this.signal.aborted) {
      await this.waitUntil(() => queue.next() !== undefined);
      await this.retry(LEDGER, recordNext, () => false);
    }
  }

  private async read(config: InputConfig): Promise<void> {
    const { name, input } = config;
    const { database, signal, ledger } = this;
    const { buffer } = this.options.config;
    const log = this.options.logOf(name);

    const intake = new Intake(database, buffer, config, log);
    this.intakes.push(intake);
    const directory = join(buffer.directory, "inputs", name);
    mkdirSync(directory, { recursive: true, mode: 0o700 });

    const commit = async (batch: Batch) => {
      await this.waitForCapacity(log);
      intake.commit(batch);
      this.problems.clear(name);
    };
    const attempt = async () => {
      const context: InputContext = { position: intake.position, commit, ledger, directory, log, signal };
      await input.run(context);
      signal.throwIfAborted();
      if (!input.isFinite) throw new Error(`${input.source} closed the connection`);

      const problem = intake.finish();
      log.info(`finished reading ${input.source}`);
      if (problem === undefined) return;
      log.warn(problem);
      this.unusable.push(problem);
    };

    log.info(`reading ${input.source}`);
    const timer = input.isFinite ? undefined : setInterval(() => flushDue(intake, log), FLUSH_INTERVAL_MS);
    try {
      await this.retry(name, attempt, (error) => input.isFinite && error instanceof InputError);
    } finally {
      clearInterval(timer);
    }
  }

  /** A full buffer holds the input back, so that the data stays at its source. */
  private async waitForCapacity(log: Log): Promise<void> {
    const { config, untilDone } = this.options;
    const hasCapacity = () => this.queue.size() < config.buffer.bytesMax;
    if (hasCapacity()) return;
    const full = `the buffer has reached its max-size of ${formatSize(config.buffer.bytesMax)}`;
    const advice = "Run `touchmark production gateway status`, and retry or discard any refused events.";
    log.warn(`${full}, so reading has paused. ${advice}`);
    await this.waitUntil(() => hasCapacity() || (untilDone && this.queue.next() === undefined));
    if (!hasCapacity()) throw new InputError(full, advice);
  }
}

function flushDue(intake: Intake, log: Log): void {
  try {
    intake.flush(false);
  } catch (error) {
    log.warn(errorText(error));
  }
}

/** Resolves when the signal aborts or, with `untilDone`, when the work is done. */
export async function runGateway(options: GatewayOptions): Promise<GatewayResult> {
  const { directory } = options.config.buffer;
  using _lock = lockBuffer(directory);
  using database = Database.open(directory);
  bindBuffer(database, "chain", options.client.trusted.chainId);
  new Problems(database).clearAll();
  return await new Gateway(options, database).run();
}
