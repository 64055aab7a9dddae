import type { Domain, InboxTexts } from "../../runtime/domain.ts";

export const remanufactureDomain: Domain = {
  name: "remanufacture",
  title: "Remanufacture",
  prefixes: ["design", "service", "unit", "dispute"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  states: () => import("./states.ts"),
  entities: ["core-deposits"],
  inbox: {
    "core.return": { summary: "Return a used unit to get your deposit back", risk: "work" },
    "core.review": { summary: "Accept or dispute a returned core" },
    "core.rule": { summary: "Rule on a disputed core", commands: ["service.core.show"] },
  } satisfies InboxTexts<"remanufacture">,
};
