import type { TracedLot } from "@touchmark/api";
import { formatMeasurement } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { type TaskClient, versionTitle } from "@touchmark/tasks";
import type { Invocation } from "../session/invocation.ts";
import { RecordFormatter } from "../session/record-formatter.ts";
import type { Row } from "../terminal/output.ts";

/** Names lots by their part or material, and reads each part only once. */
export function itemNamer(client: TaskClient) {
  const titles = new Map<string, string>();
  return async (version: Id<"vers"> | undefined, material: string): Promise<string> => {
    if (version === undefined) return material;
    const key = idToText("vers", version);
    const title = titles.get(key) ?? (await versionTitle(client, version));
    titles.set(key, title);
    return title;
  };
}

export async function printLots(
  { client, out }: Invocation,
  lots: readonly TracedLot[],
  empty: string,
): Promise<void> {
  const names = new RecordFormatter(client);
  const itemName = itemNamer(client);
  const rows: Row[] = [];
  for (const { id, material, version, batch, unit, left, supplier, customer } of lots)
    rows.push({
      lot: out.id("lot", id),
      item: await itemName(version, material),
      batch,
      left: left === undefined ? undefined : formatMeasurement(left, unit),
      supplier: supplier && (await names.nameOf(supplier)),
      customer: customer && (await names.nameOf(customer)),
    });
  out.list(["lot", "item", "batch", "left", "supplier", "customer"], rows, empty);
}
