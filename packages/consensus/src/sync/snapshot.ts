import { type Digest, must } from "@touchmark/core";
import { type Manifest, PIECE_ENTRIES_MAX, type Piece } from "../messages.ts";
import type { ChainMemory, RememberedPiece, Snapshot } from "../recovery.ts";
import { type Chain, manifestDigest, pieceDigest } from "../signing.ts";

/** More than the largest block makes. */
const PREPARED_AT_ONCE = 4;

/** Makes snapshots. What is remembered of a block is hashed once, and stands in one snapshot after another. */
export class SnapshotMaker {
  private readonly chain: Chain;
  private readonly remembered = new WeakMap<RememberedPiece, { digest: Digest; piece: Piece }>();

  constructor(chain: Chain) {
    this.chain = chain;
  }

  /** Hashes some of what takes nothing more in: else the height of a snapshot does it for a thousand others. */
  prepare(whole: Iterable<RememberedPiece>): void {
    let left = PREPARED_AT_ONCE;
    for (const piece of whole) {
      if (this.remembered.has(piece)) continue;
      this.named(piece);
      if (--left === 0) return;
    }
  }

  make(memory: ChainMemory): Snapshot {
    const { order, validators, epochEnd, joiners, past } = memory;
    const { epoch, height, digest, blockHash, horizon, lastTime } = order;
    const pieces: Piece[] = [];
    const lanes = order.lanes.map(({ key, tip, head, dead, live }) => {
      const entries = live.map(({ txid, timestamp }) => ({ txid, at: timestamp }));
      const ofLane: Piece[] = [];
      for (let at = 0; at < entries.length; at += PIECE_ENTRIES_MAX) {
        ofLane.push(entries.slice(at, at + PIECE_ENTRIES_MAX));
      }
      pieces.push(...ofLane);
      return { key, tip, head, dead, pieces: ofLane.map((it) => pieceDigest(this.chain, it)) };
    });
    const remembered = order.remembered.map((it) => {
      const named = this.named(it);
      pieces.push(named.piece);
      return named.digest;
    });
    const names = { epoch, height, digest, blockHash, horizon, lastTime };
    const manifest: Manifest = { ...names, epochEnd, validators, joiners, lanes, past, remembered };
    return { memory, manifest, digest: manifestDigest(this.chain, manifest), pieces };
  }

  private named(remembered: RememberedPiece): { readonly digest: Digest; readonly piece: Piece } {
    const known = this.remembered.get(remembered);
    if (known !== undefined) return known;
    const piece = remembered.map(({ txid, validUntil }) => ({ txid, at: validUntil }));
    const named = { digest: pieceDigest(this.chain, piece), piece };
    this.remembered.set(remembered, named);
    return named;
  }
}

/** The digests of all pieces, by their numbers. */
export function pieceDigests(manifest: Manifest): readonly Digest[] {
  return [...manifest.lanes.flatMap((lane) => lane.pieces), ...manifest.remembered];
}

/** What a manifest describes, from its pieces, each of which has the digest that stands there. */
export function snapshotOf(chain: Chain, manifest: Manifest, pieces: readonly Piece[]): Snapshot {
  return { memory: memoryOf(manifest, pieces), manifest, digest: manifestDigest(chain, manifest), pieces };
}

function memoryOf(manifest: Manifest, pieces: readonly Piece[]): ChainMemory {
  const { epoch, height, digest, blockHash, horizon, lastTime, validators, epochEnd, joiners, past } =
    manifest;
  let next = 0;
  const take = (): Piece => must(pieces[next++], "piece");
  const lanes = manifest.lanes.map(({ key, tip, head, dead, pieces: digests }) => {
    const live = digests.flatMap(() => take().map(({ txid, at }) => ({ txid, timestamp: at })));
    return { key, tip, head, dead, live };
  });
  const remembered = manifest.remembered.map(() => take().map(({ txid, at }) => ({ txid, validUntil: at })));
  const order = { epoch, height, digest, blockHash, horizon, lastTime, lanes, remembered };
  return { order, validators, epochEnd, joiners, past };
}
