/** The three ways to create a batch: a machine's job (BA-2), a declaration (BA-3) and an import (BA-4). */
import {
  Amount,
  boolean,
  DAY,
  type Digest,
  type Id,
  idSchema,
  list,
  Nanos,
  optional,
  Quantity,
  type TupleOf,
  text,
  tuple,
  type ValueOf,
  ZERO_DIGEST,
} from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  distinctIds,
  event,
  HOLDING_CODES,
  isSameId,
  named,
  operation,
  requireActing,
} from "@touchmark/engine";
import { programmeId, programmes } from "../../../records/certification.ts";
import {
  designVersions,
  mayMakePart,
  nameToRecord,
  unitOfVersion,
  versionId,
} from "../../../records/designs.ts";
import { type Job, jobId, jobs, type LotQuantities, passportOf } from "../../../records/fabrication.ts";
import { licences } from "../../../records/licences.ts";
import {
  BATCH_CLASS,
  BATCH_NUMBER_BYTES_MAX,
  type Batch,
  batchDetails,
  batches,
  batchNumber,
  batchNumbers,
  batchOrigin,
  batchPredecessors,
  batchReversals,
  IMPORT_ROWS_MAX,
  lotId,
  lotReference,
  lotReferences,
  lots,
  outsideBatches,
  partnerReference,
  piecesSchema,
} from "../../../records/materials.ts";
import type { acknowledgedRecalls } from "../../../records/recalls.ts";
import { inheritDeviation } from "../../../shared/bills/strict-output.ts";
import { RESERVE_QUOTA_CODES } from "../../../shared/licensing/quota.ts";
import { formerLotsOf, serialiseBatch } from "../../../shared/stock/pieces.ts";
import {
  addLot,
  lotQuarantined,
  newProvenance,
  quarantineLot,
  requireLotDates,
  requirePositiveQuantity,
} from "../../../shared/stock/stock.ts";
import { link, linkGoods, linkJob } from "../../../shared/warnings/links.ts";
import { drawCapacity } from "../../certification/programmes.ts";
import { fixUnit } from "../../designs/part-units.ts";
import { recordCertifiedInputs } from "./certified-inputs.ts";
import { readReturnable, recordBatchInputs } from "./job-inputs.ts";
import { machineRequirement } from "./job-requirement.ts";
import {
  OUTPUT_CODES,
  OUTPUT_EVENTS,
  type Output,
  recordOutput,
  recordProduction,
  recordStatedDeviation,
  reportToOwner,
} from "./output.ts";
import { recordJobStart } from "./periods.ts";
import { holdRoyalties, NEW_JOB, type Plan, planOf, requireJobSize, reserveLicence } from "./plans.ts";

export const batchMade = event(
  "batch.made",
  3142,
  {
    lot: lotId,
    maker: acct,
    version: versionId,
    job: optional(jobId),
    number: batchNumber,
    quantity: Quantity.schema,
    origin: batchOrigin,
    supplier: optional(partnerReference),
  },
  named("maker"),
);

const batchFields = {
  quantity: Quantity.schema,
  number: batchNumber,
  bestBefore: optional(Nanos.schema),
  pieces: optional(piecesSchema),
} as const;

export const producedBatchFields = {
  ...batchFields,
  number: text(1, BATCH_NUMBER_BYTES_MAX),
  programme: optional(programmeId),
} as const;

export const termsFields = {
  version: versionId,
  licence: optional(idSchema("licn")),
  maxPerUnit: optional(Amount.schema),
} as const;

type NewBatch = TupleOf<typeof batchFields> &
  Pick<Batch, "version" | "origin" | "passport"> & {
    readonly job: Id<"job"> | undefined;
    readonly programme?: Id<"prog"> | undefined;
    readonly producedAt?: Nanos | undefined;
    readonly supplier?: Digest | undefined;
  };

/** BA-2: a batch has a class of material only if it uses the capacity of a programme for that class. */
function drawClass(ctx: Context, { programme, quantity }: NewBatch, unit: string): string {
  if (programme === undefined) return BATCH_CLASS;
  const goods = { class: ctx.require(programmes, programme).class, unit, quantity };
  drawCapacity(ctx, programme, goods);
  return goods.class;
}

/** CO-6: the reversed lots whose batch number or serial numbers the new batch reuses. */
function replacedLots(
  ctx: Context,
  { version, pieces, quantity }: NewBatch,
  previous: Id<"lot"> | undefined,
) {
  const byNumber = previous && ctx.get(batchReversals, previous)?.wholeLot;
  const bySerial = pieces ? formerLotsOf(ctx, version, pieces, quantity) : [];
  return distinctIds(byNumber ? [byNumber, ...bySerial] : bySerial);
}

/** OP-7: returns the first delivery of the same outside batch, unless this lot is the first. */
function joinOutsideBatch(ctx: Context, lot: Id<"lot">, { supplier, version, number }: NewBatch) {
  if (supplier === undefined || number === "") return undefined;
  const key = { maker: ctx.acting, supplier, version, number };
  const first = ctx.get(outsideBatches, key);
  if (first === undefined) ctx.put(outsideBatches, key, lot);
  return first;
}

function addBatch(ctx: Context, batch: NewBatch): Id<"lot"> {
  const { version, quantity, number, origin, passport, job, programme, supplier, pieces } = batch;
  const maker = ctx.acting;
  const lot = ctx.newId("lot");
  const dates = { producedAt: batch.producedAt ?? ctx.now, bestBefore: batch.bestBefore };
  requirePositiveQuantity(quantity);
  requireLotDates(ctx, dates);

  const design = ctx.require(designVersions, version);
  const unit = unitOfVersion(design);
  const material = { class: drawClass(ctx, batch, unit), unit, programme, digest: ZERO_DIGEST };
  check(pieces === undefined || unit === "pcs", "WRONG_STATUS", {
    reason: "the part is not counted in pieces",
  });

  const positions = pieces && serialiseBatch(ctx, lot, version, quantity, pieces);
  const attributes = { ...newProvenance(ctx), ...material, ...dates, version, batch: lot, positions };
  addLot(ctx, quantity, attributes, lot);

  const madeOn = Nanos.of(ctx.now - (ctx.now % DAY));
  ctx.put(batches, lot, {
    version,
    maker,
    number,
    madeOn,
    origin,
    verdict: "NONE",
    passport,
    root: pieces?.root,
    partName: nameToRecord(design),
  });
  fixUnit(ctx, version);

  const predecessors = recordPredecessors(ctx, lot, batch);
  const firstDelivery = joinOutsideBatch(ctx, lot, batch);
  ctx.put(batchDetails, lot, { job, supplier, isMachineSigned: ctx.machine && true, firstDelivery });
  ctx.emit(batchMade, { lot, maker, version, job, number, quantity, origin, supplier });

  // BA-5: unlike a unit, a lot has copies of all its version's marks, so that they reach what is made from it.
  link(ctx, "contains", { kind: "version", id: version }, { kind: "lot", id: lot });
  if (job !== undefined) linkGoods(ctx, [{ kind: "job", id: job }], { kind: "lot", id: lot });

  // BA-4: the labels of both batches show the same number, so they can be the same goods.
  for (const id of predecessors) {
    link(ctx, "mayContain", { kind: "lot", id }, { kind: "lot", id: lot });
    if (origin === "imported") inheritDeviation(ctx, id, lot);
  }
  return lot;
}

/** Assigns the batch number to `lot`. Stores and returns the lot that had the number and the lots that it replaces. */
function recordPredecessors(ctx: Context, lot: Id<"lot">, batch: NewBatch): readonly Id<"lot">[] {
  const { version, number } = batch;
  const numberKey = { maker: ctx.acting, version, number };
  const previous = ctx.get(batchNumbers, numberKey);
  if (number !== "") ctx.put(batchNumbers, numberKey, lot);

  const replaced = replacedLots(ctx, batch, previous);
  const predecessors = distinctIds(previous ? [previous, ...replaced] : replaced);
  if (predecessors.length > 0) ctx.put(batchPredecessors, lot, predecessors);
  return predecessors;
}

function isNumberReusable(ctx: Context, batch: Id<"lot">): boolean {
  const { origin, isReversed } = ctx.require(batches, batch);
  return (
    origin === "imported" ||
    (isReversed === true && ctx.require(batchReversals, batch).wholeLot !== undefined)
  );
}

type Production = TupleOf<typeof producedBatchFields> & Omit<Output, "quantity">;

export function makeBatch(ctx: Context, id: Id<"job">, job: Job, fields: Production): void {
  const { maker, version } = job;
  // Only a stock job has paid its royalties.
  check(job.type === "stock", "WRONG_STATUS", { reason: "only a job for stock makes batches" });
  const previous = ctx.get(batchNumbers, { maker, version, number: fields.number });
  check(previous === undefined || isNumberReusable(ctx, previous), "DUPLICATE", {
    number: fields.number,
  });

  const inputs = readReturnable(ctx, fields.consumed);
  recordProduction(ctx, id, job, fields);
  const origin = job.machine === undefined ? "declared" : "machine";
  const batch = addBatch(ctx, { ...fields, version, job: id, origin, passport: passportOf(ctx, job) });

  recordCertifiedInputs(ctx, job, { kind: "batch", id: batch }, fields);
  recordBatchInputs(ctx, id, batch, inputs, fields);
  recordStatedDeviation(ctx, id, fields, batch);
}

/** BA-3: the terms of a stock job, for a version that needs no machine's records. */
export function planWithoutMachine(
  ctx: Context,
  terms: TupleOf<typeof termsFields>,
  quantity: Quantity,
): Plan {
  const { version, licence, maxPerUnit } = terms;
  const plan = planOf(ctx, { kind: "stock", version, licence, maxPerUnit, kit: undefined }, undefined);
  if (licence !== undefined) requireActing(ctx, ctx.require(licences, licence).grantee);
  const reason = machineRequirement(ctx, version, licence);
  check(reason === undefined, "JOB_REQUIRED", { reason: reason ?? "" });
  requirePositiveQuantity(quantity);
  requireJobSize(ctx, version, "stock", quantity);
  return plan;
}

interface Declaration {
  readonly quantity: Quantity;
  readonly consumed: LotQuantities;
  readonly passport: Job["passport"];
  readonly acknowledged?: ValueOf<typeof acknowledgedRecalls>;
}

/** Reserves the quota, and holds a stock job's royalties. The caller must record the whole quantity as the job's output. */
export function addDeclaredJob(
  ctx: Context,
  plan: Plan,
  { quantity, consumed, passport, acknowledged }: Declaration,
) {
  const maker = ctx.acting;
  const id = ctx.newTrackedId("job");
  const { version, order } = plan;
  reserveLicence(ctx, plan, { maker, version, order, test: false }, id, quantity);

  const job: Job = {
    ...NEW_JOB,
    ...plan,
    maker,
    type: order === undefined ? "stock" : "order",
    machine: undefined,
    lots: consumed.map((it) => ({ lot: it.lot, reserved: it.quantity })),
    quantity,
    made: 0,
    royaltyHold: undefined,
    settingsDigest: ZERO_DIGEST,
    passport,
    openedAt: ctx.now,
    dueBy: ctx.now,
    status: "COMPLETED",
  };
  ctx.put(jobs, id, job);
  recordJobStart(ctx, id);
  linkJob(ctx, id, acknowledged);

  if (order !== undefined) return { id, job };
  // The output empties the hold, so the stored job never names it.
  const royaltyHold = holdRoyalties(ctx, id, plan, quantity);
  return { id, job: { ...job, royaltyHold } };
}

export const IMPORT_CODES = [
  ...new Set([...OUTPUT_CODES, ...RESERVE_QUOTA_CODES, ...HOLDING_CODES]),
  "JOB_REQUIRED",
  "TERMS_CHANGED",
] as const;
export const IMPORT_EVENTS = [batchMade, lotQuarantined, ...OUTPUT_EVENTS] as const;

const importRow = tuple({
  ...termsFields,
  ...batchFields,
  reference: optional(lotReference),
  supplier: optional(partnerReference),
  producedAt: optional(Nanos.schema),
  isQuarantined: boolean,
});
type ImportRow = ValueOf<typeof importRow>;

/** BA-4: a design needs a job for its quota and royalties, and pieces need one to become units. */
function jobOfImport(ctx: Context, row: ImportRow): Id<"job"> | undefined {
  const plan = planWithoutMachine(ctx, row, row.quantity);
  if (mayMakePart(ctx, row.version, ctx.acting) && row.pieces === undefined) {
    reportToOwner(ctx, row.version, row.quantity);
    return undefined;
  }
  const output = { quantity: row.quantity, scrap: 0, consumed: [] };
  const { id, job } = addDeclaredJob(ctx, plan, { ...output, passport: "restricted" });
  recordOutput(ctx, id, job, output);
  return id;
}

/** BA-4: returns the new lot, or the lot that the row's reference has already imported. */
export function importLot(ctx: Context, row: ImportRow): Id<"lot"> {
  const key = row.reference === undefined ? undefined : { owner: ctx.acting, reference: row.reference };
  const earlier = key && ctx.get(lotReferences, key);
  if (key !== undefined && earlier !== undefined) {
    const { version, registered } = ctx.require(lots, earlier);
    check(isSameId(version, row.version) && registered === row.quantity, "DUPLICATE", {
      reference: key.reference,
    });
    return earlier;
  }
  const lot = addBatch(ctx, {
    ...row,
    job: jobOfImport(ctx, row),
    origin: "imported",
    passport: "restricted",
  });
  if (key !== undefined) ctx.put(lotReferences, key, lot);
  if (row.isQuarantined) quarantineLot(ctx, lot);
  return lot;
}

export const importStock = operation({
  name: "lot.import",
  number: 3144,
  fields: { rows: list(importRow, 1, IMPORT_ROWS_MAX) },
  who: "A maker, or a company that may make the parts",
  rights: { staff: ["production", "warehouse", "integration"], session: "daily", essential: false },
  staffCost: { counted: "The royalties for another owner's design" },
  isImport: true,
  description:
    "Record opening stock, or goods from outside the network, as one batch per row. Another owner's version needs its consent, or the licence and royalties of making it. A row is skipped if its `reference` has already imported the same version and quantity.",
  codes: [...IMPORT_CODES, "PIECES_MISMATCH"],
  events: IMPORT_EVENTS,
  objects: ({ rows }) => rows.map((it) => it.version),
  run(ctx, { rows }) {
    for (const row of rows) importLot(ctx, row);
  },
});
