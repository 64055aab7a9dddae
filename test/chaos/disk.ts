/** A tmpfs that can lose its unsynced writes. `record-syncs.c` records the synced ones, by inode. */
import { execFileSync } from "node:child_process";
import {
  constants,
  existsSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import type { Prng } from "@touchmark/core";

export const SYNC_RECORDS = "/run/synced";
const SECTOR_BYTES = 512;

interface Entry {
  readonly ino: number;
  readonly mode: number;
  readonly path: string;
}

/** Compiles the library, and returns its path. The temporary directory may not allow executable files. */
export function buildSyncRecorder(): string {
  const cache = join(import.meta.dirname, "../../node_modules/.cache");
  const library = join(cache, "record-syncs.so");
  const temporary = `${library}.${process.pid}`;
  mkdirSync(cache, { recursive: true });
  const source = join(import.meta.dirname, "record-syncs.c");
  execFileSync("cc", ["-std=c23", "-shared", "-fPIC", "-o", temporary, source]);
  // Another run may be using the library.
  renameSync(temporary, library);
  return library;
}

const isDirectory = ({ mode }: Entry) => (mode & constants.S_IFMT) === constants.S_IFDIR;
const isFile = ({ mode }: Entry) => (mode & constants.S_IFMT) === constants.S_IFREG;

function entryAt(path: string): Entry {
  const { ino, mode } = lstatSync(path);
  return { ino, mode, path };
}

function currentEntries({ path }: Entry): readonly Entry[] {
  return readdirSync(path).map((it) => entryAt(join(path, it)));
}

/** Lists a directory before its contents. */
function walk(directory: Entry, list: typeof currentEntries): readonly Entry[] {
  return list(directory).flatMap((it) => (isDirectory(it) ? [it, ...walk(it, list)] : it));
}

/**
 * What a power cut leaves of a file. The new size and each changed sector reach the disk independently, with the
 * probability `survival`. A sector that was never written reads as zeros.
 */
function tearFile(synced: Uint8Array, cached: Uint8Array, random: Prng, survival: number): Uint8Array {
  const bytes = new Uint8Array(Math.max(synced.length, cached.length));
  bytes.set(synced);
  for (let at = 0; at < cached.length; at += SECTOR_BYTES)
    if (random.chance(survival)) bytes.set(cached.subarray(at, at + SECTOR_BYTES), at);
  return bytes.subarray(0, random.chance(survival) ? cached.length : synced.length);
}

export class Disk {
  private readonly root: Entry;
  private readonly records: string;
  private readonly env: NodeJS.ProcessEnv;

  /** `path` must be on a tmpfs, which does not reuse inode numbers. `env` loads the library. */
  constructor(path: string, env = process.env) {
    this.root = entryAt(path);
    this.records = `${env["SYNC_RECORDS"]}/${lstatSync(path).dev}`;
    this.env = env;
    mkdirSync(this.records, { recursive: true });
  }

  /** Makes every sync succeed without effect, until the returned function is called. */
  ignoreSyncs(): () => void {
    renameSync(this.records, `${this.records}.hidden`);
    return () => renameSync(`${this.records}.hidden`, this.records);
  }

  /**
   * Leaves what a power cut would, and returns the files that lost writes. No process may be using the disk.
   * Each unsynced sector survives with the probability `survival`, as do the unsynced directory changes together.
   */
  losePower(random: Prng, survival: number): readonly string[] {
    const { root, records, env } = this;
    const before = walk(root, currentEntries);
    const cached = new Map(before.filter(isFile).map((it) => [it.ino, readFileSync(it.path)]));
    const after = random.chance(survival) ? before : walk(root, (it) => this.syncedEntries(it));
    for (const { path } of currentEntries(root)) rmSync(path, { recursive: true });
    for (const { path, mode } of after.filter(isDirectory)) mkdirSync(path, { mode });
    const written = new Map<number, string>();
    for (const { ino, mode, path } of after.filter(isFile)) {
      const [original, synced] = [written.get(ino), this.synced(ino)];
      if (original !== undefined) linkSync(original, path);
      else writeFileSync(path, tearFile(synced, cached.get(ino) ?? synced, random, survival), { mode });
      written.set(ino, path);
    }
    // Everything that has survived is durable.
    rmSync(records, { recursive: true });
    mkdirSync(records);
    execFileSync(
      "sync",
      [root, ...walk(root, currentEntries)].map((it) => it.path),
      { env },
    );
    const isIntact = ({ ino, path }: Entry) =>
      existsSync(path) && cached.get(ino)?.equals(readFileSync(path));
    return before.filter((it) => isFile(it) && !isIntact(it)).map((it) => it.path);
  }

  private synced(ino: number): Buffer {
    return readFileSync(join(this.records, `${ino}`), { flag: "a+" });
  }

  private syncedEntries(directory: Entry): readonly Entry[] {
    const lines = `${this.synced(directory.ino)}`.matchAll(/^(\d+) (\d+) (.+)$/gm);
    return Array.from(lines, ([, ino, mode, name = ""]) => ({
      ino: Number(ino),
      mode: Number(mode),
      path: join(directory.path, name),
    }));
  }
}
