import { idToText } from "@touchmark/core";
import { rewardClaims } from "@touchmark/state/rewards";
import { Gift } from "lucide-preact";
import type { Domain } from "../../declarations/domain.ts";
import { parentPage } from "../../records/parent-page.ts";
import { kind } from "../../records/record-kind.ts";

export const rewardsDomain: Domain = {
  name: "rewards",
  routes: {
    "/rewards": async () => (await import("./rewards-page.tsx")).RewardsPage,
    "/rewards/new": async () => (await import("./new-reward-page.tsx")).NewRewardPage,
  },
  lists: { rewards: async () => (await import("./rewards-page.tsx")).RewardsPage },
  destinations: [
    { href: "/rewards", label: "Rewards", icon: Gift, menu: ["Finance", 30], shownTo: [], isPublic: true },
  ],
  kinds: [
    kind("rwcl", { list: ["/rewards", "Rewards"], tasksOf: ["rewards"] }),
    kind("rwrd", { path: "/rewards", list: ["/rewards", "Rewards"], view: () => import("./reward.tsx") }),
  ],
  inboxLinks: { "reward.decide": parentPage("rwcl", rewardClaims, (it) => idToText("rwrd", it.reward)) },
  statementLabels: { reward: "Reward" },
  holdLabels: { rewardBudget: ["Reward budget", "Pays approved claims, and the rest returns at the end"] },
};
