/** N-71: The requests that wait for the outcomes of their transactions. A request has one promise and one timer. */
import { bytesToKey, type Height, Nanos, type Txid } from "@touchmark/core";
import type { ReceiptStatus } from "@touchmark/state";

export type WaitResult =
  /** `status` is set if it was read with the rest of the block. Otherwise the caller reads the receipt. */
  | { readonly kind: "final"; readonly height: Height; readonly status: ReceiptStatus | undefined }
  | { readonly kind: "expired" }
  | { readonly kind: "late" };

export interface AwaitedTransaction {
  readonly txid: Txid;
  /** Undefined if the transaction cannot be parsed, in which case it never expires. */
  readonly validUntil: Nanos | undefined;
}

/** Collects outcomes from its creation on. The owner must call `wait`, which also releases it. */
export interface Watch {
  /**
   * Resolves when each transaction whose index is selected is final or expired, or after `ms` milliseconds.
   * Has one result for every transaction.
   */
  wait(isSelected: readonly boolean[], ms: number): Promise<readonly WaitResult[]>;
}

interface Request {
  readonly results: WaitResult[];
  remaining: number;
  /** Set once the request waits. */
  finish: (() => void) | undefined;
}

/** One transaction of one request. */
interface Waiter {
  readonly key: string;
  readonly validUntil: Nanos;
  readonly request: Request;
  readonly index: number;
  /** The waiters for the same transaction form a doubly linked list. */
  previous: Waiter | undefined;
  next: Waiter | undefined;
  hasEnded: boolean;
}

const LATE: WaitResult = { kind: "late" };
const EXPIRED: WaitResult = { kind: "expired" };

export class OutcomeWaiters {
  /** The number of transactions that requests wait for, without those that are only watched so far. */
  size = 0;
  /** The first waiter for each txid. */
  private readonly byTxid = new Map<string, Waiter>();
  /** At most the earliest `validUntil` of any waiter. */
  private firstExpiry: Nanos | undefined;

  get isEmpty(): boolean {
    return this.byTxid.size === 0;
  }

  watch(transactions: readonly AwaitedTransaction[]): Watch {
    const request: Request = {
      results: transactions.map(() => LATE),
      remaining: transactions.length,
      finish: undefined,
    };
    const waiters = transactions.map((it, index) => this.add(it, request, index));
    return {
      wait: (isSelected, ms) => {
        for (const waiter of waiters) if (isSelected[waiter.index] !== true) this.end(waiter, LATE);
        if (request.remaining === 0) return Promise.resolve(request.results);
        this.size += request.remaining;
        return new Promise((resolve) => {
          const timer = setTimeout(() => {
            for (const waiter of waiters) this.end(waiter, LATE);
          }, ms);
          request.finish = () => {
            clearTimeout(timer);
            resolve(request.results);
          };
        });
      },
    };
  }

  has(txid: Txid): boolean {
    return this.byTxid.has(bytesToKey(txid));
  }

  resolve(txid: Txid, result: WaitResult): void {
    for (let it = this.byTxid.get(bytesToKey(txid)); it !== undefined; it = it.next) this.end(it, result);
  }

  /** O-2: Ends the wait for each transaction that no block after this horizon can contain. */
  expire(horizon: Nanos): void {
    if (this.firstExpiry === undefined || horizon < this.firstExpiry) return;
    this.firstExpiry = undefined;
    for (const first of [...this.byTxid.values()]) {
      if (first.validUntil > horizon) this.noteExpiry(first.validUntil);
      else for (let it: Waiter | undefined = first; it !== undefined; it = it.next) this.end(it, EXPIRED);
    }
  }

  private noteExpiry(validUntil: Nanos): void {
    if (this.firstExpiry === undefined || validUntil < this.firstExpiry) this.firstExpiry = validUntil;
  }

  private add({ txid, validUntil = Nanos.max }: AwaitedTransaction, request: Request, index: number): Waiter {
    const key = bytesToKey(txid);
    const next = this.byTxid.get(key);
    const waiter: Waiter = { key, validUntil, request, index, previous: undefined, next, hasEnded: false };
    if (next !== undefined) next.previous = waiter;
    this.byTxid.set(key, waiter);
    this.noteExpiry(validUntil);
    return waiter;
  }

  /** Keeps the waiter's own `next`, so that a loop over the list can continue. */
  private end(waiter: Waiter, result: WaitResult): void {
    if (waiter.hasEnded) return;
    waiter.hasEnded = true;
    const { key, previous, next, request } = waiter;
    if (next !== undefined) next.previous = previous;
    if (previous !== undefined) previous.next = next;
    else if (next === undefined) this.byTxid.delete(key);
    else this.byTxid.set(key, next);
    request.results[waiter.index] = result;
    request.remaining--;
    if (request.finish === undefined) return;
    this.size--;
    if (request.remaining === 0) request.finish();
  }
}
