/** The fields that a summary takes from each kind of record. The compiler checks them against the records' schemas. */

import { type Id, propertiesOf, type ValueOf } from "@touchmark/core";
import {
  bids,
  certificates,
  creditNotes,
  designVersions,
  holds,
  invoices,
  jobs,
  kits,
  licences,
  offers,
  orders,
  programmes,
  publicLots,
  publicSeals,
  publicUnits,
  purchaseOrders,
  receivables,
  rfqs,
  shipments,
  unitOfVersion,
} from "@touchmark/state";
import { currencyOfRecord } from "../runtime/input.ts";

/** Prefers the public part of a record, which a node cannot deny to an honest caller. */
export const KEYSPACES = {
  bid: bids,
  cert: certificates,
  crdn: creditNotes,
  hold: holds,
  inv: invoices,
  job: jobs,
  kit: kits,
  licn: licences,
  lot: publicLots,
  offr: offers,
  ordr: orders,
  pord: purchaseOrders,
  prog: programmes,
  rcv: receivables,
  rfq: rfqs,
  seal: publicSeals,
  ship: shipments,
  unit: publicUnits,
  vers: designVersions,
};

export type TypedKind = keyof typeof KEYSPACES;
export type Records = { readonly [Kind in TypedKind]: ValueOf<(typeof KEYSPACES)[Kind]["value"]> };

export function isTypedKind(kind: string): kind is TypedKind {
  return Object.hasOwn(KEYSPACES, kind);
}

/** Each role with the word before its party, in the order in which a summary names them. */
export const PARTY_WORDS = [
  ["supplier", "from"],
  ["sender", "from"],
  ["creditor", "from"],
  ["bidder", "from"],
  ["receiver", "to"],
  ["buyer", "for"],
  ["payee", "for"],
  ["grantee", "for"],
  ["maker", "by"],
] as const;

type Parties = { readonly [Role in (typeof PARTY_WORDS)[number][0]]?: Uint8Array | undefined };

export interface RecordFacts extends Parties {
  readonly outsideSupplier?: Uint8Array | undefined;
  readonly unit?: string;
  readonly currency?: string | undefined;
  /** The record has the unit of this version. */
  readonly version?: Id<"vers">;
  /** The record has the currency of this RFQ. */
  readonly rfq?: Id<"rfq">;
}

/** Name each field. If a whole record were returned, a renamed field would still compile. */
const FACTS: { readonly [Kind in TypedKind]: (record: Records[Kind]) => RecordFacts } = {
  bid: ({ bidder, rfq }) => ({ bidder, rfq }),
  cert: () => ({}),
  crdn: ({ supplier, buyer }) => ({ supplier, buyer }),
  hold: ({ owner, currency }) => ({ payee: owner.kind === "parties" ? owner.payee : undefined, currency }),
  inv: ({ creditor, currency }) => ({ creditor, currency }),
  job: ({ maker, version, currency }) => ({ maker, version, currency }),
  kit: ({ version, currency }) => ({ version, currency }),
  licn: ({ grantee }) => ({ grantee }),
  lot: ({ unit }) => ({ unit }),
  offr: ({ maker, agreement: { version, currency } }) => ({ maker, version, currency }),
  ordr: ({ terms: { buyer, maker, version, currency } }) => ({ buyer, maker, version, currency }),
  pord: ({ outsideSupplier, supplier, buyer, currency }) => ({ outsideSupplier, supplier, buyer, currency }),
  prog: ({ unit }) => ({ unit }),
  rcv: ({ currency }) => ({ currency }),
  rfq: ({ buyer, agreement: { currency } }) => ({ buyer, currency }),
  seal: () => ({}),
  ship: ({ sender, receiver }) => ({ sender, receiver }),
  unit: ({ maker }) => ({ maker }),
  vers: (version) => ({ unit: unitOfVersion(version), currency: version.currency }),
};

export function typedFacts<Kind extends TypedKind>(kind: Kind, record: Records[Kind]): RecordFacts {
  return FACTS[kind](record);
}

/** For a kind without typed facts, such as that of a custom module, the names of the fields decide. */
export function factsByName(record: unknown): RecordFacts {
  const own = propertiesOf(record);
  const { payee } = propertiesOf(own["owner"]);
  const fields: typeof own = { payee, ...own, ...propertiesOf(own["terms"]) };
  const roles = ["outsideSupplier", ...PARTY_WORDS.map(([role]) => role)];
  const parties = roles.flatMap((role) => {
    const party = fields[role];
    return party instanceof Uint8Array ? [[role, party] as const] : [];
  });
  return { ...Object.fromEntries(parties), currency: currencyOfRecord(record) };
}
