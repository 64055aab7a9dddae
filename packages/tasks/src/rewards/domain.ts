import type { Domain, InboxTexts } from "../runtime/domain.ts";

export const rewardsDomain: Domain = {
  name: "rewards",
  title: "Rewards",
  prefixes: ["finance"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  entities: ["rewards", "reward-claims"],
  currencyLinks: { reward: "rwrd" },
  operationTitles: {
    "reward.approve": "Approve and pay a reward",
    "reward.claim": "Claim a reward",
    "reward.open": "Open a reward programme, and set its budget aside",
    "reward.reject": "Reject a claim for a reward",
  },
  inbox: {
    "reward.decide": { summary: "Approve or reject a reward claim" },
  } satisfies InboxTexts<"rewards">,
};
