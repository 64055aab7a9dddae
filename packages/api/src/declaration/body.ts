import { decode, fromJson, isRejection, type Result, type Schema, toJson } from "@touchmark/core";
import { detailOf, Problem } from "./problems.ts";

/** A node accepts a body as raw bytes or as JSON, each with its own size limit. `read` throws a `Problem`. */
export interface BodyFormats<B> {
  readonly description: string;
  readonly raw: { readonly bytesMax: number; read(bytes: Uint8Array): B };
  readonly json: { readonly schema: Schema<unknown>; readonly bytesMax: number; read(json: unknown): B };
  /** The form that the client sends: raw bytes, or JSON text. */
  write(body: B): Uint8Array<ArrayBuffer> | string;
}

function parsed<T>(value: Result<T, string>): T {
  if (isRejection(value)) throw new Problem("BODY_MALFORMED", detailOf(value));
  return value;
}

/** An upper bound on the size of `items` byte strings, `bytes` long in total, when encoded as hex in JSON. */
export function jsonBytesMax(bytes: number, items: number): number {
  return 2 * bytes + 64 * items + 64;
}

/** The JSON form of a body. `unwrap` takes the body out of the JSON object. */
export function jsonFormat<T, B>(
  schema: Schema<T>,
  bytesMax: number,
  unwrap: (value: T) => B,
): BodyFormats<B>["json"] {
  return { schema, bytesMax, read: (json) => unwrap(parsed(fromJson(schema, json))) };
}

/** A body whose raw form is the binary encoding of its schema. */
export function schemaBody<B>(description: string, schema: Schema<B>, bytesMax: number): BodyFormats<B> {
  return {
    description,
    raw: { bytesMax, read: (bytes) => parsed(decode(schema, bytes)) },
    json: jsonFormat(schema, bytesMax, (it) => it),
    write: (body) => JSON.stringify(toJson(schema, body)),
  };
}

/** A body of plain bytes, which the JSON form holds as hex. */
export function bytesBody<T>(
  description: string,
  bytesMax: number,
  schema: Schema<T>,
  unwrap: (value: T) => Uint8Array,
): BodyFormats<Uint8Array> {
  return {
    description,
    raw: { bytesMax, read: (bytes) => bytes },
    json: jsonFormat(schema, jsonBytesMax(bytesMax, 1), unwrap),
    write: (bytes) => new Uint8Array(bytes),
  };
}
