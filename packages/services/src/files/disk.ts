/** Asynchronous file system helpers. Synchronous calls would stall API requests. */
import { createReadStream } from "node:fs";
import { open } from "node:fs/promises";
import { countBuffer } from "./buffer-collection.ts";
import { type ByteRange, CHUNK_BYTES, type Chunks } from "./content.ts";

export const OWNER_ONLY_DIRECTORY = { recursive: true, mode: 0o700 } as const;

/** For `catch`: turns a missing file into undefined. */
export function ignoreMissing(error: unknown): undefined {
  if (error instanceof Error && "code" in error && error.code === "ENOENT") return undefined;
  throw error;
}

/** Ends early if the file is short or missing. */
export async function* readChunks(path: string, { start, end }: ByteRange): Chunks {
  if (start >= end) return;
  try {
    for await (const chunk of createReadStream(path, { start, end: end - 1, highWaterMark: CHUNK_BYTES })) {
      countBuffer(chunk);
      yield chunk;
    }
  } catch (error) {
    ignoreMissing(error);
  }
}

/** Flushes a file or a directory. */
export async function flush(path: string): Promise<void> {
  await using handle = await open(path, "r");
  await handle.sync();
}
