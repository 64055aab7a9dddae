import type { Domain } from "../declaration/domain.ts";

export const designsDomain = {
  name: "designs",
  inboxActions: ["design.accept", "contest.answer", "contest.resolve", "contest.appeal"],
  movementReasons: ["royalty", "kitFee"],
  holdPurposes: ["contestBond", "withheldRoyalties"],
} as const satisfies Domain;
