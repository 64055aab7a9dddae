import { concatBytes, type Digest, portableHasher } from "@touchmark/core";
import { chunksOf } from "../http/stream-chunks.ts";

/** Bytes that can be read repeatedly, from any offset, without holding them in memory. */
export interface FileSource {
  readonly size: number;
  stream(offset: number): ReadableStream<Uint8Array>;
}

/** Works for a browser's `File` too. */
export function blobSource(blob: Blob): FileSource {
  return { size: blob.size, stream: (offset) => blob.slice(offset).stream() };
}

export function bytesSource(bytes: Uint8Array): FileSource {
  return blobSource(new Blob([Uint8Array.from(bytes)]));
}

/** The SHA-256 of all bytes. */
export async function digestOfSource(source: FileSource, hasher = portableHasher): Promise<Digest> {
  const hash = hasher.createSha256();
  for await (const chunk of chunksOf(source.stream(0))) hash.update(chunk);
  return hash.digest();
}

/** Collects a stream in memory. The caller must know that it is small. */
export async function readAllBytes(
  stream: ReadableStream<Uint8Array> | AsyncIterable<Uint8Array>,
): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of "getReader" in stream ? chunksOf(stream) : stream) chunks.push(chunk);
  return concatBytes(...chunks);
}

export interface FileInput {
  readonly source: FileSource;
  /** Used in messages and to infer the media type. It is not stored. */
  readonly name: string;
  readonly mediaType?: string | undefined;
  /** The SHA-256 of `source`, if the caller has already computed it. */
  readonly digest?: Digest | undefined;
}
