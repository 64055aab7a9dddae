import type { PeerKey } from "@touchmark/consensus";
import { assert, bytesToHex, bytesToKey } from "@touchmark/core";
import { NodeError } from "../runtime/errors.ts";
import type { MemoryLink } from "./memory-link.ts";
import type { MemoryNetwork } from "./memory-network.ts";
import type { Channel, PeerAddress, PeerStatus, Transport, TransportHandlers } from "./transport.ts";

/** A node of a `MemoryNetwork`. */
export class MemoryTransport implements Transport {
  readonly key: PeerKey;
  handlers: TransportHandlers | undefined;
  private readonly network: MemoryNetwork;
  private readonly requests: readonly string[];
  private readonly admitted = new Map<string, PeerKey>();
  private readonly paused = new Set<string>();
  private readonly requestsIn = new Map<string, number>();
  private waiting = new Set<MemoryLink>();

  constructor(network: MemoryNetwork, key: PeerKey, requests: readonly string[]) {
    this.network = network;
    this.key = key;
    this.requests = requests;
  }

  get peers(): readonly PeerStatus[] {
    return [...this.admitted.values()].flatMap((key) => {
      const link = this.network.linkOf(this.key, key);
      return link?.isUp === true ? [this.statusOf(key, link)] : [];
    });
  }

  /** Whether this node would be joined with that one. */
  wants(key: PeerKey): boolean {
    return this.handlers !== undefined && this.admitted.has(bytesToKey(key));
  }

  isPaused(key: PeerKey, channel: Channel): boolean {
    return this.paused.has(channel + bytesToKey(key));
  }

  start(handlers: TransportHandlers): Promise<void> {
    this.handlers = handlers;
    this.network.refresh();
    return Promise.resolve();
  }

  admit(peers: readonly PeerAddress[]): void {
    this.admitted.clear();
    for (const { key } of peers) this.admitted.set(bytesToKey(key), key);
    this.admitted.delete(bytesToKey(this.key));
    this.network.refresh();
  }

  send(to: PeerKey, channel: Channel, bytes: Uint8Array): boolean {
    assert(
      bytes.length <= this.network.limits.frameBytesMax[channel],
      `N-53: a frame of ${channel} is too long`,
    );
    const link = this.network.linkOf(this.key, to);
    if (link?.isUp !== true || !link.from(this).queue.push(channel, bytes)) return false;
    if (this.waiting.size === 0) setImmediate(() => this.flush());
    this.waiting.add(link);
    return true;
  }

  async request(to: PeerKey, name: string, body: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const at = bytesToHex(to);
    const link = this.network.linkOf(this.key, to);
    if (link?.isUp !== true) throw new NodeError("PEER_AWAY", { at });
    const { requestsMax, requestBytesMax } = this.network.limits;
    if (body.length > requestBytesMax) throw new NodeError("REQUEST_FAILED", { at });
    const end = link.from(this);
    if (end.requestsOut >= requestsMax) throw new NodeError("REQUEST_BUSY", { at });
    end.requestsOut += 1;
    const timeout = AbortSignal.timeout(timeoutMs);
    try {
      const gone = Promise.race([aborted(link.ending.signal), aborted(timeout)]);
      const answer = await Promise.race([this.ask(to, name, body.slice()), gone]);
      if (answer === undefined)
        throw new NodeError(timeout.aborted ? "REQUEST_LATE" : "REQUEST_FAILED", { at });
      return answer;
    } finally {
      end.requestsOut -= 1;
    }
  }

  pause(peer: PeerKey, channel: Channel): void {
    this.paused.add(channel + bytesToKey(peer));
    this.network.linkOf(this.key, peer)?.to(this).lanes[channel].setPaused(true);
  }

  resume(peer: PeerKey, channel: Channel): void {
    this.paused.delete(channel + bytesToKey(peer));
    this.network.linkOf(this.key, peer)?.to(this).lanes[channel].setPaused(false);
  }

  close(): Promise<void> {
    this.handlers = undefined;
    this.network.refresh();
    return Promise.resolve();
  }

  /** As the one that is asked. */
  async answer(from: PeerKey, name: string, body: Uint8Array): Promise<Uint8Array> {
    const at = bytesToHex(this.key);
    const asker = bytesToKey(from);
    const underWay = this.requestsIn.get(asker) ?? 0;
    if (underWay >= this.network.limits.requestsMax) throw new NodeError("REQUEST_BUSY", { at });
    this.requestsIn.set(asker, underWay + 1);
    try {
      if (!this.requests.includes(name)) throw new NodeError("REQUEST_FAILED", { at });
      const answer = await this.handlers?.request(from, name, body);
      if (answer === undefined || answer.length > this.network.limits.answerBytesMax) {
        throw new NodeError("REQUEST_FAILED", { at });
      }
      return answer.slice();
    } catch (cause) {
      throw cause instanceof NodeError ? cause : new NodeError("REQUEST_FAILED", { at, cause });
    } finally {
      this.requestsIn.set(asker, (this.requestsIn.get(asker) ?? 1) - 1);
    }
  }

  private async ask(to: PeerKey, name: string, body: Uint8Array): Promise<Uint8Array> {
    await delay(this.network.drawDelayMs());
    const answer = await this.network.node(to).answer(this.key, name, body);
    await delay(this.network.drawDelayMs());
    return answer;
  }

  private flush(): void {
    const links = this.waiting;
    this.waiting = new Set();
    for (const link of links) link.from(this).pump();
  }

  private statusOf(key: PeerKey, link: MemoryLink): PeerStatus {
    const [out, { lanes }] = [link.from(this), link.to(this)];
    return {
      key,
      address: `memory/${bytesToHex(key)}`,
      direction: bytesToKey(this.key) < bytesToKey(key) ? "outbound" : "inbound",
      since: link.since,
      bytesIn: lanes.consensus.bytesIn + lanes.content.bytesIn,
      bytesOut: out.bytesOut,
      framesIn: lanes.consensus.framesIn + lanes.content.framesIn,
      framesOut: out.framesOut,
      queuedBytes: out.queue.weight,
      framesDropped: out.queue.dropped,
    };
  }
}

function delay(ms: number): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, ms);
  });
}

function aborted(signal: AbortSignal): Promise<undefined> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve(undefined);
    signal.addEventListener("abort", () => resolve(undefined), { once: true });
  });
}
