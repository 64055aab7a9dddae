/**
 * N-620: finds the connections that a partition has broken. TCP doubles its wait after each lost packet, so such a
 * connection can stay silent for as long again as the partition lasted. A new connection works at once.
 */
import type { Connection, MessageStream } from "@libp2p/interface";
import { must } from "@touchmark/core";
import { muxerOf } from "./control-frames.ts";

export const SILENCE_CHECK_MS = 500;
/** Checks are counted instead of time, so that this node does not blame a peer for its own stall. */
const UNANSWERED_CHECKS_MAX = 3;

interface PingingMuxer {
  ping(): Promise<unknown>;
}

function isPingingMuxer(muxer: object): muxer is PingingMuxer {
  return "ping" in muxer && typeof muxer.ping === "function";
}

/** Any data prevents silence, because an overloaded peer's response to a ping waits in a long queue. */
export class SilenceDetector {
  private readonly muxer: object;
  private hasNewData = true;
  /** The checks since the ping. Undefined if no response is awaited. */
  private unansweredChecks: number | undefined;

  constructor(muxer: object, connection: EventTarget) {
    this.muxer = muxer;
    connection.addEventListener("message", () => {
      this.hasNewData = true;
      // Each direction recovers separately, so only the ping's response shows that a silent connection works.
      if (!this.isSilent) this.unansweredChecks = undefined;
    });
  }

  get isSilent(): boolean {
    return (this.unansweredChecks ?? 0) >= UNANSWERED_CHECKS_MAX;
  }

  /** Call every `SILENCE_CHECK_MS`. Pings a needed peer that has sent nothing since the previous call. */
  check(isNeeded: boolean): void {
    if (this.unansweredChecks !== undefined) this.unansweredChecks++;
    else if (isNeeded && !this.hasNewData) this.ping();

    this.hasNewData = false;
  }

  private ping(): void {
    if (!isPingingMuxer(this.muxer)) return;
    const stopWaiting = () => {
      this.unansweredChecks = undefined;
    };

    this.unansweredChecks = 0;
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
