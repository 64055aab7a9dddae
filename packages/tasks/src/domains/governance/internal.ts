export { admitOperator, currentPeers } from "./admission.ts";
export * from "./arbitration.ts";
export * from "./index.ts";
export { FACTORY_ALLOWANCE } from "./limit-request.ts";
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
export { listParameters, readParameter } from "./parameters.ts";
export * from "./proposal-text.ts";
export {
  isPendingProposal,
  isVoter,
  listProposals,
  openProposal,
  requestValidator,
  tallyProposal,
  waitForProposal,
} from "./proposals.ts";
export * from "./states.ts";
export * from "./votes.ts";
