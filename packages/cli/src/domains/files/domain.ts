import type { Domain } from "../../session/domain.ts";

export const filesDomain: Domain = {
  name: "files",
  topLevel: [{ name: "file", position: 155, summary: "Stored files and their readers" }],
  nouns: ["file", "node custodian"],
  load: () => import("./download.ts"),
};
