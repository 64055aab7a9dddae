import { randomBytes } from "node:crypto";
import type { Connection, Libp2p, PeerId } from "@libp2p/interface";
import { multiaddr } from "@multiformats/multiaddr";
import { isValidatorKey, type PeerKey } from "@touchmark/consensus";
import {
  assert,
  bytesToHex,
  bytesToKey,
  type Hasher,
  must,
  type SignatureVerifier,
  type Signer,
} from "@touchmark/core";
import { NodeError } from "../runtime/errors.ts";
import { Dialler } from "./dialler.ts";
import { breakOff, closeGently, Greeter, type GreeterHost, protocolOf } from "./greeter.ts";
import { HelloBook } from "./hello.ts";
import { hostOf } from "./host.ts";
import { createNode, type Libp2pNodeOptions } from "./libp2p-node.ts";
import { checkLimits, DEFAULT_LIMITS, type TransportLimits } from "./limits.ts";
import { Link, type LinkParts, Peer } from "./peer.ts";
import { oneOfTheMost, Refusals } from "./refusals.ts";
import { Requests, requestProtocolOf } from "./requests.ts";
import {
  CHANNELS,
  type Channel,
  type PeerAddress,
  type PeerStatus,
  type RefusalNotice,
  type Transport,
  type TransportHandlers,
} from "./transport.ts";

export interface Libp2pTransportOptions extends Omit<Libp2pNodeOptions, "limits" | "announce" | "isBarred"> {
  readonly announce?: readonly string[];
  readonly chainId: string;
  readonly hasher: Hasher;
  readonly verifier: SignatureVerifier;
  /** The validator's key: what peers know this node by. */
  readonly signer: Signer;
  /** Names of requests that are answered. */
  readonly requests: readonly string[];
  readonly onRefusal: (notice: RefusalNotice) => void;
  /** N-56: of every refusal, however often the same. */
  readonly onEveryRefusal?: (notice: RefusalNotice) => void;
  /** N-56: whoever dials from such an address isn't heard. */
  readonly isBarred?: (address: string) => boolean;
  /** N-56: whoever has this key isn't heard, whatever room there is for followers. */
  readonly isBanned?: (key: PeerKey) => boolean;
  /** N-65: how many may be heard that aren't admitted by their keys; none where nobody says. */
  readonly followersMax?: number;
  readonly limits?: Partial<TransportLimits>;
}

/** The transport over libp2p. Streams stand in `frame-stream.ts`, who may speak in `greeter.ts`. */
export class Libp2pTransport implements Transport {
  private readonly options: Libp2pTransportOptions;
  private readonly limits: TransportLimits;
  private readonly ownKey: PeerKey;
  private readonly byKey = new Map<string, Peer>();
  private readonly serving = new Map<Connection, Peer>();
  /** N-51: connections that nobody has greeted on yet, with the time that each has. */
  private readonly strangers = new Map<Connection, NodeJS.Timeout>();
  private readonly refusals: Refusals;
  private readonly dialler: Dialler;
  private waiting = new Set<Peer>();
  private node: Libp2p | undefined;
  private handlers: TransportHandlers | undefined;
  private greeter: Greeter | undefined;
  private requests: Requests | undefined;
  private isClosed = false;

  constructor(options: Libp2pTransportOptions) {
    const key = options.signer.publicKey;
    assert(isValidatorKey(key), "N-51: a validator's key is an Ed25519 key");
    this.options = options;
    this.ownKey = key;
    this.limits = { ...DEFAULT_LIMITS, ...options.limits };
    checkLimits(this.limits);
    this.refusals = new Refusals(options.onRefusal, options.onEveryRefusal ?? (() => undefined));
    this.dialler = new Dialler(key, this.limits, (peer) => this.connect(peer));
  }

  /** Where others reach this node; with its id, once it has started. */
  get addresses(): readonly string[] {
    return this.node?.getMultiaddrs().map((it) => it.toString()) ?? [];
  }

  get peers(): readonly PeerStatus[] {
    return [...this.byKey.values()].flatMap(({ link, key, queue }) =>
      link === undefined ? [] : [link.status(key, queue)],
    );
  }

  async start(handlers: TransportHandlers): Promise<void> {
    const { limits, options } = this;
    const node = await createNode({
      ...options,
      announce: options.announce ?? [],
      isBarred: options.isBarred ?? (() => false),
      limits,
    });
    this.node = node;
    this.handlers = handlers;
    this.greeter = new Greeter(this.greeterHost(node));
    this.requests = new Requests(limits, handlers, (connection) => this.askerOf(connection));
    node.addEventListener("connection:open", ({ detail }) => this.onOpen(detail));
    node.addEventListener("connection:close", ({ detail }) => this.onClose(detail));
    await this.listenToStreams(node, this.greeter, this.requests);
    try {
      await node.start();
    } catch (cause) {
      await node.stop();
      throw new NodeError("NETWORK_LISTEN", { at: options.listen.join(", "), cause });
    }
    for (const peer of this.byKey.values()) this.dialler.begin(peer);
  }

  admit(peers: readonly PeerAddress[]): void {
    const wanted = new Map(peers.map((it) => [bytesToKey(it.key), it]));
    wanted.delete(bytesToKey(this.ownKey));
    for (const [name, peer] of this.byKey) {
      if (wanted.has(name) || (peer.isFollower && !this.isBanned(peer.key))) continue;
      this.byKey.delete(name);
      this.dialler.forget(peer);
      this.letGo(peer);
    }
    for (const [name, { key, addresses }] of wanted) {
      const known = this.byKey.get(name);
      if (known !== undefined) {
        known.addresses = addresses;
        if (known.isFollower) this.dialler.begin(known);
        known.isFollower = false;
        continue;
      }
      const peer = new Peer(key, addresses, this.limits.queueBytesMax);
      this.byKey.set(name, peer);
      if (this.greeter !== undefined) this.dialler.begin(peer);
    }
  }

  send(to: PeerKey, channel: Channel, bytes: Uint8Array): boolean {
    assert(bytes.length <= this.limits.frameBytesMax[channel], `N-53: a frame of ${channel} is too long`);
    const peer = this.byKey.get(bytesToKey(to));
    if (peer?.link === undefined || !peer.queue.push(channel, bytes)) return false;
    // N-52: once for all frames of this turn.
    if (this.waiting.size === 0) setImmediate(() => this.flush());
    this.waiting.add(peer);
    return true;
  }

  request(to: PeerKey, name: string, body: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const link = this.byKey.get(bytesToKey(to))?.link;
    if (link === undefined || this.requests === undefined) {
      return Promise.reject(new NodeError("PEER_AWAY", { at: bytesToHex(to) }));
    }
    return this.requests.ask(link, name, body, timeoutMs);
  }

  pause(peer: PeerKey, channel: Channel): void {
    const known = this.byKey.get(bytesToKey(peer));
    known?.paused.add(channel);
    known?.link?.parts.streams[channel].pause();
  }

  resume(peer: PeerKey, channel: Channel): void {
    const known = this.byKey.get(bytesToKey(peer));
    if (known?.paused.delete(channel) === true) known.link?.parts.streams[channel].resume();
  }

  async close(): Promise<void> {
    if (this.isClosed) return;
    this.isClosed = true;
    this.dialler.close();
    for (const timer of this.strangers.values()) clearTimeout(timer);
    this.strangers.clear();
    this.serving.clear();
    for (const peer of this.byKey.values()) peer.link = undefined;
    await this.node?.stop();
  }

  private flush(): void {
    const peers = this.waiting;
    this.waiting = new Set();
    for (const { link } of peers) {
      // Votes first: what is written first is encrypted and sent first.
      for (const channel of CHANNELS) link?.parts.streams[channel].pump();
    }
  }

  private greeterHost(node: Libp2p): GreeterHost {
    const { chainId, hasher, verifier, signer } = this.options;
    const session = randomBytes(8).readBigUInt64BE();
    const nodeId = node.peerId.toString();
    return {
      ownKey: this.ownKey,
      limits: this.limits,
      book: new HelloBook({ chainId, hasher, verifier, signer, nodeId, session }),
      isHeard: (key) => this.byKey.has(bytesToKey(key)) || (this.hasRoomForFollowers && !this.isBanned(key)),
      peerOf: (key) => this.byKey.get(bytesToKey(key)) ?? this.newFollower(key),
      up: (peer, parts) => this.up(peer, parts),
      refused: (notice) => this.refusals.notice(notice),
    };
  }

  private isBanned(key: PeerKey): boolean {
    return this.options.isBanned?.(key) === true;
  }

  private get hasRoomForFollowers(): boolean {
    const followers = [...this.byKey.values()].filter((it) => it.isFollower);
    return followers.length < (this.options.followersMax ?? 0);
  }

  private newFollower(key: PeerKey): Peer {
    const peer = new Peer(key, [], this.limits.queueBytesMax);
    peer.isFollower = true;
    this.byKey.set(bytesToKey(key), peer);
    return peer;
  }

  /** N-65: nothing stays of a follower that isn't there. */
  private forgetFollower(peer: Peer): void {
    if (peer.isFollower && peer.link === undefined && peer.answered === undefined)
      this.byKey.delete(bytesToKey(peer.key));
  }

  private async listenToStreams(node: Libp2p, greeter: Greeter, requests: Requests): Promise<void> {
    /** What fails here is the connection's, and the connection ends with it. */
    const greets = (greet: Greeter["onConsensus"]): Parameters<Libp2p["handle"]>[1] => {
      return (stream, connection) =>
        greet
          .call(greeter, stream, connection)
          .catch((error: unknown) => breakOff(connection, reasonOf(error)));
    };
    // One more than one, since a stream counts until both sides have closed it.
    const once = { maxInboundStreams: 2, maxOutboundStreams: 2 };
    await node.handle(protocolOf("consensus"), greets(greeter.onConsensus), once);
    await node.handle(protocolOf("content"), greets(greeter.onContent), once);
    const many = 2 * this.limits.requestsMax;
    for (const name of this.options.requests) {
      await node.handle(
        requestProtocolOf(name),
        (stream, connection) => requests.serve(name, stream, connection),
        {
          maxInboundStreams: many,
          maxOutboundStreams: many,
        },
      );
    }
  }

  private async connect(peer: Peer): Promise<void> {
    const node = must(this.node, "a started node");
    const greeter = must(this.greeter, "a started node");
    for (const address of peer.addresses) {
      const connection = await this.dial(node, address);
      if (connection === undefined) continue;
      // N-55: nobody greets while a connection serves, or is about to.
      if (peer.link !== undefined || peer.answered !== undefined) return closeGently(connection);
      try {
        return await greeter.greet(peer, connection, AbortSignal.timeout(this.limits.helloMs));
      } catch (error) {
        breakOff(connection, reasonOf(error));
      }
    }
  }

  private async dial(node: Libp2p, address: string): Promise<Connection | undefined> {
    try {
      return await node.dial(multiaddr(address), {
        signal: AbortSignal.timeout(this.limits.dialMs),
        force: true,
      });
    } catch {
      return undefined;
    }
  }

  private onOpen(connection: Connection): void {
    if (this.strangers.size >= this.limits.strangersMax && connection.direction === "inbound") {
      const inbound = [...this.strangers.keys()].filter((it) => it.direction === "inbound");
      const one = oneOfTheMost([...inbound, connection], (it) => hostOf(it.remoteAddr.toString()));
      this.refusals.notice({ code: "TOO_MANY_STRANGERS", by: "us", address: one.remoteAddr.toString() });
      this.known(one);
      breakOff(one, "too many strangers");
      if (one === connection) return;
    }
    const timer = setTimeout(() => {
      this.strangers.delete(connection);
      this.refusals.notice({ code: "HELLO_LATE", by: "us", address: connection.remoteAddr.toString() });
      breakOff(connection, "nobody has greeted in time");
    }, this.limits.helloMs);
    this.strangers.set(connection, timer);
  }

  private known(connection: Connection): void {
    clearTimeout(this.strangers.get(connection));
    this.strangers.delete(connection);
  }

  private onClose(connection: Connection): void {
    this.known(connection);
    this.forget(connection.remotePeer);
    const peer = this.serving.get(connection);
    if (peer?.link?.parts.connection === connection) this.down(peer, peer.link);
    for (const it of this.byKey.values()) {
      if (it.answered === connection) it.answered = undefined;
      this.forgetFollower(it);
    }
  }

  /** N-53: libp2p keeps a record of everybody who was ever here, for hours; nothing of it is used. */
  private forget(id: PeerId): void {
    const { node } = this;
    if (node === undefined || this.isClosed || node.getConnections(id).length > 0) return;
    node.peerStore.delete(id).catch(() => {
      // It had none.
    });
  }

  private up(peer: Peer, parts: LinkParts): void {
    const { connection } = parts;
    if (this.isClosed || this.byKey.get(bytesToKey(peer.key)) !== peer || connection.status !== "open") {
      breakOff(connection, "too late");
      return;
    }
    if (peer.link !== undefined) this.down(peer, peer.link);
    this.known(connection);
    this.serving.set(connection, peer);
    const link = new Link(parts, peer.queue);
    peer.link = link;
    this.refusals.forget(peer.key);
    this.handlers?.peerUp(peer.key);
    for (const channel of CHANNELS) this.open(peer, link, channel);
  }

  private open(peer: Peer, link: Link, channel: Channel): void {
    const { connection, streams } = link.parts;
    const stream = streams[channel];
    if (peer.paused.has(channel)) stream.pause();
    stream.feed(() => link.pieces[channel].next());
    stream.attach(
      {
        frame: (bytes) => {
          if (peer.link === link) this.handlers?.frame(peer.key, channel, bytes);
        },
        broken: (code) => {
          const { key } = peer;
          this.refusals.notice({ code, by: "us", address: connection.remoteAddr.toString(), key });
          breakOff(connection, code);
        },
        ended: () => {
          if (peer.link === link) breakOff(connection, "a channel ended");
        },
      },
      { lengthMax: this.limits.frameBytesMax[channel], frameMs: this.limits.frameMs },
    );
    stream.pump();
  }

  private down(peer: Peer, link: Link): void {
    this.cut(peer, link);
    if (this.isClosed) return;
    this.handlers?.peerDown(peer.key);
    this.dialler.lost(peer, link.ageMs);
  }

  private cut(peer: Peer, link: Link): void {
    const { connection } = link.parts;
    this.serving.delete(connection);
    peer.link = undefined;
    peer.queue.clear();
    breakOff(connection, "it serves no more");
  }

  private letGo(peer: Peer): void {
    if (peer.greeted !== undefined) breakOff(peer.greeted, "not admitted any more");
    if (peer.answered !== undefined) breakOff(peer.answered, "not admitted any more");
    if (peer.link === undefined) return;
    this.cut(peer, peer.link);
    queueMicrotask(() => {
      if (!this.isClosed) this.handlers?.peerDown(peer.key);
    });
  }

  private askerOf(connection: Connection): { readonly key: PeerKey; readonly link: Link } | undefined {
    const peer = this.serving.get(connection);
    return peer?.link === undefined ? undefined : { key: peer.key, link: peer.link };
  }
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
