import type { Domain } from "../../session/domain.ts";

export const channelsDomain: Domain = {
  name: "channels",
  isOptional: true,
  topLevel: [{ name: "channel", position: 310, summary: "Private channels" }],
  nouns: ["channel", "channel disclosure"],
  groups: { "channel module": "Inspect and install the custom modules of a channel" },
  load: () => import("./local-commands.ts"),
};
