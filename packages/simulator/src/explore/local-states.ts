/**
 * Stores the states that single replicas reach during model checking, and merges equivalent ones. The model
 * checker explores one *case* (a cluster setup) at a time, in numbered *phases*. In each phase, a replica
 * receives some messages or its timers fire, and it may then crash and restart. A *transition* is one such
 * step: receiving messages, firing timers or restarting.
 */
import type { Message, MessageOf, WalRecord } from "@touchmark/consensus";
import { bytesToHex, bytesToKey, must, type Nanos } from "@touchmark/core";
import { fingerprint, hashKey } from "./fingerprint.ts";
import type { Fixture } from "./fixture.ts";
import { InstantHost, type Output } from "./instant-host.ts";
import { MessageTable, type SentMessage } from "./messages.ts";

type Transition =
  | { readonly kind: "initial" }
  | { readonly kind: "receive"; readonly now: Nanos; readonly received: readonly SentMessage[] }
  | { readonly kind: "tick"; readonly now: Nanos }
  | { readonly kind: "restart"; readonly now: Nanos; readonly keptRecords: number };

/**
 * P-7: a point during a transition at which the replica could crash. It counts the WAL records written, the
 * messages sent and the blocks delivered up to that point.
 */
interface Mark {
  readonly recordCount: number;
  readonly sent: number;
  readonly delivered: number;
}

interface History {
  readonly sent: SentMessage[];
  /** Delivered block ids, by height. */
  readonly delivered: number[];
  violation: string | undefined;
  readonly marks: Mark[];
}

/**
 * One state of one replica. Different sequences of transitions share it if their results are equivalent. It
 * stores the previous state and the transition from there, so the replica can be rebuilt by replay.
 */
export interface LocalState {
  readonly id: number;
  readonly replica: number;
  readonly from: LocalState | undefined;
  readonly transition: Transition;
  readonly phase: number;
  /** How many times the replica has started. Greater than 1 after a restart. */
  readonly incarnation: number;
  readonly recordCount: number;
  readonly sent: readonly SentMessage[];
  readonly delivered: readonly number[];
  readonly violation: string | undefined;
  readonly marks: readonly Mark[];
}

/** How many replica objects to cache, so that most steps need no replay. */
const HOST_CACHE_SIZE = 1_000;

export interface LocalStatesOptions {
  /** Whether states with different WAL contents count as different. Needed if replicas can restart. */
  readonly comparesWal: boolean;
  readonly isDeliverableAfter: (phase: number, message: Message) => boolean;
}

/** Keeps one object per distinct replica state, and caches the result of each transition. */
export class LocalStates {
  readonly messages: MessageTable;
  readonly initialStates: readonly LocalState[];
  /** The number of transitions computed without a cache hit. */
  steps = 0;
  private readonly fixture: Fixture;
  private readonly options: LocalStatesOptions;
  private readonly byKey = new Map<string, LocalState>();
  private readonly transitions = new Map<string, LocalState>();
  private readonly blockIds = new Map<string, number>();
  private readonly hostCache = new Map<LocalState, InstantHost>();
  /** The number of WAL records that each replica has in its initial state. */
  private readonly initialRecordCounts: number[] = [];
  private readonly stateCounts: number[] = [];

  constructor(fixture: Fixture, options: LocalStatesOptions) {
    this.fixture = fixture;
    this.options = options;
    this.messages = new MessageTable(fixture);
    this.initialStates = fixture.keys.map((_, replica) => this.createInitialState(replica));
  }

  private createInitialState(replica: number): LocalState {
    const host = new InstantHost(this.fixture, replica);
    const outputs = applyTo(host, { kind: "initial" });
    this.initialRecordCounts[replica] = host.records.length;
    return this.intern(host, undefined, { kind: "initial" }, -1, outputs);
  }

  /**
   * Passes messages to the replica and returns its next state. Call this even with an empty list, because it
   * also moves the state to the new phase. Sent messages that no later phase delivers then stop counting when
   * states are compared, so more states can be merged.
   */
  receive(local: LocalState, phase: number, now: Nanos, received: readonly SentMessage[]): LocalState {
    return this.applyTransition(
      local,
      phase,
      { kind: "receive", now, received },
      `h${received.map((it) => it.id).join()}`,
    );
  }

  tick(local: LocalState, phase: number, now: Nanos): LocalState {
    return this.applyTransition(local, phase, { kind: "tick", now }, "t");
  }

  /**
   * P-7: all states that the replica can be in after a crash and restart. The crash may lose any number of
   * the newest WAL records, but only records written in this phase.
   */
  statesAfterCrash(local: LocalState, phase: number, now: Nanos): readonly LocalState[] {
    return [
      ...new Set(
        this.survivingRecordCounts(local, phase).map((keptRecords) =>
          this.restart(local, phase, now, keptRecords),
        ),
      ),
    ];
  }

  /** Lists how many WAL records could survive a crash in this phase, from the most to the fewest. */
  survivingRecordCounts(local: LocalState, phase: number): readonly number[] {
    const minRecordCount =
      local.phase === phase ? must(local.marks[0], "a mark").recordCount : local.recordCount;
    return Array.from(
      { length: local.recordCount - minRecordCount + 1 },
      (_, lost) => local.recordCount - lost,
    );
  }

  restart(local: LocalState, phase: number, now: Nanos, keptRecords: number): LocalState {
    return this.applyTransition(local, phase, { kind: "restart", now, keptRecords }, `r${keptRecords}`);
  }

  /** How many WAL records must survive a crash in state `from` for the replica to restart in state `to`. */
  recordCountToReach(from: LocalState, to: LocalState, phase: number, now: Nanos): number | undefined {
    return this.survivingRecordCounts(from, phase).find(
      (keptRecords) => this.restart(from, phase, now, keptRecords) === to,
    );
  }

  private applyTransition(
    local: LocalState,
    phase: number,
    transition: Transition,
    name: string,
  ): LocalState {
    const key = `${local.replica}/${local.id}/${phase}/${name}`;
    const known = this.transitions.get(key);
    if (known !== undefined) return known;
    const host = this.checkOut(local);
    this.steps += 1;
    const next = this.intern(host, local, transition, phase, applyTo(host, transition));
    this.transitions.set(key, next);
    return next;
  }

  /** Returns a replica in this state. The caller owns it and may mutate it. */
  checkOut(local: LocalState): InstantHost {
    const cached = this.hostCache.get(local);
    if (cached !== undefined) {
      this.hostCache.delete(local);
      return cached;
    }
    const host = new InstantHost(this.fixture, local.replica);
    for (const transition of pathTo(local)) applyTo(host, transition);
    return host;
  }

  fingerprintOf(local: LocalState): string {
    const host = this.checkOut(local);
    this.cache(local, host);
    return fingerprint(host.currentReplica);
  }

  /**
   * Returns the one `LocalState` for the host's key, so that schedules that reach equal states are explored
   * once. The state keeps the first transition that reached it.
   */
  private intern(
    host: InstantHost,
    from: LocalState | undefined,
    transition: Transition,
    phase: number,
    outputs: readonly Output[],
  ): LocalState {
    const history = this.historyOf(host, from, transition, outputs);
    const key = this.keyOf(host, phase, history);
    const known = this.byKey.get(key);
    if (known !== undefined) return known;

    const id = this.stateCounts[host.index] ?? 0;
    this.stateCounts[host.index] = id + 1;
    const origin = { id, replica: host.index, from, transition, phase };
    const local: LocalState = {
      ...origin,
      incarnation: host.incarnation,
      recordCount: host.records.length,
      ...history,
    };

    this.byKey.set(key, local);
    this.cache(local, host);
    return local;
  }

  private cache(local: LocalState, host: InstantHost): void {
    this.hostCache.set(local, host);
    if (this.hostCache.size <= HOST_CACHE_SIZE) return;
    for (const oldest of this.hostCache.keys()) {
      this.hostCache.delete(oldest);
      return;
    }
  }

  private keyOf(host: InstantHost, phase: number, { sent, delivered, violation, marks }: History): string {
    const parts = [
      `${host.index}/${host.incarnation}`,
      // Leave out sent messages that no later phase delivers. For a restarted replica, keep those that it
      // could still contradict by signing a different message (P-7).
      sent
        .filter((it) => this.affectsLaterPhases(it, host, phase))
        .map((it) => it.id)
        .join(),
      delivered.join(),
      violation ?? "",
      fingerprint(host.currentReplica),
    ];
    if (this.options.comparesWal && host.incarnation === 1) {
      // P-7: include what a crash could lose and what a restart would recover.
      const initialCount = this.initialRecordCounts[host.index] ?? 0;
      const lost = marks.map((it) => `${it.recordCount}-${it.sent}-${it.delivered}`);
      parts.push(`${phase}`, lost.join(), ...host.records.slice(initialCount).map(recordText));
    }
    return hashKey(parts.join("|"));
  }

  private affectsLaterPhases({ message }: SentMessage, host: InstantHost, phase: number): boolean {
    if (this.options.isDeliverableAfter(phase, message)) return true;
    const view = message.view ?? host.view;
    return host.incarnation > 1 && view >= host.view;
  }

  private historyOf(
    host: InstantHost,
    from: LocalState | undefined,
    transition: Transition,
    outputs: readonly Output[],
  ): History {
    const { sent, delivered } = this.historyBefore(from, transition);
    const { violation } = from ?? { violation: undefined };
    const history: History = { sent: [...sent], delivered: [...delivered], violation, marks: [] };
    const mark = (recordCount: number): void => {
      history.marks.push({ recordCount, sent: history.sent.length, delivered: history.delivered.length });
    };
    mark(from?.recordCount ?? 0);
    for (const output of outputs) {
      this.record(host.index, output, history);
      mark(output.recordCount);
    }
    return history;
  }

  /**
   * The messages sent and blocks delivered before a transition. A host holds these back until earlier WAL
   * records are durable (P-7), so a crash that loses such records also cancels them.
   */
  private historyBefore(
    from: LocalState | undefined,
    transition: Transition,
  ): Pick<LocalState, "sent" | "delivered"> {
    if (from === undefined) return { sent: [], delivered: [] };
    if (transition.kind !== "restart" || transition.keptRecords === from.recordCount) return from;
    const mark = from.marks.findLast((it) => it.recordCount <= transition.keptRecords);
    if (mark === undefined || !this.fixture.hostBehaviour.waitsForDisk) return from;
    return { sent: from.sent.slice(0, mark.sent), delivered: from.delivered.slice(0, mark.delivered) };
  }

  private record(replica: number, output: Output, history: History): void {
    const { sent, delivered } = history;
    if (output.kind === "halted") history.violation ??= `replica ${replica} halts: ${output.diagnosis}`;
    else if (output.kind === "delivered") {
      const { height, blockHash } = output.block;
      const block = this.internBlockHash(bytesToHex(blockHash));
      const known = delivered[height - 1] ?? block;
      if (known !== block) history.violation ??= `replica ${replica} delivers two blocks at height ${height}`;
      delivered[height - 1] = block;
    } else {
      const message = this.messages.find(replica, output.message);
      if (message === undefined || sent.includes(message)) return;
      const other = sent.find((it) => it.slot === message.slot && it.signatureKey !== message.signatureKey);
      if (other !== undefined) history.violation ??= `replica ${replica} equivocates on ${message.slot}`;
      sent.push(message);
    }
  }

  /** Maps a block hash to a small id, starting at 1. */
  internBlockHash(hash: string): number {
    const known = this.blockIds.get(hash) ?? this.blockIds.size + 1;
    this.blockIds.set(hash, known);
    return known;
  }
}

/** Serializes only the part of a WAL record that affects recovery, so that more states can be merged. */
function recordText(record: WalRecord): string {
  if (record.kind === "acceptedView") return newViewText(record.newView);
  if (record.kind !== "sent") return fingerprint(record);
  const { message } = record;
  if (message.kind === "viewChange") return `viewChange ${message.view}`;
  return message.kind === "newView" ? newViewText(message) : fingerprint(record);
}

function newViewText({ kind, view, chosen, viewChanges }: MessageOf<"newView">): string {
  const cuts = viewChanges.flatMap((it) =>
    it.prepared.map(({ certificate }) => bytesToKey(certificate.digest)),
  );
  return `${kind} ${view} ${fingerprint(chosen)} ${[...new Set(cuts)].sort((a, b) => (a < b ? -1 : 1)).join()}`;
}

function pathTo(local: LocalState): readonly Transition[] {
  const path: Transition[] = [];
  for (let at: LocalState | undefined = local; at !== undefined; at = at.from) path.push(at.transition);
  return path.reverse();
}

function applyTo(host: InstantHost, transition: Transition): readonly Output[] {
  const { fixture } = host;
  switch (transition.kind) {
    case "initial":
      return host.initialize();
    case "tick":
      return host.step({ now: transition.now, kind: "tick" });
    case "restart":
      return host.restart(transition.now, transition.keptRecords);
    case "receive":
      return transition.received.flatMap(({ sender, verified: message }) =>
        host.step({ now: transition.now, kind: "message", from: fixture.key(sender), message }),
      );
  }
}
