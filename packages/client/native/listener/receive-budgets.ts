/** N-141: limits the time that each address takes before a route sees its request. */
import type { Socket } from "node:net";

/** The work inside Node that cannot be measured. */
const ESTIMATE_MS = { connection: 0.3, tlsConnection: 2, read: 0.02, droppedRequest: 0.3 };
/** A longer measurement means that the host paused the thread. */
const READ_MS_MAX = 200;
/** The part of a burst that new connections may use. The rest keeps the open connections working. */
const CONNECTIONS_PART = 0.9;
/** The address with the oldest charge is forgotten first. */
const ADDRESSES_MAX = 32_768;

export class ReceiveBudgets {
  private share: number;
  private readonly burstMs: number;
  /** When the time that each address has used is paid off. */
  private readonly paidAt = new Map<string, number>();

  /** `share` is the part of one core that an address may use on average. */
  constructor(share: number, burstMs: number) {
    this.share = share;
    this.burstMs = burstMs;
  }

  setShare(share: number): void {
    // Debts are stored as times, so a larger share would multiply them and close open connections.
    if (share !== this.share) this.paidAt.clear();
    this.share = share;
  }

  /** Charges for a new connection, or returns false if the address cannot afford one. */
  admit(source: string, isTls: boolean): boolean {
    const ms = isTls ? ESTIMATE_MS.tlsConnection : ESTIMATE_MS.connection;
    if (this.charge(source, 0) + ms > CONNECTIONS_PART * this.burstMs) return false;
    this.charge(source, ms);
    return true;
  }

  /** When the connection has closed, Node aborts each of its requests. That costs more than parsing them. */
  chargeDropped(source: string): void {
    this.charge(source, ESTIMATE_MS.droppedRequest);
  }

  /** Charges for parsing the socket's input. Its size is no measure, because a chunk can have a single byte. */
  meter(source: string, socket: Socket, onExceeded: () => void): void {
    socket.prependListener("data", () => {
      const startedAt = performance.now();
      // This runs after the HTTP parser and the stream callbacks that it has scheduled.
      queueMicrotask(() => {
        const ms = ESTIMATE_MS.read + Math.min(READ_MS_MAX, performance.now() - startedAt);
        if (this.charge(source, ms) > this.burstMs) onExceeded();
      });
    });
  }

  /** Returns the used time that is not paid off yet. */
  private charge(source: string, ms: number): number {
    const { paidAt, share } = this;
    const now = performance.now();
    const used = Math.max(0, (paidAt.get(source) ?? now) - now) * share + ms;
    paidAt.delete(source);
    if (paidAt.size >= ADDRESSES_MAX) paidAt.delete(paidAt.keys().next().value ?? source);
    paidAt.set(source, now + used / share);
    return used;
  }
}
