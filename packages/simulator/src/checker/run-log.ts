import type { ReplicaEvent } from "@touchmark/consensus";
import { bytesToKey } from "@touchmark/core";
import type { RunEvent, RunEventKind } from "../world/events.ts";
import { Batches } from "./batches.ts";
import { Deliveries } from "./deliveries.ts";
import { correctTimestamps, type TimestampOf } from "./lane-timestamps.ts";
import type { RunEventOf, RunSetup } from "./property.ts";
import { Statements } from "./statements.ts";
import { Transactions } from "./transactions.ts";
import { ValidatorSets } from "./validator-sets.ts";

/** One incarnation of a host, from a start until the next. */
export interface HostIncarnation {
  readonly number: number;
  /** Its validator key, as a map key. */
  readonly key: string;
  readonly correct: boolean;
  readonly how: RunEventOf<"started">["how"];
  readonly startedAt: bigint;
  /** Number of starts so far, from 1. */
  readonly incarnation: number;
  /** Neither crashed nor halted. */
  running: boolean;
}

class HostTable {
  private readonly byNumber = new Map<number, HostIncarnation>();
  private readonly wiped = new Map<string, number>();

  started(event: RunEventOf<"started">, order: number): void {
    const key = bytesToKey(event.key);
    const incarnation = (this.byNumber.get(event.host)?.incarnation ?? 0) + 1;
    const { host: number, correct, how, at: startedAt } = event;
    this.byNumber.set(number, { number, key, correct, how, startedAt, incarnation, running: true });
    if (how === "wiped" && !this.wiped.has(key)) this.wiped.set(key, order);
  }

  stopped(number: number): void {
    const host = this.byNumber.get(number);
    if (host !== undefined) host.running = false;
  }

  get(number: number): HostIncarnation | undefined {
    return this.byNumber.get(number);
  }

  /** The host, or undefined if it is Byzantine. */
  correct(number: number): HostIncarnation | undefined {
    const host = this.byNumber.get(number);
    return host?.correct === true ? host : undefined;
  }

  /** Running correct hosts, sorted by number so that reports do not depend on start order. */
  get running(): readonly HostIncarnation[] {
    return [...this.byNumber.values()]
      .filter((it) => it.correct && it.running)
      .sort((a, b) => a.number - b.number);
  }

  /** S-3, P-7: the index of the event at which this key restarted without its WAL and had to stop signing. */
  wipedAt(key: string): number | undefined {
    return this.wiped.get(key);
  }
}

type CorrectHostEvent = RunEventOf<
  "arrived" | "clockSet" | "delivered" | "adopted" | "executed" | "replicaEvent"
>;

const CORRECT_HOST_KINDS: ReadonlySet<RunEventKind> = new Set([
  "arrived",
  "clockSet",
  "delivered",
  "adopted",
  "executed",
  "replicaEvent",
]);

function isCorrectHostEvent(event: RunEvent): event is CorrectHostEvent {
  const { kind } = event;
  return CORRECT_HOST_KINDS.has(kind);
}

/** Indexes the events of a run for all properties to query. */
export class RunLog {
  static readonly kinds: readonly RunEventKind[] = [
    "started",
    "crashed",
    "halted",
    "submitted",
    "arrived",
    "clockSet",
    "sent",
    "delivered",
    "adopted",
    "executed",
    "replicaEvent",
  ];
  readonly setup: RunSetup;
  readonly hosts = new HostTable();
  readonly transactions = new Transactions();
  readonly batches: Batches;
  readonly statements: Statements;
  readonly deliveries = new Deliveries();
  /** The number of events observed so far. Orders events that share a time. */
  order = 0;
  private cachedSets: ValidatorSets | undefined;
  private cachedTimestamps: TimestampOf | undefined;

  constructor(setup: RunSetup) {
    this.setup = setup;
    this.batches = new Batches(setup.chain);
    this.statements = new Statements(setup.chain);
  }

  /** Cached until the chain grows, because every complaint reads it. */
  get sets(): ValidatorSets {
    this.cachedSets ??= new ValidatorSets(this.setup, this.deliveries);
    return this.cachedSets;
  }

  /** Cached until the next event. It reads every batch, so use it only at the end of the run. */
  get timestamps(): TimestampOf {
    this.cachedTimestamps ??= correctTimestamps(this.batches);
    return this.cachedTimestamps;
  }

  observe(event: RunEvent): void {
    this.order++;
    this.cachedTimestamps = undefined;
    if (event.kind === "delivered" || event.kind === "executed") this.cachedSets = undefined;
    if (event.kind === "sent") this.sent(event);
    else if (event.kind === "started") this.hosts.started(event, this.order);
    else if (event.kind === "crashed" || event.kind === "halted") this.hosts.stopped(event.host);
    else if (event.kind === "submitted") this.transactions.submitted(event, this.order);
    else if (isCorrectHostEvent(event)) this.recordIfCorrect(event);
  }

  private sent({ host: number, at, message }: RunEventOf<"sent">): void {
    if (message.kind !== "batch") {
      this.batches.addAll(message);
      return;
    }
    const seen = this.batches.add(message.batch);
    if (seen.own !== undefined) return;
    const host = this.hosts.correct(number);
    if (host === undefined || host.key !== seen.lane) return;
    const { incarnation } = host;
    const horizon = this.deliveries.horizonOf(number);
    const clockSeen = this.transactions.clockSeen(number);
    seen.own = { host: number, incarnation, at, order: this.order, horizon, clockSeen };
  }

  private recordIfCorrect(event: CorrectHostEvent): void {
    const host = this.hosts.correct(event.host);
    if (host === undefined) return;
    if (event.kind === "arrived") this.transactions.arrived(event, host.incarnation, this.order);
    else if (event.kind === "clockSet") this.transactions.clockSet(event, host.incarnation, this.order);
    else if (event.kind === "delivered") this.deliveries.delivered(event, this.order);
    else if (event.kind === "adopted") {
      this.deliveries.adopted(event);
      this.transactions.adopted(event.host, this.order);
    } else if (event.kind === "executed") this.deliveries.executed(event);
    else this.recordReplicaEvent(event.host, event.replicaEvent);
  }

  private recordReplicaEvent(host: number, replicaEvent: ReplicaEvent): void {
    if (replicaEvent.kind === "declined") {
      this.transactions.declined(host, replicaEvent.txid, replicaEvent.reason, this.order);
    } else if (replicaEvent.kind === "clock" && replicaEvent.status === "unconfirmed") {
      this.transactions.clockStopped(host, this.order);
    }
  }
}
