import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey } from "@touchmark/core";
import type { PeerAddress } from "../p2p/transport.ts";

/** A chosen follower is replaced after this many consecutive rounds without a connection. */
const UNREACHABLE_ROUNDS = 3;
/** While this node is cut off from the chain, it replaces one working peer after this many rounds. */
const CUT_OFF_ROUNDS = 5;

export interface DiscoveryOptions {
  /** The number of followers to dial. */
  readonly target: number;
  /** N-421: the permitted followers that are not banned, with their addresses. */
  candidates(): readonly PeerAddress[];
  connected(): readonly PeerKey[];
  /** N-426: whether the connected peers bring no news of the chain. */
  isCutOff(): boolean;
  /** A random integer from 0 to `limit` − 1. */
  random(limit: number): number;
}

/**
 * N-422: chooses the followers that this follower dials. Inbound connections do not count towards the
 * target, so that attackers cannot become a node's only peers by connecting first.
 */
export class Discovery {
  private readonly options: DiscoveryOptions;
  /** The rounds for which each chosen follower has been disconnected, in the order of choice. */
  private readonly chosen = new Map<string, number>();
  private cutOffRounds = 0;

  constructor(options: DiscoveryOptions) {
    this.options = options;
  }

  /** Runs one round, and returns the followers to stay connected to. */
  next(): readonly PeerAddress[] {
    const { target, random, isCutOff } = this.options;
    const candidates = new Map(this.options.candidates().map((it) => [bytesToKey(it.key), it]));
    const connected = new Set(this.options.connected().map(bytesToKey));
    const unused = [...candidates.keys()].filter((name) => !this.chosen.has(name) && !connected.has(name));

    for (const [name, rounds] of this.chosen) {
      const disconnected = connected.has(name) ? 0 : rounds + 1;
      if (candidates.has(name) && disconnected < UNREACHABLE_ROUNDS) this.chosen.set(name, disconnected);
      else this.chosen.delete(name);
    }

    this.cutOffRounds = isCutOff() ? this.cutOffRounds + 1 : 0;
    const [oldest] = this.chosen.keys();
    const isStuck = this.cutOffRounds >= CUT_OFF_ROUNDS && this.chosen.size >= target && unused.length > 0;
    if (isStuck && oldest !== undefined) {
      this.chosen.delete(oldest);
      this.cutOffRounds = 0;
    }

    while (this.chosen.size < target && unused.length > 0) {
      for (const name of unused.splice(random(unused.length), 1)) this.chosen.set(name, 0);
    }
    return [...this.chosen.keys()].flatMap((name) => candidates.get(name) ?? []);
  }
}
