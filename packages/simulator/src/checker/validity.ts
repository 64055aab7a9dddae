import { bytesToKey } from "@touchmark/core";
import { nameOfTransaction } from "./helpers.ts";
import { atEnd, type Property } from "./property.ts";
import type { RunLog } from "./run-log.ts";
import type { SeenTransaction } from "./transactions.ts";

/**
 * V-1: every delivered transaction was first submitted by a client, and its body had reached a correct host.
 */
export function validity(log: RunLog): Property {
  return atEnd("validity", () => findInvalid(log));
}

function findInvalid(log: RunLog): readonly string[] {
  return log.deliveries.chain.flatMap(({ block, order }) =>
    block.transactions.flatMap(({ txid }) => {
      const reason = invalidReason(log.transactions.get(bytesToKey(txid)), order);
      return reason === undefined
        ? []
        : [`${nameOfTransaction(txid)}, delivered at height ${block.height}, ${reason}`];
    }),
  );
}

function invalidReason(seen: SeenTransaction | undefined, deliveredAt: number): string | undefined {
  if (seen?.submitted === undefined || seen.submitted.order > deliveredAt) {
    return "was not submitted by any client";
  }
  const hasArrived = seen.firstArrival !== undefined && seen.firstArrival < deliveredAt;
  return hasArrived ? undefined : "had reached no correct host";
}
