import { warrantyClaims } from "@touchmark/state";
import { Gauge, ShieldCheck } from "lucide-preact";
import type { Domain } from "../../declarations/domain.ts";
import { kind } from "../../records/record-kind.ts";
import { UNIT_ACTIONS } from "../units/slots.ts";

export const serviceDomain: Domain = {
  name: "service",
  routes: {
    "/warranties": async () => (await import("./claims-page.tsx")).ClaimsPage,
    "/maintenance": async () => (await import("./fleet-page.tsx")).FleetPage,
    "/maintenance/:unit": async () => (await import("./unit-page.tsx")).UnitMaintenancePage,
  },
  lists: { "warranty-claims": async () => (await import("./claims-page.tsx")).ClaimsPage },
  tabs: { warranties: [{ href: "/warranties", label: "Warranty claims" }] },
  destinations: [
    { href: "/maintenance", label: "Maintenance", icon: Gauge, menu: ["Service", 10], shownTo: [] },
    {
      href: "/warranties",
      label: "Warranties",
      icon: ShieldCheck,
      menu: ["Service", 30],
      shownTo: [],
      departments: ["quality"],
    },
  ],
  partyPages: [{ entity: warrantyClaims, pages: ["/warranties"] }],
  kinds: [
    kind("wclm", {
      list: ["/warranties", "Warranties"],
      tasksOf: ["service"],
      casePage: () => "/warranties",
    }),
  ],
  inboxLinks: {
    "unit.service": (id) => `/maintenance/${id}`,
    "unit.performStep": (id) => `/maintenance/${id}`,
    "unit.lifeLimit": (id) => `/maintenance/${id}`,
    "unit.inspectDamage": (id) => `/maintenance/${id}`,
    "unit.certifyUsage": (id) => `/maintenance/${id}`,
    "warranty.answer": () => "/warranties",
    "warranty.review": () => "/warranties",
    "warranty.rule": () => "/warranties",
  },
  holdLabels: {
    warrantorStake: ["Arbiter's fee for a warranty claim", "Returns to you unless the claim is upheld"],
    claimantStake: ["Arbiter's fee for your warranty claim", "Returns to you unless the claim is dismissed"],
  },
  parameterLabels: {
    defaultWarranty: { group: "production", label: "Full warranty term, if a design states none" },
    warrantyFee: { group: "production", label: "Arbiter's fee under a maker's warranty", unit: "minorUnits" },
    claimAnswerTerm: { group: "production", label: "Time to answer a warranty claim" },
    claimReviewTerm: { group: "production", label: "Time to dispute the answer to a warranty claim" },
  },
  sections: [UNIT_ACTIONS.section(async () => (await import("./unit-warranty.tsx")).UnitWarranty)],
};
