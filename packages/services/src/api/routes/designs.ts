import { getBill, getDesignOffer, listAssemblies, Problem, searchDesigns } from "@touchmark/api";
import { idToText } from "@touchmark/core";
import { bills, designOffers, designVersions } from "@touchmark/state";
import { numberIn, textIn } from "../../indexer/database.ts";
import { findDesigns } from "../../indexer/designs/search.ts";
import { storedId } from "../../indexer/ids.ts";
import { currentIndex } from "../index-access.ts";
import { type Route, route } from "../router.ts";

export const DESIGN_ROUTES: readonly Route[] = [
  route(searchDesigns, async (service, { query }) => findDesigns(await currentIndex(service), query)),
  route(getBill, ({ chain: { view } }, { path: { id } }) => {
    if (view.get(designVersions, id) === undefined) throw new Problem("RECORD_NOT_FOUND");
    return { items: view.get(bills, id)?.lines ?? [] };
  }),
  route(listAssemblies, async (service, { path: { id }, query: { after, limit } }) => {
    const sql = await currentIndex(service);
    const rows = await sql.query(
      "SELECT assembly, qty FROM bill_lines WHERE part = ? AND assembly > ? ORDER BY assembly LIMIT ?",
      [idToText("vers", id), after === undefined ? "" : idToText("vers", after), limit + 1],
    );
    const items = rows
      .slice(0, limit)
      .map((it) => ({ version: storedId("vers", textIn(it, "assembly")), qty: numberIn(it, "qty") }));
    const last = rows.length > limit ? items.at(-1) : undefined;
    return { items, next: last && idToText("vers", last.version) };
  }),
  route(getDesignOffer, ({ chain: { view } }, { path: { id }, viewer }) => {
    const record = view.get(designOffers, id);
    if (record === undefined || !viewer.canSeeEntry(designOffers, id, record))
      throw new Problem("RECORD_NOT_FOUND");
    return { id, record };
  }),
];
