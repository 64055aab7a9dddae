import type { Domain, InboxTexts } from "../../runtime/domain.ts";

export const designsDomain: Domain = {
  name: "designs",
  title: "Designs",
  prefixes: ["design", "dispute"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  states: () => import("./states.ts"),
  entities: ["designs", "kits", "licences"],
  events: { "design.retired": "Retired" },
  inbox: {
    "design.accept": { summary: "Accept or decline a design", risk: "none" },
    "contest.answer": { summary: "Answer a contest of your design", commands: ["design.show"] },
    "contest.resolve": { summary: "Decide a contest", commands: ["design.show"] },
    "contest.appeal": { summary: "Consider an appeal of a ruling", commands: ["design.show"] },
  } satisfies InboxTexts<"designs">,
};
