import {
  Amount,
  boolean,
  Duration,
  idSchema,
  Nanos,
  optional,
  trailing,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import {
  acct,
  choice,
  countSchema,
  currencyCode,
  entity,
  isAmong,
  keyspace,
  type Manifest,
  recordParties,
} from "@touchmark/engine";
import { ownerOfVersion, versionId } from "./designs.ts";

export const licenceId = idSchema("licn");

export const licenceSubject = variant({
  version: [1, { id: versionId }],
  kit: [2, { id: idSchema("kit") }],
});

/** RM-1: `used` counts the units of the period that began at `periodStart`, and `total` those of all periods. */
const remanufactureTerms = tuple({
  quota: countSchema,
  period: Duration.schema,
  periodStart: Nanos.schema,
  used: countSchema,
  total: countSchema,
  currency: currencyCode,
  royalty: Amount.schema,
});
export type RemanufactureTerms = ValueOf<typeof remanufactureTerms>;

/** The period that contains `now`, and its used quota. Unused quota does not carry over. */
export function remanufactureQuotaAt(
  { period, periodStart, used }: RemanufactureTerms,
  now: Nanos,
): Pick<RemanufactureTerms, "periodStart" | "used"> {
  const elapsed = now - periodStart;
  return elapsed < period
    ? { periodStart, used }
    : { periodStart: Nanos.of(now - (elapsed % period)), used: 0 };
}

const licence = tuple({
  subject: licenceSubject,
  /** For a kit licence, the kit's version. */
  version: versionId,
  grantor: acct,
  grantee: acct,
  /** Whether the grantee took the licence itself (`licence.take`). It is then the grantee's open object. */
  taken: boolean,
  /** Restricts the licence to one machine. */
  machine: optional(idSchema("mach")),
  /** Restricts the licence to one order. */
  order: optional(idSchema("ordr")),
  /** `quota` is the number of units that may be made. Invariant: used + reserved ≤ quota. */
  quota: countSchema,
  used: countSchema,
  reserved: countSchema,
  /** Remaining allowances for scrap and for test units. Neither counts against the quota. */
  scrapLeft: countSchema,
  testLeft: countSchema,
  grantedAt: Nanos.schema,
  until: Nanos.schema,
  status: choice(["ACTIVE", "REVOKED", "EXPIRED"]),
  /** Set on a licence to remanufacture, whose `quota` of new units is zero. */
  remanufacture: trailing(remanufactureTerms),
  /** D-10: the later owner of the design that revoked the licence. Not even its reserved units can be made. */
  stoppedBy: trailing(acct),
  /** N-872: the revocation or, if the licence was stopped later, the stop. */
  revoked: trailing(tuple({ by: acct, at: Nanos.schema })),
});
export type Licence = ValueOf<typeof licence>;
export const licences = entity(
  keyspace(
    "licences",
    88,
    licenceId,
    licence,
    // F-14: the buyer of a design checks the seller's licences before it releases a key.
    recordParties(
      "The grantor, the grantee and the licensed design's owner",
      (member, { grantor, grantee, subject }) => {
        if (isAmong(member, [grantor, grantee])) return true;
        return subject.kind === "version" && isAmong(member, [ownerOfVersion(member.state, subject.id)]);
      },
    ),
  ),
  {
    noun: "licence",
    namedBy: "version",
    columns: ["used", "quota", "status", "grantee"],
    linkIndex: 4,
  },
);

export const licencesManifest = {
  name: "licences",
  keyspaces: [licences],
  commands: { licence: "Grant licences to manufacture a design" },
  refusals: {
    LICENCE_MISMATCH: [
      440,
      "Licence does not cover this use",
      "Use a licence for this design, machine and order.",
    ],
    LICENCE_EXHAUSTED: [441, "Licence has too little quota left", "Make fewer units or get another licence."],
    LICENCE_GRANT_REQUIRED: [
      442,
      "Making this needs its owner's consent",
      "Ask the owner to let you make the part, or to grant a licence for the design.",
    ],
  },
  staffAreas: { goods: { reads: ["licences"], events: ["licence"] } },
} as const satisfies Manifest;
