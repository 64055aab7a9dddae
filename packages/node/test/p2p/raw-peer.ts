import { noise } from "@chainsafe/libp2p-noise";
import { yamux } from "@chainsafe/libp2p-yamux";
import { generateKeyPairFromSeed } from "@libp2p/crypto/keys";
import type { Connection, Libp2p, Stream } from "@libp2p/interface";
import { tcp } from "@libp2p/tcp";
import { multiaddr } from "@multiformats/multiaddr";
import {
  binary,
  concatBytes,
  decode,
  encode,
  integer,
  isRejection,
  type Signer,
  text,
  tuple,
  u32ToBytes,
  u64,
  u64ToBytes,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { createLibp2p } from "libp2p";
import { turns, until } from "./nodes.ts";

/** N-51: an independent implementation of the handshake messages, written from the spec. */
export const handshakeMessage = variant({
  hello: [
    1,
    {
      hello: tuple({
        chainId: text(1, 255),
        forkId: text(0, 32),
        versions: tuple({ min: integer(1, 65_535), max: integer(1, 65_535) }),
        key: binary(32),
        session: u64,
        number: integer(0, Number.MAX_SAFE_INTEGER),
        extension: binary(0, 1_024),
        signature: binary(64),
      }),
    },
  ],
  rejection: [2, { code: integer(0, 255) }],
  proof: [3, { signature: binary(64) }],
});
const CODES = [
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

export interface HelloFields {
  readonly chainId: string;
  readonly forkId: string;
  readonly versions: { readonly min: number; readonly max: number };
  readonly extension: Uint8Array;
  readonly session: bigint;
  readonly number: number;
}

const DEFAULT_HELLO: HelloFields = {
  chainId: "touchmark-test",
  forkId: "",
  versions: { min: 1, max: 1 },
  extension: new Uint8Array(),
  session: 77n,
  number: 1,
};

function lengthPrefixed(value: string): Uint8Array {
  const bytes = new TextEncoder().encode(value);
  return concatBytes(Uint8Array.of(bytes.length), bytes);
}

export function makeHello(
  signer: Signer,
  fromId: string,
  toId: string,
  overrides: Partial<HelloFields> = {},
): Uint8Array {
  const it = { ...DEFAULT_HELLO, ...overrides };
  const domain = concatBytes(
    lengthPrefixed("touchmark/v1/hello"),
    lengthPrefixed(it.chainId),
    u64ToBytes(0n),
  );
  const numbers = concatBytes(u64ToBytes(it.session), u64ToBytes(BigInt(it.number)));
  const fields = concatBytes(
    u32ToBytes(it.versions.min),
    u32ToBytes(it.versions.max),
    signer.publicKey,
    numbers,
    lengthPrefixed(fromId),
    lengthPrefixed(toId),
    lengthPrefixed(it.forkId),
    it.extension,
  );
  const signature = signer.sign(nativeHasher.sha256(concatBytes(domain, fields)));
  return encode(handshakeMessage, { kind: "hello", hello: { ...it, key: signer.publicKey, signature } });
}

/** The proof: a signature over both hellos. */
export function makeProof(
  signer: Signer,
  localHello: Uint8Array,
  remoteHello: Uint8Array,
  chainId = DEFAULT_HELLO.chainId,
): Uint8Array {
  const domain = concatBytes(
    lengthPrefixed("touchmark/v1/hello-answer"),
    lengthPrefixed(chainId),
    u64ToBytes(0n),
  );
  const both = concatBytes(nativeHasher.sha256(localHello), nativeHasher.sha256(remoteHello));
  const signature = signer.sign(nativeHasher.sha256(concatBytes(domain, both)));
  return encode(handshakeMessage, { kind: "proof", signature });
}

export function decodeHandshake(bytes: Uint8Array): ValueOf<typeof handshakeMessage> | string {
  const decoded = decode(handshakeMessage, bytes);
  if (isRejection(decoded)) throw new Error(`invalid handshake message: ${decoded}`);
  return decoded.kind === "rejection" ? (CODES[decoded.code] ?? "?") : decoded;
}

export function framed(bytes: Uint8Array): Uint8Array {
  return concatBytes(u32ToBytes(bytes.length), bytes);
}

/** Raw access to one stream. */
export class RawStream {
  readonly stream: Stream;
  private bytes: Uint8Array = new Uint8Array();

  constructor(stream: Stream) {
    this.stream = stream;
    stream.addEventListener("message", ({ data }) => {
      this.bytes = concatBytes(this.bytes, data.subarray());
    });
  }

  get isClosed(): boolean {
    return this.stream.status !== "open";
  }

  send(bytes: Uint8Array): void {
    if (this.stream.writeStatus === "writable") this.stream.send(bytes);
  }

  /** The next frame, or undefined if the stream ends first. */
  async frame(): Promise<Uint8Array | undefined> {
    const length = () =>
      this.bytes.length < 4 ? undefined : new DataView(this.bytes.buffer, this.bytes.byteOffset).getUint32(0);
    const isWhole = () => this.bytes.length >= 4 + (length() ?? Number.POSITIVE_INFINITY);
    await until(() => isWhole() || this.isClosed || this.stream.remoteWriteStatus === "closed");
    if (!isWhole()) return undefined;
    const end = 4 + (length() ?? 0);
    const frame = this.bytes.slice(4, end);
    this.bytes = this.bytes.slice(end);
    return frame;
  }
}

/** A plain libp2p node with which a test can send anything. */
export class RawPeer {
  readonly node: Libp2p;

  private constructor(node: Libp2p) {
    this.node = node;
  }

  static async open(n: number): Promise<RawPeer> {
    const node = await createLibp2p({
      privateKey: await generateKeyPairFromSeed("Ed25519", new Uint8Array(32).fill(n)),
      addresses: { listen: ["/ip4/127.0.0.1/tcp/0"] },
      transports: [tcp()],
      connectionEncrypters: [noise()],
      streamMuxers: [yamux()],
    });
    return new RawPeer(node);
  }

  get id(): string {
    return this.node.peerId.toString();
  }

  get address(): string {
    return this.node.getMultiaddrs().map(String)[0] ?? "";
  }

  dial(address: string): Promise<Connection> {
    return this.node.dial(multiaddr(address), { force: true });
  }

  /** Opens a stream, sends one handshake message, and returns the stream and the response. */
  async sendHandshake(
    connection: Connection,
    streamName: string,
    hello: Uint8Array,
  ): Promise<{
    readonly raw: RawStream;
    readonly response: string | undefined;
    readonly remoteHello: Uint8Array;
  }> {
    const raw = new RawStream(await connection.newStream([`/touchmark/stream/${streamName}/1`]));
    raw.send(framed(hello));
    const frame = await raw.frame();
    if (frame === undefined) return { raw, response: undefined, remoteHello: new Uint8Array() };
    const decoded = decodeHandshake(frame);
    return { raw, response: typeof decoded === "string" ? decoded : decoded.kind, remoteHello: frame };
  }

  /** Completes the handshake as this validator. */
  async join(
    address: string,
    signer: Signer,
    overrides: Partial<HelloFields> = {},
  ): Promise<{ readonly connection: Connection; readonly streams: Readonly<Record<string, RawStream>> }> {
    const connection = await this.dial(address);
    const hello = makeHello(signer, this.id, connection.remotePeer.toString(), overrides);
    const consensus = await this.sendHandshake(connection, "consensus", hello);
    if (consensus.response !== "hello") throw new Error(`handshake failed: ${consensus.response}`);
    const content = await this.sendHandshake(
      connection,
      "content",
      makeProof(signer, hello, consensus.remoteHello, overrides.chainId),
    );
    if (content.response !== "proof")
      throw new Error(`handshake failed: ${consensus.response}, ${content.response}`);
    return { connection, streams: { consensus: consensus.raw, content: content.raw } };
  }

  /** Aborts a connection in any state. */
  async end(connection: Connection): Promise<void> {
    await turns(1);
    try {
      connection.abort(new Error("enough"));
    } catch {
      connection.abort(new Error("enough"));
    }
  }

  async close(): Promise<void> {
    await this.node.stop();
  }
}
