/** `touchmark-node audit order`: recomputes the transaction order from an archive node's lane batches. */

import { existsSync } from "node:fs";
import {
  type BaseParams,
  batchDigest,
  blockHash,
  Committee,
  type Cut,
  cutDigest,
  DEFAULT_SETTINGS,
  defaultParams,
  type EpochSettings,
  epochParams,
  isSameSettings,
  type LaneAdvance,
  type LaneBatch,
  MessageVerifier,
  namesNextSet,
  OrderEngine,
  type OrderPoint,
  type Params,
  RULES,
  type Rules,
  rulesAt,
  TransactionTable,
  type ValidatorKey,
} from "@touchmark/consensus";
import {
  bytesToHex,
  bytesToKey,
  type Digest,
  Epoch,
  equalBytes,
  Height,
  isRejection,
  Nanos,
  Seq,
  ZERO_DIGEST,
} from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { type ConfigSources, readConfig } from "@touchmark/node/config/config";
import { homePaths } from "@touchmark/node/config/home";
import { equalKeyLists } from "@touchmark/node/consensus/committees";
import { loadFork } from "@touchmark/node/consensus/protocol-file";
import type { ChainGenesis } from "@touchmark/node/execution/chain-genesis";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import type { ArchivedHeight } from "@touchmark/node/execution/lane-history";
import type { BlockRecord, OutcomeRecord } from "@touchmark/node/execution/tables";
import { NodeError } from "@touchmark/node/runtime/errors";
import { reportProgress } from "@touchmark/node/runtime/progress";
import {
  chainSpace,
  decodeTransaction,
  envelopeSchema,
  registry,
  SINGLETON_KEY,
  toMetadata,
} from "@touchmark/state";
import { readHomeGenesis, readStoppedChain } from "./databases.ts";

export interface AuditOptions {
  /** The directory of the chain database. */
  readonly path: string;
  readonly start: ChainGenesis;
  /** The rules of the fork that the chain runs, if any. */
  readonly rules?: Rules | undefined;
  /** Mismatches below this height are reported only if they stop the audit. */
  readonly from: Height;
  /** Defaults to the latest archived height. */
  readonly to: Height | undefined;
}

type MismatchListener = (height: Height, detail: string) => void;

export interface AuditSummary {
  readonly from: Height;
  /** The last height to audit: that of the certificate that covers the requested height. */
  readonly to: Height;
  /** The last height whose order was recomputed. Less than `to` if inconsistent data stopped the audit. */
  readonly computed: Height;
  readonly transactions: number;
  readonly mismatches: number;
  /** Transactions that appear in a lane but whose body is in no block. */
  readonly missingBodies: number;
}

/** N-45: Audits the home directory of a stopped node. */
export async function auditHome(
  home: string,
  env: ConfigSources["env"],
  range: Pick<AuditOptions, "from" | "to">,
  onMismatch: MismatchListener,
): Promise<AuditSummary> {
  const paths = homePaths(home);
  if (!existsSync(paths.config)) throw new NodeError("HOME_MISSING", { at: home });
  const config = readConfig({ path: paths.config, flags: {}, env });
  const { rules } = await loadFork(config["consensus.protocol"]);
  return await auditOrder({ rules, path: paths.chain, start: readHomeGenesis(paths), ...range }, onMismatch);
}

export function formatAuditSummary(summary: AuditSummary): string {
  const { from, to, computed, transactions, mismatches, missingBodies } = summary;
  const parts = [`heights ${from} to ${to}`, `${transactions} transactions`, `${mismatches} mismatches`];
  if (missingBodies > 0) parts.push(`${missingBodies} lane transactions are in no block`);
  if (computed < to) parts.push(`the order cannot be computed after height ${computed}`);
  return `audit: ${parts.join(", ")}`;
}

export async function auditOrder(options: AuditOptions, onMismatch: MismatchListener): Promise<AuditSummary> {
  await using reader = await readStoppedChain(options.path);
  return await auditRange(reader, options, onMismatch);
}

async function auditRange(
  reader: ChainReader,
  options: AuditOptions,
  onMismatch: MismatchListener,
): Promise<AuditSummary> {
  const { path, start, from } = options;
  const origin = reader.withSnapshot(({ view }) => view.get(chainSpace, SINGLETON_KEY));
  if (origin === undefined || !equalBytes(origin.genesis, start.genesis.digest)) {
    throw new NodeError("GENESIS_MISMATCH", { at: path });
  }

  const to = await lastHeightToAudit(reader, options);

  const audit = new OrderAudit(start, reader, options.rules ?? RULES);
  let mismatches = 0;
  let transactions = 0;
  let computed = Height.of(0);

  for (let height = Height.of(1); height <= to; height = Height.of(height + 1)) {
    const { ordered, mismatches: found } = audit.audit(height);
    if (height >= from || ordered === undefined) {
      for (const detail of found) onMismatch(height, detail);
      mismatches += found.length;
    }
    if (ordered === undefined) break;
    if (height >= from) transactions += ordered;
    computed = height;
    reportProgress("Ordering blocks", height, to);
  }

  return { from, to, computed, transactions, mismatches, missingBodies: audit.missingBodies };
}

/** Throws unless the requested heights are archived. */
async function lastHeightToAudit(reader: ChainReader, options: AuditOptions): Promise<Height> {
  const { path, from } = options;
  const latest = await reader.latestArchived();
  if (latest === undefined || reader.archived(Height.of(1)) === undefined) {
    throw new NodeError("CHAIN_NOT_ARCHIVED", { at: path });
  }

  const last = options.to ?? latest;
  if (last > latest || from > last) {
    throw new NodeError("CHAIN_NOT_ARCHIVED", { at: path, detail: `heights 1 to ${latest} are archived` });
  }

  // A certificate signs only the last of the heights that it covers, so extend the audit to that height.
  const certified = reader.archived(last)?.finality?.height ?? last;
  return Height.of(Math.min(Math.max(certified, last), latest));
}

type TransactionRecord = ReturnType<TransactionTable["use"]>;

const COMPARED_FIELDS = [
  "epoch",
  "digest",
  "horizon",
  "timersUntil",
  "parentBlockHash",
  "blockHash",
] as const;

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
  missingBodies = 0;
  private readonly start: ChainGenesis;
  private readonly reader: ChainReader;
  private readonly table = new TransactionTable();
  private readonly paths: LanePaths;
  private readonly roster: LaneRoster;
  private readonly engine: OrderEngine;
  private readonly verifier: MessageVerifier;
  private last: { readonly digest: Digest; readonly blockHash: Digest };
  private verifiedCertificateHeight = 0;
  private mismatches: string[] = [];

  constructor(start: ChainGenesis, reader: ChainReader, rules: Rules) {
    const { chain, genesis } = start;
    this.start = start;
    this.reader = reader;

    const params: Params = defaultParams(genesis.validators.length);
    this.paths = new LanePaths(start);
    this.roster = new LaneRoster(rules, params, genesis.validators, genesis.settings);

    const setting = {
      limits: this.roster.params,
      rules: this.roster.rules.order,
      table: this.table,
      hasher: chain.hasher,
    };
    this.engine = OrderEngine.atGenesis(setting, genesis.time, genesis.validators);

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
    if (cut.height !== height || !equalBytes(cut.parent, this.last.digest)) {
      return this.report("the cut does not extend the previous cut");
    }

    const { paths, errors } = this.paths.follow(this.roster.lanesAt(height), stored.archived);
    this.checkSignatures(stored);
    for (const error of errors) this.report(error);
    if (errors.length > 0) return undefined;

    const point = this.extend(cut, paths);
    if (isRejection(point)) return this.report(`the cut does not define an order: ${point}`);
    if (point.horizon !== cut.horizon) {
      return this.report(`the cut's horizon is ${cut.horizon}, but the lanes give ${point.horizon}`);
    }

    if (cut.recovery !== undefined) this.roster.endEpochAt(height);
    this.compare(stored, point, digest);
    this.checkFinality(stored, digest);

    this.engine.settle(point);
    this.paths.advance(paths);
    this.table.takeForgotten();
    this.roster.executed(stored.outcome);
    if (this.roster.committee.epoch !== epoch) {
      this.engine.startEpoch(this.roster.params, this.roster.rules.order);
    }
    this.last = { digest, blockHash: stored.block.blockHash };
    return point.transactions.length;
  }

  private load(height: Height): StoredHeight | undefined {
    const archived = this.reader.archived(height);
    const block = this.reader.block(height);
    const outcome = this.reader.outcome(height);
    if (archived === undefined) this.report("the height is not archived");
    else if (block === undefined || outcome === undefined) this.report("the block is missing");
    // The copy reads the batches once.
    else return { archived: { ...archived }, block, outcome };
    return undefined;
  }

  private report(detail: string): undefined {
    this.mismatches.push(detail);
  }

  private extend({ height, horizon, recovery }: Cut, paths: readonly LanePath[]) {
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
    const advance = {
      height,
      parentDigest: this.last.digest,
      f,
      lanes,
      recoveryHorizon: recovery && horizon,
    };

    const parent = this.engine.settled;
    let extension = this.engine.extend(parent, advance);
    while (!isRejection(extension) && "missing" in extension) {
      for (const record of extension.missing) this.loadBody(record);
      extension = this.engine.extend(parent, advance);
    }

    // The engine holds its own references to the records that it keeps.
    for (const record of used) this.table.release(record);
    return extension;
  }

  /** O-2: Loads a transaction from its block. One that is in no block is treated as expired. */
  private loadBody(record: TransactionRecord): void {
    const { txid } = record;
    const bytes = this.reader.body(txid);
    const transaction = bytes && decodeTransaction(envelope, nativeHasher, bytes);
    if (transaction !== undefined && !isRejection(transaction) && equalBytes(transaction.txid, txid)) {
      this.table.hold(record, toMetadata(transaction), Nanos.min);
      return;
    }
    this.missingBodies++;
    this.table.hold(record, { txid, sender: ZERO_KEY, validUntil: Nanos.min, bytes: 0 }, Nanos.min);
  }

  private compare({ block }: StoredHeight, point: OrderPoint, digest: Digest): void {
    const { epoch } = this.roster.committee;
    const hash = blockHash(this.start.chain, epoch, digest, this.last.blockHash, point.transactions);
    const { horizon, timersUntil } = point;
    const expected = {
      epoch,
      digest,
      horizon,
      timersUntil,
      parentBlockHash: this.last.blockHash,
      blockHash: hash,
    };

    for (const name of COMPARED_FIELDS) {
      this.compareField(name, block[name], expected[name]);
    }
    this.compareTransactions(block, point);
  }

  private compareTransactions({ transactions }: BlockRecord, point: OrderPoint): void {
    if (transactions.length !== point.transactions.length) {
      this.report(
        `${transactions.length} transactions are stored, but the lanes give ${point.transactions.length}`,
      );
    }

    for (const [i, stored] of transactions.entries()) {
      const computed = point.transactions[i];
      if (computed === undefined || !this.compareField(`transaction ${i}`, stored.txid, computed.txid)) {
        continue;
      }
      for (const name of ["time", "expired"] as const) {
        this.compareField(`${name} of transaction ${bytesToHex(stored.txid)}`, stored[name], computed[name]);
      }
    }
  }

  /** Returns whether the values match, and reports a mismatch if they do not. */
  private compareField(name: string, ...values: [stored: unknown, computed: unknown]): boolean {
    const [stored, computed] = values.map((it) => (it instanceof Uint8Array ? bytesToHex(it) : it));
    if (stored !== computed) this.report(`${name} is stored as ${stored}, but the lanes give ${computed}`);
    return stored === computed;
  }

  private checkSignatures({ archived: { batches, finality } }: StoredHeight): void {
    for (const batch of batches) {
      const isSigned = !isRejection(this.verifier.verify({ kind: "batch", batch }));
      if (!isSigned) {
        this.report(`batch ${batch.seq} of lane ${bytesToHex(batch.lane)} has an invalid signature`);
      }
    }
    // Several blocks can share a certificate, because it also covers all lower heights. Verify it only once.
    if (finality === undefined || finality.height <= this.verifiedCertificateHeight) return;
    this.verifiedCertificateHeight = finality.height;
    const result =
      finality.epoch === this.roster.committee.epoch
        ? this.verifier.verify({ kind: "finality", finality })
        : undefined;
    if (result === undefined || isRejection(result)) {
      this.report(
        `the certificate is not signed by the validator set: ${result ?? `epoch ${finality.epoch}`}`,
      );
    }
  }

  /** P-3: The certificate must sign the recomputed block, stored state root and next validator set. */
  private checkFinality({ archived: { finality }, block, outcome }: StoredHeight, digest: Digest): void {
    const { height } = block;
    if (finality === undefined || finality.height < height) this.report("no certificate covers this height");
    if (finality?.height !== height) return;

    const { chain } = this.start;
    const next = this.roster.nextSet(outcome);
    const namesSet =
      next === undefined ? finality.nextValidatorsHash === undefined : namesNextSet(chain, finality, next);
    if (!namesSet) {
      this.report("the certificate does not name the next validator set, or not at the epoch's end");
    }

    const actual = { digest, blockHash: block.blockHash, stateRoot: outcome.stateRoot };
    for (const name of ["digest", "blockHash", "stateRoot"] as const) {
      if (!equalBytes(actual[name], finality[name])) {
        this.report(
          `${name} is ${bytesToHex(actual[name])}, but the certificate signs ${bytesToHex(finality[name])}`,
        );
      }
    }
  }
}

// Lane reconstruction: which lanes exist at each height, and which batches each cut adds.

/** A lane's last audited batch (`tip`), and the time that this batch reports up to (`head`). */
type LanePosition = Pick<LaneAdvance, "tip" | "head">;

/** The batches that one cut adds to a lane. */
interface LanePath extends RosterLane, LanePosition {
  readonly batches: readonly LaneBatch[];
}

interface FollowResult {
  readonly paths: readonly LanePath[];
  /** Inconsistencies in the archive. If there are any, the order of this height cannot be computed. */
  readonly errors: readonly string[];
}

/** S-1, C-1: Follows every lane from genesis, batch by batch, to the last batch (tip) that each cut names. */
class LanePaths {
  private readonly chain: ChainGenesis["chain"];
  private readonly genesisPosition: LanePosition;
  private readonly positions = new Map<string, LanePosition>();

  constructor({ chain, genesis }: Pick<ChainGenesis, "chain" | "genesis">) {
    this.chain = chain;
    this.genesisPosition = { tip: { seq: Seq.min, digest: ZERO_DIGEST }, head: genesis.time };
  }

  /** Returns the batches that a height adds to each lane, or a description of each inconsistency. */
  follow(lanes: readonly RosterLane[], { cut, batches }: ArchivedHeight): FollowResult {
    const errors: string[] = [];
    const byLane = new Map<string, LaneBatch[]>(lanes.map(({ key }) => [bytesToKey(key), []]));
    for (const batch of batches) {
      const lane = byLane.get(bytesToKey(batch.lane));
      if (lane === undefined) {
        errors.push(`batch ${bytesToHex(batchDigest(this.chain, batch))} belongs to no lane of this height`);
      } else {
        lane.push(batch);
      }
    }
    if (cut.tips.length !== lanes.length) {
      errors.push(`the cut has ${cut.tips.length} tips, expected ${lanes.length}`);
    }
    if (errors.length > 0) return { paths: [], errors };
    const paths = lanes.map((lane, i) =>
      this.pathOf(lane, cut.tips[i], byLane.get(bytesToKey(lane.key)) ?? []),
    );
    return {
      paths: paths.filter((it) => typeof it !== "string"),
      errors: paths.filter((it) => typeof it === "string"),
    };
  }

  private pathOf(
    lane: RosterLane,
    tip: Cut["tips"][number] | undefined,
    batches: readonly LaneBatch[],
  ): LanePath | string {
    let { tip: at, head } = this.positions.get(bytesToKey(lane.key)) ?? this.genesisPosition;
    for (const batch of batches) {
      if (
        batch.seq !== at.seq + 1 ||
        !equalBytes(batch.prev, at.digest) ||
        !hasValidTimestamps(batch, head)
      ) {
        return `batch ${batch.seq} of lane ${bytesToHex(lane.key)} does not extend batch ${at.seq}`;
      }
      at = { seq: batch.seq, digest: batchDigest(this.chain, batch) };
      head = batch.head;
    }
    if (tip === undefined || tip.seq !== at.seq || !equalBytes(tip.digest, at.digest)) {
      return `the batches of lane ${bytesToHex(lane.key)} do not end at the cut's tip`;
    }
    return { ...lane, tip, head, batches };
  }

  /** Moves each lane to the end of its path. Called once the height has been audited. */
  advance(paths: readonly LanePath[]): void {
    for (const { key, tip, head } of paths) this.positions.set(bytesToKey(key), { tip, head });
  }
}

/** S-1: Timestamps must increase strictly, from after the previous batch's head up to this batch's head. */
function hasValidTimestamps({ sightings, head }: LaneBatch, previousHead: Nanos): boolean {
  let last: bigint = previousHead;
  for (const { timestamp } of sightings) {
    if (timestamp <= last) return false;
    last = timestamp;
  }
  return last <= head && head > previousHead;
}

/** E-1: Future validators, which run a lane from height `from` on but do not vote yet. */
interface Joiners {
  readonly from: number;
  readonly keys: readonly ValidatorKey[];
}

/** A lane that exists at a given height. Lanes are listed in the same order as in the cut. */
export interface RosterLane {
  readonly key: ValidatorKey;
  /** E-1: False for the lanes of joining and suspended validators, which do not affect the order. */
  readonly counts: boolean;
}

/** E-1: Derives the validator set and the lanes of each height from the outcomes of earlier heights. */
export class LaneRoster {
  private readonly base: BaseParams;
  private settings: EpochSettings;
  /** E-11: the parameters of the current epoch. */
  params: Params;
  committee: Committee;
  private epochEnd: number;
  private joiners: readonly Joiners[] = [];
  /** Every validator that has ever had a lane. */
  private readonly admitted = new Set<string>();
  private readonly suspendedLanes = new Set<string>();
  private readonly baseRules: Rules;

  constructor(
    rules: Rules,
    params: Params,
    validators: readonly ValidatorKey[],
    settings = DEFAULT_SETTINGS,
  ) {
    this.baseRules = rules;
    this.base = { params, genesis: { validators } };
    this.settings = settings;
    this.params = epochParams(this.base, rules, settings, validators.length);
    this.committee = new Committee(Epoch.of(0), validators);
    this.epochEnd = this.params.epochHeights;
    this.admit(validators);
  }

  get rules(): Rules {
    return rulesAt(this.baseRules, this.settings.version);
  }

  lanesAt(height: number): readonly RosterLane[] {
    const joiners = this.joiners.findLast((it) => it.from <= height)?.keys ?? [];
    const members = this.committee.keys.map((key) => ({
      key,
      counts: !this.suspendedLanes.has(bytesToKey(key)),
    }));
    return [...members, ...joiners.map((key) => ({ key, counts: false }))];
  }

  /** The next epoch's validators, if this height ends its epoch. */
  nextSet({ height, nextValidators }: OutcomeRecord): readonly ValidatorKey[] | undefined {
    return height === this.epochEnd ? (nextValidators ?? this.committee.keys) : undefined;
  }

  /** K-2: a recovery block ends its epoch. */
  endEpochAt(height: Height): void {
    this.epochEnd = height;
  }

  /** Applies the outcome of the next height. */
  executed(outcome: OutcomeRecord): void {
    const { height, nextValidators, suspends, joiners } = outcome;
    // A pending change ends the epoch `window` heights later, unless it ends sooner anyway.
    const isDue =
      suspends || nextValidators !== undefined || !isSameSettings(outcome.nextSettings, this.settings);
    if (isDue) this.epochEnd = Math.min(this.epochEnd, height + this.params.window);
    this.admit(joiners);
    this.join(height, joiners);
    if (height === this.epochEnd) this.startNextEpoch(outcome);
  }

  private admit(keys: readonly ValidatorKey[]): void {
    for (const key of keys) this.admitted.add(bytesToKey(key));
  }

  private join(height: number, keys: readonly ValidatorKey[]): void {
    const nonMembers = this.nonMembers(keys);
    const last = this.joiners.at(-1)?.keys ?? [];
    if (equalKeyLists(last, nonMembers)) return;
    this.joiners = [...this.joiners, { from: height + this.params.window, keys: nonMembers }];
  }

  private nonMembers(keys: readonly ValidatorKey[]): readonly ValidatorKey[] {
    return keys.filter((key) => this.committee.indexOf(key) === undefined);
  }

  private startNextEpoch({ height, nextValidators, nextSettings, suspended }: OutcomeRecord): void {
    const keys = nextValidators ?? this.committee.keys;
    this.admit(keys);
    for (const key of suspended) {
      if (this.admitted.has(bytesToKey(key))) this.suspendedLanes.add(bytesToKey(key));
    }
    this.committee = new Committee(Epoch.of(this.committee.epoch + 1), keys);
    this.settings = nextSettings;
    this.params = epochParams(this.base, this.baseRules, nextSettings, keys.length);
    this.epochEnd = height + this.params.epochHeights;
    // A validator that is still joining keeps its lane across the epoch boundary.
    const joining = this.nonMembers(this.joiners.at(-1)?.keys ?? []);
    this.joiners = joining.length === 0 ? [] : [{ from: 0, keys: joining }];
  }
}
