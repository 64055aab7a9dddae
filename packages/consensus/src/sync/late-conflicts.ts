import { bytesToKey, Seq } from "@touchmark/core";
import type { Lane } from "../lanes/lane.ts";
import type { LaneSet } from "../lanes/lane-set.ts";
import type { BatchId, LaneBatch } from "../protocol/messages.ts";
import type { ReplicaState } from "../state/replica-state.ts";
import type { Archive } from "./archive.ts";

interface Conflict {
  readonly batch: LaneBatch;
  readonly requestedAt: bigint;
}

interface LateConflictsContext {
  readonly state: ReplicaState;
  readonly lanes: LaneSet;
  readonly archive: Pick<Archive, "findBatch">;
}

/**
 * S-5: builds evidence when a batch conflicts with one that has already settled. Evidence needs both signed
 * batches, so the replica has the host read the settled one from disk if it is no longer in memory.
 */
export class LateConflicts {
  private readonly context: LateConflictsContext;
  /** At most one per lane. */
  private readonly conflicts = new Map<Lane, Conflict>();

  constructor(context: LateConflictsContext) {
    this.context = context;
  }

  onConflict(lane: Lane, batch: LaneBatch, settled: BatchId): void {
    const { state, lanes, archive } = this.context;
    const first = archive.findBatch(bytesToKey(settled.digest));
    if (first !== undefined) {
      lanes.addEvidence({ first, second: batch });
      return;
    }
    // The lane's owner must not be able to cause many disk reads, or replace a conflict during the read.
    const known = this.conflicts.get(lane);
    if (known !== undefined && state.now < known.requestedAt + state.params.resendInterval) return;
    this.conflicts.set(lane, { batch, requestedAt: state.now });
    const batches = [{ above: Seq.of(settled.seq - 1), id: settled }];
    state.out.push({ kind: "serve", to: state.ownKey, request: { kind: "getBatches", batches } });
  }

  /** Handles a batch that the replica already knows, which may be the host's response. */
  onKnownBatch(batch: LaneBatch): void {
    if (this.conflicts.size === 0) return;
    const lane = this.context.lanes.get(batch.lane);
    const conflict = lane && this.conflicts.get(lane);
    if (lane === undefined || conflict === undefined) return;
    this.context.lanes.addEvidence({ first: batch, second: conflict.batch });
    if (lane.forked) this.conflicts.delete(lane);
  }
}
