/**
 * N-31: Reads and checks the whole WAL at startup. The WAL is a series of numbered disk writes ("commits"),
 * and its "head" record says where it starts. LevelDB drops a last write that a crash left incomplete, which
 * is safe because it was never acknowledged. But LevelDB also silently skips damage in the middle. That
 * leaves a gap in the commits, which is reported as corruption.
 */
import type { Chain, WalCodec, WalRecord } from "@touchmark/consensus";
import { bytesToHex, bytesToKey, type Digest, isRejection, toDigest } from "@touchmark/core";
import { NodeError } from "../../runtime/errors.ts";
import { levelCodes, toStoreError } from "../level-client.ts";
import type { Database } from "../open-level.ts";
import {
  BODIES,
  type BodiesChecksum,
  CHUNKS,
  ChunkRefCounts,
  type CommitEntry,
  checkChecksum,
  chunkKey,
  commitKey,
  commitNumber,
  commitsBetween,
  decodeCommit,
  decodeHead,
  encodeHead,
  HEAD_KEY,
  type Head,
  type KeyRange,
  keySuffix,
  StoredBodies,
} from "./wal-format.ts";

export interface RecoveredWal {
  readonly records: readonly WalRecord[];
  /** Keyed by `bytesToKey(txid)`. */
  readonly bodies: ReadonlyMap<string, Uint8Array>;
}

/** Everything that `Wal` needs to continue after recovery. */
export interface RecoveryResult {
  readonly head: Head;
  /** The position of the first record of each commit, from the head on. */
  readonly positions: readonly number[];
  readonly nextPosition: number;
  readonly chunks: ChunkRefCounts;
  /** The oldest commit on disk. Those before the head are obsolete and not deleted yet. */
  readonly oldestCommit: number;
  readonly recovered: RecoveredWal;
}

const WRONG_CHECKSUM = "checksum mismatch";

export class WalRecovery {
  private readonly db: Database;
  private readonly path: string;
  private readonly chain: Chain;

  constructor(db: Database, path: string, chain: Chain) {
    this.db = db;
    this.path = path;
    this.chain = chain;
  }

  async read(format: WalCodec): Promise<RecoveryResult> {
    try {
      return await this.readAll(format);
    } catch (error) {
      if (error instanceof NodeError || levelCodes(error).length === 0) throw error;
      throw toStoreError(this.path, error);
    }
  }

  private async readAll(format: WalCodec): Promise<RecoveryResult> {
    const head = await this.readHead();
    const chunks = new ChunkRefCounts();
    const positions: number[] = [];
    let checksum: BodiesChecksum = { count: 0, xor: 0 };
    let next = head.position;
    const entries = this.entriesFrom(head, (entry) => {
      positions.push(entry.position);
      checksum = entry.bodies;
    });
    const tracked = function* (): Iterable<Uint8Array> {
      for (const { bytes, hasChunks, position } of entries) {
        if (hasChunks) chunks.retain(position, format.chunksOf(bytes));
        next = position + 1;
        yield bytes;
      }
    };
    const records = format.decode(tracked(), (digest) => this.readChunk(digest));
    if (isRejection(records))
      throw this.corruptionError(`position ${Math.max(head.position, next - 1)}`, records.toString());
    const laterCommits = await this.keysOf(commitsBetween(head.commit + positions.length), 1);
    if (laterCommits.length > 0) throw this.corruptionError(`position ${next}`, "a commit is missing");
    for (const key of await this.keysOf(CHUNKS)) chunks.registerStored(toDigest(keySuffix(key)));
    const [oldest] = await this.keysOf(commitsBetween(0, head.commit), 1);
    const bodies = await this.readBodies(checksum);
    const oldestCommit = oldest === undefined ? head.commit : commitNumber(oldest);
    return { head, positions, nextPosition: next, chunks, oldestCommit, recovered: { records, bodies } };
  }

  private async readHead(): Promise<Head> {
    const { chainId } = this.chain;
    const stored = this.db.getSync(HEAD_KEY);
    if (stored === undefined) {
      const keys = await this.keysOf({ gte: HEAD_KEY, lt: BODIES.lt }, 1);
      if (keys.length > 0) throw this.corruptionError("head", "the record is missing");
      const head = { chainId, commit: 0, position: 0 };
      await this.db.put(HEAD_KEY, encodeHead(head), { sync: true });
      return head;
    }
    const head = decodeHead(stored);
    if (head === undefined) throw this.corruptionError("head", WRONG_CHECKSUM);
    if (head.chainId === chainId) return head;
    throw new NodeError("WAL_CHAIN_MISMATCH", {
      at: this.path,
      detail: `it belongs to chain ${head.chainId}, expected ${chainId}`,
    });
  }

  /** Yields the records from the head on, with their positions. */
  private *entriesFrom(head: Head, onCommit: (entry: CommitEntry) => void) {
    let expected: number | undefined;
    for (let number = head.commit; ; number++) {
      const key = commitKey(number);
      const stored = this.db.getSync(key);
      if (stored === undefined) return;
      const entry = decodeCommit(key, stored);
      const at = `position ${expected ?? head.position}`;
      if (entry === undefined) throw this.corruptionError(at, "commit checksum mismatch");
      const end = entry.position + entry.records.length;
      const isFirst = entry.position <= head.position && head.position <= end;
      if (expected === undefined ? !isFirst : entry.position !== expected)
        throw this.corruptionError(at, `the commit starts at position ${entry.position}`);
      onCommit(entry);
      for (const [i, record] of entry.records.entries()) {
        const position = entry.position + i;
        if (position >= head.position) yield { ...record, position };
      }
      expected = end;
    }
  }

  private readChunk(digest: Digest): Uint8Array | undefined {
    const key = chunkKey(digest);
    const stored = this.db.getSync(key);
    if (stored === undefined) return undefined;
    const bytes = checkChecksum(key, stored);
    if (bytes === undefined) throw this.corruptionError(`chunk ${bytesToHex(digest)}`, WRONG_CHECKSUM);
    return bytes;
  }

  private async readBodies(expected: BodiesChecksum): Promise<ReadonlyMap<string, Uint8Array>> {
    const bodies = new Map<string, Uint8Array>();
    for await (const [key, stored] of this.db.iterator(BODIES)) {
      const txid = keySuffix(key);
      const bytes = checkChecksum(key, stored);
      if (bytes === undefined) throw this.corruptionError(`body ${bytesToHex(txid)}`, WRONG_CHECKSUM);
      bodies.set(bytesToKey(txid), bytes);
    }
    const { count, xor } = new StoredBodies(bodies.keys()).checksum;
    if (count === expected.count && xor === expected.xor) return bodies;
    throw this.corruptionError("transaction bodies", `found ${count}, expected ${expected.count}`);
  }

  private async keysOf(range: KeyRange, limit = -1): Promise<readonly Uint8Array[]> {
    return await this.db.keys({ ...range, limit }).all();
  }

  private corruptionError(location: string, detail: string): NodeError {
    return new NodeError("WAL_CORRUPT", { at: `${this.path}, ${location}`, detail });
  }
}
