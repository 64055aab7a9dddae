/** A company's part number also names the suppliers' parts that it buys as that part. */
import type { Id } from "@touchmark/core";
import { partSources, type StateView } from "@touchmark/state";
import type { Viewer } from "../access/viewer.ts";
import { textIn, unionOf } from "./database.ts";
import { accountText, storedId, versionText } from "./ids.ts";
import { nameKey } from "./terms.ts";
import type { Reader } from "./trading-partners.ts";

/** A search repeats them for each of its lists, within the databases' limits on parameters. */
const SEARCHED_PARTS_MAX = 48;

/** Another company's mappings are left out, because they would reveal its suppliers. */
export function supplierParts(state: StateView, viewer: Viewer, part: Id<"vers">): readonly Id<"vers">[] {
  const sources = state.get(partSources, part);
  if (sources === undefined || !viewer.canSeeEntry(partSources, part, sources)) return [];
  return sources.flatMap((it) => (it.kind === "version" ? [it.version] : []));
}

/** The ids of the suppliers' parts for the owner's `NUMBER` or `NUMBER@REVISION`. */
export async function findSupplierParts(
  { sql, state, viewer }: Reader,
  owner: Id<"acct">,
  text: string,
): Promise<readonly string[]> {
  // Each range has only the owner's rows, so a rival's parts with the same number cost nothing.
  const [select, ...values] = unionOf(
    ["number_key", "label_key"].map((column) => [
      `SELECT id FROM parts WHERE ${column} = ? AND owner = ? LIMIT ${SEARCHED_PARTS_MAX}`,
      nameKey(text),
      accountText(owner),
    ]),
  );
  const rows = await sql.query(select, values);
  return rows
    .flatMap((it) => supplierParts(state, viewer, storedId("vers", textIn(it, "id"))))
    .slice(0, SEARCHED_PARTS_MAX)
    .map(versionText);
}
