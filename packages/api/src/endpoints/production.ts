import { boolean, idSchema, list, optional, Quantity, text, tuple, type ValueOf } from "@touchmark/core";
import { batchNumber, className, lots, serialText, unitName } from "@touchmark/state";
import { get, visibilityOf } from "../declaration/endpoint.ts";
import {
  afterId,
  afterUnit,
  INDEX_PROBLEMS,
  pageResponse,
  SEARCH_PAGE_MAX,
  SEARCH_TEXT,
  searchLimit,
  searchLine,
  searchPageOf,
} from "../declaration/pages.ts";
import { choiceParameter, idParameter, optionalId, textParameter } from "../declaration/parameters.ts";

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

export const STOCK_STATUSES = ["ANY", "OPEN", "OFFERED", "IN_TRANSIT", "QUARANTINED", "BLOCKED"] as const;

const stockLot = tuple({ id: idSchema("lot"), record: lots.value, number: optional(batchNumber) });

export const listStock = get("/v1/stock", {
  visibility: visibilityOf(lots),
  description:
    "Lists the lots that a company has in stock, by id, with their batch numbers. In members mode, only the company, its staff and its auditors can read the list.",
  query: {
    owner: idParameter("acct"),
    part: optionalId("vers", "Only lots of this version."),
    batch: textParameter("Only this batch number, or this class of raw material, in any case.", SEARCH_TEXT),
    status: choiceParameter("Only lots with this status.", STOCK_STATUSES, "ANY"),
    after: afterId("lot"),
    limit: searchLimit,
  },
  response: pageResponse(searchPageOf(stockLot)),
  problems: INDEX_PROBLEMS,
});
