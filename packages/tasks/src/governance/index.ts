export { activationHeight } from "./activation.ts";
export * from "./arbitration.ts";
export { listParameters, type ParameterRow, readParameter } from "./parameters.ts";
export * from "./parked-timers.ts";
export * from "./proposal-kinds.ts";
export { proposalDetails } from "./proposal-report.ts";
export * from "./proposal-text.ts";
export {
  findProposal,
  isPendingProposal,
  isVoter,
  listProposals,
  openProposal,
  requestValidator,
  type Tally,
  tallyProposal,
  waitForProposal,
} from "./proposals.ts";
export * from "./votes.ts";
