/** The optional model of a host's CPU time and bandwidth. docs/guide/capacity.md lists what it includes. */
import { type Effect, type Input, type Message, message as messageSchema } from "@touchmark/consensus";
import { encode } from "@touchmark/core";
import { type Cores, Thread } from "./cores.ts";
import { MILLIS, type Scheduler, SECONDS, type SimTime } from "./time.ts";

/** CPU times in nanoseconds, unless stated otherwise. */
export interface Costs {
  /** Consensus thread: making or verifying one signature of a message. */
  readonly sign: number;
  readonly verify: number;
  /** Consensus thread: one write to a peer's connection, or one read from it. */
  readonly packet: number;
  /** Consensus thread: encoding or decoding, encrypting and hashing one byte of a packet. */
  readonly byte: number;
  /** Consensus thread: the replica's work for a peer's message, for a sighting, and for a delivered block. */
  readonly message: number;
  readonly sighting: number;
  readonly block: number;
  /** Consensus thread: the work of the mempool, the replica and the WAL for a new transaction. */
  readonly arrival: number;
  /** Consensus thread: starting the WAL write of a signed message. */
  readonly walWrite: number;
  /** The time until that write is durable. It needs no CPU. */
  readonly walSync: number;
  readonly verifyTransfer: number;
  readonly executeBlock: number;
  readonly executeTransfer: number;
  /** API thread of the validator that the client uses. */
  readonly apiRequest: number;
  readonly apiTransfer: number;
  /** Garbage collection, compilation, database writes and the index, as a share of all other CPU time. */
  readonly backgroundShare: number;
}

export interface Hardware {
  readonly costs: Costs;
  readonly cores: number;
  /** Whether all hosts share these cores. */
  readonly isShared: boolean;
  /** The node's setting `threads.verifiers`. */
  readonly verifiers: number;
  /** The bandwidth with which a host sends to all its peers together. */
  readonly bitsPerSecond: number;
}

const NO_COSTS: Costs = {
  sign: 0,
  verify: 0,
  packet: 0,
  byte: 0,
  message: 0,
  sighting: 0,
  block: 0,
  arrival: 0,
  walWrite: 0,
  walSync: 0,
  verifyTransfer: 0,
  executeBlock: 0,
  executeTransfer: 0,
  apiRequest: 0,
  apiTransfer: 0,
  backgroundShare: 0,
};

/** A host with a limited link, which takes no time to compute. */
export function onlyBandwidth(bitsPerSecond: number): Hardware {
  return { costs: NO_COSTS, cores: 1, isShared: false, verifiers: 1, bitsPerSecond };
}

/** The headers of Ethernet, IP, TCP, Noise and yamux. */
const PACKET_OVERHEAD_BYTES = 120;
const BITS_PER_BYTE = 8;
/** N-2: the consensus thread passes a message with more signatures to a verifier thread. */
const INLINE_SIGNATURES_MAX = 4;
/** The threads of V8, the database and the index. */
const BACKGROUND_THREADS = 3;
/** Background work is collected into jobs of this length, which makes the simulation faster. */
const BACKGROUND_JOB = MILLIS;

const lengths = new WeakMap<Message, number>();

export function lengthOf(message: Message): number {
  const length = lengths.get(message) ?? encode(messageSchema, message).length;
  lengths.set(message, length);
  return length;
}

function leastLoaded(threads: readonly Thread[]): Thread {
  return threads.reduce((a, b) => (b.load < a.load ? b : a));
}

function cpuTimeOf(threads: readonly Thread[]): number {
  return threads.reduce((sum, it) => sum + it.cpuTime, 0);
}

/** The frames for one peer that the next write contains. */
interface Packet {
  bytes: number;
  readonly transmissions: (() => void)[];
}

/** The threads and the outgoing link of one host. They follow the layout of a real node. */
export class Resources {
  readonly costs: Costs;
  readonly consensus: Thread;
  readonly executor: Thread;
  readonly api: Thread;
  readonly verifiers: readonly Thread[];
  /** The total time for which the link has been sending. */
  linkTime = 0;
  private readonly background: readonly Thread[];
  private readonly scheduler: Scheduler;
  private readonly bitsPerSecond: number;
  private backgroundStarted = 0;
  private linkFreeAt: SimTime = 0;
  private readonly unflushed = new Map<number, Packet>();
  /** The peers whose frames wait for the consensus thread. It reads them together. */
  private readonly unread = new Set<number>();

  constructor(scheduler: Scheduler, cores: Cores, { costs, verifiers, bitsPerSecond }: Hardware) {
    const threads = (length: number) => Array.from({ length }, () => new Thread(cores));
    this.scheduler = scheduler;
    this.costs = costs;
    this.bitsPerSecond = bitsPerSecond;
    this.consensus = new Thread(cores);
    this.executor = new Thread(cores);
    this.api = new Thread(cores);
    this.verifiers = threads(verifiers);
    this.background = threads(BACKGROUND_THREADS);
  }

  get cpuTime(): number {
    return this.foregroundTime + cpuTimeOf(this.background);
  }

  private get foregroundTime(): number {
    return this.consensus.cpuTime + this.executor.cpuTime + this.api.cpuTime + cpuTimeOf(this.verifiers);
  }

  chargeStep(input: Input, effects: readonly Effect[]): void {
    const { costs, consensus } = this;
    if (input.kind === "checked") consensus.charge(costs.arrival * input.bodies.length);
    if (input.kind === "message" && input.message.kind === "batch") {
      consensus.charge(costs.sighting * input.message.batch.sightings.length);
    }
    for (const effect of effects) if (effect.kind === "deliver") consensus.charge(costs.block);
    const due = costs.backgroundShare * this.foregroundTime - this.backgroundStarted;
    if (due < BACKGROUND_JOB) return;
    this.backgroundStarted += due;
    leastLoaded(this.background).work(due);
  }

  chargeSignature(): void {
    this.consensus.charge(this.costs.sign + this.costs.walWrite);
  }

  /** Calls `done` on the consensus thread. */
  verifyMessage(signatures: number, done: () => void): void {
    const time = signatures * this.costs.verify;
    if (signatures > INLINE_SIGNATURES_MAX) this.useVerifier(time, done);
    else {
      this.consensus.charge(time);
      done();
    }
  }

  /** Calls `done` on the consensus thread. */
  verifyTransfers(count: number, done: () => void): void {
    this.useVerifier(count * this.costs.verifyTransfer, done);
  }

  private useVerifier(time: number, done: () => void): void {
    this.consensus.charge(0, () =>
      leastLoaded(this.verifiers).work(time, () => this.consensus.enqueue(done)),
    );
  }

  /** Charges the consensus thread for a frame. Call it just before the job that handles the frame is enqueued. */
  receive(from: number, bytes: number): void {
    const { costs, unread } = this;
    const time = costs.message + bytes * costs.byte + (unread.has(from) ? 0 : costs.packet);
    unread.add(from);
    this.consensus.work(time, () => unread.delete(from));
  }

  /** Calls `transmit` once the frame has left the host. N-52: frames that wait together share one write. */
  send(to: number, bytes: number, transmit: () => void): void {
    const packet = this.unflushed.get(to) ?? { bytes: 0, transmissions: [] };
    packet.bytes += bytes;
    packet.transmissions.push(transmit);
    const isAlreadyQueued = packet.transmissions.length > 1;
    if (isAlreadyQueued) return;

    this.unflushed.set(to, packet);
    this.consensus.enqueue(() => {
      this.unflushed.delete(to);
      this.consensus.charge(this.costs.packet + packet.bytes * this.costs.byte, () => this.useLink(packet));
    });
  }

  private useLink({ bytes, transmissions }: Packet): void {
    const time = Math.ceil(((bytes + PACKET_OVERHEAD_BYTES) * BITS_PER_BYTE * SECONDS) / this.bitsPerSecond);
    this.linkFreeAt = Math.max(this.linkFreeAt, this.scheduler.now) + time;
    this.scheduler.at(this.linkFreeAt, () => {
      this.linkTime += time;
      for (const transmit of transmissions) transmit();
    });
  }
}
