import {
  binary,
  bytesToHex,
  type Digest,
  decode,
  Epoch,
  encode,
  equalBytes,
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
} from "@touchmark/core";
import {
  type Chunk,
  chunk,
  cut,
  finalityCertificate,
  laneBatch,
  type Manifest,
  type Message,
  type MessageOf,
  manifest,
  message,
  prepareCertificate,
  SET_CHANGES_MAX,
  setChange,
} from "./messages.ts";
import type { DurableRecord, LogRecord, SignedOnce, Snapshot } from "./recovery.ts";
import { type Chain, chunkDigest } from "./signing.ts";
import { chunkDigests, snapshotOf } from "./sync/snapshot.ts";

/**
 * P-7: what a log holds, as bytes. What a checkpoint remembers of the order is large, and mostly the same as in the
 * one before: its record has the manifest (Y-1), and the pieces are stored beside the log, each once, by its digest.
 * The records that it takes over stand behind it, and it says how many they are.
 */
/** Consensus never looks into a sender: a key, or whatever a fork names senders by. */
const SENDER_BYTES_MAX = 64;
const TRANSACTION_BYTES_MAX = 16 * 1024 * 1024;
/** Records that a checkpoint takes over: open heights, batches beyond the tips, contents that are in no block. */
const KEPT_MAX = 0xffff_ffff;

const SIGNED_ONCE: ReadonlySet<Message["kind"]> = new Set([
  "preprepare",
  "prepare",
  "commit",
  "final",
  "viewChange",
  "newView",
]);

function only<M extends Message>(is: (it: Message) => it is M): Schema<M> {
  return refine(message, is);
}

const transaction = tuple({
  txid: txidSchema,
  sender: binary(1, SENDER_BYTES_MAX),
  validUntil: Nanos.schema,
  bytes: integer(0, TRANSACTION_BYTES_MAX),
});

const logRecordKinds = {
  content: [1, { transaction, arrived: Nanos.schema }],
  batch: [2, { batch: laneBatch }],
  evidence: [3, { evidence: only((it): it is MessageOf<"evidence"> => it.kind === "evidence") }],
  cut: [4, { epoch: Epoch.schema, cut }],
  certificate: [5, { certificate: prepareCertificate }],
  finality: [6, { finality: finalityCertificate }],
  sent: [7, { message: only((it): it is SignedOnce => SIGNED_ONCE.has(it.kind)) }],
  acceptedView: [8, { newView: only((it): it is MessageOf<"newView"> => it.kind === "newView") }],
} as const;
const storedRecord = variant({
  ...logRecordKinds,
  checkpoint: [
    9,
    {
      finality: finalityCertificate,
      manifest,
      ends: list(setChange, 0, SET_CHANGES_MAX),
      kept: integer(0, KEPT_MAX),
    },
  ],
});
type StoredRecord = ValueOf<typeof storedRecord>;

export interface LoggedRecord {
  /** The record, and those that it takes over: they become durable together. */
  readonly records: readonly Uint8Array[];
  /** What has to be stored beside them, if it isn't yet. */
  readonly chunks: readonly LoggedChunk[];
}

export interface LoggedChunk {
  readonly digest: Digest;
  /** Made only where it is stored. */
  bytes(): Uint8Array;
}

export type LogCode = "LOG_RECORD" | "LOG_PIECE_MISSING" | "LOG_PIECE";

/** Turns records into bytes, and back. */
export class LogFormat {
  private readonly chain: Chain;

  constructor(chain: Chain) {
    this.chain = chain;
  }

  encode(record: DurableRecord): LoggedRecord {
    if (record.kind !== "checkpoint") return { records: [encode(storedRecord, record)], chunks: [] };
    const { finality, manifest: names, ends, kept, chunks: entries } = record.checkpoint;
    const header: StoredRecord = { kind: "checkpoint", finality, manifest: names, ends, kept: kept.length };
    const digests = chunkDigests(names);
    const chunks = entries.map((it, i) => ({
      digest: must(digests[i], "the digest of a piece"),
      bytes: () => encode(chunk, it),
    }));
    return { records: [header, ...kept].map((it) => encode(storedRecord, it)), chunks };
  }

  /** The digests of the pieces that this record names: they stay as long as it does. */
  chunksOf(bytes: Uint8Array): readonly Digest[] {
    const stored = decode(storedRecord, bytes);
    return isRejection(stored) || stored.kind !== "checkpoint" ? [] : chunkDigests(stored.manifest);
  }

  /** All records of a log, in their order. */
  decode(
    entries: Iterable<Uint8Array>,
    chunkBytes: (digest: Digest) => Uint8Array | undefined,
  ): Result<readonly DurableRecord[], LogCode> {
    const records: DurableRecord[] = [];
    let kept: LogRecord[] = [];
    let keptLeft = 0;
    for (const bytes of entries) {
      const stored = decode(storedRecord, bytes);
      if (isRejection(stored)) return reject("LOG_RECORD", { at: records.length, code: stored.code });
      if (stored.kind !== "checkpoint") {
        (keptLeft > 0 ? kept : records).push(stored);
        keptLeft = Math.max(0, keptLeft - 1);
        continue;
      }
      if (keptLeft > 0) return reject("LOG_RECORD", { at: records.length, code: "CHECKPOINT_CUT_OFF" });
      const snapshot = this.snapshotOf(stored.manifest, chunkBytes);
      if (isRejection(snapshot)) return snapshot;
      const { finality, ends } = stored;
      kept = [];
      keptLeft = stored.kept;
      records.push({ kind: "checkpoint", checkpoint: { ...snapshot, finality, ends, kept } });
    }
    return keptLeft > 0 ? reject("LOG_RECORD", { at: records.length, code: "CHECKPOINT_CUT_OFF" }) : records;
  }

  private snapshotOf(
    names: Manifest,
    chunkBytes: (digest: Digest) => Uint8Array | undefined,
  ): Result<Snapshot, LogCode> {
    const chunks: Chunk[] = [];
    for (const digest of chunkDigests(names)) {
      const found = chunkBytes(digest);
      if (found === undefined) return reject("LOG_PIECE_MISSING", { digest: bytesToHex(digest) });
      const decoded = decode(chunk, found);
      if (isRejection(decoded) || !equalBytes(chunkDigest(this.chain, decoded), digest)) {
        return reject("LOG_PIECE", { digest: bytesToHex(digest) });
      }
      chunks.push(decoded);
    }
    return snapshotOf(this.chain, names, chunks);
  }
}
