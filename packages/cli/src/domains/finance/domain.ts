import type { Domain } from "../../session/domain.ts";

export const financeDomain: Domain = {
  name: "finance",
  isOptional: true,
  topics: { finance: ["receivables", "advances"] },
  nouns: ["finance advance"],
};
