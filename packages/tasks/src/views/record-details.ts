/** A proven record of any kind, in the form that a generic page shows. */

import { ignoreDenial } from "@touchmark/client";
import {
  describeEntry,
  entityOfId,
  isAccessError,
  parseEntryKey,
  projectionKeyOf,
  shapeOfEntry,
} from "@touchmark/client/text";
import { fromJson, isRejection, type Json, propertiesOf, type Shape } from "@touchmark/core";
import { type ShownState, shownState } from "../declarations/state-rule.ts";
import { findStateRule } from "../domains.ts";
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

/** The state of a record of any kind. Without `record`, it reads the record. Undefined if there is no state to show. */
export async function readRecordState(
  client: TaskClient,
  id: string,
  record?: unknown,
): Promise<ShownState | undefined> {
  const parsed = entityOfId(id);
  const rule = parsed && (await findStateRule(parsed.entity));
  if (parsed === undefined || rule === undefined) return undefined;

  const value = record ?? (await client.get(parsed.entity, parsed.id).catch(ignoreDenial));
  if (value === undefined) return undefined;
  return (await rule.read?.(client, value, id)) ?? rule.of(value);
}

/** The state of a record of which only the status is known, such as a public part. */
export async function stateOfStatus(id: string, status: unknown): Promise<ShownState | undefined> {
  const entity = entityOfId(id)?.entity;
  const rule = entity && (await findStateRule(entity));
  const isKnown = rule !== undefined && typeof status === "string" && Object.hasOwn(rule.badges, status);
  return isKnown ? shownState(rule.badges, status) : undefined;
}

export async function readStateOfDetails(
  client: TaskClient,
  id: string,
  { json, isPublicPart }: RecordDetails,
) {
  if (isPublicPart) return await stateOfStatus(id, new Map(Object.entries(json ?? {})).get("status"));

  const entity = entityOfId(id)?.entity;
  const record = entity && fromJson(entity.value, json);
  return await readRecordState(client, id, isRejection(record) ? undefined : record);
}

/** The record's shape without its status, digests, keys, counters and empty lists. */
export function keyFieldsOf({ shape, json }: RecordDetails): Shape {
  if (shape.kind !== "tuple") return shape;
  const values = propertiesOf(json);
  const fields = Object.entries(shape.fields).filter(([name, field]) => {
    const isBinary = (field.kind === "optional" ? field.of : field).kind === "binary";
    const value = values[name];
    const isEmpty = value === "" || (Array.isArray(value) && value.length === 0);
    return !isBinary && !isEmpty && name !== "status" && name !== "seq";
  });
  return { ...shape, fields: Object.fromEntries(fields) };
}
