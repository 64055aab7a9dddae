import type { Domain } from "../session/domain.ts";

export const rewardsDomain: Domain = {
  name: "rewards",
  topics: { finance: ["rewards"] },
  nouns: ["finance reward"],
};
