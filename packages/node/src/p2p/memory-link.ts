import type { MemoryNetwork } from "./memory-network.ts";
import type { MemoryTransport } from "./memory-transport.ts";
import { OutQueue } from "./out-queue.ts";
import { CHANNELS, type Channel } from "./transport.ts";

interface Travelling {
  readonly dueAt: number;
  readonly bytes: Uint8Array;
}

/** One channel in one direction: what is under way or held at its end never goes beyond the window. */
class MemoryLane {
  framesIn = 0;
  bytesIn = 0;
  private readonly network: MemoryNetwork;
  private readonly source: () => Uint8Array | undefined;
  private readonly deliver: (bytes: Uint8Array) => void;
  private readonly travelling: Travelling[] = [];
  private windowUsed = 0;
  private lastDueAt = 0;
  private timer: NodeJS.Timeout | NodeJS.Immediate | undefined;
  private isPaused = false;
  private isEnded = false;

  constructor(
    network: MemoryNetwork,
    source: () => Uint8Array | undefined,
    deliver: (bytes: Uint8Array) => void,
  ) {
    this.network = network;
    this.source = source;
    this.deliver = deliver;
  }

  pump(): void {
    while (this.windowUsed < this.network.limits.windowBytesMax && !this.isEnded) {
      const bytes = this.source();
      if (bytes === undefined) break;
      if (this.network.drawLoss()) continue;
      this.lastDueAt = Math.max(this.lastDueAt, performance.now() + this.network.drawDelayMs());
      this.travelling.push({ dueAt: this.lastDueAt, bytes: bytes.slice() });
      this.windowUsed += bytes.length;
    }
    this.schedule();
  }

  setPaused(isPaused: boolean): void {
    this.isPaused = isPaused;
    if (!isPaused) this.schedule();
  }

  end(): void {
    this.isEnded = true;
  }

  private schedule(): void {
    const [first] = this.travelling;
    if (first === undefined || this.timer !== undefined || this.isPaused || this.isEnded) return;
    const arrive = () => this.arrive();
    const wait = first.dueAt - performance.now();
    this.timer = wait > 0 ? setTimeout(arrive, wait) : setImmediate(arrive);
  }

  private arrive(): void {
    this.timer = undefined;
    const now = performance.now();
    while (!this.isPaused && !this.isEnded) {
      const [first] = this.travelling;
      if (first === undefined || first.dueAt > now) break;
      this.travelling.shift();
      this.windowUsed -= first.bytes.length;
      this.framesIn += 1;
      this.bytesIn += first.bytes.length;
      this.deliver(first.bytes);
    }
    this.pump();
  }
}

/** What one of the two ends sends, and how the other one takes it. */
class MemoryEnd {
  readonly queue: OutQueue;
  readonly lanes: Readonly<Record<Channel, MemoryLane>>;
  framesOut = 0;
  bytesOut = 0;
  requestsOut = 0;

  constructor(link: MemoryLink, network: MemoryNetwork, from: MemoryTransport, to: MemoryTransport) {
    this.queue = new OutQueue(network.limits.queueBytesMax);
    const lane = (channel: Channel): MemoryLane => {
      const made = new MemoryLane(
        network,
        () => this.take(channel),
        (bytes) => {
          if (link.isUp) to.handlers?.frame(from.key, channel, bytes);
        },
      );
      made.setPaused(to.isPaused(from.key, channel));
      return made;
    };
    this.lanes = { consensus: lane("consensus"), content: lane("content") };
  }

  pump(): void {
    for (const channel of CHANNELS) this.lanes[channel].pump();
  }

  private take(channel: Channel): Uint8Array | undefined {
    const bytes = this.queue.take(channel);
    this.framesOut += bytes === undefined ? 0 : 1;
    this.bytesOut += bytes?.length ?? 0;
    return bytes;
  }
}

/** Two nodes that admit each other and aren't cut. */
export class MemoryLink {
  readonly since: number = Date.now();
  isUp = false;
  /** Ends with the link: requests that wait for an answer. */
  readonly ending: AbortController = new AbortController();
  private readonly a: MemoryTransport;
  private readonly b: MemoryTransport;
  private readonly ofA: MemoryEnd;
  private readonly ofB: MemoryEnd;
  private isEnded = false;

  constructor(network: MemoryNetwork, a: MemoryTransport, b: MemoryTransport) {
    this.a = a;
    this.b = b;
    this.ofA = new MemoryEnd(this, network, a, b);
    this.ofB = new MemoryEnd(this, network, b, a);
    // Never within the call that joined them.
    setImmediate(() => this.begin());
  }

  /** What this node sends. */
  from(node: MemoryTransport): MemoryEnd {
    return node === this.a ? this.ofA : this.ofB;
  }

  /** What comes to this node. */
  to(node: MemoryTransport): MemoryEnd {
    return node === this.a ? this.ofB : this.ofA;
  }

  end(): void {
    this.isEnded = true;
    const wasUp = this.isUp;
    this.isUp = false;
    for (const { lanes } of [this.ofA, this.ofB]) for (const channel of CHANNELS) lanes[channel].end();
    this.ending.abort();
    if (!wasUp) return;
    setImmediate(() => {
      this.a.handlers?.peerDown(this.b.key);
      this.b.handlers?.peerDown(this.a.key);
    });
  }

  private begin(): void {
    if (this.isEnded) return;
    this.isUp = true;
    this.a.handlers?.peerUp(this.b.key);
    this.b.handlers?.peerUp(this.a.key);
  }
}
