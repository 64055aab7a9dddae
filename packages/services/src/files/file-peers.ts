import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { PeerKey } from "@touchmark/consensus";
import { bytesToHex, encode, equalBytes, must, type ValueOf } from "@touchmark/core";
import { countBuffer } from "./buffer-collection.ts";
import { type ByteRange, CHUNK_BYTES, type Chunks, type Content } from "./content.ts";
import { fileRequest } from "./file-protocol.ts";
import { PeerQueues } from "./peer-queues.ts";
import type { FileLedger, FileNetwork } from "./ports.ts";
import type { Throttle } from "./throttle.ts";

/** Once enough peers have reported a copy, slower peers get this long to be counted too. */
const GRACE_MS = 250;
const CHUNK_ATTEMPTS = 3;
const CHUNK_RETRY_MS = 100;

/** A peer stopped serving a file. */
export class PeerFailed extends Error {
  override readonly name = "PeerFailed";
}

export interface FilePeersOptions {
  readonly network: FileNetwork;
  readonly ledger: FileLedger;
  readonly throttle: Throttle;
}

interface HolderQuery {
  /** True if this node holds the file, so that peers without it fetch it. */
  readonly isOffer?: boolean;
  /** Whether these holders make it unnecessary to wait for the remaining peers. */
  readonly suffice?: (holders: readonly PeerKey[]) => boolean;
}

/** N-184: asks peers for files. Replication and API clients each have one, so neither can starve the other. */
export class FilePeers {
  private readonly options: FilePeersOptions;
  private readonly queues: PeerQueues;

  constructor(options: FilePeersOptions) {
    this.options = options;
    this.queues = new PeerQueues(options.network);
  }

  /** The peers that report a copy, in random order, so that no faulty peer is always chosen. */
  async holders(
    file: Content,
    { isOffer = false, suffice = (found) => found.length > 0 }: HolderQuery = {},
  ): Promise<readonly PeerKey[]> {
    const found: PeerKey[] = [];
    const enough = Promise.withResolvers<void>();
    const peers = await this.options.network.peers();
    const answers = peers.map(async (peer) => {
      const [isHeld] = await this.query(peer, [file], isOffer);
      if (isHeld === true) found.splice(randomInt(found.length + 1), 0, peer);
      if (suffice(found)) enough.resolve();
    });
    await Promise.race([Promise.all(answers), enough.promise.then(() => sleep(GRACE_MS))]);
    return [...found];
  }

  /** For each file, the peers that report a copy. */
  async holdersOfEach(files: readonly Content[], isOffer: boolean): Promise<(readonly PeerKey[])[]> {
    const peers = await this.options.network.peers();
    const answers = await Promise.all(peers.map((peer) => this.query(peer, files, isOffer)));
    return files.map((_, index) => peers.filter((_peer, at) => answers[at]?.[index] === true));
  }

  /** Anyone can run followers, so only validators count as copies. */
  countValidators(peers: readonly PeerKey[]): number {
    const validators = this.options.ledger.validators();
    return peers.filter((peer) => validators.some((it) => equalBytes(it, peer))).length;
  }

  /** f + 1 */
  get requiredCopies(): number {
    return Math.floor((this.options.ledger.validators().length - 1) / 3) + 1;
  }

  /** Unverified bytes, in order, with up to `inFlightMax` requests in flight. Throws `PeerFailed`. */
  async *read(peer: PeerKey, file: Content, { start, end }: ByteRange, inFlightMax = 1): Chunks {
    const inFlight: Promise<Uint8Array>[] = [];
    for (let offset = start; offset < end; offset += CHUNK_BYTES) {
      const chunk = this.readChunk(peer, file, offset, Math.min(CHUNK_BYTES, end - offset));
      // A request can fail before its turn, or after the reader has stopped.
      chunk.catch(() => undefined);
      if (inFlight.push(chunk) === inFlightMax) yield await must(inFlight.shift(), "the oldest request");
    }
    for (const chunk of inFlight) yield await chunk;
  }

  private async readChunk(peer: PeerKey, file: Content, offset: number, length: number) {
    for (let attempt = 1; ; attempt++) {
      await this.options.throttle.wait(length);
      const bytes = await this.send(peer, { kind: "read", file, offset, length });
      if (bytes !== undefined) countBuffer(bytes);
      if (bytes?.length === length) return bytes;
      if (bytes !== undefined || attempt === CHUNK_ATTEMPTS) throw new PeerFailed(bytesToHex(peer));
      await sleep(CHUNK_RETRY_MS);
    }
  }

  private async query(peer: PeerKey, files: readonly Content[], isOffer: boolean): Promise<boolean[]> {
    const response = await this.send(peer, {
      kind: "has",
      files,
      isOffer,
      height: this.options.ledger.finalHeight,
    });
    return files.map((_, at) => response?.[at] === 1);
  }

  private send(peer: PeerKey, request: ValueOf<typeof fileRequest>): Promise<Uint8Array | undefined> {
    return this.queues.request(peer, encode(fileRequest, request));
  }
}
