/**
 * N-425: holds the transactions that a follower has acknowledged without reaching f + 1 validators. It stores them
 * durably, and sends them repeatedly until they are in a block or have expired.
 */
import { basename, dirname } from "node:path";
import type { SubmitResult, TransactionMetadata } from "@touchmark/consensus";
import {
  binary,
  bytesToKey,
  decode,
  encode,
  isRejection,
  Nanos,
  SECOND,
  type Txid,
  tuple,
  txidSchema,
  type ValueOf,
} from "@touchmark/core";
import { TRANSACTION_BYTES_MAX } from "@touchmark/engine";
import type { Disk } from "../storage/disk.ts";
import { FRAME_HEADER_BYTES, readFrame, sealFrame } from "../storage/record-frame.ts";
import { type TransactionCheck, UNKNOWN_SENDER } from "./transaction-check.ts";

const TRANSACTIONS_MAX = 10_000;
/** Small enough that each write can replace the whole file. */
const BYTES_MAX = 4 * 1_024 * 1_024;
const SWEEP_MS = 500;
const RESEND_AFTER = 2n * SECOND;
const SENDER_BYTES = 32;
const BUSY: SubmitResult = { status: "busy" };

const entrySchema = tuple({
  txid: txidSchema,
  sender: binary(SENDER_BYTES),
  validUntil: Nanos.schema,
  body: binary(1, TRANSACTION_BYTES_MAX),
});
type Entry = ValueOf<typeof entrySchema>;

export interface OutboxOptions {
  readonly disk: Disk;
  readonly path: string;
  readonly check: Pick<TransactionCheck, "verify" | "mayPublish">;
  now(): Nanos;
  isInBlock(txid: Txid): boolean;
  send(transactions: readonly Uint8Array[]): void;
  warn(message: string): void;
}

export class Outbox {
  private readonly options: OutboxOptions;
  private readonly pending = new Map<string, { readonly entry: Entry; sendAt: bigint }>();
  private bytes = 0;
  /** Transactions whose signatures are being verified. */
  private verifying = 0;
  private lastWrite = Promise.resolve(true);
  /** The write that has not started yet. Transactions that are added until then share it. */
  private nextWrite: Promise<boolean> | undefined;
  private timer: NodeJS.Timeout | undefined;
  private isClosed = false;

  constructor(options: OutboxOptions) {
    this.options = options;
    for (const entry of this.read()) this.add(entry, 0n);
  }

  get size(): number {
    return this.pending.size;
  }

  bodyOf(txid: Txid): Uint8Array | undefined {
    return this.pending.get(bytesToKey(txid))?.entry.body;
  }

  async close(): Promise<void> {
    this.isClosed = true;
    clearTimeout(this.timer);
    await this.lastWrite;
  }

  /** Resolves once the accepted transactions are durable. */
  async submit(bodies: readonly Uint8Array[]): Promise<readonly SubmitResult[]> {
    const { check, send } = this.options;
    if (this.pending.size + this.verifying >= TRANSACTIONS_MAX) return bodies.map(() => BUSY);

    this.verifying += bodies.length;
    const verified = await check.verify(bodies);
    this.verifying -= bodies.length;

    const added: Uint8Array[] = [];
    const results = bodies.map((body, i): SubmitResult => {
      const { metadata, code = UNKNOWN_SENDER } = verified[i] ?? {};
      if (metadata !== undefined) return this.accept(body, metadata, added);
      return code === UNKNOWN_SENDER ? BUSY : { status: "rejected", code };
    });

    if (added.length > 0) send(added);
    if (!results.some((it) => it.status === "received") || (await this.save())) return results;
    return results.map((it) => (it.status === "received" ? BUSY : it));
  }

  private accept(body: Uint8Array, metadata: TransactionMetadata, added: Uint8Array[]): SubmitResult {
    const { txid, sender, validUntil } = metadata;
    if (this.pending.has(bytesToKey(txid))) return { status: "received", txid };
    if (!this.options.check.mayPublish(metadata)) return { status: "rejected", code: "OUTSIDE_WINDOW" };
    const isFull = this.pending.size >= TRANSACTIONS_MAX || this.bytes + body.length > BYTES_MAX;
    if (isFull || this.isClosed) return BUSY;
    this.add({ txid, sender, validUntil, body }, this.options.now() + RESEND_AFTER);
    added.push(body);
    return { status: "received", txid };
  }

  private add(entry: Entry, sendAt: bigint): void {
    this.pending.set(bytesToKey(entry.txid), { entry, sendAt });
    this.bytes += entry.body.length;
    this.timer ??= setTimeout(() => this.sweep(), SWEEP_MS);
  }

  /** Finished transactions stay in the file until the next write. After a restart, this drops them again. */
  private sweep(): void {
    const { check, isInBlock, send } = this.options;
    const now = this.options.now();
    const due: Uint8Array[] = [];
    for (const [key, item] of this.pending) {
      const { entry } = item;
      if (now >= entry.validUntil || isInBlock(entry.txid)) {
        this.pending.delete(key);
        this.bytes -= entry.body.length;
        // Peers would ignore a whole bundle for one transaction that fails their checks.
      } else if (now >= item.sendAt && check.mayPublish(entry)) {
        item.sendAt = now + RESEND_AFTER;
        due.push(entry.body);
      }
    }
    if (due.length > 0) send(due);
    this.timer = this.pending.size === 0 ? undefined : setTimeout(() => this.sweep(), SWEEP_MS);
  }

  /** Resolves to whether everything that is pending now has become durable. */
  private save(): Promise<boolean> {
    if (this.isClosed) return Promise.resolve(false);
    this.nextWrite ??= this.lastWrite.then(async () => {
      this.nextWrite = undefined;
      try {
        await this.write();
        return true;
      } catch (error) {
        this.options.warn(`cannot write ${this.options.path}, so submissions get "busy": ${error}`);
        return false;
      }
    });
    this.lastWrite = this.nextWrite;
    return this.nextWrite;
  }

  private async write(): Promise<void> {
    const { disk, path } = this.options;
    const payloads = [...this.pending.values()].map((it) => encode(entrySchema, it.entry));
    const frames = new Uint8Array(payloads.reduce((sum, it) => sum + FRAME_HEADER_BYTES + it.length, 0));
    let at = 0;
    for (const payload of payloads) {
      frames.set(payload, at + FRAME_HEADER_BYTES);
      at = sealFrame(frames, at, payload.length, at);
    }

    const file = disk.open(`${path}.new`, "write");
    try {
      file.truncate(0);
      await file.writeAsync(frames, 0);
      await file.sync();
    } finally {
      file.close();
    }

    disk.rename(`${path}.new`, path);
    await disk.syncDirectory(dirname(path));
  }

  private read(): readonly Entry[] {
    const { disk, path, warn } = this.options;
    if (!disk.list(dirname(path)).includes(basename(path))) return [];
    const file = disk.open(path, "read");
    const frames = file.read(0, file.size());
    file.close();
    const entries: Entry[] = [];
    for (let at = 0; at < frames.length;) {
      const payload = readFrame(frames, at, at);
      const entry = payload && decode(entrySchema, payload);
      if (payload === undefined || entry === undefined || isRejection(entry)) {
        warn(`${path} is damaged from byte ${at} on; clients must submit their pending transactions again`);
        break;
      }
      entries.push(entry);
      at += FRAME_HEADER_BYTES + payload.length;
    }
    return entries;
  }
}
