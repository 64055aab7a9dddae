/** Recall and diversion reports from a node's index. They have no proofs. */
import {
  type Id,
  idSchema,
  idToText,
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
  countSchema,
  recallLink,
  remedyKind,
  serialText,
} from "@touchmark/state";
import type { Api, CallOptions, PageOptions } from "./http.ts";
import { SEARCH_PAGE_MAX } from "./search.ts";

export const RECALL_STEPS_MAX = 1_024;

const unitId = idSchema("unit");
const cursor = optional(text(1, 90));

export const recallSteps = tuple({
  /** In an order in which the ledger accepts them. Ask again after submitting them. */
  links: list(recallLink, 0, RECALL_STEPS_MAX),
  /** The installed parts whose assemblies count them wrongly. Listed only once there are no links. */
  parts: list(unitId, 0, RECALL_STEPS_MAX),
  next: cursor,
});
export type RecallSteps = ValueOf<typeof recallSteps>;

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

export const recallProgress = tuple({
  /** The units that the recall has reached. */
  units: countSchema,
  repaired: countSchema,
  replaced: countSchema,
  refunded: countSchema,
  /** Scrapped or retired without a remedy. */
  outOfService: countSchema,
  /** Capped at RECALL_STEPS_MAX. */
  pendingLinks: countSchema,
});
export type RecallProgress = ValueOf<typeof recallProgress>;

/** The share of units that are remedied or out of service, in whole percent, rounded down. */
export function completionOf({ units, repaired, replaced, refunded, outOfService }: RecallProgress): number {
  return units === 0 ? 0 : Math.floor((100 * (repaired + replaced + refunded + outOfService)) / units);
}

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

function pathOf(recall: Id<"rcll">, name: string): string {
  return `/v1/recalls/${idToText("rcll", recall)}/${name}`;
}

export function readRecallSteps(
  api: Api,
  recall: Id<"rcll">,
  { signal, ...query }: CallOptions & { readonly after?: string | undefined },
): Promise<RecallSteps> {
  return api.json(recallSteps, { path: pathOf(recall, "steps"), query, signal });
}

export function listRecalledUnits(api: Api, recall: Id<"rcll">, { signal, ...query }: PageOptions = {}) {
  return api.json(recalledUnits, { path: pathOf(recall, "units"), query, signal });
}

export function readRecallProgress(api: Api, recall: Id<"rcll">, { signal }: CallOptions = {}) {
  return api.json(recallProgress, { path: pathOf(recall, "progress"), signal });
}

/** Sales and scans outside their intended market of the units that a participant made or designed, newest first. */
export function listDiversions(api: Api, participant: Id<"acct">, { signal, ...page }: PageOptions = {}) {
  const query = { ...page, participant: idToText("acct", participant) };
  return api.json(diversionReport, { path: "/v1/diversions", query, signal });
}
