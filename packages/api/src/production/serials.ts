/** PC-10: serialised items, which have one form whether the ledger holds them as pieces or as units. */

import { boolean, digestSchema, idSchema, list, Nanos, optional, tuple, type ValueOf } from "@touchmark/core";
import { batchNumber, choice, countSchema, lots } from "@touchmark/state";
import { get, jsonResponse, visibilityOf } from "../declaration/endpoint.ts";
import {
  afterId,
  afterText,
  INDEX_PROBLEMS,
  idText,
  PERIOD_PROBLEMS,
  pageResponse,
  SEARCH_PAGE_MAX,
  SEARCH_TEXT,
  searchLimit,
  searchLine,
  searchPageOf,
} from "../declaration/pages.ts";
import { idParameter, optionalId, requiredText, textParameter } from "../declaration/parameters.ts";
import { PERIOD_QUERY } from "../declaration/period.ts";

const serialItem = tuple({
  /** Empty if the batch's list of serial numbers is unavailable. */
  serial: searchLine,
  version: idSchema("vers"),
  maker: idSchema("acct"),
  batch: optional(idSchema("lot")),
  batchNumber: optional(batchNumber),
  /** The unit, or the company's last lot that held the piece. */
  record: idText(),
  position: optional(countSchema),
  /** Opens the passport. Only the maker and the holder of a piece get it. */
  label: optional(idText()),
  /** UNKNOWN: the item has left the stock in a block that the node lacks. */
  status: choice([
    "IN_STOCK",
    "OFFERED",
    "QUARANTINED",
    "BLOCKED",
    "IN_TRANSIT",
    "DELIVERED",
    "USED",
    "WRITTEN_OFF",
    "UNKNOWN",
    "UNACCOUNTED",
  ]),
  /** The job or the assembly. */
  usedIn: optional(idText()),
  customer: optional(idSchema("acct")),
  outsideCustomer: optional(digestSchema),
  shipment: optional(idSchema("ship")),
  deliveryNote: optional(searchLine),
  despatchedAt: optional(Nanos.schema),
  receivedAt: optional(Nanos.schema),
});
export type SerialItem = ValueOf<typeof serialItem>;

const READERS = "In members mode, only the company, its staff and its auditors can ask.";

export const UNACCOUNTED_QUERY_UNITS_MAX = 50;
const UNIT_ID = "unit1[a-z0-9]{38}";

export const listSerialStock = get("/v1/serials", {
  visibility: visibilityOf(lots),
  description: `Lists the serialised items that a company owns. ${READERS}`,
  query: {
    owner: idParameter("acct"),
    part: optionalId(
      "vers",
      "Only this part in any revision, and the suppliers' parts that the owner buys as it.",
    ),
    status: textParameter("Only items with this status, in upper case.", /^[A-Z_]{1,16}$/),
    unaccountedAmong: textParameter(
      `Up to ${UNACCOUNTED_QUERY_UNITS_MAX} ids of units, separated by commas. The answer is one page with those that a receipt reported missing. The other filters do not apply.`,
      new RegExp(`^${UNIT_ID}(?:,${UNIT_ID}){0,${UNACCOUNTED_QUERY_UNITS_MAX - 1}}$`),
    ),
    ...PERIOD_QUERY,
    after: afterText(/^(?:[0-9a-f]{2}){1,400}\.\d{1,5}$/),
    limit: searchLimit,
  },
  response: pageResponse(searchPageOf(serialItem)),
  problems: PERIOD_PROBLEMS,
});

export const searchSerials = get("/v1/search/serials", {
  visibility: visibilityOf(lots),
  description: `Finds the items with a serial number that a company has or had, each with its direct customer. Later pages search more of the batches whose serial numbers follow no pattern. ${READERS}`,
  query: {
    owner: idParameter("acct"),
    serial: requiredText("The whole serial number, in any case.", SEARCH_TEXT),
    after: afterId("lot"),
  },
  response: jsonResponse(
    "The matches. `isComplete` is false if there are too many, or if a list of serial numbers is unavailable.",
    tuple({ items: list(serialItem, 0, SEARCH_PAGE_MAX), next: optional(searchLine), isComplete: boolean }),
  ),
  problems: INDEX_PROBLEMS,
});
