import { BUNDLE_MAX, type PeerKey, type SubmitResult } from "@touchmark/consensus";
import { decode, encode, isRejection, list, must, text, txidSchema, variant } from "@touchmark/core";
import { TRANSACTION_BYTES_MAX } from "@touchmark/state";
import { bundle } from "./ports.ts";

/** N-67: the request by which a follower forwards client transactions to a validator. */
export const SUBMIT_REQUEST = "submit";

/** Leaves space for framing within the 256 KiB request limit (N-54). */
const BYTES_MAX = 240 * 1024;
const IN_FLIGHT_MAX = 8;
const QUEUE_MAX = 10_000;
const QUEUE_BYTES_MAX = 16 * 1024 * 1024;
const REQUEST_TIMEOUT_MS = 3_000;
const CODE_CHARS_MAX = 64;
/** The most that the encoding of a bundle adds to each transaction. */
const LENGTH_PREFIX_BYTES = 5;
const BUSY: SubmitResult = { status: "busy" };

/** N-67: one result per forwarded transaction. */
export const submitResponse = list(
  variant({
    received: [1, { txid: txidSchema }],
    rejected: [2, { code: text(1, CODE_CHARS_MAX) }],
    busy: [3, {}],
  }),
  0,
  BUNDLE_MAX,
);

/** Part of a submission that fits in one request. */
interface QueuedBundle {
  readonly transactions: readonly Uint8Array[];
  readonly bytes: number;
  resolve(results: readonly SubmitResult[]): void;
}

function sizeOf(transaction: Uint8Array): number {
  return transaction.length + LENGTH_PREFIX_BYTES;
}

/** The result for a transaction that a bundle cannot hold. It is the same as a validator's would be. */
function checkLength({ length }: Uint8Array): SubmitResult | undefined {
  if (length === 0) return { status: "rejected", code: "NO_TRANSACTION" };
  return length > TRANSACTION_BYTES_MAX ? { status: "rejected", code: "TRANSACTION_TOO_LONG" } : undefined;
}

/** Splits transactions into lists that each fit in one request, keeping their order. */
export function splitIntoBundles(transactions: readonly Uint8Array[]): readonly (readonly Uint8Array[])[] {
  const bundles: Uint8Array[][] = [];
  let bytes = 0;
  for (const transaction of transactions) {
    const last = bundles.at(-1);
    bytes += sizeOf(transaction);
    if (last !== undefined && last.length < BUNDLE_MAX && bytes <= BYTES_MAX) last.push(transaction);
    else {
      bundles.push([transaction]);
      bytes = sizeOf(transaction);
    }
  }
  return bundles;
}

export interface ForwarderOptions {
  /** The connected validators. */
  validators(): readonly PeerKey[];
  request(to: PeerKey, name: string, body: Uint8Array, timeoutMs: number): Promise<Uint8Array>;
}

/**
 * N-67: forwards client transactions to a validator, because a follower has no lane in which to record them.
 * Clients get the validator's result, so "received" means durable on that validator.
 */
export class Forwarder {
  private readonly options: ForwarderOptions;
  private readonly queue: QueuedBundle[] = [];
  /** The number of transactions in `queue`. */
  private queued = 0;
  private queuedBytes = 0;
  private inFlight = 0;
  private turn = 0;
  private isScheduled = false;

  constructor(options: ForwarderOptions) {
    this.options = options;
  }

  async submit(all: readonly Uint8Array[]): Promise<readonly SubmitResult[]> {
    const rejections = all.map(checkLength);
    const results = await this.enqueue(all.filter((_, i) => rejections[i] === undefined));
    let next = 0;
    return rejections.map((it) => it ?? results[next++] ?? BUSY);
  }

  private async enqueue(all: readonly Uint8Array[]): Promise<readonly SubmitResult[]> {
    if (this.queued >= QUEUE_MAX || this.queuedBytes >= QUEUE_BYTES_MAX) return all.map(() => BUSY);
    this.queued += all.length;
    this.schedule();
    const results = splitIntoBundles(all).map((transactions) => {
      const bytes = transactions.reduce((sum, it) => sum + sizeOf(it), 0);
      this.queuedBytes += bytes;
      return new Promise<readonly SubmitResult[]>((resolve) =>
        this.queue.push({ transactions, bytes, resolve }),
      );
    });
    return (await Promise.all(results)).flat();
  }

  /** Transactions submitted in the same event loop iteration are sent together. */
  private schedule(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    setImmediate(() => {
      this.isScheduled = false;
      while (this.queue.length > 0 && this.inFlight < IN_FLIGHT_MAX) void this.forward(this.takeBatch());
    });
  }

  private takeBatch(): readonly QueuedBundle[] {
    let [bytes, count] = [0, 0];
    const end = this.queue.findIndex((it, i) => {
      bytes += it.bytes;
      count += it.transactions.length;
      return i > 0 && (bytes > BYTES_MAX || count > BUNDLE_MAX);
    });
    return this.queue.splice(0, end < 0 ? this.queue.length : end);
  }

  /** Tries each validator until one responds. Resending is idempotent (L-4). */
  private async forward(batch: readonly QueuedBundle[]): Promise<void> {
    this.inFlight += 1;
    const transactions = batch.flatMap((it) => it.transactions);
    this.queued -= transactions.length;
    for (const { bytes } of batch) this.queuedBytes -= bytes;
    const body = encode(bundle, transactions);
    const validators = this.options.validators();
    this.turn += 1;
    let results: readonly SubmitResult[] | undefined;
    for (let i = 0; i < validators.length && results === undefined; i++) {
      const validator = must(validators[(this.turn + i) % validators.length], "a connected validator");
      const response = await this.options
        .request(validator, SUBMIT_REQUEST, body, REQUEST_TIMEOUT_MS)
        .catch(() => undefined);
      results = response === undefined ? undefined : decodeResults(response, transactions.length);
    }
    let next = 0;
    for (const it of batch) it.resolve(it.transactions.map(() => results?.[next++] ?? BUSY));
    this.inFlight -= 1;
    this.schedule();
  }
}

function decodeResults(bytes: Uint8Array, count: number): readonly SubmitResult[] | undefined {
  const decoded = decode(submitResponse, bytes);
  if (isRejection(decoded) || decoded.length !== count) return undefined;
  return decoded.map((it): SubmitResult => {
    if (it.kind === "received") return { status: "received", txid: it.txid };
    return it.kind === "busy" ? { status: "busy" } : { status: "rejected", code: it.code };
  });
}

/** Runs on the validator: submits forwarded transactions like those of a local client. */
export async function serveSubmit(
  body: Uint8Array,
  submit: (transactions: readonly Uint8Array[]) => Promise<readonly SubmitResult[]>,
): Promise<Uint8Array> {
  const transactions = decode(bundle, body);
  if (isRejection(transactions)) throw new Error(transactions.code);
  const results = await submit(transactions);
  const items = results.map((it) => {
    if (it.status === "received") return { kind: it.status, txid: it.txid };
    return it.status === "busy" ? { kind: it.status } : { kind: it.status, code: it.code };
  });
  return encode(submitResponse, items);
}
