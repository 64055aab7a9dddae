import { resolve } from "node:path";
import { assert, concatBytes, must, utf8ToBytes } from "@touchmark/core";
import type { FixedReader, SnapshotStore, StoredEntry, Write } from "@touchmark/state";
import { NodeError } from "../runtime/errors.ts";
import { LeafCache } from "./leaf-cache.ts";
import { LevelCalls, nodeErrorOf } from "./level-calls.ts";
import { type Database, openLevel } from "./open-level.ts";
import { pack, unpack } from "./packing.ts";

export interface LevelStoreOptions {
  /** A folder for this store alone. It is made where it isn't there. */
  readonly path: string;
  /** False leaves a write with the operating system: it outlives the process, but not the machine. */
  readonly sync?: boolean;
  /** What LevelDB keeps of its blocks in memory. */
  readonly cacheBytes?: number;
  /** Whether leaves that were read stay in memory: for whoever executes blocks. */
  readonly keepsLeaves?: boolean;
  /**
   * Whether a write returns before it is done; whoever reads what isn't in memory waits for it, and the next call says if
   * it failed. For whoever begins anew after that.
   */
  readonly writesBehind?: boolean;
}

const CACHE_BYTES_DEFAULT = 8 * 1024 * 1024;
/** The leaves that payments among 300,000 accounts need. */
const LEAF_CACHE_BYTES = 128 * 1024 * 1024;
const NUMBER_BYTES = 2;
const NUMBER_MAX = 0xffff;

const FORMAT = utf8ToBytes("touchmark store 1");

/**
 * For a thread that has others open a store: it opens it before them and closes it after them. What LevelDB keeps of its
 * blocks in memory is the first opener's and goes with it; whoever reads on then brings the whole process down.
 */
export function openBeforeOthers(path: string): Promise<Database> {
  return openLevel({ path, format: FORMAT, cacheBytes: CACHE_BYTES_DEFAULT, multithreading: true });
}

/** LevelDB refuses another process; within this one, threads share what they open, so it is refused here. */
const openPaths = new Set<string>();

/** What the engine asks for again and again: not what is kept beside the leaves (L-23), nor what blocks were (N-40). */
function isLeaf(key: Uint8Array): boolean {
  const [high = 0, low = 0] = key;
  return high < 0x80 && (high > 0 || low > 0);
}

/** Before every key of a keyspace. */
function firstKeyOf(number: number): Uint8Array {
  assert(Number.isInteger(number) && number > 0 && number <= NUMBER_MAX, "a keyspace's number is a u16");
  return Uint8Array.of(number >> 8, number & 255);
}

/**
 * L-1: the store on a disk. Values are read in this thread; what LevelDB's library does not do at once (writes and
 * lists) another thread does while this one waits.
 *
 * LevelDB passes over a damaged piece of its log without a word, and goes on behind it. So a chain's state is opened
 * with `openState`, which holds the root of its leaves against that of the last block.
 */
export class LevelStore implements SnapshotStore {
  readonly path: string;
  private readonly db: Database;
  private readonly calls: LevelCalls;
  private readonly leaves: LeafCache | undefined;
  private readonly writesBehind: boolean;
  private isOpen = true;
  private writes = 0;

  private constructor(options: LevelStoreOptions, db: Database, calls: LevelCalls) {
    const { path, keepsLeaves = false, writesBehind = false } = options;
    this.leaves = keepsLeaves ? new LeafCache(LEAF_CACHE_BYTES) : undefined;
    this.writesBehind = writesBehind;
    this.path = path;
    this.db = db;
    this.calls = calls;
  }

  static async open(options: LevelStoreOptions): Promise<LevelStore> {
    const { sync = true, cacheBytes = CACHE_BYTES_DEFAULT } = options;
    const path = resolve(options.path);
    if (openPaths.has(path)) throw new NodeError("STORE_LOCKED", { at: path });
    openPaths.add(path);
    try {
      const db = await openLevel({ path, format: FORMAT, cacheBytes, multithreading: true });
      try {
        return new LevelStore({ ...options, path }, db, await LevelCalls.start({ path, sync }));
      } catch (error) {
        await db.close();
        throw error;
      }
    } catch (error) {
      openPaths.delete(path);
      throw error;
    }
  }

  get(key: Uint8Array): Uint8Array | undefined {
    this.checkUsable();
    const leaves = isLeaf(key) ? this.leaves : undefined;
    const kept = leaves?.get(key);
    if (kept !== undefined) return kept;
    const found = this.read(key);
    if (found === undefined) return undefined;
    leaves?.add(key, found);
    // The library gives a Buffer, whose `slice` shares memory where that of a Uint8Array copies.
    return new Uint8Array(found.buffer, found.byteOffset, found.byteLength);
  }

  /** It reads on as it is asked on, so nothing may be written before it ends. */
  *entries(number: number, from: Uint8Array = firstKeyOf(number)): Iterable<StoredEntry> {
    const { writes } = this;
    for (const entry of this.list(number, from)) {
      assert(this.writes === writes, "a list is read to its end before the next write");
      yield entry;
    }
  }

  /** What is there now, to be read whatever is written. LevelDB keeps what it overwrites until it is released. */
  fix(): FixedReader {
    this.checkUsable();
    const reply = this.calls.call({ kind: "fix" });
    assert(reply.kind === "fixed", "what is fixed has a number");
    const { fixed } = reply;
    return {
      get: (key) => this.page(key, concatBytes(key, Uint8Array.of(0)), fixed).entries[0]?.value,
      entries: (number) => this.list(number, firstKeyOf(number), fixed),
      release: () => {
        if (this.isOpen) this.calls.call({ kind: "release", fixed });
      },
    };
  }

  private *list(number: number, first: Uint8Array, fixed?: number): Iterable<StoredEntry> {
    const before = number === NUMBER_MAX ? undefined : firstKeyOf(number + 1);
    for (let from: Uint8Array | undefined = first; from !== undefined; ) {
      const { entries, next }: ReturnType<LevelStore["page"]> = this.page(from, before, fixed);
      yield* entries;
      from = next;
    }
  }

  private page(from: Uint8Array, before: Uint8Array | undefined, fixed: number | undefined) {
    this.checkUsable();
    const reply = this.calls.call({ kind: "page", from, before, fixed });
    assert(reply.kind === "page", "a page is answered with a page");
    // Copies: who keeps one entry doesn't keep its whole page.
    const entries = unpack(reply.packed).map(({ key, value }) => {
      return { key: new Uint8Array(key), value: new Uint8Array(must(value, "a value")) };
    });
    return { entries, next: reply.next };
  }

  /** All of it or none. Where it throws, the store takes nothing more until it is opened again. */
  write(batch: readonly Write[]): void {
    this.checkUsable();
    for (const { key } of batch)
      assert(key.length > NUMBER_BYTES, "a store's key has a keyspace's number and a key");
    this.writes++;
    const request = { kind: "write", packed: pack(batch) } as const;
    if (this.writesBehind) this.calls.begin(request);
    else this.calls.call(request);
    if (this.leaves !== undefined)
      for (const { key, value } of batch) if (isLeaf(key)) this.leaves.change(key, value);
  }

  /** Gives back the room of what was deleted or overwritten there; reads and writes go on meanwhile. */
  async compact(from: Uint8Array, before: Uint8Array): Promise<void> {
    this.checkUsable();
    this.calls.settle();
    try {
      await this.db.compactRange(from, before);
    } catch (error) {
      throw nodeErrorOf(this.path, error);
    }
  }

  async close(): Promise<void> {
    if (!this.isOpen) return;
    this.isOpen = false;
    try {
      await this.calls.close();
    } finally {
      await this.db.close();
      openPaths.delete(this.path);
    }
  }

  private read(key: Uint8Array): Uint8Array | undefined {
    this.calls.settle();
    try {
      return this.db.getSync(key);
    } catch (error) {
      throw nodeErrorOf(this.path, error);
    }
  }

  private checkUsable(): void {
    assert(this.isOpen, "a store is used while it is open");
    this.calls.checkFailure();
  }
}
