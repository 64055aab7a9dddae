/**
 * N-31: reads and checks the whole WAL, without changing it. The last complete commit says where the WAL
 * starts, and whether it continues in another segment, so a missing segment is detected at either end (N-383).
 */
import { type Chain, WalCodec, type WalRecord } from "@touchmark/consensus";
import { bytesToKey, DIGEST_BYTES, isRejection } from "@touchmark/core";
import { NodeError } from "../../runtime/errors.ts";
import type { Disk } from "../disk.ts";
import { ChunkFiles } from "./chunk-files.ts";
import { readSegment, type Segment, type WalLocation } from "./segment-reader.ts";
import { corruptionAt, type Head, walFileNumbers, walFilePath } from "./wal-format.ts";

export interface RecoveredWal {
  readonly records: readonly WalRecord[];
  /** Keyed by `bytesToKey(txid)`. Includes bodies that were released after the WAL's first checkpoint. */
  readonly bodies: Map<string, Uint8Array>;
}

/** The segment and offset at which the next commit belongs. */
type Tail = Omit<Segment, "commits">;

/** Everything that `Wal` needs to continue after recovery. */
export interface RecoveryResult {
  readonly head: Head;
  /** The first record position of each segment, from the head's to the tail's. */
  readonly starts: readonly Head[];
  readonly tail: Tail;
  readonly nextPosition: number;
  readonly chunks: ChunkFiles;
  readonly recovered: RecoveredWal;
}

export const FIRST_SEGMENT = 1;

/** Whether the directory has no WAL yet. Throws if it holds anything else. */
export function isWalMissing(disk: Disk, path: string): boolean {
  const names = disk.list(path);
  if (walFileNumbers(names, "segment").length > 0) return false;
  if (walFileNumbers(names, "chunks").length > 0) {
    throw new NodeError("WAL_CORRUPT", { at: path, detail: "all segments are missing" });
  }
  if (names.every((it) => it === "new.segment")) return true;
  throw new NodeError("STORE_FORMAT_UNKNOWN", { at: path });
}

export class WalRecovery {
  private readonly location: WalLocation;
  private readonly chain: Chain;
  private readonly numbers: readonly number[];
  private readonly records: Uint8Array[] = [];
  private readonly bodies = new Map<string, Uint8Array>();
  private readonly inlineChunks = new Map<string, Uint8Array>();
  private readonly starts: Head[] = [];
  private nextPosition: number | undefined;

  constructor(disk: Disk, path: string, chain: Chain) {
    this.location = { disk, path, chainId: chain.chainId };
    this.chain = chain;
    this.numbers = walFileNumbers(disk.list(path), "segment");
  }

  read(): RecoveryResult {
    const { head, last } = this.findEnd();
    for (let number = head.segment; number < last.number; number++) {
      const segment = this.segment(number);
      if (!isFinished(segment)) {
        throw corruptionAt(segment.file, segment.end, "the segment is incomplete, but later commits exist");
      }
      this.collect(segment, head);
    }
    this.collect(last, head);
    const { commits: _, ...tail } = last;
    const chunks = new ChunkFiles(this.location.disk, this.location.path);
    const recovered = { records: this.decode(chunks, head), bodies: this.bodies };
    return { head, starts: this.starts, tail, nextPosition: this.nextPosition ?? 0, chunks, recovered };
  }

  /** Searches backwards, because a crash can leave any subset of the obsolete segments. */
  private findEnd(): { readonly head: Head; readonly last: Segment } {
    const later: Segment[] = [];
    let found: Segment | undefined;
    for (let number = this.numbers.at(-1) ?? 0; found === undefined; number--) {
      const segment = this.segment(number);
      if (segment.commits.length > 0 || number === FIRST_SEGMENT) found = segment;
      else later.push(segment);
    }
    const last = isFinished(found) ? (later.pop() ?? this.segment(found.number + 1)) : found;
    if (later.some((it) => it.tornBytes > 0)) {
      throw corruptionAt(last.file, last.end, "the segment is incomplete, but a later one has data");
    }
    return { head: found.commits.at(-1)?.head ?? { segment: FIRST_SEGMENT, position: 0 }, last };
  }

  private segment(number: number): Segment {
    if (this.numbers.includes(number)) return readSegment(this.location, number);
    const at = walFilePath(this.location.path, "segment", number);
    throw new NodeError("WAL_CORRUPT", { at, detail: "the segment is missing" });
  }

  private collect({ number, file, commits }: Segment, head: Head): void {
    this.starts.push({ segment: number, position: commits[0]?.position ?? this.nextPosition ?? 0 });
    for (const { position, records, bodies, chunks } of commits) {
      const expected = this.nextPosition ?? Math.min(position, head.position);
      if (position !== expected) {
        const detail = `a commit starts at record ${position}, expected ${expected}`;
        throw new NodeError("WAL_CORRUPT", { at: file, detail });
      }
      this.nextPosition = position + records.length;
      if (position < head.position && this.nextPosition <= head.position) continue;
      for (const record of records.slice(Math.max(0, head.position - position))) this.records.push(record);
      // A copy, so that one pending body does not keep its whole commit in memory.
      for (const body of bodies) this.bodies.set(bytesToKey(this.chain.hasher.sha256(body)), body.slice());
      for (const chunk of chunks) {
        this.inlineChunks.set(bytesToKey(chunk.subarray(0, DIGEST_BYTES)), chunk.slice(DIGEST_BYTES));
      }
    }
  }

  private decode(files: ChunkFiles, head: Head): readonly WalRecord[] {
    const chunks = files.load();
    let position = head.position - 1;
    const counted = function* (all: readonly Uint8Array[]) {
      for (const bytes of all) {
        position++;
        yield bytes;
      }
    };
    // The codec asks for a checkpoint's chunks before it reads the next record.
    const records = new WalCodec(this.chain).decode(counted(this.records), (digest) =>
      (files.retain(digest, position) ? chunks : this.inlineChunks).get(bytesToKey(digest)),
    );
    if (!isRejection(records)) return records;
    const at = `${this.location.path}, record ${position}`;
    throw new NodeError("WAL_CORRUPT", { at, detail: records.toString() });
  }
}

function isFinished({ commits }: Segment): boolean {
  return commits.at(-1)?.endsSegment === true;
}
