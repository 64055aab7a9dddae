/** Lot records. Their quantities account for all of a lot's material, whether left, used, moved or lost. */
import {
  Amount,
  boolean,
  digestSchema,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  Quantity,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { keyspace, withProjection } from "../store/keyspace.ts";
import { isAmong, recordParties } from "../store/visibility.ts";
import { certificateId, className, programmeId, unitName } from "./certification.ts";
import { choice, currencyCode } from "./fields.ts";
import { acct } from "./identity.ts";
import { entity, type Manifest } from "./manifest.ts";

export const lotId = idSchema("lot");

export const PARENTS_MAX = 32;
export const PARTS_MAX = 16;
export const CERTIFICATES_MAX = 16;
export const PRODUCERS_MAX = 16;

export const priceSchema = optional(tuple({ currency: currencyCode, amount: Amount.schema }));
export type Price = ValueOf<typeof priceSchema>;

const offer = tuple({ to: acct, price: priceSchema, until: Nanos.schema });

const recyclingFields = {
  /** RM-9: the recycled fraction of the material, in basis points. Absent if zero. */
  recycledBps: trailing(integer(1, 10_000)),
  /** RM-8: the unit whose recycling created this lot. Lots that are split or merged from it have `parents`. */
  recycledFrom: trailing(idSchema("unit")),
} as const;

const lot = tuple({
  owner: acct,
  /** U-25: those who registered its material, if they had consented to be named. */
  suppliers: list(acct, 0, PRODUCERS_MAX),
  class: className,
  unit: unitName,
  /** B-1: registered = left + consumed + moved (to other lots) + lost, and reserved ≤ left. */
  registered: Quantity.schema,
  left: Quantity.schema,
  reserved: Quantity.schema,
  consumed: Quantity.schema,
  moved: Quantity.schema,
  lost: Quantity.schema,
  programme: optional(programmeId),
  /** Empty for a registered lot, one entry for a split, several for a merge. */
  parents: list(lotId, 0, PARENTS_MAX),
  /** Certificates with the verdict PASS. Sorted by id after a merge. */
  certificates: list(certificateId, 0, CERTIFICATES_MAX),
  /** Certificates with the verdict FAIL. Merging never drops them. */
  findings: list(certificateId, 0, CERTIFICATES_MAX),
  producedAt: Nanos.schema,
  bestBefore: optional(Nanos.schema),
  digest: digestSchema,
  registeredAt: Nanos.schema,
  /** Whether the lot has ever changed owner. */
  transferred: boolean,
  offer: optional(offer),
  /** B-2: also applies to an EXHAUSTED lot, whose material may be in units or in other lots. */
  isBlocked: boolean,
  status: choice(["OPEN", "OFFERED", "BLOCKED", "EXHAUSTED", "WITHDRAWN"]),
  ...recyclingFields,
});
export type Lot = ValueOf<typeof lot>;

/** U-21: the summary of a lot and its ancestors that an open passport shows. A programme would name the supplier. */
const publicLot = tuple({
  suppliers: list(acct, 0, PRODUCERS_MAX),
  class: className,
  unit: unitName,
  certificates: list(certificateId, 0, CERTIFICATES_MAX),
  findings: list(certificateId, 0, CERTIFICATES_MAX),
  producedAt: Nanos.schema,
  bestBefore: optional(Nanos.schema),
  isBlocked: boolean,
  recycledBps: recyclingFields.recycledBps,
});
export type PublicLot = ValueOf<typeof publicLot>;
export const publicLots = keyspace("publicLots", 41, lotId, publicLot, "label");

const lotSpace = keyspace(
  "lots",
  40,
  lotId,
  lot,
  recordParties("The owner, and the recipient of a pending offer", (member, it) =>
    isAmong(member, [it.owner, it.offer?.to]),
  ),
  "blinded",
);
export const lots = entity(
  withProjection(lotSpace, publicLots, (it) => it),
  {
    noun: "lot",
    columns: ["class", "left", "unit", "status", "owner"],
    linkIndex: 12,
  },
);

/**
 * Sorted ids: the participant that registered or merged the lot, and the producers of any merged lots. They are not
 * in the lot's record, because its buyer must not learn the seller's suppliers.
 */
export const lotProducers = keyspace(
  "lotProducers",
  758,
  lotId,
  list(acct, 1, PRODUCERS_MAX),
  "operator",
  "blinded",
);

export const materialsManifest = {
  name: "materials",
  keyspaces: [lots, publicLots, lotProducers],
  commands: { lot: "Track lots of material" },
  refusals: {
    QUANTITY_ZERO: [300, "Quantity is zero", "Use a positive quantity."],
    QUANTITY_EXCEEDED: [301, "Quantity exceeds what is available", "Use a smaller quantity."],
    LOTS_MISMATCH: [302, "Lots are not compatible", "Use lots of the same class, unit and programme."],
    LOT_RESERVED: [303, "Part of the lot is reserved for a job", "Wait until the job ends."],
    LOT_ALREADY_USED: [304, "Cannot withdraw a lot that has been used", "Write it off with `lot.lose`."],
    TERMS_CHANGED: [
      305,
      "The price or the terms have changed",
      "Check the current terms, then repeat the request if you accept them.",
    ],
  },
} as const satisfies Manifest;
