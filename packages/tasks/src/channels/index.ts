export { channelClientOf, clientsOf, linkClients } from "./channel-field.ts";

export { closeChannel } from "./closing.ts";
export { confirmRecovery } from "./confirm-recovery.ts";
export * from "./create.ts";
export * from "./disclose.ts";
export * from "./invitation.ts";
export * from "./join.ts";
export * from "./lookup.ts";
export * from "./members.ts";
export * from "./relay-chain.ts";
export {
  anchorInterval,
  planRelay,
  type RelayPlan,
  type RelayProblem,
  type RelayStep,
} from "./relay-plan.ts";
export * from "./relayer.ts";
export {
  type ChannelRequest,
  type ChannelRequestInput,
  readChannelRequest,
  requestChannelMembership,
  requireChannelName,
  verifyChannelRequest,
} from "./request.ts";
export * from "./settlement.ts";
export * from "./summary.ts";
export * from "./transfers.ts";
