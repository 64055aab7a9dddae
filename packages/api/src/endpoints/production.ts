import { boolean, idSchema, list, optional, Quantity, text, tuple, type ValueOf } from "@touchmark/core";
import { className, lots, serialText, unitName } from "@touchmark/state";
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

const company = optional(idSchema("acct"));

export const tracedLot = tuple({
  id: idSchema("lot"),
  material: className,
  unit: unitName,
  /** Absent once the caller has sold the lot. */
  left: optional(Quantity.schema),
  /** The company from which the caller got the lot, and the one to which it passed the lot on. */
  supplier: company,
  customer: company,
});
export type TracedLot = ValueOf<typeof tracedLot>;

const tracedUnit = tuple({
  id: idSchema("unit"),
  serial: serialText,
  maker: idSchema("acct"),
  job: idSchema("job"),
  status: text(1, 16),
  quality: text(1, 16),
  isVerdictStated: boolean,
  customer: company,
});

const lotTrace = tuple({
  /** The lot, the lots that it came from, and those that were split or merged from it. Only on the first page. */
  lots: list(tracedLot, 0, TRACE_LOTS_MAX),
  items: list(tracedUnit, 0, SEARCH_PAGE_MAX),
  next: optional(searchLine),
});

export const traceLot = get("/v1/lots/{id}/trace", {
  visibility: visibilityOf(lots),
  description:
    "Follows a lot through splits and merges, and lists the units that may contain its material. In members mode, it follows only the caller's own lots and jobs, and names their direct suppliers and customers.",
  parameters: { id: idParameter("lot") },
  query: { after: afterUnit, limit: searchLimit },
  response: pageResponse(lotTrace),
  problems: INDEX_PROBLEMS,
});
