import type { Domain } from "../demos/domain.ts";
import { runChannelDemo } from "./demo.ts";

export const channelsDomain: Domain = {
  name: "channels",
  demos: { channel: runChannelDemo },
  parameters: { anchorTimeoutMin: "10s", channelGrace: "1m", payoutAgreementTerm: "10m" },
};
