/** Reads the ZIP archive of a 3MF or XLSX file, with limits on what it may expand to. */
// The library's other entry points use `import.meta`, which a bundle for a plain script tag cannot contain.
import { type FileEntry, type Reader, ZipReader } from "@zip.js/zip.js/lib/zip-core-reader.js";
import type { FileSource } from "../file-source.ts";
import { ModelDefect, quote } from "./model-defect.ts";
import { readRange } from "./read-range.ts";

const ENTRIES_MAX = 10_000;
/** The library reads the archive's directory in one call. */
const DIRECTORY_BYTES_MAX = 16 * 2 ** 20;
const EXPANDED_BYTES_MAX = 4 * 2 ** 30;
/** Meshes compress by a factor of 5 to 15. Deflate can reach 1,000. */
const EXPANSION_RATIO_MAX = 100;
/** Up to this size, any ratio is harmless. */
const EXPANDED_BYTES_ALLOWANCE = 16 * 2 ** 20;
const CHUNK_BYTES = 2 ** 16;

function readerOf(source: FileSource): Reader<FileSource> {
  return {
    size: source.size,
    init: () => undefined,
    get readable() {
      return source.stream(0);
    },
    readUint8Array(offset, length) {
      if (length > DIRECTORY_BYTES_MAX) throw new ModelDefect("the archive's directory is too large");
      return readRange(source, offset, length);
    },
    createReadable({ offset = 0, size = source.size } = {}) {
      let at = offset;
      return new ReadableStream({
        async pull(controller) {
          const chunk = await readRange(source, at, Math.min(CHUNK_BYTES, offset + size - at));
          at += chunk.length;
          if (chunk.length === 0) controller.close();
          else controller.enqueue(chunk);
        },
      });
    },
  };
}

function asDefect(cause: unknown, context: string): ModelDefect {
  if (cause instanceof ModelDefect) return cause;
  return new ModelDefect(`${context} (${cause instanceof Error ? cause.message : "unknown error"})`, {
    cause,
  });
}

/** Entries are addressed as 3MF addresses its parts: with a leading slash, ignoring case and URL escapes. */
export function partKey(name: string): string {
  try {
    return decodeURIComponent(name).toLowerCase();
  } catch {
    return name.toLowerCase();
  }
}

export class ZipArchive {
  private readonly entries: ReadonlyMap<string, FileEntry>;
  private readonly unread: Set<string>;

  private constructor(entries: ReadonlyMap<string, FileEntry>) {
    this.entries = entries;
    this.unread = new Set(entries.keys());
  }

  static async open(source: FileSource, bytesMax = EXPANDED_BYTES_MAX): Promise<ZipArchive> {
    const reader = new ZipReader(readerOf(source), { useWebWorkers: false, checkCrc32: true });
    const limit = Math.min(bytesMax, Math.max(EXPANDED_BYTES_ALLOWANCE, source.size * EXPANSION_RATIO_MAX));
    const entries = new Map<string, FileEntry>();
    let count = 0;
    let expanded = 0;
    try {
      for await (const entry of reader.getEntriesGenerator()) {
        if (++count > ENTRIES_MAX) throw new ModelDefect(`the archive has more than ${ENTRIES_MAX} entries`);
        if (entry.directory) continue;
        const key = partKey(`/${entry.filename}`);
        if (entries.has(key)) throw new ModelDefect(`the archive has two entries named ${quote(key)}`);
        entries.set(key, entry);
        expanded += entry.uncompressedSize;
      }
    } catch (cause) {
      throw asDefect(cause, "the file is truncated or is not a ZIP archive");
    }
    if (expanded > limit) {
      throw new ModelDefect(
        `the archive looks like a zip bomb: its ${source.size} bytes expand to ${expanded}, and the limit is ${limit}`,
      );
    }
    return new ZipArchive(entries);
  }

  has(key: string): boolean {
    return this.entries.has(key);
  }

  /** Streams an entry. The library checks its CRC, and stops as soon as it exceeds its declared size. */
  async read(key: string, onChunk: (chunk: Uint8Array) => void): Promise<void> {
    const entry = this.entries.get(key);
    if (entry === undefined) throw new ModelDefect(`the archive has no part ${quote(key)}`);
    this.unread.delete(key);
    // The library can replace an error from its sink with one of its own, so the first is kept here.
    let sinkError: unknown;
    const write = (chunk: Uint8Array) => {
      try {
        onChunk(chunk);
      } catch (error) {
        sinkError = error;
        throw error;
      }
    };
    try {
      await entry.getData(new WritableStream({ write }));
    } catch (cause) {
      throw sinkError ?? asDefect(cause, `the part ${quote(key)} is corrupt`);
    }
  }

  /** Checks the entries that have not been read, such as textures. */
  async checkUnread(): Promise<void> {
    for (const key of this.unread) await this.read(key, () => undefined);
  }
}
