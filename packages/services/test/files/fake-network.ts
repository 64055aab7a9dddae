/** File services on real directories, with an in-memory ledger and network. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { readAllBytes, type StoredFile } from "@touchmark/client/files";
import { isValidatorKey, type PeerKey } from "@touchmark/consensus";
import { compareBytes, equalBytes, Height, must, toId, type ValueOf } from "@touchmark/core";
import { decodeTrusted } from "@touchmark/node/runtime/worker-rpc";
import { Metrics } from "@touchmark/node/telemetry/metrics";
import { onTestFinished } from "vitest";
import { keyOf } from "../../../node/test/execution/test-chain.ts";
import { type Content, nameOf, wholeOf } from "../../src/files/content.ts";
import { fileRequest } from "../../src/files/file-protocol.ts";
import { FileService } from "../../src/files/file-service.ts";
import type { FileSettings } from "../../src/files/file-settings.ts";
import type { FileLedger } from "../../src/files/ports.ts";
import { contentOf, randomFile, storedPath } from "./fixtures.ts";
import { testFileSettings } from "./settings.ts";

const VALIDATORS = 4;

class FileNode {
  readonly key: PeerKey;
  readonly settings: FileSettings;
  readonly service: FileService;
  readonly metrics = new Metrics();
  readonly warnings: string[] = [];
  isUp = true;
  isCaughtUp = true;
  /** Replaces the node's answers to peers. */
  respond: ((request: ValueOf<typeof fileRequest>) => Uint8Array) | undefined;
  private readonly network: FileNetworkFake;

  constructor(network: FileNetworkFake, settings: FileSettings) {
    const index = network.nodes.length;
    this.network = network;
    this.key = must([keyOf(`file node ${index}`)].find(isValidatorKey), "a key");
    this.settings = settings;
    this.service = new FileService({
      settings,
      ledger: network.ledger,
      metrics: this.metrics,
      log: (level, message) => level === "warn" && this.warnings.push(message),
      network: {
        peers: async () => network.nodes.filter((it) => it.isUp && it !== this).map((it) => it.key),
        request: (to, body) => network.deliver(to, body),
        status: async () => ({ isValidator: index < VALIDATORS, isCaughtUp: this.isCaughtUp }),
      },
    });
    // Tests start every sweep themselves.
    void this.service.maintenance.close();
    onTestFinished(() => this.service.close());
  }

  pathOf(content: Content): string {
    return storedPath(this.settings, content);
  }

  /** Whether the node's directory has an intact copy. */
  holds(content: Content): boolean {
    const path = this.pathOf(content);
    return existsSync(path) && nameOf(contentOf(readFileSync(path))) === nameOf(content);
  }

  partials(): readonly string[] {
    return readdirSync(join(this.settings.directory, "partial"));
  }

  async sweep(): Promise<void> {
    await this.service.maintenance.sweep();
    await this.network.settle();
  }

  async download(content: Content, range = wholeOf(content)): Promise<Uint8Array> {
    const chunks = must(await this.service.downloads.open(content, range), "a copy");
    return await readAllBytes(
      (async function* () {
        yield* chunks;
      })(),
    );
  }
}

export class FileNetworkFake {
  readonly nodes: FileNode[] = [];
  readonly reported: string[] = [];
  private records: readonly StoredFile[] = [];
  private readonly requests = new Set<Promise<unknown>>();
  readonly ledger: FileLedger = {
    finalHeight: Height.min,
    waitForHeight: () => Promise.resolve(),
    contentOf: (id) => this.records.find((it) => equalBytes(it.id, id)),
    isRegistered: (content) => this.records.some((it) => nameOf(it) === nameOf(content)),
    pages: (digest) => this.pages(digest),
    reportMissing: async (names) => void this.reported.push(...names),
    validators: () => this.nodes.slice(0, VALIDATORS).map((it) => it.key),
  };

  /** Call this first. Nodes that are added later are followers. */
  validators() {
    return [this.add(), this.add(), this.add(), this.add()] as const;
  }

  add(settings: Partial<FileSettings> = {}): FileNode {
    const node = new FileNode(this, testFileSettings(settings));
    this.nodes.push(node);
    return node;
  }

  register(bytes: Uint8Array): StoredFile {
    const file = { id: toId("file", randomFile(20)), ...contentOf(bytes) };
    this.records = [...this.records, file];
    return file;
  }

  remove(file: StoredFile): void {
    this.records = this.records.filter((it) => it !== file);
  }

  /** Registers and uploads a file, and lets the nodes that are up replicate it. */
  async publish(to: FileNode, bytes: Uint8Array): Promise<StoredFile> {
    const file = this.register(bytes);
    await to.service.uploads.receive(file, 0, bytes);
    await this.settle();
    return file;
  }

  /** Resolves once no request or fetch is in progress. */
  async settle(): Promise<void> {
    do {
      await Promise.all([...this.requests, ...this.nodes.map((it) => it.service.replicator.idle())]);
      await setImmediate();
    } while (this.requests.size > 0 || this.nodes.some((it) => it.service.replicator.size > 0));
  }

  async deliver(to: PeerKey, body: Uint8Array): Promise<Uint8Array | undefined> {
    const node = must(
      this.nodes.find((it) => equalBytes(it.key, to)),
      "a node",
    );
    if (node.respond !== undefined) return node.respond(decodeTrusted(fileRequest, body));
    const response = node.service.servePeer(body);
    this.requests.add(response);
    return await response.finally(() => this.requests.delete(response));
  }

  private async *pages(digest: Uint8Array | undefined) {
    const found = this.records.filter((it) => digest === undefined || equalBytes(it.digest, digest));
    yield* [found.sort((a, b) => compareBytes(a.digest, b.digest))];
  }
}
