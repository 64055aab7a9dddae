import { copyFile, link, mkdir, readdir, rename, rm, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { reportProgress } from "@touchmark/node/runtime/progress";
import { type ByteRange, type Chunks, type Content, nameOf, parseName } from "./content.ts";
import { flush, ignoreMissing, OWNER_ONLY_DIRECTORY, readChunks } from "./disk.ts";
import type { FileStore } from "./file-store.ts";

/** The first two hex digits of a digest name its subdirectory, which keeps directories small. */
const SHARD = /^[0-9a-f]{2}$/;

export function storeDirectoryOf(files: string): string {
  return join(files, "store");
}

/** N-180: the default store. It must be on the same file system as the partial files. */
export class DirectoryStore implements FileStore {
  private readonly root: string;

  constructor(root: string) {
    this.root = root;
  }

  async has(content: Content): Promise<boolean> {
    return (await stat(this.pathOf(content)).catch(ignoreMissing))?.size === content.size;
  }

  read(content: Content, range: ByteRange): Chunks {
    return readChunks(this.pathOf(content), range);
  }

  async add(content: Content, from: string): Promise<void> {
    const path = this.pathOf(content);
    const created = await mkdir(dirname(path), OWNER_ONLY_DIRECTORY);
    await flush(from);
    await rename(from, path);
    await flush(dirname(path));
    if (created !== undefined) await flush(this.root);
  }

  remove(content: Content): Promise<void> {
    return rm(this.pathOf(content), { force: true });
  }

  async *list(): AsyncIterable<Content> {
    const shards = (await readdir(this.root).catch(ignoreMissing)) ?? [];
    for (const shard of shards.filter((it) => SHARD.test(it)).sort()) {
      const names = (await readdir(join(this.root, shard)).catch(ignoreMissing)) ?? [];
      yield* names.sort().flatMap((name) => (name.startsWith(shard) && parseName(name)) || []);
    }
  }

  /** Copies a file that cannot be linked, and skips one that is deleted in the meantime. */
  async linkTo(other: DirectoryStore): Promise<void> {
    let linked = 0;
    for await (const content of this.list()) {
      const path = other.pathOf(content);
      await mkdir(dirname(path), OWNER_ONLY_DIRECTORY);
      const from = this.pathOf(content);
      await link(from, path).catch(() => copyFile(from, path).catch(ignoreMissing));
      reportProgress("Linking stored files", ++linked);
    }
  }

  private pathOf(content: Content): string {
    const name = nameOf(content);
    return join(this.root, name.slice(0, 2), name);
  }
}
