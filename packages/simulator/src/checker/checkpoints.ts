import type { LaneState, OrderState } from "@touchmark/consensus";
import { bytesToKey } from "@touchmark/core";
import type { RunEvent, RunEventKind } from "../world/events.ts";
import { Adoptions } from "./adoptions.ts";
import { nameOfLane, nameOfTransaction } from "./helpers.ts";
import type { Property, PropertyName, RunEventOf } from "./property.ts";
import { lostRecords } from "./retained-records.ts";
import type { RunLog } from "./run-log.ts";

/** Each check reads one TTL of history, so only this many of a run's last checkpoints are checked. */
const CHECKED_MAX = 12;

/** The part of an order state that a snapshot sends in chunks. */
function chunkedPartOf({ lanes, remembered }: OrderState): string {
  const live = lanes.map((lane) => lane.live.map((it) => bytesToKey(it.txid) + it.timestamp));
  const ordered = remembered.map((chunk) => chunk.entries().map((it) => bytesToKey(it.txid) + it.at));
  return [...live, ...ordered].join("|");
}

/**
 * O-2, S-6, Y-1: a checkpoint holds the sightings and ordered txids that still matter, and none that have expired.
 * State that is dropped too early seldom changes a block, and state that is kept forever never does.
 * P-7: it also retains the WAL records and the validator set changes that a restart or a peer may need.
 */
export class Checkpoints implements Property {
  readonly name: PropertyName = "checkpoints";
  readonly kinds: readonly RunEventKind[] = [
    "checkpoint",
    "replicaEvent",
    "started",
    "sent",
    "received",
    "delivered",
    "adopted",
  ];
  private readonly log: RunLog;
  /** One per height is enough, because the others must equal it. */
  private readonly byHeight = new Map<number, OrderState>();
  /** By height, the distinct counts of live sightings per lane that hosts have reported. Nothing signs them. */
  private readonly liveCounts = new Map<number, Set<string>>();
  private readonly written: RunEventOf<"checkpoint">[] = [];
  private readonly adoptions = new Map<number, Adoptions>();
  private readonly violations: string[] = [];

  constructor(log: RunLog) {
    this.log = log;
  }

  observe(event: RunEvent): void {
    if (this.log.hosts.correct(event.host) === undefined) return;
    const adoptions = this.adoptions.get(event.host) ?? new Adoptions();
    this.adoptions.set(event.host, adoptions);
    const violation = adoptions.observe(event);
    if (violation !== undefined) this.violations.push(`host ${event.host} ${violation}`);
    if (event.kind === "checkpoint") {
      this.written.push(event);
      if (!this.byHeight.has(event.state.height)) this.byHeight.set(event.state.height, event.state);
    } else if (event.kind === "replicaEvent" && event.replicaEvent.kind === "delivered") {
      const { height, live } = event.replicaEvent;
      this.liveCounts.set(height, (this.liveCounts.get(height) ?? new Set<string>()).add(live.join()));
    }
  }

  finish(): readonly string[] {
    return [...this.violations, ...this.checkWritten(), ...this.checkStates()];
  }

  private *checkWritten(): Generator<string> {
    const { deliveries, hosts, sets } = this.log;
    const orderedAt = new Map(
      deliveries.chain.flatMap(({ block }) =>
        block.transactions.map((it) => [bytesToKey(it.txid), block.height] as const),
      ),
    );
    for (const event of this.written) {
      const { host, state, certified, epochEnds, at } = event;
      const name = `the checkpoint of host ${host} at height ${state.height}`;
      if (certified !== state.height) yield `${name} has the certificate of height ${certified}`;
      if (chunkedPartOf(state) !== chunkedPartOf(this.byHeight.get(state.height) ?? state)) {
        yield `${name} differs from the first one at that height`;
      }
      for (const epoch of sets.changesBetween(0, state.epoch)) {
        if (!epochEnds.some((it) => it.finality.epoch === epoch)) {
          yield `${name} loses the set change of epoch ${epoch}`;
        }
      }
      const key = hosts.get(host)?.key;
      if (key === undefined || hosts.wipedAt(key) !== undefined) continue;
      const isPending = (txid: string) => {
        const height = orderedAt.get(txid);
        return height === undefined
          ? this.isValidAfter(txid, at + this.log.setup.clockErrorMax)
          : height > state.height;
      };
      for (const record of lostRecords(event, key, isPending)) yield `${name} loses ${record}`;
    }
  }

  private checkStates(): readonly string[] {
    const { chain } = this.log.deliveries;
    const states = [...this.byHeight.values()].filter((it) => it.height <= chain.length);
    return states.slice(-CHECKED_MAX).flatMap((state) => {
      const transactions = chain.slice(0, state.height).flatMap((it) => it.block.transactions);
      const ordered = new Set(transactions.map((it) => bytesToKey(it.txid)));
      const errors = [
        ...this.checkRemembered(state, ordered),
        ...state.lanes.flatMap((lane) => [...this.checkLane(state, lane, ordered)]),
        ...this.checkExpired(state),
        ...this.checkCounts(state),
      ];
      return errors.map((it) => `the checkpoint at height ${state.height} ${it}`);
    });
  }

  /** C-3: a wrong count changes a vote only when the lane is almost full. */
  private *checkCounts({ height, lanes }: OrderState): Generator<string> {
    const held = lanes.map((it) => it.live.length).join();
    for (const counted of this.liveCounts.get(height) ?? []) {
      if (counted !== held) yield `holds ${held} sightings per lane, but a host counts ${counted}`;
    }
  }

  /** An invented txid has no validity period, so it never expires. */
  private isValidAfter(key: string, time: bigint): boolean {
    const submitted = this.log.transactions.get(key)?.submitted;
    return submitted === undefined || submitted.validUntil > time;
  }

  private *checkRemembered(
    { remembered, horizon }: OrderState,
    ordered: ReadonlySet<string>,
  ): Generator<string> {
    const isNeeded = (key: string) => this.isValidAfter(key, horizon - this.log.setup.params.ttl);
    const chunks = remembered.map((chunk) => chunk.entries().map((it) => bytesToKey(it.txid)));
    if (chunks.some((keys) => !keys.some(isNeeded))) yield "keeps a chunk of txids that have all expired";
    const held = new Set(chunks.flat());
    for (const key of ordered) {
      if (isNeeded(key) && !held.has(key)) yield `omits the ordered ${nameOfTransaction(key)}`;
    }
  }

  private *checkLane(
    { horizon }: OrderState,
    state: LaneState,
    ordered: ReadonlySet<string>,
  ): Generator<string> {
    const { batches, setup } = this.log;
    const lane = bytesToKey(state.key);
    const cutoff = horizon - setup.params.ttl;
    const describe = (key: string, at: bigint) =>
      `the sighting of ${nameOfTransaction(key)} at ${at} in ${nameOfLane(lane)}`;
    const held = new Map<bigint, string>(state.live.map((it) => [it.timestamp, bytesToKey(it.txid)]));
    for (const [at, key] of held) {
      if (at <= cutoff || (ordered.has(key) && this.isValidAfter(key, cutoff))) {
        yield `keeps ${describe(key, at)}`;
      }
    }
    let seen = batches.find(lane, state.tip.seq, state.tip.digest);
    while (seen !== undefined && seen.batch.head > cutoff) {
      for (const [i, key] of seen.transactions.entries()) {
        const at = seen.batch.sightings[i]?.timestamp ?? cutoff;
        const isLive = at > cutoff && !ordered.has(key) && this.isValidAfter(key, horizon);
        if (isLive && held.get(at) !== key) yield `omits ${describe(key, at)}`;
      }
      seen = batches.find(lane, seen.batch.seq - 1, seen.batch.prev);
    }
  }

  /** S-6: an expired transaction loses its sightings once the horizon has reached its consensus timestamp. */
  private *checkExpired({ epoch, horizon, lanes }: OrderState): Generator<string> {
    const set = this.log.sets.of(epoch);
    if (set === undefined) return;
    const counts = new Map<string, number>();
    for (const { live } of lanes.filter((it) => set.counting.includes(bytesToKey(it.key)))) {
      const keys = new Set(live.filter((it) => it.timestamp <= horizon).map((it) => bytesToKey(it.txid)));
      for (const key of keys) counts.set(key, (counts.get(key) ?? 0) + 1);
    }
    for (const [key, count] of counts) {
      if (count > set.f && !this.isValidAfter(key, horizon)) {
        yield `keeps the expired ${nameOfTransaction(key)}`;
      }
    }
  }
}
