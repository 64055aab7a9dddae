/**
 * Y-1: snapshots of the consensus state, from which a replica can start without replaying earlier blocks. A
 * snapshot's large lists are split into "chunks". Its "manifest" holds the other fields and the digest of
 * each chunk. "Remembered" transactions are recently ordered ones, kept for replay protection.
 */
import { type Digest, type Epoch, type Height, must, type Nanos } from "@touchmark/core";
import type { ValidatorKey } from "./committee.ts";
import {
  CHUNK_ENTRIES_MAX,
  type FinalityCertificate,
  type JoinersFrom,
  type LaneEnd,
  type Manifest,
  type Sighting,
} from "./messages.ts";
import { PackedChunk } from "./packed-chunk.ts";
import type { EpochSettings } from "./settings.ts";
import { type Chain, manifestDigest } from "./signing.ts";

/** Y-1: a lane's position and its sightings that are still waiting to be ordered, oldest first. */
export interface LaneState extends LaneEnd {
  readonly live: readonly Sighting[];
}

/** Y-1: the order engine's state after a height. With later cuts, it determines all later blocks. */
export interface OrderState {
  readonly epoch: Epoch;
  readonly height: Height;
  readonly digest: Digest;
  readonly blockHash: Digest;
  readonly horizon: Nanos;
  /** O-4: the time of the last transaction. */
  readonly lastTime: Nanos;
  readonly lanes: readonly LaneState[];
  /**
   * O-2: ordered transactions with their `validUntil`, in chain order. A chunk is listed while any of its
   * transactions could still be sighted again.
   */
  readonly remembered: readonly PackedChunk[];
}

/** Y-1: all consensus state that later heights depend on. */
export interface SnapshotData {
  readonly order: OrderState;
  /** The epoch's validators, and its last height as known at this point. */
  readonly validators: readonly ValidatorKey[];
  readonly epochEnd: Height;
  /** E-10: the settings of this epoch. The ledger state may already hold those of the next. */
  readonly settings: EpochSettings;
  /** E-1: the joiners whose lanes are part of later cuts. */
  readonly joiners: readonly JoinersFrom[];
  /** E-1: the last positions of former validators' lanes, sorted by key. */
  readonly past: readonly LaneEnd[];
}

/** Y-1: snapshot data with the manifest and chunks in which it is signed and served. */
export interface Snapshot {
  readonly data: SnapshotData;
  readonly manifest: Manifest;
  /** The manifest's digest. Validators sign it as the `liveHash` field of their FINAL votes. */
  readonly digest: Digest;
  /** In manifest order. */
  readonly chunks: readonly PackedChunk[];
}

/** A snapshot with the finality certificate of its own height. */
export interface FinalSnapshot extends Snapshot {
  readonly finality: FinalityCertificate;
}

function packSightings(sightings: readonly Sighting[]): readonly PackedChunk[] {
  const entries = sightings.map(({ txid, timestamp }) => ({ txid, at: timestamp }));
  const chunks: PackedChunk[] = [];
  for (let at = 0; at < entries.length; at += CHUNK_ENTRIES_MAX) {
    chunks.push(PackedChunk.of(entries.slice(at, at + CHUNK_ENTRIES_MAX)));
  }
  return chunks;
}

function unpackSightings(chunk: PackedChunk): readonly Sighting[] {
  return chunk.entries().map(({ txid, at }) => ({ txid, timestamp: at }));
}

/** Builds snapshots. Each chunk of remembered transactions is hashed once and reused in later snapshots. */
export class SnapshotMaker {
  private readonly chain: Chain;

  constructor(chain: Chain) {
    this.chain = chain;
  }

  /** Hashes the chunks completed since the previous call, to spread the work over the heights. */
  prepare(newestFirst: Iterable<PackedChunk>): void {
    for (const chunk of newestFirst) {
      if (chunk.isHashed) return;
      chunk.digest(this.chain);
    }
  }

  make(data: SnapshotData): Snapshot {
    const { order, validators, epochEnd, settings, joiners, past } = data;
    const { epoch, height, digest, blockHash, horizon, lastTime } = order;

    const chunks: PackedChunk[] = [];
    const lanes = order.lanes.map(({ key, tip, head, dead, live }) => {
      const laneChunks = packSightings(live);
      chunks.push(...laneChunks);
      return { key, tip, head, dead, chunks: laneChunks.map((it) => it.digest(this.chain)) };
    });
    const remembered = order.remembered.map((it) => it.digest(this.chain));

    const header = { epoch, height, digest, blockHash, horizon, lastTime };
    const manifest: Manifest = {
      ...header,
      epochEnd,
      settings,
      validators,
      joiners,
      lanes,
      past,
      remembered,
    };
    return {
      data,
      manifest,
      digest: manifestDigest(this.chain, manifest),
      chunks: chunks.concat(order.remembered),
    };
  }
}

/** The digests of all chunks, by index. */
export function chunkDigests(manifest: Manifest): readonly Digest[] {
  return [...manifest.lanes.flatMap((lane) => lane.chunks), ...manifest.remembered];
}

/** Rebuilds a snapshot from its manifest and chunks. The caller must have verified the chunk digests. */
export function snapshotOf(chain: Chain, manifest: Manifest, chunks: readonly PackedChunk[]): Snapshot {
  return { data: dataOf(manifest, chunks), manifest, digest: manifestDigest(chain, manifest), chunks };
}

function dataOf(manifest: Manifest, chunks: readonly PackedChunk[]): SnapshotData {
  const { epoch, height, digest, blockHash, horizon, lastTime } = manifest;
  const { validators, epochEnd, settings, joiners, past } = manifest;

  // The chunks are in manifest order: those of each lane, and then the remembered transactions.
  let next = 0;
  const take = (): PackedChunk => must(chunks[next++], "chunk");
  const lanes = manifest.lanes.map(({ key, tip, head, dead, chunks: digests }) => {
    const live = digests.flatMap(() => unpackSightings(take()));
    return { key, tip, head, dead, live };
  });
  const remembered = manifest.remembered.map(take);

  const order = { epoch, height, digest, blockHash, horizon, lastTime, lanes, remembered };
  return { order, validators, epochEnd, settings, joiners, past };
}
