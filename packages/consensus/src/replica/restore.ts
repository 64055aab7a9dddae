import { bytesToKey } from "@touchmark/core";
import type { Complaints } from "../agreement/complaints.ts";
import type { Delivery } from "../agreement/delivery.ts";
import type { Instances } from "../agreement/instance.ts";
import type { OpenChain } from "../agreement/open-chain.ts";
import type { Proposer } from "../agreement/proposer.ts";
import type { Resend } from "../agreement/retransmit.ts";
import type { ViewChanger } from "../agreement/view-change.ts";
import type { Sightings } from "../intake/sightings.ts";
import { Lane, type LanePosition } from "../lanes/lane.ts";
import type { LaneSet } from "../lanes/lane-set.ts";
import { OrderEngine } from "../order/order-engine.ts";
import type { TransactionRecord } from "../order/transaction-table.ts";
import type { LaneBatch, LaneEnd, MessageOf } from "../protocol/messages.ts";
import type { LaneState } from "../protocol/snapshot.ts";
import type { Epochs } from "../state/epochs.ts";
import type { ReplicaState } from "../state/replica-state.ts";
import type { Checkpoints } from "../sync/checkpoints.ts";
import type { Requests } from "../sync/requests.ts";
import type { Checkpoint, SignedOnce, StartingPoint, WalEntry } from "../wal/records.ts";

function endPosition({ tip, head }: LaneEnd): LanePosition {
  return { ...tip, key: bytesToKey(tip.digest), head };
}

/** Initialises the state and lanes from genesis or a checkpoint (Y-1), and returns the order engine. */
export function initializeFrom(
  checkpoint: Checkpoint | undefined,
  state: ReplicaState,
  lanes: LaneSet,
): OrderEngine {
  // E-10: this selects the parameters and rules that the order engine needs.
  if (checkpoint !== undefined) state.startFrom(checkpoint);
  const { config, params, table, chain, rules } = state;
  const { time, validators } = config.genesis;
  const options = { limits: params, table, hasher: chain.hasher, rules: rules.order };
  const genesisPosition = Lane.genesisPosition(time);
  if (checkpoint === undefined) {
    for (const key of validators) lanes.admit(key, genesisPosition);
    return OrderEngine.atGenesis(options, time, validators);
  }
  admitLanes(lanes, checkpoint.data, genesisPosition);
  return OrderEngine.fromState(options, checkpoint.data.order);
}

/** Y-1: restores each lane's position from the checkpoint. Other lanes start empty. */
function admitLanes(lanes: LaneSet, data: Checkpoint["data"], genesisPosition: LanePosition): void {
  const { order, validators, past, joiners } = data;
  for (const end of [...order.lanes, ...past]) lanes.admit(end.key, endPosition(end)).dead = end.dead;
  // The lane set caches lookups by object identity, so also admit the key objects that the committee uses.
  for (const key of [...validators, ...joiners.flatMap(({ keys }) => keys)]) {
    lanes.admit(key, genesisPosition);
  }
}

interface WalRecoveryContext {
  readonly state: ReplicaState;
  readonly lanes: LaneSet;
  readonly instances: Instances;
  readonly open: Pick<OpenChain, "add">;
  readonly sightings: Pick<Sightings, "coveredLive" | "onBatchHeld" | "resume" | "sightRecovered">;
  readonly complaints: Pick<Complaints, "trackDue">;
  readonly requests: Pick<Requests, "sightedBody">;
  readonly checkpoints: Pick<Checkpoints, "serveRestored">;
  readonly epochs: Pick<Epochs, "restore">;
  readonly delivery: Pick<Delivery, "restoreFinality">;
  readonly views: Pick<ViewChanger, "accept" | "ownNewView" | "ownViewChange">;
  readonly proposer: Pick<Proposer, "enterView" | "restore">;
  readonly resend: Pick<Resend, "track">;
}

/**
 * P-7: replays the WAL at startup. Records of a later epoch, or of a lane that is not yet admitted, are
 * deferred until the replayed blocks reach that point.
 */
export class WalRecovery {
  private readonly context: WalRecoveryContext;
  private deferred: readonly WalEntry[] = [];
  private ownBatch: LaneBatch | undefined;
  /** Recovered bodies. They are sighted only after the replica's own batches have been replayed. */
  private bodies: readonly TransactionRecord[] = [];
  private lanesApplied = 0;
  /** True during replay, so that replayed records are not persisted again. */
  isReplaying = false;

  constructor(context: WalRecoveryContext) {
    this.context = context;
  }

  start({ checkpoint, records }: StartingPoint): void {
    const { state, lanes } = this.context;
    if (checkpoint !== undefined) this.adoptCheckpoint(checkpoint);

    const bodies: TransactionRecord[] = [];
    for (const record of records) {
      state.out.journal.append(record);
      if (record.kind !== "body") continue;
      const transaction = state.table.use(record.transaction.txid);
      if (transaction.metadata === undefined) {
        state.table.hold(transaction, record.transaction, record.arrived);
      }
      bodies.push(transaction);
    }
    if (checkpoint !== undefined) this.restoreCarriers(checkpoint.data.order.lanes);

    this.deferred = records.filter((record) => record.kind !== "body");
    this.apply();
    if (this.ownBatch !== undefined) this.resume(this.ownBatch);

    this.bodies = bodies;
    this.sightRecoveredBodies();
    lanes.version++;
  }

  /** Y-1: serves the checkpoint to peers and has the host adopt its state. */
  private adoptCheckpoint(checkpoint: Checkpoint): void {
    const { state, epochs, checkpoints } = this.context;
    const { finality, data, epochEnds } = checkpoint;
    epochs.restore(epochEnds);
    checkpoints.serveRestored(checkpoint);
    state.out.push({ kind: "adopt", finality, validators: data.validators, version: data.settings.version });
  }

  /** S-2, S-4: rebuilds the record of which lanes have sighted each pending transaction. */
  private restoreCarriers(laneStates: readonly LaneState[]): void {
    const { state, lanes, sightings, complaints, requests } = this.context;
    for (const { key, live } of laneStates) {
      const lane = lanes.get(key);
      if (lane === undefined) continue;
      if (state.isSelf(key)) sightings.coveredLive = live.length;
      const records = live.map(({ txid }) => state.table.use(txid));
      const due = sightings.onBatchHeld(lane, {
        records,
        timestamps: BigUint64Array.from(live, ({ timestamp }) => timestamp),
      });
      // P-8: the leader must not be able to delay these transactions without a complaint.
      complaints.trackDue(due);
      // S-2 (d): the batches behind a checkpoint are not replayed, so nothing else would request these bodies.
      for (const record of records) requests.sightedBody(record, key);
      // The order engine holds its own reference to each record.
      for (const record of records) state.table.release(record);
    }
  }

  /** S-3: continues the lane after its newest batch, which may never have been sent. */
  private resume(newest: LaneBatch): void {
    const { state, sightings, resend } = this.context;
    sightings.resume(newest);
    if (!state.runsLane) return;
    const message = { kind: "batch", batch: newest } as const;
    resend.track(message);
    // P-7: resend the stored batch. Signing a new one with its sequence number would be equivocation.
    state.out.broadcast(message);
  }

  /** S-2 (a): sights the bodies that were held before the crash but are not in the replica's lane. */
  private sightRecoveredBodies(): void {
    const { state, sightings } = this.context;
    const hasDeferredOwnBatch = this.deferred.some(
      (it) => it.kind === "batch" && state.isSelf(it.batch.lane),
    );
    if (hasDeferredOwnBatch) return;
    const { bodies } = this;
    this.bodies = [];
    for (const record of bodies) {
      if (!state.observing) sightings.sightRecovered(record);
      state.table.release(record);
    }
  }

  /** E-1: replays a joiner's deferred batches once its lane has been admitted. */
  lanesAdmitted(): void {
    if (this.context.lanes.size > this.lanesApplied) this.apply();
  }

  /** Applies all records that are no longer deferred. Called again at the start of each epoch. */
  apply(): void {
    this.lanesApplied = this.context.lanes.size;
    if (this.deferred.length === 0) return;
    this.isReplaying = true;
    this.deferred = this.deferred.filter((record) => !this.applyOne(record));
    this.isReplaying = false;
    this.sightRecoveredBodies();
  }

  /** Returns false if the record must be deferred. */
  private applyOne(record: WalEntry): boolean {
    const { state, open, instances, delivery } = this.context;
    const { epoch } = state.committee;
    switch (record.kind) {
      case "body":
      case "committed":
        return true;
      case "custom":
        if (!state.halted) state.out.halt("The WAL was written by another consensus protocol.");
        state.halted = true;
        return true;
      case "batch":
        return this.applyBatch(record.batch);
      case "evidence":
        return this.context.lanes.addEvidence(record.evidence);
      case "cut":
        if (record.epoch === epoch) open.add(record.cut).isPersisted = true;
        return record.epoch <= epoch;
      case "certificate": {
        const { certificate } = record;
        if (certificate.epoch === epoch) instances.at(certificate.height).certificates.add(certificate);
        return certificate.epoch <= epoch;
      }
      case "finality":
        if (record.finality.epoch > epoch) return false;
        delivery.restoreFinality(record.finality);
        return true;
      case "sent":
        if (record.message.epoch === epoch) this.applySent(record.message);
        return record.message.epoch <= epoch;
      case "acceptedView":
        if (record.newView.epoch === epoch) this.acceptView(record.newView);
        return record.newView.epoch <= epoch;
    }
  }

  private applyBatch(batch: LaneBatch): boolean {
    const { state, lanes } = this.context;
    const isOwn = state.isSelf(batch.lane);
    if (isOwn && (this.ownBatch === undefined || batch.seq > this.ownBatch.seq)) this.ownBatch = batch;
    const added = lanes.add(batch, batch.epoch, state.now, true);
    return !(added.kind === "invalid" && added.reason === "UNKNOWN_LANE");
  }

  private acceptView(newView: MessageOf<"newView">): void {
    const { state, views, proposer } = this.context;
    if (newView.view < state.view || (newView.view === state.view && state.viewActive)) return;
    for (const change of newView.viewChanges) {
      for (const { cut, certificate } of change.prepared) this.context.open.add(cut, certificate.digest);
    }
    views.accept(newView);
    proposer.enterView();
  }

  private applySent(message: SignedOnce): void {
    const { state, instances, views, proposer, open, resend } = this.context;
    switch (message.kind) {
      case "preprepare":
        open.add(message.cut);
        if (message.view === state.view) proposer.restore(message);
        break;
      case "prepare":
        instances.at(message.height).preparedIn = message.view;
        break;
      case "commit":
        instances.at(message.height).committedIn = message.view;
        break;
      case "final":
        instances.at(message.height).recordFinal(message);
        break;
      case "viewChange":
        views.ownViewChange = message;
        if (message.view > state.view) {
          state.view = message.view;
          state.viewActive = false;
        }
        break;
      case "newView":
        views.ownNewView = message;
        break;
    }
    resend.track(message);
  }
}
