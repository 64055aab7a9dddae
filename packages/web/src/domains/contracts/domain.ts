import { contracts } from "@touchmark/state/contracts";
import { KeyRound } from "lucide-preact";
import type { Domain } from "../../declarations/domain.ts";
import { kind } from "../../records/record-kind.ts";
import { UNIT_FACTS } from "../units/slots.ts";

const PREPAID_FEE = ["Prepaid arbiter's fee", "Returns to you unless it pays for a ruling"] as const;

export const contractsDomain: Domain = {
  name: "contracts",
  routes: {
    "/contracts": async () => (await import("./contracts-page.tsx")).ContractsPage,
    "/contracts/new": async () => (await import("./new-contract-page.tsx")).NewContractPage,
  },
  lists: { contracts: async () => (await import("./contracts-page.tsx")).ContractsPage },
  destinations: [
    {
      href: "/contracts",
      label: "Contracts",
      icon: KeyRound,
      menu: ["Service", 20],
      shownTo: [],
      departments: ["finance"],
    },
  ],
  partyPages: [{ entity: contracts, pages: ["/maintenance", "/contracts"] }],
  kinds: [
    kind("ctrt", {
      path: "/contracts",
      list: ["/contracts", "Contracts"],
      view: () => import("./contract.tsx"),
    }),
  ],
  statementLabels: { contract: "Service contract" },
  holdLabels: {
    contractEscrow: ["Service contract", "Pays for each period, and the rest returns with the deposit"],
    contractBond: PREPAID_FEE,
    contractReserve: PREPAID_FEE,
  },
  parameterLabels: {
    contractPeriodMin: { group: "orders", label: "Shortest period of a service contract" },
    contractTermMax: { group: "orders", label: "Longest service contract" },
    contractReturnTerm: { group: "orders", label: "Time to return a unit, or to dispute its return" },
    contractReadingAge: { group: "orders", label: "Oldest reading that starts or ends a contract" },
  },
  sections: [UNIT_FACTS.section(async () => (await import("./unit-facts.tsx")).unitFacts)],
};
