import type { Domain, InboxTexts } from "../../runtime/domain.ts";

export const filesDomain: Domain = {
  name: "files",
  title: "Files",
  prefixes: ["file", "dispute"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  states: () => import("./states.ts"),
  entities: ["files", "requests"],
  inbox: {
    "file.check": { summary: "Challenge a file that you paid for, if it is unusable", risk: "work" },
    "file.rule": { summary: "Rule on a challenged file" },
    "file.rekey": { summary: "Share a file's key with its current holders", risk: "work" },
    "file.answer": { summary: "Let the arbiter read a challenged file", commands: ["file.log"] },
    "file.release": { summary: "Release a file's key to a waiting reader", risk: "work" },
  } satisfies InboxTexts<"files">,
};
