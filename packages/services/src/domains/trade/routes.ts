import { getBestPrice, listSubOrders, matchMakers, Problem, searchMakers } from "@touchmark/api";
import { Amount } from "@touchmark/core";
import { bids, orders, rfqs, subOrders } from "@touchmark/state";
import { currentIndex, presentOf } from "../../api/index-access.ts";
import { type Route, route } from "../../api/router.ts";
import { findMakers } from "./makers.ts";
import { findMatches } from "./rfq-matches.ts";

export const TRADE_ROUTES: readonly Route[] = [
  route(searchMakers, async (service, { query }) =>
    findMakers(await currentIndex(service), presentOf(service), query),
  ),
  route(matchMakers, async (service, { path: { id }, query, viewer }) => {
    const rfq = service.chain.view.get(rfqs, id);
    if (rfq === undefined || !viewer.canSeeEntry(rfqs, id, rfq)) throw new Problem("RECORD_NOT_FOUND");
    const sql = await currentIndex(service);
    return await findMatches(sql, presentOf(service), rfq, query);
  }),
  route(getBestPrice, ({ chain: { view } }, { path: { id }, viewer }) => {
    const rfq = view.get(rfqs, id);
    if (rfq === undefined || !viewer.canSeeEntry(rfqs, id, rfq)) throw new Problem("RECORD_NOT_FOUND");
    // N-178: a revealed sealed bid also has a quote, and the winning bid becomes the price of an order.
    const isOpen = rfq.bidding.kind === "open" && rfq.status === "OPEN";
    const prices = (isOpen ? rfq.bids : []).flatMap((it) => {
      const bid = view.get(bids, it);
      return bid?.status === "STANDING" ? (bid.quote?.unitPrice ?? []) : [];
    });
    const unitPrice = prices.length === 0 ? undefined : Amount.of(Math.min(...prices));
    return { rfq: id, currency: rfq.agreement.currency, unitPrice };
  }),
  route(listSubOrders, ({ chain: { view } }, { path: { id }, viewer }) => {
    const order = view.get(orders, id);
    if (order === undefined || !viewer.canSeeEntry(orders, id, order)) throw new Problem("RECORD_NOT_FOUND");
    return { items: view.get(subOrders, id) ?? [] };
  }),
];
