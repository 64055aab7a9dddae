/** Accounts for all of the caller's recalled goods, with one row for each batch. */
import { getBatchTotals, listRecalledLots, type StockBatch, type TracedLot } from "@touchmark/api";
import { withinRateLimit } from "@touchmark/client";
import { type Id, idToText, must } from "@touchmark/core";
import { tableColumns } from "../../declarations/output-kinds.ts";
import { withItemNames } from "../../records/lot-items.ts";
import { collectPages } from "../../records/pages.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { totalsOf } from "../production/lists.ts";
import { readBatches } from "../production/whole-batch.ts";

const LOTS_MAX = 1_000;
/** Each takes a request. */
const BATCHES_MAX = 50;

export const TOO_MANY_LOTS = `The recall covers more than ${LOTS_MAX} lots, which is too many to add up. Each batch's page has its own totals.`;

/** The places do not overlap. Undefined if the node cannot add up the batch. */
async function readPlaces(
  client: TaskClient,
  recall: Id<"rcll">,
  batch: StockBatch,
  recalled: readonly TracedLot[],
) {
  const { api, signal } = client;
  const query = { owner: await client.me(), lot: must(recalled[0], "a recalled lot").id, recall, signal };
  const { totals } = await withinRateLimit(() => api.call(getBatchTotals, query));
  if (totals === undefined || totals.returned > totals.despatched) return undefined;

  const ids = new Set(recalled.map((it) => idToText("lot", it.id)));
  const stock = totalsOf(batch.stock.filter((it) => ids.has(idToText("lot", it.id))));
  const { lost, lostWhileMissing = 0 } = totals;
  return {
    open: stock.left - stock.held - stock.inTransit,
    held: stock.held,
    inTransit: stock.inTransit,
    atCustomers: totals.despatched - totals.returned,
    subcontracted: totals.subcontracted,
    consumed: totals.consumed,
    converted: totals.converted,
    sentBack: totals.sentBack,
    lostFromStock: lost - lostWhileMissing,
    lostWhileMissing,
    unaccounted: stock.unaccounted,
  };
}

type Places = NonNullable<Awaited<ReturnType<typeof readPlaces>>>;

/** A batch is left out unless all of its recalled goods are known, because a partial total would look complete. */
export async function readWhereabouts(client: TaskClient, id: Id<"rcll">) {
  const { api, signal } = client;
  const { items, next } = await collectPages(
    (page) => withinRateLimit(() => api.call(listRecalledLots, { id, signal, ...page })),
    { limit: LOTS_MAX },
  );
  if (next !== undefined) return { rows: [], isComplete: false, hasTooManyLots: true };

  const batches = await readBatches(
    client,
    await client.me(),
    items.map((it) => it.id),
  );
  const batchOf = (lot: TracedLot) => batches.get(idToText("lot", lot.id));
  const groups = [...Map.groupBy(items.filter(batchOf), (it) => batchOf(it)?.key).values()];

  const rows: (TracedLot & { readonly places: Places })[] = [];
  for (const recalled of groups.slice(0, BATCHES_MAX)) {
    const first = must(recalled[0], "a recalled lot");
    const batch = must(batchOf(first), "its batch");
    const places = await readPlaces(client, id, batch, recalled);
    // The row links to a lot of the caller's own, because it cannot read one that it has sold.
    if (places !== undefined) rows.push({ ...first, id: batch.entries[0] ?? first.id, places });
  }
  return {
    rows: await withItemNames(client, rows),
    isComplete: rows.length === groups.length,
    hasTooManyLots: false,
  };
}

type Whereabouts = Awaited<ReturnType<typeof readWhereabouts>>;

export function describeWhereabouts({ rows, isComplete }: Whereabouts): string {
  const hasMissingGoods = rows.some((it) => it.places.unaccounted > 0);
  const hasScrap = rows.some((it) => it.places.lostFromStock > 0);
  const hasLostGoods = rows.some((it) => it.places.lostWhileMissing > 0);
  const sentences = [
    "Each row adds up to its total. Goods that came back count where they are now.",
    hasScrap && "Write-offs from stock include scrap. The history of their batch gives the reason.",
    hasLostGoods && "Goods that were written off while missing were never found, and may still be in use.",
    hasMissingGoods &&
      "Goods that a receipt reported missing are unaccounted for. Open their batch to record them as found, or to write them off.",
    !isComplete && "The node cannot add up some batches, which are left out.",
  ];
  return sentences.filter(Boolean).join(" ");
}

export const WHEREABOUTS_COLUMNS = tableColumns<Whereabouts["rows"][number]>((out) => {
  const place = (label: string, name: keyof Places) =>
    out
      .quantity(label, ({ places, unit }) => (places[name] > 0 ? [places[name], unit] : undefined))
      .optional();
  return {
    item: out.text("Item", (it) => it.item),
    lot: out.reference(
      "Batch",
      "lot",
      (it) => it.id,
      (it) => it.batch || it.material,
    ),
    batchNumber: out.text("Batch", (it) => it.batch).only("json"),
    total: out.quantity("Total", ({ places, unit }) => [
      Object.values(places).reduce((sum, it) => sum + it, 0),
      unit,
    ]),
    unaccounted: place("Unaccounted for", "unaccounted"),
    notInQuarantine: place("Not in quarantine", "open"),
    inQuarantine: place("In quarantine", "held"),
    inTransit: place("In transit", "inTransit"),
    atCustomers: place("At customers", "atCustomers"),
    subcontracted: place("At subcontractors", "subcontracted"),
    consumed: place("Used", "consumed"),
    converted: place("Turned into units", "converted"),
    sentBack: place("Returned to suppliers", "sentBack"),
    lostFromStock: place("Written off from stock", "lostFromStock"),
    lostWhileMissing: place("Written off while missing", "lostWhileMissing"),
    lost: out
      .quantity("Written off", ({ places, unit }) => {
        const lost = places.lostFromStock + places.lostWhileMissing;
        return lost > 0 ? [lost, unit] : undefined;
      })
      .only("json"),
  };
});
