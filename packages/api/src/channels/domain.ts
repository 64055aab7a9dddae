import type { Domain } from "../declaration/domain.ts";

export const channelsDomain = {
  name: "channels",
  inboxActions: [
    "channel.anchor",
    "channel.refund",
    "channel.close",
    "channel.settle",
    "channel.rule",
    "channel.claim",
  ],
  movementReasons: ["channelDeposit", "channelWithdrawal", "channelRefund", "channelPayout"],
  holdPurposes: [],
} as const satisfies Domain;
