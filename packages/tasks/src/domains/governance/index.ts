export type { ActivationOutlook } from "./activation.ts";
export { rejectArbiter } from "./arbitration.ts";
export { requestLimits } from "./limit-request.ts";
export type { ParameterRow } from "./parameters.ts";
export type { ParkedTimerPage } from "./parked-timers.ts";
export * from "./proposal-kinds.ts";
export type { Tally } from "./proposals.ts";
export {
  showArbiterDraw,
  showFollowers,
  showParameters,
  showParkedTimers,
  showProposal,
  showProposals,
} from "./reads.ts";
export { voteOnProposal } from "./votes.ts";
