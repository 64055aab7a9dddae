/** Entry point of the database thread. Only `BlockingLevelClient` starts it. */
import { parentPort } from "node:worker_threads";
import { assert, concatBytes, equalBytes } from "@touchmark/core";
import type { Write } from "@touchmark/engine";
import { markLoaded } from "../runtime/child-loading.ts";
import { syncPath } from "../runtime/durable-file.ts";
import { countWork } from "../runtime/work-counters.ts";
import { isDamage } from "./damage-reports.ts";
import { needsDriveFlush } from "./disk.ts";
import { withChecksums } from "./level-checksum.ts";
import { attachLevel, type Database } from "./level-handle.ts";
import {
  type LevelReply,
  type LevelRequest,
  type LevelThreadData,
  levelCodes,
  type PageRequest,
  pack,
  unpack,
  type WriteRequest,
} from "./level-protocol.ts";
import { LevelReader } from "./level-reader.ts";
import { Scrubber } from "./scrubber.ts";
import { WriteBuffer } from "./write-buffer.ts";

const PAGE_ENTRIES = 4_096;
/** Stands for a missing upper bound in comparisons. */
const NO_END = new Uint8Array();

let scrubber: Scrubber | undefined;

/** classic-level's internal batch methods, which skip its encodings, hooks and events. */
interface RawBatch {
  _put(key: Uint8Array, value: Uint8Array): void;
  _del(key: Uint8Array): void;
}

function isRawBatch(batch: object): batch is RawBatch {
  return "_put" in batch && "_del" in batch;
}

/**
 * The public `put` allocates objects that double the cost of a write, so all but the first write bypass it.
 * The first one must use it, because the library skips a batch that it believes to be empty.
 * Both copy the key and the value at once.
 */
async function writeAll(db: Database, writes: Iterable<Write>, sync: boolean): Promise<void> {
  const batch = db.batch();
  assert(isRawBatch(batch), "a classic-level batch must have _put and _del");
  for (const { key, value } of writes) {
    if (batch.length === 0) {
      if (value === undefined) batch.del(key);
      else batch.put(key, value);
    } else if (value === undefined) batch._del(key);
    else batch._put(key, value);
  }
  if (sync) countWork("synced_write");
  await batch.write({ sync });
  // LevelDB 1.20 calls only the system's fsync.
  if (sync && needsDriveFlush()) syncPath(db.location);
}

function* writesOf({ buffered, packed }: WriteRequest): Iterable<Write> {
  if (buffered !== undefined) yield* withChecksums(WriteBuffer.writesOf(buffered));
  yield* unpack(packed);
}

interface Page {
  readonly packed: Uint8Array;
  /** The start of the next page, or undefined after the last one. */
  readonly next: Uint8Array | undefined;
}

/** Long iterations are read in pages. This is the request for the next page of the latest iteration. */
interface Continuation {
  readonly request: PageRequest;
  /** Prefetched from the third page on, because such an iteration usually continues to the end. */
  readonly page: Promise<Page> | undefined;
}
let continuation: Continuation | undefined;

async function readPage(reader: LevelReader, { from, before }: PageRequest): Promise<Page> {
  const found = await reader.range({
    gte: from,
    ...(before && { lt: before }),
    limit: PAGE_ENTRIES,
  });
  const packed = pack(found, false);
  const last = found.length < PAGE_ENTRIES ? undefined : found.at(-1)?.key;
  // The smallest key greater than `last`.
  return { packed, next: last && concatBytes(last, Uint8Array.of(0)) };
}

function readAhead(reader: LevelReader, request: PageRequest): Promise<Page> {
  const page = readPage(reader, request);
  // The page may never be requested. If it is, the failure is reported then.
  page.catch(() => undefined);
  return page;
}

function isSame(a: PageRequest, b: PageRequest): boolean {
  const ends = [a.before ?? NO_END, b.before ?? NO_END] as const;
  return equalBytes(a.from, b.from) && equalBytes(...ends);
}

async function handle(
  db: Database,
  reader: LevelReader,
  sync: boolean,
  request: LevelRequest,
): Promise<LevelReply> {
  const previous = continuation;
  // A write invalidates the prefetched page.
  continuation = undefined;
  switch (request.kind) {
    case "write": {
      for (const path of request.syncFirst ?? []) {
        countWork("synced_write");
        syncPath(path);
      }
      await writeAll(db, writesOf(request), sync);
      return { kind: "done" };
    }
    case "page": {
      const isContinued = previous !== undefined && isSame(previous.request, request);
      const { packed, next } = await ((isContinued ? previous.page : undefined) ?? readPage(reader, request));
      if (next !== undefined) {
        const nextRequest = { ...request, from: next };
        continuation = {
          request: nextRequest,
          page: isContinued ? readAhead(reader, nextRequest) : undefined,
        };
      }
      return { kind: "page", packed, next };
    }
    case "close":
      await previous?.page?.catch(() => undefined);
      await scrubber?.close();
      await db.close();
      return { kind: "done" };
  }
}

function failureOf(error: unknown): LevelReply {
  return { kind: "failed", error, codes: levelCodes(error) };
}

function pageFailureOf(error: unknown): LevelReply {
  return isDamage(error) ? { kind: "damaged", at: error.at, detail: error.detail } : failureOf(error);
}

/** Handles one request at a time, because the client blocks until the signal changes. */
async function serve({ path, sync, scrubs, port, signal }: LevelThreadData): Promise<void> {
  const db = await attachLevel(path);
  const reader = new LevelReader(db, path);
  scrubber = scrubs === true ? new Scrubber(path) : undefined;
  scrubber?.start();
  port.on("message", (request: LevelRequest) => {
    void handle(db, reader, sync, request)
      .catch((error) => (request.kind === "page" ? pageFailureOf(error) : failureOf(error)))
      .then((reply) => {
        port.postMessage(reply);
        Atomics.add(signal, 0, 1);
        Atomics.notify(signal, 0);
      });
  });
}

setImmediate(markLoaded);

// The next database arrives only after the previous one has closed.
parentPort?.on("message", (data: LevelThreadData) => {
  void serve(data)
    .then((): LevelReply => ({ kind: "done" }), failureOf)
    .then((opened) => parentPort?.postMessage(opened));
});
