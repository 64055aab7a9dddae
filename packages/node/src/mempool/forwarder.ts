import { BUNDLE_MAX, type PeerKey, type SubmitResult } from "@touchmark/consensus";
import { decode, encode, isRejection, list, must, text, txidSchema, variant } from "@touchmark/core";
import { bundle } from "./ports.ts";

/** N-67: the request by which a follower forwards client transactions to a validator. */
export const SUBMIT_REQUEST = "submit";

/** Leaves space for framing within the 256 KiB request limit (N-54). */
const BYTES_MAX = 240 * 1024;
const IN_FLIGHT_MAX = 8;
const QUEUE_MAX = 10_000;
const REQUEST_TIMEOUT_MS = 3_000;
const CODE_CHARS_MAX = 64;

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

interface QueuedTransaction {
  readonly bytes: Uint8Array;
  resolve(it: SubmitResult): void;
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
  private readonly queue: QueuedTransaction[] = [];
  private inFlight = 0;
  private turn = 0;
  private isScheduled = false;

  constructor(options: ForwarderOptions) {
    this.options = options;
  }

  submit(bytes: Uint8Array): Promise<SubmitResult> {
    if (this.queue.length >= QUEUE_MAX) return Promise.resolve({ status: "busy" });
    return new Promise((resolve) => {
      this.queue.push({ bytes, resolve });
      this.schedule();
    });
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

  private takeBatch(): readonly QueuedTransaction[] {
    let size = 0;
    const count = this.queue.findIndex((it, i) => {
      size += it.bytes.length;
      return i > 0 && (size > BYTES_MAX || i >= BUNDLE_MAX);
    });
    return this.queue.splice(0, count < 0 ? this.queue.length : count);
  }

  /** Tries each validator until one responds. Resending is idempotent (L-4). */
  private async forward(batch: readonly QueuedTransaction[]): Promise<void> {
    this.inFlight += 1;
    const transactions = batch.map(({ bytes }) => bytes);
    const body = encode(bundle, transactions);
    const validators = this.options.validators();
    this.turn += 1;
    let results: readonly SubmitResult[] | undefined;
    for (let i = 0; i < validators.length && results === undefined; i++) {
      const validator = must(validators[(this.turn + i) % validators.length], "a connected validator");
      const response = await this.options
        .request(validator, SUBMIT_REQUEST, body, REQUEST_TIMEOUT_MS)
        .catch(() => undefined);
      results = response === undefined ? undefined : decodeResults(response, batch.length);
    }
    for (const [i, { resolve }] of batch.entries()) resolve(results?.[i] ?? { status: "busy" });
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

/** Runs on the validator: submits each forwarded transaction like one from a local client. */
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
