/** Resolves the user's own numbers for the commands and routes that are generated for every kind of record. */
import { InputError } from "@touchmark/client";
import { entityOfId, entityOfKind } from "@touchmark/client/text";
import { type Id, type IdKind, idToText, must } from "@touchmark/core";
import { designVersions } from "@touchmark/state";
import { findShipment } from "../domains/purchasing/shipment-page.ts";
import { resolveVersion } from "../records/design-lookup.ts";
import { isIdPrefix, resolve, resolveParticipant } from "../records/names.ts";
import { findPart } from "../records/part-lookup.ts";
import { resolveUnit } from "../records/production-names.ts";
import type { TaskClient } from "../runtime/client.ts";

/** What a bare name can refer to, in order of preference. */
const NAMED_KINDS = ["acct", "vers", "mach", "lot", "pord", "ship", "stnd", "unit"] as const;

export async function resolveReference(client: TaskClient, kind: IdKind, text: string): Promise<Id<IdKind>> {
  if (kind === "acct") return await resolveParticipant(client, text);
  if (kind === "vers") return (await resolveVersion(client, text)).id;
  if (kind === "ship") return (await findShipment(client, text)).id;
  if (kind === "unit") return (await resolveUnit(client, text)).id;
  const part = kind === "dsgn" && !isIdPrefix(kind, text) ? await findPart(client, text) : undefined;
  if (part !== undefined) return (await client.require(designVersions, part)).design;
  return (await resolve(client, must(entityOfKind(kind), "a kind of record"), text)).id;
}

/** Returns the full id of a record of any kind. */
export async function resolveAnyReference(client: TaskClient, text: string): Promise<string> {
  if (entityOfId(text) !== undefined) return text;
  const prefixKind = entityOfKind(/^([a-z]+)1/.exec(text)?.[1] ?? "")?.idKind;
  for (const kind of prefixKind && isIdPrefix(prefixKind, text) ? [prefixKind] : NAMED_KINDS) {
    const id = await resolveReference(client, kind, text).catch((error: unknown) => {
      if (error instanceof InputError && error.code === "NOT_FOUND") return undefined;
      throw error;
    });
    if (id !== undefined) return idToText(kind, id);
  }
  throw new InputError(
    `nothing is named ${JSON.stringify(text)}`,
    "Give an id, a name, or the number of a part, batch, order, delivery note or unit.",
    "NOT_FOUND",
  );
}
