import type { InboxAction } from "@touchmark/api";
import { SECOND } from "@touchmark/core";
import { type Deadlines, dispute, NO_DEADLINE, signed } from "../inbox-flood/cases.ts";

export const CHANNELS_DEADLINES: Deadlines<InboxAction<"channels">> = {
  "channel.anchor": [signed("Mia", "channel-halted", "channel.graceEnds")],
  "channel.refund": NO_DEADLINE,
  "channel.close": NO_DEADLINE,
  "channel.settle": [signed("Mia", "channel-halted", "channel.claim ")],
  "channel.rule": [{ ...dispute("Arb", "channel-forked", "channel.paidOut"), wait: SECOND }],
  "channel.claim": [signed("Mia", "channel-halted", "channel.claim ")],
};
