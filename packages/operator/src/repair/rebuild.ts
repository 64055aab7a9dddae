import {
  type Chain,
  type Cut,
  cut,
  type FinalityCertificate,
  finalityCertificate,
  laneBatch,
  type PeerKey,
  type ValidatorKey,
} from "@touchmark/consensus";
import { type Digest, decode, encode, equalBytes, Height, isRejection, type Schema } from "@touchmark/core";
import type { BlockExecutor } from "@touchmark/node/execution/block-executor";
import type { HistoryPart } from "@touchmark/node/execution/history-protocol";
import { laneHeaderOf } from "@touchmark/node/execution/lane-history";
import { type BlockRecord, blockRecord, type OutcomeRecord } from "@touchmark/node/execution/tables";
import { NodeError } from "@touchmark/node/runtime/errors";
import { reportProgress } from "@touchmark/node/runtime/progress";
import { unlessDamaged } from "@touchmark/node/storage/damage-reports";
import {
  areBodiesOf,
  areLanesOf,
  isConsistentBlock,
  isSignedBatch,
  isSignedBy,
  type Lanes,
  withExpiryFlags,
} from "./checks.ts";
import type { Fetched, HistoryPeers } from "./history-peers.ts";
import type { SalvagedChain } from "./salvaged-chain.ts";

/** Limits how long a peer can extend a forged chain that has no certificates. */
const UNCERTIFIED_MAX = 64;

export interface RebuildCounts {
  /** The number of heights for which each part came from a peer. */
  readonly fetched: Record<HistoryPart, number>;
  /** The number of heights whose cut and batches were damaged, and that no peer has. */
  lostLanes: number;
}

/**
 * N-407: fills an empty chain database by executing the blocks again. That recomputes the state, the receipts
 * and every index. Each block, certificate and batch comes from the damaged directory if it is intact there,
 * and otherwise from a peer.
 */
export class Rebuild {
  readonly counts: RebuildCounts = {
    fetched: { block: 0, bodies: 0, lanes: 0, certificate: 0 },
    lostLanes: 0,
  };
  /** The peers that supplied blocks which no certificate has confirmed yet. They are to blame for a failure. */
  suspects: PeerKey[] = [];
  private readonly executor: BlockExecutor;
  private readonly chain: Chain;
  private readonly old: SalvagedChain;
  private readonly peers: HistoryPeers;
  private parentHash: Digest;
  /** The sets that may sign the next certificate. An unconfirmed block never changes them. */
  private trustedSets: readonly (readonly ValidatorKey[])[];
  private previousCut: Cut | undefined;
  private certifiedTo: Height;
  /** Lanes are stored with the certificate that covers them. Local ones are read again then, to save memory. */
  private readonly fetchedLanes = new Map<number, Lanes>();

  constructor(executor: BlockExecutor, old: SalvagedChain, peers: HistoryPeers) {
    const { start, store } = executor;
    const base = store.height === 0 ? undefined : store.outcome(store.height);
    this.executor = executor;
    this.chain = start.chain;
    this.old = old;
    this.peers = peers;
    this.certifiedTo = store.height;
    this.parentHash = base?.blockHash ?? start.genesis.digest;
    this.trustedSets = base === undefined ? [start.genesis.validators] : setsAfter(base);
  }

  async run(): Promise<void> {
    const { store } = this.executor;
    const required = this.old.stateHeight;
    const to = Height.of(Math.max(required, this.old.scanned.blocks.highest));
    // A fetched block at the end needs a certificate, which may be that of a later height.
    while (store.height < to || this.suspects.length > 0) {
      const height = Height.of(store.height + 1);
      if (height > to + UNCERTIFIED_MAX) throw this.mismatch(to);
      if (await this.restore(height)) reportProgress("Executing blocks", height, Math.max(height, to));
      // A crash can leave the newest height incomplete. It is above the state, so the WAL still has it.
      else if (height > required && height === to && this.suspects.length === 0) return;
      else throw new NodeError("REPAIR_INCOMPLETE", { at: this.old.path, detail: `height ${height}` });
    }
  }

  /** Returns false if neither the directory nor any peer has the block. */
  private async restore(height: Height): Promise<boolean> {
    const { chain, old } = this;
    const local = unlessDamaged(() => old.blocks.block(height));
    const fetched = local === undefined ? await this.fetchBlock(height) : undefined;
    const found = local ?? fetched?.value;
    if (found === undefined) return false;
    const localBodies = unlessDamaged(() => [...old.blocks.bodies(height)]);
    const accept = (items: readonly Uint8Array[]) => (areBodiesOf(chain, found, items) ? items : undefined);
    const bodies =
      (localBodies && accept(localBodies)) ?? (await this.fetch("bodies", height, accept))?.value;
    if (fetched !== undefined && !this.suspects.some((it) => equalBytes(it, fetched.from)))
      this.suspects.push(fetched.from);
    if (bodies === undefined) return false;
    const lanes = old.hadLanes(height) ? await this.findLanes(found) : undefined;
    if (lanes !== undefined && lanes.cut.horizon !== found.horizon) throw this.mismatch(height);
    const { outcome } = this.executor.execute(local ?? withExpiryFlags(found, bodies), bodies);
    this.parentHash = found.blockHash;
    this.previousCut = lanes?.cut;
    await this.certify(found, outcome);
    if (this.suspects.length === 0) this.trustedSets = setsAfter(outcome);
    return true;
  }

  private fetchBlock(height: Height): Promise<Fetched<BlockRecord> | undefined> {
    return this.fetch("block", height, ([bytes]) => {
      const block = decodeItem(blockRecord, bytes);
      const isNext = block?.height === height && equalBytes(block.parentBlockHash, this.parentHash);
      return isNext && isConsistentBlock(this.chain, block) ? block : undefined;
    });
  }

  private async findLanes(block: BlockRecord): Promise<Lanes | undefined> {
    const { chain, previousCut } = this;
    const local = this.old.intactLanes(block.height);
    if (local !== undefined) return local;
    const fetched = await this.fetch("lanes", block.height, ([first, ...rest]) => {
      const found = decodeItem(cut, first);
      const batches = rest.flatMap((it) => decodeItem(laneBatch, it) ?? []);
      const lanes = found && { cut: found, batches: batches.sort((a, b) => a.seq - b.seq) };
      const isValid = lanes !== undefined && areLanesOf(chain, block, lanes, previousCut);
      return isValid && batches.every((it) => isSignedBatch(chain, it)) ? lanes : undefined;
    });
    if (fetched === undefined) this.counts.lostLanes++;
    else this.fetchedLanes.set(block.height, fetched.value);
    return fetched?.value;
  }

  /** Stores the height's certificate if it has one. That confirms every block up to this height. */
  private async certify(
    { height, epoch, digest, blockHash }: BlockRecord,
    { stateRoot }: OutcomeRecord,
  ): Promise<void> {
    const accept = (it: FinalityCertificate | undefined) =>
      it?.height === height && this.trustedSets.some((set) => isSignedBy(this.chain, it, set))
        ? it
        : undefined;
    const finality =
      accept(this.old.certificate(height)) ??
      (await this.fetch("certificate", height, ([bytes]) => accept(decodeItem(finalityCertificate, bytes))))
        ?.value;
    if (finality === undefined) return;
    const isSameBlock =
      finality.epoch === epoch &&
      equalBytes(finality.digest, digest) &&
      equalBytes(finality.blockHash, blockHash);
    if (!isSameBlock || !equalBytes(finality.stateRoot, stateRoot)) throw this.mismatch(height);
    const { store } = this.executor;
    store.storeFinality(finality);
    while (this.certifiedTo < height) {
      this.certifiedTo = Height.of(this.certifiedTo + 1);
      const lanes = this.fetchedLanes.get(this.certifiedTo) ?? this.old.intactLanes(this.certifiedTo);
      if (lanes === undefined) continue;
      const batches = lanes.batches.map((it) => encode(laneBatch, it));
      store.archive(laneHeaderOf({ ...lanes, finality }), batches);
    }
    this.fetchedLanes.clear();
    this.suspects = [];
  }

  private async fetch<T>(
    part: HistoryPart,
    height: Height,
    accept: (items: readonly Uint8Array[]) => T | undefined,
  ) {
    const fetched = await this.peers.fetch(part, height, accept);
    if (fetched !== undefined) this.counts.fetched[part]++;
    return fetched;
  }

  private mismatch(height: Height): NodeError {
    const detail = `the block at height ${height} does not match what the validators signed`;
    return new NodeError("STATE_DIVERGED", { at: this.old.path, detail });
  }
}

function setsAfter({ validators, nextValidators }: OutcomeRecord): readonly (readonly ValidatorKey[])[] {
  return nextValidators === undefined ? [validators] : [validators, nextValidators];
}

function decodeItem<T>(schema: Schema<T>, bytes: Uint8Array | undefined): T | undefined {
  const value = bytes && decode(schema, bytes);
  return isRejection(value) ? undefined : value;
}
