/** N-215: reads a version's catalogue files and checks them against the proven digests. No sign-in is needed. */

import { ApiError } from "@touchmark/client";
import {
  type DesignMetadata,
  IMAGE_BYTES_MAX,
  imageBlob,
  METADATA_BYTES_MAX,
  parseMetadata,
  UNLISTED_PART_TITLE,
} from "@touchmark/client/files";
import { readAttachment } from "@touchmark/client/light";
import { partLabel, shortId } from "@touchmark/client/text";
import { equalBytes, type Id, isRejection } from "@touchmark/core";
import { type Attachment, attachments, designVersions } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";

type CatalogueReader = Pick<TaskClient, "api" | "get" | "signal">;

/** The files that are attached to a version. */
export async function versionFiles(client: CatalogueReader, id: Id<"vers">): Promise<readonly Attachment[]> {
  return (await client.get(attachments, { kind: "version", id })) ?? [];
}

/**
 * Returns undefined if the version has no metadata file, or if the file is invalid or was never uploaded. The
 * designer controls all three, so none of them may stop a task. Bytes with another digest are an error.
 */
export async function readMetadata(
  client: CatalogueReader,
  id: Id<"vers">,
): Promise<DesignMetadata | undefined> {
  return await metadataAmong(client, await versionFiles(client, id));
}

/** Like `readMetadata`, for a caller that already has the version's files. */
export async function metadataAmong(
  client: CatalogueReader,
  files: readonly Attachment[],
): Promise<DesignMetadata | undefined> {
  // The ledger attaches a file in this role only if it has the version's `metaDigest`.
  const attached = files.find((it) => it.role === "metadata");
  if (attached === undefined) return undefined;
  const bytes = await readAttachment(client, attached, METADATA_BYTES_MAX).catch((error: unknown) => {
    if (error instanceof ApiError) return undefined;
    throw error;
  });
  const metadata = bytes && parseMetadata(bytes);
  return isRejection(metadata) ? undefined : metadata;
}

/** The attached images that the metadata names, in its order. */
export function imagesAmong(
  files: readonly Attachment[],
  metadata: DesignMetadata | undefined,
): readonly Attachment[] {
  return (metadata?.images ?? []).flatMap(
    ({ digest }) => files.find((it) => it.role === "image" && equalBytes(it.digest, digest)) ?? [],
  );
}

/** Downloads an image. Throws if it is not a raster image. */
export async function readImage(client: CatalogueReader, image: Attachment): Promise<Blob | undefined> {
  const bytes = await readAttachment(client, image, IMAGE_BYTES_MAX);
  return bytes && (await imageBlob(shortId("file", image.file), bytes));
}

/** A version's verified title or part number, if it has one. All unlisted parts have the same. */
export async function findVersionTitle(client: CatalogueReader, id: Id<"vers">): Promise<string | undefined> {
  const metadata = await readMetadata(client, id);
  if (metadata !== undefined) return metadata.title;
  const version = await client.get(designVersions, id);
  if (version?.part !== undefined) return partLabel(version.part);
  return version?.status === "UNLISTED" ? UNLISTED_PART_TITLE : undefined;
}

/** A version's verified title, or its short id if it has none. */
export async function versionTitle(client: CatalogueReader, id: Id<"vers">): Promise<string> {
  return (await findVersionTitle(client, id)) ?? shortId("vers", id);
}
