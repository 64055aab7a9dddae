/**
 * The node's peer-to-peer network, built on libp2p. It dials the "admitted" peers, which are those passed to
 * `admit`, and authenticates each connection with a handshake. A connection carries length-prefixed messages
 * (frames) on two libp2p streams: `consensus`, and `content` for transactions.
 */
import { randomBytes } from "node:crypto";
import type { Connection, Libp2p, PeerId } from "@libp2p/interface";
import { multiaddr } from "@multiformats/multiaddr";
import { isValidatorKey, type Message, message, type PeerKey } from "@touchmark/consensus";
import {
  assert,
  bytesToHex,
  bytesToKey,
  decode,
  type Hasher,
  isRejection,
  must,
  type SignatureVerifier,
  type Signer,
} from "@touchmark/core";
import { NodeError } from "../runtime/errors.ts";
import { hostOf, sourceOf } from "./addresses.ts";
import { markAuthenticated, wasFlooded } from "./control-frames.ts";
import {
  abortConnection,
  closeGracefully,
  type HandshakeHost,
  Handshaker,
  HandshakeSigner,
  protocolOf,
} from "./handshake.ts";
import { createNode, type Libp2pNode, type Libp2pNodeOptions } from "./libp2p-node.ts";
import { Dialler, Link, Peer, type Session } from "./peer.ts";
import { RecentConnections } from "./recent-connections.ts";
import { type Requester, Requests, requestProtocolOf } from "./requests.ts";
import { SILENCE_CHECK_MS } from "./silence.ts";
import {
  type ConnectionRejection,
  checkLimits,
  DEFAULT_LIMITS,
  type PeerAddress,
  type PeerStatus,
  type RejectionCode,
  STREAM_NAMES,
  type StreamName,
  type Transport,
  type TransportHandlers,
  type TransportLimits,
} from "./transport.ts";
import { WIRE_PROTOCOL, type WireProtocol, wireVersionsOf } from "./wire-versions.ts";

export interface Libp2pTransportOptions extends Omit<Libp2pNodeOptions, "limits" | "isBarred"> {
  readonly chainId: string;
  /** P-21: identifies the consensus fork that this node runs, if any. */
  readonly forkId?: string;
  readonly hasher: Hasher;
  readonly verifier: SignatureVerifier;
  /** Signs with the validator key, by which peers identify this node. */
  readonly signer: Signer;
  /** The request names to serve. */
  readonly requests: readonly string[];
  readonly onRejection: (notice: ConnectionRejection) => void;
  /** N-56: called for every rejection, whereas `onRejection` is throttled. */
  readonly onEveryRejection?: (notice: ConnectionRejection) => void;
  /** Called when dialling a peer fails, but only once until the peer has connected. */
  readonly onUnreachable?: (address: string, reason: string) => void;
  /** N-56: whether to drop inbound connections from this address. */
  readonly isBarred?: (address: string) => boolean;
  /** N-56: whether to reject this key, even as a follower. */
  readonly isBanned?: (key: PeerKey) => boolean;
  /** N-421: whether this key may connect as a follower without being passed to `admit`. */
  readonly isListed?: (key: PeerKey) => boolean;
  /** N-620: whether this node needs the peer for a block now. */
  readonly isNeeded?: (key: PeerKey) => boolean;
  /** N-65: how many other peers may connect as followers. Defaults to 0. */
  readonly followersMax?: number;
  readonly keyChanges?: HandshakeHost["keyChanges"];
  readonly limits?: Partial<TransportLimits>;
  readonly wire?: WireProtocol;
}

/** N-65: the list can be longer than the connection limit, and members must still be able to connect. */
const LISTED_FOLLOWERS_MAX = 64;
/** The text of a dial error can come from the remote side. */
const FAILURE_CHARS_MAX = 200;

/** N-148: the messages with which a node catches up. They carry no ledger data. */
const SYNC_REQUESTS: ReadonlySet<Message["kind"]> = new Set([
  "ping",
  "getBlock",
  "getBatches",
  "getCut",
  "getSnapshot",
  "getChunks",
]);

function isSyncRequest(streamName: StreamName, bytes: Uint8Array): boolean {
  if (streamName !== "consensus") return false;
  const decoded = decode(message, bytes);
  return !isRejection(decoded) && SYNC_REQUESTS.has(decoded.kind);
}

export class Libp2pTransport implements Transport {
  private readonly options: Libp2pTransportOptions;
  private readonly limits: TransportLimits;
  private readonly wire: WireProtocol;
  private readonly ownKey: PeerKey;
  private readonly byKey = new Map<string, Peer>();
  private readonly established = new Map<Connection, Peer>();
  /** N-51: connections that have not completed the handshake, with their timeouts. */
  private readonly unauthenticated = new Map<Connection, NodeJS.Timeout>();
  private readonly recentConnections = new RecentConnections();
  private readonly rejections: RejectionLog;
  private readonly dialler: Dialler;
  private unflushed = new Set<Peer>();
  private node: Libp2pNode | undefined;
  private handlers: TransportHandlers | undefined;
  private handshaker: Handshaker | undefined;
  private requests: Requests | undefined;
  private silenceTimer: NodeJS.Timeout | undefined;
  private isClosed = false;

  constructor(options: Libp2pTransportOptions) {
    const key = options.signer.publicKey;
    assert(isValidatorKey(key), "N-51: a validator key must be an Ed25519 key");
    this.options = options;
    this.ownKey = key;
    this.wire = options.wire ?? WIRE_PROTOCOL;
    this.limits = { ...DEFAULT_LIMITS, ...options.limits };
    checkLimits(this.limits);
    this.rejections = new RejectionLog(options);
    this.dialler = new Dialler(key, this.limits, (peer) => this.connect(peer));
  }

  /** This node's multiaddrs, including its peer id. Empty before `start`. */
  get addresses(): readonly string[] {
    return this.node?.getMultiaddrs().map((it) => it.toString()) ?? [];
  }

  get peers(): readonly PeerStatus[] {
    return [...this.byKey.values()].flatMap(({ link, key, queue }) =>
      link === undefined ? [] : [link.status(key, queue)],
    );
  }

  /** The admitted peers that are not connected. */
  get absentPeers(): readonly (PeerAddress & Pick<Peer, "failure">)[] {
    const absent = [...this.byKey.values()].filter((it) => it.link === undefined && !it.isFollower);
    return absent.map(({ key, addresses, failure }) => ({ key, addresses, failure }));
  }

  /** The addresses that this node would dial if it lost its connection to the peer. */
  addressesOf(key: PeerKey): readonly string[] {
    return this.byKey.get(bytesToKey(key))?.addresses ?? [];
  }

  /** N-148: whether the peer must get no ledger data. */
  isSource(key: PeerKey): boolean {
    return this.byKey.get(bytesToKey(key))?.isSource === true;
  }

  /** N-532: resolves if a new connection to the address reaches the same node as the peer's connection. */
  async probe(key: PeerKey, address: string): Promise<void> {
    const expected = this.byKey.get(bytesToKey(key))?.link?.session.connection.remotePeer;
    const connection = await this.dial(address);
    void closeGracefully(connection);
    if (expected?.equals(connection.remotePeer) !== true) {
      throw new NodeError("PEER_UNAVAILABLE", { at: address });
    }
  }

  /** The connections that have completed the handshake. */
  get connections(): readonly { readonly key: PeerKey; readonly connection: Connection }[] {
    return [...this.established].map(([connection, { key }]) => ({ key, connection }));
  }

  /** The parts of libp2p that gossipsub needs. */
  get components(): Libp2pNode["services"]["internals"]["components"] {
    return must(this.node, "a started libp2p node").services.internals.components;
  }

  async start(handlers: TransportHandlers): Promise<void> {
    const { limits, options } = this;
    const node = await createNode({ ...options, isBarred: options.isBarred ?? (() => false), limits });
    this.node = node;
    this.handlers = handlers;
    this.handshaker = new Handshaker(this.handshakeHost(node));
    this.requests = new Requests(limits, handlers, (connection) => this.requesterOf(connection));

    node.addEventListener("connection:open", ({ detail }) => this.onOpen(detail));
    node.addEventListener("connection:close", ({ detail }) => this.onClose(detail));
    await this.listenToStreams(node, this.handshaker, this.requests);

    try {
      await node.start();
    } catch (cause) {
      await node.stop();
      throw new NodeError("NETWORK_LISTEN", { at: options.listen.join(", "), cause });
    }

    for (const peer of this.byKey.values()) this.dialler.add(peer);
    this.silenceTimer = setInterval(() => this.checkSilence(), SILENCE_CHECK_MS).unref();
  }

  admit(peers: readonly PeerAddress[]): void {
    const wanted = new Map(peers.map((it) => [bytesToKey(it.key), it]));
    wanted.delete(bytesToKey(this.ownKey));
    for (const [name, peer] of this.byKey) {
      const next = wanted.get(name);
      // N-148: a change of access needs a new connection, which ends or starts gossip and requests.
      const stays =
        next === undefined
          ? peer.isFollower && this.mayFollow(peer.key)
          : peer.isSource === (next.isSource ?? false);
      if (stays) continue;
      this.byKey.delete(name);
      this.dialler.forget(peer);
      this.disconnect(peer);
    }
    for (const [name, { key, addresses, isSource = false }] of wanted) {
      const known = this.byKey.get(name);
      if (known !== undefined) {
        known.addresses = addresses;
        if (known.isFollower) this.dialler.add(known);
        known.isFollower = false;
        continue;
      }
      const peer = new Peer(key, addresses, this.limits.queueBytesMax);
      peer.isSource = isSource;
      this.byKey.set(name, peer);
      if (this.handshaker !== undefined) this.dialler.add(peer);
    }
  }

  send(to: PeerKey, streamName: StreamName, bytes: Uint8Array): boolean {
    assert(
      bytes.length <= this.limits.frameBytesMax[streamName],
      `N-53: a frame of ${bytes.length} bytes is too long for the ${streamName} stream`,
    );
    const peer = this.byKey.get(bytesToKey(to));
    if (peer?.isSource === true && !isSyncRequest(streamName, bytes)) return false;
    const frame = peer?.link?.wire.downgrade(streamName, bytes);
    if (peer === undefined || frame === undefined || !peer.queue.push(streamName, frame)) return false;
    // N-52: one flush for all frames of this event loop iteration.
    if (this.unflushed.size === 0) setImmediate(() => this.flush());
    this.unflushed.add(peer);
    return true;
  }

  request(to: PeerKey, name: string, body: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const link = this.byKey.get(bytesToKey(to))?.link;
    if (link === undefined || this.requests === undefined) {
      return Promise.reject(new NodeError("PEER_UNAVAILABLE", { at: bytesToHex(to) }));
    }
    return this.requests.send(link, name, body, timeoutMs);
  }

  pause(peer: PeerKey, streamName: StreamName): void {
    const known = this.byKey.get(bytesToKey(peer));
    known?.paused.add(streamName);
    known?.link?.session.streams[streamName].pause();
  }

  resume(peer: PeerKey, streamName: StreamName): void {
    const known = this.byKey.get(bytesToKey(peer));
    if (known?.paused.delete(streamName) === true) known.link?.session.streams[streamName].resume();
  }

  async close(): Promise<void> {
    if (this.isClosed) return;
    this.isClosed = true;
    this.dialler.close();
    clearInterval(this.silenceTimer);
    for (const timer of this.unauthenticated.values()) clearTimeout(timer);
    this.unauthenticated.clear();
    this.established.clear();
    for (const peer of this.byKey.values()) peer.link = undefined;
    await this.node?.stop();
  }

  private flush(): void {
    const peers = this.unflushed;
    this.unflushed = new Set();
    for (const { link } of peers) {
      // Consensus first, because frames are encrypted and sent in write order.
      for (const streamName of STREAM_NAMES) link?.session.streams[streamName].pump();
    }
  }

  /** N-620: pings the needed peers that are quiet, and dials those that are silent or disconnected. */
  private checkSilence(): void {
    for (const peer of this.byKey.values()) {
      const isNeeded = this.options.isNeeded?.(peer.key) === true;
      peer.link?.silence.check(isNeeded);
      if (isNeeded) this.dialler.dialEarly(peer);
    }
  }

  private handshakeHost(node: Libp2p): HandshakeHost {
    const { chainId, hasher, verifier, signer } = this.options;
    const session = randomBytes(8).readBigUInt64BE();
    const nodeId = node.peerId.toString();
    const versions = wireVersionsOf(this.wire);
    return {
      ownKey: this.ownKey,
      limits: this.limits,
      signer: new HandshakeSigner({
        chainId,
        forkId: this.options.forkId,
        hasher,
        verifier,
        signer,
        nodeId,
        session,
        versions,
      }),
      keyChanges: () => this.options.keyChanges?.(),
      isAllowed: (key) => this.byKey.has(bytesToKey(key)) || this.acceptsFollower(key),
      peerOf: (key) => this.byKey.get(bytesToKey(key)) ?? this.newFollower(key),
      connectsTooOften: (peer, connection) => this.connectsTooOften(peer, connection),
      connected: (peer, established) => this.up(peer, established),
      rejected: (notice) => {
        const peer = notice.key && this.byKey.get(bytesToKey(notice.key));
        const { code, detail } = notice;
        if (peer !== undefined) peer.failure = detail === undefined ? code : `${code}: ${detail}`;
        this.rejections.report(notice);
      },
    };
  }

  private isListed(key: PeerKey): boolean {
    return this.options.isListed?.(key) === true;
  }

  /** False once a follower is banned, or is removed from the list that allowed it. */
  private mayFollow(key: PeerKey): boolean {
    const { isBanned, followersMax = 0 } = this.options;
    return isBanned?.(key) !== true && (followersMax > 0 || this.isListed(key));
  }

  private acceptsFollower(key: PeerKey): boolean {
    if (!this.mayFollow(key)) return false;
    const isListed = this.isListed(key);
    const alike = [...this.byKey.values()].filter(
      (it) => it.isFollower && this.isListed(it.key) === isListed,
    );
    return alike.length < (isListed ? LISTED_FOLLOWERS_MAX : (this.options.followersMax ?? 0));
  }

  private connectsTooOften(peer: Peer, connection: Connection): boolean {
    const perPeer = this.limits.connectionsPerPeerAndPeriod;
    if (this.recentConnections.countByKey(peer.key) >= perPeer) return true;

    // N-55: all unlisted followers may be on one host, so a host has the allowance of them all.
    const perHost = perPeer * (this.options.followersMax ?? 0);
    const host = this.hostIfUnlisted(peer, connection);
    return host !== undefined && this.recentConnections.countByHost(host) >= perHost;
  }

  private hostIfUnlisted(peer: Peer, { remoteAddr }: Connection): string | undefined {
    const isUnlisted = peer.isFollower && !this.isListed(peer.key);
    return isUnlisted ? sourceOf(hostOf(remoteAddr.toString())) : undefined;
  }

  private newFollower(key: PeerKey): Peer {
    const peer = new Peer(key, [], this.limits.queueBytesMax);
    peer.isFollower = true;
    this.byKey.set(bytesToKey(key), peer);
    return peer;
  }

  /** N-65: only `recentConnections` remembers a disconnected follower. */
  private forgetFollower(peer: Peer): void {
    if (peer.isFollower && peer.link === undefined && peer.inboundHandshake === undefined) {
      this.byKey.delete(bytesToKey(peer.key));
    }
  }

  private async listenToStreams(node: Libp2p, handshaker: Handshaker, requests: Requests): Promise<void> {
    /** Any error during the handshake aborts the connection. */
    const abortOnError = (handle: Handshaker["onConsensus"]): Parameters<Libp2p["handle"]>[1] => {
      return (stream, connection) =>
        handle
          .call(handshaker, stream, connection)
          .catch((error: unknown) => abortConnection(connection, reasonOf(error)));
    };
    // Two per protocol, because an old stream counts towards the limit until both sides have closed it.
    const streamLimits = { maxInboundStreams: 2, maxOutboundStreams: 2 };
    await node.handle(protocolOf("consensus"), abortOnError(handshaker.onConsensus), streamLimits);
    await node.handle(protocolOf("content"), abortOnError(handshaker.onContent), streamLimits);
    const streamsMax = 2 * this.limits.requestsMax;
    const requestLimits = { maxInboundStreams: streamsMax, maxOutboundStreams: streamsMax };
    for (const name of this.options.requests) {
      await node.handle(requestProtocolOf(name), requests.serve.bind(requests, name), requestLimits);
    }
  }

  private async connect(peer: Peer): Promise<boolean> {
    const handshaker = must(this.handshaker, "a started libp2p node");
    let wasReached = false;
    for (const address of peer.addresses) {
      const connection = await this.dial(address).catch((error: unknown) =>
        this.reportUnreachable(peer, address, error),
      );
      if (connection === undefined) continue;
      wasReached = true;
      try {
        // N-620: an overloaded peer responds on the old connection first, which then stays.
        if (!peer.needsConnection || peer.inboundHandshake !== undefined) await closeGracefully(connection);
        else await handshaker.initiate(peer, connection, AbortSignal.timeout(this.limits.handshakeMs));
        break;
      } catch (error) {
        abortConnection(connection, reasonOf(error));
      }
    }
    return wasReached;
  }

  private reportUnreachable(peer: Peer, address: string, error: unknown): undefined {
    peer.failure = reasonOf(error).slice(0, FAILURE_CHARS_MAX);
    if (peer.link !== undefined || peer.isReportedUnreachable) return;
    peer.isReportedUnreachable = true;
    this.options.onUnreachable?.(address, reasonOf(error));
  }

  private async dial(address: string): Promise<Connection> {
    const options = { signal: AbortSignal.timeout(this.limits.dialMs), force: true };
    return await must(this.node, "a started libp2p node").dial(multiaddr(address), options);
  }

  private onOpen(connection: Connection): void {
    if (this.unauthenticated.size >= this.limits.unauthenticatedMax && connection.direction === "inbound") {
      const inbound = [...this.unauthenticated.keys()].filter((it) => it.direction === "inbound");
      const evicted = chooseEviction([...inbound, connection], (it) => hostOf(it.remoteAddr.toString()));
      this.reportRejection(evicted, "TOO_MANY_UNAUTHENTICATED");
      this.untrack(evicted);
      abortConnection(evicted, "too many unauthenticated connections");
      if (evicted === connection) return;
    }
    const timer = setTimeout(() => {
      this.unauthenticated.delete(connection);
      this.reportRejection(connection, "HELLO_LATE");
      abortConnection(connection, "handshake timed out");
    }, this.limits.handshakeMs);
    this.unauthenticated.set(connection, timer);
  }

  private reportRejection({ remoteAddr }: Connection, code: RejectionCode, key?: PeerKey): void {
    this.rejections.report({ code, by: "us", address: remoteAddr.toString(), ...(key && { key }) });
  }

  private untrack(connection: Connection): void {
    clearTimeout(this.unauthenticated.get(connection));
    this.unauthenticated.delete(connection);
  }

  private onClose(connection: Connection): void {
    this.untrack(connection);
    this.forget(connection.remotePeer);
    const peer = this.established.get(connection);
    if (wasFlooded(connection)) this.reportRejection(connection, "FRAME_FLOOD", peer?.key);
    if (peer?.link?.session.connection === connection) this.down(peer, peer.link);
    for (const known of this.byKey.values()) {
      if (known.inboundHandshake === connection) known.inboundHandshake = undefined;
      this.forgetFollower(known);
    }
  }

  /** N-53: deletes libp2p's record of a disconnected peer, which it would otherwise keep for hours. */
  private forget(id: PeerId): void {
    const { node } = this;
    if (node === undefined || this.isClosed || node.getConnections(id).length > 0) return;
    // Fails if there is no record.
    node.peerStore.delete(id).catch(() => undefined);
  }

  private up(peer: Peer, session: Session): void {
    const { connection } = session;
    if (this.isClosed || this.byKey.get(bytesToKey(peer.key)) !== peer || connection.status !== "open") {
      abortConnection(connection, "the peer or the transport is gone");
      return;
    }

    if (peer.link !== undefined) this.down(peer, peer.link);
    this.untrack(connection);
    markAuthenticated(connection);
    this.established.set(connection, peer);

    const link = new Link(session, peer.queue, this.wire);
    peer.connected(link);
    this.recentConnections.add(peer.key, this.hostIfUnlisted(peer, connection));
    this.rejections.forget(peer.key);

    this.handlers?.peerUp(peer.key);
    for (const streamName of STREAM_NAMES) this.open(peer, link, streamName);
  }

  private open(peer: Peer, link: Link, streamName: StreamName): void {
    const { connection, streams } = link.session;
    const stream = streams[streamName];
    if (peer.paused.has(streamName)) stream.pause();
    stream.setSource(() => link.chunkers[streamName].next());
    stream.attach(
      {
        frame: (bytes) => {
          if (peer.link === link) {
            this.handlers?.frame(peer.key, streamName, link.wire.upgrade(streamName, bytes));
          }
        },
        failed: (code) => {
          this.reportRejection(connection, code, peer.key);
          abortConnection(connection, code);
        },
        ended: () => {
          if (peer.link === link) abortConnection(connection, "a stream was closed");
        },
      },
      { lengthMax: this.limits.frameBytesMax[streamName], frameMs: this.limits.frameMs },
    );
    stream.pump();
  }

  private down(peer: Peer, link: Link): void {
    this.closeLink(peer, link);
    if (this.isClosed) return;
    this.handlers?.peerDown(peer.key);
    this.dialler.disconnected(peer, link.ageMs);
  }

  private closeLink(peer: Peer, link: Link): void {
    const { connection } = link.session;
    this.established.delete(connection);
    peer.link = undefined;
    peer.queue.clear();
    abortConnection(connection, "the connection is no longer in use");
  }

  private disconnect(peer: Peer): void {
    for (const connection of [peer.outboundHandshake, peer.inboundHandshake]) {
      if (connection !== undefined) abortConnection(connection, "the peer is no longer admitted");
    }
    if (peer.link === undefined) return;
    this.closeLink(peer, peer.link);
    queueMicrotask(() => {
      if (!this.isClosed) this.handlers?.peerDown(peer.key);
    });
  }

  private requesterOf(connection: Connection): Requester | undefined {
    const peer = this.established.get(connection);
    return peer?.link === undefined
      ? undefined
      : { key: peer.key, isFollower: peer.isFollower, link: peer.link };
  }
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

const LOGGED_MAX = 1_024;
const LOG_INTERVAL_MS = 600_000;

/** N-51: throttles the logging of repeated rejections, so that a retrying peer cannot flood the log. */
class RejectionLog {
  private readonly loggedAt = new Map<string, number>();
  private readonly listeners: Pick<Libp2pTransportOptions, "onRejection" | "onEveryRejection">;

  constructor(listeners: RejectionLog["listeners"]) {
    this.listeners = listeners;
  }

  report(report: ConnectionRejection): void {
    this.listeners.onEveryRejection?.(report);
    const source = report.key === undefined ? hostOf(report.address) : bytesToHex(report.key);
    const name = `${report.by} ${report.code} ${source}`;
    const now = performance.now();
    const loggedAt = this.loggedAt.get(name);
    if (loggedAt !== undefined && now - loggedAt < LOG_INTERVAL_MS) return;
    if (this.loggedAt.size >= LOGGED_MAX) this.loggedAt.clear();
    this.loggedAt.set(name, now);
    this.listeners.onRejection(report);
  }

  /** Call when a peer connects, so that its next rejection is logged. */
  forget(key: Uint8Array): void {
    const source = bytesToHex(key);
    for (const name of this.loggedAt.keys()) if (name.endsWith(source)) this.loggedAt.delete(name);
  }
}

/**
 * N-53: picks the newest connection of the host with the most connections. A host that floods the node
 * therefore loses its own connections first.
 */
export function chooseEviction<T>(all: readonly T[], getHost: (one: T) => string): T {
  const [first, ...others] = Map.groupBy(all, getHost).values();
  const largest = others.reduce((a, b) => (b.length > a.length ? b : a), must(first, "at least one host"));
  return must(largest.at(-1), "a connection of the host");
}
