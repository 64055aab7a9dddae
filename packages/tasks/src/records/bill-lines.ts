/** Reads a version's bill, with the names that people know its items by. */

import { ignoreDenial } from "@touchmark/client";
import { PIECES } from "@touchmark/client/files";
import { currentNotation, formatQuantity } from "@touchmark/client/text";
import { bytesToKey, type Id, must, type Nanos } from "@touchmark/core";
import {
  type BillLine,
  type BillLines,
  bills,
  designVersions,
  isListed,
  type Material,
  materialsOf,
  type SupplyKind,
  unitOfVersion,
  type Version,
  versionsOfLine,
  versionsOfSupplies,
  withRevisions,
} from "@touchmark/state";
import { batchesOf } from "../runtime/batches.ts";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { versionTitle } from "./design-metadata.ts";

export interface NamedLine extends BillLine {
  /** A material class, a part number or a design's title. */
  readonly name: string;
  readonly unit: string;
}

/** Reads the lines of a version's bill. Empty if the version has no bill that the caller may read. */
export async function readBillLines(client: TaskClient, version: Id<"vers">): Promise<BillLines> {
  return (await getIfReadable(client, bills, version))?.lines ?? [];
}

async function nameLine(client: TaskClient, line: BillLine): Promise<NamedLine> {
  const { item } = line;
  if (item.kind === "class") return { ...line, name: item.class, unit: item.unit };
  const record = await client.require(designVersions, item.version);
  const name = record.part?.number ?? (await versionTitle(client, item.version));
  return { ...line, name, unit: unitOfVersion(record) };
}

export async function nameLines(client: TaskClient, lines: BillLines): Promise<readonly NamedLine[]> {
  const named: NamedLine[] = [];
  for (const batch of batchesOf(lines)) {
    named.push(...(await Promise.all(batch.map((it) => nameLine(client, it)))));
  }
  return named;
}

/** DV-6: adds the accepted later revisions among the supplies as substitutes. An escrow order gives `fixedAt`. */
export async function addRevisions<L extends BillLine>(
  client: TaskClient,
  lines: readonly L[],
  findSupplies: () => Promise<readonly SupplyKind[]> | readonly SupplyKind[],
  fixedAt?: Nanos,
): Promise<readonly L[]> {
  const parts = lines.filter((it) => it.acceptsRevisions).flatMap(versionsOfLine);
  if (parts.length === 0) return lines;
  const candidates = versionsOfSupplies(await findSupplies());
  const records = new Map<string, Version>();
  for (const batch of batchesOf([...parts, ...candidates])) {
    await Promise.all(
      batch.map(async (id) => records.set(bytesToKey(id), await client.require(designVersions, id))),
    );
  }
  return withRevisions(lines, candidates, (id) => must(records.get(bytesToKey(id)), "a version"), fixedAt);
}

export interface BillOfMaterials {
  /** The lines that name a version. Empty unless the caller may read the bill. */
  readonly parts: readonly NamedLine[];
  readonly materials: readonly Material[];
}

export async function readBill(client: TaskClient, id: Id<"vers">): Promise<BillOfMaterials> {
  const version = await client.require(designVersions, id);
  // The public summary is enough for the shop's simple designs.
  const bill =
    version.hasBill || !isListed(version) ? await client.get(bills, id).catch(ignoreDenial) : undefined;
  if (bill === undefined) return { parts: [], materials: version.materials };
  const parts = await nameLines(
    client,
    bill.lines.filter((it) => it.item.kind === "version"),
  );
  return { parts, materials: materialsOf(bill.lines) };
}

/** For example "2", or "1m to 1.2m per 10 (optional)". */
export function lineQuantityText({ min, max, per, unit, isOptional }: NamedLine): string {
  const bounds = [...new Set([min, max])].map((it) =>
    unit === PIECES ? currentNotation().number(`${it}`) : formatQuantity(it, unit),
  );
  return `${bounds.join(" to ")}${per === 1 ? "" : ` per ${per}`}${isOptional ? " (optional)" : ""}`;
}
