/** Lot records. Their quantities account for all of a lot's material, whether left, used, moved or lost. */
import {
  Amount,
  boolean,
  digestSchema,
  type Id,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  Quantity,
  text,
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
  keyParties,
  keyspace,
  type Manifest,
  recordParties,
  withProjection,
} from "@touchmark/engine";
import { certificateId, className, programmeId, unitName } from "./certification.ts";

export const lotId = idSchema("lot");

export const PARENTS_MAX = 32;
export const PARTS_MAX = 16;
export const CERTIFICATES_MAX = 16;
export const PRODUCERS_MAX = 16;

export const PIECE_TREE_DEPTH = 16;
export const PIECES_MAX = 1 << PIECE_TREE_DEPTH;
export const PIECE_SECRET_BYTES = 16;
const PAGE_TREE_DEPTH = 8;
export const PAGE_PIECES = 1 << PAGE_TREE_DEPTH;
export const POSITION_RANGES_MAX = 256;
/** With these limits, a pattern's serial numbers have at most 64 bytes. */
export const PATTERN_MAX = { prefix: 32, start: 1e15, digits: 15, suffix: 16 } as const;

export const piecePosition = integer(0, PIECES_MAX - 1);
const positionRange = tuple({ first: piecePosition, last: piecePosition });
/** PC-1: pieces of one batch. Both ends of a range are included. */
export const positionsSchema = list(positionRange, 0, POSITION_RANGES_MAX);
export type Positions = ValueOf<typeof positionsSchema>;

const piecesFields = {
  /** PC-2: random. Every token derives from it. */
  seed: digestSchema,
  root: digestSchema,
  serials: variant({
    pattern: [
      1,
      {
        prefix: text(0, PATTERN_MAX.prefix),
        start: integer(0, PATTERN_MAX.start),
        digits: integer(1, PATTERN_MAX.digits),
        suffix: text(0, PATTERN_MAX.suffix),
      },
    ],
    list: [2, { file: idSchema("file") }],
  }),
} as const;
export const piecesSchema = tuple(piecesFields);
export type Pieces = ValueOf<typeof piecesSchema>;
export type SerialPattern = Extract<Pieces["serials"], { kind: "pattern" }>;

export const pieceSiblings = list(digestSchema, PIECE_TREE_DEPTH, PIECE_TREE_DEPTH);

/** PC-7: the highest ranges of numbers that a maker's patterns have used for any part. Only clients check them. */
export const serialRanges = keyspace(
  "serialRanges",
  843,
  tuple({ maker: acct, prefix: text(0, PATTERN_MAX.prefix), suffix: text(0, PATTERN_MAX.suffix) }),
  list(tuple({ first: countSchema, last: countSchema }), 0, POSITION_RANGES_MAX),
  keyParties("The maker", (key) => [key.maker]),
  "blinded",
);

/** PC-7: a page of `usedSerials` covers this many consecutive numbers. It has space for every other one. */
export const PAGE_SERIALS = 4_096;
const serialPage = tuple({
  maker: acct,
  version: idSchema("vers"),
  prefix: text(0, PATTERN_MAX.prefix),
  suffix: text(0, PATTERN_MAX.suffix),
  page: countSchema,
});
/** PC-7: the numbers that a maker's patterns and units have used for a version, counted from the start of the page. */
export const usedSerials = keyspace(
  "usedSerials",
  845,
  serialPage,
  list(positionRange, 1, PAGE_SERIALS / 2),
  keyParties("The maker", (key) => [key.maker]),
  "blinded",
);

export const PAGE_RELEASES_MAX = 16;
/** A pattern can start within a page, and one more lot can have had the batch's number. */
const REPLACED_LOTS_MAX = (PIECES_MAX / PAGE_SERIALS + 1) * PAGE_RELEASES_MAX + 1;
/** CO-6: the numbers that reversals have freed, each with the lot that was reversed. */
export const releasedSerials = keyspace(
  "releasedSerials",
  837,
  serialPage,
  list(tuple({ first: piecePosition, last: piecePosition, lot: lotId }), 1, PAGE_RELEASES_MAX),
  keyParties("The maker", (key) => [key.maker]),
  "blinded",
);

/** PC-9: the pieces with which a serialised lot was created. A lot never gains any. */
export const initialPositions = keyspace(
  "initialPositions",
  846,
  lotId,
  positionsSchema,
  "operator",
  "blinded",
);

/** PC-2: the files that cannot be removed, because the passports of a batch need them. */
export const serialLists = keyspace("serialLists", 844, idSchema("file"), boolean, "operator", "blinded");

const serialisedBatch = tuple({ ...piecesFields, maker: acct, count: integer(0, PIECES_MAX) });
export type SerialisedBatch = ValueOf<typeof serialisedBatch>;

/** By batch. */
export const pieceSeeds = keyspace(
  "pieceSeeds",
  840,
  lotId,
  serialisedBatch,
  recordParties("The batch's maker", (member, it) => isAmong(member, [it.maker])),
  "blinded",
);

/** Applies from `first` until the next place, or to the end of the page. */
const piecePlace = tuple({
  first: piecePosition,
  /** The lot that holds the pieces, or held them last. */
  lot: lotId,
  status: choice(["IN_LOT", "CONSUMED", "LOST", "UNIT", "DELIVERED"]),
});
export type PiecePlace = ValueOf<typeof piecePlace>;

const pageFields = { batch: lotId, first: piecePosition } as const;
/** PC-3: by page. */
export const piecePlaces = keyspace(
  "piecePlaces",
  842,
  tuple(pageFields),
  list(piecePlace, 1, PAGE_PIECES),
  "operator",
  "blinded",
);

/** PC-9: for a serialised lot that has parents, one more than their greatest depth. A first lot counts as 0. */
export const lotDepths = keyspace("lotDepths", 848, lotId, countSchema, "operator", "blinded");

const labelFields = {
  /** The lot whose warnings and certificates the label shows. The piece may have left it. */
  lot: lotId,
  /** The piece was reversed, or written off by its serial number. */
  isVoid: boolean,
} as const;
/** Applies from `first` until the next run, or to the end of the page. `depth` is that of the lot. */
const labelRun = tuple({ first: piecePosition, ...labelFields, depth: countSchema });
export type LabelRun = ValueOf<typeof labelRun>;
/** PC-9: by page. Absent until one of its labels changes. */
export const pieceLabels = keyspace(
  "pieceLabels",
  849,
  tuple(pageFields),
  list(labelRun, 1, PAGE_PIECES),
  "operator",
  "blinded",
);

/** PC-9: the root of a page's `pieceLabels`, if any. A node reveals the key only for a valid token. */
export const piecePages = keyspace(
  "piecePages",
  841,
  digestSchema,
  tuple({ ...pageFields, root: optional(digestSchema) }),
  "label",
);

export const labelProof = tuple({
  ...labelFields,
  salt: digestSchema,
  siblings: list(digestSchema, PAGE_TREE_DEPTH, PAGE_TREE_DEPTH),
});
export type LabelProof = ValueOf<typeof labelProof>;

export const moneySchema = tuple({ currency: currencyCode, amount: Amount.schema });
export const priceSchema = optional(moneySchema);
export type Price = ValueOf<typeof priceSchema>;

const recyclingFields = {
  /** RM-9: the recycled fraction of the material, in basis points. Absent if zero. */
  recycledBps: trailing(integer(1, 10_000)),
  /** RM-8: the unit whose recycling created this lot. Lots that are split or merged from it have `parents`. */
  recycledFrom: trailing(idSchema("unit")),
} as const;

/** Without `positions`, a serialised lot gives its lowest ones. */
export const portionFields = { quantity: Quantity.schema, positions: trailing(positionsSchema) } as const;
/** The ranges that a job can name in each of its hundreds of lots. */
const CONSUMED_RANGES_MAX = 16;
export const lotQuantity = tuple({
  lot: lotId,
  quantity: Quantity.schema,
  positions: trailing(list(positionRange, 0, CONSUMED_RANGES_MAX)),
});
export type LotQuantity = ValueOf<typeof lotQuantity>;
export type Portion = Omit<LotQuantity, "lot">;

const lot = tuple({
  owner: acct,
  /** U-25: the participant that registered all of its material, if it had consented to be named. */
  suppliers: list(acct, 0, PRODUCERS_MAX),
  class: className,
  unit: unitName,
  /** B-1: registered = left + consumed + moved (to other lots or outside) + lost + reversed, and reserved ≤ left. */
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
  producedAt: Nanos.schema,
  bestBefore: optional(Nanos.schema),
  digest: digestSchema,
  registeredAt: Nanos.schema,
  /** Whether the lot has ever changed owner. A maker's lots of its own batch inherit this (CO-3). */
  transferred: boolean,
  /** B-2: also applies to an EXHAUSTED lot, whose material may be in units or in other lots. */
  isBlocked: boolean,
  status: choice(["OPEN", "BLOCKED", "EXHAUSTED", "WITHDRAWN", "QUARANTINED", "IN_TRANSIT"]),
  ...recyclingFields,
  /** BA-1: both are present for a lot of a part or design, and absent for raw material. */
  version: trailing(idSchema("vers")),
  batch: trailing(lotId),
  /** The pieces that are left, if the batch is serialised. */
  positions: portionFields.positions,
  /** CO-3: goods that never existed. Absent if zero. */
  reversed: trailing(Quantity.schema),
});
export type Lot = ValueOf<typeof lot>;

/** QU-3: whether the labels of goods that have left the lot could show its marks, and so a decision about the rest. */
export function sharesLabels(it: Lot): boolean {
  const isFirstOfBatch = it.batch !== undefined && it.parents.length === 0;
  return it.left < it.registered && (it.positions !== undefined || isFirstOfBatch);
}

/** U-21: the summary of a lot and its ancestors that an open passport shows. A programme would name the supplier. */
const publicLot = tuple({
  suppliers: list(acct, 0, PRODUCERS_MAX),
  class: className,
  unit: unitName,
  certificates: list(certificateId, 0, CERTIFICATES_MAX),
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
  recordParties("The owner", (member, it) => isAmong(member, [it.owner])),
  "blinded",
);
export const lots = entity(
  withProjection(lotSpace, publicLots, (it) => it),
  {
    noun: "lot",
    namedBy: "class",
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

/** RC-1: the maker of a whole lot, if it has one. Absent if that is its only producer, or its batch decides. */
export const lotMakers = keyspace("lotMakers", 3860, lotId, list(acct, 0, 1), "operator", "blinded");

/** The class of a batch that is not counted against a programme. */
export const BATCH_CLASS = "batch";
export const IMPORT_ROWS_MAX = 256;
export const BATCH_NUMBER_BYTES_MAX = 64;
/** Imported stock may have no number. */
export const batchNumber = text(0, BATCH_NUMBER_BYTES_MAX);
export const batchOrigin = choice(["machine", "declared", "imported"]);
export const LOT_REFERENCE_BYTES_MAX = 64;
export const lotReference = text(1, LOT_REFERENCE_BYTES_MAX);
/** OP-1: a partner outside the network. It has a meaning only in the list of the company that uses it. */
export const partnerReference = digestSchema;

export const PART_NAME_BYTES_MAX = 200;
/** CO-18: a part's name at some earlier time. Absent if the part had not been renamed. */
export const recordedPartName = trailing(text(0, PART_NAME_BYTES_MAX));

const batch = tuple({
  version: idSchema("vers"),
  /** For imported stock, the company that imported it. */
  maker: acct,
  number: batchNumber,
  /** The start of the day on which the ledger recorded the batch, in UTC. */
  madeOn: Nanos.schema,
  origin: batchOrigin,
  /** BA-6: always the inspector's statement. */
  verdict: choice(["NONE", "PASS", "FAIL"]),
  passport: choice(["open", "restricted"]),
  /** The Merkle root of the pieces, if the batch is serialised. */
  root: optional(digestSchema),
  /** RC-19: the notice that spreads the verdict FAIL. */
  failure: trailing(idSchema("rcll")),
  /** CO-3: all of the batch has been reversed. */
  isReversed: trailing(boolean),
  partName: recordedPartName,
  /** DV-1: its inputs differ from its bill. */
  hasDeviation: trailing(boolean),
});
export type Batch = ValueOf<typeof batch>;
/** BA-1: keyed by the batch's first lot. Anyone with a label reads it, so it has no quantity or input. */
export const batches = keyspace("batches", 830, lotId, batch, "label");

/** Only imported stock of a part, without serial numbers, has no job. */
const batchDetail = tuple({
  job: optional(idSchema("job")),
  supplier: optional(partnerReference),
  isMachineSigned: trailing(boolean),
  /** OP-7: an earlier delivery of the same outside batch, from which the links of BA-4 lead to all the others. */
  firstDelivery: trailing(lotId),
});
export const batchDetails = keyspace("batchDetails", 831, lotId, batchDetail, {
  who: "The batch's maker",
  includes: (member, { key }) => isAmong(member, [member.state.get(batches, key)?.maker]),
  shared: {
    when: { label: "if the passport is open" },
    audience: (state, { key }) => (state.get(batches, key)?.passport === "open" ? "label" : undefined),
  },
});

/**
 * BA-4, CO-6: the maker's previous batch of this version and number, and the reversed lots whose number or serial
 * numbers the batch reuses. Their ids are labels, so an open passport must not lead to them.
 */
export const batchPredecessors = keyspace(
  "batchPredecessors",
  3523,
  lotId,
  list(lotId, 1, REPLACED_LOTS_MAX + 1),
  "operator",
  "blinded",
);

/** BA-1: a maker's latest batch with each number. */
export const batchNumbers = keyspace(
  "batchNumbers",
  832,
  tuple({ maker: acct, version: idSchema("vers"), number: batchNumber }),
  lotId,
  keyParties("The maker", (key) => [key.maker]),
  "blinded",
);

/** OP-7: the first delivery of each numbered batch of an outside supplier. */
export const outsideBatches = keyspace(
  "outsideBatches",
  3409,
  tuple({ maker: acct, supplier: partnerReference, version: idSchema("vers"), number: batchNumber }),
  lotId,
  "operator",
  "blinded",
);

/** BA-4: the lot that each reference has imported. */
export const lotReferences = keyspace(
  "lotReferences",
  833,
  tuple({ owner: acct, reference: lotReference }),
  lotId,
  keyParties("The importer", (key) => [key.owner]),
  "blinded",
);

export const CORRECTION_REASON_BYTES_MAX = 200;

export const inputFields = {
  ...portionFields,
  /** CO-2: the lot's certificates when it was first consumed, if any. A later one does not cover these goods. */
  certificates: trailing(list(certificateId, 1, CERTIFICATES_MAX)),
} as const;

/** CO-4: what a reversible batch has consumed of each lot, and not returned. */
export const batchInputs = keyspace(
  "batchInputs",
  834,
  tuple({ batch: lotId, lot: lotId }),
  tuple(inputFields),
  {
    who: "The batch's maker",
    includes: (member, { key }) => isAmong(member, [member.state.get(batches, key.batch)?.maker]),
  },
  "blinded",
);

/** CO-4: the part of an input that belongs to `reversed` of the batch's `remaining` output, rounded down. */
export function shareOfInput(consumed: Quantity, reversed: Quantity, remaining: Quantity): Quantity {
  if (reversed >= remaining) return consumed;
  return Quantity.of(Number((BigInt(consumed) * BigInt(reversed)) / BigInt(remaining)));
}

const batchReversal = tuple({
  /** The output that has not been reversed, wherever it is. */
  remaining: Quantity.schema,
  /** CO-6: the lot, if one reversal removed the whole batch. It has the marks of all the batch's lots. */
  wholeLot: optional(lotId),
});
/** CO-3: by batch. Absent until its first reversal. */
export const batchReversals = keyspace(
  "batchReversals",
  835,
  lotId,
  batchReversal,
  {
    who: "The batch's maker",
    includes: (member, { key }) => isAmong(member, [member.state.get(batches, key)?.maker]),
  },
  "blinded",
);

const writtenOff = tuple({
  /** The lot's certificates at the earliest of these write-offs. A later one does not cover the goods. */
  certificates: list(certificateId, 0, CERTIFICATES_MAX),
  /** An empty lot's status no longer shows this. */
  wasQuarantined: boolean,
  ...portionFields,
});
/** CO-14: what a company has written off a lot, and not restored. */
export const writeOffs = keyspace(
  "writeOffs",
  3500,
  tuple({ owner: acct, lot: lotId }),
  writtenOff,
  keyParties("The company that wrote the goods off", (key) => [key.owner]),
  "blinded",
);

/** CO-16: by found lot. The counted lot is not its parent, because no quantity has moved. */
export const foundStock = keyspace(
  "foundStock",
  3501,
  lotId,
  tuple({ finder: acct, counted: lotId }),
  recordParties("The company that counted", (member, it) => isAmong(member, [it.finder])),
  "blinded",
);

export const SURPLUS_LOTS_MAX = 32;
/** CO-15: how often a company has restored or found stock of a batch or of a raw material's lot, and the latest lots. */
export const stockSurpluses = keyspace(
  "stockSurpluses",
  3502,
  tuple({ owner: acct, lot: lotId }),
  tuple({ count: countSchema, lots: list(lotId, 1, SURPLUS_LOTS_MAX) }),
  keyParties("The company that counted", (key) => [key.owner]),
  "blinded",
);

export function surplusKeyOf(id: Id<"lot">, it: Lot) {
  return { owner: it.owner, lot: it.batch ?? id };
}

export const WARNED_LOTS_MAX = 16;
/** CO-2: by batch, the split lots that a notice named while the maker owned them. */
export const warnedLots = keyspace(
  "warnedLots",
  825,
  lotId,
  list(lotId, 1, WARNED_LOTS_MAX),
  "operator",
  "blinded",
);

/** CO-9: when the lot last changed owner, or returned from a product without a replacement. */
export const lotAcquisitions = keyspace("lotAcquisitions", 829, lotId, Nanos.schema, "operator", "blinded");

export const materialsManifest = {
  name: "materials",
  keyspaces: [
    lots,
    publicLots,
    lotProducers,
    lotMakers,
    batches,
    batchDetails,
    batchPredecessors,
    batchNumbers,
    outsideBatches,
    batchInputs,
    batchReversals,
    writeOffs,
    foundStock,
    stockSurpluses,
    warnedLots,
    lotAcquisitions,
    releasedSerials,
    lotReferences,
    pieceSeeds,
    piecePages,
    piecePlaces,
    pieceLabels,
    lotDepths,
    serialRanges,
    usedSerials,
    serialLists,
    initialPositions,
  ],
  unreadInPreview: [lotDepths],
  commands: {
    lot: "Track lots of material",
    batch: "Declare, inspect and reverse batches",
    piece: "Convert pieces of a batch to units",
  },
  refusals: {
    PIECES_MISMATCH: [
      3170,
      "The pieces do not match the lot",
      "Name pieces that are still in the lot, as many as the quantity.",
    ],
    QUANTITY_ZERO: [300, "Quantity is zero", "Use a positive quantity."],
    QUANTITY_EXCEEDED: [301, "Quantity exceeds what is available", "Use a smaller quantity."],
    LOTS_MISMATCH: [
      302,
      "Lots are not compatible",
      "Merge only lots of the same class, unit, programme and batch. For a correction, see `reason` in the error details.",
    ],
    LOT_RESERVED: [303, "Part of the lot is reserved for a job", "Wait until the job ends."],
    LOT_ALREADY_USED: [304, "Cannot withdraw a lot that has been used", "Write it off with `lot.lose`."],
    TERMS_CHANGED: [
      305,
      "The price or the terms have changed",
      "Check the current terms, then repeat the request if you accept them.",
    ],
  },
  staffAreas: {
    workshop: {
      reads: [
        "lots",
        "lotReferences",
        "batchDetails",
        "batchNumbers",
        "serialRanges",
        "usedSerials",
        "releasedSerials",
        "batchInputs",
        "batchReversals",
        "writeOffs",
        "foundStock",
        "stockSurpluses",
        "failedSplits",
      ],
      events: ["lot", "batch", "piece"],
    },
    company: { reads: ["pieceSeeds"] },
  },
} as const satisfies Manifest;
