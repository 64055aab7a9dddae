/**
 * Bills of materials and sub-orders. A bill lists the parts that must be installed in each unit of a design
 * version. A sub-order buys some of those parts for an order. See docs/spec/modules/bills.md.
 */
import { idSchema, integer, list, optional, tuple, type ValueOf } from "@touchmark/core";
import { keyspace } from "../store/keyspace.ts";
import { isListedId, isMaker, isVersionParty, versionId } from "./designs.ts";
import { countSchema } from "./fields.ts";
import type { Manifest } from "./manifest.ts";
import { orderId, orderReaders } from "./orders.ts";
import { ASSEMBLY_DEPTH_MAX, MADE_CHILDREN_MAX } from "./units.ts";

/** A unit must be able to hold all of its parts before it is paid for. */
export const BILL_PARTS_MAX = MADE_CHILDREN_MAX;
/** The distinct versions at all levels of a bill. An order's deadline examines each of them. */
export const BILL_VERSIONS_MAX = 64;
export const SUB_ORDERS_MAX = 64;

export const billLines = list(
  tuple({ version: versionId, qty: integer(1, BILL_PARTS_MAX) }),
  1,
  BILL_PARTS_MAX,
);
export type BillLines = ValueOf<typeof billLines>;

const bill = tuple({
  /** The direct parts of one unit. */
  lines: billLines,
  /** Levels of parts in a complete unit. */
  height: integer(1, ASSEMBLY_DEPTH_MAX),
  /** BM-5: the parts at all levels, each with its price revision when this bill was registered. */
  versions: list(tuple({ version: versionId, priceSeq: countSchema }), 1, BILL_VERSIONS_MAX),
});
export type Bill = ValueOf<typeof bill>;

/** BM-1: written once, with its version. Any maker may make a listed version, and needs the bill to set a price. */
export const bills = keyspace("bills", 340, versionId, bill, {
  who: "The version's parties and, if it is listed, its buyers and every maker",
  includes: (member, { key, value }) =>
    value === undefined || isVersionParty(member, key) || (isListedId(member.state, key) && isMaker(member)),
});

/** An RFQ gets its `order` when it is awarded. An order that was placed directly has no `rfq`. */
export const subOrder = tuple({
  version: versionId,
  rfq: optional(idSchema("rfq")),
  order: optional(orderId),
});
export type SubOrder = ValueOf<typeof subOrder>;

/** BM-4: by parent order, oldest first. Suppliers and prices stay in the RFQs and orders, which are private. */
export const subOrders = keyspace("subOrders", 341, orderId, list(subOrder, 1, SUB_ORDERS_MAX), orderReaders);

export const billsManifest = {
  name: "bills",
  keyspaces: [bills, subOrders],
  commands: {},
  refusals: {
    BILL_TOO_LARGE: [
      1800,
      "Bill of materials is too large",
      "Use fewer parts or levels. See `limit` and `max` in the error details.",
    ],
    NOT_IN_BILL: [
      1801,
      "Design is not in the parent order's bill of materials",
      "Order a version that the bill lists, or leave out the parent order.",
    ],
    PARTS_ALREADY_ORDERED: [
      1802,
      "Open sub-orders would exceed the parts that the order needs",
      "Order at most `left`, or wait until an open sub-order ends.",
    ],
    SUBASSEMBLY_INCOMPLETE: [
      1803,
      "The part's own parts do not match its bill of materials",
      "Complete the part before you install it.",
    ],
  },
} as const satisfies Manifest;
