import { fromJson, isRejection, type Json, type Schema } from "@touchmark/core";
import { HttpError } from "./http-error.ts";

/** Parses a request body. Undefined if it is not JSON. */
export function parseJson(body: Uint8Array): Json | undefined {
  try {
    return JSON.parse(new TextDecoder().decode(body));
  } catch {
    return undefined;
  }
}

/** Decodes a request's JSON body, or throws a 400 error. */
export function parseBody<T>(schema: Schema<T>, body: Uint8Array): T {
  const value = fromJson(schema, parseJson(body));
  if (isRejection(value)) {
    throw new HttpError(400, "BODY_MALFORMED", `The request's JSON is invalid (${value}).`);
  }
  return value;
}
