import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey, compareBytes } from "@touchmark/core";
import type { Peer } from "./peer.ts";
import type { TransportLimits } from "./transport.ts";

/**
 * The node with the larger key waits this many extra redial intervals, so that both sides rarely dial at
 * once.
 */
const LARGER_KEY_DELAY = 4;
/** A connection that lasted this long resets the backoff. */
const STABLE_MS = 10_000;

interface Attempt {
  failures: number;
  timer: NodeJS.Timeout | undefined;
}

/** N-55: dials every admitted peer that is not connected, with exponential backoff. */
export class Dialler {
  private readonly ownKey: PeerKey;
  private readonly limits: TransportLimits;
  private readonly connect: (peer: Peer) => Promise<void>;
  private readonly attempts = new Map<string, Attempt>();
  private isClosed = false;

  /** `connect` settles when the attempt is over, whether or not it succeeded. */
  constructor(ownKey: PeerKey, limits: TransportLimits, connect: (peer: Peer) => Promise<void>) {
    this.ownKey = ownKey;
    this.limits = limits;
    this.connect = connect;
  }

  /** Keeps dialling the peer until `forget`. */
  add(peer: Peer): void {
    const isFirst = compareBytes(this.ownKey, peer.key) < 0;
    this.attempts.set(bytesToKey(peer.key), { failures: 0, timer: undefined });
    this.schedule(peer, isFirst ? 0 : LARGER_KEY_DELAY * this.limits.redialMs);
  }

  forget(peer: Peer): void {
    clearTimeout(this.attempts.get(bytesToKey(peer.key))?.timer);
    this.attempts.delete(bytesToKey(peer.key));
  }

  /** Call when a connection ends. `ageMs` is how long it lasted. */
  disconnected(peer: Peer, ageMs: number): void {
    const attempt = this.attempts.get(bytesToKey(peer.key));
    if (attempt === undefined) return;
    if (ageMs >= STABLE_MS) attempt.failures = 0;
    this.schedule(peer, this.wait(peer, attempt));
    attempt.failures += 1;
  }

  close(): void {
    this.isClosed = true;
    for (const { timer } of this.attempts.values()) clearTimeout(timer);
    this.attempts.clear();
  }

  private wait(peer: Peer, { failures }: Attempt): number {
    const { redialMs, redialMsMax } = this.limits;
    const isFirst = compareBytes(this.ownKey, peer.key) < 0;
    const wait = Math.min(redialMsMax, redialMs * 2 ** Math.min(failures, 16));
    return isFirst ? wait : wait + LARGER_KEY_DELAY * redialMs;
  }

  private schedule(peer: Peer, ms: number): void {
    const attempt = this.attempts.get(bytesToKey(peer.key));
    if (attempt === undefined || this.isClosed) return;
    clearTimeout(attempt.timer);
    attempt.timer = setTimeout(() => this.dial(peer, attempt), ms);
  }

  private dial(peer: Peer, attempt: Attempt): void {
    if (peer.link !== undefined) return;
    const retry = () => {
      // In the meantime, the peer may have been removed or may have dialled this node.
      if (peer.link !== undefined || this.attempts.get(bytesToKey(peer.key)) !== attempt) return;
      this.schedule(peer, this.wait(peer, attempt));
      attempt.failures += 1;
    };
    this.connect(peer).then(retry, retry);
  }
}
