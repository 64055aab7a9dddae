/** Reads a version's bill, with the names that people know its items by. */
import type { Id } from "@touchmark/core";
import { type BillLine, type BillLines, bills, designVersions, unitOfVersion } from "@touchmark/state";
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
  for (const batch of batchesOf(lines))
    named.push(...(await Promise.all(batch.map((it) => nameLine(client, it)))));
  return named;
}
