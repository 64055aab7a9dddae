import { must } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import {
  type ConnectionRejection,
  Libp2pTransport,
  type Libp2pTransportOptions,
  type PeerAddress,
  type TransportLimits,
} from "../../src/index.ts";
import { keyOf, signerOf, type TestNetwork, TestNode, until } from "./nodes.ts";
import { TcpProxy } from "./tcp-proxy.ts";

export interface Libp2pNode {
  readonly node: TestNode;
  readonly transport: Libp2pTransport;
  readonly rejections: ConnectionRejection[];
}

/** Creates node `n` on an ephemeral port, without starting it. */
export function makeNode(n: number, options: Partial<Libp2pTransportOptions> = {}): Libp2pNode {
  const rejections: ConnectionRejection[] = [];
  const transport = new Libp2pTransport({
    nodeSeed: new Uint8Array(32).fill(100 + n),
    listen: ["/ip4/127.0.0.1/tcp/0"],
    chainId: "touchmark-test",
    hasher: nativeHasher,
    verifier: nativeVerifier,
    signer: signerOf(n),
    requests: ["echo"],
    onRejection: (notice) => rejections.push(notice),
    ...options,
    // Tests reconnect far more often than real nodes do.
    limits: { redialMs: 20, connectionsPerPeerAndPeriod: 1_000, ...options.limits },
  });
  return { node: new TestNode(keyOf(n), transport), transport, rejections };
}

export function portOf(transport: Libp2pTransport): number {
  const address = must(transport.addresses[0], "an address");
  return Number(must(/\/tcp\/(\d+)/.exec(address)?.[1], "a port"));
}

/** Each node dials the later ones through a proxy that can be cut. */
export async function openLibp2p(count: number, limits: Partial<TransportLimits> = {}): Promise<TestNetwork> {
  const created = Array.from({ length: count }, (_, i) => makeNode(i + 1, { limits }));
  const nodes = created.map(({ node }) => node);
  for (const { transport, node } of created) await transport.start(node);
  const proxies = new Map<string, TcpProxy>();
  for (const [i] of created.entries()) {
    for (const [j, { transport }] of created.entries()) {
      if (i < j) proxies.set(`${i} ${j}`, await TcpProxy.open(portOf(transport)));
    }
  }
  const proxyOf = (a: number, b: number) =>
    must(proxies.get(`${Math.min(a, b)} ${Math.max(a, b)}`), "a proxy");
  const admitAll = () => {
    for (const [i, { transport }] of created.entries()) {
      transport.admit(
        nodes.map(({ key }, j): PeerAddress => ({ key, addresses: i < j ? [proxyOf(i, j).address] : [] })),
      );
    }
  };
  admitAll();
  await until(() => nodes.every(({ transport }) => transport.peers.length === count - 1));
  return {
    nodes,
    admitAll,
    cut: (a, b) => proxyOf(a, b).cut(),
    heal: (a, b) => proxyOf(a, b).heal(),
    close: async () => {
      await Promise.all(created.map(({ transport }) => transport.close()));
      await Promise.all([...proxies.values()].map((proxy) => proxy.close()));
    },
  };
}
