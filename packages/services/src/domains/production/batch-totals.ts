/** Adds up a company's rows of `flows` for all its lots of one batch. */
import type { BatchTotals, TraceEdge } from "@touchmark/api";
import { equalBytes, type Id, idToText, must } from "@touchmark/core";
import { deliveredLots, isMarked, outsideDeliveries, type StateView, shipments } from "@touchmark/state";
import { listOf, numberIn, queryNamed, type Row, type Sql, textIn } from "../../indexer/database.ts";
import { accountText, storedId } from "../../indexer/ids.ts";
import type { Reader } from "../../indexer/trading-partners.ts";
import { findMissingOutcomes } from "../../indexer/unaccounted.ts";
import { batchKeyOf, findBatches } from "./batch-lots.ts";

/** Each despatch and each return adds a lot. */
const TOTALLED_LOTS_MAX = 2_000;
const FLOW_ROWS_MAX = 100_000;
const QUERY_LOTS_MAX = 200;
/** These lead to another lot of the same batch. */
const WITHIN_BATCH: readonly string[] = ["split", "restored", "recovered"];

/** A lot is the source of a flow that leaves it, and the target of one that arrives. */
type Side = "source" | "target";

/** The totals that a flow raises or lowers by its quantity. */
type Effects = Partial<Record<keyof BatchTotals, 1 | -1>>;
type EffectsByKind = Readonly<Partial<Record<TraceEdge["kind"], Effects>>>;

const LEAVING: EffectsByKind = {
  reversed: { received: -1, reversed: 1 },
  consumed: { consumed: 1 },
  merged: { consumed: 1 },
  restored: { consumed: -1 },
  converted: { converted: 1 },
  lost: { lost: 1 },
  recovered: { lost: -1 },
  shipped: { despatched: 1 },
  deliveredOutside: { despatched: 1 },
};
const ARRIVING: EffectsByKind = {
  registered: { received: 1 },
  recycled: { received: 1 },
  imported: { received: 1 },
  made: { received: 1 },
  merged: { received: 1 },
  received: { received: 1 },
  returnedFromOutside: { returned: 1 },
  despatchReversed: { despatched: -1 },
  offeredToMember: { despatched: -1 },
};
/** RT-1: these shipments go back to the supplier. A lower receipt only corrects the original one. */
const GOING_BACK: Readonly<Record<string, EffectsByKind>> = {
  return: { shipped: { sentBack: 1 }, received: { returned: 1 } },
  lower: { shipped: { received: -1 }, received: { despatched: -1 } },
};
const SUBCONTRACTED: EffectsByKind = {
  deliveredOutside: { subcontracted: 1 },
  returnedFromOutside: { subcontracted: -1 },
  despatchReversed: { subcontracted: -1 },
  offeredToMember: { subcontracted: -1 },
};

/** OP-3: the delivery of a lot to an outside partner. Only one to a subcontractor has no link. */
export function outsideDeliveryOf(state: StateView, company: Id<"acct">, lot: Id<"lot">) {
  const index = state.get(deliveredLots, { company, lot })?.index;
  if (index === undefined) return undefined;
  const { partner, token, note } = must(state.get(outsideDeliveries, { company, index }), "a lot's delivery");
  const item = must(
    note.items.find((it) => equalBytes(it.lot, lot)),
    "a delivered lot's item",
  );
  return { partner, item, isSubcontract: token === undefined };
}

/** How a flow changes the totals. Goods that go back to a supplier, or to a subcontractor, have their own effects. */
function effectsOf(state: StateView, company: Id<"acct">, row: Row, side: Side): Effects {
  const kind = textIn(row, "kind");
  const other = textIn(row, side === "source" ? "target" : "source");
  const among = (all: Readonly<Record<string, Effects | undefined>> | undefined) => all?.[kind];
  const usual = among(side === "source" ? LEAVING : ARRIVING) ?? {};
  if (other.startsWith("ship1")) {
    const purpose = state.get(shipments, storedId("ship", other))?.adjusts?.purpose;
    return among(purpose && GOING_BACK[purpose]) ?? usual;
  }
  const lot = storedId("lot", textIn(row, side));
  const isSubcontract = kind in SUBCONTRACTED && outsideDeliveryOf(state, company, lot)?.isSubcontract;
  return (isSubcontract && among(SUBCONTRACTED)) || usual;
}

/** Sums the company's flows that have one of the lots on this side. `total` counts the rows behind each sum. */
function sumFlows(sql: Sql, company: Id<"acct">, side: Side, lots: readonly string[], limit: number) {
  return queryNamed(
    sql,
    `SELECT kind, source, target, SUM(CAST(quantity AS DOUBLE PRECISION)) AS quantity, COUNT(*) AS total
      FROM (SELECT kind, source, target, quantity FROM flows WHERE ${side} IN (:lots) AND company = :company
      LIMIT :limit) part GROUP BY kind, source, target`,
    { lots: listOf(lots), company: accountText(company), limit },
  );
}

/** Whether a flow's target is a lot of the batch with this key. A merge with other goods starts a new batch. */
function staysInBatch(state: StateView, company: Id<"acct">, key: string, flow: Row): boolean {
  const kind = textIn(flow, "kind");
  if (kind !== "merged") return WITHIN_BATCH.includes(kind);
  return batchKeyOf(state, company, storedId("lot", textIn(flow, "target"))) === key;
}

/**
 * Finds all lots of a batch and their flows, by a breadth-first search from `entries`, the lots in which the batch
 * reached the company. Each lot is queued once, so no flow is counted twice on one side. Merges within the batch are
 * left out, because they neither consume nor receive goods. Returns undefined at a limit.
 */
async function readFlows(
  { sql, state }: Reader,
  company: Id<"acct">,
  key: string,
  entries: readonly string[],
) {
  const lots = new Set(entries);
  const queue = [...entries];
  const flows: Record<Side, Row[]> = { source: [], target: [] };
  let rowsLeft = FLOW_ROWS_MAX;

  while (queue.length > 0) {
    const some = queue.splice(0, QUERY_LOTS_MAX);
    for (const side of ["source", "target"] as const) {
      // One row more than the limit shows that it was exceeded.
      const rows = await sumFlows(sql, company, side, some, rowsLeft + 1);
      for (const row of rows) {
        rowsLeft -= numberIn(row, "total");
        flows[side].push(row);

        const target = textIn(row, "target");
        if (!lots.has(target) && staysInBatch(state, company, key, row)) {
          lots.add(target);
          queue.push(target);
        }
      }
      if (rowsLeft < 0 || lots.size > TOTALLED_LOTS_MAX) return undefined;
    }
  }

  const isInternalMerge = (row: Row) =>
    row["kind"] === "merged" && lots.has(textIn(row, "source")) && lots.has(textIn(row, "target"));
  return {
    lots: [...lots],
    source: flows.source.filter((it) => !isInternalMerge(it)),
    target: flows.target.filter((it) => !isInternalMerge(it)),
  };
}

/**
 * Finds the company's lots of the batch to which `lot` belongs, including those that are used up or sold. `source`
 * has the flows that leave them, and `target` those that arrive. Returns undefined if the company does not know the
 * batch, or if a limit would make the result incomplete.
 */
export async function findBatchFlows(reader: Reader, company: Id<"acct">, lot: Id<"lot">) {
  const [batch] = await findBatches(reader, company, [lot]);
  if (!batch?.isComplete) return undefined;

  const entries = batch.entries.map((it) => idToText("lot", it));
  return await readFlows(reader, company, batch.key, entries);
}

/**
 * Adds up the quantities that entered and left the company's lots of a batch, by cause. Returns undefined if the
 * movements do not cover the whole batch, because a partial total would look like a true one. With `recall`, only
 * the lots that it has reached count.
 */
export async function findBatchTotals(
  reader: Reader,
  company: Id<"acct">,
  lot: Id<"lot">,
  recall?: Id<"rcll">,
): Promise<BatchTotals | undefined> {
  const flows = await findBatchFlows(reader, company, lot);
  if (flows === undefined) return undefined;

  const isCovered = (text: string) =>
    recall === undefined || isMarked(reader.state, recall, { kind: "lot", id: storedId("lot", text) });
  const movements = (["source", "target"] as const).flatMap((side) =>
    flows[side]
      .filter((row) => isCovered(textIn(row, side)))
      .map((row) => ({
        effects: effectsOf(reader.state, company, row, side),
        quantity: numberIn(row, "quantity"),
      })),
  );
  const total = (name: keyof BatchTotals) =>
    movements.reduce((sum, it) => sum + (it.effects[name] ?? 0) * it.quantity, 0);

  const writtenOffLots = flows.source.filter((it) => it["kind"] === "lost").map((it) => textIn(it, "source"));
  const { writtenOff } = await findMissingOutcomes(reader, writtenOffLots.filter(isCovered));

  const totals = {
    received: total("received"),
    reversed: total("reversed"),
    consumed: total("consumed"),
    converted: total("converted"),
    despatched: total("despatched"),
    returned: total("returned"),
    sentBack: total("sentBack"),
    subcontracted: total("subcontracted"),
    lost: total("lost"),
    // The index can be a block behind the state.
    lostWhileMissing: Math.min(writtenOff, total("lost")),
  };
  return Object.values(totals).every((it) => Number.isSafeInteger(it) && it >= 0) ? totals : undefined;
}
