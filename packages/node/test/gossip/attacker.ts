import { decode, encode, Height, isRejection, must, Nanos } from "@touchmark/core";
import { gossipedBlock } from "../../src/gossip/block-gossip.ts";
import { gossipedTransactions } from "../../src/gossip/transaction-gossip.ts";
import type { PeerAddress } from "../../src/index.ts";
import { keyOf } from "../p2p/nodes.ts";
import { startGossipNode } from "./gossip-node.ts";

const ATTACKER = 40;
export const ATTACKER_KEY = keyOf(ATTACKER);

function flipLastBit(bytes: Uint8Array): Uint8Array {
  return bytes.with(-1, must(bytes.at(-1), "a byte") ^ 1);
}

/**
 * A permitted follower that connects to the victims. For each block that it receives, it publishes a forged
 * block for a future height, and a copy of `transaction()` with an invalid signature.
 */
export async function startAttacker(
  chainId: string,
  victims: readonly PeerAddress[],
  transaction: () => Uint8Array,
): Promise<{ close(): Promise<void> }> {
  const attack = (bytes: Uint8Array): void => {
    const block = decode(gossipedBlock, bytes);
    if (isRejection(block)) return;
    const height = Height.of(block.cut.height + 1_000);
    const forged = { ...block, cut: { ...block.cut, height }, finality: { ...block.finality, height } };
    const transactions = [flipLastBit(transaction())];
    // Alternating, so that the victims see both kinds before they ban the attacker.
    if (height % 2 === 0) node.router.publish("blocks", encode(gossipedBlock, forged));
    else
      node.router.publish(
        "transactions",
        encode(gossipedTransactions, { sentAt: Nanos.of(0n), transactions }),
      );
  };
  const node = await startGossipNode(
    ATTACKER,
    (_from, bytes) => {
      attack(bytes);
      return Promise.resolve("ignore");
    },
    { chainId, limits: { redialMs: 250 } },
  );
  node.transport.admit(victims);
  return node;
}
