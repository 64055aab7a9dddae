import { join } from "node:path";
import {
  isValidatorKey,
  OrderBook,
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
  Epoch,
  Height,
  ID_BYTES,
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
import { blockWrites, LevelStore, type TransactionVerdict, VerifierPool } from "@touchmark/node";
import {
  Engine,
  envelopeSchema,
  OPS_MAX,
  registry,
  StateStore,
  signTransaction,
  type Write,
} from "@touchmark/state";
import { accountLeaves, CHAIN_ID, chainLeaves, drawAccounts } from "../micro/ledger.ts";
import { makeDirectory, removeDirectory } from "../temporary.ts";
import { Senders } from "./senders.ts";

/** What a block goes through, in this order. */
export const STAGES = ["verify", "order", "execute", "tree", "durable"] as const;
export type Stage = (typeof STAGES)[number];

export interface BlockShape {
  readonly transactions: number;
  /** Operations in each. */
  readonly ops: number;
}

export interface ChainSizes {
  readonly accounts: number;
  /** So many of them send, in turns. As many as a block has transactions at least: nobody sends twice in one. */
  readonly senders: number;
  /** Leaves that the engine keeps in memory; as many as a node's does, if nothing is said. */
  readonly cachedLeaves?: number;
}

/** What clients have signed, each never seen before. */
export type Contents = readonly Uint8Array[];

const LANES = 4;
const GENESIS = 1_790_000_000_000_000_000n;
/** So far apart that no quota is reached, and marks of old blocks go. */
const BLOCK_GAP = 30n * SECOND;
const VALID_FOR = Nanos.of(60n * SECOND);
const TTL = Nanos.of(300n * SECOND);
const BATCH = 1_024;
const LIMIT = 1_000_000_000;
/** As on a node that has run for a while: so many have been paid as have room in its memory, in blocks of this size. */
const [WARMED_MAX, WARMING_BLOCK] = [400_000, 1_000];
/** Accounts that are made at once: all of a large ledger would have no room in memory. */
const ACCOUNTS_AT_ONCE = 50_000;
const envelope = envelopeSchema(registry);
const chain = {
  chainId: CHAIN_ID,
  hasher: nativeHasher,
  verifier: nativeVerifier,
  isRegistrableKey: nativeIsRegistrableKey,
};

type Verified = Awaited<ReturnType<BenchChain["verify"]>>;

interface Parts {
  readonly directory: string;
  readonly store: LevelStore;
  readonly pool: VerifierPool;
  readonly state: StateStore;
  /** One behind the other. */
  readonly ids: Uint8Array;
  readonly senders: Senders;
  /** From one who sends to the next. */
  readonly stride: number;
}

function write(state: StateStore, leaves: readonly Write[]): void {
  const writes = leaves.toSorted((a, b) => compareBytes(a.key, b.key));
  state.commitment.update(writes);
  state.store.write(writes);
}

/** A state with these accounts. Those who send are spread among them evenly. */
async function fill(prng: Prng, store: LevelStore, { accounts }: ChainSizes, senders: Senders) {
  const state = StateStore.begin(chain, store, []);
  const ids = new Uint8Array(ID_BYTES * accounts);
  const stride = Math.floor(accounts / senders.length);
  const signerOf = (account: number) => (account % stride === 0 ? senders.at(account / stride) : undefined);
  for (let from = 0; from < accounts; from += ACCOUNTS_AT_ONCE) {
    const drawn = drawAccounts(prng, Math.min(ACCOUNTS_AT_ONCE, accounts - from));
    const some = drawn.map((it, i) => ({ ...it, key: signerOf(from + i)?.publicKey ?? it.key }));
    for (const [i, { id }] of some.entries()) ids.set(id, ID_BYTES * (from + i));
    write(state, accountLeaves(some));
    if (from === 0) write(state, chainLeaves(must(some[0], "an account"), accounts));
    // Whoever wants to end it is heard.
    await new Promise((resolve) => setImmediate(resolve));
  }
  return { state, ids, stride };
}

/** A ledger on disk, from a client's bytes to a block as a node stores it: no network, no log, no archive of lanes. */
export class BenchChain {
  /** Since it was last set to zero. */
  readonly ms = new Map<Stage, number>();
  private readonly parts: Parts;
  private readonly engine: Engine;
  private readonly lanes: readonly ValidatorKey[];
  private readonly table = new TransactionTable();
  private readonly book: OrderBook;
  private point: OrderPoint | undefined;
  private drawn = 0;
  private sent = 0;

  private constructor(prng: Prng, parts: Parts, cachedLeaves: number | undefined) {
    this.parts = parts;
    const { store, state } = parts;
    const { commitment, recentList } = state;
    this.engine = new Engine({
      registry,
      chain,
      reader: store,
      commitment: {
        root: commitment.root,
        update: (changes) => this.timed("tree", () => commitment.update(changes)),
      },
      recentList,
      ...(cachedLeaves === undefined ? {} : { cachedLeaves }),
    });
    this.lanes = Array.from({ length: LANES }, () => prng.bytes(32)).filter(isValidatorKey);
    const limits = { ttl: TTL, blockTransactionsMax: LIMIT, blockBytesMax: LIMIT };
    this.book = OrderBook.atGenesis(
      { limits, table: this.table, hasher: nativeHasher },
      Nanos.of(GENESIS),
      this.lanes,
    );
  }

  static async begin(prng: Prng, sizes: ChainSizes, threads: number): Promise<BenchChain> {
    const senders = new Senders(prng, sizes.senders);
    const directory = makeDirectory();
    const store = await LevelStore.open({ path: join(directory, "chain"), keepsLeaves: true });
    const onFailure = (error: unknown) => assert(false, `${error}`);
    const pool = new VerifierPool({ chainId: CHAIN_ID, threads, onFailure });
    const parts = { directory, store, pool, senders, ...(await fill(prng, store, sizes, senders)) };
    return new BenchChain(prng, parts, sizes.cachedLeaves);
  }

  async close(): Promise<void> {
    const { pool, store, directory } = this.parts;
    await pool.close();
    await store.close();
    removeDirectory(directory);
  }

  private get accounts(): number {
    return this.parts.ids.length / ID_BYTES;
  }

  async warmUp(): Promise<void> {
    const accounts = Math.min(this.accounts, WARMED_MAX);
    const most = Math.min(this.parts.senders.length, WARMING_BLOCK) * OPS_MAX;
    for (let paid = 0; paid < accounts; paid += most) {
      const left = Math.min(most, accounts - paid);
      const shape = { transactions: Math.ceil(left / OPS_MAX), ops: OPS_MAX };
      const contents = this.sign(shape, (at) => (paid + at) % accounts);
      this.run(contents, await this.verify(contents));
    }
    // And everybody who sends has sent.
    const shape = { transactions: Math.min(this.parts.senders.length, WARMING_BLOCK), ops: 1 };
    while (this.sent < this.parts.senders.length) {
      const contents = this.sign(shape, (at) => at % accounts);
      this.run(contents, await this.verify(contents));
    }
  }

  /** The contents of the next block: payments to somebody each. */
  draw(prng: Prng, shape: BlockShape): Contents {
    return this.sign(shape, () => prng.below(this.accounts));
  }

  private sign({ transactions, ops }: BlockShape, payeeOf: (payment: number) => number): Contents {
    const { ids, senders, stride } = this.parts;
    this.drawn++;
    const first = this.sent;
    this.sent += transactions;
    const at = addNanos(Nanos.of(GENESIS), Nanos.of(BigInt(this.drawn) * BLOCK_GAP));
    const validUntil = addNanos(at, VALID_FOR);
    return Array.from({ length: transactions }, (_, i) => {
      const turn = (first + i) % senders.length;
      const payments = Array.from({ length: ops }, (_unused, j) => {
        const payee = payeeOf(i * ops + j);
        // Nobody pays itself.
        const other = payee === turn * stride ? payee + 1 : payee;
        const start = ID_BYTES * (other % this.accounts);
        const to = toId("acct", copyBytes(ids, start, start + ID_BYTES));
        return { kind: "pay.transfer", to, currency: "EUR", amount: Amount.of(1) } as const;
      });
      const signer = must(senders.at(turn), "a sender");
      const content = { chainId: CHAIN_ID, for: undefined, at, validUntil, ops: payments };
      return signTransaction(envelope, nativeHasher, signer, content);
    });
  }

  /** Decoded, judged, and named, by threads of their own. */
  async verify(contents: Contents) {
    const startedAt = performance.now();
    const verdicts = await Promise.all(
      contents.map(
        (bytes) => new Promise<TransactionVerdict>((done) => this.parts.pool.transaction(bytes, done)),
      ),
    );
    this.add("verify", performance.now() - startedAt);
    return verdicts.map(({ facts }) => must(facts, "the facts of a good transaction"));
  }

  /** From facts to a durable block. Gives what was written. */
  run(contents: Contents, facts: Verified): readonly Write[] {
    const { transactions, horizon, timersUntil } = this.timed("order", () => this.order(facts));
    const byName = new Map(facts.map(({ txid }, i) => [bytesToKey(txid), must(contents[i], "a content")]));
    const inOrder = transactions.map(({ txid, time }) => {
      return { txid, time, content: must(byName.get(bytesToKey(txid)), "its content") };
    });
    assert(inOrder.length === contents.length && horizon > GENESIS, "every transaction is in the block");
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
    const records = this.timed("durable", () => {
      const beside = blockWrites(
        record,
        inOrder.map((it) => it.content),
        applied,
      );
      this.parts.state.write(applied, beside);
      return beside;
    });
    return [...applied.writes, ...records];
  }

  /** All lanes have seen all of them, and each is past them. */
  private order(facts: Verified): OrderPoint {
    const parent = this.point ?? this.book.settled;
    const height = Height.of(parent.height + 1);
    const begins = GENESIS + BigInt(height) * BLOCK_GAP;
    const records = facts.map((it) => {
      const record = this.table.use(it.txid);
      record.facts = it;
      return record;
    });
    const lanes = this.lanes.map((key, lane) => {
      const timestamps = BigUint64Array.from(records, (_, i) => begins + BigInt(LANES * i + lane));
      const batches = Array.from({ length: Math.ceil(records.length / BATCH) }, (_, i) => {
        const [from, to] = [i * BATCH, (i + 1) * BATCH];
        return { records: records.slice(from, to), timestamps: timestamps.slice(from, to) };
      });
      const head = Nanos.of(begins + SECOND);
      return { key, tip: { seq: Seq.of(height), digest: ZERO_DIGEST }, head, batches, counts: true };
    });
    const point = this.book.extend(parent, { height, parentDigest: ZERO_DIGEST, f: 1, lanes });
    assert(!isRejection(point) && "horizon" in point, "a cut of the bench is ordered");
    this.book.settle(point);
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
