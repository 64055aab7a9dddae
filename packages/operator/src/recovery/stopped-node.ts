/** K-5: the chain of a stopped node, as a recovery reads, extends and replaces it. */

import { existsSync, renameSync, rmSync } from "node:fs";
import {
  type Block,
  type Checkpoint,
  type Committee,
  type Cut,
  defaultParams,
  type FinalBody,
  type FinalityCertificate,
  isSameSet,
  OfflineReplica,
  type Params,
  type Position,
  type Rules,
  startingPoint,
  type WalEntry,
} from "@touchmark/consensus";
import {
  bytesToKey,
  equalBytes,
  Height,
  isRejection,
  must,
  Nanos,
  secretKeyFromSeed,
  type Txid,
} from "@touchmark/core";
import { nativeSigner, nativeVerifier } from "@touchmark/core/native";
import { type HomePaths, readGenesis } from "@touchmark/node/config/home";
import { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { type ChainGenesis, toValidatorKeys } from "@touchmark/node/execution/chain-genesis";
import { installImport } from "@touchmark/node/execution/state-import";
import { syncDirectoryOf } from "@touchmark/node/runtime/durable-file";
import { NodeError } from "@touchmark/node/runtime/errors";
import { reportProgress } from "@touchmark/node/runtime/progress";
import { createWal, readWal } from "@touchmark/node/storage/wal/offline-wal";
import type { RecoveredWal } from "@touchmark/node/storage/wal/wal-recovery";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import {
  decodeTransaction,
  envelopeSchema,
  registry,
  type StateView,
  toMetadata,
  viewOf,
} from "@touchmark/state";
import { readHomeGenesis } from "../admin/databases.ts";
import { PreviewState } from "./preview-state.ts";
import type { ChainData } from "./shared-directory.ts";

const SHARED_KINDS: ReadonlySet<WalEntry["kind"]> = new Set([
  "batch",
  "cut",
  "certificate",
  "committed",
  "finality",
]);

/** Other nodes may have stopped shortly before this node's checkpoint. A node further behind needs a backup. */
const HEIGHTS_BEFORE_CHECKPOINT = 32;

/**
 * N-732: without a checkpoint, a replay holds every block since genesis in memory. It is limited to this multiple
 * of the heights that a pruning node retains.
 */
const RETAINED_MULTIPLE_MAX = 4;

/** The offline replica signs nothing, so any key that owns no lane will do. */
const OBSERVER = secretKeyFromSeed("ed25519", new Uint8Array(32));

export function refused(detail: string, at = "recovery"): NodeError {
  return new NodeError("RECOVERY_REFUSED", { at, detail: detail.replace(/\.$/, "") });
}

/** The epoch of the certificate in a record. Undefined if the record has none. */
function certifiedEpochOf(record: WalEntry): number | undefined {
  if (record.kind === "finality") return record.finality.epoch;
  return record.kind === "certificate" || record.kind === "committed" ? record.certificate.epoch : undefined;
}

export interface ReplayOptions {
  /** Replaces default consensus parameters, as for a running node. */
  readonly params?: Partial<Params>;
  /** The rules of the fork that the chain runs, if any. */
  readonly rules?: Rules | undefined;
  /** P-15: the setting `consensus.split-height`. */
  readonly splitHeight?: number;
  /** N-732: if a long chain has no checkpoint, derive one from all of its blocks. */
  readonly fromGenesis?: boolean;
}

export class StoppedNode {
  readonly start: ChainGenesis;
  readonly params: Params;
  private readonly fromGenesis: boolean;
  private readonly rules: Rules | undefined;
  private readonly splitHeight: number;
  private readonly paths: HomePaths;
  private readonly executor: BlockExecutor;
  private readonly wal: RecoveredWal;
  private checkpoint: Checkpoint | undefined;
  private readonly entries: readonly WalEntry[];
  /** The bodies that the last replay could use, by txid. */
  private readonly bodies = new Map<string, Uint8Array>();
  private readonly envelope = envelopeSchema(registry);
  private readonly previewed: PreviewState;

  private constructor(paths: HomePaths, executor: BlockExecutor, wal: RecoveredWal, options: ReplayOptions) {
    this.fromGenesis = options.fromGenesis === true;
    this.rules = options.rules;
    this.splitHeight = options.splitHeight ?? 0;
    this.paths = paths;
    this.executor = executor;
    this.previewed = new PreviewState(executor);
    this.wal = wal;
    this.start = readHomeGenesis(paths);
    this.params = { ...defaultParams(this.start.genesis.validators.length), ...options.params };

    // N-44: if a crash lost the archive before a checkpoint, the node must start from an earlier checkpoint.
    const { store } = executor;
    const isUnarchived = (height: Height) =>
      height >= store.first && height <= store.height && store.block(height) === undefined;
    const usable = wal.records.filter(
      (it, i) => i === 0 || it.kind !== "checkpoint" || !isUnarchived(it.checkpoint.finality.height),
    );

    const { checkpoint, records } = startingPoint({ records: usable, stateHeight: this.height });
    this.checkpoint = checkpoint;
    this.entries = records;
  }

  static async open(paths: HomePaths, keepsHistory: boolean, replay: ReplayOptions): Promise<StoppedNode> {
    const { chain } = readHomeGenesis(paths);
    installImport(paths.chain);
    // An earlier run was interrupted between the two renames of `install`.
    if (!existsSync(paths.wal) && existsSync(`${paths.wal}.old`)) renameSync(`${paths.wal}.old`, paths.wal);
    const wal = await readWal(paths.wal, chain);
    const genesis = readGenesis(nodeLedger, paths.genesis).bytes;
    const { secret, laterSecrets = [] } = chain;
    const options = { path: paths.chain, genesis, secret, laterSecrets, sync: true, keepsHistory };
    return new StoppedNode(paths, await BlockExecutor.open(nodeLedger, options), wal, replay);
  }

  get height(): Height {
    return this.executor.store.height;
  }

  /** After a replay, the state includes the prepared block. */
  get view(): StateView {
    return viewOf(this.previewed);
  }

  get hasWal(): boolean {
    return this.wal.records.length > 0;
  }

  hasBlock({ height, digest }: Pick<FinalBody, "height" | "digest">): boolean {
    const block = this.executor.store.blocks.block(height);
    return block !== undefined && equalBytes(block.digest, digest);
  }

  /** P-15: a certificate from abandoned votes has this node's block, but another state root. */
  private hasResult(finality: FinalBody): boolean {
    if (!this.hasBlock(finality)) return false;
    return equalBytes(this.executor.store.outcome(finality.height).stateRoot, finality.stateRoot);
  }

  /** Also true after a rollback, which keeps the certificates and cuts of final blocks. */
  hasBlocksOmittedBy({ height, parent }: Position): boolean {
    const { store } = this.executor;
    const parentHeight = Height.of(height - 1);
    const known = store.blocks.block(parentHeight) ?? store.finality(parentHeight);
    if (known !== undefined && !equalBytes(known.digest, parent)) return true;
    return this.height >= height || store.finality(height) !== undefined || store.block(height) !== undefined;
  }

  private get firstShared(): Height {
    const { checkpoint, params, executor } = this;
    const first =
      checkpoint === undefined
        ? this.height + 1 - RETAINED_MULTIPLE_MAX * params.retainedHeights
        : checkpoint.finality.height - HEIGHTS_BEFORE_CHECKPOINT;
    return Height.of(Math.max(executor.store.first, first));
  }

  /** Everything that this node knows about its latest heights. A backup has it only in its archive. */
  get data(): ChainData {
    const { checkpoint } = this;
    const records = this.entries.filter((it) => SHARED_KINDS.has(it.kind));
    if (checkpoint !== undefined) records.push({ kind: "finality", finality: checkpoint.finality });
    const bodies = [...this.wal.bodies.values()];
    for (let height = this.firstShared; height <= this.height; height = Height.of(height + 1)) {
      const archived = this.archivedAt(height);
      for (const record of archived) records.push(record);
      if (archived.length > 0) {
        for (const body of this.executor.store.blocks.bodies(height)) bodies.push(body);
      }
    }
    return { records, bodies };
  }

  /** The cut, certificate and batches of an archived height, as WAL records. Empty if it is not archived. */
  private archivedAt(height: Height): readonly WalEntry[] {
    const { store } = this.executor;
    const archived = store.block(height);
    if (archived === undefined) return [];
    const { cut, finality, batches } = archived;
    return [
      { kind: "cut", epoch: store.outcome(height).epoch, cut },
      { kind: "finality", finality },
      ...batches.map((batch) => ({ kind: "batch", batch }) as const),
    ];
  }

  /** N-732: replays the archive from each checkpoint to the next, so that only one interval is in memory. */
  private deriveCheckpoint(): void {
    const { store } = this.executor;
    if (store.first > 1 || store.firstLanes !== 1) {
      throw refused(
        "--from-genesis needs the blocks and lanes from height 1, which this node lacks. Import the export of an archive node.",
      );
    }
    const records: WalEntry[] = [];
    for (let height = store.first; height <= this.height; height = Height.of(height + 1)) {
      const archived = this.archivedAt(height);
      for (const record of archived) records.push(record);
      const finality = archived.find((it) => it.kind === "finality")?.finality;
      if (finality?.height !== height || finality.liveHash === undefined) continue;
      const { checkpoint, next } = this.runReplica(records.splice(0));
      if (checkpoint?.finality.height !== height) {
        throw refused(
          `this node lacks data of height ${next.height}. Import the export of another archive node.`,
        );
      }
      this.checkpoint = checkpoint;
      this.bodies.clear();
    }
  }

  /**
   * Executes the blocks that this node's data and the supplied data show to be committed, and previews the
   * prepared block after them. `saved` is the verified data of earlier replays. Can be called only once.
   */
  replay(
    saved: ChainData,
    supplied: ChainData,
    targetOf: (committee: Committee) => Position | undefined,
  ): OfflineReplica {
    const { executor } = this;
    if (this.checkpoint === undefined && this.firstShared > 1) {
      if (!this.fromGenesis) {
        throw refused(
          "this node has no WAL checkpoint. Run the command without --key to supply its latest blocks. Then replace its data with `recover import`. If no node has a WAL, and this node has pruned nothing, add --from-genesis instead.",
        );
      }
      this.deriveCheckpoint();
    }

    const own = this.data;
    const bodies = [own, saved, supplied]
      .flatMap((it) => it.bodies)
      .flatMap((bytes) => this.addBody(bytes) ?? []);

    // Only `install` may add a recovery block, because it also replaces the WAL and the peers' keys.
    const isUsable = (it: WalEntry) =>
      SHARED_KINDS.has(it.kind) && (it.kind !== "cut" || it.cut.recovery === undefined);
    // A crash can lose the commit certificate of an executed block. No other block can be final at its height.
    const isSuperseded = (it: WalEntry) =>
      it.kind === "certificate" && it.certificate.height <= this.height && !this.hasBlock(it.certificate);
    const trusted = [...own.records, ...saved.records.filter(isUsable)];

    // M-5: the replay starts at a checkpoint, whose validators may have been replaced since.
    const openEpoch = this.openEpochOf(trusted);
    const isCurrent = (it: WalEntry) => (certifiedEpochOf(it) ?? openEpoch) >= openEpoch;
    const all = [...bodies, ...trusted, ...supplied.records.filter(isUsable).filter(isCurrent)];
    const records = all.filter((it) => !isSuperseded(it));

    const replica = this.runReplica(records, (it) =>
      it.epoch < openEpoch && !this.isLatestSet(it) ? undefined : targetOf(it),
    );

    for (const finality of replica.confirmations) executor.store.storeFinality(finality);
    executor.store.flush();
    return replica;
  }

  /** The epoch after the last certified end of an epoch that this node has executed or installed. */
  private openEpochOf(records: readonly WalEntry[]): number {
    return records.reduce((open, it) => {
      if (it.kind === "cut" && it.cut.recovery !== undefined) return Math.max(open, it.epoch + 1);
      const isEnd = it.kind === "finality" && it.finality.nextValidatorsHash !== undefined;
      return isEnd && this.hasResult(it.finality) ? Math.max(open, it.finality.epoch + 1) : open;
    }, 0);
  }

  private isLatestSet({ keys }: Committee): boolean {
    const { validators, nextValidators = validators } = this.executor.store.outcome(this.height);
    return isSameSet(keys, toValidatorKeys(nextValidators));
  }

  /** Returns the body's WAL record, or undefined if the bytes are not a transaction. */
  private addBody(bytes: Uint8Array) {
    // A txid is the hash of the bytes, and a block needs f + 1 lanes that have checked the signature.
    const transaction = decodeTransaction(this.envelope, this.start.chain.hasher, bytes);
    if (isRejection(transaction)) return undefined;
    this.bodies.set(bytesToKey(transaction.txid), bytes);
    return { kind: "body", transaction: toMetadata(transaction), arrived: Nanos.min } as const;
  }

  private runReplica(
    records: readonly WalEntry[],
    targetOf?: (committee: Committee) => Position | undefined,
  ): OfflineReplica {
    const { chain, genesis } = this.start;
    const { executor, params, checkpoint, splitHeight } = this;

    const host = {
      verifier: nativeVerifier,
      resultAt: (height: Height) => executor.store.outcome(height),
      storedBody: (txid: Txid) => {
        const bytes = executor.store.coveredBody(txid);
        const body = bytes && this.addBody(bytes);
        // No certificate covers the unordered bodies of an imported export.
        return body && equalBytes(body.transaction.txid, txid) ? body : undefined;
      },
      rules: this.rules,
      execute: (block: Block) => this.execute(block),
      preview: (block: Block) =>
        block.height <= this.height
          ? this.execute(block)
          : this.previewed.execute(block, this.bodiesOf(block)),
    };

    const config = { chain, params, genesis, signer: nativeSigner(OBSERVER), splitHeight };
    const replica = new OfflineReplica(config, { checkpoint, records }, host, targetOf);
    if (replica.diagnosis !== undefined) throw refused(replica.diagnosis);
    return replica;
  }

  /** The records and bodies that the replayed blocks needed. */
  verifiedData({ records }: OfflineReplica): ChainData {
    const txids = records.filter((it) => it.kind === "body").map((it) => bytesToKey(it.transaction.txid));
    return { records, bodies: txids.map((it) => must(this.bodies.get(it), "a body")) };
  }

  private execute(block: Block) {
    reportProgress("Executing blocks", block.height, block.height <= this.height ? this.height : undefined);
    return this.executor.execute(block, this.bodiesOf(block)).outcome;
  }

  private bodiesOf({ transactions }: Block): readonly Uint8Array[] {
    return transactions.map(({ txid }) => must(this.bodies.get(bytesToKey(txid)), "a body"));
  }

  /** Replaces the WAL with one from which the node delivers the recovery block. A key that has signed keeps its records (S-3). */
  async install(replica: OfflineReplica, cut: Cut, manifest: FinalityCertificate): Promise<void> {
    const { wal } = this.paths;
    const { checkpoint } = this;
    const keepsRecords = existsSync(this.paths.signed);

    // The replay has selected the certificate of the manifest's parent, if that block has one.
    const isKept = (it: WalEntry) =>
      keepsRecords && (it.kind !== "finality" || it.finality.height < cut.height - 1);
    const bodies = [...this.verifiedData(replica).bodies, ...(keepsRecords ? this.wal.bodies.values() : [])];

    const records = [
      ...(checkpoint === undefined
        ? []
        : [{ kind: "checkpoint", checkpoint: { ...checkpoint, retained: [] } } as const]),
      ...replica.records,
      ...this.entries.filter(isKept),
      { kind: "cut", epoch: manifest.epoch, cut } as const,
      { kind: "finality", finality: manifest } as const,
    ];

    for (const path of [`${wal}.new`, `${wal}.old`]) rmSync(path, { recursive: true, force: true });
    await createWal(`${wal}.new`, this.start.chain, records, bodies);
    if (existsSync(wal)) renameSync(wal, `${wal}.old`);
    renameSync(`${wal}.new`, wal);
    syncDirectoryOf(wal);
    rmSync(`${wal}.old`, { recursive: true, force: true });
  }

  async close(): Promise<void> {
    await this.executor.store.close();
  }
}
