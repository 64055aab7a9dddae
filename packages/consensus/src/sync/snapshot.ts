import { type Digest, must } from "@touchmark/core";
import { CHUNK_ENTRIES_MAX, type Chunk, type Manifest } from "../messages.ts";
import type { ChainMemory, RememberedChunk, Snapshot } from "../recovery.ts";
import { type Chain, chunkDigest, manifestDigest } from "../signing.ts";

/** More than the largest block makes. */
const PREPARED_AT_ONCE = 4;

/** Makes snapshots. What is remembered of a block is hashed once, and stands in one snapshot after another. */
export class SnapshotMaker {
  private readonly chain: Chain;
  private readonly remembered = new WeakMap<RememberedChunk, { digest: Digest; chunk: Chunk }>();

  constructor(chain: Chain) {
    this.chain = chain;
  }

  /** Hashes some of what takes nothing more in: else the height of a snapshot does it for a thousand others. */
  prepare(whole: Iterable<RememberedChunk>): void {
    let left = PREPARED_AT_ONCE;
    for (const chunk of whole) {
      if (this.remembered.has(chunk)) continue;
      this.named(chunk);
      if (--left === 0) return;
    }
  }

  make(memory: ChainMemory): Snapshot {
    const { order, validators, epochEnd, joiners, past } = memory;
    const { epoch, height, digest, blockHash, horizon, lastTime } = order;
    const chunks: Chunk[] = [];
    const lanes = order.lanes.map(({ key, tip, head, dead, live }) => {
      const entries = live.map(({ txid, timestamp }) => ({ txid, at: timestamp }));
      const ofLane: Chunk[] = [];
      for (let at = 0; at < entries.length; at += CHUNK_ENTRIES_MAX) {
        ofLane.push(entries.slice(at, at + CHUNK_ENTRIES_MAX));
      }
      chunks.push(...ofLane);
      return { key, tip, head, dead, chunks: ofLane.map((it) => chunkDigest(this.chain, it)) };
    });
    const remembered = order.remembered.map((it) => {
      const named = this.named(it);
      chunks.push(named.chunk);
      return named.digest;
    });
    const names = { epoch, height, digest, blockHash, horizon, lastTime };
    const manifest: Manifest = { ...names, epochEnd, validators, joiners, lanes, past, remembered };
    return { memory, manifest, digest: manifestDigest(this.chain, manifest), chunks };
  }

  private named(remembered: RememberedChunk): { readonly digest: Digest; readonly chunk: Chunk } {
    const known = this.remembered.get(remembered);
    if (known !== undefined) return known;
    const chunk = remembered.map(({ txid, validUntil }) => ({ txid, at: validUntil }));
    const named = { digest: chunkDigest(this.chain, chunk), chunk };
    this.remembered.set(remembered, named);
    return named;
  }
}

/** The digests of all pieces, by their numbers. */
export function chunkDigests(manifest: Manifest): readonly Digest[] {
  return [...manifest.lanes.flatMap((lane) => lane.chunks), ...manifest.remembered];
}

/** What a manifest describes, from its pieces, each of which has the digest that stands there. */
export function snapshotOf(chain: Chain, manifest: Manifest, chunks: readonly Chunk[]): Snapshot {
  return { memory: memoryOf(manifest, chunks), manifest, digest: manifestDigest(chain, manifest), chunks };
}

function memoryOf(manifest: Manifest, chunks: readonly Chunk[]): ChainMemory {
  const { epoch, height, digest, blockHash, horizon, lastTime, validators, epochEnd, joiners, past } =
    manifest;
  let next = 0;
  const take = (): Chunk => must(chunks[next++], "chunk");
  const lanes = manifest.lanes.map(({ key, tip, head, dead, chunks: digests }) => {
    const live = digests.flatMap(() => take().map(({ txid, at }) => ({ txid, timestamp: at })));
    return { key, tip, head, dead, live };
  });
  const remembered = manifest.remembered.map(() => take().map(({ txid, at }) => ({ txid, validUntil: at })));
  const order = { epoch, height, digest, blockHash, horizon, lastTime, lanes, remembered };
  return { order, validators, epochEnd, joiners, past };
}
