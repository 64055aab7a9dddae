import {
  DIGEST_BYTES,
  type Digest,
  decode,
  decodeFirst,
  encode,
  equalBytes,
  isRejection,
  must,
  Nanos,
  type Txid,
  Writer,
} from "@touchmark/core";
import { type Chunk, chunk as chunkSchema } from "./messages.ts";
import { type Chain, encodedChunkDigest } from "./signing.ts";

/** An entry is a list header, the txid's header, the txid and the time. */
const TXID_OFFSET = 3;
const TIME_OFFSET = TXID_OFFSET + DIGEST_BYTES;
/** Every time later than 5 seconds after 1970 takes 9 bytes, so entries almost always have this size. */
const ENTRY_BYTES_MAX = TIME_OFFSET + 9;
/** W-3: a list header takes 1 byte below this length, and otherwise 3. */
const SHORT_LIST_LENGTH = 16;
/** W-2: an integer's first byte is its value below 0x80, or one of four markers that start here. */
const FIRST_INTEGER_MARKER = 0xcc;

const digests = new WeakMap<PackedChunk, { readonly chain: Chain; readonly digest: Digest }>();

/**
 * Y-1: an immutable list of (txid, time) entries, held in its wire encoding. It costs 44 bytes per entry
 * outside the JavaScript heap, and is hashed and stored without being encoded again.
 */
export class PackedChunk {
  readonly bytes: Uint8Array;
  readonly length: number;

  private constructor(bytes: Uint8Array, length: number) {
    this.bytes = bytes;
    this.length = length;
  }

  static of(entries: Chunk): PackedChunk {
    return new PackedChunk(encode(chunkSchema, entries), entries.length);
  }

  /** Returns undefined unless `bytes` encode a chunk with this digest. */
  static verify(chain: Chain, bytes: Uint8Array, digest: Digest): PackedChunk | undefined {
    if (!equalBytes(encodedChunkDigest(chain, bytes), digest)) return undefined;
    const length = decodeFirst({ read: (reader) => reader.listLength() }, bytes);
    if (isRejection(length)) return undefined;
    const chunk = new PackedChunk(new Uint8Array(bytes), length);
    digests.set(chunk, { chain, digest });
    return chunk;
  }

  concat(other: PackedChunk): PackedChunk {
    const length = this.length + other.length;
    const header = new Writer();
    header.listLength(length);
    const first = this.bytes.subarray(this.start);
    const second = other.bytes.subarray(other.start);
    const bytes = new Uint8Array(header.offset + first.length + second.length);
    bytes.set(header.finish());
    bytes.set(first, bytes.length - second.length - first.length);
    bytes.set(second, bytes.length - second.length);
    return new PackedChunk(bytes, length);
  }

  get isHashed(): boolean {
    return digests.has(this);
  }

  digest(chain: Chain): Digest {
    const known = digests.get(this);
    if (known?.chain === chain) return known.digest;
    const digest = encodedChunkDigest(chain, this.bytes);
    digests.set(this, { chain, digest });
    return digest;
  }

  entries(): Chunk {
    const entries = decode(chunkSchema, this.bytes);
    return must(isRejection(entries) ? undefined : entries, "entries of a packed chunk");
  }

  /** The position in `bytes` of an entry's txid. */
  txidOffset(index: number): number {
    const { bytes, start } = this;
    if (bytes.length === start + this.length * ENTRY_BYTES_MAX) {
      return start + index * ENTRY_BYTES_MAX + TXID_OFFSET;
    }
    let at = start;
    for (let i = 0; i < index; i++) at += TIME_OFFSET + integerBytes(bytes[at + TIME_OFFSET] ?? 0);
    return at + TXID_OFFSET;
  }

  hasTxidAt(index: number, txid: Txid): boolean {
    const at = this.txidOffset(index);
    for (let i = 0; i < DIGEST_BYTES; i++) if (this.bytes[at + i] !== txid[i]) return false;
    return true;
  }

  timeAt(index: number): Nanos {
    const { bytes } = this;
    const at = this.txidOffset(index) + DIGEST_BYTES;
    const size = integerBytes(bytes[at] ?? 0);
    if (size === 1) return Nanos.of(BigInt(bytes[at] ?? 0));
    let time = 0n;
    for (let i = 1; i < size; i++) time = BigInt.asUintN(64, (time << 8n) | BigInt(bytes[at + i] ?? 0));
    return Nanos.of(time);
  }

  private get start(): number {
    return this.length < SHORT_LIST_LENGTH ? 1 : 3;
  }
}

function integerBytes(marker: number): number {
  return marker < FIRST_INTEGER_MARKER ? 1 : 1 + (1 << (marker - FIRST_INTEGER_MARKER));
}
