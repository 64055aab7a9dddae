/**
 * Recall records: the notice, its private source, and the marks on everything that it has reached. The code that
 * maintains them is in shared/warnings.
 *
 * A notice is one lasting warning, such as a recall, a certifier's block or a failed inspection. All use the type
 * `Recall`, and differ in their `cause`. A subject is a record that a notice can apply to, and the source names the
 * first subjects. A mark says that one notice applies to one subject. A forward link leads from a subject to a record
 * that was made from it, or may contain it:
 *
 *   lot --> job --> unit        lot --> split or merged lot        version or machine --> job
 *
 * A notice spreads along those links, and its withdrawal follows them in the same way. Their number has no limit, so a
 * timer does that work in bounded steps, from one queue of tasks for each participant. A new record copies the marks
 * of its inputs, and an assembly shows the marks of its installed parts.
 *
 * These must stay true:
 *
 * - A notice names no lot, job, machine or unit, and participants cannot read the links. A recall would otherwise
 *   publish its issuer's suppliers, customers and volumes.
 * - Links are only ever added. A withdrawal could otherwise miss a record that the notice had marked.
 * - A subject has at most one mark for each notice. Its marks fill the indexes below `open` in `recallCounts`, and
 *   `recallMarkIndexes` is their inverse, so a client can prove that it has read them all.
 * - A missing mark does not prove that goods are unaffected. A notice can still be spreading, or a copy pending. A
 *   version's marks also apply to its units without a copy (`subjectsOfUnit`).
 */

import {
  Amount,
  binary,
  boolean,
  digestSchema,
  type Id,
  idSchema,
  list,
  Nanos,
  optional,
  text,
  trailing,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import {
  type ActionOf,
  acct,
  actionFormat,
  canRead,
  choice,
  countSchema,
  currencyCode,
  type Entry,
  entity,
  isAmong,
  keyParties,
  keyspace,
  type Manifest,
  type Parties,
  recordParties,
  SINGLETON_SCHEMA,
  URGENT_RULE,
} from "@touchmark/engine";
import { versionId } from "./designs.ts";
import { jobId, jobs } from "./fabrication.ts";
import { lotId, portionFields } from "./materials.ts";
import { partChangesField, unitId, units } from "./units.ts";

export const recallId = idSchema("rcll");
const machineId = idSchema("mach");

export const RECALL_UNITS_MAX = 64;
export const RECALL_JOBS_MAX = 1_024;
export const RECALL_REASON_BYTES_MAX = 200;
/** RC-13: an operation reads at most this many marks of one record, and copies at most this many from each input. */
export const INHERITED_MARKS_MAX = 16;
/** RC-18: how many recalls of one issuer can mark one record without a surcharge. Each cause counts separately. */
export const ISSUER_MARKS_MAX = 16;
/** RC-13: how many marks a new unit gets from its version. */
export const VERSION_MARKS_MAX = 4;

export const recallSource = variant({
  version: [1, { id: versionId }],
  job: [2, { id: jobId }],
  lot: [3, { id: lotId }],
  /** The jobs that ran on the machine at any time from `from` to `to`. */
  machine: [4, { id: machineId, from: Nanos.schema, to: Nanos.schema }],
  units: [5, { ids: list(unitId, 1, RECALL_UNITS_MAX) }],
  /** RC-30: the timer marks these jobs. */
  jobs: [39, { ids: list(jobId, 1, RECALL_JOBS_MAX) }],
});
export type RecallSource = ValueOf<typeof recallSource>;

export const recallReason = text(1, RECALL_REASON_BYTES_MAX);

/** RC-15, RC-19: every lasting warning spreads like a recall. */
export const markCause = choice(["recall", "block", "failure", "breach", "readings", "seal", "correction"]);
export type MarkCause = ValueOf<typeof markCause>;

/** RC-19: these notices show only their author's role, and are not listed. */
export function isQualityCause(cause: MarkCause): boolean {
  return cause !== "recall" && cause !== "block";
}

/** RC-16: the notice. It names no lot, job, machine or unit, and no company but the issuer. */
const recall = tuple({
  /** RC-19: for a quality notice, the network's account. `qualitySources` has the author. */
  issuer: acct,
  /** The author's relation to the goods when it opened the notice. */
  as: choice(["producer", "certifier", "laboratory", "owner", "sender", "carrier", "receiver", "verifier"]),
  cause: markCause,
  /** The product, if the source belongs to one version of a listed design. */
  version: optional(versionId),
  /** The defect and what holders should do, as the passport shows it. */
  reason: recallReason,
  /** The digest of the full recall notice. */
  notice: optional(digestSchema),
  openedAt: Nanos.schema,
  /** Whether the recall, or its withdrawal, has yet to reach some records. */
  isSpreading: boolean,
  status: choice(["OPEN", "WITHDRAWN"]),
  /** RC-16: the issuer does not speak for the design, so only the pages of its own GTINs show the notice. */
  isByOtherMaker: trailing(boolean),
});
export type Recall = ValueOf<typeof recall>;
const noticeSpace = keyspace("recalls", 220, recallId, recall, {
  ...recordParties<Id<"rcll">, Recall>("The issuer", (member, it) => isAmong(member, [it.issuer])),
  shared: {
    when: { public: "if it is a recall or a block", label: "" },
    audience: (_, { value }) => (value === undefined || isQualityCause(value.cause) ? "label" : "public"),
  },
});
export const recalls = entity(noticeSpace, {
  noun: "recall",
  namedBy: "reason",
  columns: ["status", "issuer", "reason"],
  linkIndex: 26,
});

export const recallSources = keyspace("recallSources", 710, recallId, recallSource, {
  who: "The recall's issuer",
  includes: (member, { key }) => isAmong(member, [member.state.get(recalls, key)?.issuer]),
});

/** RC-15: the recall that spreads the block of each blocked lot. */
export const lotBlocks = keyspace("lotBlocks", 711, lotId, recallId, "label");

export const recallSubject = variant({
  version: [1, { id: versionId }],
  job: [2, { id: jobId }],
  lot: [3, { id: lotId }],
  machine: [4, { id: machineId }],
  unit: [5, { id: unitId }],
  /** RC-16: the page of a product. Its marks are recalls of some or all of the version's units. */
  product: [6, { id: versionId }],
});
export type RecallSubject = ValueOf<typeof recallSubject>;

/** As many as the items of a shipment. */
export const QUALITY_SUBJECTS_MAX = 256;

const qualitySource = tuple({
  originator: acct,
  subjects: list(recallSubject, 1, QUALITY_SUBJECTS_MAX),
  /** QU-5: the standard under which a laboratory or a certifier found the failure. */
  standard: trailing(idSchema("stnd")),
  /** QU-2: the lot that its owner inspected, and how many links it had before. Only ledger version 1 used `since`. */
  inspected: trailing(tuple({ lot: lotId, links: countSchema, since: trailing(Nanos.schema) })),
  /** SE-6: the seal that was opened or cloned. */
  seal: trailing(idSchema("seal")),
  /** RC-15: the certifier whose block started this notice. */
  blocker: trailing(acct),
});
export type QualitySource = ValueOf<typeof qualitySource>;

/** RC-19: the goods that a quality notice marked first, and its author, which pays for the spreading. */
export const qualitySources = keyspace("qualitySources", 719, recallId, qualitySource, "operator", "blinded");

/** QU-2: the lot to which the owner's incoming failure moved this lot's goods. */
export const failedSplits = keyspace(
  "failedSplits",
  3700,
  tuple({ owner: acct, lot: lotId }),
  lotId,
  keyParties("The company that inspected the lot", (key) => [key.owner]),
  "blinded",
);

// RC-2: each subject has a list of its open marks. A bounded list would let one issuer fill it and keep another
// issuer's recall out.

const markCounts = tuple({
  /** The length of the list. */
  open: countSchema,
  /** How many of those marks are blocks. */
  blocks: countSchema,
  /** RC-6: how many marks the subject has ever had. */
  added: countSchema,
  /** RC-13: the timer has yet to copy some marks to the subject, or to one of its installed parts. */
  isPending: boolean,
  /** QU-4: how many of the open marks are resolved failures. Absent if zero. */
  resolved: trailing(countSchema),
});
export type MarkCounts = ValueOf<typeof markCounts>;
/** Absent if the subject has never been marked. */
export const recallCounts = keyspace("recallCounts", 221, recallSubject, markCounts, "label");

/** QU-3: what an owner can decide about a failure. */
export const OWNER_DECISIONS = ["useAsIs", "rework", "return", "scrap"] as const;
const markDecision = choice([...OWNER_DECISIONS, "accepted", "reworked"]);
export type MarkDecision = ValueOf<typeof markDecision>;

export function isResolved(decision: MarkDecision | undefined): boolean {
  return decision === "accepted" || decision === "reworked";
}

const DECISION_TEXTS: Readonly<Record<MarkDecision, string>> = {
  useAsIs: "use as is, which the laboratory has not confirmed",
  rework: "rework, which has not passed an inspection yet",
  return: "return to the supplier",
  scrap: "scrap",
  accepted: "use as is",
  reworked: "reworked, and passed a new inspection",
};

export function describeDecision({ as }: Recall, decision: MarkDecision): string {
  const author =
    as === "laboratory" && isResolved(decision) ? "the laboratory or its standards body" : "an owner";
  return `Decision by ${author}: ${DECISION_TEXTS[decision]}`;
}

/** RC-19, QU-6: the role of a quality notice's author, and the decision about one of its marks. */
export function describeReport(notice: Recall, decision: MarkDecision | undefined): string {
  const author = `Reported by ${notice.as === "owner" ? "an" : "a"} ${notice.as}`;
  return decision === undefined ? author : `${author}. ${describeDecision(notice, decision)}`;
}

export function describeMark(notice: Recall, decision: MarkDecision | undefined): string {
  return isQualityCause(notice.cause)
    ? `${notice.reason}. ${describeReport(notice, decision)}`
    : notice.reason;
}

const recallMark = tuple({
  recall: recallId,
  /** RC-5: the recall applies to an installed part, and not to the assembly itself. */
  isInPart: boolean,
  decision: trailing(markDecision),
  /** RC-3: every path from the notice's source has a "may contain" link. */
  mayContain: trailing(boolean),
});
export type RecallMark = ValueOf<typeof recallMark>;
/** The last mark takes the index of a removed one. */
export const recallMarks = keyspace(
  "recallMarks",
  222,
  tuple({ subject: recallSubject, index: countSchema }),
  recallMark,
  "label",
);
/** The index of a recall in a subject's list. */
export const recallMarkIndexes = keyspace(
  "recallMarkIndexes",
  223,
  tuple({ recall: recallId, subject: recallSubject }),
  countSchema,
  "label",
);

const issuerKey = { subject: recallSubject, issuer: acct, cause: markCause } as const;
/** RC-18: how many of an issuer's recalls mark a subject, and how many more are waiting. Absent if both are 0. */
export const issuerMarks = keyspace(
  "issuerMarks",
  713,
  tuple(issuerKey),
  tuple({ marks: countSchema, waiting: countSchema }),
  "operator",
  "blinded",
);
/** The last waiting recall takes the index of a removed one. */
export const waitingRecalls = keyspace(
  "waitingRecalls",
  714,
  tuple({ ...issuerKey, index: countSchema }),
  recallId,
  "operator",
  "blinded",
);
export const waitingIndexes = keyspace(
  "waitingIndexes",
  715,
  tuple({ recall: recallId, subject: recallSubject }),
  countSchema,
  "operator",
  "blinded",
);

/** RC-18: how often a unit was repaired under an issuer's recalls. */
export const repairCounts = keyspace(
  "repairCounts",
  718,
  tuple({ unit: unitId, issuer: acct }),
  countSchema,
  "operator",
  "blinded",
);

/** RC-7: each issuer's recalls, in the order in which it opened them. */
export const issuedRecalls = keyspace(
  "issuedRecalls",
  716,
  tuple({ issuer: acct, index: countSchema }),
  recallId,
  "operator",
  "blinded",
);

/** RC-17: present once the producer has accepted the certifier's certificate. `until` is its expiry. */
export const recallConsents = keyspace(
  "recallConsents",
  717,
  tuple({ subject: recallSubject, producer: acct, certifier: acct }),
  tuple({ until: optional(Nanos.schema) }),
  keyParties("The producer and the certifier", (key) => [key.producer, key.certifier]),
  "blinded",
);

/** RC-12: present while any marks have yet to be added or removed. It has no size, which would count production. */
export const recallBacklog = keyspace(
  "recallBacklog",
  712,
  SINGLETON_SCHEMA,
  tuple({ since: Nanos.schema }),
  "public",
);

/** RC-3: the number of records that were made from a subject. Absent if there are none. */
export const linkCounts = keyspace("linkCounts", 703, recallSubject, countSchema, "operator", "blinded");
const linkKey = tuple({ from: recallSubject, index: countSchema });
const linkKind = choice(["contains", "mayContain", "mayContainNow"]);
/** Only a "contains" link has no author. */
const link = tuple({ kind: linkKind, to: recallSubject, author: trailing(acct) });
export type ForwardLink = ValueOf<typeof link>;
export const forwardLinks = keyspace("forwardLinks", 704, linkKey, link, "operator", "blinded");

/** RC-12: the ends of the linked list of queues that have tasks. */
const turns = tuple({ first: acct, last: acct });
export const spreadTurns = keyspace("spreadTurns", 705, SINGLETON_SCHEMA, turns, "operator");

const spreadQueue = tuple({
  /** The tasks have the indexes from `first` to `end` - 1. */
  first: countSchema,
  end: countSchema,
  /** The participant whose turn follows. */
  next: optional(acct),
  /** How many of the participant's recalls are spreading, and when it last opened one. */
  spreading: countSchema,
  openedAt: optional(Nanos.schema),
  /** CO-11, RC-15: the steps of other authors' notices that the participant has been charged for. */
  amendedSteps: countSchema,
  /** The number of the participant's entries in `issuedRecalls`. */
  issued: countSchema,
  /** RC-12: how many of its notices were withdrawn, or had to wait at their source, during its present debt. */
  wastedInDebt: trailing(countSchema),
});
export type SpreadQueue = ValueOf<typeof spreadQueue>;
export const spreadQueues = keyspace("spreadQueues", 706, acct, spreadQueue, "operator", "blinded");

const spreadTask = variant({
  /** Applies the recall to the targets of the first `left` links. `payer` has amended a job (CO-11). */
  follow: [1, { recall: recallId, from: recallSubject, left: countSchema, payer: trailing(acct) }],
  /** Recomputes the first `left` marks of an assembly. */
  recheck: [2, { unit: unitId, left: countSchema }],
  /** Copies the first `left` marks. `left` is absent until the copy starts. `paid` marks were charged for. */
  copy: [3, { from: recallSubject, link, left: optional(countSchema), paid: trailing(countSchema) }],
  /** RC-7: withdraws the issuer's first `left` recalls. */
  withdraw: [4, { issuer: acct, left: countSchema }],
  /** PC-9: shows the lot on the labels of its first `left` pages. `positions` limits this to some of its pieces. */
  labels: [
    5,
    { lot: lotId, notice: optional(recallId), left: countSchema, positions: portionFields.positions },
  ],
  /** RC-30: applies the recall to the first `left` jobs of its source. */
  jobs: [39, { recall: recallId, left: countSchema }],
});
export type SpreadTask = ValueOf<typeof spreadTask>;
const taskKey = tuple({ account: acct, index: countSchema });
export const spreadTasks = keyspace("spreadTasks", 707, taskKey, spreadTask, "operator", "blinded");

/** RC-13: the number of unfinished copies to a subject. Absent if there are none. */
export const pendingCopies = keyspace(
  "pendingCopies",
  224,
  recallSubject,
  countSchema,
  "operator",
  "blinded",
);

/** RC-13: the copies that wait for a pending input. In a queue, they would use a turn in every round. */
export const waitingCopies = keyspace(
  "waitingCopies",
  728,
  linkKey,
  tuple({ sender: acct, task: spreadTask }),
  "operator",
  "blinded",
);
export const waitingCopyCounts = keyspace(
  "waitingCopyCounts",
  729,
  recallSubject,
  countSchema,
  "operator",
  "blinded",
);

/** RC-15: the notice that stands for a block at the target of a "may contain" link. */
export const blockWarnings = keyspace(
  "blockWarnings",
  828,
  tuple({ block: recallId, subject: recallSubject }),
  recallId,
  "operator",
  "blinded",
);

/** QU-2: the lots that an open failure has reached through a recycled product. */
export const recycledFailures = keyspace(
  "recycledFailures",
  854,
  tuple({ recall: recallId, lot: idSchema("lot") }),
  boolean,
  "operator",
  "blinded",
);

/** A spreading recall's waiting tasks, those of them that its issuer pays for, and the steps charged to the issuer. */
const progress = tuple({
  tasks: countSchema,
  ownTasks: countSchema,
  steps: countSchema,
  /** CO-2: it has had tasks without a pause since this time. */
  since: Nanos.schema,
  /** RC-18: its marks can exceed the limit of its issuer. */
  hasPaidSurcharge: trailing(boolean),
});
export const spreadProgress = keyspace("spreadProgress", 708, recallId, progress, "operator", "blinded");

const JOB_READERS: Parties<Entry<Id<"job">, unknown>> = {
  who: "The readers of the job",
  includes: (member, { key }) => canRead(member, jobs, key),
};

/** RC-14: the number of marks that a job's lots have ever had. */
export const acknowledgedRecalls = trailing(countSchema);
/** RC-14: how many marks the lot had ever had when the job's maker acknowledged them. */
export const jobAcknowledgements = keyspace(
  "jobAcknowledgements",
  709,
  tuple({ job: jobId, lot: lotId }),
  countSchema,
  { who: JOB_READERS.who, includes: (member, { key }) => canRead(member, jobs, key.job) },
  "blinded",
);

const jobPeriod = tuple({
  /** When the job started. */
  from: Nanos.schema,
  /** When the job last made a unit, or else when it started. */
  to: Nanos.schema,
});
export type JobPeriod = ValueOf<typeof jobPeriod>;
/** Absent for a job that has not started. */
export const jobPeriods = keyspace("jobPeriods", 225, jobId, jobPeriod, JOB_READERS);

/** RC-6: the number of marks that the recipient of a lot or a unit has seen. */
export const recallAcknowledgement = trailing(countSchema);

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
  /** `hold` has the amount of a refund. */
  tuple({ remedy: recallRemedy, until: Nanos.schema, hold: optional(idSchema("hold")), ...partChangesField }),
  {
    who: "The recall's issuer, and the readers of the unit",
    includes: (member, { key }) =>
      isAmong(member, [member.state.get(recalls, key.recall)?.issuer]) || canRead(member, units, key.unit),
  },
  "blinded",
);

/** RC-8: the serialised lots with pieces that have come back from outside, and the units converted from them. */
export const returnedPieces = keyspace("returnedPieces", 847, recallSubject, boolean, "operator", "blinded");

/** `wasReturned` is a copy from `returnedPieces`, which the issuer cannot read. */
const refundRequest = tuple({ owner: acct, until: Nanos.schema, wasReturned: boolean });
export const refundRequests = keyspace(
  "refundRequests",
  226,
  remedyKey,
  refundRequest,
  {
    who: "The recall's issuer, and the owner that asked",
    includes: (member, { key, value }) =>
      isAmong(member, [member.state.get(recalls, key.recall)?.issuer, value?.owner]),
  },
  "blinded",
);

const acceptedRemedy = tuple({ kind: remedyKind, at: Nanos.schema });
export type AcceptedRemedy = ValueOf<typeof acceptedRemedy>;
export const remedies = keyspace("remedies", 228, remedyKey, acceptedRemedy, "label");

export const CODE_NONCE_BYTES = 16;
export const codeNonce = binary(CODE_NONCE_BYTES);

const scratchCode = tuple({
  /** The Ed25519 public key whose private key is printed under the scratch-off layer. */
  key: binary(32),
  /** `nonce` lets the first checker recognise the use as its own. */
  firstUse: optional(tuple({ at: Nanos.schema, nonce: codeNonce })),
});
export type ScratchCode = ValueOf<typeof scratchCode>;
export const scratchCodes = keyspace("scratchCodes", 229, unitId, scratchCode, "label");

/** The subjects from which a recall spreads. */
export function subjectsOfSource(source: RecallSource): readonly RecallSubject[] {
  if (source.kind === "units") return source.ids.map((id) => ({ kind: "unit", id }));
  if (source.kind === "jobs") return source.ids.map((id) => ({ kind: "job", id }));
  return [source.kind === "machine" ? { kind: "machine", id: source.id } : source];
}

/** RC-4: the subjects whose marks apply to a unit. */
export function subjectsOfUnit(
  id: Id<"unit">,
  { version }: { readonly version: Id<"vers"> },
): readonly RecallSubject[] {
  return [
    { kind: "unit", id },
    { kind: "version", id: version },
  ];
}

/** RC-6: the number that acknowledges a lot with these counts, if its recipient must give one. */
export function acknowledgementOfLot(counts: MarkCounts | undefined): number | undefined {
  return counts !== undefined && counts.open > 0 ? counts.added : undefined;
}

/** RC-14: why a job cannot use a lot with these counts, if it cannot. */
export function refusalOfMarks(counts: MarkCounts | undefined, acknowledged: number | undefined) {
  if (counts === undefined) return undefined;
  if (counts.blocks > 0) return "LOT_BLOCKED";
  // A mark that has yet to arrive could be a block.
  if (counts.isPending) return "RECALLS_PENDING";
  return counts.open > (counts.resolved ?? 0) && counts.added !== acknowledged ? "LOT_RECALLED" : undefined;
}

export const withdrawRecallAction = actionFormat({
  name: "recall.withdraw",
  number: 19,
  fields: { recall: idSchema("rcll") },
  rule: URGENT_RULE,
  target: (it) => it.recall,
});

export const withdrawAllRecallsAction = actionFormat({
  name: "recall.withdrawAll",
  number: 34,
  fields: { participant: acct },
  rule: URGENT_RULE,
  target: (it) => it.participant,
});

declare module "@touchmark/engine" {
  interface Actions {
    readonly recalls: ActionOf<typeof withdrawRecallAction | typeof withdrawAllRecallsAction>;
  }
}

export const recallsManifest = {
  name: "recalls",
  keyspaces: [
    recalls,
    recallCounts,
    recallMarks,
    recallMarkIndexes,
    issuerMarks,
    waitingRecalls,
    waitingIndexes,
    repairCounts,
    issuedRecalls,
    recallConsents,
    recallSources,
    qualitySources,
    failedSplits,
    lotBlocks,
    recallBacklog,
    linkCounts,
    forwardLinks,
    spreadTurns,
    spreadQueues,
    spreadTasks,
    spreadProgress,
    blockWarnings,
    recycledFailures,
    pendingCopies,
    waitingCopies,
    waitingCopyCounts,
    jobAcknowledgements,
    jobPeriods,
    returnedPieces,
    refundRequests,
    remedyOffers,
    remedies,
    scratchCodes,
  ],
  unreadInPreview: [linkCounts, spreadQueues, spreadTurns, issuerMarks, waitingIndexes, qualitySources],
  actions: [withdrawRecallAction, withdrawAllRecallsAction],
  commands: {
    recall: "Recall defective products and remedy them",
    code: "Authenticate low-value units with scratch-off codes",
  },
  refusals: {
    WARNING_UNACKNOWLEDGED: [
      1300,
      "The goods have a recall, a failed inspection or a transport breach",
      "Read the warnings. Then reject the goods, or repeat the request and acknowledge the warnings.",
    ],
    NOT_RECALLED: [
      1302,
      "The recall has not reached this unit",
      "Check the unit's id, or wait until the recall has spread.",
    ],
    REFUND_OFFERED: [1303, "A refund is on offer for this unit", "Its owner can accept it until `until`."],
    ALREADY_REMEDIED: [1304, "Unit has already had a remedy in this recall", "Check the unit's id."],
    REMEDY_NOT_OFFERED: [1305, "This remedy is not on offer", "Ask the recall's issuer to offer it."],
    REPLACEMENT_RECALLED: [1306, "Replacement is recalled too", "Offer a unit that no recall affects."],
    CODE_INVALID: [1310, "Code does not belong to this unit", "Check the code for typing errors."],
    CODE_USED: [1311, "Code has already been used", "Check the code to see when it was first used."],
    UNIT_SEALED: [1312, "A seal identifies this unit, so its code proves nothing", "Scan the seal instead."],
    LOT_RECALLED: [
      3000,
      "Lot is recalled or has a quality warning",
      "Use another lot, or read its warnings and acknowledge them.",
    ],
    LOT_BLOCKED: [
      3001,
      "Lot contains blocked material",
      "Use another lot, or ask the certifier to unblock it.",
    ],
    RECALLS_PENDING: [
      3002,
      "The ledger is still copying warnings to this lot",
      "Use another lot, or try again shortly.",
    ],
    RECALL_LIMIT: [
      3003,
      "Too many recalls by this issuer",
      "See `reason` in the error details. Try again later. Withdrawing a recall helps only if too many apply to the same goods.",
    ],
  },
  staffAreas: {
    goods: {
      reads: [
        "refundRequests",
        "remedyOffers",
        "recallSources",
        "recallConsents",
        "jobPeriods",
        "jobAcknowledgements",
      ],
      events: ["recall"],
    },
  },
} as const satisfies Manifest;
