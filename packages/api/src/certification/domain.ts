import type { Domain } from "../declaration/domain.ts";

export const certificationDomain = {
  name: "certification",
  inboxActions: ["programme.audit", "programme.certify"],
  movementReasons: [],
  holdPurposes: [],
} as const satisfies Domain;
