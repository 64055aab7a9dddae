/** Which lots are one batch for a company. A user works with batches, and the ledger with lots. */
import { createHash } from "node:crypto";
import { BATCH_LOTS_MAX, type StockBatch } from "@touchmark/api";
import { equalBytes, type Id, idToText, must } from "@touchmark/core";
import { batchDetails, batches, type Lot, lots, type StateView } from "@touchmark/state";
import { textIn } from "../../indexer/database.ts";
import { accountText, storedId } from "../../indexer/ids.ts";
import type { Reader } from "../../indexer/trading-partners.ts";
import { findUnaccounted } from "../../indexer/unaccounted.ts";

/** The ancestors of raw material that are read within the company, and again for each lot that it received. */
const ANCESTORS_MAX = 128;
const KEY_CHARACTERS = 32;

/**
 * The registered lot from which all of the material descends, or else the mixture. Undefined at the limit.
 * A supplier's long history must not separate the lots that the company has split from one delivery.
 */
function originOf(state: StateView, start: Id<"lot">, company?: Id<"acct">): string | undefined {
  const origins = new Map<string, string | undefined>();
  const visit = (id: Id<"lot">): string | undefined => {
    const text = idToText("lot", id);
    if (origins.has(text) || origins.size === ANCESTORS_MAX) return origins.get(text);
    origins.set(text, undefined);
    const lot = must(state.get(lots, id), "a lot's ancestor");
    const found = new Set(
      company && isArrival(state, lot, company) ? [originOf(state, id) ?? text] : lot.parents.map(visit),
    );
    if (!found.has(undefined)) origins.set(text, found.size === 1 ? [...found][0] : text);
    return origins.get(text);
  };
  return visit(start);
}

/** Whether the goods came to the company in this lot: it was made, registered, imported, found or received. */
function isArrival(state: StateView, { parents, owner }: Lot, company: Id<"acct">): boolean {
  const isOwn = (id: Id<"lot">) => equalBytes(must(state.get(lots, id), "a parent").owner, company);
  return equalBytes(owner, company) && !parents.some(isOwn);
}

/** OP-7: only the importer may know which of its imports have one supplier. CO-6: a reversal frees the number. */
function numberedBatchOf(state: StateView, id: Id<"lot">, company: Id<"acct">): string {
  const { maker, version, number, isReversed } = must(state.get(batches, id), "a lot's batch");
  if (number === "" || isReversed) return idToText("lot", id);
  const supplier = equalBytes(maker, company) ? state.get(batchDetails, id)?.supplier : undefined;
  return JSON.stringify([accountText(maker), idToText("vers", version), supplier?.join(), number]);
}

function identityOf(state: StateView, company: Id<"acct">, id: Id<"lot">): string | undefined {
  const { batch, parents, owner } = must(state.get(lots, id), "an indexed lot");
  if (batch !== undefined) return numberedBatchOf(state, batch, company);
  // A sold lot belongs to the batch that it was split from.
  const [parent] = parents;
  return originOf(state, parent && !equalBytes(owner, company) ? parent : id, company);
}

/** Whether no other lot of the owner's batch leads to this one. A mixture is a new batch. */
export function isEntry(state: StateView, id: Id<"lot">, lot: Lot): boolean {
  if (isArrival(state, lot, lot.owner)) return true;
  const text = idToText("lot", id);
  return lot.batch === undefined && (identityOf(state, lot.owner, id) ?? text) === text;
}

/** Equal for the lots of one batch. It is a digest, because the id of a supplier's lot is private. */
export function batchKeyOf(state: StateView, company: Id<"acct">, id: Id<"lot">): string {
  const identity = identityOf(state, company, id) ?? idToText("lot", id);
  return createHash("sha256").update(company).update(identity).digest("hex").slice(0, KEY_CHARACTERS);
}

const ENTRIES = `SELECT b.id FROM batch_entries b CROSS JOIN records r
  WHERE b.owner = ? AND b.batch_key = ? AND r.id = b.id ORDER BY r.first_height, r.first_position LIMIT ?`;
const STOCK = ENTRIES.replace("batch_entries", "stock");
const SALE = "SELECT 1 FROM transfers WHERE record = ? AND seller = ? LIMIT 1";

/** A label names a batch's first lot. The batch of any other company's lot is private, unless the company sold it. */
async function knowsBatchOf({ sql, state }: Reader, company: Id<"acct">, id: Id<"lot">): Promise<boolean> {
  const lot = state.get(lots, id);
  if (lot === undefined) return false;
  if (equalBytes(lot.owner, company) || state.get(batches, id) !== undefined) return true;
  return (await sql.query(SALE, [idToText("lot", id), accountText(company)])).length > 0;
}

/** The company's batches to which the lots belong. */
export async function findBatches(
  reader: Reader,
  company: Id<"acct">,
  ids: readonly Id<"lot">[],
): Promise<readonly StockBatch[]> {
  const { sql, state } = reader;
  const known: Id<"lot">[] = [];
  for (const id of ids) {
    if (await knowsBatchOf(reader, company, id)) known.push(id);
  }

  const found: StockBatch[] = [];
  for (const [key, named] of Map.groupBy(known, (it) => batchKeyOf(state, company, it))) {
    let isComplete = named.every((it) => identityOf(state, company, it) !== undefined);
    const read = async (select: string) => {
      const rows = await sql.query(select, [accountText(company), key, BATCH_LOTS_MAX + 1]);
      isComplete &&= rows.length <= BATCH_LOTS_MAX;
      return rows.slice(0, BATCH_LOTS_MAX).flatMap((row) => {
        const id = storedId("lot", textIn(row, "id"));
        const { owner, status, left, reserved } = must(state.get(lots, id), "an indexed lot");
        // The lot may have been sold since it was indexed.
        return equalBytes(owner, company) ? [{ id, status, left, reserved }] : [];
      });
    };

    const entries = (await read(ENTRIES)).map((it) => it.id);
    const held = await read(STOCK);
    const missing = await findUnaccounted(
      reader,
      held.map((it) => it.id),
    );
    const stock = held.flatMap(({ status, ...lot }) =>
      status === "EXHAUSTED" || status === "WITHDRAWN"
        ? []
        : [{ ...lot, status, ...missing.get(idToText("lot", lot.id)) }],
    );
    if (entries.length + stock.length > 0) found.push({ key, named, entries, stock, isComplete });
  }
  return found;
}
