import { bestPriceResponse, getBestPrice } from "@touchmark/api";
import { toJson } from "@touchmark/core";
import { command } from "../session/command.ts";
import { fullId } from "../session/ids.ts";
import { parseId } from "../terminal/flags.ts";
import { objectOf } from "../terminal/output.ts";

export const addBestPrice = command("trade rfq best-price <rfq>", {
  summary: "Show the lowest open bid, without the bidder",
  examples: ['trade rfq best-price "Wheel hub" --as mia'],
}).onSession(async (session, id: string) => {
  const { api, out } = session;
  const best = await api.call(getBestPrice, { id: parseId("rfq", await fullId(session, "rfq", id)) });
  out.record(objectOf(toJson(bestPriceResponse, best)));
  if (best.unitPrice === undefined)
    out.note("No price: there is no bid yet, bids are sealed, or bidding has closed.");
  else out.unproven("Only the RFQ's buyer can verify other participants' bids.");
});
