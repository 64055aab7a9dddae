import { idSchema, list, optional, tuple } from "@touchmark/core";
import { lots, publicUnits } from "@touchmark/state";
import { get, visibilityOf } from "../declaration/endpoint.ts";
import {
  afterUnit,
  INDEX_PROBLEMS,
  pageResponse,
  SEARCH_PAGE_MAX,
  searchLimit,
  searchLine,
} from "../declaration/pages.ts";
import { idParameter } from "../declaration/parameters.ts";

export const TRACE_LOTS_MAX = 1_000;

const tracedUnit = tuple({ id: idSchema("unit"), record: publicUnits.value });
const lotTrace = tuple({
  /** The lots that were split or merged from the lot, directly or not. Only on the first page. */
  lots: list(idSchema("lot"), 0, TRACE_LOTS_MAX),
  items: list(tracedUnit, 0, SEARCH_PAGE_MAX),
  next: optional(searchLine),
});

export const traceLot = get("/v1/lots/{id}/trace", {
  visibility: visibilityOf(lots),
  description:
    "Follows a lot through splits and merges, and lists the public records of the units that may contain its material. In members mode, it lists the lots that the caller may read, and the units whose record or job it may read.",
  parameters: { id: idParameter("lot") },
  query: { after: afterUnit, limit: searchLimit },
  response: pageResponse(lotTrace),
  problems: INDEX_PROBLEMS,
});
