import type { Domain, InboxTexts } from "../../runtime/domain.ts";

export const identityDomain: Domain = {
  name: "identity",
  title: "Participants and keys",
  prefixes: ["participant"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  states: () => import("./states.ts"),
  entities: ["participants", "sessions", "credentials", "approvals"],
  records: { acct: { isSearched: true } },
  inbox: {
    "delegation.accept": { summary: "Accept a delegation", risk: "none" },
    "participant.verify": { summary: "Verify a participant that registered itself", risk: "none" },
    "participant.object": { summary: "Object to a change of your keys, unless you asked for it" },
    "staff.accept": { summary: "Accept an invitation to work for a company", risk: "none" },
    "auditor.accept": { summary: "Accept read access as a company's auditor", risk: "none" },
    "approval.decide": { summary: "Approve or reject a staff member's request", risk: "work" },
    "application.decide": { summary: "Review an application", risk: "none" },
  } satisfies InboxTexts<"identity">,
};
