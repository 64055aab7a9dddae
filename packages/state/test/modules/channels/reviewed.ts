import * as records from "../../../src/modules/channels/records.ts";
import type { ReviewedDomain } from "../../reviewed/domain.ts";

export const channelsReviewed: ReviewedDomain = {
  records,
  // A disclosure is published on purpose.
  recordsWithSharedIds: ["disclosures"],
  deniedToIntegrations: {
    channel:
      "acknowledge anchor claim confirmClosure deposit disclose payOut receive refund reportFork withdraw",
  },
  routineOperations: ["channel.anchor"],
  impossibleCodes: [
    [
      "MAIN_CHAIN_ONLY",
      "channel.anchor channel.withdraw channel.receive channel.acknowledge channel.refund",
      "`requireSide` checks the chain first.",
    ],
    ["NOT_A_MEMBER", "channel.graceEnds channel.reportFork", "The main chain looks up no member."],
    ["NOT_A_MEMBER", "channel.acknowledge channel.refund", "A removed member stays in the list."],
    ["POOL_EXCEEDED", "channel.deposit channel.withdraw", "Sending never takes from the pool."],
    ["NOT_BRIDGED POOL_EXCEEDED", "proposal.open channel.payOut", "`withdrawAll` ignores refusals."],
    [
      "AMOUNT_ZERO CURRENCY_PAUSED FROZEN INSUFFICIENT_FUNDS",
      "channel.payOut",
      "`withdrawAll` ignores refusals.",
    ],
  ],
  provenAbsences: [
    "channelPools",
    "channelInflows",
    "channelOutboxes",
    "payoutProposals",
    "provenWithdrawals",
    "paidWithdrawals",
    "sentTransfers",
    "receivedTransfers",
  ],
  privateIds: [],
};
