import { utf8Length } from "@touchmark/core";
import { ApiError, ClientError, type LightErrorCode, type ProblemDetails } from "@touchmark/light";

export { ApiError, ClientError, isOutcomeUnknown, isTrustError } from "@touchmark/light";

/** The message and the advice for each error code. */
const MESSAGES = {
  MEASUREMENT_INVALID: ["invalid measurement", "Write a number and its unit, such as 1.5kg or 40.02mm."],
  THREAD_UNAVAILABLE: [
    "the digital thread is unavailable",
    "This does not show whether the unit is genuine. Use another node.",
  ],
  FILE_NOT_REGULAR: ["not a regular file", "Pass the path of a file, not of a directory, pipe or device."],
  FILE_CHANGED: [
    "the file differs from its record",
    "Use the file that was registered, or register this one.",
  ],
  FILE_CORRUPT: ["the downloaded bytes differ from the file's record", "Retry, or use another node."],
  FILE_UNDER_REPLICATED: [
    "the transaction took effect and the file is uploaded, but too few validators have a copy",
    "Repeat the same request. It waits for the copies, runs any remaining steps, and signs nothing twice. If the node is a follower with no connection to a validator, choose another node.",
  ],
  MODEL_INVALID: ["invalid design file", "Export the model again from your CAD program or slicer."],
} as const;

export type ClientErrorCode = LightErrorCode | keyof typeof MESSAGES;

/** A problem with a file, a measurement or a digital thread. */
export class ContentError extends ClientError {
  constructor(code: keyof typeof MESSAGES, subject: string, detail?: string) {
    super([code, ...MESSAGES[code]], subject, detail);
  }
}

const CODE = /^[A-Z][A-Z0-9_]{0,63}$/;
const TEXT_BYTES_MAX = 1_024;
const STATUS_MIN = 400;
const STATUS_MAX = 599;

function isText(value: unknown): value is string {
  if (typeof value !== "string" || value.length > TEXT_BYTES_MAX) return false;
  const bytes = utf8Length(value);
  return bytes >= 0 && bytes <= TEXT_BYTES_MAX;
}

/** Parses an RFC 9457 error body, ignoring unknown fields. Returns undefined if it is invalid. */
export function parseProblemDetails(json: unknown, status: number): ProblemDetails | undefined {
  if (typeof json !== "object" || json === null || status < STATUS_MIN || status > STATUS_MAX) {
    return undefined;
  }
  const code = "code" in json ? json.code : undefined;
  const title = "title" in json ? json.title : code;
  const detail = "detail" in json ? json.detail : undefined;
  if (typeof code !== "string" || !CODE.test(code) || !isText(title)) return undefined;
  if (detail !== undefined && !isText(detail)) return undefined;
  return { code, status, title, detail, mayExecute: !("mayExecute" in json && json.mayExecute === false) };
}

/** A task or a command that the user can run. The CLI prints it as a command, and the web app shows a button. */
export interface Suggestion {
  /** For example "finance.receivable.redeem" or "order.show". */
  readonly task: string;
  /** The id or the code of the record that it is about. */
  readonly record?: string | undefined;
  /** The texts of other fields, by field name. */
  readonly values?: Readonly<Record<string, string>> | undefined;
  /** The name of the participant that can run it, if that is not the user. */
  readonly by?: string | undefined;
}

/**
 * The request cannot be carried out as given, and the caller can correct it. `code` is `USAGE` for malformed
 * input, `NOT_FOUND` or `AMBIGUOUS` for a name, or a code that names the unmet condition.
 */
export class InputError extends Error {
  override readonly name = "InputError";
  readonly code: string;
  /** What to do next. It may have several lines. */
  advice: string;
  /** The task that removes the cause, or the command that explains it. */
  fix: Suggestion | undefined;
  /** The name of the task's field whose value is invalid. */
  field: string | undefined;

  constructor(
    message: string,
    advice: string,
    code = "USAGE",
    options?: ErrorOptions & { readonly fix?: Suggestion | undefined },
  ) {
    super(message, options);
    this.fix = options?.fix;
    this.code = code;
    this.advice = advice;
  }
}

/** An `InputError` for a failure that was caught. */
export function inputErrorFrom(cause: unknown, message: string, advice: string, code?: string): InputError {
  return new InputError(message, advice, code, { cause });
}

/** For `catch`: turns a record that the reader may not see, or must sign in for, into undefined. */
export function ignoreDenial(error: unknown): undefined {
  if (isReadDenied(error)) return undefined;
  throw error;
}

export function isReadDenied(error: unknown): boolean {
  const isDenied = error instanceof ApiError && (error.status === 401 || error.status === 403);
  // A token source reports with this code that it has no key to sign in with.
  return isDenied || (error instanceof Error && "code" in error && error.code === "SIGN_IN_REQUIRED");
}
