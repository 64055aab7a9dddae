import type { Domain } from "../declaration/domain.ts";

export const serviceDomain = {
  name: "service",
  inboxActions: [
    "unit.service",
    "unit.lifeLimit",
    "unit.inspectDamage",
    "unit.certifyUsage",
    "warranty.answer",
    "warranty.review",
    "warranty.rule",
  ],
  movementReasons: [],
  holdPurposes: ["warrantorStake", "claimantStake"],
} as const satisfies Domain;
