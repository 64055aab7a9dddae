/** Finding makers, and reads about RFQs and orders. */
import { Amount, boolean, idSchema, list, optional, tuple, type ValueOf } from "@touchmark/core";
import {
  BPS,
  countSchema,
  currencyCode,
  machines,
  orders,
  resourceFields,
  rfqs,
  SUB_ORDERS_MAX,
  subOrder,
} from "@touchmark/state";
import { get, jsonResponse, visibilityOf } from "../declaration/endpoint.ts";
import {
  afterOffset,
  INDEX_PROBLEMS,
  pageResponse,
  SEARCH_TEXT,
  searchLimit,
  searchLine,
  searchPageOf,
} from "../declaration/pages.ts";
import {
  choiceParameter,
  idParameter,
  integerParameter,
  optionalId,
  textParameter,
} from "../declaration/parameters.ts";
import { FOUND_TAGS_MAX } from "../designs/endpoints.ts";

export const MAKER_MACHINES_MAX = 8;
const REASONS_MAX = 32;

const foundMachine = tuple({
  id: idSchema("mach"),
  model: searchLine,
  region: searchLine,
  tags: list(searchLine, 0, FOUND_TAGS_MAX),
});
export type FoundMachine = ValueOf<typeof foundMachine>;

const makerFields = {
  maker: idSchema("acct"),
  name: optional(searchLine),
  country: searchLine,
  /** RP-1: the numbers of distinct buyers with a completed order, a late delivery and a dispute. */
  completed: countSchema,
  late: countSchema,
  disputed: countSchema,
} as const;

const foundMaker = tuple({ ...makerFields, machines: list(foundMachine, 1, MAKER_MACHINES_MAX) });
export type FoundMaker = ValueOf<typeof foundMaker>;
const makersFound = searchPageOf(foundMaker);

export const searchMakers = get("/v1/search/makers", {
  visibility: visibilityOf(machines),
  description:
    "Searches verified makers with an active machine, by most completed orders. More pages may follow a short one.",
  query: {
    q: textParameter("Words of the maker's name, or their beginnings. Each may have one typo.", SEARCH_TEXT),
    process: textParameter("A process, such as fdm. It matches the machine tag process:fdm.", SEARCH_TEXT),
    material: textParameter("A material, such as PLA. It matches the machine tag material:PLA.", SEARCH_TEXT),
    region: textParameter(
      "The machine's region: EU, a country such as DE, or a subdivision such as DE-BY.",
      SEARCH_TEXT,
    ),
    standard: optionalId(
      "stnd",
      "The maker has an active programme, or the machine a valid certificate, under it.",
    ),
    minCompleted: integerParameter("The minimum number of buyers with a completed order."),
    maxDisputedBps: integerParameter("The highest dispute rate, in basis points.", { max: BPS }),
    after: afterOffset,
    limit: searchLimit,
  },
  response: pageResponse(makersFound),
  problems: INDEX_PROBLEMS,
});

const makerMatch = tuple({
  ...makerFields,
  isEligible: boolean,
  /** The machine and the qualifications that fit best. A bid must name them. */
  machine: optional(foundMachine),
  qualifications: resourceFields.qualifications,
  /** One for each criterion that the RFQ sets. */
  reasons: list(tuple({ criterion: searchLine, isMet: boolean, detail: searchLine }), 0, REASONS_MAX),
});
export type MakerMatch = ValueOf<typeof makerMatch>;
const makerMatches = searchPageOf(makerMatch);

export const matchMakers = get("/v1/rfqs/{id}/makers", {
  visibility: "members",
  description:
    "Lists the makers that meet an RFQ's criteria, by most completed orders, with reasons. It says nothing about bids. More pages may follow a short one.",
  parameters: { id: idParameter("rfq") },
  query: {
    include: choiceParameter(
      "Use all to add the makers that miss a criterion.",
      ["eligible", "all"],
      "eligible",
    ),
    maker: optionalId("acct", "Examine only this maker."),
    after: afterOffset,
    limit: searchLimit,
  },
  response: pageResponse(makerMatches),
  problems: ["RECORD_NOT_FOUND", ...INDEX_PROBLEMS],
});

/** N-178: `unitPrice` is absent unless open bidding is in progress and there is a bid. */
const bestPriceResponse = tuple({
  rfq: idSchema("rfq"),
  currency: currencyCode,
  unitPrice: optional(Amount.schema),
});

export const getBestPrice = get("/v1/rfqs/{id}/best-price", {
  visibility: visibilityOf(rfqs),
  description:
    "Returns the lowest unit price that has been bid, without the bidder. The price is absent unless the RFQ takes open bids and bidding is in progress.",
  parameters: { id: idParameter("rfq") },
  response: jsonResponse("The best open price.", bestPriceResponse),
  problems: ["RECORD_NOT_FOUND"],
});

export const subOrdersResponse = tuple({ items: list(subOrder, 0, SUB_ORDERS_MAX) });

export const listSubOrders = get("/v1/orders/{id}/sub-orders", {
  visibility: visibilityOf(orders),
  description: "Lists the RFQs and orders with which an order's maker buys its parts, oldest first.",
  parameters: { id: idParameter("ordr") },
  response: jsonResponse("The sub-orders.", subOrdersResponse),
  problems: ["RECORD_NOT_FOUND"],
});
