/** An internal error (a bug). Invalid input is reported as a `Rejection` value instead. */
export class AssertionFailed extends Error {
  override readonly name = "AssertionFailed";
}

/** A value does not fit its unit. In a client, the cause is usually a sum or product of very large inputs. */
export class OutOfRange extends AssertionFailed {}

export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new AssertionFailed(message);
}

/** Avoids `String(object)`, which can throw or print `[object Object]`. */
function describeValue(value: unknown): string {
  if (typeof value !== "object" || value === null) return String(value);
  return "kind" in value && typeof value.kind === "string" ? `kind ${value.kind}` : "an object";
}

/** Marks the end of an exhaustive switch. A missing case is a compile error. */
export function assertNever(value: never): never {
  throw new AssertionFailed(`unhandled case: ${describeValue(value)}`);
}

/** Asserts that a value is defined and returns it. */
export function must<T>(value: T | undefined, description: string): T {
  if (value === undefined) throw new AssertionFailed(`${description} is missing`);
  return value;
}

/**
 * Invalid input, reported as a value with a stable code and details. Functions that check untrusted input
 * return `Result<T, Code>` and do not throw.
 */
export type RejectionData = Readonly<Record<string, string | number | bigint | boolean>>;

const NO_DATA: RejectionData = Object.freeze({});

export class Rejection<Code extends string = string> {
  readonly code: Code;
  readonly data: RejectionData;

  constructor(code: Code, data: RejectionData) {
    this.code = code;
    this.data = data;
  }

  toString(): string {
    const details = Object.entries(this.data).map(([name, value]) => `${name}=${value}`);
    return [this.code, ...details].join(" ");
  }
}

export type Result<T, Code extends string = string> = T | Rejection<Code>;

export function reject<Code extends string>(code: Code, data: RejectionData = NO_DATA): Rejection<Code> {
  return new Rejection(code, data);
}

export function isRejection<Code extends string>(value: unknown): value is Rejection<Code> {
  return value instanceof Rejection;
}
