/** Four operators with stopped nodes and registered recovery keys. */
import { cpSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { newEncryptionKeyPair } from "@touchmark/client/files";
import { writeKeyFile } from "@touchmark/client/native";
import { endorsementDigest } from "@touchmark/consensus";
import {
  addNanos,
  type Duration,
  Height,
  MILLISECOND,
  type Nanos,
  SECOND,
  secretKeyFromSeed,
} from "@touchmark/core";
import { generateKeyFile, homePaths } from "@touchmark/node/config/home";
import { expect, vi } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import {
  ChainBuilder,
  digestOf,
  genesisOf,
  keyOf,
  START,
  signerOf,
  validatorName,
} from "../../../services/test/test-chain.ts";
import { stageBackup } from "../../src/admin/backup.ts";
import { writeArchive } from "../../src/backup/archive.ts";
import { entriesUnder, manifestEntry } from "../../src/backup/contents.ts";
import { importBackup } from "../../src/recovery/import-backup.ts";
import { type QuorumOptions, recoverQuorum } from "../../src/recovery/quorum.ts";
import { RecoveryKey } from "../../src/recovery/recovery-key.ts";
import { SharedDirectory } from "../../src/recovery/shared-directory.ts";
import { emptyHome } from "../admin/signed-home.ts";
import { HomeNetwork, PARAMS } from "./home-network.ts";

export const ALL = [0, 1, 2, 3];
export const GENESIS = genesisOf();
export const builder = new ChainBuilder(GENESIS);
export const { chain } = builder.start;
/** The height of a new consortium. Its checkpoint is at height 3, and the next block is a checkpoint too. */
export const HEIGHT = 5;

type Flags = Partial<QuorumOptions>;

function writeKey(path: string, name: string): Promise<unknown> {
  return writeKeyFile(path, secretKeyFromSeed("ed25519", digestOf(`key of ${name}`)), undefined);
}

export class Consortium {
  private readonly directory: string;
  now: Nanos;

  private constructor(directory: string, now: Nanos) {
    this.directory = directory;
    this.now = now;
  }

  static async create(directory: string): Promise<Consortium> {
    const it = new Consortium(directory, addNanos(START, SECOND));
    for (const node of ALL) {
      const paths = homePaths(emptyHome(GENESIS, it.home(node)));
      await writeKey(paths.validatorKey, validatorName(node));
      await writeKey(it.path(`key-${node}`), `recovery ${node}`);
      writeFileSync(paths.signed, "{}");
    }
    const registrations = ALL.map((node) => {
      const [name, recoveryKey] = [validatorName(node), keyOf(`recovery ${node}`)];
      const endorsement = signerOf(name).sign(endorsementDigest(chain, recoveryKey));
      return builder.transaction(
        name,
        [{ kind: "validator.setRecoveryKey", recoveryKey, endorsement }],
        it.now,
      );
    });
    const blocks = [registrations, ...builder.funding(it.now).map((body) => [body]), [it.payment()]];
    await it.run(ALL, (network) => expect(blocks.every((bodies) => network.submit(bodies))).toBe(true));
    return it;
  }

  copy(directory = temporaryDirectory()): Consortium {
    const copy = new Consortium(directory, this.now);
    cpSync(this.directory, copy.directory, { recursive: true });
    return copy;
  }

  path(name: string): string {
    return join(this.directory, name);
  }

  home(node: number): string {
    return this.path(`home-${node}`);
  }

  get shared(): SharedDirectory {
    return new SharedDirectory(this.path("shared"), chain);
  }

  clearShared(): void {
    rmSync(this.path("shared"), { recursive: true });
  }

  wait(duration: Duration): void {
    this.now = addNanos(this.now, duration);
  }

  payment(): Uint8Array {
    return builder.transfer("Ada", "Ben", 1, this.now);
  }

  async run(nodes: readonly number[], use: (network: HomeNetwork) => void): Promise<ReadonlySet<string>> {
    const network = new HomeNetwork(this.now);
    try {
      for (const node of nodes) await network.start(this.home(node));
      use(network);
    } finally {
      await network.stop();
    }
    this.now = addNanos(network.now, SECOND);
    return network.ordered;
  }

  /** Starts the nodes for one payment. Returns the txids that they delivered after their checkpoints. */
  pay(nodes: readonly number[], payment = this.payment()): Promise<ReadonlySet<string>> {
    return this.run(nodes, (network) => expect(network.submit([payment])).toBe(true));
  }

  /** Returns the data as a directory, so that a test can forge it. */
  async backup(node: number): Promise<string> {
    const directory = join(temporaryDirectory(), "backup");
    await stageBackup(this.home(node), directory);
    return directory;
  }

  async importBackup(node: number, directory: string, chainId: string = chain.chainId): Promise<number> {
    const [backup, key] = [join(temporaryDirectory(), "export"), newEncryptionKeyPair()];
    const manifest = manifestEntry({ chainId, kind: "export", height: Height.of(1), time: "2026-12-01" });
    await writeArchive(backup, [manifest, ...entriesUnder(directory, "data")], {
      recipients: [key.publicKey],
    });
    const decryption = { identities: [key], passphrase: () => Promise.resolve("") };
    const options = { backup, decryption, snapshot: undefined };
    return await importBackup({ home: this.home(node), ...options });
  }

  /** Replaces a lost home with a new one that has imported the backup. */
  async rebuild(node: number, backup: string): Promise<number> {
    rmSync(this.home(node), { recursive: true });
    await generateKeyFile(homePaths(emptyHome(GENESIS, this.home(node))).validatorKey, undefined);
    return await this.importBackup(node, backup);
  }

  async quorum(node: number, flags: Flags = {}) {
    const key = await RecoveryKey.read(this.path(`key-${node}`), () => Promise.resolve(""));
    const clock = vi.spyOn(Date, "now").mockReturnValue(Number(this.now / MILLISECOND));
    return await recoverQuorum({
      home: this.home(node),
      directory: this.path("shared"),
      key,
      retire: undefined,
      withoutAbsent: false,
      excluded: [],
      acceptsLoss: false,
      isFork: false,
      round: undefined,
      params: PARAMS,
      ...flags,
    }).finally(() => clock.mockRestore());
  }

  /** Runs the command once for each node, and returns the statuses. */
  async each(nodes: readonly number[], flags: Flags = {}): Promise<readonly string[]> {
    const statuses: string[] = [];
    for (const node of nodes) statuses.push((await this.quorum(node, flags)).status);
    return statuses;
  }

  /** Retires the keys, and waits until the old transactions have expired. */
  async retire(nodes: readonly number[]): Promise<void> {
    await this.each(nodes, { retire: () => undefined });
    this.wait(PARAMS.ttl);
  }

  /** Expects that each node has the manifest after at most three runs. */
  async finish(nodes: readonly number[], flags: Flags = {}): Promise<void> {
    const statuses = new Map<number, string>();
    for (const node of [...nodes, ...nodes, ...nodes])
      if (statuses.get(node) !== "complete") statuses.set(node, (await this.quorum(node, flags)).status);
    expect([...statuses.values()]).toEqual(nodes.map(() => "complete"));
  }
}
