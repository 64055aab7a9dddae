import { offers, orders } from "@touchmark/state";
import { Factory, PencilRuler, Store } from "lucide-preact";
import type { Domain } from "../../declarations/domain.ts";
import { kind } from "../../records/record-kind.ts";
import { PARTICIPANT_WORK } from "../identity/slots.ts";
import { catalogueName } from "./catalogue-name.ts";

export const designsDomain: Domain = {
  name: "designs",
  routes: {
    "/": async () => (await import("./start-page.tsx")).StartPage,
    "/designs/:version": async () => (await import("./design-page.tsx")).DesignPage,
    "/publish": async () => (await import("./publish-page.tsx")).PublishPage,
    "/my/designs": async () => (await import("./my-designs-page.tsx")).MyDesignsPage,
    "/makers": async () => (await import("./makers-page.tsx")).MakersPage,
  },
  destinations: [
    {
      href: "/",
      alsoAt: ["/designs", "/checkout"],
      get label() {
        return catalogueName();
      },
      icon: Store,
      menu: ["Main", 20],
      shownTo: ["visitor", "participant"],
      departments: ["buyer"],
      usedWith: [orders, offers],
      isPublic: true,
    },
    {
      href: "/my/designs",
      alsoAt: ["/publish"],
      label: "My designs",
      icon: PencilRuler,
      menu: ["Work", 10],
      shownTo: ["designer"],
    },
    {
      href: "/makers",
      alsoAt: ["/participants"],
      label: "Makers",
      icon: Factory,
      menu: ["Work", 140],
      shownTo: [],
      isPublic: true,
      isProminent: true,
    },
  ],
  kinds: [kind("kit", { tasksOf: ["designs"] }), kind("licn", { tasksOf: ["designs"] })],
  statementLabels: { royalty: "Royalty", kitFee: "Kit fee" },
  holdLabels: {
    contestBond: ["Bond for a contest", "Returns to you unless the contest is dismissed"],
    withheldRoyalties: ["Contested royalties", "Paid to the authors unless the contest is upheld"],
  },
  parameterLabels: {
    claimTerm: { group: "designs", label: "Time to register a claimed design" },
    contestTerm: { group: "designs", label: "Time to decide a contest" },
    appealTerm: { group: "designs", label: "Time to appeal the ruling on a contest" },
    contestBond: { group: "designs", label: "Lowest bond for a contest", unit: "minorUnits" },
  },
  sections: [PARTICIPANT_WORK.section(async () => (await import("./participant-designs.tsx")).Designs)],
};
