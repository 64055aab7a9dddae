import type { Domain, InboxTexts } from "../runtime/domain.ts";

export const remanufactureDomain: Domain = {
  name: "remanufacture",
  title: "Remanufacture",
  prefixes: ["design", "service", "unit", "dispute"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  entities: ["core-deposits"],
  operationTitles: {
    "core.dispute": "Dispute a returned core",
    "core.refund": "Refund a core deposit",
    "core.return": "Return a used unit for your deposit",
    "core.rule": "Decide the dispute about a core",
    "licence.grantRemanufacture": "Grant a licence to remanufacture",
    "unit.recycle": "Recycle a unit",
    "unit.refurbish": "Record a unit as reconditioned or repaired",
    "unit.remanufacture": "Record a unit as remanufactured",
  },
  inbox: {
    "core.return": { summary: "Return a used unit to get your deposit back" },
    "core.review": { summary: "Accept or dispute a returned core" },
    "core.rule": { summary: "Rule on a disputed core", commands: ["service.core.show"] },
  } satisfies InboxTexts<"remanufacture">,
};
