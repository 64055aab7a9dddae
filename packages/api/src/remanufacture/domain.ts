import type { Domain } from "../declaration/domain.ts";

export const remanufactureDomain = {
  name: "remanufacture",
  inboxActions: ["core.return", "core.review", "core.rule"],
  movementReasons: ["remanufacture", "coreDeposit"],
  holdPurposes: ["coreDeposit"],
} as const satisfies Domain;
