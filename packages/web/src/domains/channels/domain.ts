import { Lock } from "lucide-preact";
import type { Domain } from "../../declarations/domain.ts";
import { RECORD_ACTIONS } from "../../declarations/slot.ts";
import { kind } from "../../records/record-kind.ts";

export const channelsDomain: Domain = {
  name: "channels",
  routes: {
    "/channels": async () => (await import("./channels-page.tsx")).ChannelsPage,
    "/channels/:channel": async () => (await import("./channel-page.tsx")).ChannelPage,
  },
  destinations: [
    {
      href: "/channels",
      label: "Channels",
      icon: Lock,
      menu: ["Network", 10],
      shownTo: ["channels", "operator"],
    },
  ],
  kinds: [kind("chan", { path: "/channels" }), kind("dscl", { hasPassport: true })],
  taskPages: { "channel.create": "/channels", "channel.join": "/channels" },
  statementLabels: {
    channelDeposit: "Deposit to a channel",
    channelWithdrawal: "Withdrawal from a channel",
    channelRefund: "Refund of a channel transfer",
    channelPayout: "Payout of a closed channel",
  },
  parameterLabels: {
    anchorTimeoutMin: { group: "channels", label: "Shortest anchor timeout of a channel" },
    channelGrace: { group: "channels", label: "Time for a channel to answer a closure request" },
    payoutAgreementTerm: { group: "channels", label: "Time for members to divide a closed channel's pool" },
    transferTermMax: { group: "channels", label: "Furthest deadline of a deposit or withdrawal" },
  },
  sections: [RECORD_ACTIONS.section(async () => (await import("./disclose-prompt.tsx")).DisclosePrompt)],
};
