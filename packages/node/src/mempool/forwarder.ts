import { BUNDLE_MAX, type PeerKey, type SubmitResult } from "@touchmark/consensus";
import {
  bytesToKey,
  decode,
  encode,
  equalBytes,
  isRejection,
  list,
  text,
  txidSchema,
  variant,
} from "@touchmark/core";
import { TRANSACTION_BYTES_MAX } from "@touchmark/engine";
import { bundle } from "./ports.ts";

/** N-67: the request by which a follower forwards client transactions to a validator. */
export const SUBMIT_REQUEST = "submit";

/** Leaves space for framing within the 256 KiB request limit (N-54). */
const BYTES_MAX = 240 * 1024;
/** For each validator. A silent validator could use up a shared limit, and so delay every transaction. */
const IN_FLIGHT_MAX = 8;
const QUEUE_MAX = 10_000;
const QUEUE_BYTES_MAX = 16 * 1024 * 1024;
const REQUEST_TIMEOUT_MS = 3_000;
/** After this long without matching results, further validators are asked. */
const WIDEN_AFTER_MS = 500;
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
  /** The maximum number of Byzantine validators in the current set. */
  f(): number;
  request(to: PeerKey, name: string, body: Uint8Array, timeoutMs: number): Promise<Uint8Array>;
}

/**
 * N-67: forwards client transactions to f + 1 validators at once, because a follower has no lane in which to record
 * them. A single validator could hold a transaction back and send its own first, or give a false result.
 */
export class Forwarder {
  private readonly options: ForwarderOptions;
  private readonly queue: QueuedBundle[] = [];
  /** The number of transactions in `queue`. */
  private queued = 0;
  private queuedBytes = 0;
  /** The number of open requests to each validator that has any. */
  private readonly inFlight = new Map<string, number>();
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
      while (this.queue.length > 0 && this.canForward) void this.forward(this.takeBatch());
    });
  }

  private get canForward(): boolean {
    const connected = this.options.validators();
    const available = connected.filter((it) => !this.isFull(it));
    return available.length >= Math.min(this.options.f() + 1, connected.length);
  }

  private isFull(validator: PeerKey): boolean {
    return (this.inFlight.get(bytesToKey(validator)) ?? 0) >= IN_FLIGHT_MAX;
  }

  /** Resolves to undefined if the request fails. */
  private async request(validator: PeerKey, body: Uint8Array): Promise<Uint8Array | undefined> {
    const name = bytesToKey(validator);
    this.inFlight.set(name, (this.inFlight.get(name) ?? 0) + 1);
    const response = await this.options
      .request(validator, SUBMIT_REQUEST, body, REQUEST_TIMEOUT_MS)
      .catch(() => undefined);
    const left = (this.inFlight.get(name) ?? 0) - 1;
    if (left > 0) this.inFlight.set(name, left);
    else this.inFlight.delete(name);
    this.schedule();
    return response;
  }

  private takeBatch(): readonly QueuedBundle[] {
    let bytes = 0;
    let count = 0;
    const end = this.queue.findIndex((it, i) => {
      bytes += it.bytes;
      count += it.transactions.length;
      return i > 0 && (bytes > BYTES_MAX || count > BUNDLE_MAX);
    });
    return this.queue.splice(0, end < 0 ? this.queue.length : end);
  }

  private async forward(batch: readonly QueuedBundle[]): Promise<void> {
    const transactions = batch.flatMap((it) => it.transactions);
    this.queued -= transactions.length;
    for (const { bytes } of batch) this.queuedBytes -= bytes;
    const results = await this.collectResults(transactions);
    let next = 0;
    for (const it of batch) it.resolve(it.transactions.map(() => results[next++] ?? BUSY));
  }

  /** Asks f + 1 validators, and f more if those disagree or are slow. Resending is idempotent (L-4). */
  private async collectResults(
    transactions: readonly Uint8Array[],
  ): Promise<readonly (SubmitResult | undefined)[]> {
    const connected = this.options.validators();
    const f = this.options.f();
    if (connected.length === 0) return [];
    const start = this.turn++ % connected.length;
    const validators = [...connected.slice(start), ...connected.slice(0, start)];
    validators.sort((a, b) => Number(this.isFull(a)) - Number(this.isFull(b)));
    const needed = Math.min(f + 1, validators.length);
    const tallies = transactions.map((bytes): Tally => ({ bytes, results: [], agreed: undefined }));
    const decided = Promise.withResolvers<void>();
    const ask = async (count: number): Promise<void> => {
      const open = tallies.filter((it) => it.agreed === undefined);
      if (open.length === 0) return;
      const body = encode(
        bundle,
        open.map((it) => it.bytes),
      );
      const requests = validators.splice(0, count).map(async (validator) => {
        const response = await this.request(validator, body);
        const results = response && decodeResults(response, open.length);
        for (const [i, tally] of open.entries()) addResult(tally, results?.[i], needed);
        if (open.every((it) => it.agreed !== undefined)) decided.resolve();
      });
      await Promise.all(requests);
    };
    const first = ask(needed);
    const overdue = Promise.withResolvers<void>();
    const timer = setTimeout(overdue.resolve, WIDEN_AFTER_MS);
    await Promise.race([first, overdue.promise]);
    clearTimeout(timer);
    // Even if f is 0, a validator may be restarting.
    await Promise.race([decided.promise, Promise.all([first, ask(Math.max(1, f))])]);
    return tallies.map((it) => it.agreed);
  }
}

/** The validators' results for one transaction. */
interface Tally {
  readonly bytes: Uint8Array;
  readonly results: SubmitResult[];
  agreed: SubmitResult | undefined;
}

function addResult(tally: Tally, result: SubmitResult | undefined, needed: number): void {
  if (result === undefined) return;
  tally.results.push(result);
  if (tally.results.filter((it) => isSameResult(it, result)).length >= needed) tally.agreed ??= result;
}

function isSameResult(a: SubmitResult, b: SubmitResult): boolean {
  if (a.status === "received") return b.status === "received" && equalBytes(a.txid, b.txid);
  return a.status === "rejected" ? b.status === "rejected" && a.code === b.code : b.status === "busy";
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
