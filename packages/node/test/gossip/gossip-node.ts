import type { PeerKey } from "@touchmark/consensus";
import type { Libp2pTransportOptions } from "../../src/index.ts";
import type { GossipResult, GossipValidator, Topic } from "../../src/p2p/gossip.ts";
import { GossipRouter } from "../../src/p2p/gossip-router.ts";
import { type Libp2pNode, makeNode } from "../p2p/libp2p-nodes.ts";

export interface GossipNode extends Libp2pNode {
  readonly router: GossipRouter;
  /** The messages that reached a validator, without duplicates. */
  readonly results: { readonly from: PeerKey; readonly topic: Topic; readonly result: GossipResult }[];
  close(): Promise<void>;
}

/** Starts node `n` with a transport and a gossip router, but no chain. It can publish any bytes. */
export async function startGossipNode(
  n: number,
  validate: GossipValidator,
  options: Partial<Libp2pTransportOptions> = {},
): Promise<GossipNode> {
  const made = makeNode(n, options);
  const { node, transport } = made;
  const results: GossipNode["results"] = [];
  let started: GossipRouter | undefined;
  await transport.start({
    frame: () => undefined,
    request: (from, name, body) => node.request(from, name, body),
    peerUp: (key) => started?.peerUp(key),
    peerDown: (key) => started?.peerDown(key),
  });
  const router = new GossipRouter({
    transport,
    isMember: () => false,
    validators: { blocks: validate, transactions: validate },
    onResult: (from, topic, result) => results.push({ from, topic, result }),
  });
  started = router;
  await router.start();
  return { ...made, router, results, close: () => transport.close().then(() => router.close()) };
}
