import type { Domain } from "../declaration/domain.ts";

export const unitsDomain = {
  name: "units",
  inboxActions: ["unit.accept", "unit.inspect", "unit.handBack", "seal.rule"],
  movementReasons: [],
  holdPurposes: ["reportBond"],
} as const satisfies Domain;
