/**
 * Replays a *schedule* from the model checker. A schedule is a list of *phases* (rounds), and says for each
 * which messages every replica receives, whether its timers fire and whether it crashes.
 */
import type { Input, Message } from "@touchmark/consensus";
import { bytesToHex, equalBytes, isRejection, MILLISECOND, must, Nanos, SECOND } from "@touchmark/core";
import { fingerprint } from "./fingerprint.ts";
import type { Fixture } from "./fixture.ts";
import { InstantHost, type Output } from "./instant-host.ts";
import { isSignedOnce, type SentMessage, slotOf } from "./messages.ts";

/** The inputs of one replica in one phase. */
export interface Choice {
  readonly received: readonly SentMessage[];
  readonly ticks: boolean;
  /** If set, the replica crashes after this phase and recovers this many WAL records. */
  readonly keptRecords: number | undefined;
}

/** One phase of a schedule: a choice for each replica. */
export interface Step {
  readonly phase: string;
  readonly now: Nanos;
  readonly choices: readonly Choice[];
}

/** Seconds allowed for delivering all heights once the network has healed. */
const HEALING_SECONDS = 60n;
const DELAY: bigint = MILLISECOND;
/** Crashes happen halfway between two phases. */
export const CRASH_AFTER: bigint = MILLISECOND / 2n;

interface Event {
  readonly at: bigint;
  readonly to: InstantHost;
  readonly input: Input;
  /** For a tick, the wake time that scheduled it. */
  readonly wake: Nanos | undefined;
}

function nameOf(message: Message): string {
  return isSignedOnce(message) ? slotOf(message) : message.kind;
}

/** Runs one schedule on fresh replicas, independently of the states that the model checker cached. */
export class ScheduleReplay {
  readonly fixture: Fixture;
  readonly hosts: readonly InstantHost[];
  readonly delivered: Map<number, string>[];
  readonly lines: string[] = [];
  private readonly sent: Map<string, Message>[];
  private readonly byzantineLeader: number | undefined;
  private violation: string | undefined;

  constructor(fixture: Fixture, byzantineLeader: number | undefined) {
    this.fixture = fixture;
    this.byzantineLeader = byzantineLeader;
    this.hosts = fixture.keys.map((_, index) => new InstantHost(fixture, index));
    this.sent = this.hosts.map(() => new Map());
    this.delivered = this.hosts.map(() => new Map());
    for (const host of this.hosts) this.record(host, host.initialize());
  }

  private get correctHosts(): readonly InstantHost[] {
    return this.hosts.filter((it) => it.index !== this.byzantineLeader);
  }

  /** The first safety violation, if any. */
  get firstViolation(): string | undefined {
    return this.violation;
  }

  fingerprintOf(index: number): string {
    return fingerprint(must(this.hosts[index], "a host").currentReplica);
  }

  private record(host: InstantHost, outputs: readonly Output[]): void {
    for (const output of outputs) {
      if (output.kind === "halted") this.violation ??= `replica ${host.index} halts: ${output.diagnosis}`;
      else if (output.kind === "sent") this.recordSent(host, output.message);
      else this.recordBlock(host, output.block.height, bytesToHex(output.block.blockHash));
    }
  }

  private recordSent(host: InstantHost, message: Message): void {
    const sent = must(this.sent[host.index], "the messages sent by the replica");
    const slot = nameOf(message);
    const known = sent.get(slot);
    if (known !== undefined && isSignedOnce(known) && isSignedOnce(message)) {
      const isSame = equalBytes(known.signature, message.signature);
      if (!isSame && host.index !== this.byzantineLeader) {
        this.violation ??= `replica ${host.index} equivocates on ${slot}`;
      }
    }
    sent.set(slot, message);
  }

  private recordBlock(host: InstantHost, height: number, hash: string): void {
    for (const { index } of this.correctHosts) {
      const other = this.delivered[index]?.get(height) ?? hash;
      if (other !== hash && host.index !== this.byzantineLeader) {
        this.violation ??= `replicas ${index} and ${host.index} deliver different blocks at height ${height}`;
      }
    }
    this.delivered[host.index]?.set(height, hash);
  }

  /** Replicas receive only messages sent before the phase, never those sent during it. */
  step({ phase, now, choices }: Step): void {
    this.lines.push(`${phase}:`);
    const inputs = choices.map(({ received }) => received.map((it) => this.findReplayedMessage(it)));
    choices.forEach(({ received, ticks, keptRecords }, index) => {
      const host = must(this.hosts[index], "a host");
      if (index === this.byzantineLeader) return;
      if (ticks) this.record(host, host.step({ now, kind: "tick" }));
      inputs[index]?.forEach(({ sender, message }) => {
        this.record(host, this.receive(host, sender, message, now));
      });
      const description = received.map((it) => it.text).join("; ");
      if (description !== "") this.lines.push(`  ${index} receives ${description}`);
      if (keptRecords === undefined) return;
      this.lines.push(`  ${index} crashes and recovers ${keptRecords} of ${host.records.length} records`);
      this.record(host, host.restart(Nanos.of(now + CRASH_AFTER), keptRecords));
    });
  }

  /** Finds the same message as it was sent in this replay, where its certificates may have other signers. */
  private findReplayedMessage({ sender, message }: SentMessage): {
    readonly sender: number;
    readonly message: Message;
  } {
    if (sender === this.byzantineLeader) return { sender, message };
    return {
      sender,
      message: must(this.sent[sender]?.get(nameOf(message)), "the original of a received message"),
    };
  }

  private receive(host: InstantHost, sender: number, message: Message, now: Nanos): readonly Output[] {
    const verified = this.fixture.verifier.verify(message);
    if (isRejection(verified)) return [];
    return host.step({ now, kind: "message", from: this.fixture.key(sender), message: verified });
  }

  /**
   * Delivers all messages and fires all timers. Returns a violation unless all correct replicas deliver the
   * same blocks at the explored heights.
   */
  heal(from: Nanos): string | undefined {
    const events: Event[] = [];
    const end = from + HEALING_SECONDS * SECOND;
    for (const host of this.correctHosts) {
      host.isExploring = false;
      this.wake(events, host, from);
    }
    for (const host of this.correctHosts) {
      for (const message of host.withheld) this.broadcast(events, host, message, from);
    }
    while (this.violation === undefined && !this.isHealed) {
      let first: Event | undefined;
      for (const it of events) if (first === undefined || it.at < first.at) first = it;
      if (first === undefined || first.at > end) return "some heights were not delivered after healing";
      events.splice(events.indexOf(first), 1);
      if (first.wake !== undefined && first.wake !== first.to.wakeAt) continue;
      const outputs = first.to.step(first.input);
      this.record(first.to, outputs);
      this.send(events, first.to, outputs, first.at);
      this.wake(events, first.to, Nanos.of(first.at));
    }
    return this.violation;
  }

  private get isHealed(): boolean {
    return this.correctHosts.every(({ index }) => {
      return Array.from({ length: this.fixture.heights }, (_, at) => at + 1).every((height) =>
        this.delivered[index]?.has(height),
      );
    });
  }

  private wake(events: Event[], to: InstantHost, now: Nanos): void {
    if (to.wakeAt === undefined) return;
    const at = to.wakeAt > now ? to.wakeAt : Nanos.of(now + 1n);
    if (events.some((it) => it.to === to && it.wake === to.wakeAt)) return;
    events.push({ at, to, input: { now: at, kind: "tick" }, wake: to.wakeAt });
  }

  private send(events: Event[], from: InstantHost, outputs: readonly Output[], now: bigint): void {
    for (const output of outputs) {
      if (output.kind !== "sent") continue;
      // The sender has already received its own broadcast.
      const to = this.correctHosts.filter((other) => {
        return output.to === undefined
          ? other !== from
          : equalBytes(output.to, this.fixture.key(other.index));
      });
      this.post(events, from, to, output.message, now);
    }
  }

  private broadcast(events: Event[], from: InstantHost, message: Message, now: bigint): void {
    this.post(events, from, this.correctHosts, message, now);
  }

  private post(
    events: Event[],
    from: InstantHost,
    to: readonly InstantHost[],
    message: Message,
    now: bigint,
  ): void {
    const at = Nanos.of(now + DELAY);
    const verified = this.fixture.verifier.verify(message);
    if (isRejection(verified)) return;

    for (const recipient of to) {
      const input: Input = {
        now: at,
        kind: "message",
        from: this.fixture.key(from.index),
        message: verified,
      };
      events.push({ at, to: recipient, input, wake: undefined });
    }
  }
}
