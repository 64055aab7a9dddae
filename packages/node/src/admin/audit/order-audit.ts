import {
  type Block,
  blockHash,
  cutDigest,
  defaultParams,
  MessageVerifier,
  OrderBook,
  type OrderPoint,
  type Params,
  TransactionTable,
  validatorsHash,
} from "@touchmark/consensus";
import { bytesToHex, type Digest, equalBytes, type Height, isRejection, Nanos } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { decodeTransaction, envelopeSchema, registry, toFacts } from "@touchmark/state";
import type { ChainGenesis } from "../../execution/chain-genesis.ts";
import type { ArchivedHeight, ChainReader } from "../../execution/chain-reader.ts";
import type { BlockRecord, OutcomeRecord } from "../../execution/tables.ts";
import { type LanePath, LanePaths } from "./lane-paths.ts";
import { LaneRoster } from "./lane-roster.ts";

type TransactionRecord = ReturnType<TransactionTable["use"]>;

/** What a node stored of a height. */
interface Stored {
  readonly archived: ArchivedHeight;
  readonly block: BlockRecord;
  readonly outcome: OutcomeRecord;
}

export interface AuditedHeight {
  /** How many transactions the lanes order there; none where this height, and all behind it, can't be computed. */
  readonly ordered: number | undefined;
  readonly mismatches: readonly string[];
}

const NOBODY = new Uint8Array(32);
const envelope = envelopeSchema(registry);

/**
 * N-45: computes the order of one height after another from the lanes, by the order's own code and from nothing but the
 * genesis, cuts, batches and contents; and compares it with what the node stored.
 */
export class OrderAudit {
  /** Transactions of lanes whose content no block holds. */
  readonly unheld = new Set<string>();
  private readonly start: ChainGenesis;
  private readonly reader: ChainReader;
  private readonly table = new TransactionTable();
  private readonly paths: LanePaths;
  private readonly roster: LaneRoster;
  private readonly book: OrderBook;
  private readonly verifier: MessageVerifier;
  private last: { readonly digest: Digest; readonly blockHash: Digest };
  private checked = 0;
  private mismatches: string[] = [];

  constructor(start: ChainGenesis, reader: ChainReader) {
    const { chain, genesis } = start;
    this.start = start;
    this.reader = reader;
    const params: Params = defaultParams(genesis.validators.length);
    this.paths = new LanePaths(start);
    this.roster = new LaneRoster(params, genesis.validators);
    const setting = { limits: params, table: this.table, hasher: chain.hasher };
    this.book = OrderBook.atGenesis(setting, genesis.time, genesis.validators);
    const committeeOf = () => this.roster.committee;
    this.verifier = new MessageVerifier(chain, committeeOf, nativeVerifier);
    this.last = { digest: genesis.digest, blockHash: genesis.digest };
  }

  audit(height: Height): AuditedHeight {
    this.mismatches = [];
    const ordered = this.compute(height);
    return { ordered, mismatches: this.mismatches };
  }

  private compute(height: Height): number | undefined {
    const stored = this.stored(height);
    if (stored === undefined) return undefined;
    const { cut } = stored.archived;
    const { epoch } = this.roster.committee;
    const digest = cutDigest(this.start.chain, epoch, cut);
    if (cut.height !== height || !equalBytes(cut.parent, this.last.digest))
      return this.stops("the cut doesn't follow the one before");
    const { paths, faults } = this.paths.follow(this.roster.lanesAt(height), stored.archived);
    this.checkSignatures(stored);
    for (const fault of faults) this.found(fault);
    if (faults.length > 0) return undefined;
    const point = this.extend(height, paths);
    if (isRejection(point)) return this.stops(`no order follows from the cut: ${point}`);
    if (point.horizon !== cut.horizon)
      return this.stops(`the cut's horizon is ${cut.horizon}, by the lanes ${point.horizon}`);
    this.compare(stored, point, digest);
    this.checkFinality(stored, digest);
    this.book.settle(point);
    this.paths.settle(paths);
    this.table.takeForgotten();
    this.roster.executed(stored.outcome);
    this.last = { digest, blockHash: stored.block.blockHash };
    return point.transactions.length;
  }

  private stored(height: Height): Stored | undefined {
    const [archived, block, outcome] = [
      this.reader.archived(height),
      this.reader.block(height),
      this.reader.outcome(height),
    ];
    if (archived === undefined) this.found("it isn't archived");
    else if (block === undefined || outcome === undefined) this.found("its block isn't there");
    else return { archived, block, outcome };
    return undefined;
  }

  private found(what: string): void {
    this.mismatches.push(what);
  }

  private stops(what: string): undefined {
    this.found(what);
  }

  private extend(height: Height, paths: readonly LanePath[]) {
    const used: TransactionRecord[] = [];
    const lanes = paths.map(({ batches, ...lane }) => {
      const sighted = batches.map(({ sightings }) => {
        const records = sightings.map(({ txid }) => this.table.use(txid));
        used.push(...records);
        return { records, timestamps: BigUint64Array.from(sightings, ({ timestamp }) => timestamp) };
      });
      return { ...lane, batches: sighted };
    });
    const { f } = this.roster.committee;
    const advance = { height, parentDigest: this.last.digest, f, lanes };
    const parent = this.book.settled;
    let extension = this.book.extend(parent, advance);
    while (!isRejection(extension) && "missing" in extension) {
      for (const record of extension.missing) this.hold(record);
      extension = this.book.extend(parent, advance);
    }
    // The book has its own uses of what it keeps.
    for (const record of used) this.table.release(record);
    return extension;
  }

  /** O-2: what no block holds was never due while it was valid, so it counts as one that was valid never. */
  private hold(record: TransactionRecord): void {
    const { txid } = record;
    const bytes = this.reader.content(txid);
    const transaction = bytes && decodeTransaction(envelope, nativeHasher, bytes);
    if (transaction !== undefined && !isRejection(transaction) && equalBytes(transaction.txid, txid)) {
      this.table.hold(record, toFacts(transaction), Nanos.least);
      return;
    }
    this.unheld.add(record.key);
    this.table.hold(record, { txid, sender: NOBODY, validUntil: Nanos.least, bytes: 0 }, Nanos.least);
  }

  private compare({ block }: Stored, point: OrderPoint, digest: Digest): void {
    const { transactions } = block;
    const { epoch } = this.roster.committee;
    const hash = blockHash(this.start.chain, epoch, digest, this.last.blockHash, point.transactions);
    const here = { ...block, ...hexOf(block) };
    const there = {
      ...hexOf({ digest, parentBlockHash: this.last.blockHash, blockHash: hash }),
      epoch,
      horizon: point.horizon,
      timersUntil: point.timersUntil,
    };
    for (const name of ["epoch", "digest", "horizon", "timersUntil", "parentBlockHash", "blockHash"] as const)
      if (here[name] !== there[name])
        this.found(`${name} is stored as ${here[name]}, by the lanes ${there[name]}`);
    if (transactions.length !== point.transactions.length)
      this.found(`${transactions.length} transactions are stored, by the lanes ${point.transactions.length}`);
    for (const [i, one] of transactions.entries()) this.compareOne(i, one, point.transactions[i]);
  }

  private compareOne(
    index: number,
    one: Block["transactions"][number],
    other: Block["transactions"][number] | undefined,
  ): void {
    if (other === undefined) return;
    const [txid, otherTxid] = [bytesToHex(one.txid), bytesToHex(other.txid)];
    if (txid !== otherTxid) {
      this.found(`transaction ${index} is stored as ${txid}, by the lanes ${otherTxid}`);
      return;
    }
    for (const name of ["time", "expired"] as const)
      if (one[name] !== other[name])
        this.found(`${name} of transaction ${txid} is stored as ${one[name]}, by the lanes ${other[name]}`);
  }

  private checkSignatures({ archived: { batches, finality } }: Stored): void {
    for (const { batch } of batches) {
      const isSigned = batch === undefined || !isRejection(this.verifier.verify({ kind: "batch", batch }));
      if (!isSigned) this.found(`batch ${batch.seq} of lane ${bytesToHex(batch.lane)} isn't signed by it`);
    }
    // One certificate stands for every height up to its own.
    if (finality === undefined || finality.height <= this.checked) return;
    this.checked = finality.height;
    const verdict =
      finality.epoch === this.roster.committee.epoch
        ? this.verifier.verify({ kind: "finality", finality })
        : undefined;
    if (verdict === undefined || isRejection(verdict))
      this.found(`the certificate isn't signed by its set: ${verdict ?? `epoch ${finality.epoch}`}`);
  }

  /** P-3: what the set signed is what was computed, the state that the node has, and the set behind it. */
  private checkFinality({ archived: { finality }, block, outcome }: Stored, digest: Digest): void {
    const { height } = block;
    if (finality === undefined || finality.height < height) this.found("no certificate vouches for it");
    if (finality?.height !== height) return;
    const { chain } = this.start;
    const nextValidatorsHash = validatorsHash(chain, finality.epoch, this.roster.nextSet(outcome));
    const here = { digest, blockHash: block.blockHash, stateRoot: outcome.stateRoot, nextValidatorsHash };
    for (const name of ["digest", "blockHash", "stateRoot", "nextValidatorsHash"] as const)
      if (!equalBytes(here[name], finality[name]))
        this.found(`${name} is ${bytesToHex(here[name])}, certified ${bytesToHex(finality[name])}`);
  }
}

function hexOf({
  digest,
  parentBlockHash,
  blockHash: hash,
}: Pick<Block, "digest" | "parentBlockHash" | "blockHash">) {
  return {
    digest: bytesToHex(digest),
    parentBlockHash: bytesToHex(parentBlockHash),
    blockHash: bytesToHex(hash),
  };
}
