/** The proven name of a record. */

import { entityOfKind, partLabel } from "@touchmark/client/text";
import { type Id, type Shape, toId } from "@touchmark/core";
import {
  batches,
  channels,
  designVersions,
  disclosures,
  partMappings,
  publicUnits,
  registry,
} from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { findVersionTitle } from "./design-metadata.ts";

/** The shape and the value of the field that names the record. A field of a variant needs the record. */
function namingField(kind: string, record?: unknown) {
  const entity = entityOfKind(kind);
  if (entity?.namedBy === undefined) return {};
  let shape: Shape | undefined = entity.value.shape;
  let value = record;
  for (const name of entity.namedBy.split(".")) {
    if (shape?.kind === "variant") shape = shape.kinds[`${fieldOf(value, "kind")}`]?.[name];
    else shape = shape?.kind === "tuple" ? shape.fields[name] : undefined;
    value = fieldOf(value, name);
  }
  return { shape, value };
}

/** Whether records of this kind are named by the title of their design version. */
export function isTitledKind(kind: string): boolean {
  const { shape } = namingField(kind);
  return kind === "vers" || (shape?.kind === "id" && isTitledKind(shape.of));
}

export function isNamedKind(kind: string): boolean {
  return kind === "vers" || kind === "dscl" || entityOfKind(kind)?.namedBy !== undefined;
}

/** A serial number, code, material or design title. Undefined if the record has none. */
export async function recordName(
  client: TaskClient,
  kind: string,
  id: Uint8Array,
  record: unknown,
): Promise<string | undefined> {
  if (kind === "vers") return await findVersionTitle(client, toId("vers", id));
  if (kind === "dscl") return await disclosureName(client, toId("dscl", id));
  const number = kind === "lot" ? await batchName(client, id, record) : undefined;
  if (number !== undefined) return number;
  const { shape, value } = namingField(kind, record);
  if (shape?.kind !== "id") return typeof value === "string" ? value : undefined;
  if (!(value instanceof Uint8Array)) return undefined;
  return await recordName(client, shape.of, value, await linkedRecord(client, shape.of, value));
}

/** A version's title needs only its id, and a unit's serial number only its public part. */
async function linkedRecord(client: TaskClient, kind: string, id: Uint8Array): Promise<unknown> {
  if (kind === "vers") return undefined;
  if (kind === "unit") return await client.get(publicUnits, toId("unit", id));
  const entity = entityOfKind(kind);
  return entity && (await client.require(entity, toId(kind, id)));
}

/** Whether the text is the record's name, or the number of the part that the record is for. */
export async function isNamed(
  client: TaskClient,
  kind: string,
  id: Uint8Array,
  record: unknown,
  text: string,
): Promise<boolean> {
  const matches = (name: string | undefined) => name?.toLowerCase() === text.toLowerCase();
  if (matches(await recordName(client, kind, id, record))) return true;

  const version = await versionOf(client, kind, id, record);
  if (!(version instanceof Uint8Array)) return false;
  const hasNumber = async (versionId: Id<"vers">) => {
    const { part } = await client.require(designVersions, versionId);
    return part !== undefined && [part.number, partLabel(part)].some(matches);
  };
  if (await hasNumber(toId("vers", version))) return true;

  const owner = kind === "lot" ? await client.me().catch(() => undefined) : undefined;
  const own = owner && (await getIfReadable(client, partMappings, { owner, version: toId("vers", version) }));
  return own !== undefined && (await hasNumber(own));
}

/** A lot's public record names no batch, so only a first lot has one. */
async function batchName(client: TaskClient, id: Uint8Array, lot: unknown): Promise<string | undefined> {
  const key = fieldOf(lot, "owner") === undefined ? id : fieldOf(lot, "batch");
  const batch = key instanceof Uint8Array ? await client.get(batches, toId("lot", key)) : undefined;
  return batch?.number || undefined;
}

async function disclosureName(client: TaskClient, id: Id<"dscl">): Promise<string> {
  const { channel, subject } = await client.require(disclosures, id);
  return `Disclosed ${subject.kind} of ${(await client.require(channels, channel)).name}`;
}

async function versionOf(
  client: TaskClient,
  kind: string,
  id: Uint8Array,
  record: unknown,
): Promise<unknown> {
  if (kind === "vers") return id;
  const { shape, value } = namingField(kind, record);
  return isTitledKind(kind) && shape?.kind === "id" && value instanceof Uint8Array
    ? await versionOf(client, shape.of, value, await linkedRecord(client, shape.of, value))
    : fieldOf(record, "version");
}

function fieldOf(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null ? Reflect.get(value, name) : undefined;
}

export function operationName(number: number): string {
  return registry.operationOf(number)?.name ?? `operation ${number}`;
}
