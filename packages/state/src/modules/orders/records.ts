/** Offers of makers, and orders with all that was agreed. */
import {
  Amount,
  boolean,
  digestSchema,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { choice } from "../../engine/choice.ts";
import { keyspace } from "../../store/keyspace.ts";
import { standardId } from "../certification/records.ts";
import { bps, payoutTable, versionId } from "../designs/records.ts";
import { acct } from "../identity/records.ts";
import { currencyCode } from "../payments/currency-code.ts";

export const orderId = idSchema("ordr");
export const offerId = idSchema("offr");
const unitId = idSchema("unit");

export const ORDER_UNITS_MAX = 256;
export const ORDER_JOBS_MAX = 8;
export const LINES_MAX = 4;
const REQUIRED_STANDARDS_MAX = 8;

/** Posted to a third party when the order gets there: freight, insurance. */
export const line = tuple({ payee: acct, amount: Amount.schema, when: choice(["shipped", "delivered"]) });

/** What an offer says to everybody who may take it. */
const standingFields = {
  version: versionId,
  currency: currencyCode,
  inspectionFee: Amount.schema,
  inspector: optional(acct),
  lines: list(line, 0, LINES_MAX),
  carrier: optional(acct),
  /** How long after dueAt the order fails. */
  lateMax: Nanos.schema,
  lateBpsPerDay: bps,
  lateCapBps: bps,
  /** How long the buyer may look at what was delivered. */
  window: Nanos.schema,
  /** What must be there before the money goes without the buyer's word. */
  releaseSeal: boolean,
  releaseInspection: boolean,
  releaseCertificates: boolean,
  lotStandards: list(standardId, 0, REQUIRED_STANDARDS_MAX),
  unitStandards: list(standardId, 0, REQUIRED_STANDARDS_MAX),
  activation: choice(["inspector", "buyer", "maker"]),
  bond: Amount.schema,
  arbiter: acct,
  backupArbiter: acct,
  arbiterFee: Amount.schema,
  termsDigest: digestSchema,
  jurisdiction: text(0, 32),
  market: text(0, 32),
} as const;

/** What whoever orders may choose freely; a request for quotes has them before there is a maker. */
const agreementFields = {
  ...standingFields,
  qty: integer(1, ORDER_UNITS_MAX),
  configDigest: optional(digestSchema),
} as const;
export const standingSchema = tuple(standingFields);
export const agreementSchema = tuple(agreementFields);

const terms = tuple({
  ...agreementFields,
  buyer: acct,
  maker: acct,
  /** What the version cost when this was agreed, and who gets it. */
  priceSeq: integer(0, Number.MAX_SAFE_INTEGER),
  table: payoutTable,
  kit: optional(idSchema("kit")),
  feeSeq: optional(integer(0, Number.MAX_SAFE_INTEGER)),
  /** The kit's, for each unit. */
  fee: Amount.schema,
  unitPrice: Amount.schema,
  acceptBy: Nanos.schema,
  dueAt: Nanos.schema,
  fundBps: bps,
});
export type Terms = ValueOf<typeof terms>;

export const ORDER_STATUSES = [
  "PLACED",
  "ACCEPTED",
  "MAKING",
  "READY",
  "SHIPPED",
  "DELIVERED",
  "DISPUTED",
  "RULED",
  "SETTLED",
  "CANCELLED",
] as const;

/** What an arbiter decides, and what buyer and maker may settle on. */
export const ruling = tuple({
  voidUnits: list(unitId, 0, ORDER_UNITS_MAX),
  buyerBps: bps,
  feeOnBuyerBps: bps,
  bondBps: bps,
});
export type Ruling = ValueOf<typeof ruling>;

/** A status that ends by itself ends at `until`; then its timer runs. */
const order = tuple({
  terms,
  /** What is left of E; gone with its last unit of money. */
  escrow: optional(idSchema("hold")),
  reserve: optional(idSchema("hold")),
  bond: optional(idSchema("hold")),
  licence: optional(idSchema("licn")),
  /** Units of the licence that are reserved for this order and not given to a job yet. */
  quota: integer(0, ORDER_UNITS_MAX),
  placedAt: Nanos.schema,
  /** The jobs that are open for it. */
  jobs: list(idSchema("job"), 0, ORDER_JOBS_MAX),
  /** What was made for it and isn't SCRAPPED. */
  units: list(unitId, 0, ORDER_UNITS_MAX),
  /** Those of them that the buyer has accepted, and not given back to the maker. */
  received: list(unitId, 0, ORDER_UNITS_MAX),
  isInspectionPaid: boolean,
  shippedAt: optional(Nanos.schema),
  /** since when the buyer has had each, or was offered it by whoever is to bring it; from the shipping on. */
  tendered: list(tuple({ unit: unitId, at: Nanos.schema }), 0, ORDER_UNITS_MAX),
  deliveredAt: optional(Nanos.schema),
  /** Nobody disputes where a seal is in doubt. The second term is the backup arbiter's. */
  dispute: optional(tuple({ by: optional(acct), at: Nanos.schema, isBackup: boolean })),
  ruling: optional(tuple({ by: acct, at: Nanos.schema, ruling })),
  /** The digest of what one of them proposes now, and who; it lapses with every transition. */
  proposal: optional(tuple({ by: acct, digest: digestSchema })),
  until: optional(Nanos.schema),
  status: choice(ORDER_STATUSES),
});
export type Order = ValueOf<typeof order>;
export const orders = keyspace("orders", orderId, order);

/** Never changed but for `qtyLeft`: who takes it knows what for. */
const offer = tuple({
  maker: acct,
  agreement: standingSchema,
  kit: optional(idSchema("kit")),
  /** The version's price and the kit's fee, as they were: the offer is good for these only. */
  priceSeq: integer(0, Number.MAX_SAFE_INTEGER),
  feeSeq: optional(integer(0, Number.MAX_SAFE_INTEGER)),
  /** Whose quota a firm order reserves. */
  licence: optional(idSchema("licn")),
  machineModel: text(1, 64),
  region: text(0, 32),
  unitPrice: Amount.schema,
  leadTime: Nanos.schema,
  qtyLeft: integer(0, Number.MAX_SAFE_INTEGER),
  /** A firm offer is accepted by taking it; of another the maker accepts each order. */
  firm: boolean,
  until: Nanos.schema,
  status: choice(["OPEN", "CLOSED"]),
});
export type Offer = ValueOf<typeof offer>;
export const offers = keyspace("offers", offerId, offer);
