import { InputError, ignoreDenial } from "@touchmark/client";
import { formatQuantity } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import {
  designs,
  designVersions,
  type Part,
  type PartSource,
  partNumbers,
  partOutputs,
  partSources,
} from "@touchmark/state";
import { readerOf, unlessUnindexed } from "../../declarations/read-fields.ts";
import { ownerOf, quotedTitle } from "../../records/design-lookup.ts";
import { versionTitle } from "../../records/design-metadata.ts";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { findConfidential } from "../../shared/files/confidential.ts";
import { describePartner } from "../../shared/files/partner-list.ts";
import { readPartUsage } from "./usage.ts";

export async function requirePart(client: TaskClient, id: Id<"vers">): Promise<Part> {
  const { part } = await client.require(designVersions, id);
  if (part !== undefined) return part;
  throw new InputError(
    `${await quotedTitle(client, id)} is a design, not a part`,
    "Enter a part number.",
    "WRONG_STATUS",
    { fix: suggest("design.show", idToText("vers", id)) },
  );
}

export async function describeSource(client: TaskClient, source: PartSource): Promise<string> {
  if (source.kind === "outside") {
    return `${source.number} from ${await describePartner(client, source.supplier)}`;
  }
  const supplier = await participantName(client, await ownerOf(client, source.version));
  return `${await versionTitle(client, source.version)} from ${supplier}`;
}

/** Everything but `usage` is proven. Details that the caller may not read are left out. */
export async function readPartPage(client: TaskClient, id: Id<"vers">) {
  const [part, version] = await Promise.all([requirePart(client, id), client.require(designVersions, id)]);
  const { owner } = await client.require(designs, version.design);
  const [newest, sources = [], outputs = [], nameFile] = await Promise.all([
    client.get(partNumbers, { owner, number: part.number, revision: undefined }).catch(ignoreDenial),
    client.get(partSources, id).catch(ignoreDenial),
    client.get(partOutputs, id).catch(ignoreDenial),
    part.hiddenName && findConfidential(client, owner, part.hiddenName),
  ]);

  const boughtAs = await Promise.all(sources.map((it) => describeSource(client, it)));
  const madeBy = await Promise.all(
    outputs.map(
      async (it) => `${await participantName(client, it.maker)}: ${formatQuantity(it.quantity, part.unit)}`,
    ),
  );
  const newestTitle = newest && (await versionTitle(client, newest));
  const usage = (await readerOf(client)) && (await readPartUsage(client, id).catch(unlessUnindexed));
  return { id, usage, part, version, owner, newest, newestTitle, nameFile, boughtAs, madeBy };
}
