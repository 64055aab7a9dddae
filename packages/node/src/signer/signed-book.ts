import { closeSync, existsSync, ftruncateSync, openSync, readFileSync } from "node:fs";
import { type FileHandle, open, rename } from "node:fs/promises";
import { crc32 } from "node:zlib";
import { bytesToHex } from "@touchmark/core";
import { syncDirectoryOf, writeOwnFile } from "../config/own-file.ts";
import { NodeError } from "../runtime/errors.ts";
import type { SignedPlace, SignedText } from "./signed-text.ts";

/** As many places as some thousand heights have; whatever is older is refused unseen. */
const PLACES_MAX = 16_384;
/** Of which the view that was left is remembered. */
const EPOCHS_MAX = 64;
/** Then the file is written anew. */
const LINES_A_PLACE_MAX = 8;

export type BookRefusal = "OTHER_CHAIN" | "SIGNED_OTHERWISE" | "VIEW_LEFT" | "TOO_OLD";

interface Entry {
  readonly place: SignedPlace;
  readonly digest: string;
}

interface Pending extends Entry {
  readonly number: number;
}

function nameOf({ type, at }: SignedPlace): string {
  return `${type} ${at.join(" ")}`;
}

/** Whether a comes behind b, or is it. */
function isBehind(a: readonly number[], b: readonly number[]): boolean {
  const at = a.findIndex((it, i) => it !== b[i]);
  return at < 0 || (a[at] ?? 0) < (b[at] ?? 0);
}

/**
 * N-102: what this key has signed, in a file of lines with a checksum each.
 *
 * Two steps, since a node may crash between a signature and its own log. A signature is given at once, and its place
 * is *pending*. Before anything leaves the node it asks that its places be *bound*: only then do they stand on the
 * disk. What was pending when the node went has left nobody, and may be signed anew.
 */
export class SignedBook {
  private readonly path: string;
  private readonly placesMax: number;
  private readonly bound = new Map<string, Entry>();
  private readonly pending = new Map<string, Pending>();
  /** Of each type the last place that isn't kept any more. */
  private readonly floors = new Map<string, readonly number[]>();
  private readonly views = new Map<number, number>();
  private chainId: string | undefined;
  private lines = 0;
  private file: FileHandle;
  private writing: Promise<void> = Promise.resolve();

  private constructor(path: string, file: FileHandle, placesMax: number) {
    this.placesMax = placesMax;
    this.path = path;
    this.file = file;
  }

  /** A book that is missing isn't an empty one: what was signed isn't known. */
  static async open(path: string, isNew: boolean, placesMax: number = PLACES_MAX): Promise<SignedBook> {
    if (isNew === existsSync(path))
      throw new NodeError(isNew ? "SIGNER_BOOK_THERE" : "SIGNER_BOOK_LOST", { at: path });
    if (isNew) writeOwnFile(path, "");
    const text = wholeLinesOf(path);
    const book = new SignedBook(path, await open(path, "a"), placesMax);
    for (const line of text.split("\n").slice(0, -1)) book.read(line);
    return book;
  }

  async close(): Promise<void> {
    await this.writing;
    await this.file.close();
  }

  /** Why this must not be signed; nothing where it may be, and then its place is taken under that number. */
  take({ chainId, place }: SignedText, digest: Uint8Array, number: number): BookRefusal | undefined {
    if (chainId !== (this.chainId ?? chainId)) return "OTHER_CHAIN";
    if (place === undefined) return undefined;
    const name = nameOf(place);
    const text = bytesToHex(digest);
    const known = this.bound.get(name) ?? this.pending.get(name);
    if (known !== undefined) return known.digest === text ? undefined : "SIGNED_OTHERWISE";
    const floor = this.floors.get(place.type);
    if (floor !== undefined && isBehind(place.at, floor)) return "TOO_OLD";
    const { view } = place;
    if (view !== undefined && view.view < this.viewLeftFor(view.epoch)) return "VIEW_LEFT";
    this.chainId ??= chainId;
    this.pending.set(name, { place, digest: text, number });
    return undefined;
  }

  /** Once it is durable, everything up to this number is signed for good. */
  bind(number: number): Promise<void> {
    const entries = [...this.pending.values()].filter((it) => it.number <= number);
    for (const entry of entries) {
      this.pending.delete(nameOf(entry.place));
      this.keep(entry);
    }
    this.writing = this.writing.then(() => this.write(entries));
    return this.writing;
  }

  /** The node has gone: whatever wasn't bound has never left it. */
  forgetPending(): void {
    this.pending.clear();
  }

  private async write(entries: readonly Entry[]): Promise<void> {
    if (entries.length === 0) return;
    if (this.lines + entries.length > LINES_A_PLACE_MAX * this.placesMax) {
      await this.rewrite();
      return;
    }
    const head = this.lines === 0 ? this.heading : "";
    this.lines += entries.length;
    await this.file.appendFile(head + entries.map(lineOf).join(""));
    await this.file.datasync();
  }

  private get heading(): string {
    return sealed(`chain ${this.chainId ?? ""}`);
  }

  /** Only what is kept, under another name until it is whole. */
  private async rewrite(): Promise<void> {
    const floors = [...this.floors].map(([type, at]) => sealed(`floor ${type} ${at.join(" ")}`));
    const entries = [...this.bound.values()];
    const draft = await open(`${this.path}.new`, "w", 0o600);
    await draft.appendFile(this.heading + floors.join("") + entries.map(lineOf).join(""));
    await draft.datasync();
    await rename(`${this.path}.new`, this.path);
    syncDirectoryOf(this.path);
    await this.file.close();
    this.file = draft;
    this.lines = entries.length;
  }

  private keep(entry: Entry): void {
    this.bound.set(nameOf(entry.place), entry);
    this.noteView(entry.place);
    if (this.bound.size <= this.placesMax) return;
    const [oldest] = this.bound;
    if (oldest === undefined) return;
    const [name, { place }] = oldest;
    this.bound.delete(name);
    const floor = this.floors.get(place.type);
    if (floor === undefined || !isBehind(place.at, floor)) this.floors.set(place.type, place.at);
  }

  /** P-4: VIEW-CHANGE is the promise to say nothing more in the views below. */
  private noteView({ type, at: [epoch = 0, view = 0] }: Pick<SignedPlace, "type" | "at">): void {
    if (type !== "viewchange") return;
    this.views.set(epoch, Math.max(view, this.views.get(epoch) ?? 0));
    const [oldest = 0] = this.views.keys();
    if (this.views.size > EPOCHS_MAX) this.views.delete(oldest);
  }

  private viewLeftFor(epoch: number): number {
    let view = this.views.get(epoch) ?? 0;
    for (const { place } of this.pending.values()) {
      const [of, left = 0] = place.at;
      if (place.type === "viewchange" && of === epoch) view = Math.max(view, left);
    }
    return view;
  }

  private read(line: string): void {
    const [checksum, kind = "", ...rest] = line.split(" ");
    if (checksum !== checksumOf(line.slice(line.indexOf(" ") + 1))) {
      throw new NodeError("SIGNER_BOOK_DAMAGED", { at: this.path });
    }
    if (kind === "chain") this.chainId = rest.join(" ");
    else if (kind === "floor") {
      const [type = "", ...at] = rest;
      this.floors.set(type, at.map(Number));
      this.noteView({ type, at: at.map(Number) });
    } else {
      this.lines += 1;
      const at = rest.slice(0, -1).map(Number);
      this.keep({ place: { type: kind, at, view: undefined }, digest: rest.at(-1) ?? "" });
    }
  }
}

function checksumOf(text: string): string {
  return crc32(text).toString(16).padStart(8, "0");
}

function sealed(text: string): string {
  return `${checksumOf(text)} ${text}\n`;
}

function lineOf({ place, digest }: Entry): string {
  return sealed(`${nameOf(place)} ${digest}`);
}

/** An end without its line break was never said to be durable: it is cut off. */
function wholeLinesOf(path: string): string {
  const bytes = readFileSync(path);
  const end = bytes.lastIndexOf(10) + 1;
  if (end < bytes.length) {
    const file = openSync(path, "r+");
    ftruncateSync(file, end);
    closeSync(file);
  }
  return bytes.subarray(0, end).toString("latin1");
}
