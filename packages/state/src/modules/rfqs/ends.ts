/** What ends by itself: bidding, revealing, choosing. */
import { timer } from "../../engine/module.ts";
import { decide, endRfq, withdraw } from "./award.ts";
import { DECISION_EVENTS } from "./events.ts";
import { changeRfq, TIMERS } from "./lifecycle.ts";
import { rfqs } from "./records.ts";

export const biddingEnds = timer({
  ...TIMERS.biddingEnds,
  number: 660,
  guard:
    "no bids → FAILED, all given back; sealed ones → REVEALING; open ones: the best → an order ACCEPTED, or → CHOOSING",
  codes: [],
  events: DECISION_EVENTS,
  run(ctx, { rfq: id }) {
    const { bids, bidding } = ctx.need(rfqs, id);
    if (bids.length === 0) endRfq(ctx, id, "FAILED");
    else if (bidding.kind === "sealed") changeRfq(ctx, id, { status: "REVEALING", until: bidding.revealsBy });
    else decide(ctx, id);
  },
});

export const revealingEnds = timer({
  ...TIMERS.revealingEnds,
  number: 661,
  guard:
    "deposits of bids that weren't revealed → the fund; of the others the best → an order ACCEPTED, or → CHOOSING; none → FAILED",
  codes: [],
  events: DECISION_EVENTS,
  run(ctx, { rfq: id }) {
    decide(ctx, id);
  },
});

export const choosingEnds = timer({
  ...TIMERS.choosingEnds,
  number: 662,
  guard: "the buyer chose none → CANCELLED, its deposit shared among the bidders",
  codes: [],
  events: DECISION_EVENTS,
  run(ctx, { rfq: id }) {
    withdraw(ctx, id);
  },
});
