import type { Module } from "../../engine/module.ts";
import { biddingEnds, choose, choosingEnds, revealingEnds } from "./award.ts";
import { bid, commit, reveal } from "./bids.ts";
import { cancel, publish } from "./publish.ts";

/** Requests for quotes (RFQs): reverse auctions that end in an order. See docs/spec/modules/rfqs.md. */
export const rfqsModule = {
  name: "rfqs",
  operations: {
    "rfq.publish": publish,
    "rfq.bid": bid,
    "rfq.commit": commit,
    "rfq.reveal": reveal,
    "rfq.choose": choose,
    "rfq.cancel": cancel,
  },
  timers: [biddingEnds, revealingEnds, choosingEnds],
} as const satisfies Module;
