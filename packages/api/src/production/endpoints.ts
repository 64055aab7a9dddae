import {
  boolean,
  digestSchema,
  idSchema,
  integer,
  list,
  optional,
  Quantity,
  text,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import {
  batchNumber,
  CERTIFICATES_MAX,
  choice,
  className,
  countSchema,
  lots,
  PIECES_MAX,
  PRODUCERS_MAX,
  tradeReference,
  unitName,
} from "@touchmark/state";
import { get, jsonResponse, visibilityOf } from "../declaration/endpoint.ts";
import {
  afterEncrypted,
  afterText,
  INDEX_PROBLEMS,
  idText,
  nextCursor,
  PERIOD_PROBLEMS,
  pageResponse,
  SEARCH_PAGE_MAX,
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
  requiredText,
  textParameter,
} from "../declaration/parameters.ts";
import { PERIOD_QUERY } from "../declaration/period.ts";
import { feedEvent } from "../endpoints/blocks.ts";

export const TRACE_RECORDS_MAX = 20;

const company = optional(idSchema("acct"));

/** The part of a lot's `left` that a receipt reported missing, and that nobody has found or written off. */
const unaccounted = trailing(Quantity.schema);
/** The lot is in quarantine, and the node lacks the blocks that show whether its goods are missing. */
const isUnchecked = trailing(boolean);

export const tracedLot = tuple({
  id: idSchema("lot"),
  material: className,
  version: optional(idSchema("vers")),
  batch: optional(batchNumber),
  unit: unitName,
  /** Absent once the caller has sold the lot. */
  left: optional(Quantity.schema),
  /** The company from which the caller got the lot, and the one to which it passed the lot on. */
  supplier: company,
  customer: company,
  unaccounted,
});
export type TracedLot = ValueOf<typeof tracedLot>;

/** OP-5: the ledger records a reversed outside despatch as a return. Only the start of its reason differs. */
export const REVERSAL_PREFIX = "Reversed: ";

export const TRACE_EDGE_KINDS = [
  "registered",
  "imported",
  "made",
  "split",
  "merged",
  "consumed",
  "converted",
  "lost",
  "installed",
  "removed",
  "recycled",
  "sold",
  "bought",
  "ordered",
  "inTransit",
  "shipped",
  "received",
  "deliveredOutside",
  "returnedFromOutside",
  "despatched",
  "accepted",
  "notAccepted",
  // RC-31: links a despatch and a receipt through a partner. Without a record, the search reached its limit.
  "cameBack",
  "reversed",
  "restored",
  "recovered",
  "found",
  "offeredToMember",
  "despatchReversed",
] as const;
export const TRACE_DIRECTIONS = ["forward", "backward"] as const;
export type TraceDirection = (typeof TRACE_DIRECTIONS)[number];

/** In the base units of `unit`. */
export const tracedQuantity = integer(0, Number.MAX_SAFE_INTEGER);

const traceEdge = tuple({
  kind: choice(TRACE_EDGE_KINDS),
  /** The node at the other end, if there is one. */
  record: optional(idText()),
  /** The supplier or the customer. */
  partner: company,
  /**
   * Net of corrections for goods that were consumed, made or imported. Absent for the sale of a lot if the caller
   * traces both companies, because the lot's other edges count it.
   */
  quantity: optional(tracedQuantity),
  unit: optional(unitName),
  /** For a shipment: what its receiver has not returned. Zero for goods that go back to their supplier. */
  kept: trailing(tracedQuantity),
});
export type TraceEdge = ValueOf<typeof traceEdge>;

/** `total` is what the caller has had of a lot, and equals the sum of the other fields. */
const lotBalance = tuple({
  total: tracedQuantity,
  inStock: tracedQuantity,
  /** Reported missing by a receipt, and neither found nor written off. */
  unaccounted: tracedQuantity,
  /** Includes merges. */
  split: tracedQuantity,
  consumed: tracedQuantity,
  /** Sold, delivered or in transit. */
  shipped: tracedQuantity,
  lost: tracedQuantity,
  reversed: tracedQuantity,
  /** The pieces that became units. */
  converted: tracedQuantity,
});
export type LotBalance = ValueOf<typeof lotBalance>;

export const traceNode = tuple({
  id: idText(),
  /** A batch number, material, serial number or reference. */
  name: searchLine,
  version: optional(idSchema("vers")),
  /** Absent once the caller has sold the goods. UNACCOUNTED if all that is left of a lot is missing. */
  status: optional(text(1, 16)),
  unit: optional(unitName),
  balance: optional(lotBalance),
  /** The reference of an outside partner, in hexadecimal. */
  outsideSupplier: optional(searchLine),
  /** Absent once the caller has sold the goods. */
  owner: optional(idText()),
  /** RC-1: those of the caller's companies that may recall the record without a certificate. */
  producers: list(idText(), 0, PRODUCERS_MAX + 1),
  /** The valid passes. `/v1/warnings` has the failed and revoked ones. */
  certificates: list(tuple({ id: idText(), standard: searchLine }), 0, CERTIFICATES_MAX),
  hasFailedInspection: boolean,
  /** DV-1: set for a lot whose batch differs from its bill. */
  hasDeviation: boolean,
  edges: list(traceEdge, 0, SEARCH_PAGE_MAX),
  /** The `after` of this node's next page of edges. */
  next: optional(countSchema),
  /** For a lot that was delivered outside the network. `customer` is like `outsideSupplier`, and has not returned the quantity `kept`. */
  delivery: trailing(tuple({ reference: searchLine, customer: searchLine, kept: tracedQuantity })),
  /** Set for the job that the ledger added to a declared batch. */
  isImplicit: trailing(boolean),
});
export type TraceNode = ValueOf<typeof traceNode>;

const TRACED_ID = "(?:lot|job|unit|ship)1[a-z0-9]{38}";

export const getTrace = get("/v1/trace", {
  visibility: visibilityOf(lots),
  description:
    "Returns lots, jobs, units and shipments as the nodes of a graph, each with a page of its edges. In members mode, it has only the caller's own records and movements, and names their direct suppliers and customers. `isComplete` is false if the node lacks early blocks.",
  query: {
    records: requiredText(
      `Up to ${TRACE_RECORDS_MAX} ids, separated by commas.`,
      new RegExp(`^${TRACED_ID}(?:,${TRACED_ID}){0,${TRACE_RECORDS_MAX - 1}}$`),
    ),
    direction: choiceParameter(
      "Towards the customers, or towards the suppliers.",
      TRACE_DIRECTIONS,
      "forward",
    ),
    position: integerParameter("Only the edges by which this piece left a lot.", { max: PIECES_MAX - 1 }),
    after: integerParameter("The `next` of a node.", { defaultValue: 0 }),
    limit: searchLimit,
  },
  response: jsonResponse(
    "The nodes that the caller may see.",
    tuple({ items: list(traceNode, 0, TRACE_RECORDS_MAX), isComplete: boolean }),
  ),
  problems: INDEX_PROBLEMS,
});

export const STOCK_STATUSES = ["ANY", "OPEN", "IN_TRANSIT", "QUARANTINED", "BLOCKED"] as const;

/** Equal for a company's lots of one batch. It has no other meaning. */
const batchKey = text(1, 64);

const stockLot = tuple({
  id: idSchema("lot"),
  record: lots.value,
  number: optional(batchNumber),
  batchKey,
  unaccounted,
  isUnchecked,
});
export type StockLot = ValueOf<typeof stockLot>;

export const listStock = get("/v1/stock", {
  visibility: visibilityOf(lots),
  description:
    "Lists the lots that a company has in stock, with their batch numbers. The lots of one batch are adjacent, and have the same `batchKey`. `unaccounted` is the part of `left` that a receipt reported missing, and is not stock. `isUnchecked` means that the node lacks the blocks that show this. In members mode, only the company, its staff and its auditors can read the list.",
  query: {
    owner: idParameter("acct"),
    part: optionalId(
      "vers",
      "Only lots of this version, and of the suppliers' parts that the owner buys as it.",
    ),
    revisions: choiceParameter(
      "Whether `part` stands for all its revisions.",
      ["one", "all"] as const,
      "one",
    ),
    batchNumber: textParameter(
      "Only this batch number, or this class of raw material, in any case.",
      SEARCH_TEXT,
    ),
    status: choiceParameter("Only lots with this status.", STOCK_STATUSES, "ANY"),
    ...PERIOD_QUERY,
    // A batch's key alone continues after all of its lots.
    after: afterText(/^[0-9a-f]{1,64}(?:-lot1[a-z0-9]{38})?$/),
    limit: searchLimit,
  },
  response: pageResponse(searchPageOf(stockLot)),
  problems: PERIOD_PROBLEMS,
});

export const BATCH_QUERY_LOTS_MAX = 25;
export const BATCH_LOTS_MAX = 256;

const stockBatch = tuple({
  key: batchKey,
  /** The lots of the query that belong to it. */
  named: list(idSchema("lot"), 0, BATCH_QUERY_LOTS_MAX),
  /** The lots in which the company made, received or got back the goods, oldest first. They may be empty by now. */
  entries: list(idSchema("lot"), 0, BATCH_LOTS_MAX),
  /** Oldest first. */
  stock: list(
    tuple({
      id: idSchema("lot"),
      status: choice(["OPEN", "IN_TRANSIT", "QUARANTINED", "BLOCKED"]),
      left: Quantity.schema,
      reserved: Quantity.schema,
      unaccounted,
      /** The shipment whose receipt reported that quantity. */
      missingFrom: trailing(idSchema("ship")),
      isUnchecked,
    }),
    0,
    BATCH_LOTS_MAX,
  ),
  isComplete: boolean,
});
export type StockBatch = ValueOf<typeof stockBatch>;

export const listStockBatches = get("/v1/stock/batches", {
  visibility: visibilityOf(lots),
  description:
    "Returns the company's batches to which the lots belong. A batch has one maker, part, number and outside supplier. A batch of raw material comes from one registered lot or mixture. A lot is left out unless the company holds it or has sold it, or it is a batch's first lot.",
  query: {
    owner: idParameter("acct"),
    lots: requiredText(
      `Up to ${BATCH_QUERY_LOTS_MAX} ids, separated by commas.`,
      new RegExp(`^lot1[a-z0-9]{38}(?:,lot1[a-z0-9]{38}){0,${BATCH_QUERY_LOTS_MAX - 1}}$`),
    ),
  },
  response: jsonResponse("The batches.", tuple({ items: list(stockBatch, 0, BATCH_QUERY_LOTS_MAX) })),
  problems: INDEX_PROBLEMS,
});

/** What has happened to all of a company's goods of one batch, net of corrections. */
const batchTotals = tuple({
  /** Includes goods that the company made, registered or found. */
  received: tracedQuantity,
  /** Already deducted from `received`. */
  reversed: tracedQuantity,
  /** By jobs, and in mixtures with other batches. */
  consumed: tracedQuantity,
  /** The pieces that became units. */
  converted: tracedQuantity,
  /** To customers. Goods for a member are stock until it receives them. */
  despatched: tracedQuantity,
  /** By customers. */
  returned: tracedQuantity,
  /** To suppliers. */
  sentBack: tracedQuantity,
  /** At subcontractors outside the network. */
  subcontracted: tracedQuantity,
  lost: tracedQuantity,
  /** The part of `lost` that was written off while it was unaccounted for. */
  lostWhileMissing: trailing(tracedQuantity),
});
export type BatchTotals = ValueOf<typeof batchTotals>;

export const getBatchTotals = get("/v1/stock/totals", {
  visibility: visibilityOf(lots),
  description:
    "Adds up the movements of the company's whole batch to which a lot belongs. `totals` is absent if the company has no such batch, if the batch has too many lots, or if the node lacks early blocks.",
  query: {
    owner: idParameter("acct"),
    lot: idParameter("lot"),
    recall: optionalId("rcll", "Only the movements of the lots that this recall has reached."),
  },
  response: jsonResponse("The totals.", tuple({ totals: optional(batchTotals) })),
  problems: INDEX_PROBLEMS,
});

export const listBatchHistory = get("/v1/stock/history", {
  visibility: visibilityOf(lots),
  description:
    "Lists the events of the company's whole batch to which a lot belongs, newest first. The events of a sold lot end with its sale. More pages may follow a short one. `isComplete` is false if the node lacks the earliest blocks. If the batch has too many lots, `hasAllLots` is false and only the named lot is covered. `foundLots` names the lots that the page's splits created for missing goods that were found.",
  query: { owner: idParameter("acct"), lot: idParameter("lot"), after: afterEncrypted, limit: searchLimit },
  response: pageResponse(
    tuple({
      items: list(feedEvent, 0, SEARCH_PAGE_MAX),
      next: nextCursor,
      isComplete: boolean,
      hasAllLots: boolean,
      foundLots: trailing(list(idText(), 0, SEARCH_PAGE_MAX)),
    }),
  ),
  problems: INDEX_PROBLEMS,
});

export const LOT_RECEIPTS_MAX = 32;

const lotReceipt = tuple({
  supplier: optional(idSchema("acct")),
  outsideSupplier: optional(digestSchema),
  order: optional(tuple({ id: idSchema("pord"), reference: tradeReference })),
  shipment: optional(idSchema("ship")),
  deliveryNote: optional(tradeReference),
});
export type LotReceipt = ValueOf<typeof lotReceipt>;

export const listLotReceipts = get("/v1/stock/receipts", {
  visibility: visibilityOf(lots),
  description:
    "Lists the deliveries by which a company got the goods in one of its lots, also before splits and merges. The list is empty for another company's lot.",
  query: { owner: idParameter("acct"), lot: idParameter("lot") },
  response: jsonResponse(
    "The company's direct suppliers.",
    tuple({ items: list(lotReceipt, 0, LOT_RECEIPTS_MAX), isComplete: boolean }),
  ),
  problems: INDEX_PROBLEMS,
});
