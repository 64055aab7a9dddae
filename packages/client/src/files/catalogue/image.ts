import { InputError } from "../../errors.ts";
import { bytesSource, type FileSource } from "../file-source.ts";
import type { DesignImage } from "./metadata.ts";
import { readRange } from "./read-range.ts";

/** Catalogue pages load images into memory. */
export const IMAGE_BYTES_MAX = 10 * 2 ** 20;
const SIGNATURE_BYTES = 12;

/** Identifies an image by its first bytes, so that a design file cannot become public under an image's name. */
export async function imageMediaType(name: string, source: FileSource): Promise<DesignImage["mediaType"]> {
  if (source.size > IMAGE_BYTES_MAX) {
    throw new InputError(`the image ${name} is larger than 10 MiB`, "Scale it down or compress it.");
  }
  const head = String.fromCharCode(...(await readRange(source, 0, SIGNATURE_BYTES)));
  if (head.startsWith("\x89PNG\r\n")) return "image/png";
  if (head.startsWith("\xff\xd8\xff")) return "image/jpeg";
  if (head.startsWith("GIF8")) return "image/gif";
  if (head.startsWith("RIFF") && head.endsWith("WEBP")) return "image/webp";
  throw new InputError(
    `${name} is not a PNG, JPEG, WebP or GIF image`,
    "Convert it to one of these formats.",
  );
}

/** The type comes from the first bytes, because the designer controls the stated one. */
export async function imageBlob(name: string, bytes: Uint8Array): Promise<Blob> {
  return new Blob([Uint8Array.from(bytes)], { type: await imageMediaType(name, bytesSource(bytes)) });
}
