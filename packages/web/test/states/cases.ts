import type { StateCase } from "../../../../test/support/domains/domain.ts";
import { END_TO_END_DOMAINS } from "../../../../test/support/domains/domains.ts";

/** The quantities that identify the lots of the test. */
export const LOT_SIZES = { despatched: 557, inStock: 558, held: 559 };

const CORE_CASES: Readonly<Record<string, StateCase>> = {
  participants: {
    viewer: "registrar",
    command: "participant",
    listFlags: "--limit 200",
    list: "/lists/participants?role=everyone&q=mia",
    includes: (it) => it.get("name") === "mia",
    states: { VERIFIED: "Verified" },
  },
  // Its list has only the pending requests.
  approvals: {
    viewer: "cy",
    command: "participant approval",
    listFlags: false,
    states: { PENDING: "Pending" },
  },
  credentials: {
    viewer: "mia",
    command: "participant credential",
    listFlags: false,
    list: false,
    states: { VALID: "Valid", REVOKED: "Revoked" },
  },
  machines: {
    viewer: "mia",
    command: "production machine",
    listFlags: "--of mia",
    states: { ACTIVE: "Active", SUSPENDED: "Suspended" },
  },
  standards: {
    viewer: "mia",
    command: "certification standard",
    list: "/lists/standards?role=everyone",
    states: { CURRENT: "Current" },
  },
  accreditations: {
    viewer: "certifier",
    command: "certification accreditation",
    listFlags: "--of certifier",
    states: { ACTIVE: "Active" },
  },
  programmes: {
    viewer: "certifier",
    command: "certification programme",
    home: "certifier",
    states: { ACTIVE: "Active" },
  },
  audits: { viewer: "certifier", command: "certification audit", states: { PASS: "Passed" } },
  certificates: { viewer: "certifier", command: "certification certificate", states: { VALID: "Valid" } },
  lots: {
    viewer: "mia",
    command: "production lot",
    home: "supplier",
    listFlags: "--limit 200",
    // A lot's page shows its whole batch, so each of these lots is a batch of its own.
    includes: (it) => Object.values(LOT_SIZES).includes(Number(it.get("left"))),
    states: { OPEN: "In stock", IN_TRANSIT: "In transit", QUARANTINED: "In quarantine" },
  },
  versions: {
    viewer: "sue",
    command: "part",
    list: "/parts",
    isFollowedOnly: true,
    states: { LIVE: "Live" },
  },
  kits: { viewer: "mia", command: "design kit", list: "/lists/kits?role=everyone", states: { LIVE: "Live" } },
  licences: { viewer: "mia", command: "design licence", states: { ACTIVE: "Active" } },
  files: {
    viewer: "cy",
    command: "file",
    list: false,
    states: { LIVE: "Public" },
    includes: (it) => !it.has("plainDigest"),
  },
  requests: { viewer: "cy", states: { OPEN: "Open", EXPIRED: "Expired" } },
  orders: {
    viewer: "mia",
    command: "order",
    home: "maker",
    states: {
      PLACED: "Placed",
      ACCEPTED: "Accepted",
      "ACCEPTED (late)": "Late",
      "SETTLED (completed)": "Completed",
      CANCELLED: "Cancelled",
    },
  },
  offers: { viewer: "mia", command: "trade offer", list: false, states: { OPEN: "Open", CLOSED: "Closed" } },
  rfqs: { viewer: "cy", command: "trade rfq", states: { AWARDED: "Awarded" } },
  bids: { viewer: "mia", command: "trade bid", states: { AWARDED: "Won" } },
  invoices: { viewer: "mia", command: "finance invoice", states: { OPEN: "Open" } },
  receivables: { viewer: "sue", command: "finance receivable", hasNoLinks: true, states: { OPEN: "Open" } },
  jobs: { viewer: "mia", command: "production job", states: { COMPLETED: "Completed" } },
  units: {
    viewer: "carol",
    command: "unit",
    listFlags: "--of carol",
    includes: (it) => it.get("serial") === "LATCH-1",
    states: { LIVE: "Live", "LIVE (reported lost)": "Reported lost" },
  },
  // The web app lists a unit's seals only on its own page.
  seals: {
    viewer: "cy",
    command: "unit seal",
    listFlags: "--of cy",
    list: false,
    states: { ACTIVE: "Active" },
  },
  "warranty-claims": {
    viewer: "carol",
    command: "service warranty",
    hasNoLinks: true,
    states: { OPEN: "Waiting for an answer" },
  },
  recalls: { viewer: "ben", command: "service recall", states: { WITHDRAWN: "Cancelled" } },
  proposals: {
    viewer: "operator-0",
    command: "governance proposal",
    // A proposal that has passed is carried out after a short delay, which can end between two views.
    includes: (it) => it.get("status") === "EXECUTED",
    states: { EXECUTED: "Carried out" },
  },
  purchases: {
    viewer: "sue",
    command: "purchase",
    home: "warehouse",
    states: {
      PLACED: "Not confirmed",
      "PLACED (not confirmed, overdue)": "Not confirmed, overdue",
      CONFIRMED: "Confirmed",
      "CONFIRMED (overdue)": "Overdue",
      COMPLETED: "Completed",
      CANCELLED: "Cancelled",
    },
  },
  shipments: {
    viewer: "sue",
    command: "shipment",
    list: "/shipments",
    home: "warehouse",
    states: { IN_TRANSIT: "In transit", "IN_TRANSIT (overdue)": "Overdue", RECEIVED: "Received" },
  },
};

/** By the path of each kind of record. */
export const CASES: Readonly<Record<string, StateCase>> = Object.fromEntries(
  [CORE_CASES, ...END_TO_END_DOMAINS.map((it) => it.stateCases ?? {})].flatMap((it) => Object.entries(it)),
);
