/**
 * Building blocks for the simulator and for forks that replace part of the protocol. Unlike the main entry
 * point, these exports may change in any release.
 */
export { Ballot, FinalBallot } from "./agreement/ballots.ts";
export { Complaints } from "./agreement/complaints.ts";
export { Inclusion } from "./agreement/inclusion.ts";
export { Instance } from "./agreement/instance.ts";
export { OpenChain } from "./agreement/open-chain.ts";
export { Pacemaker } from "./agreement/pacemaker.ts";
export { Resend } from "./agreement/resend.ts";
export { Stragglers } from "./agreement/stragglers.ts";
export { chooseForView, claimOf, sameChoice, type ViewChoice } from "./agreement/view-choice.ts";
export { Views } from "./agreement/views.ts";
export { Lane } from "./lanes/lane.ts";
export { PeerClocks } from "./lanes/peer-clocks.ts";
export { Sightings } from "./lanes/sightings.ts";
export { FAIR_ORDER, type OrderRules } from "./order/rules.ts";
export { Outbox } from "./outbox.ts";
export { ReplicaState } from "./replica-state.ts";
export { Restore } from "./restore.ts";
export { Archive } from "./sync/archive.ts";
export { Requests } from "./sync/requests.ts";
export { TransactionRecord } from "./transactions.ts";
