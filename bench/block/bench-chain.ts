import { join } from "node:path";
import { certificateVerifier } from "@touchmark/client/light";
import {
  isValidatorKey,
  OrderEngine,
  type OrderPoint,
  TransactionTable,
  type ValidatorKey,
} from "@touchmark/consensus";
import {
  Amount,
  addNanos,
  assert,
  bytesToKey,
  compareBytes,
  copyBytes,
  Duration,
  Epoch,
  Height,
  ID_BYTES,
  type Id,
  isRejection,
  must,
  Nanos,
  type Prng,
  SECOND,
  Seq,
  toId,
  ZERO_DIGEST,
} from "@touchmark/core";
import { nativeHasher, nativeIsRegistrableKey, nativeVerifier } from "@touchmark/core/native";
import { ChainStore, indexWrites, outcomeOf, VerifierPool } from "@touchmark/node";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import {
  type Chain,
  Engine,
  envelopeSchema,
  ledgerHead,
  manufacturingLedger,
  OPS_MAX,
  registry,
  SINGLETON_KEY,
  type StateStore,
  signTransaction,
  viewOf,
  type Write,
  ZERO_SECRET,
} from "@touchmark/state";
import { accountEntries, CHAIN_ID, chainEntries, drawAccounts } from "../micro/ledger.ts";
import { makeDirectory, removeDirectory } from "../temporary.ts";
import { Senders } from "./senders.ts";

/** The processing stages of a block, in order. */
export const STAGES = ["verify", "order", "execute", "tree", "durable"] as const;
export type Stage = (typeof STAGES)[number];

export interface BlockShape {
  readonly transactions: number;
  /** Operations per transaction. */
  readonly ops: number;
}

export interface ChainSizes {
  readonly accounts: number;
  /**
   * The number of accounts that send, in rotation. At least the block size, so that no account sends twice in
   * a block.
   */
  readonly senders: number;
  /** The number of state entries that the engine caches. Defaults to the node's setting. */
  readonly cacheSize?: number;
}

/** Signed transactions that the chain has not seen before. */
export type Bodies = readonly Uint8Array[];

const LANES = 4;
const GENESIS = 1_790_000_000_000_000_000n;
/** Long enough that no quota is reached and old replay records expire. */
const BLOCK_GAP = 30n * SECOND;
const VALID_FOR = Duration.of(60n * SECOND);
const TTL = Duration.of(300n * SECOND);
const BATCH = 1_024;
const LIMIT = 1_000_000_000;
/**
 * Warm-up pays this many accounts, in blocks of this size, so that the caches resemble a long-running node's.
 * A block of full transactions must stay within the limit of L-99.
 */
const [WARMED_MAX, WARMING_BLOCK] = [400_000, 150];
/** Accounts are created in batches, because a large ledger does not fit in memory at once. */
const ACCOUNTS_AT_ONCE = 50_000;
const envelope = envelopeSchema(registry);
const CHAIN = {
  chainId: CHAIN_ID,
  secret: ZERO_SECRET,
  hasher: nativeHasher,
  verifier: nativeVerifier,
  isRegistrableKey: nativeIsRegistrableKey,
  certificates: certificateVerifier({ hasher: nativeHasher, verifier: nativeVerifier }),
};

type Verified = Awaited<ReturnType<BenchChain["verify"]>>;

interface Resources {
  /** Removed when the chain closes. */
  readonly directory?: string;
  readonly chain: Chain;
  readonly store: ChainStore;
  /** The number of verifier threads. */
  readonly threads: number;
  readonly accounts: number;
  readonly senders: Senders;
  readonly idAt: (account: number) => Id<"acct">;
  readonly accountOfSender: (sender: number) => number;
}

function write(state: StateStore, entries: readonly Write[]): void {
  const writes = entries.toSorted((a, b) => compareBytes(a.key, b.key));
  state.commitment.update(writes);
  state.store.write(writes);
}

/** Creates the accounts, with the senders spread evenly among them. */
async function createAccounts(prng: Prng, { state }: ChainStore, { accounts }: ChainSizes, senders: Senders) {
  const ids = new Uint8Array(ID_BYTES * accounts);
  const stride = Math.floor(accounts / senders.length);
  const signerOf = (account: number) => (account % stride === 0 ? senders.at(account / stride) : undefined);
  for (let from = 0; from < accounts; from += ACCOUNTS_AT_ONCE) {
    const drawn = drawAccounts(prng, Math.min(ACCOUNTS_AT_ONCE, accounts - from));
    const batch = drawn.map((it, i) => ({ ...it, key: signerOf(from + i)?.publicKey ?? it.key }));
    for (const [i, { id }] of batch.entries()) ids.set(id, ID_BYTES * (from + i));
    write(state, accountEntries(batch));
    if (from === 0) write(state, chainEntries(must(batch[0], "an account"), accounts));
    // Yield, so that signal handlers can run.
    await new Promise((resolve) => setImmediate(resolve));
  }
  const idAt = (at: number) => toId("acct", copyBytes(ids, ID_BYTES * at, ID_BYTES * (at + 1)));
  return { accounts, idAt, accountOfSender: (sender: number) => sender * stride };
}

/**
 * A ledger on disk that processes transactions as a node does, but without the network, the WAL and the lane
 * archive.
 */
export class BenchChain {
  /** Milliseconds per stage since the map was last cleared. */
  readonly ms = new Map<Stage, number>();
  private readonly resources: Resources;
  private readonly engine: Engine;
  private readonly pool: VerifierPool;
  private readonly startTime: Nanos;
  private readonly lanes: readonly ValidatorKey[];
  private readonly table = new TransactionTable();
  private readonly orderEngine: OrderEngine;
  private point: OrderPoint | undefined;
  private drawn = 0;
  private sent = 0;

  constructor(prng: Prng, resources: Resources, cacheSize?: number) {
    this.resources = resources;
    const { chain, store, threads } = resources;
    const { reader, commitment, recentList } = store.state;
    const onFailure = (error: unknown) => assert(false, `${error}`);
    this.pool = new VerifierPool({ ledger: nodeLedger, chainId: chain.chainId, threads, onFailure });
    this.startTime = viewOf(reader).get(ledgerHead, SINGLETON_KEY)?.header.time ?? Nanos.of(GENESIS);
    this.engine = new Engine({
      ledger: manufacturingLedger,
      chain,
      reader,
      commitment: {
        root: commitment.root,
        update: (changes) => this.timed("tree", () => commitment.update(changes)),
        deferChecks: (execute) => commitment.deferChecks(execute),
        undo: () => commitment.undo(),
        resalt: (keying) => commitment.resalt(keying, reader),
      },
      recentList,
      ...(cacheSize === undefined ? {} : { cacheSize }),
    });
    this.lanes = Array.from({ length: LANES }, () => prng.bytes(32)).filter(isValidatorKey);
    const limits = { ttl: TTL, blockTransactionsMax: LIMIT, blockBytesMax: LIMIT };
    this.orderEngine = OrderEngine.atGenesis(
      { limits, table: this.table, hasher: nativeHasher },
      this.startTime,
      this.lanes,
    );
  }

  static async open(prng: Prng, sizes: ChainSizes, threads: number): Promise<BenchChain> {
    const senders = new Senders(prng, sizes.senders);
    const directory = makeDirectory();
    const genesis = { digest: ZERO_DIGEST, time: Nanos.of(GENESIS), stateRoot: ZERO_DIGEST, validators: [] };
    const options = { path: join(directory, "chain"), sync: true };
    const store = await ChainStore.open(options, {
      ledger: nodeLedger,
      chain: CHAIN,
      genesis,
      writes: [],
      isEarlierVersion: false,
    });
    const resources = {
      directory,
      store,
      chain: CHAIN,
      threads,
      senders,
      ...(await createAccounts(prng, store, sizes, senders)),
    };
    return new BenchChain(prng, resources, sizes.cacheSize);
  }

  async close(): Promise<void> {
    const { store, directory } = this.resources;
    await this.pool.close();
    await store.close();
    if (directory !== undefined) removeDirectory(directory);
  }

  private get accounts(): number {
    return this.resources.accounts;
  }

  async warmUp(): Promise<void> {
    const accounts = Math.min(this.accounts, WARMED_MAX);
    const perBlock = Math.min(this.resources.senders.length, WARMING_BLOCK) * OPS_MAX;
    for (let paid = 0; paid < accounts; paid += perBlock) {
      const count = Math.min(perBlock, accounts - paid);
      const shape = { transactions: Math.ceil(count / OPS_MAX), ops: OPS_MAX };
      const bodies = this.sign(shape, (at) => (paid + at) % accounts);
      this.run(bodies, await this.verify(bodies));
    }
    // Every sender also sends at least once.
    const shape = { transactions: Math.min(this.resources.senders.length, WARMING_BLOCK), ops: 1 };
    while (this.sent < this.resources.senders.length) {
      const bodies = this.sign(shape, (at) => at % accounts);
      this.run(bodies, await this.verify(bodies));
    }
  }

  /** Signs the transactions of the next block: payments to random accounts. */
  draw(prng: Prng, shape: BlockShape): Bodies {
    return this.sign(shape, () => prng.below(this.accounts));
  }

  private sign({ transactions, ops }: BlockShape, payeeOf: (payment: number) => number): Bodies {
    const { chain, idAt, senders, accountOfSender } = this.resources;
    this.drawn++;
    const first = this.sent;
    this.sent += transactions;
    const at = addNanos(this.startTime, Duration.of(BigInt(this.drawn) * BLOCK_GAP));
    const validUntil = addNanos(at, VALID_FOR);
    return Array.from({ length: transactions }, (_, i) => {
      const turn = (first + i) % senders.length;
      const payments = Array.from({ length: ops }, (_unused, j) => {
        const payee = payeeOf(i * ops + j);
        // An account cannot pay itself.
        const other = payee === accountOfSender(turn) ? payee + 1 : payee;
        const to = idAt(other % this.accounts);
        return { kind: "pay.transfer", to, currency: "EUR", amount: Amount.of(1) } as const;
      });
      const signer = must(senders.at(turn), "a sender");
      const content = { chainId: chain.chainId, for: undefined, at, validUntil, ops: payments };
      return signTransaction(envelope, nativeHasher, signer, content);
    });
  }

  /** Decodes and verifies the transactions on the verifier threads. */
  async verify(bodies: Bodies) {
    const startedAt = performance.now();
    const results = await this.pool.verifyTransactions(bodies);
    this.add("verify", performance.now() - startedAt);
    return results.map(({ metadata }) => must(metadata, "the metadata of a valid transaction"));
  }

  /** Orders, executes and stores a block. Returns a function that lists its writes to LevelDB. */
  run(bodies: Bodies, metadata: Verified): () => readonly Write[] {
    const { transactions, horizon, timersUntil } = this.timed("order", () => this.order(metadata));
    const byTxid = new Map(
      metadata.map(({ txid }, i) => [bytesToKey(txid), must(bodies[i], "a transaction body")]),
    );
    const inOrder = transactions.map(({ txid, time }) => {
      return { txid, time, body: must(byTxid.get(bytesToKey(txid)), "a transaction body") };
    });
    assert(inOrder.length === bodies.length && horizon > GENESIS, "every transaction is in the block");
    const height = Height.of(this.engine.height + 1);
    const block = { height, epoch: Epoch.of(0), blockHash: ZERO_DIGEST, timersUntil, transactions: inOrder };
    const tree = this.ms.get("tree") ?? 0;
    const startedAt = performance.now();
    const applied = this.engine.applyBlock(block);
    this.add("execute", performance.now() - startedAt - ((this.ms.get("tree") ?? 0) - tree));
    assert(
      applied.receipts.every((it) => it.refusal === undefined),
      "every payment succeeds",
    );
    const record = { ...block, digest: ZERO_DIGEST, parentBlockHash: ZERO_DIGEST, horizon, transactions };
    this.timed("durable", () => {
      const { store } = this.resources;
      const outcome = outcomeOf(record, applied);
      store.append({ block: record, bodies: inOrder.map((it) => it.body), applied, outcome });
      store.flush();
    });
    return () => [...applied.writes, ...indexWrites(nodeLedger, record, applied.receipts)];
  }

  /** Orders the transactions as if every lane had sighted all of them. */
  private order(metadata: Verified): OrderPoint {
    const parent = this.point ?? this.orderEngine.settled;
    const height = Height.of(parent.height + 1);
    const startTime = this.startTime + BigInt(height) * BLOCK_GAP;
    const records = metadata.map((it) => {
      const record = this.table.use(it.txid);
      record.metadata = it;
      return record;
    });
    const lanes = this.lanes.map((key, lane) => {
      const timestamps = BigUint64Array.from(records, (_, i) => startTime + BigInt(LANES * i + lane));
      const batches = Array.from({ length: Math.ceil(records.length / BATCH) }, (_, i) => {
        const [from, to] = [i * BATCH, (i + 1) * BATCH];
        return { records: records.slice(from, to), timestamps: timestamps.slice(from, to) };
      });
      const head = Nanos.of(startTime + SECOND);
      return { key, tip: { seq: Seq.of(height), digest: ZERO_DIGEST }, head, batches, counts: true };
    });
    const point = this.orderEngine.extend(parent, { height, parentDigest: ZERO_DIGEST, f: 1, lanes });
    assert(!isRejection(point) && "horizon" in point, "the benchmark's cut is valid");
    this.orderEngine.settle(point);
    this.point = point;
    return point;
  }

  private timed<T>(stage: Stage, work: () => T): T {
    const startedAt = performance.now();
    const result = work();
    this.add(stage, performance.now() - startedAt);
    return result;
  }

  private add(stage: Stage, ms: number): void {
    this.ms.set(stage, (this.ms.get(stage) ?? 0) + ms);
  }
}
