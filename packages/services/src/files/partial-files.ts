import { mkdir, open, readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { hasReserve } from "@touchmark/node/storage/disk-space";
import { countBuffer } from "./buffer-collection.ts";
import { ignoreMissing, OWNER_ONLY_DIRECTORY } from "./disk.ts";

/** A large backlog of unwritten data would delay the WAL's next sync, and with it consensus. */
const SYNC_BYTES = 4 * 1_048_576;
export const PARTIAL_LIFETIME_MS = 24 * 3_600_000;

/** N-182: a write would leave less free space than the node reserves for its databases. */
export class DiskFull extends Error {
  override readonly name = "DiskFull";
}

/** The unverified beginnings of files in transfer. A file's length is its progress, so it survives a crash. */
export class PartialFiles {
  private readonly root: string;
  private readonly freeBytesMin: number;

  constructor(root: string, freeBytesMin: number) {
    this.root = root;
    this.freeBytesMin = freeBytesMin;
  }

  pathOf(name: string): string {
    return join(this.root, name);
  }

  async sizeOf(name: string): Promise<number> {
    return (await stat(this.pathOf(name)).catch(ignoreMissing))?.size ?? 0;
  }

  /** Returns the new size. The caller must not append to one file concurrently. */
  async append(name: string, bytes: Uint8Array): Promise<number> {
    countBuffer(bytes);
    await mkdir(this.root, OWNER_ONLY_DIRECTORY);
    if (!hasReserve(this.root, this.freeBytesMin + bytes.length)) {
      throw new DiskFull(`the free space in ${this.root} is below files.min-free-mib`);
    }
    await using handle = await open(this.pathOf(name), "a", 0o600);
    await handle.appendFile(bytes);
    const { size } = await handle.stat();
    if (size % SYNC_BYTES < bytes.length) await handle.datasync();
    return size;
  }

  remove(name: string): Promise<void> {
    return rm(this.pathOf(name), { force: true });
  }

  async names(): Promise<readonly string[]> {
    return (await readdir(this.root).catch(ignoreMissing)) ?? [];
  }

  async isAbandoned(name: string): Promise<boolean> {
    const found = await stat(this.pathOf(name)).catch(ignoreMissing);
    return found !== undefined && Date.now() - found.mtimeMs > PARTIAL_LIFETIME_MS;
  }
}
