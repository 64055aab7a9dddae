import { lots, purchaseOrders, shipments } from "@touchmark/state";
import { ClipboardList, Package, ShoppingCart, Truck } from "lucide-preact";
import type { Domain } from "../../declarations/domain.ts";
import { kind } from "../../records/record-kind.ts";

export const purchasingDomain: Domain = {
  name: "purchasing",
  routes: {
    "/purchase-orders": async () => (await import("./lists.tsx")).PurchaseOrdersPage,
    "/credit-notes": async () => (await import("./lists.tsx")).CreditNotesPage,
    "/shipments": async () => (await import("./shipments-page.tsx")).ShipmentsPage,
    "/shipments/:shipment/receive": async () => (await import("./receive-page.tsx")).ReceivePage,
    "/despatch": async () => (await import("./outside-pages.tsx")).DespatchPage,
    "/partners": async () => (await import("./outside-pages.tsx")).PartnersPage,
    "/receive": async () => (await import("./expected-page.tsx")).ExpectedPage,
    "/00/:sscc": async () => (await import("./expected-page.tsx")).ExpectedPage,
  },
  lists: {
    credits: async () => (await import("./lists.tsx")).CreditNotesPage,
    purchases: async () => (await import("./lists.tsx")).PurchaseOrdersPage,
    shipments: async () => (await import("./shipments-page.tsx")).ShipmentsPage,
  },
  destinations: [
    {
      href: "/purchase-orders",
      alsoAt: ["/credit-notes"],
      label: "Purchase orders",
      icon: ShoppingCart,
      menu: ["Work", 70],
      shownTo: ["maker", "supplier"],
      departments: ["buyer", "production", "finance", "warehouse"],
      usedWith: [purchaseOrders],
    },
    {
      href: "/shipments",
      alsoAt: ["/receive", "/despatch", "/partners"],
      label: "Shipments",
      icon: Truck,
      menu: ["Work", 80],
      shownTo: ["maker", "supplier"],
      departments: ["buyer", "production", "warehouse", "quality"],
      usedWith: [shipments],
    },
  ],
  partyPages: [
    { entity: purchaseOrders, pages: ["/purchase-orders"] },
    { entity: shipments, pages: ["/shipments"] },
  ],
  kinds: [
    kind("crdn", { list: ["/credit-notes", "Credit notes"], view: () => import("./credit-note.tsx") }),
    kind("pord", {
      path: "/purchase-orders",
      list: ["/purchase-orders", "Purchase orders"],
      tasksOf: ["purchasing"],
      view: () => import("./purchase-order.tsx"),
    }),
    kind("ship", {
      path: "/shipments",
      list: ["/shipments", "Shipments"],
      tasksOf: ["purchasing"],
      related: [lots],
      view: () => import("./shipment.tsx"),
    }),
  ],
  taskPages: { "shipment.receive": "/receive" },
  inboxLinks: { "shipment.receive": (id) => `/shipments/${id}/receive` },
  inboxIcons: { shipment: Package, purchase: ClipboardList },
  decidedOnPage: ["shipment.receive"],
};
