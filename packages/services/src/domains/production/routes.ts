import {
  getBatchTotals,
  getTrace,
  listBatchHistory,
  listLotReceipts,
  listStock,
  listStockBatches,
  type TraceNode,
} from "@touchmark/api";
import { idFromText, idToText, isRejection, MILLISECOND, Nanos } from "@touchmark/core";
import { batches, lots } from "@touchmark/state";
import { isCustom } from "../../api/custom-kinds.ts";
import { encryptedCursors } from "../../api/encrypted-cursors.ts";
import { toFeedEvent } from "../../api/event-feed.ts";
import { currentIndex } from "../../api/index-access.ts";
import { type Route, route } from "../../api/router.ts";
import { eventRange } from "../../indexer/event-range.ts";
import { eventPosition, readMergedHistory } from "../../indexer/history.ts";
import { supplierParts } from "../../indexer/mapped-parts.ts";
import { findUnaccounted, findUnchecked } from "../../indexer/unaccounted.ts";
import { findFoundLots, findHistorySources } from "./batch-history.ts";
import { findBatches } from "./batch-lots.ts";
import { findBatchTotals } from "./batch-totals.ts";
import { findReceipts } from "./receipts.ts";
import { SERIAL_ROUTES } from "./serial-routes.ts";
import { findRevisions, findStock } from "./stock.ts";
import { Tracer } from "./trace.ts";

export const PRODUCTION_ROUTES: readonly Route[] = [
  ...SERIAL_ROUTES,
  route(listStock, async (service, { query: { owner, part, revisions, ...query }, viewer }) => {
    viewer.requireSelf(owner, (it) => it.reads.includes(lots.name));

    const sql = await currentIndex(service);
    const parts = part && (revisions === "all" ? await findRevisions(sql, service.chain.view, part) : [part]);
    const versions = parts?.flatMap((it) => [it, ...supplierParts(service.chain.view, viewer, it)]);
    const range = await eventRange(sql, service.chain, query);
    const page = await findStock(sql, owner, { ...query, range, versions });

    const state = service.chain.view;
    const ids = page.items.map((it) => it.id);
    const missing = await findUnaccounted({ sql, state }, ids);
    const unchecked = await findUnchecked({ sql, state }, service.chain, ids);
    const items = page.items.flatMap(({ id, batchKey }) => {
      const record = state.get(lots, id);
      // The lot may have been sold since it was indexed.
      if (record === undefined || !viewer.canSeeEntry(lots, id, record)) return [];
      const number = record.batch && state.get(batches, record.batch)?.number;
      const unaccounted = missing.get(idToText("lot", id))?.unaccounted;
      const isUnchecked = unchecked.has(idToText("lot", id)) || undefined;
      return [{ id, record, number, batchKey, unaccounted, isUnchecked }];
    });
    return { items, next: page.next };
  }),
  route(listStockBatches, async (service, { query, viewer }) => {
    viewer.requireSelf(query.owner, (it) => it.reads.includes(lots.name));
    const ids = query.lots.split(",").flatMap((text) => {
      const id = idFromText("lot", text);
      return isRejection(id) ? [] : [id];
    });
    const reader = { sql: await currentIndex(service), state: service.chain.view, viewer };
    const found = await findBatches(reader, query.owner, ids);

    const held = found.flatMap(({ stock }) => stock.map((it) => it.id));
    const unchecked = await findUnchecked(reader, service.chain, held);
    const items = found.map((batch) => ({
      ...batch,
      stock: batch.stock.map((lot) =>
        unchecked.has(idToText("lot", lot.id)) ? { ...lot, isUnchecked: true } : lot,
      ),
    }));
    return { items };
  }),
  route(getBatchTotals, async (service, { query: { owner, lot, recall }, viewer }) => {
    viewer.requireSelf(owner, (it) => it.reads.includes(lots.name));
    const reader = { sql: await currentIndex(service), state: service.chain.view, viewer };
    return {
      totals: service.chain.first <= 1 ? await findBatchTotals(reader, owner, lot, recall) : undefined,
    };
  }),
  route(listBatchHistory, async (service, { query: { owner, lot, after, limit }, viewer }) => {
    viewer.requireSelf(owner, (it) => it.reads.includes(lots.name));
    const { chain } = service;
    const cursors = encryptedCursors(service, eventPosition);
    const range = { after: cursors.read(after), limit };

    const sql = await currentIndex(service);
    const reader = { sql, state: chain.view, viewer };
    const { sources, hasAllLots } = await findHistorySources(reader, owner, lot);
    const { items, next } = await readMergedHistory(sql, chain, viewer, sources, range);
    const events = items.map((it) => it.event).filter((it) => !isCustom(it));

    return {
      // N-475: a client need not have the chain's custom modules.
      items: items.filter((it) => !isCustom(it.event)).map(toFeedEvent),
      next: cursors.write(next),
      isComplete: chain.first <= 1,
      hasAllLots,
      foundLots: await findFoundLots(reader, events),
    };
  }),
  route(listLotReceipts, async (service, { query: { owner, lot }, viewer }) => {
    viewer.requireSelf(owner, (it) => it.reads.includes(lots.name));
    return await findReceipts(
      { sql: await currentIndex(service), state: service.chain.view, viewer, owner },
      lot,
    );
  }),
  route(getTrace, async (service, { query, viewer }) => {
    const now = Nanos.of(BigInt(Date.now()) * MILLISECOND);
    const tracer = new Tracer(
      { sql: await currentIndex(service), state: service.chain.view, viewer },
      { ...query, now },
    );
    const nodes: (TraceNode | undefined)[] = [];
    for (const id of new Set(query.records.split(","))) nodes.push(await tracer.node(id));
    return { items: nodes.filter((it) => it !== undefined), isComplete: service.chain.first <= 1 };
  }),
];
