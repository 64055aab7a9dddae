import type { Module } from "../../execution/module.ts";
import { memberVote, openProposal, proposalCloses, proposalExecutes, vote } from "./proposals.ts";
import { setUpgradeReady } from "./upgrades.ts";
import {
  declareValidatorReady,
  depositEnds,
  depositEvidence,
  joiningEnds,
  rotateValidatorKey,
  setNextSecret,
  setRecoveryKey,
  submitEvidence,
} from "./validators.ts";

/** Proposals and votes, changes to the validator set, and evidence of misbehaviour. */
export const governanceModule = {
  name: "governance",
  operations: {
    "proposal.open": openProposal,
    "proposal.vote": vote,
    "proposal.memberVote": memberVote,
    "validator.ready": declareValidatorReady,
    "validator.rotate": rotateValidatorKey,
    "validator.setRecoveryKey": setRecoveryKey,
    "validator.setNextSecret": setNextSecret,
    "validator.setUpgradeReady": setUpgradeReady,
    "evidence.deposit": depositEvidence,
    "evidence.submit": submitEvidence,
  },
  timers: [proposalCloses, proposalExecutes, joiningEnds, depositEnds].map((it) => ({
    ...it,
    isCritical: true,
  })),
} as const satisfies Module;
