/** Warranty records. A warranty follows its unit to every later owner. The warrantor is the party that owes it. */
import {
  boolean,
  DAY,
  Duration,
  digestSchema,
  idSchema,
  list,
  NANOSECOND,
  Nanos,
  optional,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import {
  acct,
  choice,
  countSchema,
  entity,
  isAmong,
  keyParties,
  keyspace,
  type Manifest,
  recordParties,
} from "@touchmark/engine";
import { priceSchema } from "./materials.ts";
import { passportReaders, unitId } from "./units.ts";

export const UNIT_WARRANTIES_MAX = 4;

/** The warranty that a remanufacturer or repairer gives with its work. */
export const warrantyTerms = tuple({
  term: Duration.schema,
  arbiter: acct,
  fee: priceSchema,
});
export type WarrantyTerms = ValueOf<typeof warrantyTerms>;

const WARRANTY_TERM_MAX = Duration.of(100n * 365n * DAY);

/** The term of a design's warranty. The limit keeps every end date representable. */
export function boundedTerm(term: Duration): Duration {
  return term < WARRANTY_TERM_MAX ? term : WARRANTY_TERM_MAX;
}

/** RM-2, RM-3: remanufacture gives at least the full term, and other work at most half of it. */
export function warrantyTermRange(
  basis: Warranty["basis"],
  designTerm: Duration,
): { readonly min: Duration; readonly max: Duration } {
  const full = boundedTerm(designTerm);
  if (basis === "remanufactured") return { min: full, max: WARRANTY_TERM_MAX };
  return { min: NANOSECOND, max: Duration.of(full / 2n) };
}

export const warrantyFields = {
  /** Counts the unit's warranties from 1. */
  number: countSchema,
  basis: choice(["original", "remanufactured", "reconditioned", "repaired"]),
  warrantor: acct,
  /** Absent if each dispute draws its own. */
  arbiter: optional(acct),
  /** The arbiter's fee. The side that loses a ruling pays it. */
  fee: priceSchema,
  until: Nanos.schema,
} as const;
const warranty = tuple({
  ...warrantyFields,
  from: Nanos.schema,
  isUnhonoured: boolean,
  /** L-54: the total length of pauses before `from`. */
  pausedBefore: Duration.schema,
});
export type Warranty = ValueOf<typeof warranty>;

const warranties = tuple({
  /** The number of the latest warranty. */
  issued: countSchema,
  /** RM-10: whether the original warranty has started, or a remanufacture has taken its place. */
  hasOriginalStarted: boolean,
  /** Oldest first. An expired warranty stays until the next one starts. */
  warranties: list(warranty, 1, UNIT_WARRANTIES_MAX),
});
export const unitWarranties = keyspace("unitWarranties", 245, unitId, warranties, passportReaders);

export const warrantyClaimId = idSchema("wclm");
export const remedySchema = choice(["none", "repair", "replacement", "refund"]);
export const CLAIM_OUTCOMES = ["HONOURED", "REJECTED", "UNHONOURED", "UNDECIDED", "WITHDRAWN"] as const;

const warrantyClaim = tuple({
  unit: unitId,
  /** The warranty's number. Its warrantor, arbiter and fee are copied, because a later warranty can replace it. */
  warranty: countSchema,
  claimant: acct,
  warrantor: acct,
  /** Absent during a draw. */
  arbiter: optional(acct),
  /** AR-6: whether a backup takes over if the arbiter does not rule in time. */
  hasBackup: boolean,
  fee: priceSchema,
  /** Identifies the claimant's description of the defect. */
  digest: digestSchema,
  answer: optional(tuple({ remedy: remedySchema, refund: priceSchema, digest: digestSchema })),
  /** Each side stakes the fee: the warrantor when it answers, and the claimant when it disputes the answer. */
  warrantorStake: optional(idSchema("hold")),
  claimantStake: optional(idSchema("hold")),
  openedAt: Nanos.schema,
  /** When the current status ends. Absent once the status is final. */
  until: optional(Nanos.schema),
  status: choice(["OPEN", "ANSWERED", "DISPUTED", ...CLAIM_OUTCOMES]),
});
export type WarrantyClaim = ValueOf<typeof warrantyClaim>;
export const warrantyClaims = entity(
  keyspace(
    "warrantyClaims",
    246,
    warrantyClaimId,
    warrantyClaim,
    recordParties("The claimant, the warrantor and the arbiter", (member, it) =>
      isAmong(member, [it.claimant, it.warrantor, it.arbiter]),
    ),
  ),
  {
    noun: "warranty",
    path: "warranty-claims",
    columns: ["unit", "status", "until", "warrantor"],
    linkIndex: 31,
  },
);

/** RM-12: the key includes the claimant, so that a previous owner's claim cannot block the current owner. */
export const openWarrantyClaims = keyspace(
  "openWarrantyClaims",
  247,
  tuple({ unit: unitId, claimant: acct }),
  warrantyClaimId,
  keyParties("The claimant", ({ claimant }) => [claimant]),
  "blinded",
);

/** RM-15: the number of a participant's warranties with an unhonoured claim. Absent if zero. */
export const unhonouredWarranties = keyspace("unhonouredWarranties", 248, acct, countSchema, "public");

export const warrantiesManifest = {
  name: "warranties",
  keyspaces: [unitWarranties, warrantyClaims, openWarrantyClaims, unhonouredWarranties],
  commands: { warranty: "Make, answer and arbitrate warranty claims" },
  refusals: {
    WARRANTY_TERM: [
      1450,
      "Warranty term does not fit the work",
      "Use a term from `min` to `max` in the error details. Only remanufacture gives the full term.",
    ],
    NO_WARRANTY: [
      1451,
      "Unit has no such warranty in force",
      "Check the unit's warranties and their end dates.",
    ],
    REMEDY_MISMATCH: [
      1452,
      "Remedy and refund do not match",
      "Give an amount if the remedy is `refund`, and only then.",
    ],
  },
  staffAreas: {
    goods: { reads: ["unitWarranties", "warrantyClaims", "openWarrantyClaims"], events: ["warranty"] },
  },
} as const satisfies Manifest;
