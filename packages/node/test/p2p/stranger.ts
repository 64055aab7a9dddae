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

/** N-51 once more, from the rule's text: what is said first on a stream. */
const greeting = variant({
  hello: [
    1,
    {
      hello: tuple({
        chainId: text(1, 255),
        version: integer(0, 65_535),
        key: binary(32),
        session: u64,
        number: integer(0, Number.MAX_SAFE_INTEGER),
        signature: binary(64),
      }),
    },
  ],
  refusal: [2, { code: integer(0, 255) }],
  answer: [3, { signature: binary(64) }],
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
];

export interface SaidHello {
  readonly chainId: string;
  readonly version: number;
  readonly session: bigint;
  readonly number: number;
}

const GOOD: SaidHello = { chainId: "touchmark-test", version: 1, session: 77n, number: 1 };

function text1(value: string): Uint8Array {
  const bytes = new TextEncoder().encode(value);
  return concatBytes(Uint8Array.of(bytes.length), bytes);
}

export function makeHello(
  signer: Signer,
  fromId: string,
  toId: string,
  said: Partial<SaidHello> = {},
): Uint8Array {
  const it = { ...GOOD, ...said };
  const domain = concatBytes(text1("touchmark/v1/hello"), text1(it.chainId), u64ToBytes(0n));
  const numbers = concatBytes(u64ToBytes(it.session), u64ToBytes(BigInt(it.number)));
  const fields = concatBytes(u32ToBytes(it.version), signer.publicKey, numbers, text1(fromId), text1(toId));
  const signature = signer.sign(nativeHasher.sha256(concatBytes(domain, fields)));
  return encode(greeting, { kind: "hello", hello: { ...it, key: signer.publicKey, signature } });
}

/** Both hellos, signed by one who has the key. */
export function makeAnswer(
  signer: Signer,
  said: Uint8Array,
  heard: Uint8Array,
  chainId = GOOD.chainId,
): Uint8Array {
  const domain = concatBytes(text1("touchmark/v1/hello-answer"), text1(chainId), u64ToBytes(0n));
  const both = concatBytes(nativeHasher.sha256(said), nativeHasher.sha256(heard));
  const signature = signer.sign(nativeHasher.sha256(concatBytes(domain, both)));
  return encode(greeting, { kind: "answer", signature });
}

export function readGreeting(bytes: Uint8Array): ValueOf<typeof greeting> | string {
  const said = decode(greeting, bytes);
  if (isRejection(said)) throw new Error(`no greeting: ${said}`);
  return said.kind === "refusal" ? (CODES[said.code] ?? "?") : said;
}

export function framed(bytes: Uint8Array): Uint8Array {
  return concatBytes(u32ToBytes(bytes.length), bytes);
}

/** One stream, in bytes. */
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

  /** The next frame; undefined if the stream ends before it is whole. */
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

/** Somebody with libp2p, and whatever manners a test gives it. */
export class Stranger {
  readonly node: Libp2p;

  private constructor(node: Libp2p) {
    this.node = node;
  }

  static async open(n: number): Promise<Stranger> {
    const node = await createLibp2p({
      privateKey: await generateKeyPairFromSeed("Ed25519", new Uint8Array(32).fill(n)),
      addresses: { listen: ["/ip4/127.0.0.1/tcp/0"] },
      transports: [tcp()],
      connectionEncrypters: [noise()],
      streamMuxers: [yamux()],
    });
    return new Stranger(node);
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

  /** Greets as this key, on one channel; the stream, and what was answered. */
  async greet(
    connection: Connection,
    channel: string,
    hello: Uint8Array,
  ): Promise<{
    readonly raw: RawStream;
    readonly answer: string | undefined;
    readonly heard: Uint8Array;
  }> {
    const raw = new RawStream(await connection.newStream([`/touchmark/channel/${channel}/1`]));
    raw.send(framed(hello));
    const frame = await raw.frame();
    if (frame === undefined) return { raw, answer: undefined, heard: new Uint8Array() };
    const said = readGreeting(frame);
    return { raw, answer: typeof said === "string" ? said : said.kind, heard: frame };
  }

  /** As this validator, on both channels. */
  async join(
    address: string,
    signer: Signer,
    said: Partial<SaidHello> = {},
  ): Promise<{ readonly connection: Connection; readonly streams: Readonly<Record<string, RawStream>> }> {
    const connection = await this.dial(address);
    const hello = makeHello(signer, this.id, connection.remotePeer.toString(), said);
    const consensus = await this.greet(connection, "consensus", hello);
    const content = await this.greet(
      connection,
      "content",
      makeAnswer(signer, hello, consensus.heard, said.chainId),
    );
    if (content.answer !== "answer") throw new Error(`joining: ${consensus.answer}, ${content.answer}`);
    return { connection, streams: { consensus: consensus.raw, content: content.raw } };
  }

  /** However far it has ended already. */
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
