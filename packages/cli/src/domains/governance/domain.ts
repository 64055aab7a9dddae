import type { Domain } from "../../session/domain.ts";

export const governanceDomain: Domain = {
  name: "governance",
  topLevel: [{ name: "governance", position: 305, summary: "Proposals, parameters and arbiters" }],
  nouns: ["governance arbiter", "governance proposal", "node validator"],
  groups: {
    "governance follower": "Show the followers that the validators have admitted",
    "governance parameter": "Show the network's governance parameters",
    "governance proposal create": "Open a proposal and vote for it, as a validator's operator",
    "governance timer": "Show the timers that a bug in the ledger has parked",
  },
};
