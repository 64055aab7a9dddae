import { designVersions } from "@touchmark/state";
import { Cog } from "lucide-preact";
import type { Domain } from "../../declarations/domain.ts";
import { kind } from "../../records/record-kind.ts";

export const partsDomain: Domain = {
  name: "parts",
  routes: { "/parts": async () => (await import("./parts-page.tsx")).PartsPage },
  destinations: [
    {
      href: "/parts",
      label: "Parts",
      icon: Cog,
      menu: ["Work", 20],
      shownTo: ["maker", "supplier"],
      departments: ["buyer", "production", "quality"],
      usedWith: [designVersions],
      usedAs: "partOwner",
    },
  ],
  kinds: [
    kind("vers", {
      path: "/designs",
      list: ["/parts", "Parts"],
      tasksOf: ["parts"],
      noun: "part or design",
      view: () => import("./part.tsx"),
    }),
  ],
};
