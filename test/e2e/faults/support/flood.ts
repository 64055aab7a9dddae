import { join } from "node:path";
import { ApiError, op, TransactionBuilder } from "@touchmark/client";
import { type Signer, toId, ZERO_DIGEST } from "@touchmark/core";
import { directorySize } from "@touchmark/node";
import { OPS_MAX } from "@touchmark/state";
import type { TestNetwork } from "../../../support/network.ts";

const SEND_INTERVAL_MS = 100;
const lots = Array.from({ length: 32 }, (_, i) => toId("lot", new Uint8Array(20).fill(i)));
/** About 47 KB of operations on lots that do not exist. */
const REFUSED_OPS = Array.from({ length: OPS_MAX }, () => op("lot.merge", { lots, digest: ZERO_DIGEST }));

/** Sends large transactions that the ledger refuses to every validator, until each one rejects the sender. */
export async function floodUntilRejected(network: TestNetwork, signer: Signer): Promise<void> {
  const builder = new TransactionBuilder({ chainId: network.genesis.chainId, signer });
  const isOverBudget = (error: unknown) => error instanceof ApiError && error.code === "BUDGET_EXCEEDED";
  await Promise.all(
    network.apis.map((api) =>
      network.until(
        "the budget to be used up",
        () => api.submit(builder.build(...REFUSED_OPS), { wait: "received" }).then(() => false, isOverBudget),
        SEND_INTERVAL_MS,
      ),
    ),
  );
}

/** The size of a node's block history. */
export function historyBytes(network: TestNetwork, node: number): number {
  return directorySize(join(network.homeOf(node), "data/chain/blocks"));
}
