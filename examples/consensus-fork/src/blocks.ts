import {
  type Block,
  blockHash,
  type Cut,
  cutDigest,
  type ExecutionResult,
  type ReplicaConfig,
  type TransactionMetadata,
} from "@touchmark/consensus";
import {
  bytesToKey,
  type Digest,
  Epoch,
  Height,
  list,
  Nanos,
  SECOND,
  Seq,
  type Txid,
  tuple,
  txidSchema,
  type ValueOf,
} from "@touchmark/core";

export const EPOCH = Epoch.of(0);
const TRANSACTIONS_MAX = 1_024;
/** A validator does not prevote for a time that is further ahead of its own clock. */
const CLOCK_TOLERANCE = SECOND;

/** What validators agree on at one height. */
export const valueSchema = tuple({ time: Nanos.schema, txids: list(txidSchema, 0, TRANSACTIONS_MAX) });
type Value = ValueOf<typeof valueSchema>;

export interface IdentifiedValue {
  readonly id: Digest;
  readonly value: Value;
}

/** The chain of decided values, and the transactions that wait for one. */
export class Blocks {
  private readonly config: ReplicaConfig;
  private readonly pending = new Map<string, TransactionMetadata>();
  /** The expiry of each ordered transaction that could otherwise be ordered again. */
  private readonly ordered = new Map<string, Nanos>();
  private last: Pick<Block, "height" | "digest" | "blockHash" | "timersUntil">;
  private nextTimerDue: Nanos | undefined;

  constructor(config: ReplicaConfig) {
    const { digest, time, nextTimerDue } = config.genesis;
    this.config = config;
    this.last = { height: Height.of(0), digest, blockHash: digest, timersUntil: time };
    this.nextTimerDue = nextTimerDue;
  }

  /** Returns false for a transaction that no later block can contain. */
  add(transaction: TransactionMetadata): boolean {
    const key = bytesToKey(transaction.txid);
    if (this.ordered.has(key) || transaction.validUntil <= this.last.timersUntil) return false;
    this.pending.set(key, transaction);
    return true;
  }

  executed({ nextTimerDue }: ExecutionResult): void {
    this.nextTimerDue = nextTimerDue;
  }

  /** When the next block is needed: at once for a transaction, or for a ledger timer, or after an idle period. */
  get dueAt(): bigint {
    if (this.pending.size > 0) return 0n;
    const idleAt = this.last.timersUntil + this.config.params.idleInterval;
    return this.nextTimerDue !== undefined && this.nextTimerDue < idleAt ? this.nextTimerDue : idleAt;
  }

  propose(now: Nanos): Value {
    const time = Nanos.of(now > this.last.timersUntil ? now : this.last.timersUntil + 1n);
    const { blockTransactionsMax, blockBytesMax } = this.config.params;
    const txids: Txid[] = [];
    let bytes = 0;
    for (const it of this.pending.values()) {
      bytes += it.bytes;
      if (txids.length >= Math.min(blockTransactionsMax, TRANSACTIONS_MAX) || bytes > blockBytesMax) break;
      if (it.validUntil > time) txids.push(it.txid);
    }
    return { time, txids };
  }

  /** The transactions of the value whose bodies this host must fetch before it can vote or execute. */
  missing({ txids }: Value): readonly Txid[] {
    return txids.filter((it) => !this.pending.has(bytesToKey(it)) && !this.ordered.has(bytesToKey(it)));
  }

  isValid({ time, txids }: Value, now: Nanos): boolean {
    const keys = new Set(txids.map(bytesToKey));
    const isInTime = time > this.last.timersUntil && time <= now + CLOCK_TOLERANCE;
    return (
      isInTime &&
      keys.size === txids.length &&
      [...keys].every((it) => (this.pending.get(it)?.validUntil ?? 0n) > time)
    );
  }

  /** Hosts and light clients identify a block by a cut, so the value's id serves as the cut's only tip. */
  private cutOf({ id, value }: IdentifiedValue): Cut {
    const height = Height.of(this.last.height + 1);
    return {
      height,
      parent: this.last.digest,
      horizon: value.time,
      tips: [{ seq: Seq.of(height), digest: id }],
    };
  }

  /** The digest that the value would have as the next block. */
  digestOf(known: IdentifiedValue): Digest {
    return cutDigest(this.config.chain, EPOCH, this.cutOf(known));
  }

  /** Makes the value the next block. Returns it with the transactions that can no longer be ordered. */
  append(known: IdentifiedValue): { readonly block: Block; readonly expired: readonly Txid[] } {
    const { chain } = this.config;
    const { time, txids } = known.value;
    const [cut, digest, parentBlockHash] = [this.cutOf(known), this.digestOf(known), this.last.blockHash];
    const transactions = txids.map((txid, index) => {
      const [key, at] = [bytesToKey(txid), Nanos.of(time + BigInt(index))];
      const validUntil = this.pending.get(key)?.validUntil ?? at;
      this.pending.delete(key);
      this.ordered.set(key, validUntil);
      return { txid, time: at, expired: at > validUntil };
    });
    const timersUntil = transactions.at(-1)?.time ?? time;
    const hash = blockHash(chain, EPOCH, digest, parentBlockHash, transactions);
    this.last = { height: cut.height, digest, blockHash: hash, timersUntil };
    for (const [key, validUntil] of this.ordered) if (validUntil <= timersUntil) this.ordered.delete(key);
    const expired = [...this.pending.values()]
      .filter((it) => it.validUntil <= timersUntil)
      .map((it) => it.txid);
    for (const txid of expired) this.pending.delete(bytesToKey(txid));
    const block = {
      ...this.last,
      epoch: EPOCH,
      cut,
      parentBlockHash,
      horizon: time,
      transactions,
      isCheckpoint: false,
    };
    return { block, expired };
  }
}
