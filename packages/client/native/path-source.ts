import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import type { FileSource } from "@touchmark/client/files";
import { ContentError } from "../src/errors.ts";

const READ_BYTES = 256 * 1_024;

/** Reads a regular file. Throws a Node system error if there is none. */
export async function pathSource(path: string): Promise<FileSource> {
  const found = await stat(path);
  if (!found.isFile()) throw new ContentError("FILE_NOT_REGULAR", path);
  return { size: found.size, stream: (offset) => streamOf(path, offset) };
}

/** Reads only on demand. `Readable.toWeb` counts its buffer in chunks, and so can hold the whole file. */
function streamOf(path: string, start: number): ReadableStream<Uint8Array> {
  let chunks: AsyncIterator<Buffer> | undefined;
  return new ReadableStream({
    async pull(controller) {
      chunks ??= createReadStream(path, { start, highWaterMark: READ_BYTES })[Symbol.asyncIterator]();
      const { done, value } = await chunks.next();
      if (done === true) controller.close();
      else controller.enqueue(new Uint8Array(value.buffer, value.byteOffset, value.length));
    },
    async cancel() {
      await chunks?.return?.();
    },
  });
}
