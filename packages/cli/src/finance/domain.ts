import type { Domain } from "../session/domain.ts";

export const financeDomain: Domain = {
  name: "finance",
  topics: { finance: ["receivables", "advances"] },
  nouns: ["finance advance", "finance receivable"],
};
