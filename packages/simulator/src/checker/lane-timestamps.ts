import type { Batches } from "./batches.ts";

/** The timestamp that a lane gave a transaction, or undefined if it never sighted it. */
export type TimestampOf = (lane: string, transaction: string) => bigint | undefined;

/**
 * Each correct lane's smallest timestamp for each transaction, taken from the batches that its owner sent.
 */
export function correctTimestamps(sent: Batches): TimestampOf {
  const lanes = new Map<string, Map<string, bigint>>();
  for (const lane of sent.ownLanes) {
    const timestamps = new Map<string, bigint>();
    lanes.set(lane, timestamps);
    for (const { batch, transactions } of sent.ownOf(lane)) {
      transactions.forEach((transaction, i) => {
        const timestamp = batch.sightings[i]?.timestamp;
        // Timestamps increase along a correct lane, so the first is the smallest.
        if (timestamp !== undefined && !timestamps.has(transaction)) timestamps.set(transaction, timestamp);
      });
    }
  }
  return (lane, transaction) => lanes.get(lane)?.get(transaction);
}
