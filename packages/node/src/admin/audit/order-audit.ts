/** Runs the order audit (`touchmark-node audit order`) over a range of heights. */
import { existsSync } from "node:fs";
import {
  type Block,
  blockHash,
  cutDigest,
  defaultParams,
  MessageVerifier,
  OrderEngine,
  type OrderPoint,
  type Params,
  TransactionTable,
  validatorsHash,
} from "@touchmark/consensus";
import { bytesToHex, type Digest, equalBytes, Height, isRejection, Nanos } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import {
  chainSpace,
  decodeTransaction,
  envelopeSchema,
  registry,
  SINGLETON_KEY,
  toMetadata,
} from "@touchmark/state";
import { homePaths, readGenesis } from "../../config/home.ts";
import { type ChainGenesis, readChainGenesis } from "../../execution/chain-genesis.ts";
import { type ArchivedHeight, ChainReader } from "../../execution/chain-reader.ts";
import type { BlockRecord, OutcomeRecord } from "../../execution/tables.ts";
import { NodeError } from "../../runtime/errors.ts";
import { type LanePath, LanePaths, LaneRoster } from "./lanes.ts";

export interface AuditOptions {
  /** The directory of the chain database. */
  readonly path: string;
  readonly genesis: Uint8Array;
  /** Mismatches below this height are reported only if they stop the audit. */
  readonly from: Height;
  /** Defaults to the latest archived height. */
  readonly to: Height | undefined;
}

export interface AuditListener {
  mismatch(height: Height, detail: string): void;
  progress(height: Height, to: Height): void;
}

export interface AuditSummary {
  readonly from: Height;
  /** The height of the certificate that covers the last requested height. */
  readonly to: Height;
  /**
   * The last height whose order was recomputed. Less than `to` if the stored data does not define an order.
   */
  readonly computed: Height;
  readonly transactions: number;
  readonly mismatches: number;
  /** Transactions that appear in a lane but whose body is in no block. */
  readonly missingBodies: number;
}

const PROGRESS_EVERY = 1_000;

/** N-45: Audits the home directory of a stopped node. */
export async function auditHome(
  home: string,
  range: Pick<AuditOptions, "from" | "to">,
  listener: AuditListener,
): Promise<AuditSummary> {
  const paths = homePaths(home);
  if (!existsSync(paths.config)) throw new NodeError("HOME_MISSING", { at: home });
  if (!existsSync(paths.chain)) throw new NodeError("STORE_EMPTY", { at: paths.chain });
  return await auditOrder(
    { path: paths.chain, genesis: readGenesis(paths.genesis).bytes, ...range },
    listener,
  );
}

export function formatAuditSummary(summary: AuditSummary): string {
  const { from, to, computed, transactions, mismatches, missingBodies } = summary;
  const parts = [`heights ${from} to ${to}`, `${transactions} transactions`, `${mismatches} mismatches`];
  if (missingBodies > 0) parts.push(`${missingBodies} lane transactions are in no block`);
  if (computed < to) parts.push(`the order cannot be computed after height ${computed}`);
  return `audit: ${parts.join(", ")}`;
}

export async function auditOrder(options: AuditOptions, listener: AuditListener): Promise<AuditSummary> {
  const reader = await ChainReader.open(options.path);
  try {
    return await auditRange(reader, options, listener);
  } finally {
    await reader.close();
  }
}

async function auditRange(
  reader: ChainReader,
  options: AuditOptions,
  listener: AuditListener,
): Promise<AuditSummary> {
  const { path, genesis, from } = options;
  const start = readChainGenesis(genesis);
  const origin = reader.withSnapshot(({ view }) => view.get(chainSpace, SINGLETON_KEY));
  if (origin === undefined || !equalBytes(origin.genesis, start.genesis.digest))
    throw new NodeError("GENESIS_MISMATCH", { at: path });
  const latest = await reader.latestArchived();
  if (latest === undefined || reader.archived(Height.of(1)) === undefined)
    throw new NodeError("CHAIN_NOT_ARCHIVED", { at: path });
  const last = options.to ?? latest;
  if (last > latest || from > last)
    throw new NodeError("CHAIN_NOT_ARCHIVED", { at: path, detail: `heights 1 to ${latest} are archived` });
  // A certificate can cover several heights, but only through the cut that it signs, so audit up to that cut.
  const certified = reader.archived(last)?.finality?.height ?? last;
  const to = Height.of(Math.min(Math.max(certified, last), latest));
  const audit = new OrderAudit(start, reader);
  let mismatches = 0;
  let transactions = 0;
  let computed = Height.of(0);
  for (let height = Height.of(1); height <= to; height = Height.of(height + 1)) {
    const { ordered, mismatches: found } = audit.audit(height);
    if (height >= from || ordered === undefined) {
      for (const detail of found) listener.mismatch(height, detail);
      mismatches += found.length;
    }
    if (ordered === undefined) break;
    if (height >= from) transactions += ordered;
    computed = height;
    if (height % PROGRESS_EVERY === 0) listener.progress(height, to);
  }
  return { from, to, computed, transactions, mismatches, missingBodies: audit.missingBodies.size };
}

type TransactionRecord = ReturnType<TransactionTable["use"]>;

interface StoredHeight {
  readonly archived: ArchivedHeight;
  readonly block: BlockRecord;
  readonly outcome: OutcomeRecord;
}

interface AuditedHeight {
  /** The number of transactions ordered at this height. Undefined if the audit cannot continue. */
  readonly ordered: number | undefined;
  readonly mismatches: readonly string[];
}

const ZERO_KEY = new Uint8Array(32);
const envelope = envelopeSchema(registry);

/**
 * N-45: Recomputes the transaction order height by height and compares it with the stored blocks. It runs the
 * same ordering code as consensus, and its only inputs are the genesis, cuts, batches and transaction bodies.
 */
class OrderAudit {
  /** Transactions that appear in a lane but whose body is in no block. */
  readonly missingBodies = new Set<string>();
  private readonly start: ChainGenesis;
  private readonly reader: ChainReader;
  private readonly table = new TransactionTable();
  private readonly paths: LanePaths;
  private readonly roster: LaneRoster;
  private readonly book: OrderEngine;
  private readonly verifier: MessageVerifier;
  private last: { readonly digest: Digest; readonly blockHash: Digest };
  private verifiedCertificateHeight = 0;
  private mismatches: string[] = [];

  constructor(start: ChainGenesis, reader: ChainReader) {
    const { chain, genesis } = start;
    this.start = start;
    this.reader = reader;
    const params: Params = defaultParams(genesis.validators.length);
    this.paths = new LanePaths(start);
    this.roster = new LaneRoster(params, genesis.validators);
    const setting = { limits: params, table: this.table, hasher: chain.hasher };
    this.book = OrderEngine.atGenesis(setting, genesis.time, genesis.validators);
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
    const stored = this.load(height);
    if (stored === undefined) return undefined;
    const { cut } = stored.archived;
    const { epoch } = this.roster.committee;
    const digest = cutDigest(this.start.chain, epoch, cut);
    if (cut.height !== height || !equalBytes(cut.parent, this.last.digest))
      return this.abort("the cut does not extend the previous cut");
    const { paths, errors } = this.paths.follow(this.roster.lanesAt(height), stored.archived);
    this.checkSignatures(stored);
    for (const error of errors) this.report(error);
    if (errors.length > 0) return undefined;
    const point = this.extend(height, paths);
    if (isRejection(point)) return this.abort(`the cut does not define an order: ${point}`);
    if (point.horizon !== cut.horizon)
      return this.abort(`the cut's horizon is ${cut.horizon}, but the lanes give ${point.horizon}`);
    this.compare(stored, point, digest);
    this.checkFinality(stored, digest);
    this.book.settle(point);
    this.paths.settle(paths);
    this.table.takeForgotten();
    this.roster.executed(stored.outcome);
    this.last = { digest, blockHash: stored.block.blockHash };
    return point.transactions.length;
  }

  private load(height: Height): StoredHeight | undefined {
    const [archived, block, outcome] = [
      this.reader.archived(height),
      this.reader.block(height),
      this.reader.outcome(height),
    ];
    if (archived === undefined) this.report("the height is not archived");
    else if (block === undefined || outcome === undefined) this.report("the block is missing");
    else return { archived, block, outcome };
    return undefined;
  }

  private report(detail: string): void {
    this.mismatches.push(detail);
  }

  private abort(detail: string): undefined {
    this.report(detail);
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
      for (const record of extension.missing) this.loadBody(record);
      extension = this.book.extend(parent, advance);
    }
    // The order book holds its own references to the records that it keeps.
    for (const record of used) this.table.release(record);
    return extension;
  }

  /** O-2: A transaction that is in no block was never due while valid, so treat it as already expired. */
  private loadBody(record: TransactionRecord): void {
    const { txid } = record;
    const bytes = this.reader.body(txid);
    const transaction = bytes && decodeTransaction(envelope, nativeHasher, bytes);
    if (transaction !== undefined && !isRejection(transaction) && equalBytes(transaction.txid, txid)) {
      this.table.hold(record, toMetadata(transaction), Nanos.min);
      return;
    }
    this.missingBodies.add(record.key);
    this.table.hold(record, { txid, sender: ZERO_KEY, validUntil: Nanos.min, bytes: 0 }, Nanos.min);
  }

  private compare({ block }: StoredHeight, point: OrderPoint, digest: Digest): void {
    const { transactions } = block;
    const { epoch } = this.roster.committee;
    const hash = blockHash(this.start.chain, epoch, digest, this.last.blockHash, point.transactions);
    const actual = { ...block, ...hexOf(block) };
    const expected = {
      ...hexOf({ digest, parentBlockHash: this.last.blockHash, blockHash: hash }),
      epoch,
      horizon: point.horizon,
      timersUntil: point.timersUntil,
    };
    for (const name of ["epoch", "digest", "horizon", "timersUntil", "parentBlockHash", "blockHash"] as const)
      if (actual[name] !== expected[name])
        this.report(`${name} is stored as ${actual[name]}, but the lanes give ${expected[name]}`);
    if (transactions.length !== point.transactions.length)
      this.report(
        `${transactions.length} transactions are stored, but the lanes give ${point.transactions.length}`,
      );
    for (const [i, stored] of transactions.entries())
      this.compareTransaction(i, stored, point.transactions[i]);
  }

  private compareTransaction(
    index: number,
    stored: Block["transactions"][number],
    computed: Block["transactions"][number] | undefined,
  ): void {
    if (computed === undefined) return;
    const [txid, computedTxid] = [bytesToHex(stored.txid), bytesToHex(computed.txid)];
    if (txid !== computedTxid) {
      this.report(`transaction ${index} is stored as ${txid}, but the lanes give ${computedTxid}`);
      return;
    }
    for (const name of ["time", "expired"] as const)
      if (stored[name] !== computed[name])
        this.report(
          `${name} of transaction ${txid} is stored as ${stored[name]}, but the lanes give ${computed[name]}`,
        );
  }

  private checkSignatures({ archived: { batches, finality } }: StoredHeight): void {
    for (const { batch } of batches) {
      const isSigned = batch === undefined || !isRejection(this.verifier.verify({ kind: "batch", batch }));
      if (!isSigned)
        this.report(`batch ${batch.seq} of lane ${bytesToHex(batch.lane)} has an invalid signature`);
    }
    // One certificate covers every height up to its own, so verify it once.
    if (finality === undefined || finality.height <= this.verifiedCertificateHeight) return;
    this.verifiedCertificateHeight = finality.height;
    const result =
      finality.epoch === this.roster.committee.epoch
        ? this.verifier.verify({ kind: "finality", finality })
        : undefined;
    if (result === undefined || isRejection(result))
      this.report(
        `the certificate is not signed by the validator set: ${result ?? `epoch ${finality.epoch}`}`,
      );
  }

  /**
   * P-3: The certificate must sign the recomputed block, the stored state root and the next validator set.
   */
  private checkFinality({ archived: { finality }, block, outcome }: StoredHeight, digest: Digest): void {
    const { height } = block;
    if (finality === undefined || finality.height < height) this.report("no certificate covers this height");
    if (finality?.height !== height) return;
    const { chain } = this.start;
    const nextValidatorsHash = validatorsHash(chain, finality.epoch, this.roster.nextSet(outcome));
    const actual = { digest, blockHash: block.blockHash, stateRoot: outcome.stateRoot, nextValidatorsHash };
    for (const name of ["digest", "blockHash", "stateRoot", "nextValidatorsHash"] as const)
      if (!equalBytes(actual[name], finality[name]))
        this.report(
          `${name} is ${bytesToHex(actual[name])}, but the certificate signs ${bytesToHex(finality[name])}`,
        );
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
