import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey, must, Prng } from "@touchmark/core";
import { checkLimits, DEFAULT_LIMITS, type TransportLimits } from "./limits.ts";
import { MemoryLink } from "./memory-link.ts";
import { MemoryTransport } from "./memory-transport.ts";

export interface MemoryNetworkOptions {
  /** How long a frame is on its way, from … to …; drawn for each, and never so that one overtakes another. */
  readonly delayMs?: readonly [least: number, most: number];
  /** The share of frames that vanish, as where a queue was full. */
  readonly loss?: number;
  readonly seed?: number;
  readonly limits?: Partial<TransportLimits>;
}

/** Nodes in one process, joined as they admit each other. For tests: it can be slow, lossy, and cut. */
export class MemoryNetwork {
  readonly limits: TransportLimits;
  readonly prng: Prng;
  private readonly delayMs: readonly [number, number];
  private readonly loss: number;
  private readonly nodes = new Map<string, MemoryTransport>();
  private readonly links = new Map<string, MemoryLink>();
  private readonly cuts = new Set<string>();

  constructor(options: MemoryNetworkOptions = {}) {
    this.limits = { ...DEFAULT_LIMITS, ...options.limits };
    checkLimits(this.limits);
    this.prng = new Prng(options.seed ?? 1);
    this.delayMs = options.delayMs ?? [0, 0];
    this.loss = options.loss ?? 0;
  }

  transport(key: PeerKey, options: { readonly requests: readonly string[] }): MemoryTransport {
    const node = new MemoryTransport(this, key, options.requests);
    this.nodes.set(bytesToKey(key), node);
    return node;
  }

  /** Nothing passes between these two, and each notices. */
  cut(a: PeerKey, b: PeerKey): void {
    this.cuts.add(nameOf(a, b));
    this.refresh();
  }

  heal(a: PeerKey, b: PeerKey): void {
    this.cuts.delete(nameOf(a, b));
    this.refresh();
  }

  drawDelayMs(): number {
    const [least, most] = this.delayMs;
    return least + this.prng.fraction() * (most - least);
  }

  drawLoss(): boolean {
    return this.loss > 0 && this.prng.chance(this.loss);
  }

  linkOf(a: PeerKey, b: PeerKey): MemoryLink | undefined {
    return this.links.get(nameOf(a, b));
  }

  /** Whoever may be joined is; whoever may not isn't. */
  refresh(): void {
    const nodes = [...this.nodes.values()];
    for (const [i, a] of nodes.entries()) {
      for (const b of nodes.slice(i + 1)) this.refreshPair(a, b);
    }
  }

  private refreshPair(a: MemoryTransport, b: MemoryTransport): void {
    const name = nameOf(a.key, b.key);
    const link = this.links.get(name);
    const isWanted = a.wants(b.key) && b.wants(a.key) && !this.cuts.has(name);
    if (isWanted === (link !== undefined)) return;
    if (link === undefined) {
      this.links.set(name, new MemoryLink(this, a, b));
    } else {
      this.links.delete(name);
      link.end();
    }
  }

  node(key: PeerKey): MemoryTransport {
    return must(this.nodes.get(bytesToKey(key)), "a node of this network");
  }
}

function nameOf(a: PeerKey, b: PeerKey): string {
  const [first, second] = [bytesToKey(a), bytesToKey(b)];
  return first < second ? first + second : second + first;
}
