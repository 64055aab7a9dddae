/**
 * N-420: runs gossipsub on the connections that have completed the handshake. Only followers import this
 * module, and they import it lazily, so a validator never loads gossipsub.
 */
import {
  type GossipSub,
  type GossipSubComponents,
  type GossipsubOpts,
  gossipsub,
  type Message,
  multicodec,
  StrictNoSign,
  TopicValidatorResult,
} from "@libp2p/gossipsub";
import type { RPC } from "@libp2p/gossipsub/message";
import { createTopicScoreParams } from "@libp2p/gossipsub/score";
import { type Connection, type PeerId, type Stream, start, stop, type Topology } from "@libp2p/interface";
import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey, concatBytes, copyBytes, equalBytes } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  GOSSIP_BYTES_MAX,
  type GossipNetwork,
  type GossipResult,
  type GossipValidator,
  TOPICS,
  type Topic,
} from "./gossip.ts";
import { openStreamsInBackground } from "./gossip-connection.ts";
import type { Libp2pTransport } from "./libp2p-transport.ts";
import { PeerRateLimiter } from "./peer-rate-limit.ts";

const KIB = 1_024;
/** Space for the topic and for the control messages that gossipsub adds to a message. */
const ENVELOPE_BYTES = 256 * KIB;
const SEND_BUFFER_BYTES = 4 * GOSSIP_BYTES_MAX;
/** A peer's stream is paused while this much of its data is being validated. */
const VALIDATING_BYTES_MAX = 2 * GOSSIP_BYTES_MAX;
/** Counted for each message in addition to its size, which limits the number of small messages. */
const MESSAGE_COST_BYTES = 16 * KIB;
const SEEN_MS = 30_000;
/** Short, because a restarted peer has forgotten its backoff and would be penalised for ignoring it. */
const PRUNE_BACKOFF_MS = 10_000;

/** N-1041: a message is relayed unchanged, so the topic names its format, whatever the wire version. */
function topicName(topic: Topic): string {
  return `touchmark/${topic}/1`;
}

/** Delivery rates are not scored, because an idle chain sends one message per minute. */
const TOPIC_SCORE = createTopicScoreParams({
  topicWeight: 1,
  timeInMeshWeight: 0,
  meshMessageDeliveriesWeight: 0,
  meshFailurePenaltyWeight: 0,
  firstMessageDeliveriesWeight: 0.1,
  firstMessageDeliveriesCap: 50,
  firstMessageDeliveriesDecay: 0.95,
  // One invalid message removes a peer from the mesh. The second is still read, and gets it banned (N-56).
  invalidMessageDeliveriesWeight: -15,
  invalidMessageDeliveriesDecay: 0.99,
});

/** The topic is part of the id. Otherwise a copy on the wrong topic would suppress the real message. */
function messageId(topic: string, data: Uint8Array): Uint8Array {
  return nativeHasher.sha256(concatBytes(nativeHasher.sha256(data), new TextEncoder().encode(topic)));
}

/**
 * Keeps out padding, which no limit would count. Gossipsub has no other hook that sees a raw message, and it
 * drops the message without remembering its id if this throws.
 */
function screenMessage(message: RPC.Message): string {
  // Gossipsub would cache and forward this field unchecked, although it is not part of the id.
  if (message.from !== undefined) throw new Error("a gossip message must not name its author");
  const { topic, data = new Uint8Array(0) } = message;
  // A view would keep the whole frame in memory.
  message.data = copyBytes(data, 0, data.length);
  return bytesToKey(messageId(topic, data));
}

const SETTINGS: Partial<GossipsubOpts> = {
  // Messages carry the signatures of validators and clients, so a signature of the publisher adds nothing.
  globalSignaturePolicy: StrictNoSign,
  msgIdFn: ({ topic, data }) => messageId(topic, data),
  fastMsgIdFn: screenMessage,
  allowedTopics: TOPICS.map(topicName),
  fallbackToFloodsub: false,
  allowPublishToZeroTopicPeers: true,
  ignoreDuplicatePublishError: true,
  tagMeshPeers: false,
  seenTTL: SEEN_MS,
  pruneBackoff: PRUNE_BACKOFF_MS,
  maxInboundDataLength: GOSSIP_BYTES_MAX + ENVELOPE_BYTES,
  maxOutboundBufferSize: SEND_BUFFER_BYTES,
  maxInboundStreams: 2,
  maxOutboundStreams: 2,
  scoreParams: {
    topics: Object.fromEntries(TOPICS.map((it) => [topicName(it), TOPIC_SCORE])),
    // The allow-list already limits the number of keys, and one operator's followers often share an address.
    IPColocationFactorWeight: 0,
    behaviourPenaltyThreshold: 6,
    retainScore: 60_000,
  },
  // N-422: gossipsub must never dial the addresses that a peer suggests.
  scoreThresholds: { acceptPXThreshold: Number.POSITIVE_INFINITY },
};

export interface GossipRouterOptions {
  readonly transport: Pick<Libp2pTransport, "components" | "connections" | "isSource">;
  /** Members do not gossip. */
  isMember(key: PeerKey): boolean;
  readonly validators: Readonly<Record<Topic, GossipValidator>>;
  /** Called with the result of each message that was not a duplicate. */
  onResult(from: PeerKey, topic: Topic, result: GossipResult): void;
}

interface GossipPeer {
  readonly key: PeerKey;
  readonly connection: Connection;
  /** The same connection, as gossipsub sees it. */
  readonly nonBlocking: Connection;
  inbound: Stream | undefined;
  validatingBytes: number;
  isRateLimited: boolean;
}

export class GossipRouter implements GossipNetwork {
  private readonly options: GossipRouterOptions;
  private readonly pubsub: GossipSub;
  private readonly rateLimiter: PeerRateLimiter;
  /** By libp2p peer id. */
  private readonly byId = new Map<string, GossipPeer>();
  private topology: Topology | undefined;

  constructor(options: GossipRouterOptions) {
    this.options = options;
    const { privateKey, peerId, peerStore, connectionManager, logger, registrar } =
      options.transport.components;
    const components = { privateKey, peerId, peerStore, connectionManager, logger };
    this.pubsub = gossipsub(SETTINGS)({ ...components, registrar: this.restrict(registrar) });
    this.pubsub.protocols = [multicodec];
    for (const topic of TOPICS) {
      this.pubsub.topicValidators.set(topicName(topic), (id, message) => this.validate(id, topic, message));
    }
    this.rateLimiter = new PeerRateLimiter({
      now: () => performance.now(),
      pause: (key) => this.setRateLimited(key, true),
      resume: (key) => this.setRateLimited(key, false),
      // An honest peer relays the traffic of all others, so it can reach the limit too.
      flooded: () => undefined,
    });
  }

  async start(): Promise<void> {
    await start(this.pubsub);
    for (const topic of TOPICS) this.pubsub.subscribe(topicName(topic));
    this.openStreams();
  }

  async close(): Promise<void> {
    this.rateLimiter.stop();
    await stop(this.pubsub);
  }

  get peers(): readonly PeerKey[] {
    const subscribers = this.pubsub.getSubscribers(topicName("blocks"));
    return subscribers.flatMap((id) => this.byId.get(id.toString())?.key ?? []);
  }

  publish(topic: Topic, bytes: Uint8Array): void {
    // Fails only after `close`. Blocks can be requested, and transactions are published again.
    this.pubsub.publish(topicName(topic), bytes).catch(() => undefined);
  }

  /** Opens the streams that are missing. Call regularly, because a stream can fail without its connection. */
  openStreams(): void {
    for (const { key, connection } of this.options.transport.connections) this.connect(key, connection);
  }

  /** The dialler completes the handshake last, so it opens the first stream. Gossipsub opens the other. */
  peerUp(key: PeerKey): void {
    const found = this.options.transport.connections.find((it) => equalBytes(it.key, key));
    if (found?.connection.direction === "outbound") this.connect(key, found.connection);
  }

  peerDown(key: PeerKey): void {
    for (const peer of this.byId.values()) if (equalBytes(peer.key, key)) this.remove(peer);
  }

  private connect(key: PeerKey, connection: Connection): void {
    const peer = this.add(key, connection);
    if (peer !== undefined) this.topology?.onConnect?.(connection.remotePeer, peer.nonBlocking);
  }

  private add(key: PeerKey, connection: Connection): GossipPeer | undefined {
    if (this.options.isMember(key) || this.options.transport.isSource(key)) return undefined;
    const id = connection.remotePeer.toString();
    const known = this.byId.get(id);
    // Two peers can share a node key. Only the first gossips, so that each message has one sender.
    if (known !== undefined) return known.connection === connection ? known : undefined;
    const nonBlocking = openStreamsInBackground(connection, () => {
      if (connection.status === "open") this.connect(key, connection);
    });
    const peer = {
      key,
      connection,
      nonBlocking,
      inbound: undefined,
      validatingBytes: 0,
      isRateLimited: false,
    };
    this.byId.set(id, peer);
    return peer;
  }

  private remove({ connection: { remotePeer } }: GossipPeer): void {
    this.byId.delete(remotePeer.toString());
    this.topology?.onDisconnect?.(remotePeer);
  }

  /**
   * Gossipsub would serve any libp2p connection. With this registrar, it learns of peers only from `connect`,
   * and receives only the streams of peers that have completed the handshake.
   */
  private restrict(registrar: GossipSubComponents["registrar"]): GossipSubComponents["registrar"] {
    return {
      handle: (protocol, handler, options) =>
        registrar.handle(
          protocol,
          (stream, connection) => {
            const peer = this.accept(stream, connection);
            return peer && handler(stream, peer.nonBlocking);
          },
          options,
        ),
      register: (protocol, topology) => {
        this.topology = topology;
        return Promise.resolve(protocol);
      },
      unregister: () => {
        this.topology = undefined;
      },
      getTopologies: () => [],
      unhandle: registrar.unhandle.bind(registrar),
      getProtocols: registrar.getProtocols.bind(registrar),
      getHandler: registrar.getHandler.bind(registrar),
      use: registrar.use.bind(registrar),
      unuse: registrar.unuse.bind(registrar),
      getMiddleware: registrar.getMiddleware.bind(registrar),
    };
  }

  private accept(stream: Stream, connection: Connection): GossipPeer | undefined {
    const found = this.options.transport.connections.find((it) => it.connection === connection);
    const peer = found && this.add(found.key, connection);
    if (peer === undefined) {
      stream.abort(new Error("only followers that have completed the handshake may gossip"));
      return undefined;
    }
    // One stream per peer, or a second one would escape the backpressure on the first.
    peer.inbound?.abort(new Error("replaced by a newer stream"));
    peer.inbound = stream;
    return peer;
  }

  private async validate(id: PeerId, topic: Topic, { data }: Message): Promise<TopicValidatorResult> {
    const peer = this.byId.get(id.toString());
    if (peer === undefined) return TopicValidatorResult.Ignore;
    const cost = data.length + MESSAGE_COST_BYTES;
    this.rateLimiter.consume(peer.key, data.length);
    peer.validatingBytes += cost;
    applyBackpressure(peer);
    try {
      const isTooLong = data.length > GOSSIP_BYTES_MAX;
      const result = isTooLong ? "MALFORMED" : await this.options.validators[topic](peer.key, data);
      this.options.onResult(peer.key, topic, result);
      if (result === "accept") return TopicValidatorResult.Accept;
      return result === "ignore" ? TopicValidatorResult.Ignore : TopicValidatorResult.Reject;
    } finally {
      peer.validatingBytes -= cost;
      applyBackpressure(peer);
    }
  }

  private setRateLimited(key: PeerKey, isRateLimited: boolean): void {
    const name = bytesToKey(key);
    for (const peer of this.byId.values()) {
      if (bytesToKey(peer.key) !== name) continue;
      peer.isRateLimited = isRateLimited;
      applyBackpressure(peer);
    }
  }
}

/** Pauses the stream instead of dropping messages, because gossipsub would also drop their later copies. */
function applyBackpressure({ inbound, validatingBytes, isRateLimited }: GossipPeer): void {
  const mustPause = isRateLimited || validatingBytes > VALIDATING_BYTES_MAX;
  if (mustPause && inbound?.readStatus === "readable") inbound.pause();
  else if (!mustPause && inbound?.readStatus === "paused") inbound.resume();
}
