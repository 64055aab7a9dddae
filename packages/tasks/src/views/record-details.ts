/** A proven record of any kind, in the form that a generic page shows. */

import {
  describeEntry,
  isAccessError,
  parseEntryKey,
  projectionKeyOf,
  shapeOfEntry,
} from "@touchmark/client/text";
import type { Json, Shape } from "@touchmark/core";
import type { TaskClient } from "../runtime/client.ts";

export interface RecordDetails {
  /** The store key of the entry that was read. */
  readonly key: Uint8Array;
  readonly shape: Shape;
  readonly json: Json;
  /** L-36: true if the caller may read only the record's public part. */
  readonly isPublicPart: boolean;
}

async function readEntry(client: TaskClient, key: Uint8Array, isPublicPart: boolean) {
  const json = describeEntry(key, await client.getEntry(key)).record;
  const shape = shapeOfEntry(key);
  return json === undefined || shape === undefined ? undefined : { key, shape, json, isPublicPart };
}

/** Reads a record by id or currency code. Undefined if it provably does not exist, or if the text is no id. */
export async function readRecordDetails(client: TaskClient, id: string): Promise<RecordDetails | undefined> {
  const key = parseEntryKey(id);
  if (key === undefined) return undefined;
  return await readEntry(client, key, false).catch((error: unknown) => {
    const publicKey = projectionKeyOf(key);
    if (publicKey === undefined || !isAccessError(error)) throw error;
    return readEntry(client, publicKey, true);
  });
}

/** A certificate or an audit has a verdict instead of a status. */
export function statusOfRecord(record: unknown): string | undefined {
  const { status, verdict, revokedBy }: Readonly<Record<string, unknown>> = Object(record);
  return [status, revokedBy && "REVOKED", verdict].find((it) => typeof it === "string");
}

/** The record's shape without its status, digests, keys, counters and empty lists. */
export function keyFieldsOf({ shape, json }: RecordDetails): Shape {
  if (shape.kind !== "tuple") return shape;
  const values: Readonly<Record<string, unknown>> = Object(json);
  const fields = Object.entries(shape.fields).filter(([name, field]) => {
    const isBinary = (field.kind === "optional" ? field.of : field).kind === "binary";
    const value = values[name];
    const isEmpty = value === "" || (Array.isArray(value) && value.length === 0);
    return !isBinary && !isEmpty && name !== "status" && name !== "seq";
  });
  return { ...shape, fields: Object.fromEntries(fields) };
}
