import type { Domain, InboxTexts } from "../../runtime/domain.ts";

export const serviceDomain: Domain = {
  name: "service",
  title: "Service",
  prefixes: ["service", "dispute"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  states: () => import("./states.ts"),
  entities: ["services", "warranty-claims"],
  inbox: {
    "unit.service": { summary: "Have a unit serviced", commands: ["service.due"], risk: "none" },
    "unit.lifeLimit": {
      summary: "Replace a unit that is near or past its life limit",
      commands: ["service.due", "service.meter.show"],
      risk: "none",
    },
    "unit.inspectDamage": {
      summary: "Have a damaged unit inspected",
      departments: ["quality"],
      risk: "none",
    },
    "unit.certifyUsage": { summary: "Have a certifier establish a unit's usage", risk: "none" },
    "warranty.answer": {
      summary: "Answer a warranty claim",
      commands: ["service.warranty.show"],
      departments: ["quality"],
    },
    "warranty.review": {
      summary: "Accept or dispute the answer to your warranty claim",
      commands: ["service.warranty.show"],
    },
    "warranty.rule": { summary: "Rule on a warranty claim", commands: ["service.warranty.show"] },
  } satisfies InboxTexts<"service">,
};
