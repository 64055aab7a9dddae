import type { Domain } from "../../declarations/domain.ts";
import { kind } from "../../records/record-kind.ts";
import { DESIGN_TASKS } from "../designs/slots.ts";
import { UNIT_ACTIONS } from "../units/slots.ts";

export const remanufactureDomain: Domain = {
  name: "remanufacture",
  routes: {
    "/warranties/cores": async () => (await import("./cores-page.tsx")).CoresPage,
    "/warranties/licences": async () => (await import("./licences-page.tsx")).LicencesPage,
  },
  lists: { "core-deposits": async () => (await import("./cores-page.tsx")).CoresPage },
  tabs: {
    warranties: [
      { href: "/warranties/cores", label: "Core deposits" },
      { href: "/warranties/licences", label: "Remanufacturing licences" },
    ],
  },
  kinds: [
    kind("core", {
      list: ["/warranties/cores", "Cores"],
      tasksOf: ["remanufacture"],
      casePage: () => "/warranties/cores",
    }),
  ],
  inboxLinks: {
    "core.return": () => "/warranties/cores",
    "core.review": () => "/warranties/cores",
    "core.rule": () => "/warranties/cores",
  },
  statementLabels: {
    remanufacture: "Royalty for a remanufactured unit",
    coreDeposit: "Forfeited core deposit",
  },
  holdLabels: { coreDeposit: ["Core deposit", "Returns to you if you return a used unit in time"] },
  parameterLabels: { coreReviewTerm: { group: "production", label: "Time to dispute a returned core" } },
  sections: [
    DESIGN_TASKS.section(async () => (await import("@touchmark/tasks/remanufacture")).grantRemanufacture),
    UNIT_ACTIONS.section(async () => (await import("./later-life-actions.tsx")).LaterLifeActions),
  ],
};
