import type { Chain, DurableRecord, LogFormat } from "@touchmark/consensus";
import { bytesToHex, bytesToKey, type Digest, isRejection, toDigest } from "@touchmark/core";
import { NodeError } from "../../runtime/errors.ts";
import { levelCodes, nodeErrorOf } from "../level-calls.ts";
import type { Database } from "../open-level.ts";
import { type ContentsSum, KeptContents } from "./kept-contents.ts";
import { Chunks } from "./pieces.ts";
import {
  CHUNKS,
  CONTENTS,
  type CommitEntry,
  chunkKey,
  commitKey,
  commitsBetween,
  HEAD_KEY,
  type Head,
  type KeyRange,
  nameOfKey,
  numberOfCommit,
  sealHead,
  unseal,
  unsealCommit,
  unsealHead,
} from "./wal-format.ts";

export interface RecoveredLog {
  readonly records: readonly DurableRecord[];
  /** By `bytesToKey` of the txid. */
  readonly contents: ReadonlyMap<string, Uint8Array>;
}

/** What a start finds. */
export interface FoundLog {
  readonly head: Head;
  /** The first place of each commit from the head's on. */
  readonly places: readonly number[];
  readonly nextPlace: number;
  readonly chunks: Chunks;
  /** The first commit that is still there, though it doesn't count any more. */
  readonly oldestCommit: number;
  readonly recovered: RecoveredLog;
}

/** Entries that are read at once. */
const PAGE = 1_000;
const WRONG_CHECKSUM = "its checksum is wrong";

/**
 * N-31: reads all that there is, and takes nothing on trust. LevelDB cuts its own log where a crash tore it, which is
 * right, since nothing behind that was ever said to be durable. It also passes over a damaged piece in the middle
 * without a word: then a commit is missing, and the log is refused with the place.
 */
export class WalReader {
  private readonly db: Database;
  private readonly path: string;
  private readonly chain: Chain;

  constructor(db: Database, path: string, chain: Chain) {
    this.db = db;
    this.path = path;
    this.chain = chain;
  }

  async read(format: LogFormat): Promise<FoundLog> {
    try {
      return await this.readAll(format);
    } catch (error) {
      if (error instanceof NodeError || levelCodes(error).length === 0) throw error;
      throw nodeErrorOf(this.path, error);
    }
  }

  private async readAll(format: LogFormat): Promise<FoundLog> {
    const head = await this.readHead();
    const chunks = new Chunks();
    const places: number[] = [];
    let sum: ContentsSum = { count: 0, sum: 0 };
    let next = head.place;
    const entries = this.entriesFrom(head, (entry) => {
      places.push(entry.place);
      sum = entry.contents;
    });
    const tracked = function* (): Iterable<Uint8Array> {
      for (const { bytes, namesChunks, place } of entries) {
        if (namesChunks) chunks.name(place, format.chunksOf(bytes));
        next = place + 1;
        yield bytes;
      }
    };
    const records = format.decode(tracked(), (digest) => this.readChunk(digest));
    if (isRejection(records))
      throw this.damage(`place ${Math.max(head.place, next - 1)}`, records.toString());
    const behind = await this.keysOf(commitsBetween(head.commit + places.length), 1);
    if (behind.length > 0) throw this.damage(`place ${next}`, "a commit is missing");
    for (const key of await this.keysOf(CHUNKS)) chunks.found(toDigest(nameOfKey(key)));
    const [oldest] = await this.keysOf(commitsBetween(0, head.commit), 1);
    const contents = await this.readContents(sum);
    const oldestCommit = oldest === undefined ? head.commit : numberOfCommit(oldest);
    return { head, places, nextPlace: next, chunks, oldestCommit, recovered: { records, contents } };
  }

  private async readHead(): Promise<Head> {
    const { chainId } = this.chain;
    const sealed = this.db.getSync(HEAD_KEY);
    if (sealed === undefined) {
      const any = await this.keysOf({ gte: HEAD_KEY, lt: CONTENTS.lt }, 1);
      if (any.length > 0) throw this.damage("its head", "it is missing");
      const head = { chainId, commit: 0, place: 0 };
      await this.db.put(HEAD_KEY, sealHead(head), { sync: true });
      return head;
    }
    const head = unsealHead(sealed);
    if (head === undefined) throw this.damage("its head", WRONG_CHECKSUM);
    if (head.chainId === chainId) return head;
    throw new NodeError("LOG_OTHER_CHAIN", { at: this.path, what: `it is of ${head.chainId}` });
  }

  /** The records from the head's place on, each with its place. */
  private *entriesFrom(head: Head, onCommit: (entry: CommitEntry) => void) {
    let expected: number | undefined;
    for (let number = head.commit; ; number++) {
      const key = commitKey(number);
      const sealed = this.db.getSync(key);
      if (sealed === undefined) return;
      const entry = unsealCommit(key, sealed);
      const at = `place ${expected ?? head.place}`;
      if (entry === undefined) throw this.damage(at, "the checksum of its commit is wrong");
      const end = entry.place + entry.records.length;
      const isFirst = entry.place <= head.place && head.place <= end;
      if (expected === undefined ? !isFirst : entry.place !== expected)
        throw this.damage(at, `its commit begins at place ${entry.place}`);
      onCommit(entry);
      for (const [i, record] of entry.records.entries()) {
        const place = entry.place + i;
        if (place >= head.place) yield { ...record, place };
      }
      expected = end;
    }
  }

  private readChunk(digest: Digest): Uint8Array | undefined {
    const key = chunkKey(digest);
    const sealed = this.db.getSync(key);
    if (sealed === undefined) return undefined;
    const bytes = unseal(key, sealed);
    if (bytes === undefined) throw this.damage(`piece ${bytesToHex(digest)}`, WRONG_CHECKSUM);
    return bytes;
  }

  private async readContents(expected: ContentsSum): Promise<ReadonlyMap<string, Uint8Array>> {
    const contents = new Map<string, Uint8Array>();
    const iterator = this.db.iterator(CONTENTS);
    try {
      for (let page = await iterator.nextv(PAGE); page.length > 0; page = await iterator.nextv(PAGE)) {
        for (const [key, sealed] of page) {
          const txid = nameOfKey(key);
          const bytes = unseal(key, sealed);
          if (bytes === undefined) throw this.damage(`content ${bytesToHex(txid)}`, WRONG_CHECKSUM);
          contents.set(bytesToKey(txid), bytes);
        }
      }
    } finally {
      await iterator.close();
    }
    const { count, sum } = new KeptContents(contents.keys()).sum;
    if (count === expected.count && sum === expected.sum) return contents;
    throw this.damage("its contents", `there are ${count}, and there should be ${expected.count}`);
  }

  private async keysOf(range: KeyRange, limit = -1): Promise<readonly Uint8Array[]> {
    return await this.db.keys({ ...range, limit }).all();
  }

  private damage(where: string, what: string): NodeError {
    return new NodeError("LOG_DAMAGED", { at: `${this.path}, ${where}`, what });
  }
}
