import type { Domain } from "../../session/domain.ts";

export const identityDomain: Domain = {
  name: "identity",
  topLevel: [
    { name: "participant", position: 300, summary: "Participants, roles, staff, sessions and messages" },
  ],
  nouns: [
    "participant",
    "participant approval",
    "participant application",
    "participant credential",
    "participant delegation",
    "participant notification",
    "participant session",
  ],
  groups: {
    "participant auditor": "Let an auditor read your records for a limited time",
    "participant staff": "Let people work for your company, with roles and limits",
  },
  load: () => import("./local-commands.ts"),
};
