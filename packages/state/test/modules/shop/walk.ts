import { encode, equalBytes } from "@touchmark/core";
import { type RateCard, rateCards } from "../../../src/modules/shop/records.ts";
import type { WalkDomain } from "../../walk/domain.ts";
import { lifecycle } from "../../walk/lifecycle.ts";
import { reviewViolations } from "./review-invariants.ts";

export const shopWalk: WalkDomain = {
  name: "shop",
  violations: reviewViolations,
  *openEntities(store) {
    for (const [, { maker, status }] of store.all(rateCards)) if (status === "ACTIVE") yield maker;
  },
  lifecycles: [
    // a buyer relies on the revision to name the terms that it saw.
    lifecycle(rateCards, {
      statusOf: (it) => it.status,
      transitions: { ACTIVE: ["WITHDRAWN"], WITHDRAWN: ["ACTIVE"] },
      fieldViolation: (previous, current) => {
        const bytesOf = (it: RateCard) => encode(rateCards.value, { ...it, status: "ACTIVE" });
        const isRevised = current.revision > previous.revision && equalBytes(previous.maker, current.maker);
        return isRevised || equalBytes(bytesOf(previous), bytesOf(current))
          ? undefined
          : "changed without a revision";
      },
    }),
  ],
};
