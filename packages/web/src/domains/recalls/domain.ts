import { recalls } from "@touchmark/state";
import { TriangleAlert } from "lucide-preact";
import type { Domain } from "../../declarations/domain.ts";
import { kind } from "../../records/record-kind.ts";

export const recallsDomain: Domain = {
  name: "recalls",
  routes: { "/recalls": async () => (await import("./recalls-page.tsx")).RecallsPage },
  lists: { recalls: async () => (await import("./recalls-page.tsx")).RecallsPage },
  destinations: [
    {
      href: "/recalls",
      label: "Recalls",
      icon: TriangleAlert,
      menu: ["Service", 40],
      shownTo: ["designer", "maker", "supplier", "certifier"],
      departments: ["quality"],
      isPublic: true,
      isProminent: true,
      usedWith: [recalls],
    },
  ],
  kinds: [
    kind("rcll", {
      path: "/recalls",
      list: ["/recalls", "Recalls"],
      tasksOf: ["recalls"],
      view: () => import("./recall.tsx"),
    }),
  ],
  inboxIcons: { recall: TriangleAlert },
  statementLabels: { recallRefund: "Refund for a recalled unit" },
  holdLabels: {
    recallRefund: ["Refund for a recalled unit", "It returns unless the owner accepts it in time"],
  },
};
