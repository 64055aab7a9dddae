/** Takes events from the buffer, one at a time and in order, and records them on the ledger. */
import { ClientError, InputError, TransactionError } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import { type Id, idToText } from "@touchmark/core";
import { TaskClient, type TaskClientOptions } from "@touchmark/tasks";
import { actingMachine } from "@touchmark/tasks/internal/production";
import type { Database } from "../buffer/database.ts";
import { describeEvent } from "../buffer/event.ts";
import { openOutbox } from "../buffer/outbox.ts";
import { outboxNameOf, Queue, type QueuedEvent } from "../buffer/queue.ts";
import { errorText } from "../machine-data/error-text.ts";
import type { Log } from "../machine-data/input.ts";
import { formatTimestamp } from "../machine-data/time.ts";
import { recordEvent } from "./record-event.ts";

/** These say nothing about the event, and would affect every event in the queue. */
const TEMPORARY_CODES: ReadonlySet<string> = new Set([
  "EXPIRED",
  "NOT_YET_VALID",
  "QUOTA",
  "BLOCK_FULL",
  "QUEUE_FULL",
  "DAILY_BUDGET",
  "STATE_QUOTA",
  "RESUMING",
  "UNKNOWN_SENDER",
  "SUSPENDED",
  "TOO_FEW_CUSTODIANS",
]);

function isRefusal(error: unknown): boolean {
  if (error instanceof ClientError) return error.code === "OPERATION_INVALID";
  return (
    (error instanceof TransactionError || error instanceof InputError) && !TEMPORARY_CODES.has(error.code)
  );
}

/** The events in a buffer are valid only for the chain and the machine that they were collected for. */
export function bindBuffer(database: Database, name: "chain" | "machine", value: string): void {
  const bound = database.setting(name) ?? value;
  if (bound !== value) {
    throw new InputError(
      `the buffer belongs to the ${name} ${bound}, not to ${value}`,
      `Check --as and --network, or choose another \`buffer.directory\` for this ${name}.`,
    );
  }
  database.setSetting(name, value);
}

/** Returns the machine of the client's key. Throws if there is none. */
export async function requireMachine(client: TaskClient): Promise<Id<"mach">> {
  const machine = await actingMachine(client);
  if (machine === undefined) {
    throw new InputError(
      "the key does not belong to a machine",
      "Pass --as with the key that `touchmark production machine create` created.",
      "UNKNOWN_SENDER",
    );
  }
  return machine;
}

export class Recorder {
  /** The events that this run has recorded. */
  recorded = 0;
  private readonly database: Database;
  private readonly queue: Queue;
  private readonly client: TaskClient;
  private readonly meterKeys: ReadonlyMap<string, AsyncSigner>;
  private readonly log: Log;
  private knownMachine: Id<"mach"> | undefined;
  private currentEvent = 0;

  constructor(
    database: Database,
    options: TaskClientOptions,
    meterKeys: ReadonlyMap<string, AsyncSigner>,
    log: Log,
  ) {
    this.database = database;
    this.queue = new Queue(database);
    this.meterKeys = meterKeys;
    this.log = log;
    // A run's own name depends on the key, so a key rotation would hide its transactions.
    const store = {
      open: () => openOutbox(database, outboxNameOf(this.currentEvent)),
      // `Queue.finish` removes them.
      remove: () => Promise.resolve(),
    };
    this.client = new TaskClient({ ...options, store });
  }

  /** Throws while the network is unreachable, or if the key is not that of the buffer's machine. */
  async machine(): Promise<Id<"mach">> {
    if (this.knownMachine !== undefined) return this.knownMachine;
    const machine = await requireMachine(this.client);
    bindBuffer(this.database, "machine", idToText("mach", machine));
    this.knownMachine = machine;
    return machine;
  }

  /** Records the event or sets it aside. Throws if it must be tried again later. */
  async record(event: QueuedEvent): Promise<void> {
    const { client, queue, meterKeys, log } = this;
    const machine = await this.machine();
    const name = `event ${event.id} (${describeEvent(event.body)}, ${formatTimestamp(event.from)})`;
    const telemetry = queue.telemetry(event.id);

    this.currentEvent = event.id;
    try {
      await client.run("gateway", event.id, (run) =>
        recordEvent({ client, run, machine, meterKeys, event, telemetry }),
      );
    } catch (error) {
      if (!isRefusal(error)) throw error;
      this.setAside(event, name, errorText(error));
      return;
    }

    queue.finish(event.id, event.body.kind === "jobStart" ? "skipped" : "recorded");
    if (event.body.kind === "jobStart") return;
    this.recorded++;
    log.info(`recorded ${name}`);
  }

  private setAside({ id, body }: QueuedEvent, name: string, reason: string): void {
    if (body.kind === "jobStart") {
      // The step starts its job itself, and is set aside if it cannot.
      this.queue.finish(id, "skipped");
      this.log.warn(`a step has begun, but no job could be started: ${reason}`);
    } else {
      this.queue.refuse(id, reason);
      this.log.warn(`refused ${name}: ${reason}`);
    }
  }
}
