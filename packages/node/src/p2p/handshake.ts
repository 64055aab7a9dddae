/**
 * N-51: the handshake by which two nodes prove their validator keys. A connection has two streams, named
 * "consensus" and "content". The node that dialled sends a signed introduction (a "hello") on the consensus
 * stream, and the listener responds with its own hello or a rejection. On the content stream, each side then
 * sends a "proof": its signature over both hellos.
 */
import type { Connection, Stream } from "@libp2p/interface";
import { isValidatorKey, type PeerKey } from "@touchmark/consensus";
import {
  assert,
  binary,
  compareBytes,
  concatBytes,
  type Digest,
  decode,
  domainDigest,
  Epoch,
  encode,
  equalBytes,
  type Hasher,
  integer,
  isRejection,
  lengthPrefixed,
  type Rejection,
  reject,
  SIGNATURE_BYTES,
  type SignatureVerifier,
  type Signer,
  u32ToBytes,
  u64ToBytes,
  variant,
} from "@touchmark/core";
import { highestCommonVersion, type VersionRange, versionMismatch } from "../runtime/version-range.ts";
import { FrameStream } from "./frame-stream.ts";
import { type Hello, helloSchema } from "./hello.ts";
import type { Peer, Session } from "./peer.ts";
import type { ConnectionRejection, RejectionCode, StreamName, TransportLimits } from "./transport.ts";

/** The libp2p protocol name of a stream. N-1040: it is the same in every wire version. */
export function protocolOf(streamName: StreamName): string {
  return `/touchmark/stream/${streamName}/1`;
}

/** Calls `serve` on another node. */
export type FetchChanges = (from: Epoch, bytesMax: number) => Promise<Uint8Array>;

/** K-8, N-64: lets a node that has missed changes of the validator set verify a peer's new key. */
export interface KeyChangeHandler {
  /** The encoded changes of the validator set from this epoch onwards. */
  serve(from: Epoch): Promise<Uint8Array>;
  /** The node at the address of `dialled` has signed its hello with `found`. `fetch` calls its `serve`. */
  examine(dialled: PeerKey, found: PeerKey, fetch: (from: Epoch) => Promise<Uint8Array>): Promise<void>;
  /** Called before a dialler with an unknown key is rejected. If it proves a change, its next dial can succeed. */
  examineUnknown(fetch: FetchChanges): Promise<unknown>;
}

export interface HandshakeHost {
  keyChanges(): KeyChangeHandler | undefined;
  readonly ownKey: PeerKey;
  readonly limits: TransportLimits;
  readonly signer: HandshakeSigner;
  /** Whether this key may connect. Checked before its signature is verified. */
  isAllowed(key: PeerKey): boolean;
  /** The peer with this key. Call only for a key that passes `isAllowed`. */
  peerOf(key: PeerKey): Peer;
  connectsTooOften(peer: Peer, connection: Connection): boolean;
  connected(peer: Peer, session: Session): void;
  rejected(notice: ConnectionRejection): void;
}

/** An inbound handshake that has exchanged hellos and is waiting for the content stream. */
interface InboundHandshake {
  readonly peer: Peer;
  readonly hello: Hello;
  readonly wireVersion: number;
  readonly remoteHello: Uint8Array;
  readonly localHello: Uint8Array;
  readonly consensus: FrameStream;
}

/** How long to wait for a rejection to be sent before closing. */
const CLOSE_TIMEOUT_MS = 1_000;

class ConnectionAborted extends Error {
  override readonly name = "ConnectionAborted";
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
 * Runs handshakes, and keeps one connection per pair of nodes. A node starts a handshake only if its connection
 * is lost or silent (N-620), so a newer hello and its proof replace the old connection.
 * If both sides start at once, the connection dialled by the node with the smaller key wins.
 */
export class Handshaker {
  private readonly host: HandshakeHost;
  private readonly inbound = new WeakMap<Connection, InboundHandshake>();

  constructor(host: HandshakeHost) {
    this.host = host;
  }

  /** Runs the handshake as the side that dialled. */
  async initiate(peer: Peer, connection: Connection, signal: AbortSignal): Promise<void> {
    const { signer } = this.host;
    peer.outboundHandshake = connection;
    try {
      const localHello = signer.createHello(connection.remotePeer.toString());
      const [consensus, response] = await this.exchange(connection, "consensus", localHello, signal);
      const remoteHello = await this.serveChanges(consensus, response, signal);
      const result = signer.verifyHello(remoteHello, connection.remotePeer.toString(), () => true);
      if (isRejection(result)) return this.reject(connection, consensus, result.code);
      if (result.kind === "rejected") return this.close(connection, result.code, "them", peer.key);
      if (!equalBytes(result.hello.key, peer.key)) {
        return await this.onWrongKey(connection, peer.key, result.hello.key, signal);
      }
      const wireVersion = highestCommonVersion(signer.versions, result.hello.versions);
      if (wireVersion === undefined) return this.onWrongVersion(connection, result.hello);
      const localProof = signer.createProof(remoteHello, localHello);
      const [content, proof] = await this.exchange(connection, "content", localProof, signal);
      const rejection = signer.verifyProof(proof, { key: peer.key, remoteHello, localHello });
      if (rejection !== undefined) return this.reject(connection, content, rejection.code);
      if (peer.outboundHandshake !== connection) {
        throw new ConnectionAborted("superseded by another connection");
      }
      this.host.connected(peer, {
        connection,
        hello: result.hello,
        wireVersion,
        streams: { consensus, content },
      });
    } finally {
      if (peer.outboundHandshake === connection) peer.outboundHandshake = undefined;
    }
  }

  /** N-64: a listener may request changes before it responds to the hello. Returns that response. */
  private async serveChanges(
    stream: FrameStream,
    frame: Uint8Array,
    signal: AbortSignal,
  ): Promise<Uint8Array> {
    const request = decode(handshakeMessage, frame);
    if (isRejection(request) || request.kind !== "changes") return frame;
    stream.write((await this.host.keyChanges()?.serve(request.from)) ?? encodeRejection("UNKNOWN_KEY"));
    return await stream.next(HANDSHAKE_BYTES_MAX, signal);
  }

  private async onUnknownKey(connection: Connection, stream: FrameStream): Promise<void> {
    try {
      await this.host.keyChanges()?.examineUnknown((from, bytesMax) => {
        stream.write(encode(handshakeMessage, { kind: "changes", from }));
        return stream.next(bytesMax, AbortSignal.timeout(this.host.limits.handshakeMs));
      });
    } finally {
      await this.reject(connection, stream, "UNKNOWN_KEY");
    }
  }

  private async onWrongVersion(connection: Connection, { key, versions }: Hello): Promise<void> {
    const detail = versionMismatch(this.host.signer.versions, versions, "peer");
    const address = connection.remoteAddr.toString();
    this.host.rejected({ code: "WRONG_VERSION", by: "us", address, key, detail });
    await closeGracefully(connection);
  }

  private async onWrongKey(
    connection: Connection,
    dialled: PeerKey,
    found: PeerKey,
    signal: AbortSignal,
  ): Promise<void> {
    const { host } = this;
    const fetch = async (from: Epoch) => {
      const request = encode(handshakeMessage, { kind: "changes", from });
      return (await this.exchange(connection, "content", request, signal, host.limits.responseBytesMax))[1];
    };
    try {
      await host.keyChanges()?.examine(dialled, found, fetch);
    } finally {
      await this.close(connection, "WRONG_KEY", "us", dialled);
    }
  }

  /** Responds to a dialler's hello. If the dialler then stalls, the handshake timeout disconnects it. */
  async onConsensus(stream: Stream, connection: Connection): Promise<void> {
    const { signer } = this.host;
    const consensus = new FrameStream(stream);
    const remoteHello = await this.readFirstFrame(consensus);

    const id = connection.remotePeer.toString();
    const result = signer.verifyHello(remoteHello, id, (key) => this.host.isAllowed(key));
    if (isRejection(result) && result.code === "UNKNOWN_KEY") return this.onUnknownKey(connection, consensus);
    if (isRejection(result)) return this.reject(connection, consensus, result.code);
    // Only the dialler starts a handshake, and only once per connection.
    if (result.kind === "rejected" || connection.direction === "outbound" || this.inbound.has(connection)) {
      return this.reject(connection, consensus, "HELLO_MALFORMED");
    }

    const { hello } = result;
    const wireVersion = highestCommonVersion(signer.versions, hello.versions);
    if (wireVersion === undefined) {
      // N-1040: unlike a rejection, a hello proves to the dialler which side needs an upgrade.
      consensus.write(signer.createHello(id));
      return this.onWrongVersion(connection, hello);
    }

    const peer = this.host.peerOf(hello.key);
    if (!this.mayConnect(peer, hello, connection)) return this.reject(connection, consensus, "DUPLICATE");

    if (peer.outboundHandshake !== undefined) {
      abortConnection(peer.outboundHandshake, "superseded by another connection");
    }
    peer.outboundHandshake = undefined;
    if (peer.inboundHandshake !== undefined) {
      abortConnection(peer.inboundHandshake, "superseded by a newer connection");
    }
    peer.inboundHandshake = connection;

    const localHello = signer.createHello(id);
    this.inbound.set(connection, { peer, hello, wireVersion, remoteHello, localHello, consensus });
    consensus.write(localHello);
  }

  /** Completes an inbound handshake: verifies the dialler's proof, and answers with this node's own. */
  async onContent(stream: Stream, connection: Connection): Promise<void> {
    const content = new FrameStream(stream);
    const proof = await this.readFirstFrame(content);
    const inbound = this.inbound.get(connection);
    if (inbound === undefined) return this.reject(connection, content, "HELLO_MALFORMED");
    const { peer, hello, wireVersion, remoteHello, localHello, consensus } = inbound;

    const request = decode(handshakeMessage, proof);
    if (!isRejection(request) && request.kind === "changes" && peer.inboundHandshake === connection) {
      // This ends the handshake, so one hello permits one request.
      peer.inboundHandshake = undefined;
      return content.write((await this.host.keyChanges()?.serve(request.from)) ?? new Uint8Array());
    }

    const rejection = this.host.signer.verifyProof(proof, { key: hello.key, remoteHello, localHello });
    if (rejection !== undefined) return this.reject(connection, content, rejection.code);
    if (peer.inboundHandshake !== connection) {
      throw new ConnectionAborted("this connection has no handshake in progress");
    }

    peer.inboundHandshake = undefined;
    content.write(this.host.signer.createProof(remoteHello, localHello));
    this.host.connected(peer, { connection, hello, wireVersion, streams: { consensus, content } });
  }

  private readFirstFrame(stream: FrameStream): Promise<Uint8Array> {
    return stream.next(HANDSHAKE_BYTES_MAX, AbortSignal.timeout(this.host.limits.handshakeMs));
  }

  private mayConnect(peer: Peer, hello: Hello, connection: Connection): boolean {
    if (this.host.connectsTooOften(peer, connection)) return false;
    if (peer.outboundHandshake !== undefined && compareBytes(this.host.ownKey, peer.key) < 0) return false;
    const inbound = peer.inboundHandshake === undefined ? undefined : this.inbound.get(peer.inboundHandshake);
    return [peer.link?.session.hello, inbound?.hello].every(
      (it) => it === undefined || it.session !== hello.session || it.number < hello.number,
    );
  }

  private async exchange(
    connection: Connection,
    streamName: StreamName,
    frame: Uint8Array,
    signal: AbortSignal,
    bytesMax = HANDSHAKE_BYTES_MAX,
  ): Promise<readonly [FrameStream, Uint8Array]> {
    const stream = new FrameStream(await connection.newStream([protocolOf(streamName)], { signal }));
    stream.write(frame);
    return [stream, await stream.next(bytesMax, signal)];
  }

  private async reject(connection: Connection, stream: FrameStream, code: RejectionCode): Promise<void> {
    if (code !== "DUPLICATE") {
      this.host.rejected({ code, by: "us", address: connection.remoteAddr.toString() });
    }
    stream.write(encodeRejection(code));
    await closeGracefully(connection);
  }

  /** Ends a dial that did not lead to the peer with this key. */
  private async close(
    connection: Connection,
    code: RejectionCode,
    by: ConnectionRejection["by"],
    key: PeerKey,
  ): Promise<void> {
    if (code !== "DUPLICATE") {
      this.host.rejected({ code, by, address: connection.remoteAddr.toString(), key });
    }
    await closeGracefully(connection);
  }
}

const WIRE_CODES: readonly RejectionCode[] = [
  "WRONG_CHAIN",
  "WRONG_VERSION",
  "UNKNOWN_KEY",
  "BAD_SIGNATURE",
  "OWN_KEY",
  "HELLO_MALFORMED",
  "HELLO_LATE",
  "DUPLICATE",
  "WRONG_CONSENSUS",
];

/** The first frame in each direction: a hello on the consensus stream, a proof on the content stream. */
const handshakeMessage = variant({
  hello: [1, { hello: helloSchema }],
  /** `code` is an index into `WIRE_CODES`, which a later release may extend. */
  rejection: [2, { code: integer(0, 0xff) }],
  proof: [3, { signature: binary(SIGNATURE_BYTES) }],
  /** K-8, N-64: sent instead of a proof, or before an unknown key is rejected. */
  changes: [4, { from: Epoch.schema }],
});

const HANDSHAKE_BYTES_MAX: number = handshakeMessage.maxBytes;

export interface HandshakeSignerOptions {
  readonly chainId: string;
  readonly forkId?: string | undefined;
  readonly hasher: Hasher;
  readonly verifier: SignatureVerifier;
  /** Signs with the validator key. */
  readonly signer: Signer;
  /** This node's libp2p peer id. */
  readonly nodeId: string;
  readonly session: bigint;
  readonly versions: VersionRange;
}

const NO_EPOCH = Epoch.of(0);

function helloDigest(hasher: Hasher, it: Omit<Hello, "signature">, fromId: string, toId: string): Digest {
  const fields = concatBytes(
    u32ToBytes(it.versions.min),
    u32ToBytes(it.versions.max),
    it.key,
    u64ToBytes(it.session),
    u64ToBytes(BigInt(it.number)),
    lengthPrefixed(fromId),
    lengthPrefixed(toId),
    lengthPrefixed(it.forkId),
    it.extension,
  );
  return domainDigest(hasher, { type: "hello", chainId: it.chainId, epoch: NO_EPOCH }, fields);
}

/** Every hello is unique, so this digest cannot have been signed in advance. */
function proofDigest(
  hasher: Hasher,
  chainId: string,
  signerHello: Uint8Array,
  otherHello: Uint8Array,
): Digest {
  const fields = concatBytes(hasher.sha256(signerHello), hasher.sha256(otherHello));
  return domainDigest(hasher, { type: "hello-answer", chainId, epoch: NO_EPOCH }, fields);
}

function encodeRejection(code: RejectionCode): Uint8Array {
  return encode(handshakeMessage, { kind: "rejection", code: Math.max(0, WIRE_CODES.indexOf(code)) });
}

/** The remote side's first message: its hello, or its reason for rejecting this node. */
export type HelloResult =
  | { readonly kind: "hello"; readonly hello: Hello }
  | { readonly kind: "rejected"; readonly code: RejectionCode };

interface HelloExchange {
  /** The key that the remote side claims. */
  readonly key: PeerKey;
  readonly remoteHello: Uint8Array;
  readonly localHello: Uint8Array;
}

/** Creates and verifies the signed handshake messages. */
export class HandshakeSigner {
  private readonly options: HandshakeSignerOptions;
  private count = 0;

  constructor(options: HandshakeSignerOptions) {
    this.options = options;
  }

  get versions(): VersionRange {
    return this.options.versions;
  }

  createHello(toId: string): Uint8Array {
    const { chainId, session, signer, hasher, nodeId, versions, forkId = "" } = this.options;
    this.count += 1;
    const key = signer.publicKey;
    assert(isValidatorKey(key), "a validator key must be an Ed25519 key");
    const fields = {
      chainId,
      forkId,
      versions,
      key,
      session,
      number: this.count,
      extension: new Uint8Array(),
    };
    const signature = signer.sign(helloDigest(hasher, fields, nodeId, toId));
    return encode(handshakeMessage, { kind: "hello", hello: { ...fields, signature } });
  }

  /** Proves that this node has the validator key now. The remote hello serves as the challenge. */
  createProof(remoteHello: Uint8Array, localHello: Uint8Array): Uint8Array {
    const { hasher, chainId, signer } = this.options;
    const signature = signer.sign(proofDigest(hasher, chainId, localHello, remoteHello));
    return encode(handshakeMessage, { kind: "proof", signature });
  }

  /** Checks that the remote side has the key and has received this node's hello. */
  verifyProof(
    bytes: Uint8Array,
    { key, remoteHello, localHello }: HelloExchange,
  ): Rejection<RejectionCode> | undefined {
    const { hasher, chainId, verifier } = this.options;
    const proof = decode(handshakeMessage, bytes);
    if (isRejection(proof) || proof.kind !== "proof") return reject("HELLO_MALFORMED");
    const message = proofDigest(hasher, chainId, remoteHello, localHello);
    const { signature } = proof;
    const isValid = verifier.verify({ algorithm: "ed25519", publicKey: key, message, signature });
    return isValid ? undefined : reject("BAD_SIGNATURE");
  }

  /** `isKnown` is checked first, so that unknown keys cost no signature verification. */
  verifyHello(
    bytes: Uint8Array,
    fromId: string,
    isKnown: (key: PeerKey) => boolean,
  ): HelloResult | Rejection<RejectionCode> {
    const { chainId, hasher, verifier, signer, nodeId } = this.options;
    const decoded = decode(handshakeMessage, bytes);
    if (isRejection(decoded)) return reject("HELLO_MALFORMED");
    if (decoded.kind === "rejection") {
      return { kind: "rejected", code: WIRE_CODES[decoded.code] ?? "UNKNOWN_REASON" };
    }
    if (decoded.kind !== "hello") return reject("HELLO_MALFORMED");

    const { hello } = decoded;
    if (hello.chainId !== chainId) return reject("WRONG_CHAIN");
    if (equalBytes(hello.key, signer.publicKey)) return reject("OWN_KEY");
    if (!isKnown(hello.key)) return reject("UNKNOWN_KEY");

    const message = helloDigest(hasher, hello, fromId, nodeId);
    const { key: publicKey, signature } = hello;
    const isValid = verifier.verify({ algorithm: "ed25519", publicKey, message, signature });
    if (!isValid) return reject("BAD_SIGNATURE");

    return hello.forkId === (this.options.forkId ?? "")
      ? { kind: "hello", hello }
      : reject("WRONG_CONSENSUS");
  }
}
