import { noise } from "@chainsafe/libp2p-noise";
import { yamux } from "@chainsafe/libp2p-yamux";
import { generateKeyPairFromSeed } from "@libp2p/crypto/keys";
import { identify } from "@libp2p/identify";
import type { Libp2p } from "@libp2p/interface";
import { ping } from "@libp2p/ping";
import { tcp } from "@libp2p/tcp";
import { createLibp2p } from "libp2p";
import type { TransportLimits } from "./limits.ts";
import { joinWrites } from "./tuning.ts";

export interface Libp2pNodeOptions {
  /** The seed of the node's Ed25519 key, which is its identity in libp2p. */
  readonly nodeSeed: Uint8Array;
  /** Multiaddrs to listen on. */
  readonly listen: readonly string[];
  /** What others are told, where that differs: behind a router, say. */
  readonly announce: readonly string[];
  /** N-56: whether a connection from there ends before it costs anything. */
  readonly isBarred: (address: string) => boolean;
  readonly limits: TransportLimits;
}

/** Streams of one connection that aren't requests: two channels, identify in both directions, ping; some leave late. */
const OTHER_STREAMS_MAX = 16;
const UPGRADES_MAX = 64;
/** A peer that answers no ping is gone. A node that is busy for some seconds isn't. */
const PING_INTERVAL_MS = 10_000;
const PING_TIMEOUT_MS = 15_000;

/** TCP without delay, noise, yamux, identify, ping; not started yet. */
export async function createNode(options: Libp2pNodeOptions): Promise<Libp2p> {
  const { limits } = options;
  const streamsMax = OTHER_STREAMS_MAX + 2 * limits.requestsMax;
  return createLibp2p({
    start: false,
    privateKey: await generateKeyPairFromSeed("Ed25519", options.nodeSeed),
    addresses: { listen: [...options.listen], announce: [...options.announce] },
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
          // N-53: a sender that keeps to the window never fills it, and one that doesn't loses its stream.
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
      inboundUpgradeTimeout: limits.helloMs,
      dialTimeout: limits.dialMs,
      addressDialTimeout: limits.dialMs,
      // N-55: peers are dialled again by the transport, which knows whom it wants.
      reconnectRetries: 0,
    },
    connectionMonitor: {
      pingInterval: PING_INTERVAL_MS,
      // One for all: it must not follow whoever answers slowly.
      pingTimeout: { minTimeout: PING_TIMEOUT_MS, maxTimeout: PING_TIMEOUT_MS },
    },
    // It answers who it is, and asks nobody: what counts is the greeting (N-51).
    services: { identify: identify({ runOnConnectionOpen: false }), ping: ping() },
  });
}
