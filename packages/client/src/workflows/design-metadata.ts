/** N-215: reads a version's catalogue files and checks them against the proven digests. No sign-in is needed. */
import { concatBytes, equalBytes, type Id, idToText, isRejection, portableHasher } from "@touchmark/core";
import { type Attachment, attachments } from "@touchmark/state";
import { type DesignMetadata, METADATA_BYTES_MAX, parseMetadata } from "../catalogue/metadata.ts";
import { ApiError, ClientError } from "../errors.ts";
import type { WorkflowClient } from "./client.ts";
import { shortId } from "./ids.ts";

type CatalogueReader = Pick<WorkflowClient, "api" | "get" | "signal">;

const DOWNLOAD_TIMEOUT_MS = 30_000;

/** The files that are attached to a version. */
export async function versionFiles(client: CatalogueReader, id: Id<"vers">): Promise<readonly Attachment[]> {
  return (await client.get(attachments, { kind: "version", id })) ?? [];
}

/** Downloads an attached file that is not encrypted. Returns undefined if it is larger than `bytesMax`. */
export async function readAttachment(
  { api, signal }: CatalogueReader,
  { file, digest }: Attachment,
  bytesMax: number,
): Promise<Uint8Array | undefined> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  const limited = AbortSignal.any([signal, AbortSignal.timeout(DOWNLOAD_TIMEOUT_MS)]);
  try {
    for await (const chunk of await api.fileContent(file, 0, limited)) {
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
  throw new ClientError("FILE_CORRUPT", idToText("file", file), `downloaded from ${api.url}`);
}

/**
 * Returns undefined if the version has no metadata file, or if the file is invalid or was never uploaded. The
 * designer controls all three, so none of them may stop a workflow. Bytes with another digest are an error.
 */
export async function readMetadata(
  client: CatalogueReader,
  id: Id<"vers">,
): Promise<DesignMetadata | undefined> {
  // The ledger attaches a file in this role only if it has the version's `metaDigest`.
  const attached = (await versionFiles(client, id)).find((it) => it.role === "metadata");
  if (attached === undefined) return undefined;
  const bytes = await readAttachment(client, attached, METADATA_BYTES_MAX).catch((error: unknown) => {
    if (error instanceof ApiError) return undefined;
    throw error;
  });
  const metadata = bytes && parseMetadata(bytes);
  return isRejection(metadata) ? undefined : metadata;
}

/** A version's verified title, or its short id if it has none. */
export async function versionTitle(client: CatalogueReader, id: Id<"vers">): Promise<string> {
  return (await readMetadata(client, id))?.title ?? shortId("vers", id);
}
