/** N-620: closes the connections on which nothing arrives, or whose peer does not read. */
import type { MessageStream } from "@libp2p/interface";

/**
 * After 13 s without acknowledgement, TCP waits another 13 s before it retransmits. A stalled connection must be
 * replaced well before that, or the chain stays stopped long after a partition has ended.
 */
export const KEEP_ALIVE_MS = 4_000;
/** Intervals are counted instead of time, so that this node does not blame a peer for its own stall. */
const SILENT_INTERVALS_MAX = 4;
/** Replies to pings ignore flow control, so they would accumulate without limit for a peer that never reads. */
const BLOCKED_INTERVALS_MAX = 15;

/** Any data counts. A timeout for each ping would disconnect overloaded peers, whose replies wait in long queues. */
export function closeWhenStuck(connection: MessageStream): void {
  let silentIntervals = 0;
  let blockedIntervals = 0;
  const timer = setInterval(() => {
    if (connection.status !== "open") {
      clearInterval(timer);
      return;
    }

    silentIntervals++;
    if (silentIntervals > SILENT_INTERVALS_MAX) {
      connection.abort(new Error("the peer is silent"));
      return;
    }

    if (!connection.writableNeedsDrain) return;
    blockedIntervals++;
    if (blockedIntervals > BLOCKED_INTERVALS_MAX) connection.abort(new Error("the peer does not read"));
  }, KEEP_ALIVE_MS).unref();

  connection.addEventListener("message", () => {
    silentIntervals = 0;
  });
  connection.addEventListener("drain", () => {
    blockedIntervals = 0;
  });
}
