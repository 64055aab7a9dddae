/** Reads that give a party more than the public record, or less than a private one. */
import { bestPriceResponse, recordOf } from "@touchmark/client";
import { Amount } from "@touchmark/core";
import { bids, designOffers, rfqs } from "@touchmark/state";
import { idParameter } from "../parameters.ts";
import { Problem } from "../problems.ts";
import { json, type Route, reply, route, visibilityOf } from "../router.ts";

const designOffer = recordOf(designOffers);

export const TRADE_ROUTES: readonly Route[] = [
  route({
    method: "GET",
    path: "/v1/rfqs/{id}/best-price",
    visibility: visibilityOf(rfqs),
    description:
      "Returns the lowest unit price that has been bid, without the bidder. The price is absent unless the RFQ takes open bids and bidding is in progress.",
    parameters: { id: idParameter("rfq") },
    responses: { 200: json("The best open price.", bestPriceResponse) },
    problems: ["RECORD_NOT_FOUND"],
    handle({ chain: { view } }, { path: { id }, viewer }) {
      const rfq = view.get(rfqs, id);
      if (rfq === undefined || !viewer.canSeeEntry(rfqs, id, rfq)) throw new Problem("RECORD_NOT_FOUND");
      // N-178: a revealed sealed bid also has a quote, and the winning bid becomes the price of an order.
      const isOpen = rfq.bidding.kind === "open" && rfq.status === "OPEN";
      const prices = (isOpen ? rfq.bids : []).flatMap((it) => {
        const bid = view.get(bids, it);
        return bid?.status === "STANDING" ? (bid.quote?.unitPrice ?? []) : [];
      });
      const unitPrice = prices.length === 0 ? undefined : Amount.of(Math.min(...prices));
      return reply(bestPriceResponse, { rfq: id, currency: rfq.agreement.currency, unitPrice });
    },
  }),
  route({
    method: "GET",
    path: "/v1/designs/{id}/offer",
    visibility: visibilityOf(designOffers),
    description: "Returns the pending offer to transfer a design.",
    parameters: { id: idParameter("dsgn") },
    responses: { 200: json("The offer.", designOffer) },
    problems: ["RECORD_NOT_FOUND"],
    handle({ chain: { view } }, { path: { id }, viewer }) {
      const record = view.get(designOffers, id);
      if (record === undefined || !viewer.canSeeEntry(designOffers, id, record))
        throw new Problem("RECORD_NOT_FOUND");
      return reply(designOffer, { id, record });
    },
  }),
];
