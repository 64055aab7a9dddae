import { idToText } from "@touchmark/core";
import { lots, orders, units } from "@touchmark/state";
import { Package, ScanLine, Tag } from "lucide-preact";
import type { Domain } from "../../declarations/domain.ts";
import { parentPage } from "../../records/parent-page.ts";
import { kind } from "../../records/record-kind.ts";

export const unitsDomain: Domain = {
  name: "units",
  routes: {
    // On the main chain, the node answers these two with the separate passport page.
    "/p": async () => (await import("./member-passport.tsx")).MemberPassport,
    "/p/:unit": async () => (await import("./member-passport.tsx")).MemberPassport,
    "/units/passport/:unit": async () => (await import("./member-passport.tsx")).MemberPassport,
    "/units/check/:seal": async () => (await import("./check-chip-page.tsx")).CheckChipPage,
    "/labels": async () => (await import("./codes-page.tsx")).CodesPage,
    "/units": async () => (await import("./units-page.tsx")).ProductsPage,
    "/units/manage": async () => (await import("./units-page.tsx")).UnitCardsPage,
    "/serials": async () => (await import("./serials-page.tsx")).SerialPage,
  },
  lists: { units: async () => (await import("./units-page.tsx")).UnitTablePage },
  destinations: [
    {
      href: "/p/",
      label: "Check a product",
      icon: ScanLine,
      menu: ["Main", 40],
      shownTo: ["visitor"],
      isPublic: true,
      isProminent: true,
    },
    {
      href: "/units",
      label: "Products",
      icon: Package,
      menu: ["Main", 60],
      shownTo: ["participant"],
      departments: ["buyer", "quality"],
      usedWith: [lots, orders],
    },
    { href: "/labels", label: "Codes and markets", icon: Tag, menu: ["Work", 100], shownTo: [] },
  ],
  kinds: [
    kind("seal", { tasksOf: ["units"], hasPassport: true }),
    kind("unit", { list: ["/units", "Products"], tasksOf: ["production"], view: () => import("./unit.tsx") }),
  ],
  taskPages: {
    "unit.code.check": "/labels",
    "unit.code.create": "/labels",
    "unit.seal.create": "/workshop/seals",
  },
  inboxLinks: {
    "unit.accept": () => "/units/manage",
    "unit.replace": parentPage("unit", units, (it) => it.order && idToText("ordr", it.order)),
  },
  inboxIcons: { unit: Package },
  holdLabels: {
    reportBond: ["Bond for a seal report", "Returns to you unless an arbiter finds the seal genuine"],
  },
  parameterLabels: {
    proofAge: { group: "production", label: "Oldest block for a chip challenge" },
    caseTerm: { group: "production", label: "Time to decide a seal report" },
    reportBond: { group: "production", label: "Bond for a seal report", unit: "minorUnits" },
  },
};
