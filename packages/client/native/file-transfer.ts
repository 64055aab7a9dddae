/** Connects file transfers to the local file system. */
import { createReadStream } from "node:fs";
import { open, rename, rm, stat } from "node:fs/promises";
import {
  type Api,
  ClientError,
  downloadFile,
  type FileSource,
  type StoredFile,
  type TransferOptions,
} from "@touchmark/client";

const READ_BYTES = 256 * 1_024;
/** The copy that a node serves can be corrupt. The node repairs it once it has been read from the start. */
const DOWNLOAD_ATTEMPTS = 3;

/** Reads a regular file. Throws a Node system error if there is none. */
export async function pathSource(path: string): Promise<FileSource> {
  const found = await stat(path);
  if (!found.isFile()) throw new ClientError("FILE_NOT_REGULAR", path);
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

/**
 * N-183: saves a file's stored bytes at `path`, which appears only once they are verified. Until then they are
 * in `PATH.part`, from which a later call resumes.
 */
export async function downloadToPath(
  api: Pick<Api, "url" | "fileContent">,
  file: StoredFile,
  path: string,
  options: TransferOptions = {},
): Promise<void> {
  const partial = `${path}.part`;
  for (let attempt = 1; ; attempt++) {
    const handle = await open(partial, "a", 0o600);
    try {
      const saved = await pathSource(partial);
      for await (const chunk of downloadFile(api, file, { ...options, saved }))
        await handle.appendFile(chunk);
      return await rename(partial, path);
    } catch (error) {
      const isCorrupt = error instanceof ClientError && error.code === "FILE_CORRUPT";
      if (isCorrupt || (await handle.stat()).size === 0) await rm(partial, { force: true });
      if (!isCorrupt || attempt === DOWNLOAD_ATTEMPTS) throw error;
    } finally {
      await handle.close();
    }
  }
}
