import { connect, type Socket } from "node:net";
import { type Committee, cutDigest, type Message, message, voteDigest } from "@touchmark/consensus";
import {
  binary,
  Epoch,
  encode,
  Height,
  list,
  must,
  Nanos,
  Seq,
  type Signer,
  toDigest,
  View,
  ZERO_DIGEST,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { framed, makeHello, RawPeer, type RawStream } from "../../../../packages/node/test/p2p/raw-peer.ts";

const bundle = list(binary(1, 65_536), 0, 512);
const PAUSE_MS = 5;
/** The retries must outlast the 10 s in which the victim limits reconnections (N-55). */
const ATTEMPTS_MAX = 200;
const RETRY_DELAY_MS = 100;
const DISCONNECT_TIMEOUT_MS = 60_000;
/** A stream that accepts no data for this long is considered throttled by its reader. */
const STUCK_MS = 500;
/** The most that the format of a block allows. */
const BLOCK_BATCHES = 512;

export const OTHER_CHAIN_ID = "elsewhere-0011223344556677";

export interface AttackerOptions {
  readonly chainId: string;
  /** The victim's P2P port. */
  readonly port: number;
  /** The key of an active validator. */
  readonly signer: Signer;
  readonly validators: Committee;
}

type Connection = Awaited<ReturnType<RawPeer["dial"]>>;

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** A compromised validator: it has a valid key and ignores the protocol. */
export class Attacker {
  private readonly options: AttackerOptions;
  private readonly peer: RawPeer;
  private readonly sockets: Socket[] = [];
  private session = 1_000n;

  private constructor(options: AttackerOptions, peer: RawPeer) {
    this.options = options;
    this.peer = peer;
  }

  static async open(options: AttackerOptions): Promise<Attacker> {
    return new Attacker(options, await RawPeer.open(240));
  }

  async close(): Promise<void> {
    for (const socket of this.sockets) socket.destroy();
    await this.peer.close();
  }

  private get address(): string {
    return `/ip4/127.0.0.1/tcp/${this.options.port}`;
  }

  /** Retries, because the attacker's own flood can exhaust the victim's connection limit. */
  private async retry<T>(attempt: () => Promise<T>): Promise<T> {
    for (let tries = 1; ; tries++) {
      try {
        return await attempt();
      } catch (error) {
        if (tries === ATTEMPTS_MAX) throw error;
        await pause(RETRY_DELAY_MS);
      }
    }
  }

  private join(): Promise<{
    readonly connection: Connection;
    readonly streams: Readonly<Record<string, RawStream>>;
  }> {
    const { signer, chainId } = this.options;
    return this.retry(() => {
      this.session += 1n;
      return this.peer.join(this.address, signer, { chainId, session: this.session });
    });
  }

  /** Performs a handshake and returns the victim's response: success or a rejection code. */
  handshake(chainId = this.options.chainId): Promise<string> {
    const { signer } = this.options;
    return this.retry(async () => {
      const connection = await this.peer.dial(this.address);
      this.session += 1n;
      const fields = { chainId, session: this.session };
      const hello = makeHello(signer, this.peer.id, connection.remotePeer.toString(), fields);
      const { response } = await this.peer.sendHandshake(connection, "consensus", hello);
      await this.peer.end(connection);
      return must(response, "a handshake response");
    });
  }

  /** Opens connections that stay silent until the attacker closes. */
  flood(count: number): void {
    for (let i = 0; i < count; i++) {
      this.sockets.push(connect(this.options.port, "127.0.0.1").on("error", () => undefined));
    }
  }

  /**
   * Sends the same valid vote repeatedly. Returns how many were sent before the victim throttled the stream.
   */
  async replayVotes(count: number): Promise<number> {
    const { connection, streams } = await this.join();
    const sent = await send(
      must(streams["consensus"], "a stream"),
      count,
      framed(encode(message, this.vote())),
    );
    await this.peer.end(connection);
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
      validator: must(validators.indexOf(signer.publicKey), "a validator index"),
      signature,
    };
  }

  /** Sends blocks of the next epoch with hundreds of false signatures each, which N-56 does not penalise. */
  async sendCostlyBlocks(count: number): Promise<void> {
    const { connection, streams } = await this.join();
    const stream = must(streams["consensus"], "a stream");
    for (let height = 1; height <= count; height++) {
      await send(stream, 1, framed(encode(message, this.costlyBlock(Height.of(height)))));
    }
    await this.peer.end(connection);
  }

  private costlyBlock(height: Height): Message {
    const { signer, chainId, validators } = this.options;
    const epoch = Epoch.of(validators.epoch + 1);
    const signature = signer.sign(ZERO_DIGEST);
    const lane = validators.keyOf(must(validators.indexOf(signer.publicKey), "a validator index"));

    const tips = [{ seq: Seq.of(0), digest: ZERO_DIGEST }];
    const cut = { height, parent: ZERO_DIGEST, horizon: Nanos.of(1n), tips, recovery: undefined };
    const finality = {
      epoch,
      height,
      digest: cutDigest({ chainId, hasher: nativeHasher }, epoch, cut),
      blockHash: ZERO_DIGEST,
      stateRoot: ZERO_DIGEST,
      validatorsSince: validators.epoch,
      nextValidatorsHash: undefined,
      liveHash: undefined,
      signers: validators.keys.map((key) => ({
        validator: must(validators.indexOf(key), "an index"),
        signature,
      })),
    };

    const batch = {
      epoch,
      lane,
      seq: Seq.of(1),
      prev: ZERO_DIGEST,
      head: Nanos.of(1n),
      sightings: [],
      signature,
    };
    return { kind: "block", cut, finality, batches: Array.from({ length: BLOCK_BATCHES }, () => batch) };
  }

  /** Sends invalid transactions until the victim closes the connection. */
  async sendBundles(junk: readonly Uint8Array[]): Promise<void> {
    const { connection, streams } = await this.join();
    const content = must(streams["content"], "a stream");
    for (const transaction of junk) content.send(framed(encode(bundle, [transaction])));
    await waitForDisconnect(connection);
  }

  /**
   * Sends a frame header that announces 4 GiB, then an undecodable frame. Waits for the victim to disconnect
   * after each.
   */
  async sendMalformedFrames(): Promise<void> {
    for (const bytes of [Uint8Array.of(255, 255, 255, 255), framed(Uint8Array.of(1, 2, 3))]) {
      const { connection, streams } = await this.join();
      must(streams["consensus"], "a stream").send(bytes);
      await waitForDisconnect(connection);
    }
  }

  /** Sends half a frame on each stream. Returns a function that closes the connection. */
  async stall(): Promise<() => Promise<void>> {
    const { connection, streams } = await this.join();
    for (const stream of Object.values(streams))
      stream.send(framed(new Uint8Array(2_000)).subarray(0, 1_000));
    return () => this.peer.end(connection);
  }
}

async function waitForDisconnect(connection: Connection): Promise<void> {
  const startedAt = performance.now();
  while (connection.status === "open") {
    if (performance.now() - startedAt > DISCONNECT_TIMEOUT_MS)
      throw new Error("the victim did not close the connection");
    await pause(PAUSE_MS);
  }
}

/** Sends as fast as the victim reads, and stops early if the stream stays blocked. */
async function send({ stream }: RawStream, count: number, frame: Uint8Array): Promise<number> {
  for (let sent = 0; sent < count; sent++) {
    const startedAt = performance.now();
    while (stream.writableNeedsDrain) {
      if (stream.status !== "open" || performance.now() - startedAt > STUCK_MS) return sent;
      await pause(PAUSE_MS);
    }
    if (stream.writeStatus !== "writable") return sent;
    stream.send(frame);
  }
  return count;
}
