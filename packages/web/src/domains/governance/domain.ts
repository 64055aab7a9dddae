import { Landmark } from "lucide-preact";
import type { Domain } from "../../declarations/domain.ts";
import { declaredKind } from "../../declarations/registry.ts";
import { kind } from "../../records/record-kind.ts";

export const governanceDomain: Domain = {
  name: "governance",
  routes: { "/governance": async () => (await import("./governance-page.tsx")).GovernancePage },
  destinations: [
    {
      href: "/governance",
      label: "Governance",
      icon: Landmark,
      menu: ["Network", 20],
      shownTo: ["operator"],
      isPublic: true,
      isProminent: true,
    },
  ],
  kinds: [
    kind("prop", {
      path: "/governance",
      list: ["/governance", "Governance"],
      view: () => import("./proposal.tsx"),
    }),
  ],
  inboxLinks: { "arbiter.reject": (id, client) => declaredKind(id)?.casePage?.(id, client) },
  inboxIcons: { proposal: Landmark },
  statementLabels: { fund: "Community fund payment" },
  parameterLabels: {
    fundBps: { group: "money", label: "Community fund's share of an order", unit: "basisPoints" },
    caseAnswerTerm: { group: "designs", label: "Time from filing a case to drawing its arbiter" },
    drawRejectionTerm: { group: "designs", label: "Time to reject a drawn arbiter" },
    proposalTerm: { group: "governance", label: "Longest voting period" },
    parametersDelay: { group: "governance", label: "Delay before a parameter changes" },
    roleDelay: { group: "governance", label: "Delay before a role or currency changes" },
    versionDelay: { group: "governance", label: "Notice before an upgrade starts" },
    fundDelay: { group: "governance", label: "Delay before a decision that members can veto" },
    viewTimeout: { group: "consensus", label: "Time before a silent leader is replaced" },
    idleInterval: { group: "consensus", label: "Time between blocks on an idle network" },
    blockTransactionsMax: { group: "consensus", label: "Transactions in a block" },
    blockBytesMax: { group: "consensus", label: "Bytes in a block" },
    window: { group: "transactions", label: "Longest validity of a transaction" },
    skew: { group: "transactions", label: "Tolerance for a sender's clock" },
    quotaOps: { group: "transactions", label: "Quota units per participant in 20 seconds" },
    unregisteredOps: { group: "transactions", label: "Quota units of unregistered keys in 20 seconds" },
    customerOps: { group: "transactions", label: "Quota units of a registrar's customers in 20 seconds" },
    dailyBudgetMiB: {
      group: "transactions",
      label: "Daily storage budget for each kind of key",
      unit: "mebibytes",
    },
    stateQuotaMiB: { group: "transactions", label: "Ledger state for each participant", unit: "mebibytes" },
    openObjectsMax: { group: "transactions", label: "Open records for each participant" },
    importMiB: { group: "transactions", label: "Storage for a business's first import", unit: "mebibytes" },
    importObjects: { group: "transactions", label: "Open records for a business's first import" },
    importsPerDay: { group: "transactions", label: "Import allowances per registrar and day" },
    trustPeriod: {
      group: "transactions",
      label: "Time for which a client trusts the validators without contact",
    },
    publicReads: { group: "transactions", label: "Nodes may show every record to anyone", unit: "switch" },
    fastPeriods: { group: "transactions", label: "Short waiting periods for testing", unit: "switch" },
    outageGap: { group: "transactions", label: "Gap between blocks that counts as an outage" },
  },
};
