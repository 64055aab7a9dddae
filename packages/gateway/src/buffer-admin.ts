/** What an operator can do with a buffer, whether or not its gateway is running. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { InputError } from "@touchmark/client";
import type { Id } from "@touchmark/core";
import { DATABASE_FILE, Database } from "./buffer/database.ts";
import { describeEvent } from "./buffer/event.ts";
import { listMalformed, type MalformedEntry } from "./buffer/malformed.ts";
import { Problems } from "./buffer/problems.ts";
import { Queue, type QueuedEvent } from "./buffer/queue.ts";
import type { BufferConfig } from "./config.ts";
import { formatTimestamp } from "./machine-data/time.ts";

/** SQLite reads a negative limit as no limit. */
const ALL = -1;

interface EventSummary {
  readonly event: number;
  readonly time: string;
  readonly description: string;
  readonly reason: string | undefined;
}

export interface BufferStatus {
  readonly pending: number;
  /** Only the events that the buffer still remembers. */
  readonly recorded: number;
  readonly bytes: number;
  readonly next: EventSummary | undefined;
  readonly problems: readonly string[];
  readonly refused: readonly EventSummary[];
  readonly malformed: readonly MalformedEntry[];
}

function withBuffer<T>({ directory }: BufferConfig, use: (queue: Queue, database: Database) => T): T {
  if (!existsSync(join(directory, DATABASE_FILE))) {
    throw new InputError(
      `there is no buffer in ${directory}`,
      "The gateway creates it when it first runs.",
      "NOT_FOUND",
    );
  }
  using database = Database.open(directory);
  return use(new Queue(database), database);
}

function summaryOf({ id, from, body, reason }: QueuedEvent): EventSummary {
  return { event: id, time: formatTimestamp(from), description: describeEvent(body), reason };
}

export function readBufferStatus(config: BufferConfig): BufferStatus {
  return withBuffer(config, (queue, database) => ({
    pending: queue.count("pending"),
    recorded: queue.count("recorded"),
    bytes: queue.size(),
    next: queue.list("pending", 1).map(summaryOf)[0],
    problems: new Problems(database).list(),
    refused: queue.list("refused", ALL).map(summaryOf),
    malformed: listMalformed(database),
  }));
}

function notFound(id: number, expected: string): InputError {
  return new InputError(
    `there is no ${expected} event ${id}`,
    "See `touchmark production gateway status`.",
    "NOT_FOUND",
  );
}

function refusedIds(queue: Queue): readonly number[] {
  return queue.list("refused", ALL).map((it) => it.id);
}

/** Puts refused events back into the queue, and returns their number. Without ids, it takes all of them. */
export function retryEvents(
  config: BufferConfig,
  ids: readonly number[],
  job: Id<"job"> | undefined,
): number {
  return withBuffer(config, (queue, database) =>
    database.transaction(() => {
      const chosen = new Set(ids.length > 0 ? ids : refusedIds(queue));
      for (const id of chosen) if (!queue.retry(id, job)) throw notFound(id, "refused");
      return chosen.size;
    }),
  );
}

/** Deletes pending or refused events with their telemetry, and returns their number. */
export function discardEvents(config: BufferConfig, ids: readonly number[] | "refused"): number {
  return withBuffer(config, (queue, database) =>
    database.transaction(() => {
      const chosen = new Set(ids === "refused" ? refusedIds(queue) : ids);
      for (const id of chosen) if (!queue.finish(id, "discarded")) throw notFound(id, "pending or refused");
      return chosen.size;
    }),
  );
}
