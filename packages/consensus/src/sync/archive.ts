import { bytesToKey, type Digest, type Epoch, equalBytes, type Height, type Txid } from "@touchmark/core";
import type { TransactionRecord } from "../order/transaction-table.ts";
import type { ArchivedBlock } from "../protocol/block.ts";
import {
  BLOCK_BATCHES_MAX,
  type Cut,
  type FinalityCertificate,
  type LaneBatch,
  type Message,
  type MessageOf,
  type Tip,
} from "../protocol/messages.ts";
import type { ArchiveRequest } from "../state/io.ts";
import type { ReplicaContext } from "../state/replica-state.ts";

interface RetainedHeight {
  readonly cut: Cut;
  readonly digest: Digest;
  readonly epoch: Epoch;
  readonly batches: ReadonlyMap<string, LaneBatch>;
  readonly bytes: number;
  finality: FinalityCertificate | undefined;
}

/** Y-1: retains recently delivered cuts and their batches in memory, for peers that are behind. */
export class Archive {
  private readonly context: ReplicaContext;
  private readonly byHeight = new Map<number, RetainedHeight>();
  private readonly batchByKey = new Map<string, LaneBatch>();
  /** Never-ordered transactions whose bodies peers may need. Each list is freed when its height is pruned. */
  private readonly expired = new Map<number, readonly Txid[]>();
  private releasable: Txid[] = [];
  /** The lowest height not yet pruned. */
  private oldest: number | undefined;
  private bytes = 0;

  constructor(context: ReplicaContext) {
    this.context = context;
  }

  /**
   * Retains a delivered cut, and returns the size in bytes of the batches that it covers. Must be called
   * before the lanes drop those batches.
   */
  add(open: { readonly cut: Cut; readonly digest: Digest; readonly from: readonly Tip[] }): number {
    const { state, lanes } = this.context;
    const batches = new Map<string, LaneBatch>();
    let bytes = 0;
    state.rosterAt(open.cut.height).forEach((key, i) => {
      const [from, tip] = [open.from[i], open.cut.tips[i]];
      if (from === undefined || tip === undefined) return;
      for (const held of lanes.get(key)?.path(from, tip) ?? []) {
        batches.set(held.key, held.batch);
        bytes += held.bytes;
        this.batchByKey.set(held.key, held.batch);
        for (const record of held.records) record.isCovered = true;
      }
    });
    const { cut, digest } = open;
    const { epoch } = state.committee;
    this.byHeight.set(cut.height, { cut, digest, epoch, batches, bytes, finality: undefined });
    this.bytes += bytes;
    this.prune(cut.height);
    return bytes;
  }

  /** Drops the oldest heights beyond `retainedHeights` or `retainedBytes`, but keeps 2 × `window` heights. */
  private prune(height: number): void {
    const { retainedHeights, retainedBytes, window } = this.context.state.params;
    this.oldest ??= height - 1;
    while (
      this.oldest <= height - retainedHeights ||
      (this.bytes > retainedBytes && this.oldest <= height - 2 * window)
    ) {
      this.forget(this.oldest);
      this.oldest++;
    }
  }

  private forget(height: number): void {
    this.releasable = this.releasable.concat(this.expired.get(height) ?? []);
    this.expired.delete(height);
    const retained = this.byHeight.get(height);
    if (retained === undefined) return;
    for (const key of retained.batches.keys()) this.batchByKey.delete(key);
    this.byHeight.delete(height);
    this.bytes -= retained.bytes;
  }

  /**
   * Returns the txids whose bodies the host can now drop. An ordered body is already stored with its block. A
   * body that a cut covers but no block contains is retained until the current height is pruned, because a
   * peer that is catching up needs its `validUntil` to see that it does not belong in a block (O-2).
   */
  release(forgotten: readonly TransactionRecord[]): readonly Txid[] {
    const { releasable } = this;
    this.releasable = [];
    if (forgotten.length === 0) return releasable;
    const isNeeded = (it: TransactionRecord): boolean => it.isCovered && it.orderedAt === undefined;
    const { height } = this.context.state.delivered;
    const needed = forgotten.filter(isNeeded).map((it) => it.txid);
    if (needed.length > 0) this.expired.set(height, [...(this.expired.get(height) ?? []), ...needed]);
    return [...releasable, ...forgotten.filter((it) => !isNeeded(it)).map((it) => it.txid)];
  }

  /** Records the certificate that makes a height final, which may be that of a later height. */
  markFinal(height: number, finality: FinalityCertificate): void {
    const retained = this.byHeight.get(height);
    if (retained === undefined) return;
    retained.finality = finality;
    const { config, out } = this.context.state;
    if (config.archives !== true) return;
    const batches = [...retained.batches.values()];
    out.push({ kind: "archive", block: { cut: retained.cut, finality, batches } });
  }

  findBatch(key: string): LaneBatch | undefined {
    return this.batchByKey.get(key);
  }

  holds(digest: Digest): boolean {
    return this.batchByKey.has(bytesToKey(digest));
  }

  /** Also finds cuts of earlier epochs, for peers that are still in them. */
  findCut(height: Height, digest: Digest): MessageOf<"cut"> | undefined {
    const retained = this.byHeight.get(height);
    if (retained === undefined || !equalBytes(retained.digest, digest)) return undefined;
    return { kind: "cut", epoch: retained.epoch, cut: retained.cut };
  }

  /**
   * Returns the block at this height, or the nearest later one that has its own certificate. The requester
   * fetches the cuts in between by digest, and any batches beyond the message limit by id.
   */
  block(height: Height): MessageOf<"block"> | undefined {
    const at = this.byHeight.get(height)?.finality?.height;
    const retained = at === undefined ? undefined : this.byHeight.get(at);
    if (retained?.finality === undefined || retained.finality.height !== retained.cut.height)
      return undefined;
    const batches = [...retained.batches.values()].slice(0, BLOCK_BATCHES_MAX);
    return { kind: "block", cut: retained.cut, finality: retained.finality, batches };
  }
}

/** The host's store of archived blocks. */
export interface ArchiveStore {
  block(height: Height): ArchivedBlock | undefined;
  batch(digest: Digest): LaneBatch | undefined;
}

/** The maximum number of batches in one response. */
const RESPONSE_BATCHES_MAX = 512;

/** Y-1: builds an archive node's response to a request for data that its replica has pruned. */
export function serveFromArchive(store: ArchiveStore, request: ArchiveRequest): readonly Message[] {
  switch (request.kind) {
    case "getBlock": {
      // For a height without its own certificate, send the later block whose certificate covers it.
      const certifiedHeight = store.block(request.height)?.finality.height;
      const found = certifiedHeight === undefined ? undefined : store.block(certifiedHeight);
      if (found === undefined) return [];
      const { cut, finality, batches } = found;
      return [{ kind: "block", cut, finality, batches: batches.slice(0, BLOCK_BATCHES_MAX) }];
    }
    case "getCut": {
      const found = store.block(request.height);
      if (found === undefined) return [];
      const { cut, finality } = found;
      // The digest can be checked here only if this height has its own certificate. The requester rechecks.
      const isOther = finality.height === request.height && !equalBytes(finality.digest, request.digest);
      return isOther ? [] : [{ kind: "cut", epoch: finality.epoch, cut }];
    }
    case "getBatches":
      return request.batches.slice(0, RESPONSE_BATCHES_MAX).flatMap(({ id }): readonly Message[] => {
        const batch = store.batch(id.digest);
        return batch === undefined ? [] : [{ kind: "batch", batch }];
      });
  }
}
