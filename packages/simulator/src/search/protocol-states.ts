import type { Message } from "@touchmark/consensus";
import type { RunEvent, RunEventKind, RunListener, StorageStage } from "../world/events.ts";

/** The states that faults at random times seldom produce. A search reports how many runs reached each. */
export const RARE_STATES = [
  "crash between a write and a send",
  "restart during a view change",
  "restart after votes in two views",
  "view change with a committed cut",
  "view change with a full window",
  "new view that proposes cuts again",
  "new view with conflicting certificates",
  "epoch change with a view change pending",
  "snapshot adopted",
  "snapshot download from an adversary",
  "crash during a snapshot sync",
  "crash before a checkpoint is durable",
  "crash before a checkpoint's state is durable",
  "crash during WAL truncation",
  "checkpoint with votes above it",
] as const;
export type RareState = (typeof RARE_STATES)[number];

/** Counts above this are not distinguished. */
const COUNT_MAX = 3;

/** What a correct host has signed and learned, as far as its events show. */
class HostState {
  view = 0;
  isChangingView = false;
  /** Whether the host has restarted since it entered its view or asked for it. */
  hasRestarted = false;
  unsent: Message | undefined;
  delivered = 0;
  final = 0;
  epoch = 0;
  /** For each height, the number of views in which the host has prepared a cut. */
  readonly prepared = new Map<number, number>();
  committed = 0;
  /** The stage of the newest checkpoint since the host started. */
  checkpoint: "written" | StorageStage | undefined;
  /** From the first request for chunks until the snapshot's state is installed. */
  isSyncing = false;

  get open(): readonly number[] {
    return [...this.prepared].flatMap(([height, views]) => (height > this.final ? views : []));
  }

  get summary(): string {
    const { open, view, committed, delivered, final } = this;
    const counts = [view, open.length, Math.max(0, ...open), committed - delivered, delivered - final];
    const flags = [this.isChangingView, this.hasRestarted, this.epoch > 0];
    return [...counts.map((it) => Math.max(0, Math.min(COUNT_MAX, it))), ...flags.map(Number)].join("");
  }
}

/** Records the protocol states of a run. A state is an event together with a summary of its host. */
export class ProtocolStates implements RunListener {
  readonly kinds: ReadonlySet<RunEventKind> = new Set([
    "started",
    "crashed",
    "signed",
    "sent",
    "delivered",
    "adopted",
    "checkpoint",
    "checkpointStored",
    "executed",
    "final",
    "replicaEvent",
  ]);
  readonly reached = new Set<string>();
  /** The view that a correct host entered most recently in the newest epoch. */
  view = 0;
  /** The last height before the newest epoch. */
  epochStart = 0;
  private epoch = 0;
  private readonly window: number;
  private readonly hosts = new Map<number, HostState>();

  constructor(window: number) {
    this.window = window;
  }

  observe(event: RunEvent): void {
    if (event.kind === "started" && event.correct && !this.hosts.has(event.host)) {
      this.hosts.set(event.host, new HostState());
    }
    const host = this.hosts.get(event.host);
    if (host === undefined) return;
    const name = this.update(host, event);
    if (name !== undefined) this.reached.add(`${name} ${host.summary}`);
  }

  private reach(state: RareState, condition = true): void {
    if (condition) this.reached.add(state);
  }

  /** Returns the name of the event, if it is one that distinguishes states. */
  private update(host: HostState, event: RunEvent): string | undefined {
    switch (event.kind) {
      case "crashed":
        this.reach("crash between a write and a send", host.unsent !== undefined);
        this.reach("restart during a view change", host.isChangingView);
        this.reach(
          "restart after votes in two views",
          host.open.some((views) => views > 1),
        );
        this.reach("crash during a snapshot sync", host.isSyncing);
        this.reach("crash before a checkpoint is durable", host.checkpoint === "written");
        this.reach("crash before a checkpoint's state is durable", host.checkpoint === "synced");
        this.reach("crash during WAL truncation", host.checkpoint === "flushed");
        [host.checkpoint, host.isSyncing] = [undefined, false];
        host.hasRestarted = true;
        return `crashed ${host.unsent?.kind ?? ""}`;
      case "signed":
        return this.signed(host, event.message);
      case "sent":
        if (event.message === host.unsent) host.unsent = undefined;
        if (event.message.kind !== "getChunks") return undefined;
        host.isSyncing = true;
        this.reach("snapshot download from an adversary", !this.hosts.has(event.to));
        return "getChunks";
      case "executed":
        host.isSyncing = false;
        return undefined;
      case "checkpoint":
        host.checkpoint = "written";
        this.reach("checkpoint with votes above it", host.committed > event.state.height);
        return undefined;
      case "checkpointStored":
        host.checkpoint = event.stage;
        return undefined;
      case "delivered":
        host.delivered = event.block.height;
        this.enterEpoch(host, event.block.epoch);
        if (event.block.epoch > this.epoch) {
          [this.epoch, this.epochStart, this.view] = [host.epoch, host.delivered - 1, host.view];
        }
        return undefined;
      case "adopted":
        this.reach("snapshot adopted", event.height > host.delivered);
        return "adopted";
      case "final":
        host.final = Math.max(host.final, event.finality.height);
        return undefined;
      case "replicaEvent":
        return this.reported(host, event);
      default:
        return undefined;
    }
  }

  private enterEpoch(host: HostState, epoch: number): void {
    if (epoch <= host.epoch) return;
    this.reach("epoch change with a view change pending", host.isChangingView);
    this.reached.add(`epoch ${host.summary}`);
    [host.epoch, host.view, host.isChangingView] = [epoch, 0, false];
  }

  private reported(
    host: HostState,
    { replicaEvent }: Extract<RunEvent, { kind: "replicaEvent" }>,
  ): string | undefined {
    if (replicaEvent.kind === "rejectedCut") return `rejected ${replicaEvent.reason.split(" lane")[0]}`;
    if (replicaEvent.kind !== "newView") return undefined;
    [host.view, host.isChangingView, host.hasRestarted] = [replicaEvent.view, false, false];
    if (host.epoch === this.epoch) this.view = host.view;
    return "entered view";
  }

  private signed(host: HostState, message: Message): string | undefined {
    if (message.kind === "pong" || !("epoch" in message)) return undefined;
    this.enterEpoch(host, message.epoch);
    host.unsent = message;
    switch (message.kind) {
      case "prepare":
        host.prepared.set(message.height, (host.prepared.get(message.height) ?? 0) + 1);
        break;
      case "commit":
        host.committed = Math.max(host.committed, message.height);
        break;
      case "viewChange":
        [host.view, host.isChangingView] = [message.view, true];
        this.reach("view change with a committed cut", host.committed > host.final);
        this.reach("view change with a full window", message.prepared.length >= Math.max(2, this.window));
        break;
      case "newView": {
        const prepared = message.viewChanges.flatMap((it) => it.prepared);
        const countOf = (names: readonly string[]) => new Set(names).size;
        const hasConflict =
          countOf(prepared.map((it) => `${it.certificate.digest}`)) >
          countOf(prepared.map((it) => `${it.cut.height}`));
        this.reach("new view that proposes cuts again", message.chosen.length > 0);
        this.reach("new view with conflicting certificates", hasConflict);
        const bases = countOf(message.viewChanges.map((it) => `${it.finality?.height}`));
        return `newView ${message.chosen.length} ${hasConflict} ${bases} ${countOf(prepared.map((it) => `${it.certificate.view}`))}`;
      }
      default:
        break;
    }
    return message.kind === "custom" ? message.name : message.kind;
  }
}
