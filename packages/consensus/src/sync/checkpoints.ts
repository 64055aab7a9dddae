import { bytesToKey, compareBytes, type Digest, equalBytes, must, type Nanos } from "@touchmark/core";
import type { LaneSet } from "../lanes/lane-set.ts";
import type { OrderEngine } from "../order/order-engine.ts";
import type { ValidatorKey } from "../protocol/committee.ts";
import {
  type Cut,
  type FinalityCertificate,
  type LaneEnd,
  PAST_LANES_MAX,
  type SetChange,
} from "../protocol/messages.ts";
import { type FinalSnapshot, type OrderState, type Snapshot, SnapshotMaker } from "../protocol/snapshot.ts";
import { compareTimes } from "../protocol/time.ts";
import type { ReplicaState } from "../state/replica-state.ts";
import type { Checkpoint, JournalPoint, WalEntry } from "../wal/records.ts";

function newestFirst(a: LaneEnd, b: LaneEnd): number {
  return compareTimes(b.head, a.head) || compareBytes(a.key, b.key);
}

/** The order state of a snapshot height that is delivered but not yet executed. */
interface Draft {
  readonly order: OrderState;
  readonly past: readonly LaneEnd[];
}

/** This many of the newest snapshots are always served. */
const NEWEST_SERVED = 2;
/** Up to this many older snapshots are also served, if a peer fetched from them in the last 5 seconds. */
const FETCHED_SERVED = 2;
const FETCHED_WITHIN = 5_000_000_000n;

interface CheckpointsContext {
  readonly state: ReplicaState;
  readonly lanes: LaneSet;
}

/**
 * Y-1: creates a snapshot at every checkpoint height (S-8). The order state is captured on delivery, the
 * snapshot is completed after execution, and FINAL signs its digest. Once final, it is a starting point for
 * crash recovery and for peers that are behind. A peer can trust it, because the correct signers of its
 * certificate computed the same snapshot.
 */
export class Checkpoints {
  private readonly context: CheckpointsContext;
  private readonly maker: SnapshotMaker;
  private readonly drafts = new Map<number, Draft>();
  private readonly pending = new Map<number, Snapshot>();
  /** The newest final snapshot, while the certificate of its own height is missing. */
  private uncertified: { readonly snapshot: Snapshot; readonly stateRoot: Digest } | undefined;
  /** In height order. */
  private served: readonly FinalSnapshot[] = [];
  private readonly fetchedAt = new WeakMap<FinalSnapshot, bigint>();
  /**
   * S-8: the size of the batches delivered since the last checkpoint height. A replica always starts at such
   * a height or at genesis, so all replicas have the same count although no snapshot contains it.
   */
  private coveredBytes = 0;
  /** S-8: the transactions in the blocks of the same heights. */
  private transactions = 0;
  /** The horizon of the last checkpoint height, or of the genesis. */
  private horizon: Nanos;
  /** The version (E-12) of the last checkpoint height, or of the genesis. */
  private version: number;

  constructor(context: CheckpointsContext) {
    this.context = context;
    this.horizon = context.state.delivered.horizon;
    this.version = context.state.settings.version;
    this.maker = new SnapshotMaker(context.state.chain);
  }

  /**
   * S-8: whether the next height to deliver is a checkpoint height, if its cut covers `bytes` of batches. The
   * result depends only on the chain of cuts, so all correct validators sign snapshots at the same heights.
   */
  isDue({ height, horizon, recovery }: Cut, bytes: number): boolean {
    const { snapshotEvery, snapshotBytes, snapshotTransactions, retainedHeights } = this.context.state.params;
    if (height % snapshotEvery === 0 || this.coveredBytes + bytes >= snapshotBytes) return true;
    if (recovery !== undefined) return false;
    if (this.transactions >= snapshotTransactions) return true;
    // A host that cannot execute the blocks of the earlier version needs a snapshot of this one.
    if (this.context.state.settings.version !== this.version) return true;
    // A vote for more frequent empty blocks must not multiply the snapshots.
    const { idleInterval } = this.context.state.config.params;
    // A host that has restarted can serve no earlier state than its latest, and a quiet chain needs hours to
    // reach the next multiple. No replica needs a snapshot while every host still has all blocks.
    return height > retainedHeights && horizon - this.horizon >= idleInterval;
  }

  /** Captures the order state at a checkpoint height. `bytes` is the size of the batches that the cut covers. */
  delivered(cut: Cut, order: OrderEngine, bytes: number, transactions: number): void {
    const { state, lanes } = this.context;
    const { height, digest, blockHash } = state.delivered;
    this.maker.prepare(order.completeChunks);

    if (!this.isDue(cut, bytes)) {
      this.coveredBytes += bytes;
      this.transactions += transactions;
      return;
    }

    this.coveredBytes = 0;
    this.transactions = 0;
    this.horizon = cut.horizon;
    this.version = state.settings.version;

    const isDead = (key: ValidatorKey): boolean => lanes.get(key)?.dead === true;
    const orderState = order.exportState({ epoch: state.committee.epoch, digest, blockHash, isDead });
    const running = new Set(orderState.lanes.map(({ key }) => bytesToKey(key)));
    this.drafts.set(height, { order: orderState, past: this.pastLanes(running) });
  }

  /**
   * The last positions of former validators' lanes. Empty lanes are omitted, since unknown lanes start empty.
   * Only the newest `PAST_LANES_MAX` fit. This replica forgets the rest too, so that its state matches that
   * of a replica that starts from this snapshot.
   */
  private pastLanes(running: ReadonlySet<string>): readonly LaneEnd[] {
    const { lanes } = this.context;
    const laneEnds = [...lanes.all]
      .filter((lane) => (lane.settled.seq > 0 || lane.dead) && !running.has(bytesToKey(lane.key)))
      .map(({ key, settled: { seq, digest, head }, dead }) => ({ key, tip: { seq, digest }, head, dead }))
      .sort(newestFirst);

    for (const { key } of laneEnds.slice(PAST_LANES_MAX)) lanes.forget(key);
    return laneEnds.slice(0, PAST_LANES_MAX).sort((a, b) => compareBytes(a.key, b.key));
  }

  /** Completes the snapshot with the epoch end and the joiners, which are known only after execution. */
  executed(height: number): void {
    const draft = this.drafts.get(height);
    if (draft === undefined) return;
    this.drafts.delete(height);
    const { state } = this.context;
    const { epochEnd, settings, committee } = state;
    const joiners = state.joiners.after(height);
    this.pending.set(
      height,
      this.maker.make({ ...draft, validators: committee.keys, epochEnd, settings, joiners }),
    );
  }

  digestAt(height: number): Digest | undefined {
    return this.pending.get(height)?.digest;
  }

  /** Returns the snapshot of a height that has just become final, if there is one. */
  markFinal(height: number, finality: FinalityCertificate): readonly FinalSnapshot[] {
    const snapshot = this.pending.get(height);
    this.pending.delete(height);
    if (snapshot === undefined) return [];

    // Only the height's own certificate signs the snapshot.
    const { stateRoot } = must(this.context.state.executed.get(height), "the result of a final height");
    this.uncertified = finality.height === height ? undefined : { snapshot, stateRoot };
    return this.uncertified === undefined ? [this.serve({ ...snapshot, finality })] : [];
  }

  /** Y-1: serves a snapshot whose certificate arrives after a later one has made its height final. */
  onLateCertificate(finality: FinalityCertificate): void {
    if (this.uncertified?.snapshot.manifest.height !== finality.height) return;
    const { snapshot, stateRoot } = this.uncertified;

    // P-15: a certificate from abandoned votes would halt every replica that fetches the snapshot.
    const signsSnapshot = finality.liveHash !== undefined && equalBytes(finality.liveHash, snapshot.digest);
    if (!signsSnapshot || !equalBytes(finality.stateRoot, stateRoot)) return;

    this.serve({ ...snapshot, finality });
    this.uncertified = undefined;
  }

  private serve(snapshot: FinalSnapshot): FinalSnapshot {
    const { now } = this.context.state;
    const newest = this.served.slice(1 - NEWEST_SERVED);
    const older = this.served.slice(0, 1 - NEWEST_SERVED);
    // Consecutive snapshots share most chunks, so serving several is cheap.
    const fetched = older.filter((it) => now < (this.fetchedAt.get(it) ?? 0n) + FETCHED_WITHIN);
    this.served = [...fetched.slice(-FETCHED_SERVED), ...newest, snapshot];
    return snapshot;
  }

  /** Serves the checkpoint that this replica started from. */
  serveRestored({ data, manifest, digest, chunks, finality }: FinalSnapshot): void {
    this.serve({ data, manifest, digest, chunks, finality });
  }

  /** P-7, S-3: builds a checkpoint from a snapshot and the WAL records still needed after its height. */
  record(snapshot: FinalSnapshot, epochEnds: readonly SetChange[]): Checkpoint {
    const { epoch, height, lanes } = snapshot.data.order;
    const retained = this.compactJournal({ epoch, height, lanes: [...lanes, ...snapshot.data.past] });
    return { ...snapshot, epochEnds, retained: this.bodiesAfter(height).concat(retained) };
  }

  /** O-2: the records of the bodies that a later height may still need, in order of arrival. */
  private bodiesAfter(height: number): readonly WalEntry[] {
    const bodies: Extract<WalEntry, { readonly kind: "body" }>[] = [];
    for (const { metadata, arrived, orderedAt } of this.context.state.table.all) {
      if (metadata === undefined || arrived === undefined) continue;
      if (orderedAt === undefined || orderedAt > height) {
        bodies.push({ kind: "body", transaction: metadata, arrived });
      }
    }
    return bodies.sort(
      (a, b) => compareTimes(a.arrived, b.arrived) || compareBytes(a.transaction.txid, b.transaction.txid),
    );
  }

  /** Trims the in-memory copy of the WAL, and returns the records still needed after this height. */
  compactJournal(at: JournalPoint): readonly WalEntry[] {
    const { state } = this.context;
    return state.out.journal.compact(at, { isSelf: (key) => state.isSelf(key) });
  }

  get newest(): FinalSnapshot | undefined {
    return this.served[this.served.length - 1];
  }

  /** Returns a served snapshot and marks it as recently fetched. */
  fetch(height: number): FinalSnapshot | undefined {
    const snapshot = this.served.find((it) => it.manifest.height === height);
    if (snapshot !== undefined) this.fetchedAt.set(snapshot, this.context.state.now);
    return snapshot;
  }
}
