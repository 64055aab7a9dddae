import { equalBytes, must, Nanos, SECOND } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { expect, test } from "vitest";
import { TransactionGossip } from "../../src/gossip/transaction-gossip.ts";
import type { GossipResult } from "../../src/p2p/gossip.ts";
import { createCheck, forged, START, transfer } from "./transactions.ts";

class Node {
  now = START;
  readonly forwarded: Uint8Array[] = [];
  readonly inBlocks: Uint8Array[] = [];
  readonly published: Uint8Array[] = [];
  readonly gossip = new TransactionGossip({
    hasher: nativeHasher,
    network: { peers: [], publish: (_topic, bytes) => this.published.push(bytes) },
    check: createCheck(() => this.now),
    now: () => this.now,
    isInBlock: (txid) => this.inBlocks.some((it) => equalBytes(nativeHasher.sha256(it), txid)),
    forward: (transactions) => this.forwarded.push(...transactions),
  });

  receive(...transactions: readonly Uint8Array[]): Promise<GossipResult> {
    this.gossip.publish(transactions);
    return this.gossip.validate(must(this.published.at(-1), "a message"));
  }
}

test.each<[string, Uint8Array, GossipResult]>([
  ["an invalid signature", forged(transfer(2)), "SIGNATURE"],
  ["another chain", transfer(2, { chainId: "other-0011223344556677" }), "SIGNATURE"],
  ["no header", Uint8Array.of(1, 2, 3), "SIGNATURE"],
  ["an encoding that a later version may allow", Uint8Array.of(...transfer(2), 0), "ignore"],
  ["an unknown sender", transfer(2, { sender: 7 }), "ignore"],
  ["a validity period that has ended", transfer(2, { validFor: -1n }), "ignore"],
  ["a validity period that ends too late", transfer(2, { validFor: 400n }), "ignore"],
])("N-424 a bundle is not forwarded if one transaction has %s", async (_, transaction, result) => {
  const node = new Node();
  expect(await node.receive(transfer(1), transaction)).toBe(result);
  expect(node.forwarded).toEqual([]);
  expect(await node.receive(transfer(1))).toBe("accept");
  expect(node.forwarded).toEqual([transfer(1)]);
});

test("N-424 a malformed message is a fault", async () => {
  expect(await new Node().gossip.validate(Uint8Array.of(7))).toBe("MALFORMED");
});

test("N-424 a repeated transaction is forwarded again only after a pause, and only until it is in a block", async () => {
  const node = new Node();
  expect(await Promise.all([node.receive(transfer(1)), node.receive(transfer(1))])).toEqual([
    "accept",
    "ignore",
  ]);
  node.now = Nanos.of(START + SECOND / 2n);
  expect(await node.receive(transfer(1))).toBe("ignore");
  node.now = Nanos.of(START + 2n * SECOND);
  expect(await node.receive(transfer(1))).toBe("accept");
  // Gossipsub identifies a message by its bytes.
  expect(node.published.at(-1)).not.toEqual(node.published[0]);
  node.now = Nanos.of(START + 4n * SECOND);
  node.inBlocks.push(transfer(1));
  expect(await node.receive(transfer(1))).toBe("ignore");
});

test("N-424 a bundle that the next peer may ignore does not suppress the other transactions in it", async () => {
  const node = new Node();
  const expiring = transfer(2, { validFor: 1n });
  expect(await node.receive(transfer(1), expiring)).toBe("accept");
  expect(await node.receive(expiring, transfer(1))).toBe("ignore");
  expect(await node.receive(transfer(1))).toBe("accept");
});
