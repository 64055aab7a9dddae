import type { Domain, InboxTexts } from "../../runtime/domain.ts";

export const rewardsDomain: Domain = {
  name: "rewards",
  title: "Rewards",
  prefixes: ["finance"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  states: () => import("./states.ts"),
  entities: ["rewards", "reward-claims"],
  currencyLinks: { reward: "rwrd" },
  inbox: {
    "reward.decide": { summary: "Approve or reject a reward claim", risk: "none" },
  } satisfies InboxTexts<"rewards">,
};
