/**
 * N-47: an external merge sort for the entries of a snapshot, which arrive in key hash order. LevelDB would rewrite
 * such entries many times in compactions, and more often in a larger state. It writes sorted entries only once.
 *
 * Each flush writes the entries since the previous one as a sorted "run". A run is a linked list of pages. The entries
 * stay packed throughout, because an object for each would make sorting several times slower.
 */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { encode, integer, list, must } from "@touchmark/core";
import { IMPORT_RUNS_KEY, type Write } from "@touchmark/engine";
import { NodeError } from "../runtime/errors.ts";
import { decodeTrusted } from "../runtime/worker-rpc.ts";
import type { PreparedFlush, ReferencedFiles } from "./buffered-store.ts";
import { localDisk } from "./disk.ts";
import { firstIndex } from "./level-files/search.ts";
import { comparePackedKeys, pack, packedEnd } from "./level-protocol.ts";
import type { LevelStore } from "./level-store.ts";
import { PageFiles } from "./page-files.ts";

/** The merge keeps one page of each run in memory. */
const PAGE_BYTES = 16 * 1024;
/** A page starts with the address of the next page and the length of its entries, as two doubles. */
const PAGE_HEADER_BYTES = 16;
const NO_PAGE = 0;
/** The size of one write to the database. */
const BATCH_BYTES = 1024 * 1024;
/** Enough for terabytes of entries. */
const RUNS_MAX = 1_000_000;

/** The address of the first page of each run. */
const runAddresses = list(integer(0, Number.MAX_SAFE_INTEGER), 0, RUNS_MAX);

/** The position of the merge in one run. */
interface Cursor {
  readonly entries: DataView;
  at: number;
  readonly nextPage: number;
}

function dataViewOf({ buffer, byteOffset, byteLength }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, byteLength);
}

/** Joins packed entries into groups, each of which ends as soon as it has this many bytes. */
function* groupsOf(entries: Iterable<Pick<Cursor, "entries" | "at">>, bytes: number): Generator<Uint8Array> {
  let group: Uint8Array[] = [];
  let size = 0;
  for (const { entries: view, at } of entries) {
    const length = packedEnd(view, at) - at;
    group.push(new Uint8Array(view.buffer, view.byteOffset + at, length));
    size += length;
    if (size < bytes) continue;

    yield Buffer.concat(group);
    group = [];
    size = 0;
  }
  if (size > 0) yield Buffer.concat(group);
}

function* inKeyOrder(entries: DataView): Generator<Pick<Cursor, "entries" | "at">> {
  const starts: number[] = [];
  for (let at = 0; at < entries.byteLength; at = packedEnd(entries, at)) starts.push(at);
  for (const at of starts.sort((a, b) => comparePackedKeys(entries, a, entries, b))) yield { entries, at };
}

export class EntrySorter implements ReferencedFiles {
  /** The size of the entries that the next flush writes. */
  pendingBytes = 0;
  /** Whether the merge has found a damaged page. Its entries exist nowhere else. */
  isDamaged = false;
  private readonly pending: Uint8Array[] = [];
  private readonly database: LevelStore;
  private readonly directory: string;
  private readonly pages: PageFiles;
  private readonly runs: number[];
  private batches: Iterator<Uint8Array> | undefined;

  /** Continues with the runs of the database's last flush. */
  constructor(database: LevelStore) {
    this.database = database;
    this.directory = join(database.path, "runs");
    this.pages = new PageFiles(this.directory, { disk: localDisk, sync: true });
    const stored = database.get(IMPORT_RUNS_KEY);
    this.runs = stored === undefined ? [] : [...decodeTrusted(runAddresses, stored)];
  }

  /** Whether the database has every entry. */
  get isEmpty(): boolean {
    return this.pendingBytes === 0 && this.runs.length === 0;
  }

  /** A key can be added twice, but only with the same value. */
  add(entries: readonly Write[]): void {
    if (entries.length === 0) return;
    const packed = pack(entries, true);
    this.pending.push(packed);
    this.pendingBytes += packed.length;
  }

  prepareFlush(): PreparedFlush {
    if (this.pendingBytes === 0) return { paths: [], writes: [] };
    const groups = [...groupsOf(inKeyOrder(dataViewOf(Buffer.concat(this.pending.splice(0)))), PAGE_BYTES)];
    this.pendingBytes = 0;
    this.runs.push(groups.reduceRight((nextPage, group) => this.writePage(group, nextPage), NO_PAGE));
    const writes = [{ key: IMPORT_RUNS_KEY, value: encode(runAddresses, this.runs) }];
    return { paths: this.pages.takeUnsynced(), writes };
  }

  completeFlush(): void {
    // No run is replaced, so there is nothing to release.
  }

  /**
   * Moves the next entries of the runs to the database. Call it after the last flush, until `isEmpty`. The runs
   * stay until every entry is durable, so the merge can start again after a crash.
   */
  mergeBatch(): void {
    this.batches ??= groupsOf(this.merge(), BATCH_BYTES);
    const batch = this.batches.next();
    if (batch.done === true) {
      this.database.write([{ key: IMPORT_RUNS_KEY, value: undefined }]);
      this.runs.length = 0;
    } else {
      this.database.startPackedWrite(batch.value, []);
    }
  }

  async close(): Promise<void> {
    await this.pages.close();
    if (this.isEmpty) rmSync(this.directory, { recursive: true, force: true });
  }

  /** Yields each entry of the runs in key order. The cursor is valid until the next one. */
  private *merge(): Generator<Cursor> {
    /** In descending order of their next keys. */
    const cursors: Cursor[] = [];
    const insert = (cursor: Cursor): void => {
      const index = firstIndex(cursors.length, (i) => {
        const { entries, at } = must(cursors[i], "a cursor");
        return comparePackedKeys(entries, at, cursor.entries, cursor.at) < 0;
      });
      cursors.splice(index, 0, cursor);
    };
    for (const address of this.runs) insert(this.readPage(address));
    for (let cursor = cursors.pop(); cursor !== undefined; cursor = cursors.pop()) {
      yield cursor;
      cursor.at = packedEnd(cursor.entries, cursor.at);
      if (cursor.at < cursor.entries.byteLength) insert(cursor);
      else if (cursor.nextPage !== NO_PAGE) insert(this.readPage(cursor.nextPage));
    }
  }

  private writePage(entries: Uint8Array, nextPage: number): number {
    const words = new Uint32Array(
      Math.ceil((PAGE_HEADER_BYTES + entries.length) / Uint32Array.BYTES_PER_ELEMENT),
    );
    new Float64Array(words.buffer, 0, 2).set([nextPage, entries.length]);
    new Uint8Array(words.buffer).set(entries, PAGE_HEADER_BYTES);
    return this.pages.append(words);
  }

  private readPage(address: number): Cursor {
    const page = this.pages.read(address)?.slice().buffer;
    if (page === undefined) {
      this.isDamaged = true;
      throw new NodeError("IMPORT_DAMAGED", { at: this.directory });
    }
    const [nextPage = NO_PAGE, length] = new Float64Array(page, 0, 2);
    return { entries: new DataView(page, PAGE_HEADER_BYTES, length), at: 0, nextPage };
  }
}
