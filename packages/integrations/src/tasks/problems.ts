/** Turns the errors of tasks into problems that name the field. */
import { ApiError, ClientError, InputError, TransactionError } from "@touchmark/client";
import { propertiesOf } from "@touchmark/core";
import { HttpError, toHttpError } from "../server/http-error.ts";

const INPUT_INVALID = "INPUT_INVALID";
const INVALID_VALUE_CODES = ["MEASUREMENT_INVALID", "OPERATION_INVALID", "MODEL_INVALID"];
const STATUSES = new Map([
  [INPUT_INVALID, 400],
  ["NOT_FOUND", 404],
]);

export function invalidField(field: string, problem: string): HttpError {
  return new HttpError(400, INPUT_INVALID, `${field} ${problem}`).about(field);
}

function textsIn(value: unknown, path: string): readonly { path: string; text: string }[] {
  if (typeof value === "string") return [{ path, text: value }];
  if (Array.isArray(value)) return value.flatMap((it, at) => textsIn(it, `${path}[${at}]`));
  return Object.entries(value ?? {}).flatMap(([name, it]) => textsIn(it, path ? `${path}.${name}` : name));
}

/** A task names at most a top-level field. If the error quotes exactly one value, its path is more precise. */
function fieldOf(error: Error, input: unknown): string | undefined {
  const field = error instanceof InputError ? error.field : undefined;
  const subject = error instanceof ClientError ? error.subject : undefined;
  const quoted = textsIn(field === undefined ? input : propertiesOf(input)[field], field ?? "").filter(
    ({ text }) =>
      error.message.includes(JSON.stringify(text)) ||
      error.message.startsWith(`${text} is `) ||
      text.replace(" ", "") === subject,
  );
  return quoted.length === 1 ? quoted[0]?.path : field;
}

/** Converts a task's error to an HTTP error. Undefined for an internal error. */
export function taskProblem(error: unknown, input: unknown): HttpError | undefined {
  if (error instanceof ApiError && [400, 410, 413, 422].includes(error.status)) {
    return new HttpError(error.status, error.code, error.message);
  }
  if (error instanceof ApiError && error.status === 429) {
    return new HttpError(429, "RATE_LIMITED", "The node limits this server's requests. Try again shortly.");
  }

  const isInvalidValue = error instanceof ClientError && INVALID_VALUE_CODES.includes(error.code);
  if (!(isInvalidValue || error instanceof InputError || error instanceof TransactionError)) {
    return toHttpError(error);
  }

  const code = isInvalidValue || error.code === "USAGE" ? INPUT_INVALID : error.code;
  const detail = `${error.message}. ${error.advice}`.trim();
  return new HttpError(STATUSES.get(code) ?? 422, code, detail).about(fieldOf(error, input));
}
