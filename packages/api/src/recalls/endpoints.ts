/** Reports on recalls and diversion, and the warnings that accompany a design, lot or unit. */

import {
  boolean,
  digestSchema,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import {
  ASSEMBLY_DEPTH_MAX,
  choice,
  className,
  countSchema,
  lots,
  recallReason,
  refundRequests,
  remedyKind,
  serialText,
  unitName,
  units,
} from "@touchmark/state";
import { get, jsonResponse, visibilityOf } from "../declaration/endpoint.ts";
import {
  afterText,
  afterUnit,
  INDEX_PROBLEMS,
  idText,
  pageResponse,
  SEARCH_PAGE_MAX,
  searchLimit,
} from "../declaration/pages.ts";
import { idParameter, requiredText } from "../declaration/parameters.ts";
import { tracedLot, tracedQuantity } from "../production/endpoints.ts";

export const WARNING_RECORDS_MAX = 50;
export const RECORD_WARNINGS_MAX = 16;

const unitId = idSchema("unit");
const cursor = optional(text(1, 90));

const warning = tuple({
  record: idText(),
  /** `unitsRecalled` is a recall of some units of a design. `recallsPending` means that recalls may still arrive. */
  kind: choice([
    "recalled",
    "blocked",
    "unitsRecalled",
    "certificateRevoked",
    "recallsPending",
    "inspectionFailed",
    "transportBreach",
    "readingsPending",
    "sealCompromised",
    "suspectMaterial",
    "failureResolved",
  ]),
  /** The id of the recall or the certificate, or else of the record itself. */
  source: idText(),
  /** The reason of the recall, or the code of the certificate's standard. */
  detail: recallReason,
});
export type Warning = ValueOf<typeof warning>;

/** The kind of warning for each cause of a mark. */
export const WARNING_KINDS = {
  recall: "recalled",
  block: "blocked",
  failure: "inspectionFailed",
  breach: "transportBreach",
  readings: "readingsPending",
  seal: "sealCompromised",
  correction: "suspectMaterial",
} as const;

const WARNED_ID = "(?:vers|lot|unit)1[a-z0-9]{38}";

export const listWarnings = get("/v1/warnings", {
  visibility: "filtered",
  description:
    "Lists the open recalls, blocks, failed inspections, transport breaches, and failed or revoked certificates of design versions, lots and units, up to 16 for each. A unit also has those of its version. A full id grants access, as on a label.",
  query: {
    records: requiredText(
      `Up to ${WARNING_RECORDS_MAX} ids, separated by commas.`,
      new RegExp(`^${WARNED_ID}(?:,${WARNED_ID}){0,${WARNING_RECORDS_MAX - 1}}$`),
    ),
  },
  response: jsonResponse(
    "The warnings.",
    tuple({ items: list(warning, 0, WARNING_RECORDS_MAX * RECORD_WARNINGS_MAX) }),
  ),
});

export const recalledLots = tuple({ items: list(tracedLot, 0, SEARCH_PAGE_MAX), next: cursor });

export const listRecalledLots = get("/v1/recalls/{id}/lots", {
  visibility: visibilityOf(lots),
  description:
    "Lists the lots that a recall has reached. In members mode, it lists those that the caller owns or has sold, with their direct suppliers and customers. After a withdrawal, it lists the caller's lots that are still in quarantine and have no other warning.",
  parameters: { id: idParameter("rcll") },
  query: { after: afterUnit, limit: searchLimit },
  response: pageResponse(recalledLots),
  problems: ["RECORD_NOT_FOUND", ...INDEX_PROBLEMS],
});

const recalledSale = tuple({
  /** Either a member, or the reference of a partner outside the network. */
  customer: optional(idSchema("acct")),
  outsideCustomer: optional(digestSchema),
  /** If set, `sent` is only what the subcontractor still has, because the rest may since have gone to a customer. */
  isAtSubcontractor: boolean,
  material: className,
  version: optional(idSchema("vers")),
  unit: unitName,
  /** Net of corrections, but not of returns. */
  sent: tracedQuantity,
  returned: tracedQuantity,
});
export type RecalledSale = ValueOf<typeof recalledSale>;

export const listRecalledSales = get("/v1/recalls/{id}/sales", {
  visibility: visibilityOf(lots),
  description:
    "Lists the recalled lots that a company has delivered to its direct customers, with the quantities that have come back, and those that are still at an outside subcontractor. A page can be empty and still have a `next`.",
  parameters: { id: idParameter("rcll") },
  query: { seller: idParameter("acct"), after: afterUnit, limit: searchLimit },
  response: pageResponse(tuple({ items: list(recalledSale, 0, SEARCH_PAGE_MAX), next: cursor })),
  problems: ["RECORD_NOT_FOUND", ...INDEX_PROBLEMS],
});

const namedUnit = tuple({ id: unitId, serial: serialText });
const recalledUnit = tuple({
  id: unitId,
  serial: serialText,
  status: text(1, 16),
  /** Whether the recall applies to an installed part, and not to the unit itself. */
  isInPart: boolean,
  /** From the unit's own assembly upwards, as far as the caller may read them. */
  assemblies: list(namedUnit, 0, ASSEMBLY_DEPTH_MAX),
  /** Both are absent unless the caller may read the unit's record. */
  owner: optional(idSchema("acct")),
  custodian: optional(idSchema("acct")),
  /** The company to which the caller sold the unit. */
  customer: optional(idSchema("acct")),
  remedy: optional(remedyKind),
});
export type RecalledUnit = ValueOf<typeof recalledUnit>;
export const recalledUnits = tuple({ items: list(recalledUnit, 0, SEARCH_PAGE_MAX), next: cursor });

export const listRecalledUnits = get("/v1/recalls/{id}/units", {
  visibility: visibilityOf(units),
  description:
    "Lists the units that a recall has reached, with their assemblies, holders and remedies. In members mode, it lists those that the caller made or holds. The issuer sees no more than that.",
  parameters: { id: idParameter("rcll") },
  query: { after: afterUnit, limit: searchLimit },
  response: pageResponse(recalledUnits),
  problems: ["RECORD_NOT_FOUND", ...INDEX_PROBLEMS],
});

export const listRefundRequests = get("/v1/recalls/{id}/requests", {
  visibility: visibilityOf(refundRequests),
  description:
    "Lists the units whose owners have an open request for a refund. In members mode, only the recall's issuer sees them.",
  parameters: { id: idParameter("rcll") },
  query: { after: afterUnit, limit: searchLimit },
  response: pageResponse(tuple({ items: list(unitId, 0, SEARCH_PAGE_MAX), next: cursor })),
  problems: ["RECORD_NOT_FOUND", ...INDEX_PROBLEMS],
});

export const recallProgress = tuple({
  /** The units that the recall has reached, without the assemblies that contain them. */
  units: countSchema,
  repaired: countSchema,
  replaced: countSchema,
  refunded: countSchema,
  /** Scrapped or retired without a remedy. */
  outOfService: countSchema,
  /** RC-16: the percentage of all holders' units that are remedied or out of service. */
  overall: optional(integer(0, 100)),
  next: cursor,
});
export type RecallProgress = ValueOf<typeof recallProgress>;

/** The share of units that are remedied or out of service, in whole percent, rounded down. */
export function completionOf({
  units: all,
  repaired,
  replaced,
  refunded,
  outOfService,
}: RecallProgress): number {
  return all === 0 ? 0 : Math.floor((100 * (repaired + replaced + refunded + outOfService)) / all);
}

export const getRecallProgress = get("/v1/recalls/{id}/progress", {
  visibility: visibilityOf(units),
  description:
    "Counts the units that a recall has reached, by remedy. In members mode, it counts those that the caller made or holds. A page counts up to 10,000 units, so add up the counts of all pages. For the issuer, the first page has `overall`: the percentage of completed units among all holders, rounded down to tens.",
  parameters: { id: idParameter("rcll") },
  query: { after: afterUnit },
  response: jsonResponse("The counts.", recallProgress),
  problems: ["RECORD_NOT_FOUND", ...INDEX_PROBLEMS],
});

export const LOCATION_SOURCES = ["sale", "scan", "code"] as const;

const diversion = tuple({
  unit: unitId,
  serial: serialText,
  market: text(1, 32),
  source: choice(LOCATION_SOURCES),
  country: text(2, 2),
  time: Nanos.schema,
});
export type Diversion = ValueOf<typeof diversion>;
export const diversionReport = tuple({ items: list(diversion, 0, SEARCH_PAGE_MAX), next: cursor });

const LOCATION_CURSOR = /^\d{1,15}-\d{1,9}$/;

export const listDiversions = get("/v1/diversions", {
  visibility: visibilityOf(units),
  description:
    "Lists sales and scans outside the intended market of the units that a participant made or designed, newest first. It is advice only, because locations can be faked. In members mode, a participant can read only its own report. More pages may follow a short one.",
  query: { participant: idParameter("acct"), after: afterText(LOCATION_CURSOR), limit: searchLimit },
  response: pageResponse(diversionReport),
  problems: INDEX_PROBLEMS,
});
