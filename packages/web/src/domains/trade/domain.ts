import { bids, offers, orders, rfqs } from "@touchmark/state";
import { Boxes, ClipboardList, MessageSquareQuote } from "lucide-preact";
import type { Domain } from "../../declarations/domain.ts";
import { kind } from "../../records/record-kind.ts";

export const tradeDomain: Domain = {
  name: "trade",
  routes: {
    "/assemblies": async () => (await import("./assemblies-page.tsx")).AssembliesPage,
    "/designs/:version/order": async () => (await import("./place-order-page.tsx")).PlaceOrderPage,
    "/orders": async () => (await import("./orders-page.tsx")).OrdersPage,
    "/rfqs": async () => (await import("./rfqs-page.tsx")).RfqsPage,
    "/rfqs/new": async () => (await import("./new-rfq-page.tsx")).NewRfqPage,
  },
  lists: {
    orders: async () => (await import("./orders-page.tsx")).OrdersPage,
    rfqs: async () => (await import("./rfqs-page.tsx")).RfqsPage,
  },
  destinations: [
    {
      href: "/orders",
      label: "Orders",
      icon: ClipboardList,
      menu: ["Main", 50],
      shownTo: ["participant"],
      departments: ["buyer", "production", "finance", "warehouse"],
      usedWith: [orders, offers],
    },
    {
      href: "/rfqs",
      label: "Requests for quotes",
      icon: MessageSquareQuote,
      menu: ["Work", 60],
      shownTo: ["maker"],
      departments: ["buyer", "production"],
      usedWith: [rfqs, bids, offers],
      isPublic: true,
    },
    { href: "/assemblies", label: "Assemblies", icon: Boxes, menu: ["Work", 90], shownTo: [] },
  ],
  partyPages: [{ entity: rfqs, pages: ["/rfqs"] }],
  kinds: [
    kind("offr", { list: ["/workshop/offers", "Offers"], tasksOf: ["trade"] }),
    kind("ordr", { path: "/orders", list: ["/orders", "Orders"], view: () => import("./order.tsx") }),
    kind("rfq", {
      path: "/rfqs",
      list: ["/rfqs", "Requests for quotes"],
      noun: "request for quotes",
      view: () => import("./rfq.tsx"),
    }),
  ],
  inboxIcons: { order: ClipboardList, rfq: MessageSquareQuote },
  // The arbiter must see the evidence first.
  decidedOnPage: ["order.rule"],
  statementLabels: {
    order: "Order",
    inspection: "Inspection fee",
    arbiter: "Arbiter's fee",
    bond: "Forfeited bond",
    compensation: "Compensation for a cancelled request",
    shipping: "Shipping",
    tax: "Tax",
    bidBonus: "Bonus for an early bid",
  },
  holdLabels: {
    escrow: ["Order payment", "Paid out or refunded when the order ends"],
    arbiterReserve: ["Refundable deposit", "Returns to you unless an arbiter rules"],
    makerBond: ["Maker's bond", "Returns to you if you deliver as agreed"],
    rfqBudget: ["Budget for quotes", "Pays for the winning bid, and the rest returns"],
    rfqDeposit: ["Deposit for quotes", "Returns to you unless you cancel after bids"],
    bidBonus: ["Bonus for an early bid", "Paid to the winner at settlement, and the rest returns"],
    bidDeposit: ["Bid deposit", "Becomes your bond if you win"],
    offerBonds: ["Bonds for an offer", "Each order takes one, and the rest returns when the offer ends"],
    amendment: ["Proposed change to an order", "Goes into escrow if the maker approves"],
  },
  parameterLabels: {
    deadlineMax: { group: "orders", label: "Furthest deadline of an order or request" },
    windowMin: { group: "orders", label: "Shortest review window" },
    windowMax: { group: "orders", label: "Longest review window" },
    noticeTerm: { group: "orders", label: "Time to dispute an order that is overdue or not received" },
    arbiterFeeMin: { group: "orders", label: "Lowest fee of an arbiter", unit: "minorUnits" },
    rulingTerm: { group: "orders", label: "Time for an arbiter to rule" },
    settlementDelay: { group: "orders", label: "Delay before a ruling takes effect" },
    lateBpsMax: { group: "orders", label: "Highest late penalty", unit: "basisPoints" },
    revealMin: { group: "orders", label: "Shortest time to reveal sealed bids" },
    fileCheckTerm: { group: "orders", label: "Time for a maker to check a file and cancel the order" },
    reputationMinValue: {
      group: "orders",
      label: "Lowest order value that counts for reputation",
      unit: "minorUnits",
    },
  },
};
