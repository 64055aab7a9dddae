/**
 * N-215: the metadata file, a design version's public catalogue entry. Its SHA-256 is the version's
 * `metaDigest`. The ledger never reads the file, so readers must treat it as untrusted input.
 */
import {
  bytesToHex,
  bytesToUtf8,
  type Digest,
  hexToBytes,
  isDigest,
  type Result,
  reject,
  utf8Length,
  utf8ToBytes,
} from "@touchmark/core";
import {
  DIMENSION_MM_MAX,
  type Geometry,
  LENGTH_UNITS,
  type LengthUnit,
  MAGNITUDE_MAX,
} from "./measurements.ts";

export const METADATA_MEDIA_TYPE = "application/vnd.touchmark.design+json";
/** D-12: shown in place of the title of an unlisted part, which has no metadata file. */
export const UNLISTED_PART_TITLE = "Custom part";
export const METADATA_BYTES_MAX = 32_768;
export const METADATA_IMAGES_MAX = 8;
/** SVG is excluded, because it can contain scripts. */
const IMAGE_MEDIA_TYPES = ["image/png", "image/jpeg", "image/webp", "image/gif"] as const;

const SCHEMA = "touchmark.design/1";
const TITLE_BYTES_MAX = 200;
const DESCRIPTION_BYTES_MAX = 8_000;
const TAGS_MAX = 16;
const TAG_BYTES_MAX = 40;
/** The licence is also the version's `termsCode`, which has this limit. */
const LICENCE_BYTES_MAX = 32;
const FILE_NAME_BYTES_MAX = 255;
const FORMAT = /^[a-z0-9][a-z0-9_]{0,15}$/;
/** Control characters and bidirectional overrides, with which a title could rewrite a terminal's output. */
const UNPRINTABLE = /[\p{Cc}\u2028\u2029\u202a-\u202e\u2066-\u2069]/u;

export interface DesignImage {
  readonly digest: Digest;
  readonly mediaType: (typeof IMAGE_MEDIA_TYPES)[number];
}

export interface DesignMetadata {
  readonly title: string;
  /** Plain text, which may be empty or have several lines. */
  readonly description: string;
  /** Distinct and lowercase. */
  readonly tags: readonly string[];
  /** An SPDX identifier such as `CC-BY-4.0`, or another short name. */
  readonly licence: string;
  readonly images: readonly DesignImage[];
  readonly file: {
    /** It has no directory, so it is safe to save under. */
    readonly name: string;
    /** A lowercase extension, such as `stl`. */
    readonly format: string;
    /** The unit of the file's coordinates. Absent if it is millimetres or unknown. */
    readonly unit?: LengthUnit;
  };
  /** Absent for formats that the SDK does not read. */
  readonly geometry?: Geometry;
}

class InvalidMetadata extends Error {}

/** Parses a metadata file. A rejection has a readable `reason`. The caller checks the digest. */
export function parseMetadata(bytes: Uint8Array): Result<DesignMetadata, "METADATA_INVALID"> {
  try {
    return readMetadata(parseJson(bytes));
  } catch (error) {
    if (error instanceof InvalidMetadata) return reject("METADATA_INVALID", { reason: error.message });
    throw error;
  }
}

/** Encodes a metadata file, or rejects metadata that `parseMetadata` would reject. */
export function encodeMetadata(metadata: DesignMetadata): Result<Uint8Array, "METADATA_INVALID"> {
  const { title, description, tags, licence, file, geometry } = metadata;
  const images = metadata.images.map(({ digest, mediaType }) => ({ digest: bytesToHex(digest), mediaType }));
  const json = { schema: SCHEMA, title, description, tags, licence, images, file, geometry };
  const bytes = utf8ToBytes(`${JSON.stringify(json, undefined, 2)}\n`);
  const parsed = parseMetadata(bytes);
  return "title" in parsed ? bytes : parsed;
}

function check(condition: boolean, reason: string): asserts condition {
  if (!condition) throw new InvalidMetadata(reason);
}

function parseJson(bytes: Uint8Array): unknown {
  check(bytes.length <= METADATA_BYTES_MAX, `the metadata exceeds ${METADATA_BYTES_MAX} bytes`);
  const text = bytesToUtf8(bytes);
  check(text !== undefined, "the metadata is not UTF-8");
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new InvalidMetadata("the metadata is not JSON", { cause });
  }
}

function readMetadata(json: unknown): DesignMetadata {
  const names = ["schema", "title", "description", "tags", "licence", "images", "file", "geometry"];
  const fields = readObject(json, "the metadata", names);
  check(fields.get("schema") === SCHEMA, `the schema must be ${SCHEMA}`);

  const tags = readList(fields.get("tags"), "tags", TAGS_MAX).map((it) =>
    readLine(it, "a tag", TAG_BYTES_MAX),
  );
  const isNormalised = new Set(tags).size === tags.length && tags.every((it) => it === it.toLowerCase());
  check(isNormalised, "tags must be distinct and lowercase");

  const geometry = fields.get("geometry");
  return {
    title: readLine(fields.get("title"), "the title", TITLE_BYTES_MAX),
    description: readDescription(fields.get("description")),
    tags,
    licence: readLine(fields.get("licence"), "the licence", LICENCE_BYTES_MAX),
    images: readList(fields.get("images"), "images", METADATA_IMAGES_MAX).map(readImage),
    file: readFile(fields.get("file")),
    ...(geometry === undefined ? {} : { geometry: readGeometry(geometry) }),
  };
}

function readObject(json: unknown, name: string, known: readonly string[]): ReadonlyMap<string, unknown> {
  check(typeof json === "object" && json !== null && !Array.isArray(json), `${name} must be an object`);
  const hasOnlyKnown = Object.keys(json).every((it) => known.includes(it));
  check(hasOnlyKnown, `${name} may only have the fields ${known.join(", ")}`);
  return new Map(Object.entries(json));
}

function readList(json: unknown, name: string, max: number): readonly unknown[] {
  check(Array.isArray(json), `${name} must be a list`);
  check(json.length <= max, `there are ${json.length} ${name}, and the limit is ${max}`);
  return json;
}

function readText(json: unknown, name: string, maxBytes: number): string {
  check(typeof json === "string", `${name} must be a string`);
  const bytes = utf8Length(json);
  check(bytes >= 0, `${name} is not valid Unicode`);
  check(bytes <= maxBytes, `${name} has ${bytes} bytes, and the limit is ${maxBytes}`);
  return json;
}

function readLine(json: unknown, name: string, maxBytes: number): string {
  const text = readText(json, name, maxBytes);
  check(text !== "", `${name} is empty`);
  check(!UNPRINTABLE.test(text), `${name} contains a control character`);
  check(text === text.trim(), `${name} begins or ends with a space`);
  return text;
}

function readDescription(json: unknown): string {
  const text = readText(json, "the description", DESCRIPTION_BYTES_MAX);
  check(!UNPRINTABLE.test(text.replace(/[\n\t]/g, "")), "the description contains a control character");
  return text;
}

function readImage(json: unknown): DesignImage {
  const fields = readObject(json, "an image", ["digest", "mediaType"]);
  const hex = fields.get("digest");
  const digest = typeof hex === "string" ? hexToBytes(hex) : undefined;
  check(
    digest !== undefined && isDigest(digest),
    "an image's digest must be 64 lowercase hexadecimal digits",
  );
  const mediaType = IMAGE_MEDIA_TYPES.find((it) => it === fields.get("mediaType"));
  check(mediaType !== undefined, `an image's media type must be one of ${IMAGE_MEDIA_TYPES.join(", ")}`);
  return { digest, mediaType };
}

function readFile(json: unknown): DesignMetadata["file"] {
  const fields = readObject(json, "file", ["name", "format", "unit"]);
  const name = readLine(fields.get("name"), "the file name", FILE_NAME_BYTES_MAX);
  check(!/^\.|[/\\:]/.test(name), "the file name begins with a dot, or contains a slash or a colon");
  const format = fields.get("format");
  check(typeof format === "string" && FORMAT.test(format), "the format must be a lowercase file extension");
  if (!fields.has("unit")) return { name, format };
  const unit = LENGTH_UNITS.find((it) => it === fields.get("unit"));
  check(unit !== undefined, `the unit must be one of ${LENGTH_UNITS.join(", ")}`);
  return { name, format, unit };
}

function readNumber(json: unknown, name: string, max: number): number {
  check(typeof json === "number" && json >= 0 && json <= max, `${name} must be a number from 0 to ${max}`);
  return json;
}

function readGeometry(json: unknown): Geometry {
  const fields = readObject(json, "geometry", [
    "dimensions",
    "volume",
    "surface",
    "isWatertight",
    "triangles",
  ]);

  const size = readObject(fields.get("dimensions"), "dimensions", ["width", "depth", "height"]);
  const length = (name: string) => readNumber(size.get(name), name, DIMENSION_MM_MAX);
  const triangles = readNumber(fields.get("triangles"), "triangles", Number.MAX_SAFE_INTEGER);
  check(Number.isInteger(triangles), "triangles must be a whole number");
  const isWatertight = fields.get("isWatertight");
  check(typeof isWatertight === "boolean", "isWatertight must be true or false");

  return {
    dimensions: { width: length("width"), depth: length("depth"), height: length("height") },
    volume: readNumber(fields.get("volume"), "volume", MAGNITUDE_MAX),
    surface: readNumber(fields.get("surface"), "surface", MAGNITUDE_MAX),
    isWatertight,
    triangles,
  };
}
