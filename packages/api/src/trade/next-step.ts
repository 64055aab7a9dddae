import type { Rfq } from "@touchmark/state";
import type { NextStep } from "../declaration/next-step.ts";

export type RfqStep = NextStep<"makers" | "bidders" | "buyer", "bid" | "reveal" | "choose">;

function decisionOf({ chooseBy }: Rfq): string {
  return chooseBy === undefined ? "the lowest price wins" : "the buyer chooses a winner";
}

/** Undefined if the bids are open. A bidder needs this step in advance, because the reveal period can be short. */
export function rfqRevealStep(rfq: Rfq): RfqStep | undefined {
  if (rfq.bidding.kind !== "sealed") return undefined;

  const otherwise = `A bidder that has not revealed its price loses its deposit, and ${decisionOf(rfq)}.`;
  return { by: "bidders", action: "reveal", until: rfq.bidding.revealsBy, otherwise };
}

/** Undefined once the RFQ has ended. */
export function nextRfqStep(rfq: Rfq): RfqStep | undefined {
  const { status, bidding, until } = rfq;
  if (until === undefined) return undefined;
  if (status === "REVEALING") return rfqRevealStep(rfq);

  if (status === "CHOOSING") {
    const otherwise = "The RFQ fails, and the bidders share the buyer's deposit.";
    return { by: "buyer", action: "choose", until, otherwise };
  }

  const sequel = bidding.kind === "sealed" ? "the bidders reveal their prices" : decisionOf(rfq);
  return { by: "makers", action: "bid", until, otherwise: `Bidding closes, and ${sequel}.` };
}
