/**
 * F-2, F-3: stores, serves and replicates the bytes of files. The ledger has only a record of each file, with its
 * digest and size. Clients encrypt private files, so this code treats all bytes alike. The routes check which clients
 * may upload or download, but this code serves any peer. This file connects the parts, and answers peers. It runs on
 * the API thread, and consensus never waits for it.
 *
 * A file spreads like this:
 * 1. Its record becomes final, and the client uploads the bytes to one node, where they collect in a partial file.
 * 2. That node verifies the bytes, moves them into its store, and offers the file to its peers.
 * 3. Each peer that replicates, by default each validator, fetches a copy. With f + 1 copies on validators, at least
 *    one is on a correct node.
 *
 * A "content" is a digest with a size. It is the address of a copy, so records with the same bytes share one. An
 * "offer" is a query for which files a peer holds, which also invites it to fetch the others. Offers can be lost, so a
 * periodic sweep finds missing copies, and a scrub finds corrupt ones. A node without a copy serves downloads from a
 * peer.
 *
 * What must stay true:
 * - Bytes enter the store only after their size and digest are verified. Neither clients nor peers are trusted.
 * - An offer starts a fetch only if the ledger has a record of that content. Otherwise a peer could fill the disk.
 * - A digest on the operator's block list is not stored, fetched or served.
 * - A range of a file cannot be verified by itself. The receiver must verify the whole file.
 */
import { join } from "node:path";
import type { CopiesResponse } from "@touchmark/api";
import { readAllBytes } from "@touchmark/client/files";
import { type Digest, decode, type Height, isRejection } from "@touchmark/core";
import type { Metrics } from "@touchmark/node/telemetry/metrics";
import { BlockList } from "./block-list.ts";
import type { Content } from "./content.ts";
import { Downloads } from "./downloads.ts";
import { FilePeers } from "./file-peers.ts";
import { fileRequest } from "./file-protocol.ts";
import { type FileSettings, openFileStore } from "./file-settings.ts";
import { FileTelemetry } from "./file-telemetry.ts";
import { LocalCopies } from "./local-copies.ts";
import { Maintenance } from "./maintenance.ts";
import { PartialFiles } from "./partial-files.ts";
import type { FileLedger, FileLog, FileNetwork } from "./ports.ts";
import { Replicator } from "./replicator.ts";
import { Throttle } from "./throttle.ts";
import { Uploads } from "./uploads.ts";

export interface FileServiceOptions {
  readonly settings: FileSettings;
  readonly ledger: FileLedger;
  readonly network: FileNetwork;
  readonly metrics: Metrics;
  readonly log: FileLog;
}

/** The cost of looking one file up for a peer, against the same rate as the bytes sent. */
const LOOKUP_BYTES = 4_096;
/** Anyone can register a digest with false sizes, and each size costs a query to every peer. */
const SIZES_PER_DIGEST_MAX = 16;

export class FileService {
  readonly blocked: BlockList;
  readonly telemetry: FileTelemetry;
  readonly uploads: Uploads;
  readonly downloads: Downloads;
  readonly replicator: Replicator;
  readonly maintenance: Maintenance;
  private readonly ledger: FileLedger;
  private readonly network: FileNetwork;
  private readonly local: LocalCopies;
  private readonly clientPeers: FilePeers;
  private readonly sending: Throttle;
  private readonly closing = new AbortController();

  constructor({ settings, ledger, network, metrics, log }: FileServiceOptions) {
    const { directory, replicate, bytesPerSecond } = settings;
    const store = openFileStore(settings);
    const partials = new PartialFiles(join(directory, "partial"), settings.freeBytesMin);
    const blocked = new BlockList(settings.blockList);
    const telemetry = new FileTelemetry(metrics, log);
    const local = new LocalCopies({ store, partials, blocked, telemetry });

    const receiving = { network, ledger, throttle: new Throttle(bytesPerSecond) };
    const peers = new FilePeers(receiving);
    const replicates = async () =>
      replicate === "auto" ? (await network.status()).isValidator : replicate === "always";
    const parts = { local, partials, blocked, peers, telemetry, replicates, signal: this.closing.signal };
    const replicator = new Replicator({ ...parts, onIncomplete: () => this.maintenance.sweepSoon() });
    metrics.sampledGauge("file_fetches", "Files being fetched or waiting to be", () => replicator.size);

    this.ledger = ledger;
    this.network = network;
    this.blocked = blocked;
    this.telemetry = telemetry;
    this.local = local;
    this.replicator = replicator;
    this.sending = new Throttle(bytesPerSecond);
    this.clientPeers = new FilePeers(receiving);

    this.downloads = new Downloads({
      local,
      peers: this.clientPeers,
      onMissing: (it) => replicator.want(it),
    });

    // If the offer fails, the peers' next sweep finds the file.
    const onStored = (file: Content) => void peers.holdersOfEach([file], true).catch(() => undefined);
    this.uploads = new Uploads({ ...parts, onStored });

    this.maintenance = new Maintenance({
      ...parts,
      ledger,
      network,
      store,
      replicator,
      scrubMarker: join(directory, "last-scrub"),
      scrubIntervalMs: settings.scrubIntervalMs,
      throttle: new Throttle(bytesPerSecond),
    });
  }

  /** F-3: counts the validators that hold a file. The query also offers the file to those that lack it. */
  async copies(file: Content): Promise<CopiesResponse> {
    const peers = this.clientPeers;
    const required = peers.requiredCopies;
    const [isHeld, { isValidator }] = await Promise.all([this.local.has(file), this.network.status()]);
    const own = isHeld && isValidator ? 1 : 0;
    const holders = await peers.holders(file, {
      isOffer: isHeld,
      suffice: (found) => own + peers.countValidators(found) >= required,
    });
    if (!isHeld && holders.length > 0) this.replicator.want(file);
    return { copies: own + peers.countValidators(holders), required };
  }

  /** The verified bytes of a registered file of at most `bytesMax` bytes, from a peer if necessary. */
  async readByDigest(digest: Digest, bytesMax: number): Promise<Uint8Array | undefined> {
    if (this.blocked.has(digest)) return undefined;
    const candidates: Content[] = [];
    for await (const page of this.ledger.pages(digest)) {
      for (const file of page.filter((it) => it.size <= bytesMax)) {
        if (await this.local.has(file)) return await this.downloads.readSmall(file);
        if (candidates.length < SIZES_PER_DIGEST_MAX) candidates.push(file);
      }
    }
    for (const file of candidates) {
      const bytes = await this.downloads.readSmall(file);
      if (bytes !== undefined) return bytes;
    }
    return undefined;
  }

  /** N-184: answers a peer's request. Undefined fails it. */
  async servePeer(body: Uint8Array): Promise<Uint8Array | undefined> {
    const request = decode(fileRequest, body);
    if (isRejection(request)) return undefined;
    if (request.kind === "read") return await this.serveRead(request.file, request.offset, request.length);
    const { files, isOffer, height } = request;
    await this.sending.wait(LOOKUP_BYTES * files.length);
    const held = await Promise.all(files.map((it) => this.local.has(it)));
    const lacking = files.filter((_, at) => held[at] === false);
    if (isOffer && lacking.length > 0) await this.acceptOffer(lacking, height);
    return Uint8Array.from(held, Number);
  }

  async close(): Promise<void> {
    this.closing.abort();
    await Promise.all([this.maintenance.close(), this.replicator.idle(), this.uploads.idle()]);
  }

  private async serveRead(file: Content, start: number, length: number): Promise<Uint8Array | undefined> {
    const end = start + length;
    if (end > file.size || this.blocked.has(file.digest)) return undefined;
    await this.sending.wait(length);
    // A whole read of a missing file counts as corruption, and would delete a copy that is stored meanwhile.
    const isMissing = length === file.size && !(await this.local.has(file));
    const bytes = isMissing
      ? undefined
      : await readAllBytes(this.local.read(file, { start, end })).catch(() => undefined);
    if (bytes?.length !== length) {
      this.maintenance.sweepSoon();
      return undefined;
    }
    this.telemetry.transferred.inc({ kind: "serve" }, length);
    return bytes;
  }

  private async acceptOffer(files: readonly Content[], height: Height): Promise<void> {
    await this.ledger.waitForHeight(height);
    for (const file of files) {
      if (this.ledger.isRegistered(file)) this.replicator.want(file);
      else this.maintenance.sweepSoon();
    }
  }
}
