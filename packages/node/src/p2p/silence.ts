/**
 * N-620: finds the connections that a partition has broken. TCP doubles its wait after each lost packet, so such a
 * connection can stay silent for as long again as the partition lasted. A new connection works at once.
 */
import type { Connection, MessageStream } from "@libp2p/interface";
import { must } from "@touchmark/core";
import { muxerOf } from "./control-frames.ts";
import { KEEP_ALIVE_MS } from "./keep-alive.ts";

export const SILENCE_CHECK_MS = 500;
/** Checks are counted instead of time, so that this node does not blame a peer for its own stall. */
const UNANSWERED_CHECKS_MAX = 3;
/**
 * The checks without data before a ping. An idle connection has a keep-alive ping pending by then, which yamux
 * shares. Its silence is therefore known at no cost by the time that a block is needed.
 */
const QUIET_CHECKS = { needed: 1, idle: KEEP_ALIVE_MS / SILENCE_CHECK_MS };

interface PingingMuxer {
  ping(): Promise<unknown>;
}

function isPingingMuxer(muxer: object): muxer is PingingMuxer {
  return "ping" in muxer && typeof muxer.ping === "function";
}

/** Any data prevents silence, because an overloaded peer's response to a ping waits in a long queue. */
export class SilenceDetector {
  private readonly muxer: object;
  /** The checks since data last arrived. */
  private quietChecks = 0;
  /** The checks since the ping. Undefined if no response is awaited. */
  private unansweredChecks: number | undefined;
  private isPingPending = false;

  constructor(muxer: object, connection: EventTarget) {
    this.muxer = muxer;
    connection.addEventListener("message", () => {
      this.quietChecks = 0;
      // Each direction recovers separately, so only the ping's response shows that a silent connection works.
      if (!this.isSilent) this.unansweredChecks = undefined;
    });
  }

  get isSilent(): boolean {
    return (this.unansweredChecks ?? 0) >= UNANSWERED_CHECKS_MAX;
  }

  /** Call every `SILENCE_CHECK_MS`. */
  check(isNeeded: boolean): void {
    const isPingDue = this.quietChecks >= (isNeeded ? QUIET_CHECKS.needed : QUIET_CHECKS.idle);
    this.quietChecks++;

    if (this.unansweredChecks !== undefined) this.unansweredChecks++;
    else if (isPingDue) this.ping();
  }

  private ping(): void {
    if (!isPingingMuxer(this.muxer)) return;
    const stopWaiting = () => {
      this.unansweredChecks = undefined;
      this.isPingPending = false;
    };

    this.unansweredChecks = 0;
    // yamux would send no second ping, and would keep one more promise until the peer responds to the first.
    if (this.isPingPending) return;

    this.isPingPending = true;
    // The ping fails only if the connection is closing.
    this.muxer.ping().then(stopWaiting, stopWaiting);
  }
}

const detectors = new WeakMap<object, SilenceDetector>();

export function detectSilence(muxer: object, connection: MessageStream): void {
  detectors.set(muxer, new SilenceDetector(muxer, connection));
}

export function silenceDetectorOf(connection: Connection): SilenceDetector {
  return must(detectors.get(muxerOf(connection)), "N-620: the silence detector of a connection");
}
