import { noise } from "@chainsafe/libp2p-noise";
import { yamux } from "@chainsafe/libp2p-yamux";
import { generateKeyPairFromSeed } from "@libp2p/crypto/keys";
import { identify } from "@libp2p/identify";
import type { Libp2p } from "@libp2p/interface";
import { ping } from "@libp2p/ping";
import { tcp } from "@libp2p/tcp";
import { createLibp2p } from "libp2p";
import { joinWrites } from "./libp2p-tuning.ts";
import type { TransportLimits } from "./transport.ts";

export interface Libp2pNodeOptions {
  /** The seed of the node's Ed25519 key, which is its libp2p identity. */
  readonly nodeSeed: Uint8Array;
  /** Multiaddrs to listen on. */
  readonly listen: readonly string[];
  /** N-56: whether to drop connections from this address before the handshake. */
  readonly isBarred: (address: string) => boolean;
  readonly limits: TransportLimits;
}

/** Two channels, identify and ping, plus spare capacity for streams that are closing. */
const OTHER_STREAMS_MAX = 16;
const UPGRADES_MAX = 64;
/** Long enough that a node that is busy for a few seconds is not disconnected. */
const PING_INTERVAL_MS = 10_000;
const PING_TIMEOUT_MS = 15_000;

/** Creates a stopped libp2p node with TCP (no delay), noise, yamux, identify and ping. */
export async function createNode(options: Libp2pNodeOptions): Promise<Libp2p> {
  const { limits } = options;
  const streamsMax = OTHER_STREAMS_MAX + 2 * limits.requestsMax;
  return createLibp2p({
    start: false,
    privateKey: await generateKeyPairFromSeed("Ed25519", options.nodeSeed),
    addresses: { listen: [...options.listen] },
    transports: [
      tcp({
        dialOpts: { noDelay: true },
        listenOpts: { noDelay: true },
        maxConnections: limits.connectionsMax,
      }),
    ],
    connectionProtector: joinWrites,
    connectionEncrypters: [noise()],
    streamMuxers: [
      yamux({
        maxInboundStreams: streamsMax,
        maxOutboundStreams: streamsMax,
        streamOptions: {
          maxStreamWindowSize: limits.windowBytesMax,
          // N-53: only a sender that ignores the window fills this buffer, and loses its stream.
          maxReadBufferLength: 2 * limits.windowBytesMax,
        },
      }),
    ],
    connectionGater: {
      denyInboundConnection: ({ remoteAddr }) => options.isBarred(remoteAddr.toString()),
    },
    connectionManager: {
      maxConnections: limits.connectionsMax,
      maxIncomingPendingConnections: UPGRADES_MAX,
      inboundConnectionThreshold: limits.connectionsPerHostAndSecond,
      inboundUpgradeTimeout: limits.handshakeMs,
      dialTimeout: limits.dialMs,
      addressDialTimeout: limits.dialMs,
      // N-55: `Dialler` handles reconnection.
      reconnectRetries: 0,
    },
    connectionMonitor: {
      pingInterval: PING_INTERVAL_MS,
      // Fixed, so that a slow peer cannot raise the adaptive timeout for all peers.
      pingTimeout: { minTimeout: PING_TIMEOUT_MS, maxTimeout: PING_TIMEOUT_MS },
    },
    // Responds to identify but never initiates it. Peers are identified by the handshake (N-51).
    services: { identify: identify({ runOnConnectionOpen: false }), ping: ping() },
  });
}
