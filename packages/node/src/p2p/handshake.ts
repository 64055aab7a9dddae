import type { Connection, Stream } from "@libp2p/interface";
import type { PeerKey } from "@touchmark/consensus";
import { compareBytes, equalBytes, isRejection } from "@touchmark/core";
import { FrameStream } from "./frame-stream.ts";
import {
  encodeRejection,
  HANDSHAKE_BYTES_MAX,
  type HandshakeSigner,
  type Hello,
} from "./handshake-messages.ts";
import type { Peer, Session } from "./peer.ts";
import type { Channel, ConnectionRejection, RejectionCode, TransportLimits } from "./transport.ts";

/** The libp2p protocol name of a channel. */
export function protocolOf(channel: Channel): string {
  return `/touchmark/channel/${channel}/1`;
}

export interface HandshakeHost {
  readonly ownKey: PeerKey;
  readonly limits: TransportLimits;
  readonly signer: HandshakeSigner;
  /** Whether this key may connect. Checked before its signature is verified. */
  isAllowed(key: PeerKey): boolean;
  /** The key must be allowed. */
  peerOf(key: PeerKey): Peer;
  connected(peer: Peer, parts: Session): void;
  rejected(notice: ConnectionRejection): void;
}

/** An inbound handshake that has exchanged hellos and is waiting for the content stream. */
interface InboundHandshake {
  readonly peer: Peer;
  readonly hello: Hello;
  readonly remoteHello: Uint8Array;
  readonly localHello: Uint8Array;
  readonly consensus: FrameStream;
}

/** How long to wait for a rejection to be sent before closing. */
const CLOSE_TIMEOUT_MS = 1_000;

class ConnectionAborted extends Error {
  override readonly name = "Refused";
}

/** Closes a connection after sending what is buffered. */
export async function closeGracefully(connection: Connection): Promise<void> {
  try {
    await connection.close({ signal: AbortSignal.timeout(CLOSE_TIMEOUT_MS) });
  } catch {
    abortConnection(connection, "graceful close failed");
  }
}

/**
 * Aborts a connection in a later event loop iteration. The muxer throws if a connection is aborted while it
 * is notifying its streams, which would crash the process.
 */
export function abortConnection(connection: Connection, reason: string): void {
  setImmediate(() => {
    const error = new ConnectionAborted(reason);
    try {
      connection.abort(error);
    } catch {
      // The muxer threw before the socket was closed. The second call closes it.
      connection.abort(error);
    }
  });
}

/**
 * N-51: runs the handshake. The dialler sends its hello on the consensus stream, and the listener responds
 * with its own hello or a rejection. Both then sign the two hellos on the content stream.
 *
 * Each pair of nodes keeps one connection. A node never starts a handshake while it is connected, so a newer
 * hello means that the peer has lost the connection, and the new one replaces it. If both sides start at
 * once, the connection dialled by the smaller key wins.
 */
export class Handshaker {
  private readonly host: HandshakeHost;
  private readonly inbound = new WeakMap<Connection, InboundHandshake>();

  constructor(host: HandshakeHost) {
    this.host = host;
  }

  /** The dialler's side. */
  async initiate(peer: Peer, connection: Connection, signal: AbortSignal): Promise<void> {
    const { signer } = this.host;
    peer.outboundHandshake = connection;
    try {
      const localHello = signer.createHello(connection.remotePeer.toString());
      const [consensus, remoteHello] = await this.exchange(connection, "consensus", localHello, signal);
      const isPeer = (key: PeerKey) => equalBytes(key, peer.key);
      const result = signer.verifyHello(remoteHello, connection.remotePeer.toString(), isPeer);
      if (isRejection(result)) return this.reject(connection, consensus, result.code);
      if (result.kind === "rejected") return this.handleRejection(connection, result.code, peer.key);
      const [content, proof] = await this.exchange(
        connection,
        "content",
        signer.createProof(remoteHello, localHello),
        signal,
      );
      const rejection = signer.verifyProof(proof, { key: peer.key, remoteHello, localHello });
      if (rejection !== undefined) return this.reject(connection, content, rejection.code);
      if (peer.outboundHandshake !== connection)
        throw new ConnectionAborted("superseded by another connection");
      this.host.connected(peer, { connection, hello: result.hello, streams: { consensus, content } });
    } finally {
      if (peer.outboundHandshake === connection) peer.outboundHandshake = undefined;
    }
  }

  /** The listener's side. The connection's handshake timeout ends a stalled handshake. */
  async onConsensus(stream: Stream, connection: Connection): Promise<void> {
    const { signer } = this.host;
    const consensus = new FrameStream(stream);
    const remoteHello = await consensus.next(
      HANDSHAKE_BYTES_MAX,
      AbortSignal.timeout(this.host.limits.handshakeMs),
    );
    const id = connection.remotePeer.toString();
    const result = signer.verifyHello(remoteHello, id, (key) => this.host.isAllowed(key));
    if (isRejection(result)) return this.reject(connection, consensus, result.code);
    // Only the dialler starts a handshake, and only once per connection.
    if (result.kind === "rejected" || connection.direction === "outbound" || this.inbound.has(connection)) {
      return this.reject(connection, consensus, "HELLO_MALFORMED");
    }
    const { hello } = result;
    const peer = this.host.peerOf(hello.key);
    if (!this.mayConnect(peer, hello)) return this.reject(connection, consensus, "DUPLICATE");
    if (peer.outboundHandshake !== undefined)
      abortConnection(peer.outboundHandshake, "superseded by another connection");
    peer.outboundHandshake = undefined;
    if (peer.inboundHandshake !== undefined)
      abortConnection(peer.inboundHandshake, "superseded by a newer connection");
    peer.inboundHandshake = connection;
    const localHello = signer.createHello(id);
    this.inbound.set(connection, { peer, hello, remoteHello, localHello, consensus });
    consensus.write(localHello);
  }

  async onContent(stream: Stream, connection: Connection): Promise<void> {
    const content = new FrameStream(stream);
    const proof = await content.next(HANDSHAKE_BYTES_MAX, AbortSignal.timeout(this.host.limits.handshakeMs));
    const inbound = this.inbound.get(connection);
    if (inbound === undefined) return this.reject(connection, content, "HELLO_MALFORMED");
    const { peer, hello, remoteHello, localHello, consensus } = inbound;
    const rejection = this.host.signer.verifyProof(proof, { key: hello.key, remoteHello, localHello });
    if (rejection !== undefined) return this.reject(connection, content, rejection.code);
    if (peer.inboundHandshake !== connection)
      throw new ConnectionAborted("this connection has no handshake in progress");
    peer.inboundHandshake = undefined;
    content.write(this.host.signer.createProof(remoteHello, localHello));
    this.host.connected(peer, { connection, hello, streams: { consensus, content } });
  }

  private mayConnect(peer: Peer, hello: Hello): boolean {
    if (peer.outboundHandshake !== undefined && compareBytes(this.host.ownKey, peer.key) < 0) return false;
    const inbound = peer.inboundHandshake === undefined ? undefined : this.inbound.get(peer.inboundHandshake);
    return [peer.link?.session.hello, inbound?.hello].every(
      (it) => it === undefined || it.session !== hello.session || it.number < hello.number,
    );
  }

  private async exchange(
    connection: Connection,
    channel: Channel,
    localHello: Uint8Array,
    signal: AbortSignal,
  ): Promise<readonly [FrameStream, Uint8Array]> {
    const stream = new FrameStream(await connection.newStream([protocolOf(channel)], { signal }));
    stream.write(localHello);
    return [stream, await stream.next(HANDSHAKE_BYTES_MAX, signal)];
  }

  private async reject(connection: Connection, stream: FrameStream, code: RejectionCode): Promise<void> {
    if (code !== "DUPLICATE") {
      this.host.rejected({ code, by: "us", address: connection.remoteAddr.toString() });
    }
    stream.write(encodeRejection(code));
    await closeGracefully(connection);
  }

  private async handleRejection(connection: Connection, code: RejectionCode, key: PeerKey): Promise<void> {
    if (code !== "DUPLICATE") {
      this.host.rejected({ code, by: "them", address: connection.remoteAddr.toString(), key });
    }
    await closeGracefully(connection);
  }
}
