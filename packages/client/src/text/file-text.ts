/** Media types and sizes of files, as people write them. */

const UNKNOWN_TYPE = "application/octet-stream";
/** The first extension of a media type is its usual one. */
const MEDIA_TYPES: readonly (readonly [extension: string, mediaType: string])[] = [
  ["stl", "model/stl"],
  ["3mf", "model/3mf"],
  ["step", "model/step"],
  ["stp", "model/step"],
  ["obj", "model/obj"],
  ["gcode", "text/x-gcode"],
  ["pdf", "application/pdf"],
  ["json", "application/json"],
  ["jsonl", "application/jsonl"],
  ["yaml", "application/yaml"],
  ["yml", "application/yaml"],
  ["zip", "application/zip"],
  ["txt", "text/plain"],
  ["md", "text/markdown"],
  ["csv", "text/csv"],
  ["png", "image/png"],
  ["jpg", "image/jpeg"],
  ["jpeg", "image/jpeg"],
  ["webp", "image/webp"],
  ["gif", "image/gif"],
];

export function mediaTypeOf(fileName: string): string {
  const name = fileName.toLowerCase();
  return MEDIA_TYPES.find(([extension]) => name.endsWith(`.${extension}`))?.[1] ?? UNKNOWN_TYPE;
}

export function extensionOf(mediaType: string): string {
  return MEDIA_TYPES.find(([, type]) => type === mediaType)?.[0] ?? "bin";
}

const SIZE_UNITS = ["KiB", "MiB", "GiB"];

/** Formats a number of bytes, such as "1.5 MiB". */
export function formatSize(bytes: number): string {
  const at = SIZE_UNITS.findLastIndex((_, index) => bytes >= 1024 ** (index + 1));
  return at < 0 ? `${bytes} B` : `${Number((bytes / 1024 ** (at + 1)).toFixed(1))} ${SIZE_UNITS[at]}`;
}

export const SIZE_FORMAT = "a size in KiB, MiB or GiB, such as 500MiB";

/** Returns the number of bytes, or undefined if the text is not in `SIZE_FORMAT`. */
export function sizeFromText(text: string): number | undefined {
  const [, count, unit = ""] = /^([1-9]\d{0,5}) ?(\w+)$/.exec(text) ?? [];
  return SIZE_UNITS.includes(unit) ? Number(count) * 1024 ** (SIZE_UNITS.indexOf(unit) + 1) : undefined;
}
