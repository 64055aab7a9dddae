/**
 * N-102: The remote signer's double-signing protection: a file that records what the key has signed. The key
 * may sign only one message per "slot", such as a batch number.
 */
import { existsSync, readFileSync, truncateSync } from "node:fs";
import { type FileHandle, open, rename } from "node:fs/promises";
import { crc32 } from "node:zlib";
import { finalBody, laneBatchBody } from "@touchmark/consensus";
import { bytesToHex, DIGEST_BYTES, DOMAIN_PREFIX, decode, isRejection } from "@touchmark/core";
import { syncDirectoryOf, writePrivateFile } from "../runtime/durable-file.ts";
import { NodeError } from "../runtime/errors.ts";

/**
 * N-102: A parsed signing payload (W-9, M-1): the domain type, chain id and epoch, followed by the fields.
 * The signer parses the payload itself, so it does not have to trust the node about what a digest stands for.
 */
export interface SigningPayload {
  readonly chainId: string;
  /** Undefined for message types that cannot conflict. */
  readonly slot: SigningSlot | undefined;
}

/** S-3, P-7: A position, such as a batch number or a vote's height and view, that may be signed only once. */
export interface SigningSlot {
  readonly type: string;
  /** The numbers that identify the slot within its type. They increase over time for an honest validator. */
  readonly at: readonly number[];
  /** P-4: Set for votes, so that the signer can reject a vote in a view that the validator has left. */
  readonly view: { readonly epoch: number; readonly view: number } | undefined;
}

/**
 * Types that may be signed any number of times. Including transactions is safe: from a validator key, the
 * ledger accepts only readiness, key registration and evidence operations (L-7).
 */
const UNSLOTTED_TYPES: ReadonlySet<string> = new Set([
  "complaint",
  "pong",
  "hello",
  "hello-answer",
  "address",
  "transaction",
  "endorsement",
]);
const EPOCH_BYTES = 8;
const NUMBER_BYTES = 8;

/** The chain id is written to the state file, so it must not contain a space or a line break. */
export function isChainId(text: string): boolean {
  return /^[a-z][a-z0-9-]*-[0-9a-f]+$/.test(text);
}

/** Returns undefined if the bytes are not a payload that a validator signs. */
export function parseSigningPayload(bytes: Uint8Array): SigningPayload | undefined {
  const type = lengthPrefixedAt(bytes, 0);
  const chainId = lengthPrefixedAt(bytes, type?.end ?? bytes.length);
  if (type === undefined || chainId === undefined) return undefined;
  if (!type.value.startsWith(DOMAIN_PREFIX) || !isChainId(chainId.value)) return undefined;
  const name = type.value.slice(DOMAIN_PREFIX.length);
  const epoch = numberAt(bytes, chainId.end);
  if (UNSLOTTED_TYPES.has(name)) return { chainId: chainId.value, slot: undefined };
  const slot = epoch === undefined ? undefined : slotOf(name, epoch, bytes.slice(chainId.end + EPOCH_BYTES));
  return slot === undefined ? undefined : { chainId: chainId.value, slot };
}

function slotOf(type: string, epoch: number, fields: Uint8Array): SigningSlot | undefined {
  switch (type) {
    case "batch": {
      const body = decode(laneBatchBody, fields);
      return isRejection(body) ? undefined : { type, at: [body.seq], view: undefined };
    }
    case "final": {
      const body = decode(finalBody, fields);
      return isRejection(body) ? undefined : { type, at: [body.height], view: undefined };
    }
    case "viewfinal": {
      const view = numberAt(fields, 0);
      const body = decode(finalBody, fields.slice(NUMBER_BYTES));
      if (view === undefined || isRejection(body)) return undefined;
      return { type, at: [body.height, epoch, view], view: { epoch, view } };
    }
    case "preprepare":
    case "prepare":
    case "commit": {
      const view = numberAt(fields, 0);
      const height = numberAt(fields, NUMBER_BYTES);
      const hasValidLength = fields.length === 2 * NUMBER_BYTES + DIGEST_BYTES;
      if (!hasValidLength || view === undefined || height === undefined) return undefined;
      return { type, at: [height, epoch, view], view: { epoch, view } };
    }
    case "viewchange":
    case "newview": {
      const view = numberAt(fields, 0);
      return view === undefined ? undefined : { type, at: [epoch, view], view: undefined };
    }
    default:
      return undefined;
  }
}

function lengthPrefixedAt(
  bytes: Uint8Array,
  at: number,
): { readonly value: string; readonly end: number } | undefined {
  const length = bytes[at];
  if (length === undefined || bytes.length < at + 1 + length) return undefined;
  // latin1 maps bytes one to one, so different bytes never give equal strings.
  const value = Buffer.from(bytes.subarray(at + 1, at + 1 + length)).toString("latin1");
  return { value, end: at + 1 + length };
}

function numberAt(bytes: Uint8Array, at: number): number | undefined {
  if (bytes.length < at + NUMBER_BYTES) return undefined;
  const value = new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(at);
  return value <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(value) : undefined;
}

/** The number of signed slots to remember, enough for a few thousand heights. Older slots are rejected. */
const SLOTS_MAX = 16_384;
/** The number of epochs for which the latest view change is remembered. */
const EPOCHS_MAX = 64;
/** The file is compacted when its line count exceeds this multiple of the number of slots to remember. */
const LINES_PER_SLOT_MAX = 8;

export type SigningRejection = "WRONG_CHAIN" | "DOUBLE_SIGN" | "STALE_VIEW" | "TOO_OLD";

interface Entry {
  readonly slot: SigningSlot;
  readonly digest: string;
}

interface Pending extends Entry {
  readonly number: number;
}

function nameOf({ type, at }: SigningSlot): string {
  return `${type} ${at.join(" ")}`;
}

/** Compares positions lexicographically. */
function isAtOrBefore(a: readonly number[], b: readonly number[]): boolean {
  const at = a.findIndex((it, i) => it !== b[i]);
  return at < 0 || (a[at] ?? 0) < (b[at] ?? 0);
}

/**
 * A node can crash between receiving a signature and writing it to its WAL, so recording takes two steps. A
 * signature is returned immediately and its slot is pending. Before the node sends the message, it asks the
 * signer to persist the slot. If the node disconnects while a slot is pending, the message was never sent, so
 * the slot can be signed again.
 */
export class SigningState {
  private readonly path: string;
  private readonly slotsMax: number;
  private readonly persisted = new Map<string, Entry>();
  private readonly pending = new Map<string, Pending>();
  /** For each message type, the latest forgotten slot. Slots up to it can no longer be signed. */
  private readonly evictedUpTo = new Map<string, readonly number[]>();
  private readonly views = new Map<number, number>();
  private chainId: string | undefined;
  private lines = 0;
  private file: FileHandle;
  private writing: Promise<void> = Promise.resolve();

  private constructor(path: string, file: FileHandle, slotsMax: number) {
    this.slotsMax = slotsMax;
    this.path = path;
    this.file = file;
  }

  /** A missing file is an error unless `isNew` is set, because the key's signatures would be unknown. */
  static async open(path: string, isNew: boolean, slotsMax: number = SLOTS_MAX): Promise<SigningState> {
    if (isNew === existsSync(path)) {
      throw new NodeError(isNew ? "SIGNING_STATE_EXISTS" : "SIGNING_STATE_MISSING", { at: path });
    }
    if (isNew) writePrivateFile(path, "");
    const text = readCompleteLines(path);
    const state = new SigningState(path, await open(path, "a"), slotsMax);
    try {
      for (const line of text.split("\n").slice(0, -1)) state.loadLine(line);
      // A signer that was killed may have written lines without syncing them, and they now count as persisted.
      await state.file.datasync();
      return state;
    } catch (error) {
      await state.close();
      throw error;
    }
  }

  /** N-577: Rejects other chains even before the first slot is signed. */
  restrictTo(chainId: string): void {
    if (chainId !== (this.chainId ?? chainId)) {
      const detail = `the signing state belongs to ${this.chainId}, not ${chainId}`;
      throw new NodeError("CONFIG_INVALID", { at: "--chain", detail });
    }
    this.chainId = chainId;
  }

  async close(): Promise<void> {
    await this.writing.finally(() => this.file.close());
  }

  /**
   * Reserves the payload's slot under the request number, or returns why it must not be signed. The same digest
   * may be signed again. A slot at or before an evicted one is refused, because a conflict cannot be ruled out.
   */
  reserve(
    { chainId, slot }: SigningPayload,
    digest: Uint8Array,
    number: number,
  ): SigningRejection | undefined {
    if (chainId !== (this.chainId ?? chainId)) return "WRONG_CHAIN";
    if (slot === undefined) return undefined;

    const name = nameOf(slot);
    const text = bytesToHex(digest);
    const existing = this.persisted.get(name) ?? this.pending.get(name);
    if (existing !== undefined) return existing.digest === text ? undefined : "DOUBLE_SIGN";

    const evicted = this.evictedUpTo.get(slot.type);
    if (evicted !== undefined && isAtOrBefore(slot.at, evicted)) return "TOO_OLD";
    const { view } = slot;
    if (view !== undefined && view.view < this.minViewOf(view.epoch)) return "STALE_VIEW";

    this.chainId ??= chainId;
    this.pending.set(name, { slot, digest: text, number });
    return undefined;
  }

  /** Persists all pending slots up to this request number. */
  persist(number: number): Promise<void> {
    const entries = [...this.pending.values()].filter((it) => it.number <= number);
    for (const entry of entries) {
      this.pending.delete(nameOf(entry.slot));
      this.retain(entry);
    }
    this.writing = this.writing.then(() => this.write(entries));
    return this.writing;
  }

  /** Frees the slots that were never persisted. Call this when the node disconnects. */
  discardPending(): void {
    this.pending.clear();
  }

  private async write(entries: readonly Entry[]): Promise<void> {
    if (entries.length === 0) return;
    if (this.lines + entries.length > LINES_PER_SLOT_MAX * this.slotsMax) {
      await this.compact();
      return;
    }
    const head = this.lines === 0 ? this.header : "";
    this.lines += entries.length;
    await this.file.appendFile(head + entries.map(lineOf).join(""));
    await this.file.datasync();
  }

  private get header(): string {
    return withChecksum(`chain ${this.chainId ?? ""}`);
  }

  /** Atomically replaces the file with the retained entries. */
  private async compact(): Promise<void> {
    const evictedUpTo = [...this.evictedUpTo].map(([type, at]) =>
      withChecksum(`floor ${type} ${at.join(" ")}`),
    );
    const entries = [...this.persisted.values()];
    const tempFile = await open(`${this.path}.new`, "w", 0o600);
    await tempFile.appendFile(this.header + evictedUpTo.join("") + entries.map(lineOf).join(""));
    await tempFile.datasync();
    await rename(`${this.path}.new`, this.path);
    syncDirectoryOf(this.path);
    await this.file.close();
    this.file = tempFile;
    this.lines = entries.length;
  }

  private retain(entry: Entry): void {
    this.persisted.set(nameOf(entry.slot), entry);
    this.trackViewChange(entry.slot);
    if (this.persisted.size <= this.slotsMax) return;
    const [oldest] = this.persisted;
    if (oldest === undefined) return;
    const [name, { slot }] = oldest;
    this.persisted.delete(name);
    const evicted = this.evictedUpTo.get(slot.type);
    if (evicted === undefined || !isAtOrBefore(slot.at, evicted)) this.evictedUpTo.set(slot.type, slot.at);
  }

  /** P-4: A VIEW-CHANGE promises that the validator signs nothing new in earlier views. */
  private trackViewChange({ type, at: [epoch = 0, view = 0] }: Pick<SigningSlot, "type" | "at">): void {
    if (type !== "viewchange") return;
    this.views.set(epoch, Math.max(view, this.views.get(epoch) ?? 0));
    const [oldest = 0] = this.views.keys();
    if (this.views.size > EPOCHS_MAX) this.views.delete(oldest);
  }

  private minViewOf(epoch: number): number {
    let view = this.views.get(epoch) ?? 0;
    for (const { slot } of this.pending.values()) {
      const [slotEpoch, targetView = 0] = slot.at;
      if (slot.type === "viewchange" && slotEpoch === epoch) view = Math.max(view, targetView);
    }
    return view;
  }

  private loadLine(line: string): void {
    const [checksum, kind = "", ...rest] = line.split(" ");
    if (checksum !== checksumOf(line.slice(line.indexOf(" ") + 1))) {
      throw new NodeError("SIGNING_STATE_CORRUPT", { at: this.path });
    }
    if (kind === "chain") this.chainId = rest.join(" ");
    else if (kind === "floor") {
      const [type = "", ...at] = rest;
      this.evictedUpTo.set(type, at.map(Number));
      this.trackViewChange({ type, at: at.map(Number) });
    } else {
      this.lines += 1;
      const at = rest.slice(0, -1).map(Number);
      this.retain({ slot: { type: kind, at, view: undefined }, digest: rest.at(-1) ?? "" });
    }
  }
}

function checksumOf(text: string): string {
  return crc32(text).toString(16).padStart(8, "0");
}

function withChecksum(text: string): string {
  return `${checksumOf(text)} ${text}\n`;
}

function lineOf({ slot, digest }: Entry): string {
  return withChecksum(`${nameOf(slot)} ${digest}`);
}

/** Truncates a partial last line, which was never acknowledged as durable. */
function readCompleteLines(path: string): string {
  const bytes = readFileSync(path);
  const end = bytes.lastIndexOf(10) + 1;
  if (end < bytes.length) truncateSync(path, end);
  return bytes.subarray(0, end).toString("latin1");
}
