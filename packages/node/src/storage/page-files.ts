/**
 * T-15: the pages of the Merkle tree, in append-only files. An address is a file number and an offset. Each run
 * starts a new file, so a write that a crash has torn is never next to a later page.
 */
import { dirname, join } from "node:path";
import type { PageStore } from "@touchmark/engine";
import { NodeError } from "../runtime/errors.ts";
import type { Disk, DiskFile } from "./disk.ts";
import { FRAME_HEADER_BYTES, frameBytes, isFrameIntact, sealFrame } from "./record-frame.ts";

const MIB = 1024 * 1024;
export const DEFAULT_TREE_CACHE_BYTES: number = 128 * MIB;
/** The addresses of one file. */
const FILE_RANGE = 64 * MIB;
/** A file's size limit is this times the number of files, so that a small tree takes little space. */
const FILE_BYTES_STEP = 2 * MIB;
/** Pages are collected up to this size before they are written. No page is larger. */
const BUFFER_BYTES = 256 * 1024;
/** Most pages take one read of this size. */
const FIRST_READ_BYTES = 2_048;
const OPEN_FILES_MAX = 1_024;
/** Limits the time of the next flush while a whole tree is being written. */
const UNSYNCED_FILES_MAX = 8;
const FILE_NAME = /^(\d+)\.pages$/;
const FILE_NAME_DIGITS = 9;
/** T-17: makes the next start delete the pages and build them again. */
const REBUILD_MARKER = "REBUILD";

export interface PageFilesOptions {
  readonly disk: Disk;
  /** If false, files are not synced. */
  readonly sync: boolean;
  /** Replaces the step by which the size limit of a file grows. */
  readonly segmentBytes?: number | undefined;
}

export function treeDirectory(database: string): string {
  return join(database, "tree");
}

function fileOf(address: number): number {
  return Math.floor(address / FILE_RANGE);
}

export class PageFiles implements PageStore {
  private readonly directory: string;
  private readonly options: PageFilesOptions;
  /** The numbers of the existing files, ascending. */
  private readonly numbers: Set<number>;
  private readonly openFiles = new Map<number, DiskFile>();
  private readonly unsynced = new Set<number>();
  private syncing: ReadonlySet<number> = new Set();
  private hasNewFile = false;
  private readonly retained = new Set<{ readonly first: number; readonly last: number }>();
  private firstNeeded = 0;
  private readonly removals = new Set<Promise<unknown>>();
  private readonly readBuffer = new Uint8Array(BUFFER_BYTES);
  private readonly readWords = new Uint32Array(this.readBuffer.buffer, FRAME_HEADER_BYTES);
  private readonly writeBuffer = new Uint8Array(BUFFER_BYTES);
  private readonly writeWords = new Uint32Array(this.writeBuffer.buffer);
  /** The address of the first page in the write buffer. */
  private bufferStart: number;
  end: number;

  /** Changes nothing on disk until a page is written or released. */
  constructor(directory: string, options: PageFilesOptions) {
    this.directory = directory;
    this.options = options;
    const names = this.attempt(() => options.disk.list(directory));
    const numbers = names.flatMap((it) => FILE_NAME.exec(it)?.slice(1).map(Number) ?? []);
    this.numbers = new Set(numbers.sort((a, b) => a - b));
    this.end = ((numbers.at(-1) ?? 0) + 1) * FILE_RANGE;
    this.bufferStart = this.end;
  }

  /** Opens the pages of a chain database. Deletes them if the previous run found damage. */
  static async open(database: string, options: PageFilesOptions): Promise<PageFiles> {
    const files = new PageFiles(treeDirectory(database), options);
    if (options.disk.list(files.directory).includes(REBUILD_MARKER)) {
      files.releaseBefore(files.end);
      await Promise.all(files.removals);
      await options.disk.remove(join(files.directory, REBUILD_MARKER));
    }
    return files;
  }

  append(page: Uint32Array): number {
    const size = FRAME_HEADER_BYTES + page.byteLength;
    const limit = (this.numbers.size + 1) * (this.options.segmentBytes ?? FILE_BYTES_STEP);
    const offset = this.end - fileOf(this.end) * FILE_RANGE;
    if (offset >= limit || offset + size >= FILE_RANGE) this.startFile();
    if (this.end - this.bufferStart + size > BUFFER_BYTES) this.writeBuffered();
    const address = this.end;
    const at = address - this.bufferStart;
    this.writeWords.set(page, (at + FRAME_HEADER_BYTES) / page.BYTES_PER_ELEMENT);
    sealFrame(this.writeBuffer, at, page.byteLength, address);
    this.end += size;
    return address;
  }

  read(address: number): Uint32Array | undefined {
    if (address >= this.bufferStart) this.writeBuffered();
    const number = fileOf(address);
    if (!this.numbers.has(number)) return undefined;
    const buffer = this.readBuffer;
    const isComplete = this.attempt(() => {
      const file = this.file(number);
      const offset = address - number * FILE_RANGE;
      const length = file.readInto(buffer, offset, FIRST_READ_BYTES);
      const size = frameBytes(buffer, 0);
      return size <= length || (size <= BUFFER_BYTES && file.readInto(buffer, offset, size) === size);
    });
    if (!isComplete || !isFrameIntact(buffer, 0, address)) return undefined;
    const pageBytes = frameBytes(buffer, 0) - FRAME_HEADER_BYTES;
    return this.readWords.subarray(0, pageBytes / Uint32Array.BYTES_PER_ELEMENT);
  }

  releaseBefore(address: number): void {
    if (fileOf(address) === this.firstNeeded) return;
    this.firstNeeded = fileOf(address);
    this.removeUnneeded();
  }

  retainFrom(address: number): () => void {
    const range = { first: fileOf(address), last: fileOf(this.end) };
    this.retained.add(range);
    return () => {
      this.retained.delete(range);
      this.removeUnneeded();
    };
  }

  damaged(part: "page" | "entry", detail: string): NodeError {
    const { directory } = this;
    try {
      this.options.disk.open(join(directory, REBUILD_MARKER), "write").close();
    } catch {
      // Without the marker, the next run finds the same damage again.
    }
    if (part === "entry") return new NodeError("STORE_CORRUPT", { at: dirname(directory), detail });
    return new NodeError("TREE_DAMAGED", { at: directory, detail });
  }

  /** N-392: writes the buffered pages, and returns the files and directories that a flush must sync. */
  takeUnsynced(): readonly string[] {
    this.writeBuffered();
    const paths = [...this.unsynced].map((it) => this.pathOf(it));
    if (this.hasNewFile) paths.push(this.directory, dirname(this.directory));
    // The flush runs on another thread, and fails if one of its files is removed.
    this.syncing = new Set(this.unsynced);
    this.unsynced.clear();
    this.hasNewFile = false;
    return this.options.sync ? paths : [];
  }

  async close(): Promise<void> {
    for (const number of this.openFiles.keys()) this.closeFile(number);
    await Promise.all(this.removals);
  }

  private pathOf(number: number): string {
    return join(this.directory, `${`${number}`.padStart(FILE_NAME_DIGITS, "0")}.pages`);
  }

  private file(number: number): DiskFile {
    const open = this.openFiles.get(number);
    if (open !== undefined) return open;
    if (this.openFiles.size >= OPEN_FILES_MAX) {
      // The kernel can forget the write error of a file that is no longer open.
      const idle = [...this.openFiles.keys()].find((it) => !this.unsynced.has(it));
      if (idle !== undefined) this.closeFile(idle);
    }
    const file = this.options.disk.open(this.pathOf(number), number === fileOf(this.end) ? "write" : "read");
    this.openFiles.set(number, file);
    return file;
  }

  private closeFile(number: number): void {
    this.openFiles.get(number)?.close();
    this.openFiles.delete(number);
  }

  private writeBuffered(): void {
    const { bufferStart, end } = this;
    if (end === bufferStart) return;
    const number = fileOf(bufferStart);
    this.attempt(() => {
      if (this.numbers.size === 0) this.options.disk.createDirectory(this.directory);
      this.file(number).write(this.writeBuffer.subarray(0, end - bufferStart), bufferStart % FILE_RANGE);
    });
    this.hasNewFile ||= !this.numbers.has(number);
    this.numbers.add(number);
    if (this.options.sync) this.unsynced.add(number);
    this.bufferStart = end;
  }

  private startFile(): void {
    this.writeBuffered();
    this.end = (fileOf(this.end) + 1) * FILE_RANGE;
    this.bufferStart = this.end;
    const [oldest] = this.unsynced;
    if (oldest === undefined || this.unsynced.size < UNSYNCED_FILES_MAX) return;
    this.attempt(() => this.file(oldest).syncBlocking());
    this.unsynced.delete(oldest);
  }

  private removeUnneeded(): void {
    // N-700: a peer can lease thousands of ranges, so the files and the ranges are read side by side.
    const ranges = [...this.retained].sort((a, b) => a.first - b.first).values();
    let range = ranges.next().value;
    for (const number of this.numbers) {
      if (number >= this.firstNeeded) break;
      while (range !== undefined && range.last < number) range = ranges.next().value;
      if (this.syncing.has(number) || (range !== undefined && range.first <= number)) continue;
      this.closeFile(number);
      this.numbers.delete(number);
      this.unsynced.delete(number);
      // The next run removes a file that is left over.
      const removal = this.options.disk.remove(this.pathOf(number)).catch(() => undefined);
      this.removals.add(removal);
      void removal.then(() => this.removals.delete(removal));
    }
  }

  private attempt<T>(action: () => T): T {
    try {
      return action();
    } catch (cause) {
      throw new NodeError("STORE_IO", { at: this.directory, cause });
    }
  }
}
