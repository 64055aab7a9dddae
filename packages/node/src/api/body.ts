/** Reads and decodes request bodies within per-route and global size limits. */
import type { IncomingMessage } from "node:http";
import { concatBytes } from "@touchmark/core";
import { busy, Problem } from "./problems.ts";
import type { BodyFormats } from "./router.ts";

/** N-73: Bounds the memory used by all request bodies that are being read or processed. */
export class BodyBudget {
  private readonly maxBytes: number;
  private used = 0;

  constructor(maxBytes: number) {
    this.maxBytes = maxBytes;
  }

  /** Returns false if the budget does not have that many bytes left. */
  reserve(bytes: number): boolean {
    if (this.used + bytes > this.maxBytes) return false;
    this.used += bytes;
    return true;
  }

  release(bytes: number): void {
    this.used -= bytes;
  }
}

/** A decoded body. After responding, release its `reservedBytes` from the `BodyBudget`. */
export interface ReceivedBody {
  readonly value: unknown;
  readonly reservedBytes: number;
}

function hasBody({ headers }: IncomingMessage): boolean {
  return headers["transfer-encoding"] !== undefined || (headers["content-length"] ?? "0") !== "0";
}

/** The media type without parameters. Empty if the body is compressed or its charset is not UTF-8. */
function mediaTypeOf({ headers }: IncomingMessage): string {
  const [type = "", ...parameters] = (headers["content-type"] ?? "").toLowerCase().split(";");
  const isUtf8 = parameters.every((it) => /^\s*charset="?utf-8"?\s*$/.test(it));
  const isEncoded = (headers["content-encoding"] ?? "identity") !== "identity";
  return isUtf8 && !isEncoded ? type.trim() : "";
}

/** N-71: Reads and decodes a request's body. If the route takes no body, sending one is an error. */
export async function readBody(
  request: IncomingMessage,
  formats: BodyFormats<unknown> | undefined,
  budget: BodyBudget,
): Promise<ReceivedBody> {
  if (formats === undefined) {
    if (hasBody(request)) throw new Problem("BODY_UNEXPECTED");
    return { value: undefined, reservedBytes: 0 };
  }
  const type = mediaTypeOf(request);
  const isJson = type === "application/json";
  if (!isJson && type !== "application/octet-stream") throw new Problem("UNSUPPORTED_MEDIA_TYPE", type);
  const format = isJson ? formats.json : formats.raw;
  const bytes = await collect(request, format.bytesMax, budget);
  try {
    return {
      value: isJson ? formats.json.read(parseJson(bytes)) : formats.raw.read(bytes),
      reservedBytes: bytes.length,
    };
  } catch (error) {
    budget.release(bytes.length);
    throw error;
  }
}

function parseJson(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
  } catch {
    // Reported below as a client error.
  }
  throw new Problem("BODY_MALFORMED", "The body is not valid UTF-8 JSON.");
}

function collect(request: IncomingMessage, maxBytes: number, budget: BodyBudget): Promise<Uint8Array> {
  const tooLarge = () => new Problem("BODY_TOO_LARGE", `The limit is ${maxBytes} bytes.`);
  if (Number(request.headers["content-length"] ?? 0) > maxBytes) throw tooLarge();
  return new Promise((resolve, reject) => {
    const chunks: Uint8Array[] = [];
    let size = 0;
    let isSettled = false;
    const fail = (problem: Problem): void => {
      if (isSettled) return;
      isSettled = true;
      budget.release(size);
      // Discard the rest of the body so that the client can receive the error response.
      request.resume();
      reject(problem);
    };
    request.on("data", (chunk: Uint8Array) => {
      if (isSettled) return;
      if (size + chunk.length > maxBytes) fail(tooLarge());
      else if (!budget.reserve(chunk.length))
        fail(busy("The node is receiving too many request bodies at once."));
      else {
        size += chunk.length;
        chunks.push(chunk);
      }
    });
    request.once("end", () => {
      if (isSettled) return;
      isSettled = true;
      resolve(concatBytes(...chunks));
    });
    request.once("error", () => fail(new Problem("REQUEST_MALFORMED")));
    request.once("close", () => fail(new Problem("REQUEST_MALFORMED")));
  });
}
