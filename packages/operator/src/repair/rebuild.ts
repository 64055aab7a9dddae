import {
  type Chain,
  type Cut,
  cut,
  type FinalityCertificate,
  finalityCertificate,
  laneBatch,
  type PeerKey,
  type SetChange,
  type ValidatorKey,
} from "@touchmark/consensus";
import { type Digest, decode, encode, equalBytes, Height, isRejection, type Schema } from "@touchmark/core";
import { equalKeyLists } from "@touchmark/node/consensus/committees";
import type { BlockExecutor } from "@touchmark/node/execution/block-executor";
import type { HistoryPart } from "@touchmark/node/execution/history-protocol";
import { laneHeaderOf } from "@touchmark/node/execution/lane-history";
import {
  type BlockRecord,
  blockRecord,
  type OutcomeRecord,
  outcomeRecord,
} from "@touchmark/node/execution/tables";
import { NodeError } from "@touchmark/node/runtime/errors";
import { reportProgress } from "@touchmark/node/runtime/progress";
import { unlessDamaged } from "@touchmark/node/storage/damage-reports";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { LEDGER_VERSION, ledgerHead, receiptSchema, viewOf } from "@touchmark/state";
import { type BlockResults, HeaderChain, storedResults } from "../admin/block-checks.ts";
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
 * and otherwise from a peer. The blocks before an imported state are kept with their results instead.
 */
export class Rebuild {
  readonly counts: RebuildCounts = {
    fetched: { block: 0, bodies: 0, lanes: 0, certificate: 0, results: 0 },
    lostLanes: 0,
  };
  /** The peers that supplied blocks which no certificate has confirmed yet. They are to blame for a failure. */
  suspects: PeerKey[] = [];
  private readonly executor: BlockExecutor;
  private readonly chain: Chain;
  private readonly old: SalvagedChain;
  private readonly peers: HistoryPeers;
  /** Undefined for the first block of a pruned chain. */
  private parentHash: Digest | undefined;
  /** The sets that may sign the next certificate. An unconfirmed block never changes them. */
  private trustedSets: readonly (readonly ValidatorKey[])[] = [];
  private previousCut: Cut | undefined;
  private certifiedTo = Height.of(0);
  /** Lanes are stored with the certificate that covers them. Local ones are read again then, to save memory. */
  private readonly fetchedLanes = new Map<number, Lanes>();

  constructor(executor: BlockExecutor, old: SalvagedChain, peers: HistoryPeers) {
    this.executor = executor;
    this.chain = executor.start.chain;
    this.old = old;
    this.peers = peers;
  }

  /** N-1061: stores the blocks from `first` up to the imported state. `changes` are those of its snapshot. */
  async keepEarlier(first: Height, changes: readonly SetChange[]): Promise<void> {
    const { start, store } = this.executor;
    const headers = new HeaderChain(start.chain, viewOf(store.state.store));
    this.certifiedTo = Height.of(first - 1);
    for (let height = first; height <= store.height; height = Height.of(height + 1)) {
      const { validators } = changes.findLast((it) => it.finality.height < height) ?? start.genesis;
      this.trustedSets = [validators];
      if (!(await this.keep(height, headers, validators))) throw this.incomplete(height);
      reportProgress("Checking blocks", height, store.height);
    }
    if (headers.checkEnd() !== undefined) throw this.mismatch(store.height);
    this.suspects = [];
    // N-48: links outlive pruned blocks, and only those blocks could give them again.
    if (store.first > 1) for (const links of this.old.links()) store.state.store.write(links);
  }

  /** Executes the remaining blocks. Returns false if it stops before a block of the next ledger version. */
  async run(): Promise<boolean> {
    const { start, store } = this.executor;
    const base = store.height === 0 ? undefined : store.outcome(store.height);
    this.certifiedTo = store.height;
    this.parentHash = base?.blockHash ?? start.genesis.digest;
    this.trustedSets = base === undefined ? [start.genesis.validators] : setsAfter(base);

    const required = this.old.stateHeight;
    const to = this.old.lastHeight;
    // A fetched block at the end needs a certificate, which may be that of a later height.
    while (store.height < to || this.suspects.length > 0) {
      const height = Height.of(store.height + 1);
      if (height > to + UNCERTIFIED_MAX) throw this.mismatch(to);

      const isConfirmed = this.suspects.length === 0;
      const found = await this.find(height);
      // A crash can leave the newest height incomplete. It is above the state, so the WAL still has it.
      if (found === undefined && height > required && height === to && this.suspects.length === 0) break;
      if (found === undefined) throw this.incomplete(height);
      if (isConfirmed && this.executor.versionOf(found.block) > LEDGER_VERSION) {
        this.suspects = [];
        return false;
      }

      const { outcome } = this.executor.execute(found.block, found.bodies);
      if (await this.certify(found.block, outcome)) this.suspects = [];
      if (this.suspects.length === 0) this.trustedSets = setsAfter(outcome);
      reportProgress("Executing blocks", height, Math.max(height, to));
    }
    return true;
  }

  /**
   * Takes a block and its transaction bodies from the old directory, or from a peer if they are missing or
   * damaged there. Undefined if neither has them.
   */
  private async find(height: Height) {
    const { chain, old } = this;
    const local = unlessDamaged(() => old.blocks.block(height));
    const fetched = local === undefined ? await this.fetchBlock(height) : undefined;
    const found = local ?? fetched?.value;
    if (found === undefined) return undefined;

    const localBodies = unlessDamaged(() => [...old.blocks.bodies(height)]);
    const accept = (items: readonly Uint8Array[]) => (areBodiesOf(chain, found, items) ? items : undefined);
    const bodies =
      (localBodies && accept(localBodies)) ?? (await this.fetch("bodies", height, accept))?.value;
    this.suspect(fetched);
    if (bodies === undefined) return undefined;

    const lanes = old.hadLanes(height) ? await this.findLanes(found) : undefined;
    if (lanes !== undefined && lanes.cut.horizon !== found.horizon) throw this.mismatch(height);

    this.parentHash = found.blockHash;
    this.previousCut = lanes?.cut;
    return { block: local ?? withExpiryFlags(found, bodies), bodies };
  }

  /** Returns false if neither the directory nor any peer has the block and matching results. */
  private async keep(height: Height, headers: HeaderChain, validators: readonly ValidatorKey[]) {
    const { store } = this.executor;
    const found = await this.find(height);
    if (found === undefined) return false;

    const accept = (results: BlockResults | undefined) => {
      if (results?.outcome.height !== height || !equalKeyLists(results.outcome.validators, validators)) {
        return undefined;
      }
      const encoded = headers.encode(results);
      return headers.check(found.block, results, encoded) === undefined
        ? { ...results, ...encoded }
        : undefined;
    };
    const local = accept(unlessDamaged(() => storedResults(this.old.blocks, height)));
    const fetched = local
      ? undefined
      : await this.fetch("results", height, (it) => accept(decodeResults(it)));
    const applied = local ?? fetched?.value;
    if (applied === undefined) return false;

    this.suspect(fetched);
    headers.head = applied.head;

    // Consensus continues from the last outcome, so its fields come from the imported state.
    const { receipts, events } = applied.outcome;
    const outcome =
      height === store.height ? { ...store.outcome(height), receipts, events } : applied.outcome;
    store.keep({ ...found, applied, outcome });

    await this.certify(found.block, outcome);
    // This node's own header confirms every block and receipt up to it. A certificate would confirm no receipt.
    if (local !== undefined) this.suspects = [];
    return true;
  }

  private suspect(fetched: Fetched<unknown> | undefined): void {
    if (fetched !== undefined && !this.suspects.some((it) => equalBytes(it, fetched.from))) {
      this.suspects.push(fetched.from);
    }
  }

  private fetchBlock(height: Height): Promise<Fetched<BlockRecord> | undefined> {
    return this.fetch("block", height, ([bytes]) => {
      const block = decodeItem(blockRecord, bytes);
      const isNext =
        block?.height === height &&
        equalBytes(block.parentBlockHash, this.parentHash ?? block.parentBlockHash);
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

  /** Stores the height's certificate, which confirms every block up to it. Returns false if it has none. */
  private async certify(
    { height, epoch, digest, blockHash }: BlockRecord,
    { stateRoot }: OutcomeRecord,
  ): Promise<boolean> {
    const { store } = this.executor;
    const finality = await this.findCertificate(height);
    if (finality === undefined) return false;

    const isSameBlock =
      finality.epoch === epoch &&
      equalBytes(finality.digest, digest) &&
      equalBytes(finality.blockHash, blockHash);
    if (!isSameBlock || !equalBytes(finality.stateRoot, stateRoot)) throw this.mismatch(height);

    store.storeFinality(finality);
    this.archiveLanes(height, finality);
    return true;
  }

  /** Asks peers only if the directory has no certificate that a trusted set has signed. */
  private async findCertificate(height: Height): Promise<FinalityCertificate | undefined> {
    const { store } = this.executor;
    const accept = (certificate: FinalityCertificate | undefined) => {
      if (certificate?.height !== height) return undefined;
      return this.trustedSets.some((it) => isSignedBy(this.chain, certificate, it)) ? certificate : undefined;
    };

    const local = accept(this.old.certificate(height) ?? store.finality(height));
    if (local !== undefined) return local;

    const fetched = await this.fetch("certificate", height, ([bytes]) =>
      accept(decodeItem(finalityCertificate, bytes)),
    );
    return fetched?.value;
  }

  /** Archives the available lanes of the heights that the certificate has confirmed. */
  private archiveLanes(height: Height, finality: FinalityCertificate): void {
    const { store } = this.executor;
    while (this.certifiedTo < height) {
      this.certifiedTo = Height.of(this.certifiedTo + 1);
      const lanes = this.fetchedLanes.get(this.certifiedTo) ?? this.old.intactLanes(this.certifiedTo);
      if (lanes === undefined) continue;
      const batches = lanes.batches.map((it) => encode(laneBatch, it));
      store.archive(laneHeaderOf({ ...lanes, finality }), batches);
    }
    this.fetchedLanes.clear();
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

  private incomplete(height: Height): NodeError {
    return new NodeError("REPAIR_INCOMPLETE", { at: this.old.path, detail: `height ${height}` });
  }

  private mismatch(height: Height): NodeError {
    const detail = `the block at height ${height} does not match what the validators signed`;
    return new NodeError("STATE_DIVERGED", { at: this.old.path, detail });
  }
}

function setsAfter({ validators, nextValidators }: OutcomeRecord): readonly (readonly ValidatorKey[])[] {
  return nextValidators === undefined ? [validators] : [validators, nextValidators];
}

function decodeResults([first, second, ...rest]: readonly Uint8Array[]): BlockResults | undefined {
  const outcome = decodeItem(outcomeRecord, first);
  const head = decodeItem(ledgerHead.value, second);
  const schema = receiptSchema(nodeLedger);
  return outcome && head && { outcome, head, receipts: rest.flatMap((it) => decodeItem(schema, it) ?? []) };
}

function decodeItem<T>(schema: Schema<T>, bytes: Uint8Array | undefined): T | undefined {
  const value = bytes && decode(schema, bytes);
  return isRejection(value) ? undefined : value;
}
