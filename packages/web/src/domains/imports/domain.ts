import { designVersions } from "@touchmark/state";
import { FileUp } from "lucide-preact";
import type { Domain } from "../../declarations/domain.ts";
import { KINDS } from "./kinds.ts";

export const importsDomain: Domain = {
  name: "imports",
  routes: { "/import": async () => (await import("./import-page.tsx")).ImportPage },
  destinations: [
    {
      href: "/import",
      label: "Import",
      icon: FileUp,
      menu: ["Work", 95],
      shownTo: ["maker", "supplier"],
      departments: ["buyer", "production", "warehouse"],
      usedWith: [designVersions],
      usedAs: "partOwner",
    },
  ],
  taskPages: Object.fromEntries(Object.keys(KINDS).map((it) => [`import.${it}`, `/import?kind=${it}`])),
};
