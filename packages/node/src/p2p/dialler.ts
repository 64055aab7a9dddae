import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey, compareBytes } from "@touchmark/core";
import type { TransportLimits } from "./limits.ts";
import type { Peer } from "./peer.ts";

/** The larger key waits for so many first waits, for the smaller one to dial, so that seldom both do. */
const PATIENCE_WAITS = 4;
/** A connection that served for so long was a good one: the next dial comes without delay. */
const STEADY_MS = 10_000;

interface Attempt {
  failures: number;
  timer: NodeJS.Timeout | undefined;
}

/** N-55: dials every admitted peer that isn't there, again and again, each time after twice the wait. */
export class Dialler {
  private readonly ownKey: PeerKey;
  private readonly limits: TransportLimits;
  private readonly connect: (peer: Peer) => Promise<void>;
  private readonly attempts = new Map<string, Attempt>();
  private isClosed = false;

  /** `connect` ends when the peer is there, and throws where it can't be reached. */
  constructor(ownKey: PeerKey, limits: TransportLimits, connect: (peer: Peer) => Promise<void>) {
    this.ownKey = ownKey;
    this.limits = limits;
    this.connect = connect;
  }

  /** From now on, until the peer is forgotten. */
  begin(peer: Peer): void {
    const isFirst = compareBytes(this.ownKey, peer.key) < 0;
    this.attempts.set(bytesToKey(peer.key), { failures: 0, timer: undefined });
    this.schedule(peer, isFirst ? 0 : PATIENCE_WAITS * this.limits.redialMs);
  }

  forget(peer: Peer): void {
    clearTimeout(this.attempts.get(bytesToKey(peer.key))?.timer);
    this.attempts.delete(bytesToKey(peer.key));
  }

  /** The peer is gone, after so long. */
  lost(peer: Peer, ageMs: number): void {
    const attempt = this.attempts.get(bytesToKey(peer.key));
    if (attempt === undefined) return;
    if (ageMs >= STEADY_MS) attempt.failures = 0;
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
    return isFirst ? wait : wait + PATIENCE_WAITS * redialMs;
  }

  private schedule(peer: Peer, ms: number): void {
    const attempt = this.attempts.get(bytesToKey(peer.key));
    if (attempt === undefined || this.isClosed) return;
    clearTimeout(attempt.timer);
    attempt.timer = setTimeout(() => this.dial(peer, attempt), ms);
  }

  private dial(peer: Peer, attempt: Attempt): void {
    if (peer.link !== undefined) return;
    const again = () => {
      // The peer may have been forgotten meanwhile, or be there, by its own dial.
      if (peer.link !== undefined || this.attempts.get(bytesToKey(peer.key)) !== attempt) return;
      this.schedule(peer, this.wait(peer, attempt));
      attempt.failures += 1;
    };
    this.connect(peer).then(again, again);
  }
}
