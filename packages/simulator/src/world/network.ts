import type { Message } from "@touchmark/consensus";
import type { Prng } from "@touchmark/core";
import type { Scheduler, SimTime } from "./time.ts";

/** A consensus message kind, or one of the kinds that hosts use for transaction bodies. */
export type Traffic = string;

/** A packet in transit. Body traffic has no consensus message. */
export interface Packet {
  readonly from: number;
  readonly to: number;
  readonly traffic: Traffic;
  readonly message: Message | undefined;
}

/** Intercepts packets before they enter a link. It may forward each one now, later or never. */
export type Gate = (packet: Packet, forward: () => void) => void;

/** Delays or drops one class of messages, to provoke bugs that uniformly random faults tend to miss. */
export interface Bias {
  readonly traffic: ReadonlySet<Traffic> | undefined;
  readonly from: ReadonlySet<number> | undefined;
  readonly to: ReadonlySet<number> | undefined;
  /** Delay multiplier. */
  readonly factor: number;
  /** Probability of loss. */
  readonly loss: number;
}

/** The behaviour of links when no fault is active. */
export interface LinkQuality {
  /** Minimum delay, indexed by sender and then receiver. Links may be asymmetric. */
  readonly minDelay: readonly (readonly SimTime[])[];
  /** Maximum jitter. Most messages get far less. */
  readonly spread: SimTime;
  readonly loss: number;
  readonly duplication: number;
  /** Whether messages on one link can overtake each other. */
  readonly reorders: boolean;
}

/** Simulated links between numbered hosts. Messages already in flight survive a disconnection. */
export class Network {
  private readonly scheduler: Scheduler;
  private readonly prng: Prng;
  private readonly quality: LinkQuality;
  private readonly hosts: number;
  /** For each link, the number of active partitions that disconnect it. */
  private readonly partitionCounts: Int32Array;
  /** For each link, the arrival time of the last message. */
  private readonly lastArrival: Float64Array;
  private biases: readonly Bias[] = [];
  private isHealed = false;
  /** Set by scenarios only. */
  gate: Gate | undefined;

  constructor(scheduler: Scheduler, prng: Prng, hosts: number, quality: LinkQuality) {
    this.scheduler = scheduler;
    this.prng = prng;
    this.quality = quality;
    this.hosts = hosts;
    this.partitionCounts = new Int32Array(hosts * hosts);
    this.lastArrival = new Float64Array(hosts * hosts);
  }

  /** Disconnects links in one direction. Overlapping partitions are reference-counted. */
  disconnect(from: readonly number[], to: readonly number[]): void {
    this.adjustPartitions(from, to, 1);
  }

  reconnect(from: readonly number[], to: readonly number[]): void {
    this.adjustPartitions(from, to, -1);
  }

  isDisconnected(from: number, to: number): boolean {
    return (this.partitionCounts[this.link(from, to)] ?? 0) > 0;
  }

  bias(bias: Bias): void {
    this.biases = [...this.biases, bias];
  }

  unbias(bias: Bias): void {
    this.biases = this.biases.filter((it) => it !== bias);
  }

  /** Heals the network permanently: every later message arrives exactly once, with normal delay. */
  heal(): void {
    this.partitionCounts.fill(0);
    this.biases = [];
    // New messages must not queue behind those still in flight on formerly slow links.
    this.lastArrival.fill(0);
    this.isHealed = true;
  }

  /** Calls `deliver` after a delay: never if the message is lost, and twice if it is duplicated. */
  send(from: number, to: number, traffic: Traffic, deliver: () => void, message?: Message): void {
    if (from === to) this.scheduler.after(0, deliver);
    else if (this.gate === undefined) this.transmit(from, to, traffic, deliver);
    else this.gate({ from, to, traffic, message }, () => this.transmit(from, to, traffic, deliver));
  }

  private transmit(from: number, to: number, traffic: Traffic, deliver: () => void): void {
    const link = this.link(from, to);
    if ((this.partitionCounts[link] ?? 0) > 0) return;
    const { loss, factor } = this.degradationOf(from, to, traffic);
    if (loss > 0 && this.prng.chance(loss)) return;
    this.deliverOnce(from, to, factor, deliver);
    const isDuplicated =
      !this.isHealed && this.quality.duplication > 0 && this.prng.chance(this.quality.duplication);
    if (isDuplicated) this.deliverOnce(from, to, factor, deliver);
  }

  private degradationOf(
    from: number,
    to: number,
    traffic: Traffic,
  ): { readonly loss: number; readonly factor: number } {
    let loss = this.isHealed ? 0 : this.quality.loss;
    let factor = 1;
    for (const bias of this.biases) {
      const matches =
        bias.traffic?.has(traffic) !== false && bias.from?.has(from) !== false && bias.to?.has(to) !== false;
      if (!matches) continue;
      loss = Math.max(loss, bias.loss);
      factor *= bias.factor;
    }
    return { loss, factor };
  }

  private deliverOnce(from: number, to: number, factor: number, deliver: () => void): void {
    const link = this.link(from, to);
    const sample = this.prng.fraction();
    // The fourth power gives a long tail, with a median of one sixteenth of the spread.
    const extra = this.quality.spread * sample * sample * sample * sample;
    const delay = Math.ceil(((this.quality.minDelay[from]?.[to] ?? 0) + extra) * factor);
    let at = this.scheduler.now + delay;
    if (!this.quality.reorders) at = Math.max(at, (this.lastArrival[link] ?? 0) + 1);
    this.lastArrival[link] = at;
    this.scheduler.at(at, deliver);
  }

  private adjustPartitions(from: readonly number[], to: readonly number[], by: number): void {
    for (const sender of from) {
      for (const receiver of to) {
        if (sender === receiver) continue;
        const link = this.link(sender, receiver);
        // Reconnecting has no effect after `heal` has cleared all partitions.
        this.partitionCounts[link] = Math.max(0, (this.partitionCounts[link] ?? 0) + by);
      }
    }
  }

  private link(from: number, to: number): number {
    return from * this.hosts + to;
  }
}
