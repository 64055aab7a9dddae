/**
 * The model checker's search. A run is a fixed list of *phases*, each of which delivers some kinds of message
 * or fires the timers. A *schedule* chooses which messages each replica receives in each phase, and which
 * replicas crash. The search tries every schedule and looks for safety violations.
 */
import type { Message } from "@touchmark/consensus";
import { GRACE_MAX } from "@touchmark/consensus/internal";
import { MILLISECOND, must, Nanos, type Prng } from "@touchmark/core";
import type { ByzantineLeader } from "./byzantine-leader.ts";
import { CLUSTER_SIZE, type Fixture } from "./fixture.ts";
import { type LocalState, LocalStates } from "./local-states.ts";
import type { SentMessage } from "./messages.ts";
import { type DeliveryPhase, isDeliveredIn, type Phase } from "./phase.ts";
import { type Choice, CRASH_AFTER, type Step } from "./replay.ts";

/** The crashes that a schedule may contain, and the phases after which they may occur. */
export interface Crashes {
  readonly who: "nobody" | "one" | "all";
  readonly isAllowedAfter: (phase: number) => boolean;
}

export interface Space {
  readonly phases: readonly Phase[];
  readonly crashes: Crashes;
}

/** A state that one replica can reach in a phase, and the number of message subsets that lead to it. */
interface Option {
  readonly next: LocalState;
  readonly count: number;
  readonly received: readonly SentMessage[];
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/** Maps each cluster state after a phase, encoded as a number, to how many schedules reach it. */
export type Layer = Map<number, number>;

export interface FoundViolation {
  readonly phase: number;
  readonly state: readonly LocalState[];
  readonly description: string;
}

/**
 * The maximum number of states per replica and phase. To save memory, a cluster state is encoded as one
 * number in this base. Each digit is the index of one replica's state.
 */
const BASE = 8_192;

/** Enumerates all reachable cluster states breadth first, one phase at a time. */
export class Explorer {
  readonly localStates: LocalStates;
  readonly layers: { readonly slots: readonly (readonly LocalState[])[]; readonly states: Layer }[] = [];
  readonly fixture: Fixture;
  readonly space: Space;
  readonly byzantineLeader: ByzantineLeader | undefined;
  private readonly options = new Map<string, readonly Option[]>();
  private slots: LocalState[][] = [];
  private slotOf = new Map<LocalState, number>();
  states = 0;
  found: FoundViolation | undefined;

  constructor(
    fixture: Fixture,
    space: Space,
    createByzantineLeader: ((localStates: LocalStates) => ByzantineLeader) | undefined,
  ) {
    this.fixture = fixture;
    this.space = space;
    const hasByzantineLeader = createByzantineLeader !== undefined;
    this.localStates = new LocalStates(fixture, {
      comparesWal: space.crashes.who !== "nobody",
      isDeliverableAfter: (phase, message) =>
        space.phases.some(
          (it, at) =>
            at > phase && (isDeliveredIn(it, message) || (hasByzantineLeader && certifies(it, message))),
        ),
    });
    this.byzantineLeader = createByzantineLeader?.(this.localStates);

    this.beginLayer();
    const first: Layer = new Map();
    this.add(first, this.localStates.initialStates, 1, -1);
    this.endLayer(first);
  }

  private beginLayer(): void {
    this.slots = Array.from({ length: CLUSTER_SIZE }, () => []);
    this.slotOf = new Map();
  }

  private endLayer(states: Layer): void {
    this.layers.push({ slots: this.slots, states });
    this.states += states.size;
  }

  private slot(local: LocalState): number {
    const known = this.slotOf.get(local);
    if (known !== undefined) return known;
    const slots = must(this.slots[local.replica], "a replica's states");
    const slot = slots.length;
    if (slot >= BASE) {
      throw new Error(`A replica has more than ${BASE} states in one phase. Explore a smaller case.`);
    }
    slots.push(local);
    this.slotOf.set(local, slot);
    return slot;
  }

  private add(layer: Layer, state: readonly LocalState[], count: number, phase: number): void {
    let key = 0;
    for (const local of state) key = key * BASE + this.slot(local);
    const known = layer.get(key);
    layer.set(key, (known ?? 0) + count);
    if (known === undefined && this.found === undefined) this.check(state, phase);
  }

  private check(state: readonly LocalState[], phase: number): void {
    const description = violationOf(state, this.byzantineLeader === undefined ? 0 : 1);
    if (description !== undefined) this.found = { phase, state: [...state], description };
  }

  *statesOf(at: number): Iterable<readonly [readonly LocalState[], number]> {
    const { slots, states } = must(this.layers[at], "a layer");
    for (const [key, count] of states) yield [this.decode(slots, key), count];
  }

  private decode(slots: readonly (readonly LocalState[])[], key: number): readonly LocalState[] {
    const state: LocalState[] = [...this.localStates.initialStates];
    let rest = key;
    for (let replica = CLUSTER_SIZE - 1; replica >= 0; replica--) {
      const slot = rest % BASE;
      rest = (rest - slot) / BASE;
      state[replica] = must(slots[replica]?.[slot], "a state");
    }
    return state;
  }

  /** Explores all phases, or stops at the first violation. */
  run(): void {
    for (let phase = 0; phase < this.space.phases.length && this.found === undefined; phase++) {
      this.advance(phase);
    }
  }

  private crashTime(phase: number): Nanos {
    return Nanos.of(this.now(phase) + CRASH_AFTER);
  }

  now(phase: number): Nanos {
    const timeouts = this.space.phases.slice(0, phase + 1).filter((it) => it.kind === "timeout").length;
    // Phases are 1 ms apart, and a timeout phase advances time past the view timeout.
    const timeout = 3n * this.fixture.params.viewTimeout + GRACE_MAX;
    const at = BigInt(phase) * MILLISECOND + BigInt(timeouts) * timeout;
    return Nanos.of(this.fixture.startTime + at);
  }

  /** Picks a random schedule and returns the state after each of its phases. */
  randomSchedule(prng: Prng): readonly { readonly step: Step; readonly state: readonly LocalState[] }[] {
    const { phases, crashes } = this.space;
    const crashPhase = prng.below(phases.length);
    let state: readonly LocalState[] = this.localStates.initialStates;
    return phases.map((at, phase) => {
      const options = this.optionsOf(state, at, phase).map((it) => prng.pick(it));
      const isCrash = crashes.who === "one" ? phase === crashPhase : crashes.isAllowedAfter(phase);
      const crashed = crashes.who === "one" ? prng.below(CLUSTER_SIZE) : undefined;
      const choices = options.map(({ received, next }, replica): Choice => {
        const keptRecords =
          isCrash && (crashed ?? replica) === replica
            ? prng.pick(this.localStates.survivingRecordCounts(next, phase))
            : undefined;
        return { received, keptRecords, ticks: at.kind === "timeout" };
      });
      state = options.map(({ next }, replica) => {
        const keptRecords = choices[replica]?.keptRecords;
        return keptRecords === undefined
          ? next
          : this.localStates.restart(next, phase, this.crashTime(phase), keptRecords);
      });
      return { step: { phase: at.name, now: this.now(phase), choices }, state };
    });
  }

  /** Reconstructs a schedule that reaches `state` after `phase`. */
  pathTo(state: readonly LocalState[], phase: number): readonly Step[] {
    const steps: Step[] = [];
    let target = state;
    for (let at = phase; at >= 0; at--) {
      const [before, step] = this.stepTo(target, at);
      steps.push(step);
      target = before;
    }
    return steps.reverse();
  }

  private stepTo(target: readonly LocalState[], phase: number): readonly [readonly LocalState[], Step] {
    const at = must(this.space.phases[phase], "a phase");
    for (const [state] of this.statesOf(phase)) {
      const choices = this.choicesTo(target, this.optionsOf(state, at, phase), phase);
      if (choices === undefined) continue;
      const ticks = at.kind === "timeout";
      const step = { phase: at.name, now: this.now(phase), choices: choices.map((it) => ({ ...it, ticks })) };
      return [state, step];
    }
    throw new Error("No predecessor found for a reached state.");
  }

  private choicesTo(
    target: readonly LocalState[],
    options: readonly (readonly Option[])[],
    phase: number,
  ): readonly Pick<Choice, "received" | "keptRecords">[] | undefined {
    const choices: Pick<Choice, "received" | "keptRecords">[] = [];
    for (const [replica, to] of target.entries()) {
      const choice = this.choiceTo(to, options[replica] ?? [], phase);
      if (choice === undefined) return undefined;
      choices.push(choice);
    }
    const crashed = choices.filter((it) => it.keptRecords !== undefined).length;
    const { who } = this.space.crashes;
    const crashCount = who === "all" ? CLUSTER_SIZE : 1;
    return crashed === 0 || crashed === crashCount ? choices : undefined;
  }

  private choiceTo(
    to: LocalState,
    options: readonly Option[],
    phase: number,
  ): Pick<Choice, "received" | "keptRecords"> | undefined {
    for (const { next, received } of options) {
      if (next === to) return { received, keptRecords: undefined };
      if (to.incarnation === next.incarnation || !this.space.crashes.isAllowedAfter(phase)) continue;
      const keptRecords = this.localStates.recordCountToReach(next, to, phase, this.crashTime(phase));
      if (keptRecords !== undefined) return { received, keptRecords };
    }
    return undefined;
  }

  private advance(phase: number): void {
    const at = must(this.space.phases[phase], "a phase");
    const next: Layer = new Map();
    this.beginLayer();
    for (const [state, count] of this.statesOf(phase)) {
      const options = this.optionsOf(state, at, phase);
      this.combine(next, options, count, phase);
    }
    this.crash(next, phase);
    this.endLayer(next);
  }

  /** P-7: adds the states reached by crashing after this phase. Crashes occur at most once per schedule. */
  private crash(layer: Layer, phase: number): void {
    const { who, isAllowedAfter } = this.space.crashes;
    if (who === "nobody" || !isAllowedAfter(phase) || this.found !== undefined) return;
    const now = this.crashTime(phase);
    for (const [key, count] of [...layer]) {
      const state = this.decode(this.slots, key);
      if (state.some((it) => it.incarnation > 1)) continue;
      const restarted = state.map((local) =>
        this.localStates.statesAfterCrash(local, phase, now).map((next) => optionOf(next)),
      );
      const unchanged = state.map((local) => [optionOf(local)]);
      if (who === "all") {
        this.combine(layer, restarted, count, phase);
      } else {
        state.forEach((_, replica) => {
          const options = unchanged.map((it, at) => (at === replica ? must(restarted[at], "options") : it));
          this.combine(layer, options, count, phase);
        });
      }
    }
  }

  private optionsOf(state: readonly LocalState[], at: Phase, phase: number): readonly (readonly Option[])[] {
    const now = this.now(phase);
    if (at.kind === "timeout") {
      return state.map((local) => [
        optionOf(this.isByzantine(local) ? local : this.localStates.tick(local, phase, now)),
      ]);
    }
    const sent = state.map((local) => (this.isByzantine(local) ? [] : sentIn(local, at)));
    const forged = this.byzantineLeader?.messagesFor(at, state) ?? [];
    return state.map((local) => {
      if (this.isByzantine(local)) return [optionOf(local)];
      if (!isRecipient(at, local.replica === this.fixture.leaderOf(at.view))) {
        return [optionOf(this.localStates.receive(local, phase, now, []))];
      }
      const others = sent.filter((it, sender) => it.length > 0 && sender !== local.replica);
      return this.receiveOptions(local, at, phase, others, forged);
    });
  }

  private isByzantine(local: LocalState): boolean {
    return this.byzantineLeader !== undefined && local.replica === this.byzantineLeader.index;
  }

  /** Tries every allowed subset of the peers' messages, combined with at most one Byzantine message. */
  private receiveOptions(
    local: LocalState,
    at: DeliveryPhase,
    phase: number,
    sent: readonly (readonly SentMessage[])[],
    forged: readonly SentMessage[],
  ): readonly Option[] {
    const key = [
      `${local.replica}/${local.id}/${phase}`,
      ...sent.flat().map(idOf),
      "",
      ...forged.map(idOf),
    ].join();
    const known = this.options.get(key);
    if (known !== undefined) return known;

    const found = new Map<LocalState, Mutable<Option>>();
    // Bit i of a mask says whether the messages in `sent[i]` arrive.
    const fullMask = (1 << sent.length) - 1;
    for (let mask = 0; mask <= fullMask; mask++) {
      const isAllowed = at.subsets === "any" || mask === fullMask || (mask === 0 && at.subsets !== "all");
      if (!isAllowed) continue;

      const subset = sent.filter((_, bit) => ((mask >> bit) & 1) === 1).flat();
      for (const forgedMessage of [undefined, ...forged]) {
        const received =
          forgedMessage === undefined
            ? subset
            : [...subset, forgedMessage].sort((a, b) => a.sender - b.sender);
        const next = this.localStates.receive(local, phase, this.now(phase), received);
        const option = found.get(next);
        if (option === undefined) found.set(next, { next, count: 1, received });
        else option.count += 1;
      }
    }

    const options = [...found.values()];
    this.options.set(key, options);
    return options;
  }

  /**
   * Adds every combination of the four replicas' options to the layer. Their counts of schedules multiply.
   */
  private combine(layer: Layer, options: readonly (readonly Option[])[], count: number, phase: number): void {
    const [first = [], second = [], third = [], fourth = []] = options;
    for (const a of first) {
      for (const b of second) {
        for (const c of third) {
          for (const d of fourth) {
            const state = [a.next, b.next, c.next, d.next];
            this.add(layer, state, count * a.count * b.count * c.count * d.count, phase);
            if (this.found !== undefined) return;
          }
        }
      }
    }
  }
}

function isRecipient({ recipients }: DeliveryPhase, isLeader: boolean): boolean {
  return recipients === "all" || (recipients === "leader") === isLeader;
}

function optionOf(next: LocalState): Option {
  return { next, count: 1, received: [] };
}

/** Whether the Byzantine leader could use this PREPARE in a certificate that it sends in `phase`. */
function certifies(phase: Phase, message: Message): boolean {
  if (phase.kind !== "deliver" || message.kind !== "prepare") return false;
  return phase.slots.some((it) => it.kind === "viewChange" || it.kind === "preprepare");
}

function sentIn(local: LocalState, phase: DeliveryPhase): readonly SentMessage[] {
  return local.sent.filter((it) => isDeliveredIn(phase, it.message));
}

function idOf({ id }: SentMessage): number {
  return id;
}

/** Returns the first safety violation by one correct replica or between two. */
function violationOf(state: readonly LocalState[], firstCorrectReplica: number): string | undefined {
  for (let i = firstCorrectReplica; i < state.length; i++) {
    const local = must(state[i], "a replica");
    if (local.violation !== undefined) return local.violation;
    for (let j = firstCorrectReplica; j < i; j++) {
      const other = must(state[j], "a replica");
      const heights = Math.min(local.delivered.length, other.delivered.length);
      for (let at = 0; at < heights; at++) {
        if (local.delivered[at] !== other.delivered[at]) {
          return `replicas ${j} and ${i} deliver different blocks at height ${at + 1}`;
        }
      }
    }
  }
  return undefined;
}
