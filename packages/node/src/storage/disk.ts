/** The file system operations that segment files need. Tests replace them with a disk that can crash. */
import {
  closeSync,
  constants,
  existsSync,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  renameSync,
  write,
  writeSync,
} from "node:fs";
import { open, unlink } from "node:fs/promises";
import { countWork } from "../runtime/work-counters.ts";

/** A disk writes a sector completely or not at all. A power loss can keep any subset of a write's sectors. */
export const SECTOR_BYTES = 512;

/**
 * - `read`: the file must exist.
 * - `write`: creates the file if it is missing. Writes are durable after `sync`.
 * - `write-through`: the file must exist. Each write is durable when it completes.
 */
export type OpenMode = "read" | "write" | "write-through";

export interface DiskFile extends Disposable {
  size(): number;
  /** Returns fewer than `length` bytes only at the end of the file. */
  read(position: number, length: number): Uint8Array;
  /** Like `read`, but into the start of `bytes`. Returns the number of bytes read. */
  readInto(bytes: Uint8Array, position: number, length: number): number;
  /** Blocks the calling thread. */
  write(bytes: Uint8Array, position: number): void;
  /** Writes on the thread pool. `bytes` must not change until the promise settles. */
  writeAsync(bytes: Uint8Array, position: number): Promise<void>;
  truncate(size: number): void;
  /** Makes earlier writes and the size durable, but not the file's directory entry. */
  sync(): Promise<void>;
  syncBlocking(): void;
  close(): void;
}

/** A created, renamed or removed entry is durable only after `syncDirectory` on its parent. */
export interface Disk {
  /** The names in a directory, in any order. Empty if the directory does not exist. */
  list(directory: string): readonly string[];
  /** Also creates missing parents. Does nothing if the directory exists. */
  createDirectory(path: string): void;
  open(path: string, mode: OpenMode): DiskFile;
  /** Atomically renames a file, replacing any file at `to`. */
  rename(from: string, to: string): void;
  remove(path: string): Promise<void>;
  syncDirectory(path: string): Promise<void>;
}

const OPEN_FLAGS: Readonly<Record<OpenMode, number>> = {
  read: constants.O_RDONLY,
  write: constants.O_RDWR | constants.O_CREAT,
  "write-through": constants.O_RDWR | constants.O_DSYNC,
};

/**
 * On macOS, O_DSYNC and the system's fsync leave data in the drive's cache. Node's sync calls use F_FULLFSYNC
 * there, which flushes that whole cache.
 */
export function needsDriveFlush(): boolean {
  return process.platform === "darwin";
}

class LocalFile implements DiskFile {
  private readonly descriptor: number;
  private readonly syncsEachWrite: boolean;

  constructor(path: string, mode: OpenMode) {
    this.descriptor = openSync(path, OPEN_FLAGS[mode], 0o600);
    this.syncsEachWrite = mode === "write-through" && needsDriveFlush();
  }

  size(): number {
    return fstatSync(this.descriptor).size;
  }

  read(position: number, length: number): Uint8Array {
    const bytes = new Uint8Array(length);
    const count = this.readInto(bytes, position, length);
    return count === length ? bytes : bytes.subarray(0, count);
  }

  readInto(bytes: Uint8Array, position: number, length: number): number {
    for (let done = 0; done < length;) {
      const count = readSync(this.descriptor, bytes, done, length - done, position + done);
      if (count === 0) return done;
      done += count;
    }
    return length;
  }

  write(bytes: Uint8Array, position: number): void {
    for (let done = 0; done < bytes.length;) {
      done += writeSync(this.descriptor, bytes, done, bytes.length - done, position + done);
    }
    if (this.syncsEachWrite) fdatasyncSync(this.descriptor);
  }

  writeAsync(bytes: Uint8Array, position: number): Promise<void> {
    return new Promise((resolve, reject) => {
      write(this.descriptor, bytes, 0, bytes.length, position, (error, count) => {
        if (error !== null) reject(error);
        else if (count === bytes.length) resolve(this.syncsEachWrite ? this.flush() : undefined);
        else resolve(this.writeAsync(bytes.subarray(count), position + count));
      });
    });
  }

  truncate(size: number): void {
    ftruncateSync(this.descriptor, size);
  }

  sync(): Promise<void> {
    countWork("synced_write");
    return this.flush();
  }

  private flush(): Promise<void> {
    return new Promise((resolve, reject) => {
      fdatasync(this.descriptor, (error) => (error === null ? resolve() : reject(error)));
    });
  }

  syncBlocking(): void {
    countWork("synced_write");
    fdatasyncSync(this.descriptor);
  }

  close(): void {
    closeSync(this.descriptor);
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

export const localDisk: Disk = {
  list: (directory) => (existsSync(directory) ? readdirSync(directory) : []),
  createDirectory(path) {
    mkdirSync(path, { recursive: true, mode: 0o700 });
  },
  open: (path, mode) => new LocalFile(path, mode),
  rename: renameSync,
  remove: unlink,
  async syncDirectory(path) {
    await using handle = await open(path, "r");
    await handle.sync();
  },
};
