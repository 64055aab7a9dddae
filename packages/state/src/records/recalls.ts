/**
 * Recall records. A recall marks its source, and each extension marks one more lot or job. All of them are public,
 * so that anyone can prove that a subject is marked, or that it is not.
 */
import {
  Amount,
  binary,
  boolean,
  digestSchema,
  type Id,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  text,
  trailing,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { keyspace } from "../store/keyspace.ts";
import { canRead, isAmong } from "../store/visibility.ts";
import { versionId } from "./designs.ts";
import { jobId } from "./fabrication.ts";
import { choice, countSchema, currencyCode } from "./fields.ts";
import { acct } from "./identity.ts";
import { entity, type Manifest } from "./manifest.ts";
import { lotId } from "./materials.ts";
import { CHILDREN_MAX, unitId, units } from "./units.ts";

export const recallId = idSchema("rcll");
const machineId = idSchema("mach");

export const RECALL_UNITS_MAX = 64;
export const RECALL_REASON_BYTES_MAX = 200;
/** RC-4: consensus reads at most this many marks of one subject. */
export const MARKS_CHECKED_MAX = 8;

export const recallSource = variant({
  version: [1, { id: versionId }],
  job: [2, { id: jobId }],
  lot: [3, { id: lotId }],
  /** The jobs that ran on the machine at any time from `from` to `to`. */
  machine: [4, { id: machineId, from: Nanos.schema, to: Nanos.schema }],
  units: [5, { ids: list(unitId, 1, RECALL_UNITS_MAX) }],
});
export type RecallSource = ValueOf<typeof recallSource>;

export const recallReason = text(1, RECALL_REASON_BYTES_MAX);

const recall = tuple({
  issuer: acct,
  /** Whether the issuer made the source or certified it. */
  as: choice(["producer", "certifier"]),
  source: recallSource,
  /** The defect and what holders should do, as the passport shows it. */
  reason: recallReason,
  /** The digest of the full recall notice. */
  notice: optional(digestSchema),
  openedAt: Nanos.schema,
  status: choice(["OPEN", "WITHDRAWN"]),
});
export type Recall = ValueOf<typeof recall>;
export const recalls = entity(keyspace("recalls", 220, recallId, recall, "public"), {
  noun: "recall",
  columns: ["status", "issuer", "reason"],
  linkIndex: 26,
});

const recallSubject = variant({
  version: [1, { id: versionId }],
  job: [2, { id: jobId }],
  lot: [3, { id: lotId }],
  machine: [4, { id: machineId }],
  unit: [5, { id: unitId }],
});
export type RecallSubject = ValueOf<typeof recallSubject>;

// RC-2: each subject has an append-only list of marks. A bounded list would let one issuer fill it and keep
// another issuer's recall out.

/** The length of each subject's list. Absent if the subject has never been marked. */
export const recallCounts = keyspace(
  "recallCounts",
  221,
  recallSubject,
  integer(1, Number.MAX_SAFE_INTEGER),
  "public",
);
export const recallMarks = keyspace(
  "recallMarks",
  222,
  tuple({ subject: recallSubject, index: countSchema }),
  recallId,
  "public",
);
/** The index of a recall in a subject's list. */
export const recallMarkIndexes = keyspace(
  "recallMarkIndexes",
  223,
  tuple({ recall: recallId, subject: recallSubject }),
  countSchema,
  "public",
);

/** RC-3: one step from a marked record to a record that was made from it. */
export const recallLink = variant({
  lotToLot: [1, { from: lotId, to: lotId }],
  lotToJob: [2, { from: lotId, to: jobId }],
  machineToJob: [3, { from: machineId, to: jobId }],
  unitToLot: [4, { from: unitId, to: lotId }],
});
export type RecallLink = ValueOf<typeof recallLink>;

const affectedParts = tuple({
  /** The number of direct parts whose `isCounted` is true. */
  count: integer(0, CHILDREN_MAX),
  /** Whether the unit's assembly counts this unit. */
  isCounted: boolean,
});
export type AffectedParts = ValueOf<typeof affectedParts>;
/** RC-5: absent if `count` is 0 and `isCounted` is false. */
export const recalledParts = keyspace("recalledParts", 224, unitId, affectedParts, "public");

const jobPeriod = tuple({
  /** When the job started. */
  from: Nanos.schema,
  /** When the job last made a unit, or else when it started. */
  to: Nanos.schema,
});
export type JobPeriod = ValueOf<typeof jobPeriod>;
/** Absent for a job that has not started. Unlike the job, it is public, so that anyone can check a machine recall. */
export const jobPeriods = keyspace("jobPeriods", 225, jobId, jobPeriod, "public");

/** RC-6: the number of marks that the recipient of a unit has seen. */
export const recallAcknowledgement = trailing(countSchema);

const recallFund = tuple({
  currency: currencyCode,
  perUnit: Amount.schema,
  /** Always holds a positive multiple of `perUnit`. */
  hold: idSchema("hold"),
  until: Nanos.schema,
});
export type RecallFund = ValueOf<typeof recallFund>;
export const recallFunds = keyspace("recallFunds", 226, recallId, recallFund, "public");

export const recallRemedy = variant({
  /** `report` is the digest of the repair report. */
  repair: [1, { report: digestSchema }],
  replacement: [2, { unit: unitId }],
  refund: [3, { currency: currencyCode, amount: Amount.schema }],
});
export type Remedy = ValueOf<typeof recallRemedy>;
export const remedyKind = choice(["repair", "replacement", "refund"]);

const remedyKey = tuple({ recall: recallId, unit: unitId });

export const remedyOffers = keyspace(
  "remedyOffers",
  227,
  remedyKey,
  tuple({ remedy: recallRemedy, until: Nanos.schema }),
  {
    who: "The recall's issuer, and the readers of the unit",
    includes: (member, { key }) =>
      isAmong(member, [member.state.get(recalls, key.recall)?.issuer]) || canRead(member, units, key.unit),
  },
);

const acceptedRemedy = tuple({ kind: remedyKind, at: Nanos.schema });
export type AcceptedRemedy = ValueOf<typeof acceptedRemedy>;
export const remedies = keyspace("remedies", 228, remedyKey, acceptedRemedy, "public");

export const CODE_NONCE_BYTES = 16;
export const codeNonce = binary(CODE_NONCE_BYTES);

const scratchCode = tuple({
  /** The Ed25519 public key whose private key is printed under the scratch-off layer. */
  key: binary(32),
  /** `nonce` lets the first checker recognise the use as its own. */
  firstUse: optional(tuple({ at: Nanos.schema, nonce: codeNonce })),
});
export type ScratchCode = ValueOf<typeof scratchCode>;
export const scratchCodes = keyspace("scratchCodes", 229, unitId, scratchCode, "public");

/** The subjects that a recall marks when it opens. */
export function subjectsOfSource(source: RecallSource): readonly RecallSubject[] {
  if (source.kind === "units") return source.ids.map((id) => ({ kind: "unit", id }));
  return [source.kind === "machine" ? { kind: "machine", id: source.id } : source];
}

/** RC-4: the subjects whose marks apply to a unit. */
export function subjectsOfUnit(
  id: Id<"unit">,
  { job, version }: { readonly job: Id<"job">; readonly version: Id<"vers"> },
): readonly RecallSubject[] {
  return [
    { kind: "unit", id },
    { kind: "job", id: job },
    { kind: "version", id: version },
  ];
}

export const recallsManifest = {
  name: "recalls",
  keyspaces: [
    recalls,
    recallCounts,
    recallMarks,
    recallMarkIndexes,
    recalledParts,
    jobPeriods,
    recallFunds,
    remedyOffers,
    remedies,
    scratchCodes,
  ],
  commands: {
    recall: "Recall defective products and remedy them",
    code: "Authenticate low-value units with scratch-off codes",
  },
  refusals: {
    RECALL_UNACKNOWLEDGED: [
      1300,
      "Unit is recalled or contains a recalled part",
      "Read the recall in the unit's passport, then repeat the request and acknowledge the recall.",
    ],
    RECALL_LINK_INVALID: [
      1301,
      "The link does not lead from a recalled record to one made from it",
      "Submit the links in order, starting from the recall's source.",
    ],
    NOT_RECALLED: [
      1302,
      "The recall has not reached this unit",
      "Check the unit's id, or extend the recall to the unit first.",
    ],
    RECALL_FUNDED: [
      1303,
      "Recall has an open refund fund",
      "Wait until the fund's deadline, or ask a validator to propose the withdrawal.",
    ],
    ALREADY_REMEDIED: [1304, "Unit has already had a remedy in this recall", "Check the unit's id."],
    REMEDY_NOT_OFFERED: [1305, "This remedy is not on offer", "Ask the recall's issuer to offer it."],
    REPLACEMENT_RECALLED: [1306, "Replacement is recalled too", "Offer a unit that no recall affects."],
    CODE_INVALID: [1310, "Code does not belong to this unit", "Check the code for typing errors."],
    CODE_USED: [1311, "Code has already been used", "Check the code to see when it was first used."],
  },
} as const satisfies Manifest;
