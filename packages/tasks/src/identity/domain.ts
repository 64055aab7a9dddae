import type { Domain, InboxTexts } from "../runtime/domain.ts";

export const identityDomain: Domain = {
  name: "identity",
  title: "Participants and keys",
  prefixes: ["participant"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  entities: ["participants", "sessions", "credentials", "approvals"],
  records: { acct: { isSearched: true } },
  inbox: {
    "delegation.accept": { summary: "Accept a delegation" },
    "participant.verify": { summary: "Verify a participant that registered itself" },
    "participant.object": { summary: "Object to a change of your keys, unless you asked for it" },
    "staff.accept": { summary: "Accept an invitation to work for a company" },
    "auditor.accept": { summary: "Accept read access as a company's auditor" },
    "approval.decide": { summary: "Approve or reject a staff member's request" },
    "application.decide": { summary: "Review an application" },
  } satisfies InboxTexts<"identity">,
};
