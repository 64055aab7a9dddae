/** The lots whose events form a batch's history. They are the lots that the batch's totals add up. */
import { equalBytes, Height, type Id, idToText } from "@touchmark/core";
import { isEvent, lots, type Named } from "@touchmark/state";
import { numberIn, queryEach, textIn } from "../../indexer/database.ts";
import type { EventPosition, HistorySource } from "../../indexer/history.ts";
import { accountText, storedId } from "../../indexer/ids.ts";
import type { Reader } from "../../indexer/trading-partners.ts";
import { findMissingOutcomes } from "../../indexer/unaccounted.ts";
import { findBatchFlows } from "./batch-totals.ts";

/** Each page reads the newest events of every lot. */
const HISTORY_LOTS_MAX = 256;

const SALES = "SELECT record, seller, height, position FROM transfers WHERE record IN (?)";

/** By lot: the position that follows the company's sale of it. */
async function findSaleEnds({ sql }: Reader, company: Id<"acct">, records: readonly string[]) {
  const ends = new Map<string, EventPosition>();
  for (const row of await queryEach(sql, SALES, records)) {
    if (textIn(row, "seller") !== accountText(company)) continue;

    const height = Height.of(numberIn(row, "height"));
    ends.set(textIn(row, "record"), { height, position: numberIn(row, "position") + 1 });
  }
  return ends;
}

export async function findHistorySources(reader: Reader, company: Id<"acct">, lot: Id<"lot">) {
  const flows = await findBatchFlows(reader, company, lot);
  const hasAllLots = flows !== undefined && flows.lots.length <= HISTORY_LOTS_MAX;
  const records = hasAllLots ? flows.lots : [idToText("lot", lot)];
  const saleEnds = await findSaleEnds(reader, company, records);

  const sources = records.flatMap((record): readonly HistorySource[] => {
    const owner = reader.state.get(lots, storedId("lot", record))?.owner;
    if (owner !== undefined && equalBytes(owner, company)) return [{ record, isSharedOnly: false }];

    // N-174: a former owner must not count the present owner's events from the number of pages.
    const end = saleEnds.get(record);
    return end === undefined ? [] : [{ record, isSharedOnly: false, end }];
  });
  return { sources, hasAllLots };
}

/** The ledger records a find as a split. Returns the new lots of those splits among the events. */
export async function findFoundLots(reader: Reader, events: readonly Named[]): Promise<readonly string[]> {
  const splits = events.flatMap((it) => (isEvent(it, "lot.split") ? [it] : []));
  const { foundLots } = await findMissingOutcomes(
    reader,
    splits.map((it) => idToText("lot", it.lot)),
  );
  return splits.map((it) => idToText("lot", it.part)).filter((it) => foundLots.includes(it));
}
