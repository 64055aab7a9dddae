/**
 * Building blocks for the simulator and for forks that replace part of the protocol. Unlike the main entry
 * point, these exports may change in any release.
 */

export { Complaints } from "./agreement/complaints.ts";
export { Inclusion } from "./agreement/inclusion.ts";
export { Ballot, FinalBallot, Instance } from "./agreement/instance.ts";
export { OpenChain } from "./agreement/open-chain.ts";
export { Pacemaker } from "./agreement/pacemaker.ts";
export { Resend, Stragglers } from "./agreement/retransmit.ts";
export * from "./agreement/view-change.ts";
export { Sightings } from "./intake/sightings.ts";
export { Lane } from "./lanes/lane.ts";
export { PeerClocks } from "./lanes/peer-clocks.ts";
export { TransactionRecord } from "./order/transaction-table.ts";
export { FAIR_ORDER, type OrderRules } from "./protocol/rules.ts";
export { WalRecovery } from "./replica/restore.ts";
export { Outbox } from "./state/io.ts";
export { GRACE_MAX } from "./state/lag-monitor.ts";
export { ReplicaState } from "./state/replica-state.ts";
export { Archive } from "./sync/archive.ts";
export { Requests } from "./sync/requests.ts";
