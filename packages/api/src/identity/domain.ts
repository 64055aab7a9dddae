import type { Domain } from "../declaration/domain.ts";

export const identityDomain = {
  name: "identity",
  inboxActions: [
    "delegation.accept",
    "participant.verify",
    "participant.object",
    "staff.accept",
    "auditor.accept",
    "approval.decide",
    // Applications are on the registrar's own server, so only a client adds this one.
    "application.decide",
  ],
  movementReasons: [],
  holdPurposes: [],
} as const satisfies Domain;
