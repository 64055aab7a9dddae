/** An in-memory disk that knows which changes are durable, and can show what a crash would leave. */
import { basename, dirname } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Prng } from "@touchmark/core";
import { type Disk, type DiskFile, type OpenMode, SECTOR_BYTES } from "../../src/storage/disk.ts";

/** A write of at most one sector, or a truncation to `position` if `bytes` is undefined. */
interface FileChange {
  readonly position: number;
  readonly bytes: Uint8Array | undefined;
}

function applyChanges(content: Uint8Array, changes: readonly FileChange[]): Uint8Array {
  if (changes.length === 0) return content;
  const endOf = ({ position, bytes }: FileChange) => position + (bytes?.length ?? 0);
  const result = new Uint8Array(changes.reduce((max, it) => Math.max(max, endOf(it)), content.length));
  result.set(content);
  let size = content.length;
  for (const change of changes) {
    if (change.bytes === undefined) result.fill(0, change.position);
    else result.set(change.bytes, change.position);
    size = change.bytes === undefined ? change.position : Math.max(size, endOf(change));
  }
  return result.subarray(0, size);
}

function splitIntoSectors(bytes: Uint8Array, position: number): readonly FileChange[] {
  const changes: FileChange[] = [];
  for (let at = 0; at < bytes.length;) {
    const end = at + SECTOR_BYTES - ((position + at) % SECTOR_BYTES);
    changes.push({ position: position + at, bytes: new Uint8Array(bytes.subarray(at, end)) });
    at = end;
  }
  return changes;
}

/** The arrays are replaced and never modified, so copies of a disk can share them. */
class Inode {
  durable: Uint8Array;
  current: Uint8Array;
  unsynced: readonly FileChange[] = [];

  constructor(content: Uint8Array = new Uint8Array()) {
    this.durable = content;
    this.current = content;
  }

  change(changes: readonly FileChange[]): void {
    this.current = applyChanges(this.current, changes);
    this.unsynced = [...this.unsynced, ...changes];
  }

  persist(changes: readonly FileChange[]): void {
    const synced = new Set(changes);
    const isSynced = (it: FileChange) => synced.has(it);
    this.durable = applyChanges(this.durable, this.unsynced.filter(isSynced));
    this.unsynced = this.unsynced.filter((it) => !isSynced(it));
  }
}

type Entry = Inode | "directory";

/** An atomic change to one directory. An undefined entry removes the path. */
interface DirectoryChange {
  readonly directory: string;
  readonly entries: readonly (readonly [path: string, entry: Entry | undefined])[];
}

function applyEntries(entries: Map<string, Entry>, change: DirectoryChange): void {
  for (const [path, entry] of change.entries) {
    if (entry === undefined) entries.delete(path);
    else entries.set(path, entry);
  }
}

function diskError(code: string, path: string): Error {
  return Object.assign(new Error(`${code}: ${path}`), { code });
}

/** Paths are absolute. Only `/` exists at first. */
export class SimulatedDisk implements Disk {
  private readonly entries = new Map<string, Entry>();
  private readonly durableEntries = new Map<string, Entry>();
  private unsynced: DirectoryChange[] = [];
  /** Called after every change and every sync: at each point where a crash has a different result. */
  onBoundary: (operation: string) => void = () => undefined;
  /** A planted fault: the syncs for which this returns true report success and do nothing. */
  skipsSync: (kind: "file" | "write-through" | "directory", path: string) => boolean = () => false;
  /** While set, every change and sync fails with this error code, such as ENOSPC. */
  failure: string | undefined;

  /** What a power loss leaves now: none, all or a random subset of the unsynced sectors and entries. */
  afterPowerLoss(prng: Prng): SimulatedDisk {
    const someOf = <T>(changes: readonly T[]): readonly T[] => {
      const keptOfFour = prng.below(5);
      return changes.filter(() => prng.below(4) < keptOfFour);
    };
    const entries = new Map(this.durableEntries);
    for (const change of someOf(this.unsynced)) applyEntries(entries, change);
    const isReachable = (path: string): boolean =>
      path === "/" || (entries.has(path) && isReachable(dirname(path)));
    const disk = new SimulatedDisk();
    for (const [path, it] of entries) {
      if (!isReachable(path)) continue;
      const entry = it === "directory" ? it : new Inode(applyChanges(it.durable, someOf(it.unsynced)));
      disk.entries.set(path, entry);
      disk.durableEntries.set(path, entry);
    }
    return disk;
  }

  /** What `kill -9` leaves now: every change is visible, but unsynced changes are still not durable. */
  afterKill(): SimulatedDisk {
    const copies = new Map<Inode, Inode>();
    const copyOf = (entry: Entry): Entry => {
      if (entry === "directory") return entry;
      const copy = copies.get(entry) ?? Object.assign(new Inode(), entry);
      copies.set(entry, copy);
      return copy;
    };
    const disk = new SimulatedDisk();
    for (const [path, entry] of this.entries) disk.entries.set(path, copyOf(entry));
    for (const [path, entry] of this.durableEntries) disk.durableEntries.set(path, copyOf(entry));
    disk.unsynced = this.unsynced.map(({ directory, entries }) => ({
      directory,
      entries: entries.map(([path, entry]) => [path, entry && copyOf(entry)]),
    }));
    return disk;
  }

  list(directory: string): readonly string[] {
    return [...this.entries.keys()].filter((it) => dirname(it) === directory).map((it) => basename(it));
  }

  createDirectory(path: string): void {
    if (path === "/" || this.entries.has(path)) return;
    this.createDirectory(dirname(path));
    this.changeDirectory("create", path, [[path, "directory"]]);
  }

  open(path: string, mode: OpenMode): DiskFile {
    if (mode === "write" && !this.entries.has(path))
      this.changeDirectory("create", path, [[path, new Inode()]]);
    const inode = this.inodeAt(path);
    const change = (operation: string, changes: readonly FileChange[]) => {
      if (mode === "read") throw diskError("EBADF", path);
      this.perform(operation, path, () => inode.change(changes));
      return changes;
    };
    const persist = (kind: "file" | "write-through", changes: readonly FileChange[]) =>
      this.perform("sync", path, () => inode.persist(this.skipsSync(kind, path) ? [] : changes));
    return {
      size: () => inode.current.length,
      read: (position, length) => inode.current.slice(position, position + length),
      readInto: (bytes, position, length) => {
        const part = inode.current.subarray(position, position + length);
        bytes.set(part);
        return part.length;
      },
      write: (bytes, position) => {
        const changes = change("write", splitIntoSectors(bytes, position));
        if (mode === "write-through") persist(mode, changes);
      },
      writeAsync: async (bytes, position) => {
        await nextTurn();
        const changes = change("write", splitIntoSectors(bytes, position));
        await nextTurn();
        if (mode === "write-through") persist(mode, changes);
      },
      truncate: (size) => void change("truncate", [{ position: size, bytes: undefined }]),
      sync: async () => {
        // A sync covers only the writes that completed before it started.
        const { unsynced } = inode;
        await nextTurn();
        persist("file", unsynced);
      },
      syncBlocking: () => persist("file", inode.unsynced),
      close: () => undefined,
      [Symbol.dispose]: () => undefined,
    };
  }

  rename(from: string, to: string): void {
    this.changeDirectory("rename", to, [
      [from, undefined],
      [to, this.inodeAt(from)],
    ]);
  }

  async remove(path: string): Promise<void> {
    await nextTurn();
    this.inodeAt(path);
    this.changeDirectory("remove", path, [[path, undefined]]);
  }

  async syncDirectory(path: string): Promise<void> {
    const changes = this.unsynced.filter((it) => it.directory === path);
    await nextTurn();
    this.persistEntries(path, changes);
  }

  /** Syncs a file or a directory before it returns. */
  syncPath(path: string): void {
    const changes = this.unsynced.filter((it) => it.directory === path);
    if (this.entries.get(path) === "directory") this.persistEntries(path, changes);
    else this.open(path, "read").syncBlocking();
  }

  private persistEntries(path: string, changes: readonly DirectoryChange[]): void {
    this.perform("sync directory", path, () => {
      if (this.skipsSync("directory", path)) return;
      for (const it of this.unsynced) if (changes.includes(it)) applyEntries(this.durableEntries, it);
      this.unsynced = this.unsynced.filter((it) => !changes.includes(it));
    });
  }

  private inodeAt(path: string): Inode {
    const entry = this.entries.get(path);
    if (entry instanceof Inode) return entry;
    throw diskError(entry === undefined ? "ENOENT" : "EISDIR", path);
  }

  private changeDirectory(operation: string, path: string, entries: DirectoryChange["entries"]): void {
    const change = { directory: dirname(path), entries };
    if (change.directory !== "/" && !this.entries.has(change.directory)) throw diskError("ENOENT", path);
    this.perform(operation, path, () => {
      applyEntries(this.entries, change);
      this.unsynced.push(change);
    });
  }

  private perform(operation: string, path: string, apply: () => void): void {
    if (this.failure !== undefined) throw diskError(this.failure, path);
    apply();
    this.onBoundary(`${operation} ${path}`);
  }
}
