import { assert } from "@touchmark/core";
import { Lane } from "../lanes/lane.ts";
import type { LaneSet } from "../lanes/lane-set.ts";
import { isSameSet } from "../protocol/committee.ts";
import {
  EPOCH_ENDS_MAX,
  type FinalityCertificate,
  RECENT_ENDS_MAX,
  SET_CHANGES_MAX,
  type SetChange,
} from "../protocol/messages.ts";
import type { ReplicaState } from "./replica-state.ts";

interface EpochEnd extends SetChange {
  readonly changesSet: boolean;
}

interface EpochsContext {
  readonly state: ReplicaState;
  readonly lanes: LaneSet;
}

/**
 * E-1: epoch transitions. The validator set changes only between epochs. The next set takes over once the
 * epoch's last height is final, with a certificate in which the old set signs the hash of the new one. Each
 * height therefore has one committee, and any two of its quorums share a correct validator.
 */
export class Epochs {
  private readonly context: EpochsContext;
  /** In epoch order. */
  private ends: readonly EpochEnd[] = [];

  constructor(context: EpochsContext) {
    this.context = context;
  }

  /** The certificate that ended an epoch. A peer still in that epoch can verify it. */
  endOf(epoch: number): FinalityCertificate | undefined {
    return this.ends.find((it) => it.finality.epoch === epoch)?.finality;
  }

  get known(): readonly SetChange[] {
    return this.ends.map(({ finality, validators }) => ({ finality, validators }));
  }

  /** Y-1: the stored epoch ends, followed by the later changes that came with a snapshot. */
  knownWith(changes: readonly SetChange[]): readonly SetChange[] {
    const last = this.ends[this.ends.length - 1]?.finality.epoch ?? -1;
    return [...this.known, ...changes.filter((it) => it.finality.epoch > last)].slice(-EPOCH_ENDS_MAX);
  }

  /**
   * Y-1: the validator set changes since `epoch`. Each is signed by the previous set, so they form a chain of
   * trust. Returns undefined if some of them are no longer stored.
   */
  changesSince(epoch: number): readonly SetChange[] | undefined {
    const stored = this.ends.filter((it) => it.changesSet);
    const mayBeIncomplete = stored.length >= SET_CHANGES_MAX && epoch <= (stored[0]?.finality.epoch ?? 0);
    if (mayBeIncomplete) return undefined;
    const changes = stored.filter((it) => it.finality.epoch >= epoch);
    return changes.map(({ finality, validators }) => ({ finality, validators }));
  }

  /** Y-1: restores the epoch ends from a checkpoint. */
  restore(ends: readonly SetChange[]): void {
    const { genesis } = this.context.state.config;
    const keysBefore = (i: number) => (ends[i - 1] ?? genesis).validators;
    this.record(ends.map((it, i) => ({ ...it, changesSet: !isSameSet(keysBefore(i), it.validators) })));
  }

  /** Appends epoch ends, and keeps only the most recent ones and the most recent changes of the validator set. */
  private record(added: readonly EpochEnd[]): void {
    const ends = [...this.ends, ...added];
    const recent = ends.length - RECENT_ENDS_MAX;
    const keptChanges = new Set(ends.filter((it) => it.changesSet).slice(-SET_CHANGES_MAX));
    this.ends = ends.filter((it, i) => i >= recent || keptChanges.has(it));
  }

  /** Starts the next epoch if the current one has ended, and returns whether it did. */
  advance(): boolean {
    const { state, lanes } = this.context;
    const { finality, finalHeight, epochEnd, committee } = state;
    if (finalHeight !== epochEnd || finality === undefined) return false;
    const executed = state.executed.get(finalHeight);
    // Y-1: after starting from a checkpoint, the execution result may still be pending.
    if (executed === undefined) return false;
    assert(state.delivered.height <= epochEnd, "E-1: no block may be delivered after the end of its epoch");

    const keys = executed.nextValidators ?? committee.keys;
    const end = { finality, validators: keys, changesSet: !isSameSet(committee.keys, keys) };
    this.record([end]);

    for (const key of keys) lanes.admit(key, Lane.genesisPosition(state.config.genesis.time));
    // S-5: only on-chain evidence stops a lane from counting. Local evidence differs between replicas.
    for (const key of executed.suspended) {
      const lane = lanes.get(key);
      if (lane !== undefined) lane.dead = true;
    }

    state.startEpoch(keys, executed.nextSettings);
    if (end.changesSet) state.validatorsSince = state.committee.epoch;
    return true;
  }
}
