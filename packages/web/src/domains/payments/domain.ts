import { invoices, orders } from "@touchmark/state";
import { TrendingUp, Wallet } from "lucide-preact";
import type { Domain } from "../../declarations/domain.ts";
import { kind } from "../../records/record-kind.ts";

export const paymentsDomain: Domain = {
  name: "payments",
  routes: {
    "/balances": async () => (await import("./balances-page.tsx")).BalancesPage,
    "/earnings": async () => (await import("./earnings-page.tsx")).EarningsPage,
  },
  destinations: [
    { href: "/balances", label: "Money", icon: Wallet, menu: ["Account", 20], shownTo: ["participant"] },
    {
      href: "/earnings",
      label: "Earnings",
      icon: TrendingUp,
      menu: ["Finance", 10],
      shownTo: ["designer", "maker", "supplier"],
      departments: ["finance"],
      usedWith: [orders, invoices],
    },
  ],
  kinds: [kind("hold", { list: ["/balances", "Balances"], tasksOf: ["payments"] })],
  statementLabels: {
    transfer: "Transfer",
    hold: "Payment from a hold",
    mint: "Money added",
    burn: "Withdrawn from circulation",
    redemption: "Withdrawn to your bank",
  },
  holdLabels: {
    payment: ["Set aside for a payee", "Paid when the releaser decides"],
    redemption: ["Withdrawal to your bank", "Ends when the bank has paid it"],
  },
  parameterLabels: {
    holdMax: { group: "money", label: "Longest hold on money" },
    redemptionTerm: { group: "money", label: "Time for an issuer to start a withdrawal" },
    attestationMax: { group: "money", label: "Longest attestation of reserves" },
  },
};
