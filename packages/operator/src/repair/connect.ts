import { setTimeout } from "node:timers/promises";
import { nativeVerifier } from "@touchmark/core/native";
import type { ConfiguredPeer } from "@touchmark/node/config/config";
import type { OpenedHome } from "@touchmark/node/config/home";
import { loadFork } from "@touchmark/node/consensus/protocol-file";
import { HISTORY_REQUEST } from "@touchmark/node/execution/history-protocol";
import { Libp2pTransport } from "@touchmark/node/p2p/libp2p-transport";
import { REJECTION_FIXES } from "@touchmark/node/p2p/transport";
import { openKeyHolder } from "@touchmark/node/signer/key-holder";
import type { PeerConnections } from "./history-peers.ts";

/** Repair waits this long for all peers, and then continues with those that have connected. */
const CONNECT_TIMEOUT_MS = 10_000;
const POLL_MS = 50;
const REQUEST_TIMEOUT_MS = 30_000;

/** Connects to peers under the node's own key. It signs only handshakes, and ignores what peers send. */
export async function connectToPeers(
  home: OpenedHome,
  peers: readonly ConfiguredPeer[],
  warn: (message: string) => void,
): Promise<PeerConnections> {
  const { forkId } = await loadFork(home.config["consensus.protocol"]);
  const holder = await openKeyHolder(home.validatorKey);
  const ignore = (): void => undefined;
  const transport = new Libp2pTransport({
    nodeSeed: home.nodeKey.bytes,
    listen: [],
    chainId: home.genesis.chainId,
    forkId,
    hasher: holder.hasher,
    verifier: nativeVerifier,
    signer: holder.signer,
    requests: [],
    onRejection: ({ code, address, detail = code }) =>
      warn(
        `the connection to ${address} was rejected: ${detail}. ${REJECTION_FIXES[code]?.fix ?? ""}`.trimEnd(),
      ),
    onUnreachable: (address, reason) => warn(`cannot reach ${address}: ${reason}`),
  });
  const close = (): Promise<void> => transport.close().finally(() => holder.close());
  try {
    transport.admit(peers);
    const request = () => Promise.reject(new Error("this node is being repaired"));
    await transport.start({ frame: ignore, request, peerUp: ignore, peerDown: ignore });
    for (let ms = 0; ms < CONNECT_TIMEOUT_MS && transport.peers.length < peers.length; ms += POLL_MS) {
      await setTimeout(POLL_MS);
    }
  } catch (error) {
    await close();
    throw error;
  }
  return {
    get keys() {
      return transport.peers.map((it) => it.key);
    },
    request: (peer, body) =>
      transport.request(peer, HISTORY_REQUEST, body, REQUEST_TIMEOUT_MS).catch(() => undefined),
    close,
  };
}
