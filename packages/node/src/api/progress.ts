import { defaultParams, type FinalityCertificate } from "@touchmark/consensus";
import { bytesToKey, Height, type Nanos, type Txid } from "@touchmark/core";
import type { Receipt, Transaction } from "@touchmark/state";
import type { BlockRecord } from "../execution/tables.ts";
import { FinalTxids } from "./final-txids.ts";
import type { ChainReads } from "./ports.ts";

/** What somebody who waits for a transaction hears: it is final, it can't come any more, or time is up. */
type WaitEnd =
  /** The receipt, where it was read with those of the others. */
  | { readonly kind: "final"; readonly height: Height; readonly receipt: Receipt | undefined }
  | { readonly kind: "expired" }
  | { readonly kind: "late" };

interface Waiter {
  readonly validUntil: Nanos;
  readonly end: (how: WaitEnd) => void;
}

/** Where one of so many of a block's transactions is waited for, all its receipts are read at once. */
const READ_ALL_SHARE = 8;
/** Certificates that may not be on the disk yet. */
const CERTIFICATES_KEPT = 64;
/** Where more heights than this become final at once, their blocks are read only while somebody waits. */
const UNAWAITED_BLOCKS_MAX = 64;

/** O-2 */
const VALIDITY_MAX = defaultParams(1).ttl;

/** N-71: how far the chain is final, and who waits for what of it. */
export class Progress {
  private readonly chain: ChainReads;
  private readonly waiters = new Map<string, Set<Waiter>>();
  private readonly certificates = new Map<number, FinalityCertificate>();
  private readonly listeners = new Set<() => void>();
  private readonly txids = new FinalTxids(VALIDITY_MAX);
  private height: Height;
  private known: { readonly height: Height; readonly horizon: Nanos | undefined } | undefined;
  /** No waiter is expired by an earlier horizon. */
  private firstExpiry: Nanos | undefined;
  halted: string | undefined;
  waiting = 0;

  constructor(chain: ChainReads, finalHeight: Height) {
    this.chain = chain;
    this.height = finalHeight;
  }

  get finalHeight(): Height {
    return this.height;
  }

  /** The consensus time up to which the final height orders; none at genesis. */
  get horizon(): Nanos | undefined {
    const { height } = this;
    if (this.known?.height !== height) this.known = { height, horizon: this.chain.block(height)?.horizon };
    return this.known.horizon;
  }

  /** O-2: what no block has by then is never in one. */
  isPast(validUntil: Nanos): boolean {
    return this.horizon !== undefined && this.horizon >= validUntil;
  }

  /** N-49: all blocks behind this consensus time are here; none where all are from the beginning on. */
  get since(): Nanos | undefined {
    const { first } = this.chain;
    return first === 1 ? undefined : (this.chain.block(first)?.horizon ?? this.horizon);
  }

  /** Whether every block is here that could have a transaction of this validity. */
  coversValidity(validUntil: Nanos): boolean {
    const { since } = this;
    return since === undefined || since <= validUntil - VALIDITY_MAX;
  }

  /** N-131: false where no final block can have it; else the chain has to be asked. */
  mayBeFinal(transaction: Pick<Transaction, "txid" | "validUntil">): boolean {
    return !this.txids.lacks(transaction, this.height);
  }

  certificate(height: Height): Promise<FinalityCertificate | undefined> {
    const own = this.certificates.get(height);
    return own === undefined ? this.chain.finality(height) : Promise.resolve(own);
  }

  onFinal(listener: () => void): void {
    this.listeners.add(listener);
  }

  /** Once this height is final; false where it isn't within so many milliseconds. */
  reach(height: Height, ms: number): Promise<boolean> {
    if (height <= this.height) return Promise.resolve(true);
    return new Promise((resolve) => {
      const end = (isReached: boolean): void => {
        clearTimeout(timer);
        this.listeners.delete(listen);
        resolve(isReached);
      };
      const listen = (): void => {
        if (height <= this.height) end(true);
      };
      const timer = setTimeout(() => end(false), ms);
      this.listeners.add(listen);
    });
  }

  final(height: Height, certificate: FinalityCertificate): void {
    if (height <= this.height) return;
    this.certificates.set(height, certificate);
    this.certificates.delete(height - CERTIFICATES_KEPT);
    const before = this.height;
    this.height = height;
    const areFew = height - before <= UNAWAITED_BLOCKS_MAX;
    for (let at = before + 1; at <= height && (areFew || this.waiting > 0); at++) {
      const block = this.chain.block(Height.of(at));
      if (block === undefined) continue;
      this.txids.add(block);
      if (this.waiting > 0) this.endFinal(block);
    }
    this.endExpired();
    for (const listener of this.listeners) listener();
  }

  /** Ends when the transaction is final, when its time is over, or after so many milliseconds. */
  wait(txid: Txid, validUntil: Nanos, ms: number): Promise<WaitEnd> {
    const key = bytesToKey(txid);
    const waiters = this.waiters.get(key) ?? new Set();
    this.waiters.set(key, waiters);
    const ended = new Promise<WaitEnd>((resolve) => {
      const timer = setTimeout(() => waiter.end({ kind: "late" }), ms);
      const waiter: Waiter = {
        validUntil,
        end: (how) => {
          clearTimeout(timer);
          if (!waiters.delete(waiter)) return;
          this.waiting--;
          if (waiters.size === 0) this.waiters.delete(key);
          resolve(how);
        },
      };
      waiters.add(waiter);
      this.waiting++;
    });
    if (this.firstExpiry === undefined || validUntil < this.firstExpiry) this.firstExpiry = validUntil;
    return ended;
  }

  private endFinal({ height, transactions }: BlockRecord): void {
    const { chain, waiters } = this;
    const wanted = transactions.map(({ txid }) => bytesToKey(txid)).filter((key) => waiters.has(key));
    if (wanted.length * READ_ALL_SHARE < transactions.length) {
      for (const key of wanted) this.endOne(key, { kind: "final", height, receipt: undefined });
    } else if (wanted.length > 0) {
      for (const receipt of chain.receipts(height))
        if (receipt.kind === "transaction")
          this.endOne(bytesToKey(receipt.txid), { kind: "final", height, receipt });
    }
  }

  private endOne(key: string, how: WaitEnd): void {
    for (const waiter of [...(this.waiters.get(key) ?? [])]) waiter.end(how);
  }

  private endExpired(): void {
    if (this.firstExpiry === undefined || this.waiting === 0 || !this.isPast(this.firstExpiry)) return;
    let first: Nanos | undefined;
    for (const waiter of [...this.waiters.values()].flatMap((it) => [...it])) {
      if (this.isPast(waiter.validUntil)) waiter.end({ kind: "expired" });
      else if (first === undefined || waiter.validUntil < first) first = waiter.validUntil;
    }
    this.firstExpiry = first;
  }
}
