import {
  bytesToKey,
  type Digest,
  type Epoch,
  equalBytes,
  type Height,
  Seq,
  type Txid,
} from "@touchmark/core";
import type { LaneSet } from "../lanes/lane-set.ts";
import type { TransactionRecord } from "../order/transaction-table.ts";
import type { ArchivedBlock } from "../protocol/block.ts";
import {
  type BatchId,
  BLOCK_BATCHES_MAX,
  type Cut,
  type FinalityCertificate,
  type LaneBatch,
  type Message,
  type MessageOf,
  type Tip,
} from "../protocol/messages.ts";
import type { ArchiveRequest } from "../state/io.ts";
import type { ReplicaState } from "../state/replica-state.ts";

interface RetainedHeight {
  readonly cut: Cut;
  readonly digest: Digest;
  readonly epoch: Epoch;
  readonly batches: ReadonlyMap<string, LaneBatch>;
  /** The block's transactions. Holding their records keeps their bodies in the host's memory. */
  readonly records: readonly TransactionRecord[];
  finality: FinalityCertificate | undefined;
}

/** Final heights stay in memory for this many windows, which covers peers that are only slightly behind. */
const WINDOWS_IN_MEMORY = 2;
/** While the replica holds more transactions than this, it keeps only the last final height. */
const RECORDS_IN_MEMORY = 512;
/** The number of recent heights whose sizes are known, for the quota of peers that request them. */
const SIZES_MAX = 4_096;

interface ArchiveContext {
  readonly state: ReplicaState;
  readonly lanes: LaneSet;
}

/**
 * Y-1: holds the most recent delivered cuts, their batches and their transactions in memory. Every final
 * height is passed to the host, which serves older heights from disk.
 */
export class Archive {
  private readonly context: ArchiveContext;
  private readonly byHeight = new Map<number, RetainedHeight>();
  private readonly batchByKey = new Map<string, LaneBatch>();
  /** Never-ordered transactions whose bodies peers may need, by the height at which they were released. */
  private readonly expired = new Map<number, readonly Txid[]>();
  /** A ring buffer of the batch bytes per height, plus 1. It is 0 for heights before the replica started. */
  private readonly sizes = new Uint32Array(SIZES_MAX);

  constructor(context: ArchiveContext) {
    this.context = context;
  }

  /**
   * Retains a delivered cut. Must be called before the lanes drop the batches that it covers and the order
   * engine drops `records`.
   */
  add(
    open: {
      readonly cut: Cut;
      readonly digest: Digest;
      readonly from: readonly Tip[];
      readonly bytes: number;
    },
    records: readonly TransactionRecord[],
  ): void {
    const { state, lanes } = this.context;

    const batches = new Map<string, LaneBatch>();
    state.rosterAt(open.cut.height).forEach((key, i) => {
      const from = open.from[i];
      const tip = open.cut.tips[i];
      if (from === undefined || tip === undefined) return;

      for (const held of lanes.get(key)?.path(from, tip) ?? []) {
        batches.set(held.key, held.batch);
        this.batchByKey.set(held.key, held.batch);
        for (const record of held.records) record.isCovered = true;
      }
    });

    const { cut, digest, bytes } = open;
    const { epoch } = state.committee;
    for (const record of records) record.refCount++;
    this.byHeight.set(cut.height, { cut, digest, epoch, batches, records, finality: undefined });
    this.sizes[cut.height % SIZES_MAX] = bytes + 1;
  }

  /** The size in bytes of the batches that a delivered height covers, if known. */
  sizeAt(height: number): number | undefined {
    const age = this.context.state.delivered.height - height;
    const stored = age >= 0 && age < SIZES_MAX ? (this.sizes[height % SIZES_MAX] ?? 0) : 0;
    return stored === 0 ? undefined : stored - 1;
  }

  private prune(): void {
    const { finalHeight, params, table } = this.context.state;
    // Heights are inserted in ascending order.
    for (const [height, { batches, records }] of this.byHeight) {
      const keptHeights = table.size > RECORDS_IN_MEMORY ? 1 : WINDOWS_IN_MEMORY * params.window;
      if (height > finalHeight - keptHeights) return;
      for (const key of batches.keys()) this.batchByKey.delete(key);
      for (const record of records) table.release(record);
      this.byHeight.delete(height);
    }
  }

  /**
   * Frees old final heights, and returns the txids whose bodies the host can now drop. An ordered body is
   * stored with its block. A body that a cut covers but no block contains is kept for `retainedHeights`,
   * because a peer that is catching up needs its `validUntil` to see that it does not belong in a block (O-2).
   */
  release(): readonly Txid[] {
    const { delivered, params, table, out } = this.context.state;
    this.prune();

    let released: Txid[] = [];
    for (const [height, txids] of this.expired) {
      if (height > delivered.height - params.retainedHeights) break;
      released = released.concat(txids.filter((txid) => table.find(txid)?.metadata === undefined));
      this.expired.delete(height);
    }

    const needed: Txid[] = [];
    for (const { txid, isCovered, orderedAt } of table.takeForgotten()) {
      if (isCovered && orderedAt === undefined) needed.push(txid);
      else released.push(txid);
    }
    if (needed.length === 0) return released;

    out.push({ kind: "archiveBodies", height: delivered.height, txids: needed });
    this.expired.set(delivered.height, needed.concat(this.expired.get(delivered.height) ?? []));
    return released;
  }

  /** Y-1: returns the bodies that only this archive holds. A replica that adopts a snapshot forgets them. */
  abandon(): readonly Txid[] {
    const { table } = this.context.state;
    const ordered = [...this.byHeight.values()].flatMap(({ records }) => records.map(({ txid }) => txid));
    return ordered.concat(
      [...this.expired.values()].flat().filter((txid) => table.find(txid)?.metadata === undefined),
    );
  }

  /** Records the certificate that makes a height final, which may be that of a later height. */
  markFinal(height: number, finality: FinalityCertificate): void {
    const retained = this.byHeight.get(height);
    if (retained === undefined) return;
    retained.finality = finality;
    const batches = [...retained.batches.values()];
    this.context.state.out.push({ kind: "archive", block: { cut: retained.cut, finality, batches } });
  }

  findBatch(key: string): LaneBatch | undefined {
    return this.batchByKey.get(key);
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
    if (retained?.finality === undefined || retained.finality.height !== retained.cut.height) {
      return undefined;
    }
    const batches = [...retained.batches.values()].slice(0, BLOCK_BATCHES_MAX);
    return { kind: "block", cut: retained.cut, finality: retained.finality, batches };
  }
}

/** The host's store of archived blocks. */
export interface ArchiveStore {
  block(height: Height): ArchivedBlock | undefined;
  batch(id: BatchId): LaneBatch | undefined;
}

/** Limits on the batches read for one request. The peer requests the rest again. */
const RESPONSE_BATCHES_MAX = 512;
const RESPONSE_SIGHTINGS_MAX = 16_384;

/** Y-1: builds a host's response to a request for data that its replica no longer has in memory. */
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
      return readBatches(store, request).map((batch) => ({ kind: "batch", batch }));
  }
}

/** S-3: reads each requested batch with its ancestors, oldest first, and each batch only once. */
function readBatches(store: ArchiveStore, request: MessageOf<"getBatches">): readonly LaneBatch[] {
  const batches: LaneBatch[] = [];
  const visited = new Set<string>();
  let sightings = 0;
  for (const { above, id } of request.batches) {
    const run: LaneBatch[] = [];
    let next = id;
    while (next.seq > above && visited.size < RESPONSE_BATCHES_MAX && sightings < RESPONSE_SIGHTINGS_MAX) {
      const key = bytesToKey(next.digest);
      const batch = visited.has(key) ? undefined : store.batch(next);
      visited.add(key);
      if (batch === undefined) break;
      run.push(batch);
      sightings += batch.sightings.length;
      next = { lane: id.lane, seq: Seq.of(next.seq - 1), digest: batch.prev };
    }
    batches.push(...run.reverse());
  }
  return batches;
}
