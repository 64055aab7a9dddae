export { channelClientOf, clientsOf } from "./channel-field.ts";
export * from "./disclose.ts";
export * from "./index.ts";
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
export { readChannelRequest, requireChannelName, verifyChannelRequest } from "./request.ts";
export * from "./summary.ts";
export * from "./transfers.ts";
