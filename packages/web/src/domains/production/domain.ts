import { certificates, jobs, lots, machines, shipments, units } from "@touchmark/state";
import { Factory, Layers, Package, Wrench } from "lucide-preact";
import type { Domain } from "../../declarations/domain.ts";
import { kind } from "../../records/record-kind.ts";
import { ORDER_PROGRESS } from "../trade/slots.ts";

export const productionDomain: Domain = {
  name: "production",
  routes: {
    "/workshop": async () => (await import("./machines-page.tsx")).MachinesPage,
    "/workshop/materials": async () => (await import("./materials-page.tsx")).MaterialsPage,
    "/workshop/seals": async () => (await import("./seals-page.tsx")).SealsPage,
    "/workshop/offers": async () => (await import("./offers-page.tsx")).OffersPage,
    "/workshop/offers/new": async () => (await import("./new-offer-page.tsx")).NewOfferPage,
    "/workshop/jobs": async () => (await import("./jobs-page.tsx")).JobsPage,
  },
  lists: {
    batches: async () => (await import("./materials-page.tsx")).BatchesPage,
    jobs: async () => (await import("./jobs-page.tsx")).JobsPage,
    lots: async () => (await import("./materials-page.tsx")).MaterialsPage,
    machines: async () => (await import("./machines-page.tsx")).MachinesPage,
    offers: async () => (await import("./offers-page.tsx")).OffersPage,
  },
  destinations: [
    {
      href: "/lists/lots",
      alsoAt: ["/trace"],
      label: "Stock",
      icon: Layers,
      menu: ["Work", 30],
      shownTo: ["maker", "supplier"],
      departments: ["production", "warehouse", "quality"],
      usedWith: [lots],
    },
    {
      href: "/workshop",
      label: "Workshop",
      icon: Wrench,
      menu: ["Work", 50],
      shownTo: ["maker", "sealIssuer"],
      departments: ["production"],
    },
  ],
  partyPages: [
    { entity: lots, pages: ["/lists/lots"] },
    // An inspector has no role, but owns an instrument, which is a machine.
    { entity: machines, pages: ["/workshop"] },
  ],
  kinds: [
    kind("job", {
      tasksOf: ["production", "designs"],
      related: [lots, units],
      view: () => import("./job.tsx"),
    }),
    kind("lot", {
      tasksOf: ["production", "units", "recalls"],
      related: [lots, jobs, shipments, units],
      list: ["/lists/lots", "Stock"],
      noun: "material lot",
      view: () => import("./lot.tsx"),
    }),
    kind("mach", { list: ["/workshop", "Machines"], tasksOf: ["production"], related: [certificates, jobs] }),
  ],
  taskPages: {
    "production.machine.create": "/workshop",
    "production.machine.rotate": "/workshop",
    "production.machine.accept": "/workshop",
  },
  inboxLinks: {
    "job.start": () => "/workshop/jobs",
    "job.finish": () => "/workshop/jobs",
    "machine.accept": () => "/workshop",
  },
  inboxIcons: { job: Factory, machine: Factory, lot: Package },
  statementLabels: { production: "Royalties for units made" },
  holdLabels: { jobRoyalties: ["Royalties for a job", "Paid as you make the units"] },
  parameterLabels: {
    calibrationMax: { group: "production", label: "Longest calibration" },
    lotWithdrawal: { group: "production", label: "Time to withdraw a new lot" },
  },
  sections: [ORDER_PROGRESS.section(async () => (await import("./production-panel.tsx")).ProductionPanel)],
};
