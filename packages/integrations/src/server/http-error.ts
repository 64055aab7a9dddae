/** Errors as RFC 9457 problem details. */
import { STATUS_CODES } from "node:http";
import { Problem } from "@touchmark/api";
import { ApiError, ClientError, InputError } from "@touchmark/client";

export class HttpError extends Error {
  override readonly name = "HttpError";
  readonly status: number;
  readonly code: string;
  /** The problem's `type` URI, for standards that define their own. */
  readonly type: string | undefined;
  field: string | undefined;

  /** `detail` says what is wrong and how to fix it. */
  constructor(status: number, code: string, detail: string, type?: string) {
    super(detail);
    this.status = status;
    this.code = code;
    this.type = type;
  }

  /** Names the input that is wrong, such as `lines[0].quantity`. */
  about(field: string | undefined): this {
    this.field = field;
    return this;
  }
}

/** Without an error, describes an internal one. */
export function problemOf(error: HttpError | undefined, typeOf?: (status: number) => string) {
  const {
    status,
    code,
    message,
    field,
    type = typeOf?.(status) ?? "about:blank",
  } = error ?? new HttpError(500, "INTERNAL", "The server failed. Its log has the cause.");
  return { type, title: `${STATUS_CODES[status]}`, status, code, detail: message, ...(field && { field }) };
}

function fromNodeError({ status, code }: ApiError): HttpError {
  // A hidden record gets the same response as a missing one.
  if (status === 401 || status === 403 || status === 404) {
    return new HttpError(404, "NOT_FOUND", "The record does not exist, or is private.");
  }
  return new HttpError(503, "LEDGER_UNAVAILABLE", `The node returned ${code}. Try again later.`);
}

const INPUT_ERROR_STATUSES = new Map([
  ["NOT_FOUND", 404],
  ["CURSOR_PRUNED", 410],
]);

/** Returns undefined for an internal error. */
export function toHttpError(error: unknown): HttpError | undefined {
  if (error instanceof HttpError) return error;
  // The scheduler rejects a request whose turn does not come in time.
  if (error instanceof Problem) {
    return new HttpError(
      error.status,
      error.code,
      `${error.detail} Repeat it, and send fewer requests at once.`,
    );
  }
  if (error instanceof ApiError) return fromNodeError(error);
  // The message is left out, because it has the node's address, which may be internal.
  if (error instanceof ClientError) {
    return new HttpError(
      503,
      "LEDGER_UNAVAILABLE",
      `Cannot read the ledger (${error.code}). Try again later.`,
    );
  }
  if (error instanceof InputError) {
    return new HttpError(
      INPUT_ERROR_STATUSES.get(error.code) ?? 400,
      error.code,
      `${error.message}. ${error.advice}`,
    );
  }
  // Fastify reports malformed and oversized requests with a status.
  if (error instanceof Error && "statusCode" in error && Number(error.statusCode) < 500) {
    return new HttpError(Number(error.statusCode), "REQUEST_INVALID", error.message);
  }
  return undefined;
}
