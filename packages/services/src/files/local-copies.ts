import type { BlockList } from "./block-list.ts";
import {
  type ByteRange,
  type Chunks,
  type Content,
  ContentMismatch,
  nameOf,
  verified,
  wholeOf,
} from "./content.ts";
import { readChunks } from "./disk.ts";
import type { FileStore } from "./file-store.ts";
import type { FileTelemetry } from "./file-telemetry.ts";
import type { PartialFiles } from "./partial-files.ts";

export interface LocalCopiesOptions {
  readonly store: FileStore;
  readonly partials: PartialFiles;
  readonly blocked: BlockList;
  readonly telemetry: FileTelemetry;
}

/** This node's copies. Only verified bytes enter the store, and a copy that fails verification leaves it. */
export class LocalCopies {
  private readonly options: LocalCopiesOptions;
  /** During a step of a sweep, the copies that were reported as present. */
  private reported: Set<string> | undefined;
  private removal: { readonly name: string; readonly done: Promise<unknown> } | undefined;

  constructor(options: LocalCopiesOptions) {
    this.options = options;
  }

  /** Whether this node has a copy that it may serve. A store that fails counts as none, so that peers are used. */
  async has(content: Content): Promise<boolean> {
    const { store, blocked, telemetry } = this.options;
    if (blocked.has(content.digest)) return false;
    await this.protect(content);
    return await store.has(content).catch((error: unknown) => {
      telemetry.failed(error);
      return false;
    });
  }

  /** N-186: a read of the whole file verifies it. A corrupt copy is deleted, and `ContentMismatch` is thrown. */
  async *read(content: Content, range: ByteRange = wholeOf(content)): Chunks {
    const { store, telemetry } = this.options;
    const chunks = store.read(content, range);
    try {
      yield* range.end - range.start === content.size ? verified(content, chunks) : chunks;
    } catch (error) {
      if (error instanceof ContentMismatch) {
        telemetry.corrupt.inc({ source: "store" });
        telemetry.log("warn", "deleting a corrupt copy of a file", { file: nameOf(content) });
        await store.remove(content);
      } else {
        telemetry.failed(error);
      }
      throw error;
    }
  }

  /** F-2: moves a partial file into the store if its size and digest match. Otherwise deletes it. */
  async commit(content: Content, partial: string): Promise<boolean> {
    const { store, partials, blocked } = this.options;
    const path = partials.pathOf(partial);
    // One byte more than expected reveals a file that is too long.
    const chunks = verified(content, readChunks(path, { start: 0, end: content.size + 1 }));
    if (!(await isIntact(chunks)) || blocked.has(content.digest)) {
      await partials.remove(partial);
      return false;
    }
    await this.protect(content);
    await store.add(content, path);
    return true;
  }

  /**
   * N-187: runs a step of a sweep, whose `remove` spares the copies that were reported as present since it began.
   * Such a copy may belong to a record that the step did not see, and its owner will not upload it again.
   */
  async sweeping(sweep: (remove: (content: Content) => Promise<boolean>) => Promise<void>): Promise<void> {
    const reported = new Set<string>();
    this.reported = reported;
    try {
      await sweep(async (content) => {
        const name = nameOf(content);
        if (reported.has(name) && !this.options.blocked.has(content.digest)) return false;
        const done = this.options.store.remove(content);
        this.removal = { name, done: done.catch(() => undefined) };
        await done;
        return true;
      });
    } finally {
      this.reported = undefined;
    }
  }

  private async protect(content: Content): Promise<void> {
    const name = nameOf(content);
    this.reported?.add(name);
    if (this.removal?.name === name) await this.removal.done;
  }
}

/** Reads verified chunks to their end. */
export async function isIntact(
  chunks: Chunks,
  afterChunk?: (bytes: number) => Promise<void>,
): Promise<boolean> {
  try {
    for await (const chunk of chunks) await afterChunk?.(chunk.length);
    return true;
  } catch (error) {
    if (error instanceof ContentMismatch) return false;
    throw error;
  }
}
