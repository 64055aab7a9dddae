import * as core from "@touchmark/core";
import { type HeartbeatMode, Sightings, type SightingsContext } from "../../src/intake/sightings.ts";
import { Lane, laneCapacity } from "../../src/lanes/lane.ts";
import { LaneSet } from "../../src/lanes/lane-set.ts";
import { PeerClocks } from "../../src/lanes/peer-clocks.ts";
import type { TransactionMetadata } from "../../src/protocol/block.ts";
import type { LaneBatch } from "../../src/protocol/messages.ts";
import { defaultParams, type Params } from "../../src/protocol/params.ts";
import type { Effect, ReplicaEvent } from "../../src/state/io.ts";
import { ReplicaState } from "../../src/state/replica-state.ts";
import {
  at,
  batchOf,
  CHAIN,
  EPOCH,
  keyOf,
  LANE_START,
  signerOf,
  T0,
  tipOf,
  txidOf,
} from "../lanes/lane-world.ts";

export const MS = core.MILLISECOND;
const SIGNERS = [1, 2, 3, 4].map(signerOf).sort((a, b) => core.compareBytes(a.publicKey, b.publicKey));
export const signer = (i: number) => core.must(SIGNERS[i], "signer");

/** The `Sightings` component of validator 0 in a committee of four, without the rest of the replica. */
export class Rig {
  readonly context: SightingsContext;
  readonly sightings: Sightings;
  readonly params: Params;
  readonly batches: LaneBatch[] = [];
  readonly effects: Effect[] = [];
  mode: HeartbeatMode = "forTransactions";
  /** The other lanes' next timestamps are at least this long after T0. */
  otherLanesAt = 0n;
  private readonly tips = new Map<number, LaneBatch>();
  private refs = 0;

  constructor(params: Partial<Params> = {}) {
    this.params = { ...defaultParams(4), ...params };
    const validators = SIGNERS.map(keyOf);
    const genesis = { digest: core.ZERO_DIGEST, time: T0, stateRoot: core.ZERO_DIGEST, validators };
    const state = new ReplicaState({ chain: CHAIN, params: this.params, genesis, signer: signer(0) });
    const lanes: LaneSet = new LaneSet(CHAIN, state.table, laneCapacity(this.params), {
      held: (lane, held) => this.sightings.onBatchHeld(lane, held),
      forked: () => undefined,
    });
    for (const key of validators) lanes.admit(key, Lane.genesisPosition(T0));
    this.context = { state, lanes, clocks: new PeerClocks(this.params) };
    this.context.clocks.isConfirmed = true;
    this.sightings = new Sightings(this.context);
    this.sightings.setAdmission({ accepts: () => true });
  }

  /** Advances time to `now`, sealing every batch that becomes due. Batches loop back immediately. */
  to(now: bigint): this {
    const { state } = this.context;
    for (;;) {
      const count = this.batches.length;
      this.seal();
      const next = this.sightings.nextBatch(this.mode);
      if (next === undefined || next > at(now)) break;
      // A wake that is not in the future would loop forever, unless another full batch is waiting.
      if (next > state.now) state.now = next;
      else if (this.batches.length === count) throw new Error("the replica requested an immediate wake");
    }
    state.now = at(now);
    this.seal();
    return this;
  }

  private seal(): void {
    const { state, lanes } = this.context;
    const batch = this.sightings.batchDue(EPOCH, this.mode);
    this.effects.push(...state.out.take());
    if (batch === undefined) return;
    this.batches.push(batch);
    lanes.add(batch, EPOCH, state.now);
  }

  arrive(name: string, validFor: bigint = core.MINUTE, sender = 1): void {
    const ref = this.refs++;
    this.sightings.arrived([ref]);
    this.sightings.checked({ ref, transaction: this.metadata(name, validFor, sender) });
  }

  metadata(name: string, validFor: bigint = core.MINUTE, sender = 1): TransactionMetadata {
    const validUntil = core.Nanos.of(this.context.state.now + validFor);
    return { txid: txidOf(name), sender: new Uint8Array(32).fill(sender), validUntil, bytes: 100 };
  }

  /** Adds a batch to another validator's lane that sights these transactions. */
  carried(lane: number, ...names: string[]): void {
    const prev = this.tips.get(lane);
    const head = Math.max(Number((prev?.head ?? T0) - T0), Number(this.otherLanesAt)) + 1_000;
    const sightings = names.map((name, i) => [name, head - names.length + i] as const);
    const batch = batchOf(signer(lane), prev === undefined ? LANE_START : tipOf(prev), head, sightings);
    this.tips.set(lane, batch);
    const added = this.context.lanes.add(batch, EPOCH, this.context.state.now);
    core.assert(added.kind === "held", "the other lane's batch must be accepted");
  }

  order(...names: string[]): void {
    for (const name of names) {
      const record = this.context.state.table.find(txidOf(name));
      if (record !== undefined) record.orderedAt = core.Height.of(1);
    }
    this.sightings.onDelivered();
  }

  get sighted(): readonly string[] {
    const ids = this.batches.flatMap((batch) => batch.sightings.map((it) => core.bytesToHex(it.txid)));
    return ids;
  }

  has(name: string): boolean {
    return this.sighted.includes(core.bytesToHex(txidOf(name)));
  }

  declined(name: string): readonly string[] {
    const events: ReplicaEvent[] = this.effects.flatMap((it) => (it.kind === "observe" ? [it.event] : []));
    return events.flatMap((it) =>
      it.kind === "declined" && core.equalBytes(it.txid, txidOf(name)) ? [it.reason] : [],
    );
  }
}
