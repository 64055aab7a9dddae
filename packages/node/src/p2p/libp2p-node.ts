/**
 * Configures libp2p. Noise encrypts each TCP connection, and yamux splits it into streams. A stream's
 * "window" is how many bytes the sender may send before the receiver allows more with a window update.
 */
import { noise } from "@chainsafe/libp2p-noise";
import { yamux } from "@chainsafe/libp2p-yamux";
import { generateKeyPairFromSeed } from "@libp2p/crypto/keys";
import type { GossipSubComponents } from "@libp2p/gossipsub";
import { identify } from "@libp2p/identify";
import type { ConnectionProtector, Libp2p, MessageStream, Stream } from "@libp2p/interface";
import { ping } from "@libp2p/ping";
import { tcp } from "@libp2p/tcp";
import { createLibp2p } from "libp2p";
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

/** libp2p shares its components only with services. This one keeps them for gossipsub, which starts later. */
export type Libp2pNode = Libp2p<{ internals: { readonly components: GossipSubComponents } }>;

/** Streams other than requests: consensus, content, gossip, identify, ping, and some that are closing. */
const OTHER_STREAMS_MAX = 16;
const UPGRADES_MAX = 64;
/** Long enough that a node that is busy for a few seconds is not disconnected. */
const PING_INTERVAL_MS = 10_000;
const PING_TIMEOUT_MS = 15_000;

/** Creates a stopped libp2p node with TCP (no delay), noise, yamux, identify and ping. */
export async function createNode(options: Libp2pNodeOptions): Promise<Libp2pNode> {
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
          // N-53: only a sender that ignores flow control can overflow this buffer, which resets its stream.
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
    // Responds to libp2p's identify protocol but never starts it. Our handshake identifies peers (N-51).
    services: {
      identify: identify({ runOnConnectionOpen: false }),
      ping: ping(),
      internals: (components: GossipSubComponents) => ({ components }),
    },
  });
}

// N-440: workarounds for two behaviours of noise and yamux that each double the cost of a small frame. Both
// patch a library method. `test/p2p/packets.test.ts` fails if either stops applying.

/** A message as noise passes it to the socket: length, ciphertext and tag. */
interface MessageParts extends Iterable<Uint8Array> {
  subarray(): Uint8Array;
}

interface SocketStream {
  sendData(data: Iterable<Uint8Array>): unknown;
}

function isSocketStream(stream: object): stream is SocketStream {
  return "sendData" in stream && typeof stream.sendData === "function";
}

/** Joins the parts into one write. With TCP_NODELAY, each part would be a separate system call and packet. */
function joinParts(stream: MessageStream): void {
  if (!isSocketStream(stream)) return;
  const sendData = stream.sendData.bind(stream);
  stream.sendData = (data: MessageParts) => sendData([data.subarray()]);
}

/** Applies `joinParts` to each new connection, using libp2p's "protector" purely as a hook. */
function joinWrites(): ConnectionProtector {
  return {
    protect: (connection) => {
      joinParts(connection);
      return Promise.resolve(connection);
    },
  };
}

/** A quarter of a stream's initial window. */
const UPDATE_BYTES = 64 * 1_024;

interface WindowedStream {
  sendWindowUpdate(): void;
}

function isWindowed(stream: object): stream is WindowedStream {
  return "sendWindowUpdate" in stream && typeof stream.sendWindowUpdate === "function";
}

/**
 * Yamux sends a window update after every frame, which doubles the packet count. One update per quarter
 * window is enough to keep the sender going.
 */
export function batchWindowUpdates(stream: Stream, bytesIn: () => number): void {
  if (!isWindowed(stream)) return;
  const sendWindowUpdate = stream.sendWindowUpdate.bind(stream);
  let acknowledged = bytesIn();
  stream.sendWindowUpdate = () => {
    if (bytesIn() - acknowledged < UPDATE_BYTES) return;
    acknowledged = bytesIn();
    sendWindowUpdate();
  };
}
