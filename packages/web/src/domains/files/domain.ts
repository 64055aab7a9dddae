import { idToText } from "@touchmark/core";
import { fileRequests } from "@touchmark/state";
import { Files } from "lucide-preact";
import type { Domain } from "../../declarations/domain.ts";
import { parentPage } from "../../records/parent-page.ts";
import { kind } from "../../records/record-kind.ts";

const requestedFile = parentPage("freq", fileRequests, (it) => idToText("file", it.file));

export const filesDomain: Domain = {
  name: "files",
  routes: { "/files": async () => (await import("./files-page.tsx")).FilesPage },
  lists: { files: async () => (await import("./files-page.tsx")).FilesPage },
  destinations: [{ href: "/files", label: "Files", icon: Files, menu: ["Work", 120], shownTo: ["designer"] }],
  kinds: [
    kind("file", {
      path: "/files",
      list: ["/files", "Files"],
      tasksOf: ["files"],
      view: () => import("./file.tsx"),
    }),
    kind("freq", {
      list: ["/files", "Files"],
      tasksOf: ["files"],
      noun: "file request",
      casePage: requestedFile,
    }),
  ],
  taskPages: { "file.download": "/files" },
  inboxLinks: { "file.rekey": () => "/files", "file.release": requestedFile },
  statementLabels: { accessFee: "File access fee" },
  holdLabels: { accessFee: ["File access fee", "Paid to the owner after the challenge period"] },
  parameterLabels: {
    storageQuotaMiB: { group: "designs", label: "Storage for each participant", unit: "mebibytes" },
    machineStorageMiB: { group: "designs", label: "Storage for each machine", unit: "mebibytes" },
    uploadTerm: { group: "designs", label: "Time for a customer to upload a file" },
    challengeTerm: { group: "designs", label: "Time to challenge a file" },
  },
};
