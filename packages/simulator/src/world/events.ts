import type {
  Block,
  ExecutionResult,
  FinalityCertificate,
  LaneEnd,
  Message,
  OrderState,
  ReplicaEvent,
  SetChange,
  TransactionMetadata,
  ValidatorKey,
  WalEntry,
  WalRecord,
} from "@touchmark/consensus";
import type { Nanos, Txid } from "@touchmark/core";
import { type Scheduler, type SimTime, toNanos } from "./time.ts";

/** Y-1: a checkpoint becomes durable, then the ledger state at its height does, and then the earlier WAL is deleted. */
export const STORAGE_STAGES = ["synced", "flushed", "truncated"] as const;
export type StorageStage = (typeof STORAGE_STAGES)[number];

/**
 * An event of a simulated run, and the only input to the checker and to traces. The simulator records all
 * events itself, except `replicaEvent`, which a replica emits.
 */
export type RunEvent = {
  /** Simulated time, which replicas cannot read. */
  readonly at: Nanos;
  /** The host number. Two hosts may run the same key. */
  readonly host: number;
} & (
  | {
      readonly kind: "started";
      readonly key: ValidatorKey;
      readonly correct: boolean;
      readonly how: "genesis" | "restart" | "wiped" | "joiner";
    }
  | { readonly kind: "crashed" }
  | { readonly kind: "halted"; readonly diagnosis: string }
  /** A client created a well-formed transaction. */
  | ({ readonly kind: "submitted" } & TransactionMetadata)
  /**
   * A complete body arrived and is not verified yet. `clock` is the host's own reading. Emitted before each
   * `arrived` input, including invalid and duplicate bodies.
   */
  | { readonly kind: "arrived"; readonly txid: Txid; readonly clock: Nanos }
  /** The host's clock jumped. `clock` is its reading before the jump. */
  | { readonly kind: "clockSet"; readonly clock: Nanos }
  /** P-9: a slow host now handles its queued inputs. The oldest of them arrived at `since`. */
  | { readonly kind: "stalled"; readonly since: Nanos }
  /** The replica has just signed this message. The host sends it once the WAL is durable. */
  | { readonly kind: "signed"; readonly message: Message }
  /** P-12: the replica has just repeated its complaint. A slow disk may delay the `sent` events. */
  | { readonly kind: "complaintRepeated" }
  /** The replica has appended this record to its WAL. It is not durable yet. */
  | { readonly kind: "persisted"; readonly record: WalRecord }
  | { readonly kind: "sent"; readonly message: Message; readonly to: number }
  | {
      readonly kind: "received";
      readonly message: Message;
      readonly from: number;
      /** M-2: why the host did not pass the message to its replica. */
      readonly rejection: string | undefined;
    }
  | { readonly kind: "delivered"; readonly block: Block }
  /** Y-1: the host adopted a snapshot and continues after this height. */
  | { readonly kind: "adopted"; readonly height: number }
  /** Y-1: the replica wrote a checkpoint with this order state to its WAL. */
  | {
      readonly kind: "checkpoint";
      readonly state: OrderState;
      /** The height of its finality certificate. */
      readonly certified: number;
      readonly past: readonly LaneEnd[];
      readonly epochEnds: readonly SetChange[];
      readonly retained: readonly WalEntry[];
      /** The earlier records, which the checkpoint replaces. */
      readonly wal: readonly WalRecord[];
    }
  | { readonly kind: "checkpointStored"; readonly height: number; readonly stage: StorageStage }
  /** E-1: the result of executing a delivered block. */
  | { readonly kind: "executed"; readonly executed: ExecutionResult }
  /** The certificate may be that of a later height. */
  | { readonly kind: "final"; readonly height: number; readonly finality: FinalityCertificate }
  | { readonly kind: "replicaEvent"; readonly replicaEvent: ReplicaEvent }
  | { readonly kind: "attack"; readonly adversary: string; readonly description: string }
  | { readonly kind: "network"; readonly change: "partition" | "heal" | "slow"; readonly description: string }
);

export type RunEventKind = RunEvent["kind"];

/** The host number of events that belong to a client or to the network. */
export const NO_HOST = -1;

export interface RunListener {
  /** The event kinds to observe. Frequent events are not created unless a listener subscribes to them. */
  readonly kinds: ReadonlySet<RunEventKind> | "all";
  observe(event: RunEvent): void;
}

/**
 * Passes each event of a run to the listeners of its kind, synchronously and in the order in which they
 * subscribed. `wants` lets a source skip building an event that has no listener.
 */
export class EventBus {
  private readonly scheduler: Scheduler;
  private readonly listeners: RunListener[] = [];
  private readonly subscribedKinds = new Set<RunEventKind>();
  private wantsAll = false;
  private cachedAt: SimTime = 0;
  private cached: Nanos = toNanos(0);

  constructor(scheduler: Scheduler) {
    this.scheduler = scheduler;
  }

  listen(listener: RunListener): void {
    this.listeners.push(listener);
    if (listener.kinds === "all") this.wantsAll = true;
    else for (const kind of listener.kinds) this.subscribedKinds.add(kind);
  }

  wants(kind: RunEventKind): boolean {
    return this.wantsAll || this.subscribedKinds.has(kind);
  }

  /** The current simulated time. Cached because many events share one instant. */
  get at(): Nanos {
    const { now } = this.scheduler;
    if (now !== this.cachedAt) {
      this.cachedAt = now;
      this.cached = toNanos(now);
    }
    return this.cached;
  }

  emit(event: RunEvent): void {
    for (const listener of this.listeners) {
      if (listener.kinds === "all" || listener.kinds.has(event.kind)) listener.observe(event);
    }
  }
}
