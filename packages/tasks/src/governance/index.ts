export { activationHeight } from "./activation.ts";
export { admitOperator, currentPeers } from "./admission.ts";
export * from "./arbitration.ts";
export * from "./network-file.ts";
export {
  checkOperatorDetails,
  type FounderRequest,
  hasValidator,
  isJoining,
  networkNameOf,
  type OperatorRequest,
  parseFounderRequest,
  parseOperatorRequest,
  signFounderRequest,
  signOperatorRequest,
} from "./operator-request.ts";
export { listParameters, type ParameterRow, readParameter } from "./parameters.ts";
export * from "./proposal-kinds.ts";
export * from "./proposal-text.ts";
export {
  isPendingProposal,
  isVoter,
  listProposals,
  openProposal,
  requestValidator,
  type Tally,
  waitForProposal,
} from "./proposals.ts";
export {
  PROPOSAL_STATUSES,
  showArbiterDraw,
  showFollowers,
  showParameters,
  showParkedTimers,
  showProposal,
  showProposals,
} from "./reads.ts";
export * from "./votes.ts";
