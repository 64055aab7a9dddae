import { UPLOAD_CHUNK_BYTES, uploadChunkDigest } from "@touchmark/api";
import { idToText, portableHasher } from "@touchmark/core";
import type { AsyncSigner } from "@touchmark/light";
import { ApiError, ClientError, ContentError } from "../errors.ts";
import type { Api } from "../http/api.ts";
import { chunksOf } from "../http/stream-chunks.ts";
import type { FileSource } from "./file-source.ts";
import { Retries, type StoredFile, type TransferOptions } from "./transfer.ts";

export interface UploadOptions extends TransferOptions {
  readonly chainId: string;
  /** A key that acts for the file's owner: its own, or that of a session, machine or delegate. */
  readonly signer: AsyncSigner;
}

/** Bounds the work that a node can cause by repeatedly losing the upload or never finishing it. */
const STALLS_MAX = 40;

/**
 * F-2: sends the bytes of a final file record to a node. It continues from the bytes that the node already
 * has, so calling it again resumes an interrupted upload.
 */
export async function uploadFile(
  api: Pick<Api, "url" | "uploadChunk">,
  file: StoredFile,
  source: FileSource,
  options: UploadOptions,
): Promise<void> {
  const { chainId, signer, signal, onProgress, hasher = portableHasher } = options;
  const name = idToText("file", file.id);
  if (source.size !== file.size) {
    throw new ContentError("FILE_CHANGED", name, `expected ${file.size} bytes, got ${source.size}`);
  }
  const retries = new Retries(options);
  let furthest = 0;
  let hasRestarted = false;

  async function send(offset: number, bytes: Uint8Array) {
    const chunk = { file: file.id, offset, bytes };
    const signature = await signer.sign(uploadChunkDigest({ hasher, chainId }, chunk));
    const result = await api.uploadChunk({ ...chunk, key: signer.publicKey, signature }, { signal });
    if (result.received > furthest) retries.reset();
    furthest = Math.max(furthest, Math.min(result.received, file.size));
    onProgress?.(Math.min(result.received, file.size));
    return result;
  }

  /** Returns false if the node expects another offset, or is still verifying the file. */
  async function sendRest(): Promise<boolean> {
    let { received, isStored } = await send(0, new Uint8Array(0));
    if (isStored || received >= file.size) return isStored;
    for await (const bytes of uploadChunksOf(source.stream(received))) {
      const expected = received + bytes.length;
      ({ received, isStored } = await send(received, bytes));
      if (isStored || received !== expected) return isStored;
    }
    if (received < file.size) throw new ContentError("FILE_CHANGED", name, `it ends after ${received} bytes`);
    return false;
  }

  for (let stalls = 0; stalls < STALLS_MAX;) {
    try {
      if (await sendRest()) return;
      stalls++;
    } catch (error) {
      // A power failure can damage the bytes of an earlier attempt. The node has discarded them.
      if (error instanceof ApiError && error.code === "UPLOAD_MISMATCH" && !hasRestarted) hasRestarted = true;
      else await retries.after(error);
    }
  }
  throw new ClientError("NODE_TIMEOUT", api.url, `it did not finish storing ${name}`);
}

/** Regroups a stream into full chunks. Each chunk is valid only until the next one is requested. */
async function* uploadChunksOf(stream: ReadableStream<Uint8Array>): AsyncGenerator<Uint8Array> {
  const buffer = new Uint8Array(UPLOAD_CHUNK_BYTES);
  let length = 0;
  for await (let part of chunksOf(stream)) {
    while (part.length > 0) {
      const taken = part.subarray(0, buffer.length - length);
      buffer.set(taken, length);
      length += taken.length;
      part = part.subarray(taken.length);
      if (length < buffer.length) continue;
      yield buffer;
      length = 0;
    }
  }
  if (length > 0) yield buffer.subarray(0, length);
}
