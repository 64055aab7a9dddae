/** N-71: Checks and decodes request bodies. Fastify reads them. */
import type { IncomingHttpHeaders } from "node:http";
import { type BodyFormats, Problem } from "@touchmark/api";
import type { FastifyInstance } from "fastify";

const RAW_TYPE = "application/octet-stream";

/** Replaces Fastify's JSON parser, so that a body is parsed only in its caller's turn. */
export function addBodyParser(app: FastifyInstance): void {
  app.addContentTypeParser([RAW_TYPE, "application/json"], { parseAs: "buffer" }, (_, body, done) =>
    done(null, body),
  );
}

/** The limit at which Fastify stops reading a body. */
export function bodyLimitOf({ raw, json }: BodyFormats<unknown>): number {
  return Math.max(raw.bytesMax, json.bytesMax);
}

/** The media type without parameters. Empty if the body is compressed or its charset is not UTF-8. */
function mediaTypeOf(headers: IncomingHttpHeaders): string {
  const [type = "", ...parameters] = (headers["content-type"] ?? "").toLowerCase().split(";");
  const isUtf8 = parameters.every((it) => /^\s*charset="?utf-8"?\s*$/.test(it));
  const isEncoded = (headers["content-encoding"] ?? "identity") !== "identity";
  return isUtf8 && !isEncoded ? type.trim() : "";
}

function checkSize(bytes: number, { bytesMax }: { readonly bytesMax: number }): void {
  if (bytes > bytesMax) throw new Problem("BODY_TOO_LARGE", `The limit is ${bytesMax} bytes.`);
}

/** Rejects a body by its headers, before it is read. Returns the largest size that the body can have. */
export function checkBodyHeaders(
  headers: IncomingHttpHeaders,
  formats: BodyFormats<unknown> | undefined,
): number {
  const isChunked = headers["transfer-encoding"] !== undefined;
  const length = Number(headers["content-length"] ?? 0);
  if (formats === undefined) {
    if (isChunked || length > 0) throw new Problem("BODY_UNEXPECTED");
    return 0;
  }
  const type = mediaTypeOf(headers);
  if (type !== "application/json" && type !== RAW_TYPE) throw new Problem("UNSUPPORTED_MEDIA_TYPE", type);
  checkSize(length, type === RAW_TYPE ? formats.raw : formats.json);
  return isChunked ? bodyLimitOf(formats) : length;
}

function parseJson(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder().decode(bytes));
  } catch {
    // biome-ignore lint/style/useErrorCause: the error is the client's, and is never logged
    throw new Problem("BODY_MALFORMED", "The body is not valid JSON.");
  }
}

export function decodeBody(
  body: Buffer | undefined,
  headers: IncomingHttpHeaders,
  formats: BodyFormats<unknown> | undefined,
): unknown {
  if (formats === undefined) return undefined;
  // `slice` copies a Uint8Array but not a Buffer, so decoders must not receive a Buffer.
  const bytes = body ? new Uint8Array(body.buffer, body.byteOffset, body.length) : new Uint8Array();
  if (mediaTypeOf(headers) !== RAW_TYPE) return formats.json.read(parseJson(bytes));
  checkSize(bytes.length, formats.raw);
  return formats.raw.read(bytes);
}
