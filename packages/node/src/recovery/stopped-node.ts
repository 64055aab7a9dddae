/** K-5: the chain of a stopped node, as a recovery reads, extends and replaces it. */
import { existsSync, renameSync, rmSync } from "node:fs";
import {
  type Block,
  type Checkpoint,
  type Cut,
  defaultParams,
  type FinalityCertificate,
  OfflineReplica,
  type Params,
  startingPoint,
  type WalEntry,
} from "@touchmark/consensus";
import { bytesToKey, equalBytes, Height, isRejection, must, Nanos, secretKeyFromSeed } from "@touchmark/core";
import { nativeSigner, nativeVerifier } from "@touchmark/core/native";
import {
  decodeTransaction,
  envelopeSchema,
  registry,
  type StateView,
  toMetadata,
  viewOf,
} from "@touchmark/state";
import { readHomeGenesis } from "../admin/databases.ts";
import { type HomePaths, readGenesis } from "../config/home.ts";
import { BlockExecutor } from "../execution/block-executor.ts";
import type { ChainGenesis } from "../execution/chain-genesis.ts";
import { installImport } from "../execution/state-import.ts";
import { syncDirectoryOf } from "../runtime/durable-file.ts";
import { NodeError } from "../runtime/errors.ts";
import { createWal, readWal } from "../storage/wal/offline-wal.ts";
import type { RecoveredWal } from "../storage/wal/wal-recovery.ts";
import type { ChainData } from "./shared-directory.ts";

const SHARED_KINDS: ReadonlySet<WalEntry["kind"]> = new Set(["batch", "cut", "committed", "finality"]);

/** The offline replica signs nothing, so any key that owns no lane will do. */
const OBSERVER = secretKeyFromSeed("ed25519", new Uint8Array(32));

export function refused(detail: string, at = "recovery"): NodeError {
  return new NodeError("RECOVERY_REFUSED", { at, detail: detail.replace(/\.$/, "") });
}

export class StoppedNode {
  readonly start: ChainGenesis;
  readonly params: Params;
  private readonly paths: HomePaths;
  private readonly executor: BlockExecutor;
  private readonly wal: RecoveredWal;
  private readonly checkpoint: Checkpoint | undefined;
  private readonly entries: readonly WalEntry[];
  /** The bodies that the last replay could use, by txid. */
  private readonly bodies = new Map<string, Uint8Array>();
  private isPreviewing = false;

  private constructor(paths: HomePaths, executor: BlockExecutor, wal: RecoveredWal, params: Partial<Params>) {
    this.paths = paths;
    this.executor = executor;
    this.wal = wal;
    this.start = readHomeGenesis(paths);
    this.params = { ...defaultParams(this.start.genesis.validators.length), ...params };
    const { checkpoint, records } = startingPoint({ records: wal.records, stateHeight: this.height });
    this.checkpoint = checkpoint;
    this.entries = records;
  }

  static async open(paths: HomePaths, keepsHistory: boolean, params: Partial<Params>): Promise<StoppedNode> {
    const { chain } = readHomeGenesis(paths);
    installImport(paths.chain);
    // An earlier run was interrupted between the two renames of `install`.
    if (!existsSync(paths.wal) && existsSync(`${paths.wal}.old`)) renameSync(`${paths.wal}.old`, paths.wal);
    const wal = await readWal(paths.wal, chain);
    const genesis = readGenesis(paths.genesis).bytes;
    const options = { path: paths.chain, genesis, secret: chain.secret, sync: true, keepsHistory };
    return new StoppedNode(paths, await BlockExecutor.open(options), wal, params);
  }

  get height(): Height {
    return this.executor.store.height;
  }

  get view(): StateView {
    return viewOf(this.executor.store.state.store);
  }

  get hasWal(): boolean {
    return this.wal.records.length > 0;
  }

  /** Whether the WAL has a manifest that makes this key a validator key. */
  hasManifestFor(key: Uint8Array): boolean {
    const isNamed = (it: WalEntry) =>
      it.kind === "cut" &&
      it.cut.recovery?.changes.some(({ next }) => next !== undefined && equalBytes(next, key));
    const last = this.entries.findLast((it) => it.kind === "cut");
    return last !== undefined && isNamed(last) === true;
  }

  /** Everything that this node knows about the heights after its checkpoint. A backup has it only in its archive. */
  get data(): ChainData {
    const { store } = this.executor;
    const records = this.entries.filter((it) => SHARED_KINDS.has(it.kind));
    const bodies = [...this.wal.bodies.values()];
    for (
      let height = this.height;
      height > (this.checkpoint?.finality.height ?? 0);
      height = Height.of(height - 1)
    ) {
      const archived = store.block(height);
      if (archived === undefined || height < store.first) continue;
      const { cut, finality, batches } = archived;
      records.push({ kind: "cut", epoch: store.outcome(height).epoch, cut }, { kind: "finality", finality });
      for (const batch of batches) records.push({ kind: "batch", batch });
      for (const body of store.blocks.bodies(height)) bodies.push(body);
    }
    return { records, bodies };
  }

  /** Executes every block up to `until` that the data shows to be committed. A recovery block is not stored. */
  replay(data: ChainData, until?: number): OfflineReplica {
    const { chain, genesis } = this.start;
    const { executor, params, checkpoint } = this;
    if (checkpoint === undefined && executor.store.first > 1)
      throw refused("this node has no WAL checkpoint. Replace its data with `recover import`.");
    const envelope = envelopeSchema(registry);
    const bodies = data.bodies.flatMap((bytes): readonly WalEntry[] => {
      // A txid is the hash of the bytes, and a block needs f + 1 lanes that have checked the signature.
      const transaction = decodeTransaction(envelope, chain.hasher, bytes);
      if (isRejection(transaction)) return [];
      this.bodies.set(bytesToKey(transaction.txid), bytes);
      return [{ kind: "body", transaction: toMetadata(transaction), arrived: Nanos.min }];
    });
    const records = [...bodies, ...data.records.filter((it) => SHARED_KINDS.has(it.kind))];
    const host = {
      verifier: nativeVerifier,
      resultAt: (height: Height) => executor.store.outcome(height),
      execute: (block: Block) => this.execute(block),
    };
    const config = { chain, params, genesis, signer: nativeSigner(OBSERVER) };
    const replica = new OfflineReplica(config, { checkpoint, records }, host, until);
    executor.store.flush();
    if (replica.diagnosis !== undefined) throw refused(replica.diagnosis);
    return replica;
  }

  private execute(block: Block) {
    if (block.keyChanges !== undefined && this.isPreviewing) return this.executor.preview(block);
    const bodies = block.transactions.map(({ txid }) => must(this.bodies.get(bytesToKey(txid)), "a body"));
    return this.executor.execute(block, bodies).outcome;
  }

  /** The recovery block after the replayed blocks. Afterwards, only `install` and `close` may be called. */
  preview(replica: OfflineReplica, recovery: NonNullable<Cut["recovery"]>) {
    this.isPreviewing = true;
    return replica.recover(recovery);
  }

  /** Replaces the WAL with one from which the node delivers the recovery block. It has no signed message. */
  async install(replica: OfflineReplica, cut: Cut, manifest: FinalityCertificate): Promise<void> {
    const { wal } = this.paths;
    const { checkpoint } = this;
    const isBefore = (it: WalEntry) =>
      it.kind === "finality" ? it.finality.height < cut.height : it.kind !== "committed";
    const records = [
      ...(checkpoint === undefined
        ? []
        : [{ kind: "checkpoint", checkpoint: { ...checkpoint, retained: [] } } as const]),
      ...replica.records.filter(isBefore),
      { kind: "cut", epoch: manifest.epoch, cut } as const,
      { kind: "finality", finality: manifest } as const,
    ];
    for (const path of [`${wal}.new`, `${wal}.old`]) rmSync(path, { recursive: true, force: true });
    await createWal(`${wal}.new`, this.start.chain, records, [...this.bodies.values()]);
    if (existsSync(wal)) renameSync(wal, `${wal}.old`);
    renameSync(`${wal}.new`, wal);
    syncDirectoryOf(wal);
    rmSync(`${wal}.old`, { recursive: true, force: true });
  }

  async close(): Promise<void> {
    await this.executor.snapshots.close();
    await this.executor.store.close();
  }
}
