/** N-215: downloads catalogue files and checks them against their proven digests. */
import { concatBytes, equalBytes, idToText, portableHasher } from "@touchmark/core";
import type { Attachment } from "@touchmark/state";
import { ApiError, ClientError, ContentError } from "../errors.ts";
import type { LightApi } from "../http/light-api.ts";
import { chunksOf } from "../http/stream-chunks.ts";

const DOWNLOAD_TIMEOUT_MS = 30_000;

interface Downloader {
  readonly api: Pick<LightApi, "url" | "fileContent">;
  readonly signal?: AbortSignal;
}

/** Downloads an attached file that is not encrypted. Returns undefined if it is larger than `bytesMax`. */
export async function readAttachment(
  { api, signal }: Downloader,
  { file, digest }: Pick<Attachment, "file" | "digest">,
  bytesMax: number,
  timeoutMs = DOWNLOAD_TIMEOUT_MS,
): Promise<Uint8Array | undefined> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  const timeout = AbortSignal.timeout(timeoutMs);
  const limited = signal === undefined ? timeout : AbortSignal.any([signal, timeout]);

  try {
    for await (const chunk of chunksOf(await api.fileContent(file, 0, limited))) {
      size += chunk.length;
      if (size > bytesMax) return undefined;
      chunks.push(chunk);
    }
  } catch (cause) {
    const isKnown = cause instanceof ApiError || cause instanceof ClientError;
    throw isKnown ? cause : new ClientError("NODE_UNREACHABLE", api.url, undefined, { cause });
  }

  const bytes = concatBytes(...chunks);
  if (equalBytes(portableHasher.sha256(bytes), digest)) return bytes;
  throw new ContentError("FILE_CORRUPT", idToText("file", file), `downloaded from ${api.url}`);
}

/** For a role that also accepts an encrypted file, whose bytes differ from the digest through no fault of the node. */
export function ignoreDigestMismatch(error: unknown): undefined {
  if (error instanceof ClientError && error.code === "FILE_CORRUPT") return undefined;
  throw error;
}
