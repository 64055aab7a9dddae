import type { Machine } from "../../engine/module.ts";
import { choose } from "./award.ts";
import { biddingEnds, choosingEnds, revealingEnds } from "./ends.ts";
import { bid } from "./open.ts";
import { cancel, publish } from "./publish.ts";
import { commit, reveal } from "./sealed.ts";

/** Requests for quotes: who makes it, for how much (2b §7). */
export const quoting = {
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
} as const satisfies Machine;
