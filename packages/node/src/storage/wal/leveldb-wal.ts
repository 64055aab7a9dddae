/**
 * N-386: reads the LevelDB WAL of earlier releases, for conversion. The first byte of a key is its kind, and
 * each value starts with a CRC-32 over key and value.
 */
import { crc32 } from "node:zlib";
import { type Chain, WalCodec, type WalRecord } from "@touchmark/consensus";
import { bytesToHex, concatBytes, isRejection, u64ToBytes } from "@touchmark/core";
import { ClassicLevel } from "classic-level";
import { NodeError } from "../../runtime/errors.ts";
import { toStoreError } from "../level-protocol.ts";
import { readUint32 } from "../record-frame.ts";

const [HEAD, COMMIT, CHUNK, BODY] = [1, 2, 3, 4];
const CHECKSUM_BYTES = 4;
/** The head is a commit number, a position and the chain id. */
const [HEAD_POSITION_AT, CHAIN_ID_AT] = [8, 16];
/** A commit is its first position, the count and XOR of all stored txids, and its records. */
const [BODY_COUNT_AT, BODY_XOR_AT, RECORDS_AT] = [8, 12, 16];
/** A flag byte and a length. */
const RECORD_HEADER_BYTES = 5;

export interface LevelDbWal {
  readonly records: readonly WalRecord[];
  readonly bodies: readonly Uint8Array[];
}

function readUint64(bytes: Uint8Array, at: number): number {
  return readUint32(bytes, at) * 2 ** 32 + readUint32(bytes, at + 4);
}

class LevelDbWalReader {
  private readonly db: ClassicLevel<Uint8Array, Uint8Array>;
  private readonly chain: Chain;
  private lastCommit: Uint8Array = new Uint8Array(RECORDS_AT);

  constructor(db: ClassicLevel<Uint8Array, Uint8Array>, chain: Chain) {
    this.db = db;
    this.chain = chain;
  }

  async read(): Promise<LevelDbWal> {
    const head = this.get(Uint8Array.of(HEAD));
    if (head === undefined) throw this.corruption("the head is missing");
    const chainId = new TextDecoder().decode(head.subarray(CHAIN_ID_AT));
    if (chainId !== this.chain.chainId) {
      const detail = `it belongs to chain ${chainId}, expected ${this.chain.chainId}`;
      throw new NodeError("WAL_CHAIN_MISMATCH", { at: this.db.location, detail });
    }
    const entries = await this.readCommits(readUint64(head, 0), readUint64(head, HEAD_POSITION_AT));
    const chunkOf = (digest: Uint8Array) => this.get(concatBytes(Uint8Array.of(CHUNK), digest));
    const records = new WalCodec(this.chain).decode(entries, chunkOf);
    if (isRejection(records)) throw this.corruption(records.toString());
    return { records, bodies: await this.readBodies() };
  }

  private async readCommits(first: number, start: number): Promise<readonly Uint8Array[]> {
    const records: Uint8Array[] = [];
    const range = {
      gte: concatBytes(Uint8Array.of(COMMIT), u64ToBytes(BigInt(first))),
      lt: Uint8Array.of(CHUNK),
    };
    let [number, position] = [first, start];
    for await (const [key, stored] of this.db.iterator(range)) {
      const commit = this.checked(key, stored);
      const found = readUint64(commit, 0);
      if (readUint64(key, 1) !== number || (number === first ? found > start : found !== position))
        throw this.corruption(`commit ${number} is missing`);
      position = found;
      for (let at = RECORDS_AT; at < commit.length; position++) {
        const end = at + RECORD_HEADER_BYTES + readUint32(commit, at + 1);
        if (position >= start) records.push(commit.subarray(at + RECORD_HEADER_BYTES, end));
        at = end;
      }
      this.lastCommit = commit;
      number++;
    }
    return records;
  }

  private async readBodies(): Promise<readonly Uint8Array[]> {
    const entries = await this.db.iterator({ gte: Uint8Array.of(BODY), lt: Uint8Array.of(BODY + 1) }).all();
    const xor = entries.reduce((all, [key]) => all ^ readUint32(key, 1), 0) >>> 0;
    const count = readUint32(this.lastCommit, BODY_COUNT_AT);
    if (entries.length !== count || xor !== readUint32(this.lastCommit, BODY_XOR_AT))
      throw this.corruption(`found ${entries.length} transaction bodies, expected ${count}`);
    return entries.map(([key, stored]) => this.checked(key, stored));
  }

  private get(key: Uint8Array): Uint8Array | undefined {
    const stored = this.db.getSync(key);
    return stored && this.checked(key, stored);
  }

  private checked(key: Uint8Array, stored: Uint8Array): Uint8Array {
    const value = Uint8Array.from(stored.subarray(CHECKSUM_BYTES));
    if (crc32(value, crc32(key)) === readUint32(stored, 0)) return value;
    throw this.corruption(`checksum mismatch at key ${bytesToHex(key)}`);
  }

  private corruption(detail: string): NodeError {
    return new NodeError("WAL_CORRUPT", { at: this.db.location, detail });
  }
}

/** LevelDB's lock makes this fail while a node has the WAL open. */
export async function readLevelDbWal(path: string, chain: Chain): Promise<LevelDbWal> {
  const options = { keyEncoding: "view", valueEncoding: "view", createIfMissing: false } as const;
  const db = new ClassicLevel<Uint8Array, Uint8Array>(path, options);
  try {
    await db.open();
    return await new LevelDbWalReader(db, chain).read();
  } catch (error) {
    throw toStoreError(path, error);
  } finally {
    await db.close();
  }
}
