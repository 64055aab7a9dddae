/**
 * Partners outside the network, and the deliveries to them. See docs/spec/manufacturing/modules/partners.md.
 */
import {
  binary,
  digestSchema,
  type Id,
  list,
  Nanos,
  optional,
  Quantity,
  text,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { acct, countSchema, keyParties, keyspace, type Manifest, publicKey } from "@touchmark/engine";
import { unitName } from "./certification.ts";
import { versionId } from "./designs.ts";
import { releasedKey } from "./files.ts";
import { lotId, partnerReference, portionFields } from "./materials.ts";

export const PARTNERS_MAX = 10_000;
export const PARTNERS_PER_OPERATION_MAX = 32;
export const PARTNER_KEY_COPIES_MAX = 128;
const PARTNER_DETAILS_BYTES_MAX = 1_024;
export const DELIVERY_ITEMS_MAX = 64;
export const DELIVERY_REFERENCE_BYTES_MAX = 64;

const COMPANY = keyParties<{ readonly company: Id<"acct"> }, unknown>("The company", (key) => [key.company]);
const byCompany = tuple({ company: acct });
/** Partners and deliveries are numbered from 0, so that a client can prove that it has read all of them. */
const byIndex = tuple({ company: acct, index: countSchema });

const partnerList = tuple({
  count: countSchema,
  /** OP-2: identifies the key that encrypts the list. */
  fingerprint: digestSchema,
  /** The company's latest signing key that has a copy of that key. */
  companyKey: optional(publicKey),
});
export const partnerLists = keyspace("partnerLists", 3400, byCompany, partnerList, COMPANY, "blinded");

export const encryptedPartner = tuple({
  reference: partnerReference,
  details: binary(1, PARTNER_DETAILS_BYTES_MAX),
});
export const outsidePartners = keyspace(
  "outsidePartners",
  3401,
  byIndex,
  encryptedPartner,
  COMPANY,
  "blinded",
);

const byPartner = tuple({ company: acct, reference: partnerReference });
export const partnerIndexes = keyspace("partnerIndexes", 3402, byPartner, countSchema, COMPANY, "blinded");

const bySigningKey = tuple({ company: acct, key: publicKey });
export const partnerKeys = keyspace("partnerKeys", 3403, bySigningKey, releasedKey, COMPANY, "blinded");

export const deliveryReference = text(1, DELIVERY_REFERENCE_BYTES_MAX);

const goodsFields = {
  /** The lot that the delivery split off. */
  lot: lotId,
  version: optional(versionId),
  batch: optional(lotId),
} as const;
const deliveredGoods = tuple(goodsFields);
export type DeliveredGoods = ValueOf<typeof deliveredGoods>;

const deliveryItem = tuple({
  ...goodsFields,
  unit: unitName,
  quantity: Quantity.schema,
  /** OP-5, OP-6: returned + offered ≤ quantity. */
  returned: Quantity.schema,
  offered: Quantity.schema,
});
export type DeliveryItem = ValueOf<typeof deliveryItem>;

/** The quantity for which the delivery's link still vouches. */
export function quantityOutside({ quantity, returned, offered }: DeliveryItem): Quantity {
  return Quantity.of(quantity - returned - offered);
}

const deliveryNote = tuple({
  sender: acct,
  reference: deliveryReference,
  customerOrder: optional(deliveryReference),
  sentAt: Nanos.schema,
  items: list(deliveryItem, 1, DELIVERY_ITEMS_MAX),
});
export type DeliveryNote = ValueOf<typeof deliveryNote>;

/** OP-4: a delivery to a subcontractor has no token. */
const outsideDelivery = tuple({
  partner: partnerReference,
  token: optional(digestSchema),
  note: deliveryNote,
});
export type OutsideDelivery = ValueOf<typeof outsideDelivery>;
export const outsideDeliveries = keyspace(
  "outsideDeliveries",
  3404,
  byIndex,
  outsideDelivery,
  COMPANY,
  "blinded",
);
export const deliveryCounts = keyspace("deliveryCounts", 3405, byCompany, countSchema, COMPANY, "blinded");

const byReference = tuple({ company: acct, reference: deliveryReference });
export const deliveryIndexes = keyspace(
  "deliveryIndexes",
  3406,
  byReference,
  countSchema,
  COMPANY,
  "blinded",
);

const byLot = tuple({ company: acct, lot: lotId });
const deliveredLot = tuple({ index: countSchema, ...portionFields });
/** A lot's delivery, and the goods that the customer still has. */
export const deliveredLots = keyspace("deliveredLots", 3407, byLot, deliveredLot, COMPANY, "blinded");

/** OP-4: by token. A replaced token has `goods` instead of the note, so that the sender cannot hide their warnings. */
export const deliveryLinks = keyspace(
  "deliveryLinks",
  3408,
  digestSchema,
  tuple({ note: optional(deliveryNote), goods: trailing(list(deliveredGoods, 1, DELIVERY_ITEMS_MAX)) }),
  "label",
);

const PRIVATE_KEYSPACES = [
  partnerLists,
  outsidePartners,
  partnerIndexes,
  partnerKeys,
  outsideDeliveries,
  deliveryCounts,
  deliveryIndexes,
  deliveredLots,
];

export const partnersManifest = {
  name: "partners",
  keyspaces: [...PRIVATE_KEYSPACES, deliveryLinks],
  commands: {
    partner: "Keep a private list of partners outside the network",
    delivery: "Deliver to customers outside the network",
  },
  refusals: {},
  staffAreas: { orders: { reads: PRIVATE_KEYSPACES.map((it) => it.name), events: ["partner", "delivery"] } },
} as const satisfies Manifest;
