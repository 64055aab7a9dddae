/** What each role sees on its home page. */
import { type DashboardName, EXPIRY_NOTICE_DAYS } from "@touchmark/api";
import type { Role, StaffRole } from "@touchmark/state";
import { valueOfLoad } from "../network/use-load.ts";
import { Stat } from "../ui/card.tsx";
import { useInbox } from "../views/use-inbox.ts";
import { ControlCharts } from "./control-charts.tsx";
import {
  countStat,
  dailyChart,
  listCard,
  measureChart,
  measureStat,
  type Panel,
  salesChart,
  totalStat,
  yieldChart,
  yieldStat,
} from "./panels.tsx";

export interface DashboardView {
  readonly name: DashboardName;
  readonly label: string;
  /** It is for a company with one of these roles. */
  readonly roles: readonly Role[];
  /** Staff with one of these roles start here, whatever the company's roles. */
  readonly staff?: readonly StaffRole[];
  readonly action?: readonly [label: string, href: string];
  readonly stats: readonly Panel[];
  readonly cards: readonly Panel[];
  /** A card of the page's full width. */
  readonly wide?: Panel;
}

const TRACE = ["Trace", (id: string) => `/trace/${id}`] as const;
const DUE = { when: "due", hasState: true };
const EXPIRES = { when: "expires", urgency: "Expires soon" };
const SOON = `expiring within ${EXPIRY_NOTICE_DAYS} days`;

const ordersDue = listCard("Orders due", "ordersDue", {
  ...DUE,
  empty: "No accepted order is waiting.",
  links: { Orders: "/orders", "Purchase orders": "/purchase-orders" },
});
const ordersDueStat = countStat("Orders due", "ordersDue", "late or overdue");

const yourLots = listCard("Your lots", "stock", {
  empty: "You have no lots in stock.",
  links: { "All lots": "/lists/lots" },
  action: TRACE,
});
/** A maker starts on another tab than "Lots", and must still see that goods are missing. */
const yourLotsIfMissing: Panel = (figures) =>
  figures.lists.some((it) => it.name === "stock" && it.urgent > 0) ? yourLots(figures) : null;

function ApplicationCount() {
  const load = useInbox(({ items, isComplete }) => {
    const waiting = items.filter((it) => ["application.decide", "participant.verify"].includes(it.action));
    return `${waiting.length}${isComplete ? "" : "+"}`;
  });
  return <Stat label="Applications waiting" value={valueOfLoad(load) ?? "–"} />;
}

export const DASHBOARDS: readonly DashboardView[] = [
  {
    name: "maker",
    label: "Production and sales",
    roles: ["maker"],
    staff: ["production", "finance"],
    stats: [ordersDueStat, measureStat("made"), yieldStat, measureStat("sales")],
    cards: [ordersDue, yourLotsIfMissing, measureChart("made"), yieldChart, salesChart],
  },
  {
    name: "supplier",
    label: "Lots",
    roles: ["supplier", "maker"],
    action: ["Find a lot", "/lists/lots"],
    stats: [countStat("Batches in stock", "stock"), measureStat("delivered"), measureStat("sales")],
    cards: [
      yourLots,
      listCard("Where your lots went", "deliveries", {
        empty: "No customer has accepted a lot yet.",
        links: { Shipments: "/shipments" },
        action: TRACE,
      }),
      measureChart("delivered"),
      salesChart,
    ],
  },
  {
    name: "quality",
    label: "Quality",
    roles: ["maker", "supplier"],
    staff: ["quality"],
    action: ["Find a lot to trace or recall", "/lists/lots"],
    stats: [
      totalStat("Failed inspections", "failed"),
      totalStat("Passed inspections", "passed"),
      countStat("Batches in quarantine or blocked", "quarantine"),
    ],
    cards: [
      listCard("Latest failures", "failures", {
        empty: "No inspection has failed.",
        links: {},
        action: TRACE,
      }),
      listCard("Quarantine", "quarantine", {
        empty: "No lot is in quarantine.",
        links: { "See all": "/lists/lots?status=QUARANTINED,BLOCKED" },
        action: TRACE,
      }),
    ],
    wide: (figures) => <ControlCharts figures={figures} />,
  },
  {
    name: "warehouse",
    label: "Warehouse",
    roles: ["maker", "supplier"],
    staff: ["warehouse", "buyer"],
    action: ["Receive goods", "/receive"],
    stats: [countStat("To receive", "arriving", "overdue"), ordersDueStat],
    cards: [
      listCard("To receive", "arriving", {
        ...DUE,
        empty: "Nothing is on its way to you.",
        links: { Shipments: "/shipments" },
        action: [
          "Receive",
          (id) => (id.startsWith("ship1") ? `/shipments/${id}/receive` : `/receive?order=${id}`),
        ],
      }),
      ordersDue,
    ],
    wide: dailyChart("Shipments received", "received"),
  },
  {
    name: "certifier",
    label: "Certification",
    roles: ["certifier", "auditor"],
    action: ["Certify a batch", "/certify"],
    stats: [
      countStat("Certificates with an end date", "certificates", SOON),
      countStat("Programmes", "programmes", SOON),
      countStat("Audits", "audits"),
      totalStat("Certificates issued", "certified"),
    ],
    cards: [
      listCard("Next certificates to expire", "certificates", {
        ...EXPIRES,
        hasState: true,
        empty: "None of your certificates is due to expire.",
        links: { "All certificates": "/lists/certificates" },
      }),
      listCard("Programmes", "programmes", {
        ...EXPIRES,
        empty: "You certify no programme.",
        links: { "All programmes": "/lists/programmes" },
      }),
      listCard("Audits", "audits", {
        empty: "There is no audit yet.",
        links: { "All audits": "/lists/audits" },
      }),
      listCard("Your accreditations", "accreditations", {
        ...EXPIRES,
        empty: "Ask a standards body to accredit you.",
        links: {},
      }),
    ],
    wide: dailyChart("Certificates issued", "certified"),
  },
  {
    name: "registrar",
    label: "Applications",
    roles: ["registrar"],
    action: ["Review applications", "/registrar"],
    stats: [() => <ApplicationCount />, totalStat("Participants verified", "verified")],
    cards: [dailyChart("Participants verified", "verified")],
  },
  {
    name: "designer",
    label: "Designs",
    roles: ["designer"],
    action: ["Publish a design", "/publish"],
    stats: [measureStat("royalties")],
    cards: [measureChart("royalties")],
  },
];
