import { equalBytes, idToText, portableHasher } from "@touchmark/core";
import type { LightErrorCode } from "@touchmark/light";
import { ClientError, ContentError } from "../errors.ts";
import type { Api } from "../http/api.ts";
import { chunksOf } from "../http/stream-chunks.ts";
import type { FileSource } from "./file-source.ts";
import { Retries, type StoredFile, type TransferOptions } from "./transfer.ts";

export interface DownloadOptions extends TransferOptions {
  /** The first bytes of the file, from an interrupted download. The stream then has only the rest. */
  readonly saved?: FileSource | undefined;
}

type DownloadApi = Pick<Api, "url" | "fileContent">;

/** A node that sends nothing for this long is asked again. It may first have to find the file on a peer. */
const IDLE_MS = 30_000;

/**
 * N-183: streams a file's stored bytes, and resumes after network errors. The bytes are unverified until the
 * stream ends. If they differ from the record, the stream fails with `FILE_CORRUPT` before its last chunk.
 */
export function downloadFile(
  api: DownloadApi,
  file: StoredFile,
  options: DownloadOptions = {},
): ReadableStream<Uint8Array> {
  const chunks = verifiedChunks(api, file, options);
  return new ReadableStream(
    {
      async pull(controller) {
        const next = await chunks.next();
        if (next.done === true) controller.close();
        else controller.enqueue(next.value);
      },
      async cancel() {
        await chunks.return(undefined);
      },
    },
    { highWaterMark: 0 },
  );
}

async function* verifiedChunks(
  api: DownloadApi,
  file: StoredFile,
  options: DownloadOptions,
): AsyncGenerator<Uint8Array> {
  const hash = (options.hasher ?? portableHasher).createSha256();
  let offset = 0;
  for await (const chunk of chunksOf(options.saved?.stream(0) ?? null)) {
    hash.update(chunk);
    offset += chunk.length;
  }
  let last: Uint8Array | undefined;
  for await (const chunk of resumedChunks(api, file, offset, options)) {
    hash.update(chunk);
    offset += chunk.length;
    if (offset < file.size) yield chunk;
    else last = chunk;
  }
  if (!equalBytes(hash.digest(), file.digest)) {
    throw new ContentError("FILE_CORRUPT", idToText("file", file.id), `downloaded from ${api.url}`);
  }
  if (last !== undefined) yield last;
}

/** The bytes from `from` on. It stops reading once it has the file's size, whatever the node sends. */
async function* resumedChunks(
  api: DownloadApi,
  { id, size }: StoredFile,
  from: number,
  options: TransferOptions,
): AsyncGenerator<Uint8Array> {
  const retries = new Retries(options);
  for (let offset = from; offset < size;) {
    try {
      for await (const chunk of responseChunks(api, id, offset, options.signal)) {
        offset += chunk.length;
        retries.reset();
        options.onProgress?.(Math.min(offset, size));
        yield chunk;
        if (offset >= size) return;
      }
      throw new ClientError(
        "NODE_UNREACHABLE",
        api.url,
        `the download ended after ${offset} of ${size} bytes`,
      );
    } catch (error) {
      await retries.after(error);
    }
  }
}

/** The body of one response. The idle timeout does not run while the consumer is busy. */
async function* responseChunks(
  api: DownloadApi,
  id: StoredFile["id"],
  offset: number,
  caller: AbortSignal | undefined,
): AsyncGenerator<Uint8Array> {
  const idle = new AbortController();
  const signal = caller === undefined ? idle.signal : AbortSignal.any([caller, idle.signal]);
  const startTimer = () => setTimeout(() => idle.abort(), IDLE_MS);
  const networkError = (code: LightErrorCode, options: ErrorOptions) =>
    new ClientError(code, api.url, undefined, options);

  let timer = startTimer();
  let body: ReadableStream<Uint8Array> | undefined;
  try {
    body = await api.fileContent(id, offset, signal);
    for await (const chunk of chunksOf(body)) {
      if (chunk.length === 0) continue;
      clearTimeout(timer);
      yield chunk;
      timer = startTimer();
    }
  } catch (cause) {
    if (body === undefined && !idle.signal.aborted) throw cause;

    const code = idle.signal.aborted ? "NODE_TIMEOUT" : "NODE_UNREACHABLE";
    throw networkError(caller?.aborted === true ? "ABORTED" : code, { cause });
  } finally {
    clearTimeout(timer);
  }
}
