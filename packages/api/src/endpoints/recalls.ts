/** Reports on recalls and diversion. */

import { idSchema, list, Nanos, optional, text, tuple, type ValueOf } from "@touchmark/core";
import {
  ASSEMBLY_DEPTH_MAX,
  choice,
  countSchema,
  recallLink,
  remedyKind,
  serialText,
  units,
} from "@touchmark/state";
import { get, jsonResponse, visibilityOf } from "../declaration/endpoint.ts";
import {
  afterText,
  afterUnit,
  INDEX_PROBLEMS,
  pageResponse,
  SEARCH_PAGE_MAX,
  searchLimit,
} from "../declaration/pages.ts";
import { idParameter } from "../declaration/parameters.ts";

export const RECALL_STEPS_MAX = 1_024;

const unitId = idSchema("unit");
const cursor = optional(text(1, 90));

export const recallSteps = tuple({
  /** In an order in which the ledger accepts them. Submit them before asking for the next page. */
  links: list(recallLink, 0, RECALL_STEPS_MAX),
  /** The installed parts whose assemblies count them wrongly. Listed only once there are no links. */
  parts: list(unitId, 0, RECALL_STEPS_MAX),
  next: cursor,
});
export type RecallSteps = ValueOf<typeof recallSteps>;

export const getRecallSteps = get("/v1/recalls/{id}/steps", {
  visibility: "members",
  description:
    "Lists up to 1,024 links that `recall.extend` would add, in order. If any page had links, submit them and start again after the last page. Once there are none, it lists the parts that need `recall.updateAssemblies`. More pages may follow a short one.",
  parameters: { id: idParameter("rcll") },
  query: { after: afterUnit },
  response: jsonResponse("The next steps.", recallSteps),
  problems: ["RECORD_NOT_FOUND", ...INDEX_PROBLEMS],
});

const namedUnit = tuple({ id: unitId, serial: serialText });
const recalledUnit = tuple({
  id: unitId,
  serial: serialText,
  status: text(1, 16),
  /** From the unit's own assembly up to the top-level one. */
  assemblies: list(namedUnit, 0, ASSEMBLY_DEPTH_MAX),
  /** Both are absent unless the caller may read the unit's record. */
  owner: optional(idSchema("acct")),
  custodian: optional(idSchema("acct")),
  remedy: optional(remedyKind),
});
export type RecalledUnit = ValueOf<typeof recalledUnit>;
export const recalledUnits = tuple({ items: list(recalledUnit, 0, SEARCH_PAGE_MAX), next: cursor });

export const listRecalledUnits = get("/v1/recalls/{id}/units", {
  visibility: visibilityOf(units),
  description:
    "Lists the units that a recall has reached, with their assemblies, holders and remedies. In members mode, the issuer sees every unit, others see those that they may read, and holders are shown only to a unit's readers.",
  parameters: { id: idParameter("rcll") },
  query: { after: afterUnit, limit: searchLimit },
  response: pageResponse(recalledUnits),
  problems: ["RECORD_NOT_FOUND", ...INDEX_PROBLEMS],
});

export const recallProgress = tuple({
  /** The units that the recall has reached. */
  units: countSchema,
  repaired: countSchema,
  replaced: countSchema,
  refunded: countSchema,
  /** Scrapped or retired without a remedy. */
  outOfService: countSchema,
  /** A lower bound, capped at RECALL_STEPS_MAX. It is 0 on every page only if no link is missing. */
  pendingLinks: countSchema,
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
  visibility: "members",
  description:
    "Counts the units that a recall has reached, by remedy, and the links that are still missing. A page counts up to 10,000 units, so add up the counts of all pages.",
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
