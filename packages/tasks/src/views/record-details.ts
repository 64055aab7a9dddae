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
