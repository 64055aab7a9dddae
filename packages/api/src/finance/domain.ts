import type { Domain } from "../declaration/domain.ts";

export const financeDomain = {
  name: "finance",
  inboxActions: ["receivable.accept", "receivable.claim", "advance.fund", "advance.consent"],
  movementReasons: ["receivable", "advance"],
  holdPurposes: [],
} as const satisfies Domain;
