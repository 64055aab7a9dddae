/** A company's own parts. */

import {
  boolean,
  digestSchema,
  idSchema,
  list,
  Nanos,
  optional,
  Quantity,
  text,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { choice, countSchema, partSchema, partSources, unitName, versionId } from "@touchmark/state";
import { get, jsonResponse, visibilityOf } from "../declaration/endpoint.ts";
import {
  afterId,
  INDEX_PROBLEMS,
  idText,
  PERIOD_PROBLEMS,
  pageLimit,
  pageOf,
  pageResponse,
  SEARCH_TEXT,
} from "../declaration/pages.ts";
import { idParameter, textParameter, writtenAs } from "../declaration/parameters.ts";
import { PERIOD_QUERY } from "../declaration/period.ts";

const listedPart = tuple({ version: versionId, part: partSchema, isRetired: boolean });
export type ListedPart = ValueOf<typeof listedPart>;

export const listParts = get("/v1/participants/{id}/parts", {
  visibility: visibilityOf(partSources),
  description:
    "Lists a company's parts by number and revision. With a filter, more pages may follow a short or empty one.",
  parameters: { id: idParameter("acct") },
  query: {
    q: writtenAs(
      textParameter(
        "Words that must all occur within the part's number, its name or its suppliers' numbers.",
        SEARCH_TEXT,
      ),
      (words: string) => words.toWellFormed() || undefined,
    ),
    status: textParameter("LIVE or RETIRED.", /^(?:LIVE|RETIRED)$/),
    ...PERIOD_QUERY,
    after: afterId("vers"),
    limit: pageLimit,
  },
  response: pageResponse(pageOf(listedPart)),
  problems: PERIOD_PROBLEMS,
});

export const PART_USAGE_ROWS_MAX = 200;
export const PART_USAGE_RECALLS_MAX = 8;

const nameText = optional(text(1, 256));
/** `label` is the number and revision. A published design has none. */
const usedPart = { part: versionId, label: nameText, unit: unitName } as const;

const partStock = tuple({
  ...usedPart,
  available: Quantity.schema,
  /** For a job, an offer or an escrow order. */
  reserved: Quantity.schema,
  quarantined: Quantity.schema,
  /** Not in quarantine, but failed, recalled, blocked or expired. */
  unusable: Quantity.schema,
  inTransit: Quantity.schema,
  /** Reported missing by a receipt, and neither found nor written off. */
  unaccounted: Quantity.schema,
});

const openOrderLine = tuple({
  ...usedPart,
  order: idText(),
  reference: nameText,
  side: choice(["buying", "selling"]),
  partner: optional(idSchema("acct")),
  outsidePartner: optional(digestSchema),
  isConfirmed: boolean,
  /** Ordered and not yet received. */
  open: Quantity.schema,
  dueAt: Nanos.schema,
});

const billUse = tuple({
  ...usedPart,
  assembly: versionId,
  assemblyLabel: nameText,
  assemblyName: nameText,
  assemblyUnit: unitName,
  min: Quantity.schema,
  max: Quantity.schema,
  per: countSchema,
  isSubstitute: boolean,
  isOptional: boolean,
  isRetired: boolean,
});

const partUsage = tuple({
  /** Absent if the caller's staff roles do not cover it, as are the other lists. */
  stock: optional(list(partStock, 0, PART_USAGE_ROWS_MAX)),
  orders: optional(list(openOrderLine, 0, PART_USAGE_ROWS_MAX)),
  usedIn: optional(list(billUse, 0, PART_USAGE_ROWS_MAX)),
  /** False if a limit left out some records. */
  isComplete: boolean,
  /** One lot in stock for each recall that covers any, unless the recall is of the part itself. */
  recalledLots: trailing(list(idSchema("lot"), 1, PART_USAGE_RECALLS_MAX)),
});
export type PartUsage = ValueOf<typeof partUsage>;

export const getPartUsage = get("/v1/participants/{id}/part-usage", {
  visibility: visibilityOf(partSources),
  description:
    "Returns a company's stock of a part, its open orders for the part, and its bills that list the part. This covers all revisions, and the suppliers' parts that the company buys as them.",
  parameters: { id: idParameter("acct") },
  query: { part: idParameter("vers") },
  response: jsonResponse("Only the company's own records.", partUsage),
  problems: INDEX_PROBLEMS,
});
