/**
 * The transactions of the last minutes, failed ones too: what makes a replay a replay (L-4), and what counts
 * against a quota (L-9).
 *
 * The state has one leaf for each block that had any: the digest of the block's list. The lists themselves are
 * kept in memory and handed out with the block; whoever starts hands them back, and each is checked against its
 * leaf (L-13). So marks and quotas cost the tree one leaf a block, and are the same on every machine.
 */
import {
  addNanos,
  assert,
  binary,
  type Digest,
  decode,
  digestSchema,
  domainDigest,
  Epoch,
  encode,
  equalBytes,
  Height,
  integer,
  isRejection,
  list,
  must,
  Nanos,
  optional,
  subtractNanos,
  tuple,
  txidSchema,
  type ValueOf,
} from "@touchmark/core";
import { acct } from "../modules/identity/records.ts";
import { KeyCache } from "../store/key-cache.ts";
import { type HashSecret, KeyBytes, NO_SECRET } from "../store/key-table.ts";
import { keyspace } from "../store/keyspace.ts";
import { choice } from "./choice.ts";
import type { Chain } from "./module.ts";
import { QUOTA_PERIOD, TIMESTAMP_TTL } from "./parameters.ts";

/**
 * L-9: the kinds of keys of a participant, each with a quota of its own: whoever holds a stolen one, or one that was
 * given away, keeps no other from acting, and above all not the one that revokes it.
 */
const payer = tuple({
  account: acct,
  by: choice(["key", "recovery", "previous", "session", "machine", "validator"]),
});
export type Payer = ValueOf<typeof payer>;

/** What one transaction costs at the most. */
export const COST_MAX = 65_535;

const recentEntry = tuple({
  txid: txidSchema,
  sender: binary(32),
  at: Nanos.schema,
  validUntil: Nanos.schema,
  /** Whose quota it costs; none for a key that the state did not know. */
  charged: optional(payer),
  /** What it costs; 0 where the quota itself refused it. */
  cost: integer(0, COST_MAX),
  time: Nanos.schema,
});
export type RecentEntry = ValueOf<typeof recentEntry>;

const BLOCK_TRANSACTIONS_MAX = 100_000;
export const recentList = list(recentEntry, 1, BLOCK_TRANSACTIONS_MAX);

/** By height: the digest of the block's list. A block without transactions has none. */
export const recent = keyspace("recent", Height.schema, digestSchema);

const NO_EPOCH = Epoch.of(0);

/** L-13: what the leaf of a block has of its list. */
export function recentListDigest(chain: Pick<Chain, "hasher" | "chainId">, bytes: Uint8Array): Digest {
  const { hasher, chainId } = chain;
  return domainDigest(hasher, { type: "recent", chainId, epoch: NO_EPOCH }, bytes);
}

/** The bytes of a block's list and the digest that its leaf has. */
export interface RecentRecord {
  readonly bytes: Uint8Array;
  readonly digest: Digest;
}

interface MarkedBlock {
  readonly height: Height;
  /** The time of its last transaction. */
  readonly lastTime: Nanos;
}

/** L-4: one transaction of this name, while the mark lives. */
const markSchema = tuple({ sender: binary(32), at: Nanos.schema });

/** What is only in memory has no keyspace. */
const NO_NUMBER = 0;

/** All keys that the state doesn't know share one quota: each of them costs nothing to make. */
export type Charged = Payer | undefined;

export class RecentBlocks {
  private readonly chain: Chain;
  /** By mark: the last block that has it. */
  private readonly marks = new KeyCache<number>();
  private readonly mark: KeyBytes;
  private lastSender: Uint8Array | undefined;
  private lastAt: Nanos | undefined;
  /** Marks of earlier blocks are over. */
  private leastHeight = 0;
  /** The newest mark that the last turn made old. */
  private newestOld = 0;
  private blocks: MarkedBlock[] = [];
  private open: RecentEntry[] = [];
  private readonly usage: Usage;

  constructor(chain: Chain, secret: HashSecret = NO_SECRET) {
    this.chain = chain;
    this.mark = new KeyBytes(secret);
    this.usage = new Usage(secret);
  }

  isUsed(sender: Uint8Array, at: Nanos): boolean {
    const height = this.marks.values[this.placeOf(sender, at)];
    return height !== undefined && height >= this.leastHeight;
  }

  /** L-9: the period ends now, and never earlier again. So only a transaction whose turn it is says that (L-24). */
  advance(now: Nanos): void {
    this.usage.advance(now);
  }

  /** L-9: what this one has spent within the period. */
  spent(charged: Charged): number {
    return this.usage.spendingOf(charged).sum;
  }

  add(height: Height, entry: RecentEntry): void {
    this.open.push(entry);
    const place = this.placeOf(entry.sender, entry.at);
    if (place < 0) this.marks.add(this.mark, height);
    else this.marks.values[place] = height;
    this.usage.add(entry);
  }

  /** Of a transaction's mark, which is asked for before it runs and again behind it. */
  private placeOf(sender: Uint8Array, at: Nanos): number {
    if (sender !== this.lastSender || at !== this.lastAt)
      this.mark.set(NO_NUMBER, markSchema, { sender, at });
    this.lastSender = sender;
    this.lastAt = at;
    return this.marks.find(this.mark);
  }

  /** The list of this block, if it has one. */
  endBlock(height: Height): RecentRecord | undefined {
    const { open } = this;
    const last = open.at(-1);
    if (last === undefined) return undefined;
    this.blocks.push({ height, lastTime: last.time });
    this.open = [];
    const bytes = encode(recentList, open);
    return { bytes, digest: recentListDigest(this.chain, bytes) };
  }

  /** L-4: heights whose marks are past the life of every transaction in them. */
  expire(now: Nanos): readonly Height[] {
    const first = this.blocks.findIndex((it) => addNanos(it.lastTime, TIMESTAMP_TTL) >= now);
    const gone = this.blocks.slice(0, first < 0 ? this.blocks.length : first);
    if (gone.length === 0) return [];
    this.blocks = this.blocks.slice(gone.length);
    // A stamp that was used again meanwhile was refused, and stays marked by the later block.
    this.leastHeight = must(gone.at(-1), "a block that is over").height + 1;
    if (this.newestOld < this.leastHeight) {
      this.marks.turn();
      this.newestOld = this.blocks.at(-1)?.height ?? 0;
    }
    return gone.map((it) => it.height);
  }

  /** At the start, ascending by height: a list that was handed out, checked against its leaf. */
  restore(height: Height, bytes: Uint8Array, digest: Digest): void {
    assert(
      equalBytes(recentListDigest(this.chain, bytes), digest),
      "a list of recent transactions has its leaf's digest",
    );
    const entries = decode(recentList, bytes);
    assert(!isRejection(entries), "a list with the right digest decodes");
    for (const entry of entries) this.add(height, entry);
    const lastTime = must(entries.at(-1), "an entry of a list").time;
    this.blocks.push({ height, lastTime });
    this.open = [];
  }
}

/** What a payer has spent within the period. */
interface Spending {
  sum: number;
}

interface Used {
  readonly spending: Spending;
  readonly cost: number;
  readonly time: Nanos;
}

/** Entries that have left the window are cut off when there are so many. */
const CUT_AFTER = 4_096;
const payerSchema = optional(payer);

/** L-9: sums over a window of time that slides with consensus time, which never goes back. */
class Usage {
  private readonly asked: KeyBytes;
  private readonly spendings = new KeyCache<Spending>();
  private turnedAt = Nanos.of(0n);
  private entries: Used[] = [];
  private first = 0;
  private last: { readonly charged: Charged; readonly spending: Spending } | undefined;

  constructor(secret: HashSecret) {
    this.asked = new KeyBytes(secret);
  }

  add({ charged, cost, time }: Pick<RecentEntry, "charged" | "cost" | "time">): void {
    if (cost === 0) return;
    const spending = this.spendingOf(charged);
    spending.sum += cost;
    this.entries.push({ spending, cost, time });
  }

  advance(now: Nanos): void {
    const from = subtractNanos(now, QUOTA_PERIOD);
    this.slide(from);
    // Whoever isn't asked for between two turns has spent nothing within the period.
    if (from > this.turnedAt) {
      this.spendings.turn();
      this.turnedAt = now;
      this.last = undefined;
    }
  }

  /** A transaction is charged right after its quota was asked for. */
  spendingOf(charged: Charged): Spending {
    if (this.last !== undefined && this.last.charged === charged) return this.last.spending;
    this.asked.set(NO_NUMBER, payerSchema, charged);
    let place = this.spendings.find(this.asked);
    if (place < 0) place = this.spendings.add(this.asked, { sum: 0 });
    const spending = must(this.spendings.values[place], "what a payer has spent");
    this.last = { charged, spending };
    return spending;
  }

  private slide(from: Nanos): void {
    for (let entry = this.entries[this.first]; entry !== undefined && entry.time < from; ) {
      entry.spending.sum -= entry.cost;
      this.first++;
      entry = this.entries[this.first];
    }
    if (this.first < CUT_AFTER || this.first * 2 < this.entries.length) return;
    this.entries = this.entries.slice(this.first);
    this.first = 0;
  }
}
