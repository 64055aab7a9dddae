import type { Domain } from "../../session/domain.ts";

export const paymentsDomain: Domain = {
  name: "payments",
  topLevel: [{ name: "pay", position: 145, summary: "Balances, payments, holds and currencies" }],
  nouns: ["pay", "pay currency"],
  groups: { "pay hold": "Set money aside, and release it later" },
  load: () => import("./local-commands.ts"),
};
