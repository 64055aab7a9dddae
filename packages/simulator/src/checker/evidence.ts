import type { Block, LaneBatch } from "@touchmark/consensus";
import { bytesToKey, equalBytes, ZERO_DIGEST } from "@touchmark/core";
import type { RunEvent, RunEventKind } from "../world/events.ts";
import { isSigned, type SeenBatch } from "./batches.ts";
import { latest, nameOfKey, nameOfLane } from "./helpers.ts";
import type { Property, PropertyName, RunEnd, RunEventOf } from "./property.ts";
import type { RunLog } from "./run-log.ts";

interface Received {
  readonly seen: SeenBatch;
  readonly at: bigint;
}

/** Further conflicting batches with the same sequence number add no evidence. */
const FORKS_MAX = 4;

/** The batches of one lane that a host received since its last start, by sequence number. */
type ReceivedLane = Map<number, Received[]>;

function follows(head: bigint, batch: LaneBatch): boolean {
  const first = batch.sightings[0]?.timestamp ?? batch.head;
  return batch.head > head && first > head;
}

interface Conflict {
  readonly host: number;
  readonly key: string;
  readonly lane: string;
  readonly batches: ReceivedLane;
  readonly first: Received;
  readonly second: Received;
}

/**
 * S-5: equivocation is reported, and correct validators are never accused.
 *
 * If a correct validator receives two different signed batches with the same lane and sequence number without
 * restarting in between, some correct host must report that lane within one resend interval (P-6). A host may
 * discard a batch if it lacks earlier ones (S-3). So a batch counts as received only once every earlier batch
 * of its lane has reached the host or is covered by a delivered cut.
 */
export class EvidenceIsReported implements Property {
  readonly name: PropertyName = "evidence";
  readonly kinds: readonly RunEventKind[] = [
    "started",
    "crashed",
    "halted",
    "adopted",
    "delivered",
    "executed",
    "received",
    "sent",
    "replicaEvent",
  ];
  private readonly log: RunLog;
  private readonly byzantine: ReadonlySet<string>;
  private readonly received = new Map<number, Map<string, ReceivedLane>>();
  private conflicts: Conflict[] = [];
  private readonly reported = new Set<string>();
  private readonly reportedIndexes = new Set<number | undefined>();
  private readonly accused = new Set<string>();
  /** When each batch was first delivered as a cut's tip, by digest. Filled up to height `tipsUntil`. */
  private readonly tips = new Map<string, bigint>();
  private tipsUntil = 0;
  /** The last block that each host delivered since it started. */
  private readonly lastBlocks = new Map<number, Block>();
  private readonly restarted = new Set<number>();

  constructor(log: RunLog) {
    this.log = log;
    const byzantine = log.setup.validators.filter((it) => !it.correct);
    this.byzantine = new Set(byzantine.map((it) => bytesToKey(it.key)));
  }

  observe(event: RunEvent): void {
    // E-1: replicas discard the batches of a suspended validator, so its lane counts as reported.
    if (event.kind === "executed") {
      for (const key of event.executed.suspended) this.reported.add(bytesToKey(key));
    }
    if (event.kind === "started") {
      this.received.delete(event.host);
      this.lastBlocks.delete(event.host);
      if (event.how === "restart") this.restarted.add(event.host);
    } else if (event.kind === "delivered") {
      this.lastBlocks.set(event.host, event.block);
    } else if (event.kind === "crashed" || event.kind === "halted") {
      this.stopped(event);
    } else if (event.kind === "adopted") {
      // Y-1: adopting a snapshot resets the replica, like a restart.
      this.stopped(event);
      this.received.delete(event.host);
    } else if (event.kind === "received" && event.rejection === undefined && event.message.kind === "batch") {
      this.batch(event, event.message.batch);
    } else if (event.kind === "sent" && event.message.kind === "evidence") {
      this.report(event, event.message.first);
    } else if (event.kind === "replicaEvent" && event.replicaEvent.kind === "equivocation") {
      if (this.log.hosts.correct(event.host) !== undefined) this.reportedIndexes.add(event.replicaEvent.lane);
    }
  }

  /** A host that stops is excused from reporting conflicts whose deadline has not passed yet. */
  private stopped({ host, at }: RunEventOf<"crashed" | "halted" | "adopted">): void {
    this.conflicts = this.conflicts.filter((it) => it.host !== host || this.isReportDue(it, at));
  }

  private isReportDue({ batches, first, second }: Conflict, at: bigint): boolean {
    const times = [first, second].map((it) => this.linkedAt(batches, it));
    const { resendInterval } = this.log.setup.params;
    return times.every((time) => time !== undefined && at >= time + resendInterval);
  }

  /** When the host had the batch and all earlier ones that no delivered cut covers. Undefined if never. */
  private linkedAt(batches: ReceivedLane, received: Received): bigint | undefined {
    let { seen, at } = received;
    for (;;) {
      const { seq, prev } = seen.batch;
      if (seq === 1) {
        return equalBytes(prev, ZERO_DIGEST) && follows(this.log.setup.genesis.time, seen.batch)
          ? at
          : undefined;
      }
      // S-5: a batch that is inconsistent with its predecessor is not evidence. The predecessor need not be in
      // `batches`, because the host may have it from its WAL or from a block.
      const predecessor = this.log.batches.find(seen.lane, seq - 1, prev);
      if (predecessor === undefined || !follows(predecessor.batch.head, seen.batch)) return undefined;
      const committedAt = this.committedAt(prev);
      if (committedAt !== undefined) return latest(at, committedAt);
      const before = batches.get(seq - 1)?.find((it) => equalBytes(it.seen.digest, prev));
      if (before === undefined) return undefined;
      seen = before.seen;
      at = latest(at, before.at);
    }
  }

  /** When the batch became the tip of a delivered cut. */
  private committedAt(digest: Uint8Array): bigint | undefined {
    const { highest } = this.log.deliveries;
    for (; this.tipsUntil < highest; this.tipsUntil++) {
      const delivered = this.log.deliveries.at(this.tipsUntil + 1);
      for (const tip of delivered?.block.cut.tips ?? []) {
        this.recordTip(bytesToKey(tip.digest), delivered?.at ?? 0n);
      }
    }
    return this.tips.get(bytesToKey(digest));
  }

  private recordTip(key: string, at: bigint): void {
    if (!this.tips.has(key)) this.tips.set(key, at);
  }

  private report({ host }: RunEventOf<"sent">, { lane }: LaneBatch): void {
    if (this.log.hosts.correct(host) === undefined) return;
    const key = bytesToKey(lane);
    if (this.byzantine.has(key)) this.reported.add(key);
    else this.accused.add(key);
  }

  /**
   * Records a Byzantine lane's batch that a correct host has received, and a conflict with each other batch
   * that the host has for the same sequence number. A batch that the host may have discarded or pruned is
   * ignored.
   */
  private batch({ host: number, at }: RunEventOf<"received">, batch: LaneBatch): void {
    const host = this.log.hosts.correct(number);
    if (host === undefined || !host.running || this.log.hosts.wipedAt(host.key) !== undefined) return;
    // A replica discards a batch that is more than one epoch ahead. M-5: it discards all while it replays an epoch.
    const epoch = this.lastBlocks.get(number)?.epoch ?? 0;
    if (batch.epoch > epoch + 1 || (this.restarted.has(number) && epoch < this.newestEpoch)) return;

    const seen = this.log.batches.add(batch);
    if (!this.byzantine.has(seen.lane) || this.mayBePruned(number, seen)) return;

    const lanes = this.received.get(number) ?? new Map<string, ReceivedLane>();
    this.received.set(number, lanes);
    const batches: ReceivedLane = lanes.get(seen.lane) ?? new Map<number, Received[]>();
    lanes.set(seen.lane, batches);
    const others = batches.get(batch.seq) ?? [];
    batches.set(batch.seq, others);
    if (others.length >= FORKS_MAX || others.some((it) => it.seen === seen)) return;

    const second = { seen, at };
    for (const first of others) {
      this.conflicts.push({ host: number, key: host.key, lane: seen.lane, batches, first, second });
    }
    others.push(second);
  }

  private get newestEpoch(): number {
    const { deliveries } = this.log;
    return deliveries.at(deliveries.highest)?.block.epoch ?? 0;
  }

  /** Y-1: evidence needs the settled batch, which a host may delete after `retainedHeights` heights. */
  private mayBePruned(host: number, { lane, batch }: SeenBatch): boolean {
    const { batches, deliveries, setup } = this.log;
    const height = (this.lastBlocks.get(host)?.height ?? 0) - setup.params.retainedHeights;
    const tips = deliveries.at(height)?.block.cut.tips ?? [];
    return tips.some(({ seq, digest }) => seq >= batch.seq && batches.find(lane, seq, digest) !== undefined);
  }

  finish(end: RunEnd): readonly string[] {
    const missing = new Map<string, string>();
    for (const conflict of this.conflicts) {
      const { lane, host, first } = conflict;
      if (missing.has(lane) || this.isReported(lane) || !this.isReportDue(conflict, end.at)) continue;
      if (!this.isValidator(conflict.key) || this.hasLeft(lane) || !this.isProof(conflict)) continue;
      missing.set(
        lane,
        `${nameOfLane(lane)}: host ${host} received conflicting batches ${first.seen.batch.seq}, but no host reported it`,
      );
    }
    const accusations = [...this.accused].map((key) => `correct validator ${nameOfKey(key)} was accused`);
    return [...missing.values(), ...accusations];
  }

  /** An equivocation event names the lane by validator index. One without an index counts for every lane. */
  private isReported(lane: string): boolean {
    if (this.reported.has(lane) || this.reportedIndexes.has(undefined)) return true;
    return this.log.sets.all.some(({ keys }) => this.reportedIndexes.has(keys.indexOf(lane)));
  }

  private isValidator(key: string): boolean {
    return this.log.sets.all.some(({ keys }) => keys.includes(key));
  }

  /** M-5: a validator that has left can no longer be suspended. */
  private hasLeft(key: string): boolean {
    return this.isValidator(key) && this.log.sets.all.at(-1)?.keys.includes(key) === false;
  }

  private isProof({ first, second }: Conflict): boolean {
    const { chain, verifier } = this.log.setup;
    return [first, second].every(({ seen }) => isSigned(chain, verifier, seen.batch));
  }
}
