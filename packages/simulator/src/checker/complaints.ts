import type { Message, MessageOf } from "@touchmark/consensus";
import type { RunEvent, RunEventKind } from "../world/events.ts";
import { defaultProgress } from "./progress.ts";
import type { Property, PropertyName, RunEventOf } from "./property.ts";
import type { RunLog } from "./run-log.ts";
import type { ValidatorSet } from "./validator-sets.ts";

/** P-12: a complaint counts for three resend intervals. One is left as a margin for clock drift. */
const CERTAIN_INTERVALS = 2n;

interface Position {
  readonly epoch: number;
  readonly view: number;
}

/** The latest arrival of a complaint or a VIEW-CHANGE at a host. */
interface Arrival {
  readonly message: MessageOf<"complaint" | "viewChange">;
  readonly at: bigint;
  /** False if the host may still have been in an earlier epoch, and ignored the message. */
  readonly isInEpoch: boolean;
  /** Bounds on the height of the host's highest finality certificate at that time. */
  readonly finalMin: number;
  readonly finalMax: number;
}

/** The state of one incarnation. Complaints are not persisted. */
class HostState {
  readonly arrivals = new Map<string, Arrival>();
  /** Where the host last signed. It may have moved on since. */
  position: Position = { epoch: 0, view: 0 };
  final = 0;
  /** When a quorum first opposed the view of `position`. */
  opposedAt: bigint | undefined;
  /** If the host has complained about its view: when it last did so, or may last have had no reason to. */
  silentSince: bigint | undefined;

  arrivalsIn(epoch: number): readonly Arrival[] {
    return [...this.arrivals.values()].filter((it) => it.message.epoch === epoch);
  }
}

function opposedView({ message }: Arrival): number {
  return message.kind === "complaint" ? message.view : message.view - 1;
}

function countSigners(arrivals: readonly Arrival[], except: number): number {
  return new Set(arrivals.map((it) => it.message.validator).filter((it) => it !== except)).size;
}

/**
 * P-5, P-12: a host leaves a view only if a quorum may oppose it, or if f + 1 validators have left. It does not stay
 * in a view that a quorum certainly opposes. `progress` misses both errors, because a leader recovers on healing.
 * A host also repeats its complaint while f + 1 others oppose the view, even if it has no work of its own.
 */
export class Complaints implements Property {
  readonly name: PropertyName = "complaints";
  readonly kinds: readonly RunEventKind[] = [
    "received",
    "signed",
    "complaintRepeated",
    "final",
    "clockSet",
    "replicaEvent",
  ];
  private readonly log: RunLog;
  private readonly lifetimeMax: bigint;
  private readonly hosts = new Map<number, HostState>();
  /** A step of the clock makes the age of a complaint unknown. */
  private readonly steppedClocks = new Set<number>();
  /** No finality certificate exists above the highest FINAL that a correct host has signed. */
  private finalMax = 0;
  private readonly violations: string[] = [];

  constructor(log: RunLog) {
    this.log = log;
    this.lifetimeMax = defaultProgress(log.setup).lag;
  }

  observe(event: RunEvent): void {
    if (this.log.hosts.correct(event.host) === undefined) return;
    const state = this.hosts.get(event.host) ?? new HostState();
    this.hosts.set(event.host, state);
    if (event.kind === "received") {
      this.received(state, event);
    } else if (event.kind === "signed") {
      this.signed(state, event);
    } else if (event.kind === "complaintRepeated") {
      state.silentSince = event.at;
    } else if (event.kind === "replicaEvent" && event.replicaEvent.kind === "newView") {
      state.silentSince = undefined;
    } else if (event.kind === "final") {
      state.final = Math.max(state.final, event.height);
      // A final height may end the epoch, and with it the complaint.
      state.silentSince = undefined;
    } else if (event.kind === "clockSet") {
      this.steppedClocks.add(event.host);
    } else if (event.kind === "replicaEvent" && event.replicaEvent.kind === "clock") {
      // Y-1: unlike `started`, this also marks the incarnation that follows a snapshot.
      if (event.replicaEvent.status === "starting") this.hosts.delete(event.host);
    }
  }

  finish(): readonly string[] {
    return this.violations;
  }

  private indexOf(set: ValidatorSet, host: number): number {
    return set.keys.indexOf(this.log.hosts.get(host)?.key ?? "");
  }

  private received(state: HostState, { host, at, from, message, rejection }: RunEventOf<"received">): void {
    if ((message.kind !== "complaint" && message.kind !== "viewChange") || rejection !== undefined) return;
    const { kind, epoch, view, validator } = message;
    const set = this.log.sets.of(epoch);
    if (set === undefined || (kind === "complaint" && this.indexOf(set, from) !== validator)) return;
    this.checkRepetition(state, host, at);
    const isInEpoch = epoch === state.position.epoch;
    const arrival = { message, at, isInEpoch, finalMin: state.final, finalMax: this.finalMax };
    state.arrivals.set(`${kind} ${epoch} ${view} ${validator}`, arrival);
    if (!isInEpoch || this.steppedClocks.has(host)) return;
    const others = countSigners(this.certainOpposition(state, at), this.indexOf(set, host));
    // With f + 1 others, the host must complain too.
    if (others > set.f && others + 1 >= set.quorum) state.opposedAt ??= at;
  }

  /** Runs before each arrival is recorded. Opposition that is certain then has been so since the previous one. */
  private checkRepetition(state: HostState, host: number, now: bigint): void {
    const { hosts, sets, setup } = this.log;
    const { epoch, view } = state.position;
    const set = sets.of(epoch);
    if (state.silentSince === undefined || set === undefined) return;

    // S-3: a host stops signing once it notices that it has lost its WAL.
    const isWiped = hosts.wipedAt(hosts.get(host)?.key ?? "") !== undefined;
    const isExempt = this.steppedClocks.has(host) || isWiped || state.final < this.finalMax;
    const others = countSigners(this.certainOpposition(state, now), this.indexOf(set, host));
    if (isExempt || others <= set.f) {
      state.silentSince = now;
    } else if (now - state.silentSince > CERTAIN_INTERVALS * setup.params.resendInterval) {
      this.violations.push(
        `host ${host} has not repeated its complaint about view ${view} of epoch ${epoch} since ${state.silentSince}`,
      );
    }
  }

  private certainOpposition(state: HostState, now: bigint): readonly Arrival[] {
    const { epoch, view } = state.position;
    const arrivals = state.arrivalsIn(epoch);
    const movedOn = new Set(
      arrivals.filter((it) => opposedView(it) > view).map((it) => it.message.validator),
    );
    const lifetimeMin = CERTAIN_INTERVALS * this.log.setup.params.resendInterval;
    const isCurrent = ({ message, at, finalMin }: Arrival) =>
      message.kind === "viewChange" || now - at <= lifetimeMin || finalMin === this.finalMax;
    return arrivals.filter(
      (it) => it.isInEpoch && opposedView(it) === view && !movedOn.has(it.message.validator) && isCurrent(it),
    );
  }

  /**
   * Tracks a host's view from the messages that it signs. Reports a VIEW-CHANGE with too few complaints, and
   * a message signed in a view after a quorum has opposed that view.
   */
  private signed(state: HostState, { host, at, message }: RunEventOf<"signed">): void {
    if (message.kind === "final") this.finalMax = Math.max(this.finalMax, message.height);
    if (!showsPosition(message)) return;

    const { kind, epoch, view } = message;
    if (kind === "viewChange" && !this.mayRequest(state, host, message, at)) {
      this.violations.push(
        `host ${host} requested view ${view} of epoch ${epoch} with too few current complaints`,
      );
    }

    const { position, opposedAt } = state;
    if (epoch !== position.epoch || view !== position.view) state.opposedAt = undefined;
    state.position = message;
    state.silentSince = kind === "complaint" ? at : undefined;

    const signedIn = kind === "viewChange" ? view - 1 : view;
    if (opposedAt !== undefined && at > opposedAt && epoch === position.epoch && signedIn === position.view) {
      this.violations.push(
        `host ${host} signed a ${kind} in view ${signedIn} of epoch ${epoch}, which a quorum opposed at ${opposedAt}`,
      );
    }
  }

  private mayRequest(state: HostState, host: number, { epoch, view }: Position, now: bigint): boolean {
    const set = this.log.sets.of(epoch);
    if (set === undefined) return true;
    const self = this.indexOf(set, host);
    const arrivals = state.arrivalsIn(epoch);
    const requests = arrivals.filter(({ message }) => message.kind === "viewChange" && message.view >= view);
    const isExpired = ({ message, at, finalMax }: Arrival) =>
      message.kind === "complaint" &&
      now - at > this.lifetimeMax &&
      state.final > finalMax &&
      !this.steppedClocks.has(host);
    const opposition = arrivals.filter((it) => opposedView(it) === view - 1 && !isExpired(it));
    return countSigners(requests, self) > set.f || countSigners(opposition, self) + 1 >= set.quorum;
  }
}

/** A replica signs these messages only for its current view. */
function showsPosition(message: Message): message is Message & Position {
  return message.kind === "prepare" || message.kind === "complaint" || message.kind === "viewChange";
}
