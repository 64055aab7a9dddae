/** The proven data behind a passport. It comes from a node, or from a proof file (passport-proof.ts). */

import type { PieceProof } from "@touchmark/api";
import { bytesToHex, type Id } from "@touchmark/core";
import type { Proven, Viewer } from "@touchmark/light";
import {
  type Attachment,
  type Keyspace,
  type LedgerHeader,
  type PieceToken,
  storeKey,
  unitDetails,
  versions,
} from "@touchmark/state";
import { ApiError } from "../errors.ts";
import { BusyRetries, type RetryTimer, systemTimer } from "../http/backoff.ts";
import type { LightApi } from "../http/light-api.ts";
import { readAttachment } from "./attachments.ts";
import { type ProvenThread, readThread } from "./digital-thread.ts";
import type { LightClient } from "./light-client.ts";
import type { PieceSource } from "./pieces.ts";

export interface PassportSource extends PieceSource {
  readonly viewer?: Viewer | undefined;
  /** Returns the same entry every time, so that all parts of a passport agree. Only `versions` can be newer. */
  read<K, V>(space: Keyspace<K, V>, key: K): Promise<Proven<V>>;
  thread(unit: Id<"unit">): Promise<ProvenThread>;
  /** A file that matches its digest. Undefined if it is unavailable or larger than `bytesMax`. */
  file(attachment: Pick<Attachment, "file" | "digest">, bytesMax: number): Promise<Uint8Array | undefined>;
}

export type PassportApi = Pick<LightApi, "url" | "proof" | "setChanges" | "thread" | "piece" | "fileContent">;

/** Reads one passport through an untrusted node. It caches entries, so use a new instance to read again. */
export class NodePassportSource implements PassportSource {
  private readonly api: PassportApi;
  private readonly light: LightClient;
  private readonly timer: RetryTimer;
  private readonly entries = new Map<string, Promise<Proven<Uint8Array>>>();
  private readonly files = new Map<string, Promise<Uint8Array | undefined>>();
  private head: Promise<LedgerHeader> | undefined;

  constructor(api: PassportApi, light: LightClient, timer: RetryTimer = systemTimer) {
    this.api = api;
    this.light = light;
    this.timer = timer;
  }

  get chain(): LightClient["chain"] {
    return this.light.chain;
  }

  get viewer(): Viewer | undefined {
    return this.light.viewer;
  }

  async read<K, V>(space: Keyspace<K, V>, key: K): Promise<Proven<V>> {
    const bytes = storeKey(space, key);
    // N-378: the ledger version must be no older than the entries that were read before it.
    const cached = space.number === versions.number ? undefined : this.entries.get(bytesToHex(bytes));
    const proven = await (cached ?? this.prove(bytes));
    return { ...proven, value: proven.value && this.light.decode(space, proven.value) };
  }

  async thread(unit: Id<"unit">): Promise<ProvenThread> {
    const { api, chain } = this;
    // `readThread` proves the unit again whenever the unit gains events while they are read.
    const read: PassportSource["read"] = async (space, key) => {
      await this.prove(storeKey(unitDetails, unit));
      return await this.read(space, key);
    };
    const thread: PassportApi["thread"] = (id, page) => this.retry(() => api.thread(id, page));
    const [proven] = await Promise.all([
      readThread({ url: api.url, thread }, { chain, read }, unit),
      this.readHead(),
    ]);
    return proven;
  }

  file(attachment: Pick<Attachment, "file" | "digest">, bytesMax: number): Promise<Uint8Array | undefined> {
    const key = `${bytesToHex(attachment.digest)} ${bytesMax}`;
    // A designer can attach a file and never upload it, so a missing file is no fault of the node.
    const download = () =>
      readAttachment({ api: this.api }, attachment, bytesMax).catch((error: unknown) => {
        if (error instanceof ApiError) return undefined;
        throw error;
      });
    const bytes = this.files.get(key) ?? download();
    this.files.set(key, bytes);
    return bytes;
  }

  /** Omits the holder's lot, because a proof file is for other readers. */
  async piece(token: PieceToken): Promise<PieceProof> {
    return { ...(await this.retry(() => this.api.piece(token))), lot: undefined };
  }

  private prove(key: Uint8Array): Promise<Proven<Uint8Array>> {
    const proven = this.readHead().then(() => this.retry(() => this.light.readEntry(key)));
    this.entries.set(bytesToHex(key), proven);
    return proven;
  }

  /** Concurrent reads share one head. The light client would otherwise request it for each. */
  private readHead(): Promise<LedgerHeader> {
    this.head ??= this.retry(async () => (await this.light.readHead()).header);
    return this.head;
  }

  /** Repeats a request while the node is busy. */
  retry<T>(request: () => Promise<T>): Promise<T> {
    return new BusyRetries(this.timer).run(request);
  }
}
