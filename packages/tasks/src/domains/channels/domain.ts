import type { Domain, InboxTexts } from "../../runtime/domain.ts";

export const channelsDomain: Domain = {
  name: "channels",
  title: "Channels",
  prefixes: ["channel"],
  load: () => import("./index.ts"),
  states: () => import("./states.ts"),
  entities: ["channels", "disclosures"],
  inbox: {
    "channel.anchor": { summary: "Anchor a channel to keep it open", commands: ["channel.show"] },
    "channel.refund": { summary: "Run the relayer to end an overdue transfer", commands: ["channel.show"] },
    "channel.close": {
      summary: "Consider a vote to close a channel",
      commands: ["channel.show"],
      risk: "none",
    },
    "channel.settle": { summary: "Agree on the payout of a closed channel", commands: ["channel.show"] },
    "channel.rule": { summary: "Divide the pool of a closed channel", commands: ["channel.show"] },
    "channel.claim": { summary: "Claim your balance in a closed channel", commands: ["channel.show"] },
  } satisfies InboxTexts<"channels">,
};
