import type { Domain } from "../../session/domain.ts";

export const rewardsDomain: Domain = {
  name: "rewards",
  isOptional: true,
  topics: { finance: ["rewards"] },
  nouns: ["finance reward"],
};
