/** The figures on a company's home page. They come from the index, and have no proofs. */
import {
  boolean,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  text,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import {
  characteristic,
  choice,
  countSchema,
  measureSchema,
  orders,
  perCharacteristic,
} from "@touchmark/state";
import { get, jsonResponse, visibilityOf } from "../declaration/endpoint.ts";
import { INDEX_PROBLEMS, idText, searchLine } from "../declaration/pages.ts";
import { choiceParameter, idParameter, optionalId } from "../declaration/parameters.ts";

export const DASHBOARD_DAYS = 30;
export const DASHBOARD_ROWS_MAX = 6;
export const METRIC_UNITS_MAX = 16;
export const INSPECTED_VERSIONS_MAX = 50;
export const INSPECTIONS_MAX = 100;
/** A certificate, a programme or an accreditation needs attention for this many days before it ends. */
export const EXPIRY_NOTICE_DAYS = 90;

const DASHBOARD_NAMES = [
  "maker",
  "quality",
  "supplier",
  "warehouse",
  "certifier",
  "registrar",
  "designer",
] as const;
export type DashboardName = (typeof DASHBOARD_NAMES)[number];

/** `rejected` is the output that failed an inspection. `unpriced` counts the sold items that `sales` lacks. */
const METRICS = [
  "made",
  "scrapped",
  "rejected",
  "sales",
  "unpriced",
  "royalties",
  "passed",
  "failed",
  "delivered",
  "received",
  "certified",
  "verified",
] as const;
export type Metric = (typeof METRICS)[number];

const LISTS = [
  "ordersDue",
  "failures",
  "quarantine",
  "stock",
  "deliveries",
  "arriving",
  "audits",
  "programmes",
  "certificates",
  "accreditations",
] as const;
export type DashboardListName = (typeof LISTS)[number];

/** A unit of measure or a currency. It is empty for a count of events. */
const unit = text(0, 16);

/** Negative on a day whose credit notes exceed its sales. */
const dailyTotal = integer(-Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);
const dailyTotals = tuple({ unit, days: list(dailyTotal, DASHBOARD_DAYS, DASHBOARD_DAYS) });
export type DailyTotals = ValueOf<typeof dailyTotals>;

const dashboardRow = tuple({
  record: idText(),
  name: searchLine,
  version: optional(idSchema("vers")),
  /** The customer, the supplier or the producer. */
  party: optional(idSchema("acct")),
  /** Free text, such as a defect or the code of a standard. */
  note: optional(searchLine),
  quantity: optional(tuple({ value: countSchema, unit })),
  status: optional(text(1, 16)),
  time: optional(Nanos.schema),
  /** Overdue, about to expire, or with goods that are unaccounted for. */
  isUrgent: boolean,
  /** The goods of a batch that a receipt reported missing. They are not part of `quantity`. */
  unaccounted: trailing(tuple({ value: countSchema, unit })),
});
export type DashboardRow = ValueOf<typeof dashboardRow>;

const dashboardList = tuple({
  name: choice(LISTS),
  items: list(dashboardRow, 0, DASHBOARD_ROWS_MAX),
  total: countSchema,
  urgent: countSchema,
  /** False if the counts are only lower bounds. */
  isComplete: boolean,
});
export type DashboardList = ValueOf<typeof dashboardList>;

const dashboard = tuple({
  /** The start of the first day, in UTC. */
  since: Nanos.schema,
  /** The totals of a metric start with the unit that has the most events. */
  metrics: list(
    tuple({ name: choice(METRICS), totals: list(dailyTotals, 0, METRIC_UNITS_MAX) }),
    0,
    METRICS.length,
  ),
  lists: list(dashboardList, 0, LISTS.length),
  /** False if the totals lack events, because of a limit or of missing blocks. */
  isComplete: boolean,
});
export type Dashboard = ValueOf<typeof dashboard>;

export const getDashboard = get("/v1/dashboard", {
  visibility: visibilityOf(orders),
  description: `Returns a company's daily totals for ${DASHBOARD_DAYS} days, and short lists of records that need attention. In members mode, only the company, its staff and its auditors can ask. The response leaves out each metric and list that their role may not read.`,
  query: { company: idParameter("acct"), name: choiceParameter("The dashboard.", DASHBOARD_NAMES, "maker") },
  response: jsonResponse("The figures.", dashboard),
  problems: INDEX_PROBLEMS,
});

const inspectionResult = tuple({
  /** A unit, or the first lot of a batch. */
  record: idText(),
  name: searchLine,
  time: Nanos.schema,
  /** For a unit, in the order of the characteristics. */
  values: perCharacteristic(measureSchema),
  /** For a batch. */
  sample: optional(tuple({ size: countSchema, defective: countSchema, acceptanceNumber: countSchema })),
});
export type InspectionResult = ValueOf<typeof inspectionResult>;

const inspectionResults = tuple({
  /** The latest inspection comes first. */
  versions: list(tuple({ id: idSchema("vers"), name: searchLine }), 0, INSPECTED_VERSIONS_MAX),
  characteristics: perCharacteristic(characteristic),
  items: list(inspectionResult, 0, INSPECTIONS_MAX),
});
export type InspectionResults = ValueOf<typeof inspectionResults>;

export const getInspectionResults = get("/v1/dashboard/inspections", {
  visibility: visibilityOf(orders),
  description: `Returns the latest ${INSPECTIONS_MAX} measurements and samples of one product of a maker, oldest first. In members mode, only the maker can ask, and its staff and auditors that read jobs and lots.`,
  query: {
    company: idParameter("acct"),
    version: optionalId("vers", "The product. The default is the one that was inspected last."),
  },
  response: jsonResponse("The results.", inspectionResults),
  problems: INDEX_PROBLEMS,
});
