/**
 * Configures libp2p. Noise encrypts each TCP connection, and yamux splits it into streams. A stream's
 * "window" is how many bytes the sender may send before the receiver allows more with a window update.
 */
import { type ICryptoInterface, noise, pureJsCrypto } from "@chainsafe/libp2p-noise";
import { yamux } from "@chainsafe/libp2p-yamux";
import { privateKeyFromRaw } from "@libp2p/crypto/keys";
import type { GossipSubComponents } from "@libp2p/gossipsub";
import { identify } from "@libp2p/identify";
import type { Libp2p } from "@libp2p/interface";
import { tcp } from "@libp2p/tcp";
import { concatBytes, toSecretKey } from "@touchmark/core";
import {
  chaChaDecrypt,
  chaChaEncrypt,
  nativeSigner,
  x25519KeyPair,
  x25519SharedKey,
} from "@touchmark/core/native";
import { createLibp2p } from "libp2p";
import { KEEP_ALIVE_MS } from "./keep-alive.ts";
import { joinWrites, withMuxerPatches } from "./libp2p-patches.ts";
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

/** Streams other than requests: consensus, content, gossip, identify, and some that are closing. */
const OTHER_STREAMS_MAX = 16;
const UPGRADES_MAX = 64;

const NOISE_CRYPTO: ICryptoInterface = {
  ...pureJsCrypto,
  generateX25519KeyPair: x25519KeyPair,
  generateX25519SharedKey: (privateKey, publicKey) =>
    x25519SharedKey(privateKey.subarray(), publicKey.subarray()),
  chaCha20Poly1305Encrypt: (plaintext, nonce, associatedData, key) =>
    chaChaEncrypt(plaintext.subarray(), { key, nonce, associatedData }),
  chaCha20Poly1305Decrypt: (sealed, nonce, associatedData, key) =>
    chaChaDecrypt(sealed.subarray(), { key, nonce, associatedData }),
};

/** Creates a stopped libp2p node with TCP (no delay), noise, yamux and identify. */
export async function createNode(options: Libp2pNodeOptions): Promise<Libp2pNode> {
  const { limits, nodeSeed } = options;
  // libp2p would derive this key in JavaScript, and first build a large table.
  const { publicKey } = nativeSigner(toSecretKey("ed25519", nodeSeed));
  const streamsMax = OTHER_STREAMS_MAX + 2 * limits.requestsMax;
  return await createLibp2p({
    start: false,
    privateKey: privateKeyFromRaw(concatBytes(nodeSeed, publicKey)),
    addresses: { listen: [...options.listen] },
    transports: [
      tcp({
        dialOpts: { noDelay: true },
        listenOpts: { noDelay: true },
        maxConnections: limits.connectionsMax,
      }),
    ],
    connectionProtector: joinWrites,
    connectionEncrypters: [noise({ crypto: NOISE_CRYPTO })],
    streamMuxers: [
      withMuxerPatches(
        yamux({
          keepAliveInterval: KEEP_ALIVE_MS,
          maxInboundStreams: streamsMax,
          maxOutboundStreams: streamsMax,
          streamOptions: {
            maxStreamWindowSize: limits.windowBytesMax,
            // N-53: only a sender that ignores flow control can overflow this buffer, which resets its stream.
            maxReadBufferLength: 2 * limits.windowBytesMax,
          },
        }),
      ),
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
    connectionMonitor: { enabled: false },
    // Responds to libp2p's identify protocol but never starts it. Our handshake identifies peers (N-51).
    services: {
      identify: identify({ runOnConnectionOpen: false }),
      internals: (components: GossipSubComponents) => ({ components }),
    },
  });
}
