import { getBill, getDesignOffer, listAssemblies, PAGE_MAX, Problem, searchDesigns } from "@touchmark/api";
import { idToText } from "@touchmark/core";
import { ReadBudget } from "@touchmark/node/execution/read-budget";
import { bills, designOffers, designVersions } from "@touchmark/state";
import { currentIndex } from "../../api/index-access.ts";
import { type Route, route } from "../../api/router.ts";
import { textIn } from "../../indexer/database.ts";
import { storedId } from "../../indexer/ids.ts";
import { findDesigns } from "./search.ts";

export const DESIGN_ROUTES: readonly Route[] = [
  route(searchDesigns, async (service, { query }) => findDesigns(await currentIndex(service), query)),
  route(getBill, ({ chain: { view } }, { path: { id }, viewer }) => {
    if (view.get(designVersions, id) === undefined) throw new Problem("RECORD_NOT_FOUND");
    const bill = view.get(bills, id);
    if (!viewer.canSeeEntry(bills, id, bill)) throw viewer.denial();
    return { items: bill?.lines ?? [] };
  }),
  route(listAssemblies, async (service, { path: { id }, query: { after, limit }, viewer }) => {
    const sql = await currentIndex(service);
    const start = after === undefined ? "" : idToText("vers", after);
    // A participant's rows do not depend on the cursor, so pages neither count hidden assemblies nor locate their ids.
    const rows = await sql.query(
      "SELECT assembly FROM bill_lines WHERE part = ? AND assembly > ? ORDER BY assembly LIMIT ?",
      [idToText("vers", id), ...(viewer.seesEverything ? [start, limit + 1] : ["", PAGE_MAX])],
    );
    const found = Array.from(new ReadBudget().take(rows), (it) => {
      const version = storedId("vers", textIn(it, "assembly"));
      const isVisible =
        viewer.seesEverything || viewer.canSeeEntry(bills, version, service.chain.view.get(bills, version));
      return isVisible && textIn(it, "assembly") > start ? [{ version }] : [];
    }).flat();
    const last = found.length > limit ? found[limit - 1] : undefined;
    return { items: found.slice(0, limit), next: last && idToText("vers", last.version) };
  }),
  route(getDesignOffer, ({ chain: { view } }, { path: { id }, viewer }) => {
    const record = view.get(designOffers, id);
    if (record === undefined || !viewer.canSeeEntry(designOffers, id, record)) {
      throw new Problem("RECORD_NOT_FOUND");
    }
    return { id, record };
  }),
];
