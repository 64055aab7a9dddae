import type { WalRecord } from "@touchmark/consensus";
import { bytesToKey } from "@touchmark/core";
import type { RunEvent, RunEventKind, RunListener } from "../world/events.ts";
import { RUN_EPOCH } from "../world/time.ts";
import type { Occurrence } from "./restart-points.ts";

/** Counts above this are not distinguished. */
const COUNT_MAX = 2;

/** The fields that place a WAL record in the protocol. Each kind of record has some of them. */
interface Position {
  readonly kind?: string;
  readonly name?: string;
  readonly epoch?: number;
  readonly view?: number | undefined;
  readonly height?: number;
  readonly digest?: Uint8Array;
}

function positionOf(record: WalRecord): Position {
  switch (record.kind) {
    case "sent":
    case "custom":
      return "cut" in record.message ? { ...record.message, ...record.message.cut } : record.message;
    case "certificate":
    case "committed":
      return record.certificate;
    case "finality":
      return record.finality;
    case "checkpoint":
      return record.checkpoint.finality;
    case "acceptedView":
      return record.newView;
    case "cut":
      return record.cut;
    default:
      return {};
  }
}

function capped(count: number): number {
  return Math.max(0, Math.min(COUNT_MAX, count));
}

/** What one correct host has written and reached, across its restarts. */
class HostHistory {
  final = 0;
  epoch = 0;
  hasRestarted = false;
  /** The digests of the records so far, by kind and height. */
  private readonly digests = new Map<string, readonly string[]>();

  /** Describes a record by how it relates to earlier ones, because recovery must tell such records apart. */
  describe(record: WalRecord): string {
    const { kind = "", name = kind, view = 0, height, digest } = positionOf(record);
    const type = `${record.kind} ${name}`;
    if (height === undefined) return `${type} view ${capped(view)}`;

    const slot = `${type} ${height}`;
    const key = digest === undefined ? "" : bytesToKey(digest);
    const earlier = this.digests.get(slot) ?? [];
    this.digests.set(slot, [...earlier, key]);

    const same = earlier.filter((it) => it === key).length;
    const counts = [view, height - this.final, same, earlier.length - same];
    return `${type} ${counts.map(capped).join("")}`;
  }
}

/** Names the WAL records and transitions of correct hosts, and notes when each name first occurs in a run. */
export class HostEvents implements RunListener {
  readonly kinds: ReadonlySet<RunEventKind> = new Set([
    "started",
    "persisted",
    "delivered",
    "final",
    "adopted",
    "checkpointStored",
    "replicaEvent",
  ]);
  readonly first = new Map<string, Occurrence>();
  private readonly hosts = new Map<number, HostHistory>();

  observe(event: RunEvent): void {
    const host = this.hosts.get(event.host);
    if (host === undefined) {
      if (event.kind === "started" && event.correct) this.hosts.set(event.host, new HostHistory());
      return;
    }

    const name = `${this.update(host, event)} ${host.epoch > 0} ${host.hasRestarted}`;
    if (!this.first.has(name)) this.first.set(name, { host: event.host, at: Number(event.at - RUN_EPOCH) });
  }

  /** Returns the name of the event. */
  private update(host: HostHistory, event: RunEvent): string {
    switch (event.kind) {
      case "started":
        host.hasRestarted = true;
        return `started ${event.how}`;
      case "persisted":
        return host.describe(event.record);
      case "delivered": {
        const isNewEpoch = event.block.epoch > host.epoch;
        host.epoch = Math.max(host.epoch, event.block.epoch);
        return `delivered ${capped(event.block.height - host.final)} ${isNewEpoch}`;
      }
      case "final":
        host.final = Math.max(host.final, event.height);
        return `final ${capped(event.finality.height - event.height)} ${event.finality.nextValidatorsHash !== undefined}`;
      case "checkpointStored":
        return `checkpoint ${event.stage}`;
      case "replicaEvent":
        return `reported ${event.replicaEvent.kind}`;
      default:
        return event.kind;
    }
  }
}
