import type { Domain, InboxTexts } from "../../runtime/domain.ts";

export const governanceDomain: Domain = {
  name: "governance",
  title: "Governance",
  prefixes: ["governance"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  states: () => import("./states.ts"),
  entities: ["proposals"],
  events: { "proposal.voted": "Vote cast" },
  inbox: {
    "proposal.vote": { summary: "Vote on a proposal", commands: ["governance.proposal.show"], risk: "none" },
    "proposal.limitRequest": {
      summary: "Vote on a request for higher limits",
      commands: ["governance.proposal.show"],
      risk: "none",
    },
    "proposal.memberVote": {
      summary: "Vote on a proposal as a member",
      commands: ["governance.proposal.show"],
      risk: "none",
    },
    "arbiter.reject": {
      summary: "Check the arbiter that was drawn for your case",
      commands: ["governance.arbiter.show"],
    },
  } satisfies InboxTexts<"governance">,
};
