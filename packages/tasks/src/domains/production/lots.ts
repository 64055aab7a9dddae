/** Lots of material. */

import { InputError, op } from "@touchmark/client";
import {
  entityOfId,
  formatQuantity,
  type Measurement,
  quantityIn,
  shortId,
  storageUnitOf,
  timeFromText,
} from "@touchmark/client/text";
import {
  addNanos,
  equalBytes,
  type Id,
  idToText,
  must,
  type Nanos,
  toId,
  utf8ToBytes,
} from "@touchmark/core";
import {
  batches,
  type Lot,
  type LotQuantity,
  lots,
  type Op,
  type PublicLot,
  parseToken,
  programmes,
  recallCounts,
  standards,
  tokenToText,
  usedCapacity,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { correctionReasonField, measurementField } from "../../fields/production.ts";
import type { RecordOptions } from "../../fields/records.ts";
import { viewerHasRole } from "../../records/checks.ts";
import { versionTitle } from "../../records/design-metadata.ts";
import type { Found } from "../../records/names.ts";
import { namedLots, resolveAnyLot } from "../../records/production-names.ts";
import { waitForSpread } from "../../records/recall-spread.ts";
import { findMine, onlyChoice } from "../../records/related.ts";
import { checkedWarningLines } from "../../records/warnings.ts";
import { batchesOf } from "../../runtime/batches.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { type Entry, Field, type FieldContext, type Values, type Viewer } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import type { Run } from "../../runtime/run.ts";
import type { SummaryLine } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { submitWithDocument, textDocument } from "../../shared/files/documents.ts";
import { fileOutput } from "../../shared/files/notes.ts";
import { isAllMissing, quantityAtHand } from "./lists.ts";
import { isLotMarked } from "./lot-recalls.ts";
import { findPieces, positionsOf, serialsField } from "./pieces.ts";
import {
  batchNumberOf,
  confirmRemoval,
  coveredLots,
  isOpenLot,
  isQuarantined,
  type LotOrBatch,
  lotLabel,
  lotOrBatchField,
  namedLot,
  requireFree,
  type Share,
  separateShare,
  takeShare,
  withinOneStep,
} from "./stock-changes.ts";
import {
  findMissingLots,
  onlyMissingGoods,
  readHeldLot,
  recordFound,
  requireNothingMissing,
  separateGoodsAtHand,
} from "./unaccounted.ts";
import {
  type HeldLot,
  readWholeBatch,
  reportedBatchesOf,
  singleLotField,
  UNCHECKED_WARNING,
} from "./whole-batch.ts";

export const LOT_DATE_FIELDS = {
  // The time stays as text, so that a relative time is the same request in a retry.
  produced: field
    .text("Produced", "When it was produced, such as 2026-03-31. Leave it out for now")
    .inForm({ kind: "date" })
    .optional()
    .under("Details"),
  shelfLife: field
    .duration("Shelf life", "How long after production it may be used")
    .optional()
    .under("Details"),
};

const LOT_FIELDS = {
  material: field.text("Material", "For example PLA").positional(),
  quantity: measurementField("Quantity", "A number and its unit, such as 25kg").positional(),
  programme: field
    .parsed<Id<"prog"> | "none">(
      "Programme",
      'The programme that certifies it, or "none". Leave it out for your only active one for the material',
      {
        argument: "programme",
        parse: (text, context) =>
          text === "none" ? text : field.record(programmes).kind.parse([text], context),
      },
    )
    .optional()
    .under("Details"),
  ...LOT_DATE_FIELDS,
  document: field
    .file("Document", "For example a certificate of analysis. Only you can read it until you share it")
    .optional()
    .under("Details"),
};

async function programmeFor(client: TaskClient, { material, programme }: Values<typeof LOT_FIELDS>) {
  if (programme === "none") return undefined;
  if (programme !== undefined) return { id: programme, record: await client.require(programmes, programme) };
  const active = await findMine(
    client,
    programmes,
    (it, me) => equalBytes(it.producer, me) && it.status === "ACTIVE" && it.class === material,
  );
  return onlyChoice(
    active,
    { plural: "programmes", by: "its id" },
    ({ id, record }) => `${shortId("prog", id)}  ${formatQuantity(record.capacity, record.unit)} in total`,
  );
}

export async function productionTime(client: TaskClient, text: string | undefined): Promise<Nanos> {
  if (text === undefined) return (await client.light.readHead()).header.time;
  const time = timeFromText(text, Date.now());
  if (time !== undefined) return time;
  throw new InputError(
    `invalid production date ${JSON.stringify(text)}`,
    "Write a date such as 2026-03-31, or 2026-03-31T12:00Z.",
  );
}

/** Several lots must be of one batch. */
export async function describeLot(client: TaskClient, ...ids: readonly Id<"lot">[]): Promise<string> {
  const stock = await Promise.all(ids.map((it) => client.require(lots, it)));
  const { unit, version, class: material } = must(stock[0], "a lot");
  const left = stock.reduce((sum, it) => sum + it.left, 0);
  const item = version === undefined ? material : await versionTitle(client, version);
  return `${formatQuantity(left, unit)} of ${item}${ids.length > 1 ? ` (${ids.length} lots)` : ""}`;
}

export const createLot = task({
  name: "production.lot.create",
  operations: ["lot.register"],
  audience: ["supplier"],
  title: "Register a lot",
  summary: "Register a lot of material that you produced, as a supplier",
  examples: ["ABS 25kg --shelf-life 730d --as sue"],
  input: LOT_FIELDS,
  async execute(client, input, run) {
    const { receipt, file } = await submitWithDocument(client, run, input.document, async (digest) => {
      const programme = await programmeFor(client, input);
      const unit = programme?.record.unit ?? storageUnitOf(input.quantity.unit || "pcs");
      const quantity = quantityIn(input.quantity, unit);

      const left =
        programme === undefined
          ? quantity
          : programme.record.capacity - ((await client.get(usedCapacity, programme.id)) ?? 0);
      if (quantity > left) {
        throw new InputError(
          `the programme has ${formatQuantity(left, unit)} of capacity left, not ${formatQuantity(quantity, unit)}`,
          "Register less, or ask its certifier to amend the programme.",
          "CAPACITY_EXCEEDED",
        );
      }

      const producedAt = await productionTime(client, input.produced);
      const bestBefore = input.shelfLife === undefined ? undefined : addNanos(producedAt, input.shelfLife);
      const fields = { class: input.material, unit, quantity, producedAt, bestBefore, digest };
      return { readers: [], ops: op("lot.register", { ...fields, programme: programme?.id }) };
    });
    const { lot, programme } = receipt.event("lot.registered");
    return { lot, programme, file };
  },
  report: async ({ client, result: { lot, programme } }) => ({
    message: `Registered ${await describeLot(client, lot)}${programme === undefined ? ", uncertified" : ""}.`,
    next: [suggest("production.lot.show", idToText("lot", lot))],
  }),
  output: (out) => ({
    lot: out.id("Lot", "lot", (it) => it.result.lot),
    programme: out.optional.id("Programme", "prog", (it) => it.result.programme),
    ...fileOutput(out),
  }),
});

const hint = "The lot's material, batch number, part number or id";
const fixes = { WRONG_STATUS: "production.lot.show" };

export function ownLotField(statuses: readonly Lot["status"][], options: RecordOptions<"lot", Lot> = {}) {
  return field.record(lots, {
    hint,
    where: (it, { isMe }) => isMe(it.owner) && statuses.includes(it.status),
    ...options,
  });
}

function canSplit({ status, isBlocked, left, reserved }: Lot): boolean {
  return (status === "OPEN" || status === "QUARANTINED") && !isBlocked && left > reserved;
}

/**
 * The lot of a batch that holds the serial numbers, or else the oldest one that holds the quantities. Lots that are in
 * quarantine or have a warning count only if there are no others.
 */
async function chooseLot(
  client: TaskClient,
  stock: readonly Found<"lot", HeldLot>[],
  quantities: readonly Measurement[] | undefined,
  serials: readonly string[] | undefined,
): Promise<Found<"lot", HeldLot>> {
  const first = must(stock[0], "a lot");
  if (stock.length === 1) return first;

  const ids = stock.map((it) => it.id);
  const pieces = serials && (await findPieces(client, ids, serials));
  const preferred = pieces
    ? stock.filter(({ id }) => pieces.some(({ lot }) => equalBytes(lot, id)))
    : await openUnmarkedLots(client, stock);
  const fitting = preferred.length > 0 ? preferred : stock;

  const wanted = pieces
    ? undefined
    : quantities?.reduce((sum, it) => sum + quantityIn(it, first.record.unit), 0);
  const holdsWanted = ({ record }: Found<"lot", HeldLot>) =>
    wanted !== undefined && wanted <= quantityAtHand(record) - record.reserved;
  const chosen = fitting.length === 1 ? fitting[0] : fitting.find(holdsWanted);
  if (chosen !== undefined) return chosen;

  const lines = fitting.map(
    ({ id, record }) =>
      `  ${shortId("lot", id)}  ${formatQuantity(quantityAtHand(record) - record.reserved, record.unit)}`,
  );
  throw new InputError(
    `the goods are in ${fitting.length} lots, and this task takes from only one`,
    `Repeat it for each lot, with its quantity, its serial numbers or its id:\n${lines.join("\n")}`,
    "QUANTITY_EXCEEDED",
  );
}

async function openUnmarkedLots(client: TaskClient, stock: readonly Found<"lot", Lot>[]) {
  const usable: Found<"lot", Lot>[] = [];
  for (const lot of stock) {
    if (isOpenLot(lot.record) && !(await isLotMarked(client, lot.id))) usable.push(lot);
  }
  return usable;
}

const CHOICE_OF_LOT =
  "A batch number means your lot that holds the serial numbers, or else your oldest usable lot that is large enough.";

const openLotField = ownLotField(["OPEN"]).positional();

export const piecesField = serialsField(
  "The pieces, such as SN-001..SN-005. Leave it out for the first ones",
).optional();

export const splitLot = task({
  name: "production.lot.split",
  operations: ["lot.split"],
  title: "Split the lot",
  summary: "Split new lots off a lot",
  details: CHOICE_OF_LOT,
  examples: ["ABS 5kg 2.5kg --as sue"],
  input: {
    lot: lotOrBatchField(canSplit).positional(),
    quantities: measurementField("Quantities", "The size of each new lot, such as 5kg").list().positional(),
    serials: piecesField,
  },
  async execute(client, input, run) {
    const receipt = await run.submitOnly(async () => {
      const stock = await coveredLots(client, input.lot, canSplit);
      const { id, record } = await chooseLot(client, stock, input.quantities, input.serials);
      const quantities = input.quantities.map((it) => quantityIn(it, record.unit));
      requireFree(
        [record],
        quantities.reduce((sum: number, it) => sum + it, 0),
      );

      // The node will have the whole history of the new lots, and so will show them without the warning.
      if (record.isUnchecked) {
        const title = `Split ${await describeLot(client, id)} despite a warning`;
        await client.confirm({ title, lines: [], notes: [UNCHECKED_WARNING] });
      }
      return op("lot.split", {
        lot: id,
        quantities,
        positions: input.serials && (await positionsOf(client, id, input.serials)),
      });
    });
    const splits = receipt.eventsOf("lot.split");
    return { source: must(splits[0], "a split").lot, lots: splits.map((it) => it.part) };
  },
  report: async ({ client, result }) =>
    `Split the lot. It has ${await describeLot(client, result.source)} left.`,
  output: (out) => ({ lots: out.ids("Lots", "lot", (it) => it.result.lots) }),
  fixes,
});

/** A single entry is a material, and means all of the caller's open lots of it. */
async function parseMergedLots(entries: readonly Entry[], context: FieldContext) {
  const [material] = entries;
  const { kind } = openLotField.list();
  if (entries.length > 1 || typeof material !== "string") return await kind.parse(entries, context);
  const ids = await context.lookUp(`lots of ${material}`, async () => {
    const fits = (it: Lot, me: Id<"acct">) =>
      equalBytes(it.owner, me) && it.status === "OPEN" && it.class === material;
    return (await findMine(context.client, lots, fits)).map((it) => idToText("lot", it.id)).join(" ");
  });
  return await kind.parse(ids.split(" ").filter(Boolean), context);
}

export const mergeLots = task({
  name: "production.lot.merge",
  operations: ["lot.merge"],
  title: "Merge lots",
  summary: "Merge lots of one material and programme into a new lot",
  examples: ["ABS --as sue"],
  input: {
    lots: new Field<readonly Id<"lot">[]>(
      { control: { kind: "text" }, argument: "lot", parse: parseMergedLots },
      {
        label: "Lots",
        hint: "The ids of the lots, or a material to merge all your open lots of it",
        isRequired: true,
        isList: true,
      },
    ).positional(),
    document: field.file("Document", "A record of the mixing. It is stored encrypted").optional(),
  },
  async execute(client, input, run) {
    const { receipt, file } = await submitWithDocument(client, run, input.document, (digest) => {
      if (input.lots.length < 2) {
        throw new InputError("a merge needs at least two lots", "Give the id of each lot.");
      }
      return { readers: [], ops: op("lot.merge", { lots: input.lots, digest }) };
    });
    return { lot: receipt.event("lot.merged").lot, file };
  },
  report: async ({ client, input, result }) =>
    `Merged ${input.lots.length} lots into ${await describeLot(client, result.lot)}.`,
  output: (out) => ({ lot: out.id("Lot", "lot", (it) => it.result.lot), ...fileOutput(out) }),
});

function isInStock(lot: Lot): boolean {
  return ["OPEN", "BLOCKED", "QUARANTINED"].includes(lot.status);
}

/** Takes a share of the missing goods in the lots, asks for confirmation, and builds the operations for each lot. */
async function resolveMissing(
  client: TaskClient,
  title: string,
  stock: readonly Found<"lot", HeldLot>[],
  share: Share,
  operationsOf: (lot: Found<"lot", HeldLot>, portion: LotQuantity) => readonly Op[],
): Promise<readonly Op[]> {
  const portions = await takeShare(client, onlyMissingGoods(stock), share);

  const lines: SummaryLine[] = [];
  const ops: Op[] = [];
  for (const lot of stock) {
    const portion = portions.find((it) => equalBytes(it.lot, lot.id));
    if (portion === undefined) continue;
    const { unit, unaccounted = 0 } = lot.record;
    const value = `${formatQuantity(portion.quantity, unit)} of ${formatQuantity(unaccounted, unit)} unaccounted for`;
    lines.push({ label: await lotLabel(client, lot.id, lot.record), value });
    ops.push(...operationsOf(lot, portion));
  }

  const notes = ops.some((it) => it.kind === "lot.release")
    ? ["A blocked lot is released from quarantine. It stays blocked, and is usable once it is unblocked."]
    : [];
  await client.confirm({ title, lines, notes });
  return withinOneStep(ops);
}

export const writeOffLot = task({
  name: "production.lot.write-off",
  operations: ["lot.lose", "lot.split"],
  title: "Write off material",
  summary: "Write off material that was lost, spoiled or destroyed",
  details:
    "A batch number covers all your lots of it: first blocked and quarantined ones, and then the oldest. If you name serial numbers, their labels warn against use, and your supplier can read that too. A quantity alone changes no label.",
  examples: ["ABS 250g --as sue"],
  input: {
    lot: lotOrBatchField((it) => isInStock(it) && it.left > it.reserved).positional(),
    quantity: measurementField("Quantity", "A number and its unit, such as 250g").positional(),
    serials: piecesField,
    reason: correctionReasonField.optional(),
    isMissing: field
      .flag("Missing goods", "Write off goods that a receipt reported missing, instead of stock")
      .flag("missing")
      .under("Details"),
  },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const stock = await coveredLots(client, input.lot, isInStock);
      if (input.isMissing || stock.every((it) => isAllMissing(it.record))) {
        const isSingleLot = input.lot instanceof Uint8Array;
        const missing = await findMissingLots(client, namedLot(input.lot), isSingleLot);
        return await resolveMissing(client, "Write off missing goods", missing, input, (lot, portion) => [
          ...separateGoodsAtHand(lot, portion),
          op("lot.lose", { ...portion, reason: input.reason }),
        ]);
      }

      const heldFirst = stock.toSorted((a, b) => Number(isOpenLot(a.record)) - Number(isOpenLot(b.record)));
      const portions = await takeShare(client, heldFirst, input);
      await confirmRemoval(client, "Write off stock", portions);
      return withinOneStep(portions).map((it) => op("lot.lose", { ...it, reason: input.reason }));
    }),
  async report({ client, input }) {
    const stock = await coveredLots(client, input.lot, isInStock);
    // The sum of such lots would count missing goods as stock.
    if (stock.some((it) => it.record.unaccounted !== undefined)) return "Wrote off the goods.";
    const ids = stock.map((it) => it.id);
    return `Wrote off the goods. That leaves ${await describeLot(client, ...ids)}.`;
  },
  fixes,
});

/** Pass its value to `heldLots`, with the same condition. */
function wholeBatchField(applies: (lot: HeldLot) => boolean) {
  return lotOrBatchField(applies, { batchesOf: reportedBatchesOf, isWholeBatch: true }).positional();
}

/** The lots of the batch to which the action applies. If there are none, it is the named lot, so that a refusal can say why. */
async function heldLots(
  client: TaskClient,
  input: { readonly lot: LotOrBatch; readonly isSingleLot: boolean },
  applies: (lot: HeldLot) => boolean,
): Promise<readonly Found<"lot", HeldLot>[]> {
  const id = namedLot(input.lot);
  const record = await readHeldLot(client, id, await client.require(lots, id));
  if (input.isSingleLot) return [{ id, record }];
  const batch = await readWholeBatch(client, record.owner, id);
  if (!batch?.isComplete) client.warn("The node did not list all lots of the batch. Check the others.");
  const others = (batch?.stock ?? []).filter((it) => applies(it.record));
  const isListed = others.some((it) => equalBytes(it.id, id));
  return isListed || (others.length > 0 && !applies(record)) ? others : [{ id, record }, ...others];
}

/** Returns the lots that hold the found goods, and any others that were at hand beside them. */
async function quarantineFound(
  client: TaskClient,
  run: Run,
  lot: Id<"lot">,
  input: Share & { readonly isSingleLot: boolean },
) {
  const receipt = await run.submitOnly(async () => {
    const missing = await findMissingLots(client, lot, input.isSingleLot);
    return await resolveMissing(client, "Put found goods in quarantine", missing, input, recordFound);
  });
  const blocked = receipt.eventsOf("lot.quarantineEnded").map((it) => it.lot);
  return [...receipt.eventsOf("lot.split").map((it) => it.part), ...blocked];
}

export const quarantineLot = task({
  name: "production.lot.quarantine",
  operations: ["lot.quarantine", "lot.split", "lot.release"],
  title: "Put in quarantine",
  summary: "Stop a batch from being used or shipped until you release it",
  details: "It covers all your open lots of the batch, even if you give the id of one.",
  examples: ["LOT-2031 --as mia"],
  input: {
    lot: wholeBatchField(isOpenLot),
    quantity: measurementField("Quantity", "Taken from the oldest lots. Leave it out for all").optional(),
    reason: correctionReasonField.optional(),
    isSingleLot: singleLotField,
    isFound: field
      .flag(
        "Found goods",
        "Cover goods that a receipt reported missing and that have turned up, instead of open lots",
      )
      .flag("found")
      .under("Details"),
  },
  async execute(client, input, run): Promise<{ readonly lots: readonly Id<"lot">[] }> {
    if (input.isFound) return { lots: await quarantineFound(client, run, namedLot(input.lot), input) };

    const { quantity, reason } = input;
    const findStock = async () => {
      const stock = await heldLots(client, input, isOpenLot);
      if (stock.every((it) => isOpenLot(it.record))) return stock;
      throw new InputError("the lot is not available", "Check its status.", "WRONG_STATUS");
    };
    const share = quantity && (await separateShare(client, run, { quantity }, findStock));
    const build = async () => {
      const ids = share ?? (await findStock()).map((it) => it.id);
      return withinOneStep(ids).map((lot) => op("lot.quarantine", { lot, reason }));
    };
    const receipt = await (share ? run.submit("quarantine", build) : run.submitOnly(build));
    return { lots: receipt.eventsOf("lot.quarantined").map((it) => it.lot) };
  },
  report: async ({ client, result }) => `Put ${await describeLot(client, ...result.lots)} in quarantine.`,
  output: (out) => ({ lots: out.ids("Lots", "lot", (it) => it.result.lots) }),
  fixes,
});

/** Releasing the good lots of a batch must not also release its failed or recalled lots. */
async function confirmRelease(client: TaskClient, held: readonly Found<"lot", HeldLot>[]) {
  const isMarked = await Promise.all(held.map((it) => isLotMarked(client, it.id)));
  const released = isMarked.includes(false) ? held.filter((_, at) => !isMarked[at]) : held;
  const ids = released.map((it) => it.id);

  const warnings = await checkedWarningLines(
    client,
    ids.map((it) => idToText("lot", it)),
  );
  const notes = released.some((it) => it.record.isUnchecked) ? [...warnings, UNCHECKED_WARNING] : warnings;
  if (notes.length === 0 && held.length === 1) return ids;

  const lines: SummaryLine[] = [];
  for (const heldLot of held) {
    const outcome = released.includes(heldLot) ? "" : ", which has a warning and stays in quarantine";
    const value = `${formatQuantity(heldLot.record.left, heldLot.record.unit)}${outcome}`;
    // Only their ids distinguish several lots of one batch.
    const number = held.length === 1 && (await batchNumberOf(client, heldLot.record));
    lines.push({
      label: number ? `Batch ${number}` : await lotLabel(client, heldLot.id, heldLot.record),
      value,
    });
  }

  const title = `Release ${await describeLot(client, ...ids)}${notes.length > 0 ? " despite a warning" : ""}`;
  await client.confirm({ title, lines, notes });
  return ids;
}

function isReleasable(lot: HeldLot): boolean {
  return isQuarantined(lot) && lot.unaccounted === undefined;
}

export const releaseLot = task({
  name: "production.lot.release",
  operations: ["lot.release"],
  title: "Release",
  summary: "Release a batch from quarantine",
  details:
    "It covers all your quarantined lots of the batch. If only some have an unresolved warning, they stay in quarantine. Goods that a receipt reported missing are never released.",
  examples: ["LOT-2031 --as mia"],
  input: { lot: wholeBatchField(isReleasable), isSingleLot: singleLotField },
  needsForm: async (client, input) => (await heldLots(client, input, isReleasable)).length > 1,
  async execute(client, input, run) {
    const receipt = await run.submitOnly(async () => {
      const held = await heldLots(client, input, isReleasable);
      for (const lot of held) requireNothingMissing(lot);

      const ids = await confirmRelease(client, held);
      return withinOneStep(ids).map((lot) => op("lot.release", { lot }));
    });
    return { lots: receipt.eventsOf("lot.quarantineEnded").map((it) => it.lot) };
  },
  report: async ({ client, result }) => `Released ${await describeLot(client, ...result.lots)}.`,
  output: (out) => ({ lots: out.ids("Lots", "lot", (it) => it.result.lots) }),
  fixes,
});

function isUnused({ status, parents, transferred, left, registered, reserved }: Lot): boolean {
  return status === "OPEN" && parents.length === 0 && !transferred && left - reserved === registered;
}

export const cancelLot = task({
  name: "production.lot.cancel",
  operations: ["lot.withdraw"],
  title: "Cancel the registration",
  summary: "Cancel an unused lot that you registered by mistake",
  examples: ["ABS --as sue"],
  input: {
    lot: field
      .record(lots, {
        hint,
        where: async (it, { client, isMe, now }, id) =>
          isMe(it.owner) &&
          it.batch === undefined &&
          isUnused(it) &&
          now - it.registeredAt <= (await client.parameter("lotWithdrawal")) &&
          !(await client.get(recallCounts, { kind: "lot", id }))?.open,
      })
      .positional(),
  },
  execute: (_, input, run) => run.submitOnly(() => op("lot.withdraw", input)),
  report: "Cancelled the lot.",
});

/** A certifier may read only the summary of a lot, which has no programme. The ledger then checks the sender. */
function certifiedLotField(isBlocked: boolean) {
  const where = async (summary: Pick<PublicLot, "isBlocked">, viewer: Viewer, id: Id<"lot">) => {
    const { client, isMe } = viewer;
    if (summary.isBlocked !== isBlocked) return false;
    const lot = await getIfReadable(client, lots, id);
    if (lot === undefined) {
      return (
        (await viewerHasRole(viewer, "certifier")) ||
        (isBlocked && (await viewerHasRole(viewer, "standards")))
      );
    }
    if (lot.programme === undefined) return false;
    const { certifier, standard } = await client.require(programmes, lot.programme);
    return isMe(certifier) || (isBlocked && isMe((await client.require(standards, standard)).body));
  };
  return field
    .record(namedLots, {
      hint,
      where,
      find: (text, { client }, fits) => resolveAnyLot(client, text, { where: fits }),
    })
    .positional();
}

export const blockLot = task({
  name: "production.lot.block",
  operations: ["lot.block"],
  audience: ["standards", "certifier"],
  title: "Block the lot",
  summary: "Block a lot, as the certifier of its programme",
  details: "The lot cannot be used or transferred, and units made from it are no longer reported as genuine.",
  examples: ['lot1k3v9x2mq --reason "Contaminated" --as certifier'],
  input: { lot: certifiedLotField(false), reason: field.text("Reason", "Anyone can read it") },
  async execute(client, { lot, reason: text }, run) {
    const { receipt, file } = await submitWithDocument(client, run, textDocument(text), async (reason) => {
      const record = await getIfReadable(client, lots, lot);
      if (record !== undefined && record.programme === undefined) {
        throw new InputError(
          `lot ${shortId("lot", lot)} has no programme, so no certifier can block it`,
          "Record the finding in a certificate.",
          "NOT_YOURS",
          {
            fix: suggest("certification.certificate.create", undefined, {
              kind: "lot",
              subject: idToText("lot", lot),
              verdict: "fail",
            }),
          },
        );
      }
      if ((await client.require(namedLots, lot)).isBlocked) {
        throw new InputError("the lot is already blocked", "", "WRONG_STATUS");
      }
      return { readers: "public", ops: op("lot.block", { lot, reason }) };
    });
    const { recall } = receipt.event("recall.opened");
    await waitForSpread(client, recall);
    return { recall, file };
  },
  report: ({ result }) => ({
    message: "Blocked the lot.",
    next: [suggest("service.recall.show", idToText("rcll", result.recall))],
  }),
  output: (out) => fileOutput(out),
});

export const unblockLot = task({
  name: "production.lot.unblock",
  operations: ["lot.unblock"],
  audience: ["standards", "certifier"],
  title: "Unblock the lot",
  summary: "Unblock a lot, as its certifier or the standards body",
  examples: ["lot1k3v9x2mq --as certifier"],
  input: { lot: certifiedLotField(true) },
  execute: (_, input, run) => run.submitOnly(() => op("lot.unblock", input)),
  report: "Unblocked the lot.",
});

function hasFreePieces(lot: Lot): boolean {
  return isOpenLot(lot) && lot.reserved === 0 && lot.positions !== undefined;
}

/** Returns the units. */
/** RT-2: a return takes pieces only from their delivered lot. A maker's own pieces need no confirmation. */
async function confirmConversion(client: TaskClient, lot: Id<"lot">): Promise<void> {
  const { batch = lot } = await client.require(lots, lot);
  if (equalBytes(must(await client.get(batches, batch), "the lot's batch").maker, await client.me())) return;
  await client.confirm({
    title: "Convert pieces to units",
    lines: [],
    notes: [
      "A converted piece can no longer be returned with its shipment. Its supplier can still credit it.",
    ],
  });
}

export const convertPieces = task({
  name: "production.lot.convert",
  operations: ["piece.convert"],
  title: "Convert pieces to units",
  summary: "Turn pieces of a serialised batch into units",
  details:
    "A piece must be a unit before it can be sealed, installed, serviced or sold on its own. Its label stays valid.",
  examples: ["RUN-200 --serial PIN-002 --as mia"],
  input: {
    lot: lotOrBatchField(hasFreePieces).positional(),
    serials: serialsField("A serial number, a range such as SN-001..SN-005, or a scanned label"),
  },
  async execute(client, { lot: named, serials }, run) {
    // A resumed run would no longer find the converted pieces in their lots.
    const saved = await run.remember("pieces", async () => {
      const ids = (await coveredLots(client, named, hasFreePieces)).map((it) => it.id);
      const pieces = await findPieces(client, ids, serials);
      return utf8ToBytes(pieces.map((it) => `${idToText("lot", it.lot)}/${tokenToText(it)}`).join(" "));
    });
    const conversionOf = async (text: string) => {
      const [id = "", label = ""] = text.split("/");
      const lot = toId("lot", must(entityOfId(id), "a saved lot").id);
      const token = must(parseToken(label), "a saved token");
      const { serial, siblings } = await client.api.piece(token);
      return op("piece.convert", { lot, position: token.position, serial, siblings });
    };
    const units: Id<"unit">[] = [];
    for (const tokens of batchesOf([...new Set(new TextDecoder().decode(saved).split(" "))])) {
      const receipt = await run.submit(`convert ${tokens[0]}`, async () => {
        const ops = await Promise.all(tokens.map(conversionOf));
        if (units.length === 0) await confirmConversion(client, must(ops[0], "a conversion").lot);
        return ops;
      });
      units.push(...receipt.eventsOf("unit.made").map((it) => it.unit));
    }
    return units;
  },
  report: ({ result }) => ({
    message: result.length === 1 ? "The piece is now a unit." : `The ${result.length} pieces are now units.`,
    next: result.slice(0, 1).map((it) => suggest("unit.show", idToText("unit", it))),
  }),
  output: (out) => ({ units: out.ids("Units", "unit", (it) => it.result) }),
});
