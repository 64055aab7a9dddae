/** Reads a version's bill, with the names that people know its items by. */
import { bytesToKey, type Id, must, type Nanos } from "@touchmark/core";
import {
  type BillLine,
  type BillLines,
  bills,
  designVersions,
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

/** Empty if the version has no bill that the caller may read. */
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
