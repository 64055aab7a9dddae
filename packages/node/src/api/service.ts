import {
  bytesToKey,
  type Hasher,
  type Height,
  isRejection,
  type Nanos,
  type Txid,
  toTxid,
} from "@touchmark/core";
import { decodeTransaction, type Receipt, type Transaction, validUntilOf } from "@touchmark/state";
import type { FoundTransaction } from "../execution/chain-reader.ts";
import type { SubmitAnswer } from "../mempool/ports.ts";
import type { EventFeed } from "./event-feed.ts";
import type { ApiLimits } from "./limits.ts";
import type { ChainReads, NodeLink } from "./ports.ts";
import { busy, PROBLEMS, Problem } from "./problems.ts";
import type { Progress } from "./progress.ts";
import { envelope, type Submitted, type SubmittedOne } from "./schemas.ts";
import { WaitingBatches } from "./waiting-batches.ts";

export interface ServiceParts {
  readonly chain: ChainReads;
  readonly link: NodeLink;
  readonly progress: Progress;
  readonly feed: EventFeed;
  readonly hasher: Hasher;
  readonly limits: ApiLimits;
}

type Patience = "received" | "final";

/** What a client has submitted. */
interface Brought {
  readonly bytes: Uint8Array;
  readonly txid: Txid;
  /** None where the bytes don't even begin as a transaction does. */
  readonly validUntil: Nanos | undefined;
}

/** Expired ones that nobody holds any more. */
const EXPIRED_KEPT = 65_536;

/** What the routes work with. */
export class Service {
  readonly chain: ChainReads;
  readonly link: NodeLink;
  readonly progress: Progress;
  readonly feed: EventFeed;
  readonly limits: ApiLimits;
  private readonly hasher: Hasher;
  private readonly batches: WaitingBatches;
  private readonly expired = new Set<string>();

  constructor({ chain, link, progress, feed, hasher, limits }: ServiceParts) {
    this.chain = chain;
    this.link = link;
    this.progress = progress;
    this.feed = feed;
    this.hasher = hasher;
    this.limits = limits;
    this.batches = new WaitingBatches(limits.batchShutMs, () => performance.now());
  }

  decode(bytes: Uint8Array): Transaction | undefined {
    const transaction = decodeTransaction(envelope, this.hasher, bytes);
    return isRejection(transaction) ? undefined : transaction;
  }

  /** N-71: each has a definite answer, and the same bytes again have the same one. */
  async submit(
    transactions: readonly Uint8Array[],
    patience: Patience,
    address: string,
  ): Promise<readonly SubmittedOne[]> {
    const { progress, limits } = this;
    if (progress.halted !== undefined) throw new Problem("NODE_HALTED", progress.halted);
    if (progress.waiting + transactions.length > limits.waiting) throw busy();
    const lookedAt = progress.finalHeight;
    const all = transactions.map((bytes) => this.broughtOf(bytes));
    const known = all.map((it) => this.finalOf(it));
    const fresh = all.filter((_, at) => known[at] === undefined);
    const answers = fresh.length === 0 ? [] : await this.handOn(fresh, address);
    const told = await Promise.all(fresh.map((it, at) => this.tell(it, answers[at], { patience, lookedAt })));
    let next = 0;
    return known.map((it) => it ?? told[next++] ?? BUSY);
  }

  /** N-68: one by itself has its sender's turn at the door, whoever shares its address. */
  private handOn(fresh: readonly Brought[], address: string): Promise<readonly SubmitAnswer[]> {
    const ask = () => this.link.submit(fresh.map((it) => it.bytes));
    return fresh.length === 1 ? ask() : this.batches.submit(address, ask);
  }

  /** N-68: under too much load most of it is refused, so its operations aren't read here. */
  private broughtOf(bytes: Uint8Array): Brought {
    return { bytes, txid: toTxid(this.hasher.sha256(bytes)), validUntil: validUntilOf(bytes) };
  }

  private tell(
    { txid, validUntil }: Brought,
    answer: SubmitAnswer | undefined,
    { patience, lookedAt }: { readonly patience: Patience; readonly lookedAt: Height },
  ): SubmittedOne | Promise<SubmittedOne> {
    if (answer === undefined || answer.status === "busy") return BUSY;
    if (answer.status === "refused") {
      // Its signature is good, so nobody else's word ends it; and its time is over for everybody.
      if (answer.code === "OUTSIDE_WINDOW" && validUntil !== undefined && this.progress.isPast(validUntil)) {
        if (this.progress.coversValidity(validUntil))
          return this.finalOf({ txid, validUntil }) ?? this.expiredOf(txid);
        return { ...NOTHING, txid, status: "refused", failure: failureOf("OUTCOME_GONE") };
      }
      return { ...NOTHING, txid, status: "refused", failure: failureOf(answer.code) };
    }
    return patience === "received" || validUntil === undefined
      ? { ...NOTHING, txid, status: "received" }
      : this.await(txid, validUntil, lookedAt);
  }

  private async await(txid: Txid, validUntil: Nanos, lookedAt: Height): Promise<SubmittedOne> {
    const { progress, limits } = this;
    // What became final before anybody waited for it is in its block by now.
    const before = progress.finalHeight === lookedAt ? undefined : this.finalOf({ txid, validUntil });
    if (before !== undefined) return before;
    const end = await progress.wait(txid, validUntil, limits.waitMs);
    if (end.kind === "final" && end.receipt !== undefined) return submittedOf(txid, end.height, end.receipt);
    const final = this.finalOf({ txid, validUntil });
    if (final !== undefined) return final;
    return end.kind === "expired" ? this.expiredOf(txid) : { ...NOTHING, txid, status: "received" };
  }

  /** What became of a transaction whose block is final. What doesn't decode was never executed here. */
  private finalOf({ txid, validUntil }: Pick<Brought, "txid" | "validUntil">): Submitted | undefined {
    if (validUntil === undefined || !this.progress.mayBeFinal({ txid, validUntil })) return undefined;
    const found = this.chain.receipt(txid);
    return found !== undefined && this.isFinal(found)
      ? submittedOf(txid, found.height, found.receipt)
      : undefined;
  }

  /** O-2: it can't be executed any more, whoever has it still. */
  private expiredOf(txid: Txid): Submitted {
    const oldest = this.expired.size < EXPIRED_KEPT ? undefined : this.expired.keys().next().value;
    if (oldest !== undefined) this.expired.delete(oldest);
    this.expired.add(bytesToKey(txid));
    return { txid, status: "expired", height: undefined, failure: failureOf("EXPIRED") };
  }

  isExpired(txid: Txid): boolean {
    return this.expired.has(bytesToKey(txid));
  }

  isFinal({ height }: Pick<FoundTransaction, "height">): boolean {
    return height <= this.progress.finalHeight;
  }
}

const NOTHING = { txid: undefined, height: undefined, failure: undefined } as const;
const BUSY: SubmittedOne = { ...NOTHING, status: "busy" };

function submittedOf(txid: Txid, height: Height, receipt: Receipt): Submitted {
  const code = receipt.refusal?.code;
  return { txid, height, status: statusOf(receipt), failure: code && failureOf(code) };
}

export function titleOf(code: string): string {
  return PROBLEMS.get(code)?.title ?? "";
}

function failureOf(code: string) {
  return { code, title: titleOf(code) };
}

/** O-4: one that was ordered too late is recorded as failed, with a code of its own. */
export function statusOf({ refusal }: Receipt): "ok" | "failed" | "expired" {
  if (refusal === undefined) return "ok";
  return refusal.code === "EXPIRED" ? "expired" : "failed";
}
