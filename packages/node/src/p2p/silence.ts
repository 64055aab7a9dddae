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

/** Any data counts as a response to a ping, because an overloaded peer's response waits in a long queue. */
export class SilenceDetector {
  private readonly muxer: object;
  private hasNewData = true;
  /** The checks since the ping. Undefined if data has arrived after it. */
  private unansweredChecks: number | undefined;

  constructor(muxer: object, connection: EventTarget) {
    this.muxer = muxer;
    connection.addEventListener("message", () => {
      this.hasNewData = true;
      this.unansweredChecks = undefined;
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
    this.unansweredChecks = 0;
    // Fails only if the connection is closing.
    if (isPingingMuxer(this.muxer)) this.muxer.ping().catch(() => undefined);
  }
}

const detectors = new WeakMap<object, SilenceDetector>();

export function detectSilence(muxer: object, connection: MessageStream): void {
  detectors.set(muxer, new SilenceDetector(muxer, connection));
}

export function silenceDetectorOf(connection: Connection): SilenceDetector {
  return must(detectors.get(muxerOf(connection)), "N-620: the silence detector of a connection");
}
