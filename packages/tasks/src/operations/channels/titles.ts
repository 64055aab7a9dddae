import type { Op } from "@touchmark/state";

export const CHANNEL_TITLES = {
  "channel.acknowledge": "Confirm that a transfer has arrived",
  "channel.anchor": "Record the progress of the other chain",
  "channel.claim": "Claim the members' balances from the channel",
  "channel.close": "Vote on closing the channel",
  "channel.confirmClosure": "Confirm that the channel is closed",
  "channel.deposit": "Move money into the channel",
  "channel.disclose": "Publish a record of the channel",
  "channel.join": "Join a channel, and accept its terms",
  "channel.payOut": "Pay out a former member's balance",
  "channel.receive": "Complete a deposit or withdrawal",
  "channel.refund": "Refund a transfer that did not arrive",
  "channel.register": "Create a channel",
  "channel.reportFork": "Close a channel that has two conflicting histories",
  "channel.requestClose": "Ask to close a channel that has stopped",
  "channel.rule": "Decide how to divide the channel's money",
  "channel.settle": "Agree on how to divide the channel's money",
  "channel.withdraw": "Move money out of the channel",
} satisfies Partial<Record<Op["kind"], string>>;
