import { once } from "node:events";
import { MessageChannel, type MessagePort, receiveMessageOnPort, type Worker } from "node:worker_threads";
import { assert, must } from "@touchmark/core";
import type { Write } from "@touchmark/state";
import { NodeError } from "../runtime/errors.ts";
import { waitForChange } from "../runtime/wait-for-change.ts";
import { startWorker } from "../runtime/worker-rpc.ts";
import { CHECKSUM_BYTES, entryChecksum } from "./level-checksum.ts";

export interface LevelClientOptions {
  readonly path: string;
  /** Whether a write is flushed to disk before it returns. */
  readonly sync: boolean;
  /** N-403: whether the thread looks for damage in the background. */
  readonly scrubs?: boolean;
}

export interface LevelThreadData extends LevelClientOptions {
  readonly port: MessagePort;
  readonly signal: Int32Array<SharedArrayBuffer>;
}

/** Requests the next keys in [from, before), from the current data or from the LevelDB snapshot `pinned`. */
export interface PageRequest {
  readonly kind: "page";
  readonly from: Uint8Array;
  readonly before: Uint8Array | undefined;
  readonly pinned: number | undefined;
}

export type LevelRequest =
  | { readonly kind: "write"; readonly packed: Uint8Array }
  | PageRequest
  | { readonly kind: "pin" }
  | { readonly kind: "release"; readonly pinned: number }
  | { readonly kind: "close" };

export type LevelReply =
  | { readonly kind: "done" }
  /** `next` is the start of the next page, or undefined after the last one. */
  | { readonly kind: "page"; readonly packed: Uint8Array; readonly next: Uint8Array | undefined }
  /** The page is damaged. Other pages can still be read, and the store can still be written. */
  | { readonly kind: "damaged"; readonly at: string; readonly detail: string | undefined }
  | { readonly kind: "pinned"; readonly pinned: number }
  | { readonly kind: "failed"; readonly error: unknown; readonly codes: readonly string[] };

/** A call that takes longer than this is treated as a disk failure. */
const CALL_TIMEOUT_MS = 60_000;

/** The LevelDB error codes of an error and its causes. */
export function levelCodes(error: unknown): readonly string[] {
  if (!(error instanceof Error)) return [];
  const own = "code" in error && typeof error.code === "string" ? [error.code] : [];
  return [...own, ...levelCodes(error.cause)];
}

export function toStoreError(path: string, error: unknown, codes = levelCodes(error)): NodeError {
  if (error instanceof NodeError) return error;
  const details = { at: path, cause: error };
  if (codes.includes("LEVEL_LOCKED")) return new NodeError("STORE_LOCKED", details);
  if (codes.includes("LEVEL_CORRUPTION")) return new NodeError("STORE_CORRUPT", details);
  return new NodeError("STORE_IO", details);
}

/**
 * A synchronous client for LevelDB's asynchronous API. A worker thread makes each call while this thread
 * blocks on `Atomics.wait`. `WorkerRpc` cannot do this, because it needs the event loop.
 */
export class BlockingLevelClient {
  private readonly path: string;
  private readonly worker: Worker;
  private readonly port: MessagePort;
  private readonly signal = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  /** After a failure the stored state is unknown, so all further calls fail. */
  private failure: NodeError | undefined;
  /** The worker increments `signal` with each reply. This is its value before the pending request, if any. */
  private pendingSignal: number | undefined;

  private constructor(options: LevelClientOptions) {
    const { port1, port2: port } = new MessageChannel();
    const data: LevelThreadData = { ...options, port, signal: this.signal };
    this.path = options.path;
    this.port = port1;
    this.worker = startWorker(new URL("./level-worker.ts", import.meta.url), "database", data, [port]);
  }

  static async start(options: LevelClientOptions): Promise<BlockingLevelClient> {
    const client = new BlockingLevelClient(options);
    const { path, worker } = client;
    try {
      const [opened]: LevelReply[] = await once(worker, "message");
      if (opened?.kind === "failed") throw toStoreError(path, opened.error, opened.codes);
    } catch (error) {
      await client.terminate();
      throw toStoreError(path, error);
    }
    // The worker need not keep the process alive, because exiting without `close` loses no data.
    worker.unref();
    return client;
  }

  checkFailure(): void {
    if (this.failure !== undefined) throw this.failure;
  }

  call(request: LevelRequest): LevelReply {
    this.send(request);
    return this.awaitReply(must(this.pendingSignal, "a pending request"));
  }

  /** Sends a request without waiting. The next request waits for its result first. */
  send(request: LevelRequest): void {
    this.waitForPending();
    this.checkFailure();
    const before = Atomics.load(this.signal, 0);
    this.port.postMessage(request);
    this.pendingSignal = before;
  }

  /** Blocks until the pending request has completed. */
  waitForPending(): void {
    if (this.pendingSignal !== undefined) this.awaitReply(this.pendingSignal);
  }

  private awaitReply(pendingSignal: number): LevelReply {
    this.pendingSignal = undefined;
    waitForChange(this.signal, pendingSignal, CALL_TIMEOUT_MS);
    const reply: LevelReply | undefined = receiveMessageOnPort(this.port)?.message;
    if (reply !== undefined && reply.kind !== "failed") return reply;
    this.failure =
      reply === undefined
        ? new NodeError("STORE_IO", { at: this.path, cause: "the database thread did not respond" })
        : toStoreError(this.path, reply.error, reply.codes);
    throw this.failure;
  }

  /** Terminates the thread even after a failure. */
  async close(): Promise<void> {
    try {
      if (this.failure === undefined) this.call({ kind: "close" });
    } finally {
      await this.terminate();
    }
  }

  private async terminate(): Promise<void> {
    await this.worker.terminate();
    this.port.close();
  }
}

const HEADER_BYTES = 8;
/** The value length that marks a deletion. */
const REMOVED = 0xffff_ffff;

/**
 * Packs writes into one buffer for another thread. Each write is key length, value length, key and value. The
 * format never leaves the process, so it has no version.
 *
 * N-400: `addsChecksums` appends each value's checksum. Key and value are adjacent here, so that takes one call.
 */
export function pack(writes: readonly Write[], addsChecksums: boolean): Uint8Array<ArrayBuffer> {
  const extra = addsChecksums ? CHECKSUM_BYTES : 0;
  let size = 0;
  for (const { key, value } of writes)
    size += HEADER_BYTES + key.length + (value === undefined ? 0 : value.length + extra);
  const packed = new Uint8Array(size);
  const header = new DataView(packed.buffer);
  let at = 0;
  for (const { key, value } of writes) {
    header.setUint32(at, key.length);
    header.setUint32(at + 4, value === undefined ? REMOVED : value.length + extra);
    const keyAt = at + HEADER_BYTES;
    packed.set(key, keyAt);
    at = keyAt + key.length;
    if (value === undefined) continue;
    packed.set(value, at);
    at += value.length;
    if (addsChecksums) header.setUint32(at, entryChecksum(packed.subarray(keyAt, at), key.length));
    at += extra;
  }
  return packed;
}

/** The inverse of `pack`. The writes are views of the buffer, so keeping one retains all. */
export function unpack(packed: Uint8Array): readonly Write[] {
  const header = new DataView(packed.buffer, packed.byteOffset, packed.byteLength);
  const writes: Write[] = [];
  let at = 0;
  while (at < packed.length) {
    const keyEnd = at + HEADER_BYTES + header.getUint32(at);
    const length = header.getUint32(at + 4);
    const end = length === REMOVED ? keyEnd : keyEnd + length;
    assert(end <= packed.length, "a packed write must end within its buffer");
    const value = length === REMOVED ? undefined : packed.subarray(keyEnd, end);
    writes.push({ key: packed.subarray(at + HEADER_BYTES, keyEnd), value });
    at = end;
  }
  return writes;
}
