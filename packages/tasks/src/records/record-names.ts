/** The proven name of a record. */

import { partLabel } from "@touchmark/client/text";
import { type Id, toId } from "@touchmark/core";
import { batches, channels, designs, designVersions, disclosures, invoices, kits, publicUnits, registry, rfqs } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { findVersionTitle } from "./design-metadata.ts";
import { rewardClaims } from "@touchmark/state/rewards";

/** The fields that name a record, for the kinds that have a name of their own. */
const NAME_FIELDS: ReadonlyMap<string, string> = new Map([
  ["acct", "name"],
  ["mach", "serial"],
  ["unit", "serial"],
  ["stnd", "code"],
  ["lot", "class"],
  ["rcll", "reason"],
  ["prog", "class"],
  ["rwrd", "name"],
  ["chan", "name"],
  ["pord", "reference"],
  ["ship", "reference"],
]);

/** These kinds are named by the title of their design version. */
const TITLED_KINDS: readonly string[] = [
  "vers",
  "dsgn",
  "kit",
  "licn",
  "offr",
  "rfq",
  "bid",
  "ordr",
  "inv",
  "rcv",
  "advn",
  "job",
];

export function isTitledKind(kind: string): boolean {
  return TITLED_KINDS.includes(kind);
}

export function isNamedKind(kind: string): boolean {
  return NAME_FIELDS.has(kind) || ["ctrt", "rwcl", "dscl"].includes(kind) || isTitledKind(kind);
}

/** A serial number, code, material or design title. Undefined if the record has none. */
export async function recordName(
  client: TaskClient,
  kind: string,
  id: Uint8Array,
  record: unknown,
): Promise<string | undefined> {
  const number = kind === "lot" ? await batchName(client, id, record) : undefined;
  const name = number ?? fieldOf(record, NAME_FIELDS.get(kind) ?? "");
  if (typeof name === "string") return name;
  const unit = kind === "ctrt" ? fieldOf(fieldOf(record, "terms"), "unit") : undefined;
  if (unit instanceof Uint8Array) return (await client.get(publicUnits, toId("unit", unit)))?.serial;
  if (kind === "rwcl") return await claimName(client, toId("rwcl", id));
  if (kind === "dscl") return await disclosureName(client, toId("dscl", id));
  if (!isTitledKind(kind)) return undefined;
  const version = await versionOf(client, kind, id, record);
  return version instanceof Uint8Array ? await findVersionTitle(client, toId("vers", version)) : undefined;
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
  const { part } = await client.require(designVersions, toId("vers", version));
  return part !== undefined && [part.number, partLabel(part)].some(matches);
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

/** A reward claim has the name of its unit or kit. */
async function claimName(client: TaskClient, id: Id<"rwcl">): Promise<string | undefined> {
  const { work } = await client.require(rewardClaims, id);
  if (work.kind !== "kit") return (await client.get(publicUnits, work.id))?.serial;
  return await recordName(client, "kit", work.id, await client.require(kits, work.id));
}

async function versionOf(
  client: TaskClient,
  kind: string,
  id: Uint8Array,
  record: unknown,
): Promise<unknown> {
  if (kind === "vers") return id;
  if (kind === "dsgn") return (await client.require(designs, toId("dsgn", id))).head;
  const invoice = kind === "rcv" ? fieldOf(record, "invoice") : undefined;
  if (invoice instanceof Uint8Array) return (await client.require(invoices, toId("inv", invoice))).version;
  const rfq = kind === "bid" ? fieldOf(record, "rfq") : undefined;
  const holder = rfq instanceof Uint8Array ? await client.require(rfqs, toId("rfq", rfq)) : record;
  return fieldOf(fieldOf(holder, "terms") ?? fieldOf(holder, "agreement") ?? holder, "version");
}

function fieldOf(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null ? Reflect.get(value, name) : undefined;
}

export function operationName(number: number): string {
  return registry.operations.find((it) => it.number === number)?.name ?? `operation ${number}`;
}
