import {
  binary,
  bytesToHex,
  type Digest,
  decode,
  Epoch,
  encode,
  integer,
  isRejection,
  list,
  must,
  Nanos,
  type Result,
  refine,
  reject,
  type Schema,
  tuple,
  txidSchema,
  type ValueOf,
  variant,
  withEncoded,
} from "@touchmark/core";
import {
  cut,
  EPOCH_ENDS_MAX,
  finalityCertificate,
  laneBatch,
  type Manifest,
  type Message,
  type MessageOf,
  manifest,
  message,
  prepareCertificate,
  setChange,
} from "../protocol/messages.ts";
import { PackedChunk } from "../protocol/packed-chunk.ts";
import type { Chain } from "../protocol/signing.ts";
import { chunkDigests, type Snapshot, snapshotOf } from "../protocol/snapshot.ts";
import type { SignedOnce, WalChunk, WalEntry, WalRecord } from "./records.ts";

/**
 * P-7: the encoding of WAL records. A "checkpoint" is a snapshot from which a replica can restart. Its data
 * is large and changes little, so it is split into "chunks", which are stored next to the WAL by digest. Its
 * record holds only the "manifest" (Y-1), which lists those digests. Earlier records that are still needed
 * are "retained": they are written again after the checkpoint record. The checkpoint record says how many
 * retained records follow it.
 */
/** Consensus never interprets a transaction's sender, so it only limits the length. */
const SENDER_BYTES_MAX = 64;
const TRANSACTION_BYTES_MAX = 16 * 1024 * 1024;
/** The maximum number of records that a checkpoint can retain. */
const RETAINED_MAX = 0xffff_ffff;

const SIGNED_ONCE: ReadonlySet<Message["kind"]> = new Set([
  "preprepare",
  "prepare",
  "commit",
  "final",
  "viewChange",
  "newView",
]);

function messageOfKind<M extends Message>(is: (it: Message) => it is M): Schema<M> {
  return refine(message, is);
}

const transaction = tuple({
  txid: txidSchema,
  sender: binary(1, SENDER_BYTES_MAX),
  validUntil: Nanos.schema,
  bytes: integer(0, TRANSACTION_BYTES_MAX),
});

const entryKinds = {
  body: [1, { transaction, arrived: Nanos.schema }],
  batch: [2, { batch: laneBatch }],
  evidence: [3, { evidence: messageOfKind((it): it is MessageOf<"evidence"> => it.kind === "evidence") }],
  cut: [4, { epoch: Epoch.schema, cut }],
  certificate: [5, { certificate: prepareCertificate }],
  finality: [6, { finality: finalityCertificate }],
  sent: [7, { message: messageOfKind((it): it is SignedOnce => SIGNED_ONCE.has(it.kind)) }],
  acceptedView: [8, { newView: messageOfKind((it): it is MessageOf<"newView"> => it.kind === "newView") }],
  custom: [10, { message: messageOfKind((it): it is MessageOf<"custom"> => it.kind === "custom") }],
  committed: [
    11,
    { certificate: messageOfKind((it): it is MessageOf<"committed"> => it.kind === "committed") },
  ],
} as const;
const storedRecord = variant({
  ...entryKinds,
  checkpoint: [
    9,
    {
      finality: finalityCertificate,
      manifest,
      ends: list(setChange, 0, EPOCH_ENDS_MAX),
      retained: integer(0, RETAINED_MAX),
    },
  ],
});
type StoredRecord = ValueOf<typeof storedRecord>;

export interface EncodedWalRecord {
  /** The record, followed by any that it retains. They must become durable atomically. */
  readonly records: readonly Uint8Array[];
  /** Chunks to store next to the WAL, unless they are already there. */
  readonly chunks: readonly WalChunk[];
}

export type WalErrorCode = "WAL_RECORD_INVALID" | "WAL_CHUNK_MISSING" | "WAL_CHUNK_INVALID";

/**
 * Converts WAL records to bytes and back. A checkpoint becomes a header followed by the records that it retains.
 * Its chunks are stored separately, and the header refers to them by digest.
 */
export class WalCodec {
  private readonly chain: Chain;

  constructor(chain: Chain) {
    this.chain = chain;
  }

  encode(record: WalRecord): EncodedWalRecord {
    if (record.kind !== "checkpoint") return { records: [encode(storedRecord, record)], chunks: [] };
    const { finality, epochEnds: ends, retained, chunks: entries } = record.checkpoint;
    const header: StoredRecord = {
      kind: "checkpoint",
      finality,
      manifest: record.checkpoint.manifest,
      ends,
      retained: retained.length,
    };
    const digests = chunkDigests(header.manifest);
    const chunks = entries.map((it, i) => ({
      digest: must(digests[i], "chunk digest"),
      bytes: () => it.bytes,
    }));
    return { records: [header, ...retained].map((it) => encode(storedRecord, it)), chunks };
  }

  /** Like `encode`, but allocates no copy. The bytes are valid only during the call of `use`. */
  withEncodedEntry(entry: WalEntry, use: (bytes: Uint8Array) => void): void {
    withEncoded(storedRecord, entry, use);
  }

  /** Decodes all records of a WAL, in order. */
  decode(
    entries: Iterable<Uint8Array>,
    chunkBytes: (digest: Digest) => Uint8Array | undefined,
  ): Result<readonly WalRecord[], WalErrorCode> {
    const records: WalRecord[] = [];
    let retained: WalEntry[] = [];
    let retainedLeft = 0;
    for (const bytes of entries) {
      const stored = decode(storedRecord, bytes);
      if (isRejection(stored)) return reject("WAL_RECORD_INVALID", { at: records.length, code: stored.code });
      if (stored.kind !== "checkpoint") {
        if (retainedLeft > 0) retained.push(stored);
        else records.push(stored);
        retainedLeft = Math.max(0, retainedLeft - 1);
        continue;
      }
      if (retainedLeft > 0) {
        return reject("WAL_RECORD_INVALID", { at: records.length, code: "CHECKPOINT_TRUNCATED" });
      }
      const snapshot = this.snapshotOf(stored.manifest, chunkBytes);
      if (isRejection(snapshot)) return snapshot;
      const { finality, ends } = stored;
      retained = [];
      retainedLeft = stored.retained;
      records.push({
        kind: "checkpoint",
        checkpoint: { ...snapshot, finality, epochEnds: ends, retained },
      });
    }
    return retainedLeft > 0
      ? reject("WAL_RECORD_INVALID", { at: records.length, code: "CHECKPOINT_TRUNCATED" })
      : records;
  }

  private snapshotOf(
    checkpointManifest: Manifest,
    chunkBytes: (digest: Digest) => Uint8Array | undefined,
  ): Result<Snapshot, WalErrorCode> {
    const chunks: PackedChunk[] = [];
    for (const digest of chunkDigests(checkpointManifest)) {
      const found = chunkBytes(digest);
      if (found === undefined) return reject("WAL_CHUNK_MISSING", { digest: bytesToHex(digest) });
      const chunk = PackedChunk.verify(this.chain, found, digest);
      if (chunk === undefined) return reject("WAL_CHUNK_INVALID", { digest: bytesToHex(digest) });
      chunks.push(chunk);
    }
    return snapshotOf(this.chain, checkpointManifest, chunks);
  }
}
