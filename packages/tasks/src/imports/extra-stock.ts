/** A row with a renamed location, batch or reference looks like new stock, and would count twice. */
import { listStock } from "@touchmark/api";
import { bytesToKey, type Id } from "@touchmark/core";
import { collectPages } from "../records/pages.ts";
import type { TaskClient } from "../runtime/client.ts";
import { groupsOf, type Row } from "./row.ts";
import type { Stock } from "./stock-lots.ts";

export const EXTRA_STOCK = "the part already has stock that the file does not list";
/** For more parts, listing the company's whole stock takes fewer requests. */
const PART_QUERIES_MAX = 32;
const LISTED_LOTS_MAX = 100_000;

/** A file of refused rows is expected to lack the rows that were imported. */
function isConfirmed(row: Row): boolean {
  return row.raw("extraStock") === "add" || (row.wasRefused && !row.source.cells[0]?.includes(EXTRA_STOCK));
}

/** Rejects each added row whose part has stock outside `listed`, which are the batches of the file's other rows. */
export async function rejectExtraStock(
  client: TaskClient,
  added: readonly Stock[],
  listed: readonly Id<"lot">[],
): Promise<void> {
  const doubtful = added.filter((it) => !it.part.isNew && !isConfirmed(it.row));
  const parts = groupsOf(doubtful, (it) => bytesToKey(it.part.version)).map(([it]) => it.part.version);
  const [owner, known] = [await client.me(), new Set(listed.map((it) => bytesToKey(it)))];
  const stocked = new Set<string>();
  for (const part of parts.length > PART_QUERIES_MAX ? [undefined] : parts) {
    const { items } = await collectPages((page) => client.api.call(listStock, { owner, part, ...page }), {
      limit: LISTED_LOTS_MAX,
    });
    // Serialised pieces are identified by their serial numbers.
    for (const { id, record } of items)
      if (record.version && record.positions === undefined && !known.has(bytesToKey(record.batch ?? id)))
        stocked.add(bytesToKey(record.version));
  }
  for (const { row, part } of doubtful)
    if (stocked.has(bytesToKey(part.version))) row.reject("part", EXTRA_STOCK);
}
