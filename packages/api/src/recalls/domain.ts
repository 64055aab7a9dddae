import type { Domain } from "../declaration/domain.ts";

const WARNINGS = ["recall.quarantine", "recall.read", "recall.readBlock", "recall.readWarning"] as const;

export const recallsDomain = {
  name: "recalls",
  inboxActions: [
    ...WARNINGS,
    "recall.readWithdrawal",
    "recall.release",
    "recall.answerRequests",
    "recall.acceptRemedy",
  ],
  urgentActions: WARNINGS,
  movementReasons: ["recallRefund"],
  holdPurposes: ["recallRefund"],
} as const satisfies Domain;
