import type { Domain } from "../declaration/domain.ts";

const WARNINGS = ["recall.read", "recall.readBlock", "recall.readWarning"] as const;

export const recallsDomain = {
  name: "recalls",
  inboxActions: [...WARNINGS, "recall.readWithdrawal", "recall.release"],
  urgentActions: WARNINGS,
  movementReasons: ["recallRefund"],
  holdPurposes: ["recallFund"],
} as const satisfies Domain;
