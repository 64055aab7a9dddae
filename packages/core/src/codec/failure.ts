import { type Rejection, reject } from "../util/errors.ts";

/**
 * Reasons why bytes or a value do not match a schema. `CODEC_REFUSED` means that a `refine` predicate failed.
 */
export type CodecCode =
  | "CODEC_TRUNCATED"
  | "CODEC_TRAILING"
  | "CODEC_TYPE"
  | "CODEC_NON_CANONICAL"
  | "CODEC_RANGE"
  | "CODEC_LENGTH"
  | "CODEC_TEXT"
  | "CODEC_UNKNOWN_KIND"
  | "CODEC_UNKNOWN_FIELD"
  | "CODEC_REFUSED";

/**
 * Thrown inside the codec only; `decode` and `validate` convert it to a rejection. It does not extend Error,
 * so that malformed network input does not pay for a stack trace.
 */
export class Failure {
  readonly code: CodecCode;
  /** Path to the failing field, innermost first. Each enclosing tuple, list or variant appends a segment. */
  readonly path: string[] = [];

  constructor(code: CodecCode, segment?: string) {
    this.code = code;
    if (segment !== undefined) this.path.push(segment);
  }
}

export function fail(code: CodecCode, segment?: string): never {
  throw new Failure(code, segment);
}

/**
 * Appends a path segment to a `Failure` and rethrows it. Other exceptions are bugs and pass through
 * unchanged.
 */
export function failAt(thrown: unknown, segment: string): never {
  if (thrown instanceof Failure) thrown.path.push(segment);
  throw thrown;
}

export function failureToRejection(thrown: unknown, offset: number): Rejection<CodecCode> {
  if (!(thrown instanceof Failure)) throw thrown;
  const path = thrown.path.reverse().join("");
  return reject(thrown.code, path === "" ? { offset } : { offset, path });
}
