import { connect, type Socket } from "node:net";
import { type Committee, type Message, message, voteDigest } from "@touchmark/consensus";
import { binary, Epoch, encode, Height, list, must, type Signer, toDigest, View } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { framed, makeHello, type RawStream, Stranger } from "../../packages/node/test/p2p/stranger.ts";

const bundle = list(binary(1, 65_536), 0, 512);
const PAUSE_MS = 5;
const TRIES = 100;
const AGAIN_MS = 100;
const PATIENCE_MS = 60_000;
/** A stream that takes nothing for so long is held back by its reader. */
const STUCK_MS = 500;

/** Another chain's id. */
export const ELSEWHERE = "elsewhere-0011223344556677";

export interface AttackerOptions {
  readonly chainId: string;
  /** Of the victim's port for peers. */
  readonly port: number;
  /** The key of a validator of the set. */
  readonly signer: Signer;
  readonly validators: Committee;
}

type Connection = Awaited<ReturnType<Stranger["dial"]>>;

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** A validator that was taken over: it has its key, and no manners. */
export class Attacker {
  private readonly options: AttackerOptions;
  private readonly stranger: Stranger;
  private readonly sockets: Socket[] = [];
  private session = 1_000n;

  private constructor(options: AttackerOptions, stranger: Stranger) {
    this.options = options;
    this.stranger = stranger;
  }

  static async open(options: AttackerOptions): Promise<Attacker> {
    return new Attacker(options, await Stranger.open(240));
  }

  async close(): Promise<void> {
    for (const socket of this.sockets) socket.destroy();
    await this.stranger.close();
  }

  private get address(): string {
    return `/ip4/127.0.0.1/tcp/${this.options.port}`;
  }

  /** Its own flood may stand in its way. */
  private async insist<T>(once: () => Promise<T>): Promise<T> {
    for (let tries = 1; ; tries++) {
      try {
        return await once();
      } catch (error) {
        if (tries === TRIES) throw error;
        await pause(AGAIN_MS);
      }
    }
  }

  private join(): Promise<{
    readonly connection: Connection;
    readonly streams: Readonly<Record<string, RawStream>>;
  }> {
    const { signer, chainId } = this.options;
    return this.insist(() => {
      this.session += 1n;
      return this.stranger.join(this.address, signer, { chainId, session: this.session });
    });
  }

  /** What the victim says to this validator's greeting: "hello", or why it won't hear it. */
  greet(chainId = this.options.chainId): Promise<string> {
    const { signer } = this.options;
    return this.insist(async () => {
      const connection = await this.stranger.dial(this.address);
      this.session += 1n;
      const said = { chainId, session: this.session };
      const hello = makeHello(signer, this.stranger.id, connection.remotePeer.toString(), said);
      const { answer } = await this.stranger.greet(connection, "consensus", hello);
      await this.stranger.end(connection);
      return must(answer, "an answer");
    });
  }

  /** Connections that never say anything, as long as this attacker is there. */
  flood(count: number): void {
    for (let i = 0; i < count; i++) {
      this.sockets.push(connect(this.options.port, "127.0.0.1").on("error", () => undefined));
    }
  }

  /** The same good vote again and again; gives how many the victim took before it held the stream back. */
  async replayVotes(count: number): Promise<number> {
    const { connection, streams } = await this.join();
    const sent = await send(
      must(streams["consensus"], "a channel"),
      count,
      framed(encode(message, this.vote())),
    );
    await this.stranger.end(connection);
    return sent;
  }

  private vote(): Message {
    const { signer, chainId, validators } = this.options;
    const at = {
      epoch: Epoch.of(0),
      view: View.of(0),
      height: Height.of(1),
      digest: toDigest(new Uint8Array(32)),
    };
    const signature = signer.sign(voteDigest({ chainId, hasher: nativeHasher }, "prepare", at));
    return {
      kind: "prepare",
      ...at,
      validator: must(validators.indexOf(signer.publicKey), "a seat"),
      signature,
    };
  }

  /** Until the victim has had enough. */
  async sendBundles(junk: readonly Uint8Array[]): Promise<void> {
    const { connection, streams } = await this.join();
    const content = must(streams["content"], "a channel");
    for (const transaction of junk) content.send(framed(encode(bundle, [transaction])));
    await ended(connection);
  }

  /** A frame that promises four gigabytes, and one that is no message; until the victim has had enough. */
  async sendNonsense(): Promise<void> {
    for (const bytes of [Uint8Array.of(255, 255, 255, 255), framed(Uint8Array.of(1, 2, 3))]) {
      const { connection, streams } = await this.join();
      must(streams["consensus"], "a channel").send(bytes);
      await ended(connection);
    }
  }

  /** Half a frame on each channel, and nothing more; gives how it ends. */
  async stall(): Promise<() => Promise<void>> {
    const { connection, streams } = await this.join();
    for (const stream of Object.values(streams))
      stream.send(framed(new Uint8Array(2_000)).subarray(0, 1_000));
    return () => this.stranger.end(connection);
  }
}

/** Until the victim has ended it. */
async function ended(connection: Connection): Promise<void> {
  const since = performance.now();
  while (connection.status === "open") {
    if (performance.now() - since > PATIENCE_MS) throw new Error("the victim still listens");
    await pause(PAUSE_MS);
  }
}

/** As fast as it is read; less where it isn't read any more for a while. */
async function send({ stream }: RawStream, count: number, frame: Uint8Array): Promise<number> {
  for (let sent = 0; sent < count; sent++) {
    const since = performance.now();
    while (stream.writableNeedsDrain) {
      if (stream.status !== "open" || performance.now() - since > STUCK_MS) return sent;
      await pause(PAUSE_MS);
    }
    if (stream.writeStatus !== "writable") return sent;
    stream.send(frame);
  }
  return count;
}
