/**
 * `Service` is what every route handler receives: the chain database, the index, the link to the consensus thread and
 * the other parts of the API thread. It also implements submission, which the three submit routes share.
 *
 * Submission passes transactions to the mempool, and gives each one a result:
 * - received: the mempool took it, and no outcome is known yet. This is also the result if a wait for finality times
 *   out.
 * - an outcome: a final block contains it, with a receipt that says whether the ledger executed or refused it.
 * - rejected: this node did not take it. `mayExecute` is false only if no node can ever accept these bytes.
 * - expired: the final blocks have passed its `validUntil`, and none of them contains it. An outcome with the refusal
 *   EXPIRED has this status too.
 * - busy: the node had no capacity to take it or to check it. The client can send it again.
 *
 * What must stay true:
 * - There is one result for each transaction, in the order of the request.
 * - Sending the same bytes again is safe. A transaction that is already final gets its stored outcome.
 * - Only a final block gives an outcome. A block that is only executed has a result that no quorum has confirmed.
 * - "Expired" tells a client that it can sign a replacement, so a wrong one could make it pay twice. If a pruned
 *   block could contain the transaction, the result is a rejection with OUTCOME_PRUNED instead.
 * - A wait for finality starts before the transactions go to the mempool, or it could miss their block.
 */
import {
  BATCH_MAX,
  type BatchItem,
  busy,
  mayExecuteAfter,
  PROBLEMS,
  Problem,
  signedEnvelope,
} from "@touchmark/api";
import type { EncryptionKeyPair } from "@touchmark/client/files";
import { statusOfCode } from "@touchmark/client/light";
import { currentCharge, type Scheduler } from "@touchmark/client/native/scheduler";
import type { SubmitResult } from "@touchmark/consensus";
import { bytesToKey, type Hasher, type Height, isRejection, Nanos, type Txid, toTxid } from "@touchmark/core";
import type { ChainReader, FoundTransaction } from "@touchmark/node/execution/chain-reader";
import {
  decodeTransaction,
  type ReceiptStatus,
  type SecretHolder,
  type Transaction,
  validUntilOf,
} from "@touchmark/state";
import { Authenticator } from "../access/authenticator.ts";
import type { AccessMode, Caller } from "../access/caller.ts";
import { Viewer } from "../access/viewer.ts";
import type { ShareRelay } from "../custody/share-relay.ts";
import type { FileService } from "../files/file-service.ts";
import type { Index } from "../indexer/readiness.ts";
import type { MessageService } from "../messages/message-service.ts";
import { createShareRelay } from "./custody.ts";
import type { EventFeed } from "./event-feed.ts";
import type { FinalityTracker } from "./finality-tracker.ts";
import { DownloadSlots } from "./http/download-slots.ts";
import { RequestSlots } from "./http/request-slots.ts";
import type { ApiLimits } from "./limits.ts";
import type { NodeLink } from "./node-link.ts";
import type { WaitResult } from "./outcome-waiters.ts";
import { ReceivedTransactions } from "./received-transactions.ts";
import { mayUpgradeBy } from "./rejections.ts";

export interface ServiceOptions {
  readonly access: AccessMode;
  readonly chain: ChainReader;
  readonly link: NodeLink;
  readonly finality: FinalityTracker;
  readonly feed: EventFeed;
  readonly scheduler: Scheduler;
  readonly index: Index | undefined;
  readonly files: FileService;
  readonly messages: MessageService;
  readonly hasher: Hasher;
  readonly salts: SecretHolder;
  readonly limits: ApiLimits;
  readonly encryptionKeys: readonly EncryptionKeyPair[];
  readonly hasConsensusFork: boolean;
}

export type WaitMode = "received" | "final";

interface Submission {
  readonly bytes: Uint8Array;
  readonly txid: Txid;
  /** Undefined if the envelope header cannot be parsed. */
  readonly validUntil: Nanos | undefined;
}

/** N-100: no quota pays for the verification of a rejected transaction, so its caller pays this estimate. */
const REJECTED_MS = { transaction: 0.3, byte: 3e-4 };

/** Number of expired txids to remember after the mempool has dropped them. */
const EXPIRED_CACHE_SIZE = 65_536;

export class Service {
  readonly access: AccessMode;
  readonly authenticator: Authenticator;
  readonly chain: ChainReader;
  readonly link: NodeLink;
  readonly finality: FinalityTracker;
  readonly feed: EventFeed;
  readonly scheduler: Scheduler;
  /** Undefined if the index is disabled. Routes use it through `currentIndex`. */
  readonly index: Index | undefined;
  readonly files: FileService;
  readonly messages: MessageService;
  readonly requestSlots: RequestSlots;
  readonly downloadSlots: DownloadSlots;
  readonly limits: ApiLimits;
  readonly salts: SecretHolder;
  readonly shares: ShareRelay;
  readonly received = new ReceivedTransactions();
  readonly hasher: Hasher;
  readonly hasConsensusFork: boolean;
  private readonly expired = new Set<string>();
  /** The number of transactions that each address waits for. */
  private readonly awaited = new Map<string, number>();

  constructor(options: ServiceOptions) {
    const { access, chain, link, finality, limits, salts, encryptionKeys } = options;
    this.access = access;
    this.authenticator = new Authenticator(access, chain.view);
    this.chain = chain;
    this.link = link;
    this.finality = finality;
    this.feed = options.feed;
    this.scheduler = options.scheduler;
    this.index = options.index;
    this.files = options.files;
    this.messages = options.messages;
    this.requestSlots = new RequestSlots(limits);
    this.downloadSlots = new DownloadSlots(limits);
    this.hasher = options.hasher;
    this.hasConsensusFork = options.hasConsensusFork;
    this.salts = salts;
    this.limits = limits;
    this.shares = createShareRelay({ chain, finality, link, chainId: salts.chainId, keys: encryptionKeys });
  }

  viewerOf(caller: Caller): Viewer {
    return new Viewer(this.access, caller, {
      state: this.chain.view,
      now: () => this.finality.horizon ?? Nanos.max,
    });
  }

  decode(bytes: Uint8Array): Transaction | undefined {
    const transaction = decodeTransaction(signedEnvelope, this.hasher, bytes);
    return isRejection(transaction) ? undefined : transaction;
  }

  /** N-71: Returns one result per transaction. One that is already final gets its existing outcome. */
  async submit(
    transactions: readonly Uint8Array[],
    wait: WaitMode,
    address: string,
  ): Promise<readonly BatchItem[]> {
    const { finality } = this;
    if (finality.halted !== undefined) throw new Problem("NODE_HALTED", finality.halted);

    const submissions = transactions.map((bytes) => this.parseHeader(bytes));
    const outcomes = submissions.map((it) => this.finalOutcome(it));
    const pending = submissions.filter((_, at) => outcomes[at] === undefined);
    const results =
      wait === "final" ? await this.waitWithinLimit(pending, address) : await this.admit(pending, address);

    // The results fill the gaps among the known outcomes, in order.
    const items: BatchItem[] = [];
    let next = 0;
    for (const outcome of outcomes) {
      items.push(outcome ?? results[next] ?? BUSY);
      if (outcome === undefined) next++;
    }
    return items;
  }

  /** N-68: Reads only the header. Full decoding is wasted on transactions rejected under overload. */
  private parseHeader(bytes: Uint8Array): Submission {
    return { bytes, txid: toTxid(this.hasher.sha256(bytes)), validUntil: validUntilOf(bytes) };
  }

  private resultOf({ txid, bytes, validUntil }: Submission, admission: SubmitResult | undefined): BatchItem {
    if (admission === undefined || admission.status === "busy") return BUSY;
    if (admission.status === "rejected") {
      // Past `validUntil`, the transaction is either final or expired. Only stored blocks can show which.
      if (
        admission.code === "OUTSIDE_WINDOW" &&
        validUntil !== undefined &&
        this.finality.isPast(validUntil)
      ) {
        return this.finalOutcome({ txid, validUntil }) ?? this.markExpired(txid, validUntil);
      }
      return this.rejectionOf(txid, validUntil, admission.code);
    }
    this.received.add({ txid, bytes });
    return itemOf("received", txid);
  }

  private rejectionOf(txid: Txid, validUntil: Nanos | undefined, code: string): BatchItem {
    // A ledger version changes only operations, so it cannot make an unreadable header valid.
    const mayUpgrade = () =>
      validUntil !== undefined && mayUpgradeBy(this.chain.view, this.finality.horizon, validUntil);
    return { ...itemOf("rejected", txid, undefined, code), mayExecute: mayExecuteAfter(code, mayUpgrade) };
  }

  private async admit(pending: readonly Submission[], address: string): Promise<readonly BatchItem[]> {
    const admissions = pending.length === 0 ? [] : await this.link.submit(pending, address);
    for (const [at, { bytes }] of pending.entries()) {
      if (admissions[at]?.status === "rejected") {
        currentCharge()?.(REJECTED_MS.transaction + REJECTED_MS.byte * bytes.length);
      }
    }
    return pending.map((it, at) => this.resultOf(it, admissions[at]));
  }

  /** N-73: anyone can await copies of a transaction that is never ordered, so each address keeps a reserve. */
  private async waitWithinLimit(
    pending: readonly Submission[],
    address: string,
  ): Promise<readonly BatchItem[]> {
    const { awaited, finality, limits } = this;
    const own = (awaited.get(address) ?? 0) + pending.length;
    if (own > BATCH_MAX && finality.waiting + pending.length > limits.waiting) throw busy();
    awaited.set(address, own);
    try {
      return await this.admitAndWait(pending, address);
    } finally {
      const left = (awaited.get(address) ?? 0) - pending.length;
      if (left > 0) awaited.set(address, left);
      else awaited.delete(address);
    }
  }

  private async admitAndWait(pending: readonly Submission[], address: string): Promise<readonly BatchItem[]> {
    // Under load, the first transactions of a batch are final before the last ones are admitted.
    const watch = this.finality.watch(pending);
    const results = await this.admit(pending, address).catch(async (error: unknown) => {
      await watch.wait([], 0);
      throw error;
    });
    const isReceived = results.map((it) => it.status === "received");
    const ends = await watch.wait(isReceived, this.limits.waitMs);
    return pending.map((it, at) =>
      isReceived[at] ? this.outcomeAfter(it, ends[at]) : (results[at] ?? BUSY),
    );
  }

  private outcomeAfter(submission: Submission, end: WaitResult | undefined): BatchItem {
    const { txid, validUntil } = submission;
    if (end?.kind === "final" && end.status !== undefined) return outcomeOf(txid, end.height, end.status);
    const final = this.finalOutcome(submission);
    if (final !== undefined) return final;
    const isExpired = end?.kind === "expired" && validUntil !== undefined;
    return isExpired ? this.markExpired(txid, validUntil) : itemOf("received", txid);
  }

  /** The outcome of a transaction in a final block, if there is one. */
  private finalOutcome({ txid, validUntil }: Omit<Submission, "bytes">): BatchItem | undefined {
    if (validUntil === undefined || !this.finality.mayBeFinal({ txid, validUntil })) return undefined;
    const found = this.chain.receipt(txid);
    return found !== undefined && this.isFinal(found)
      ? outcomeOf(txid, found.height, found.receipt)
      : undefined;
  }

  /** O-2: Confirms the expiry and remembers it, so that later lookups do not report "not found". */
  private markExpired(txid: Txid, validUntil: Nanos): BatchItem {
    const expiry = this.finality.checkExpiry({ txid, validUntil });
    if (expiry === "busy") return BUSY;
    if (expiry === "pruned") return this.rejectionOf(txid, validUntil, "OUTCOME_PRUNED");

    const oldest = this.expired.size < EXPIRED_CACHE_SIZE ? undefined : this.expired.keys().next().value;
    if (oldest !== undefined) this.expired.delete(oldest);
    this.expired.add(bytesToKey(txid));
    return itemOf("expired", txid, undefined, "EXPIRED");
  }

  isExpired(txid: Txid): boolean {
    return this.expired.has(bytesToKey(txid));
  }

  isFinal({ height }: Pick<FoundTransaction, "height">): boolean {
    return height <= this.finality.finalHeight;
  }
}

function itemOf(status: BatchItem["status"], txid?: Txid, height?: Height, code?: string): BatchItem {
  const failure = code === undefined ? undefined : { code, title: titleOf(code) };
  return { status, txid, height, failure, mayExecute: undefined };
}

const BUSY: BatchItem = { ...itemOf("busy"), mayExecute: true };

function outcomeOf(txid: Txid, height: Height, { refusal }: ReceiptStatus): BatchItem {
  return itemOf(statusOfCode(refusal?.code), txid, height, refusal?.code);
}

export function titleOf(code: string): string {
  return PROBLEMS.get(code)?.title ?? "";
}
