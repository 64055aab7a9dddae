/** Goods that come back from a subcontractor as another part or batch. The new batch consumes them, so it has their history. */
import { InputError, op } from "@touchmark/client";
import { formatQuantity } from "@touchmark/client/text";
import { DIGEST_BYTES, equalBytes, type Id, must, Quantity, toDigest, utf8ToBytes } from "@touchmark/core";
import {
  BATCH_NUMBER_BYTES_MAX,
  designVersions,
  type Lot,
  type LotQuantities,
  lots,
  roleCovers,
  unitOfVersion,
} from "@touchmark/state";
import { field } from "../../fields/field.ts";
import { partField } from "../../fields/version.ts";
import { ownerOf } from "../../records/design-lookup.ts";
import { versionTitle } from "../../records/design-metadata.ts";
import { staffMember } from "../../records/staff.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values } from "../../runtime/field.ts";
import type { Run } from "../../runtime/run.ts";
import { requireNewNumber } from "../production/batches.ts";
import { meetsBill } from "../production/job-lots.ts";
import { byExpiryThenAge } from "../production/job-materials.ts";
import { isLotMarked } from "../production/lot-recalls.ts";
import { piecesFromSeed, piecesOfLot } from "../production/pieces.ts";
import { batchNumberOf, totalOf } from "../production/stock-changes.ts";

export const PROCESSED_FIELDS = {
  newPart: partField({
    label: "Comes back as part",
    hint: "Another part of yours that the goods have become. Leave it out to keep the part",
    where: async (it, { client, isMe }, id) =>
      it.part !== undefined && it.status !== "RETIRED" && isMe(await ownerOf(client, id)),
  })
    .optional()
    .under("Subcontracted goods"),
  newBatch: field
    .text("Comes back as batch", "A new batch number for the processed goods", {
      bytesMax: BATCH_NUMBER_BYTES_MAX,
    })
    .optional()
    .under("Subcontracted goods"),
};

export interface Processing extends Values<typeof PROCESSED_FIELDS> {
  /** The despatch and its subcontracted step. */
  readonly reference: string;
  readonly step: string;
}

const KEEP_BATCH = "Receive the goods without a new part or batch";

async function requireProductionRights(client: TaskClient): Promise<void> {
  const company = await client.me();
  const signer = await client.holderOf(await client.publicKey());
  const member = signer && !equalBytes(signer, company) && (await staffMember(client, company, signer));
  if (member && !roleCovers(member.staff.roles, "job.declare")) {
    throw new InputError(
      "only production staff can record a new batch",
      `${KEEP_BATCH}, or ask production staff to receive them.`,
      "NOT_APPLICABLE",
    );
  }
}

async function processedPart(client: TaskClient, stock: readonly Lot[], newPart: Id<"vers"> | undefined) {
  const { version: sent, unit } = must(stock[0], "a lot");
  if (new Set(stock.map((it) => `${it.version} ${it.class} ${it.unit}`)).size > 1) {
    throw new InputError("the goods are of several parts", "Receive each part separately.", "AMBIGUOUS");
  }

  const version = newPart ?? sent;
  const record = version && (await client.require(designVersions, version));
  if (!version || !record?.part || !equalBytes(await ownerOf(client, version), await client.me())) {
    throw new InputError("the new batch must be of your own part", "Name such a part.", "NOT_YOURS");
  }

  const part = await versionTitle(client, version);
  if (unitOfVersion(record) !== unit) {
    throw new InputError(
      `${part} is counted in ${unitOfVersion(record)}, but the goods in ${unit}`,
      "Name a part with the same unit.",
      "MATERIAL_MISMATCH",
    );
  }
  return { version, part, unit, isSamePart: sent !== undefined && equalBytes(sent, version) };
}

async function defaultNumber(client: TaskClient, stock: readonly Lot[], reference: string): Promise<string> {
  const [sent, other] = new Set(await Promise.all(stock.map((it) => batchNumberOf(client, it))));
  const number = `${sent}-${reference}`;
  if (sent && other === undefined && utf8ToBytes(number).length <= BATCH_NUMBER_BYTES_MAX) return number;
  throw new InputError("the new part needs a batch number", "Give the batch that the goods come back as.");
}

/** Call it before the goods are taken back, so that bad input changes nothing. */
export async function planProcessedBatch(client: TaskClient, goods: LotQuantities, input: Processing) {
  await requireProductionRights(client);
  await requireUnmarked(client, goods);

  const stock = await Promise.all(goods.map((it) => client.require(lots, it.lot)));
  const { version, part, unit, isSamePart } = await processedPart(client, stock, input.newPart);
  const isSerialised = stock.every((it) => it.positions !== undefined);
  // PC-7: a part cannot use a serial number twice.
  if (isSerialised && isSamePart) {
    throw new InputError(
      `the serial numbers cannot move to another batch of ${part}`,
      `${KEEP_BATCH}, or name another part.`,
      "PIECES_MISMATCH",
    );
  }

  const quantity = Quantity.of(totalOf(goods));
  const isInBill = await meetsBill(client, version, quantity, goods);
  if (!isInBill && !isSamePart) {
    throw new InputError(
      `the bill of ${part} does not make ${formatQuantity(quantity, unit)} from only these goods`,
      `${KEEP_BATCH}, and then record a batch of ${part}.`,
      "MATERIAL_MISMATCH",
    );
  }

  const number = input.newBatch ?? (await defaultNumber(client, stock, input.reference));
  await requireNewNumber(client, version, number);

  // BM-1: a part's bill cannot list the part itself.
  const deviation = isInBill ? undefined : `Subcontracted step: ${input.step}`;
  const bestBefore = stock.toSorted(byExpiryThenAge)[0]?.bestBefore;

  const notes = [
    `The goods become ${formatQuantity(quantity, unit)} of ${part}, batch ${number}. That batch starts without certificates or a verdict.`,
  ];
  if (!isInBill) {
    notes.push(
      `It shows a deviation from the bill of ${part}, so you cannot have it certified. Another part avoids that.`,
    );
  }
  return { output: { version, quantity, number, bestBefore, deviation }, isSerialised, notes };
}

async function requireUnmarked(client: TaskClient, goods: LotQuantities): Promise<void> {
  for (const { lot } of goods) {
    if (await isLotMarked(client, lot)) {
      throw new InputError(
        "the goods have a warning",
        `${KEEP_BATCH}. They then enter quarantine.`,
        "LOT_RECALLED",
      );
    }
  }
}

async function movedPieces(client: TaskClient, run: Run, goods: LotQuantities) {
  const pieces = await Promise.all(goods.map((it) => piecesOfLot(client, it.lot)));
  const seed = await run.remember("seed", () => crypto.getRandomValues(new Uint8Array(DIGEST_BYTES)));
  const serials = pieces.flat().map((it) => it.serial);
  return await piecesFromSeed(client, run, toDigest(seed), serials);
}

/** One transaction releases and consumes the goods, so they are never available under their old batch. */
export async function makeProcessedBatch(
  client: TaskClient,
  run: Run,
  goods: LotQuantities,
  input: Processing,
) {
  const build = async () => {
    const { output, isSerialised } = await planProcessedBatch(client, goods, input);
    const pieces = isSerialised ? await movedPieces(client, run, goods) : undefined;
    const terms = { licence: undefined, maxPerUnit: undefined, programme: undefined };
    return [
      ...goods.map(({ lot }) => op("lot.release", { lot })),
      op("job.declare", {
        output: { kind: "batch", ...output, ...terms, pieces, scrap: Quantity.of(0) },
        consumed: goods,
      }),
    ];
  };
  try {
    return (await run.submit("new batch", build)).event("batch.made").lot;
  } catch (error) {
    client.warn("The goods are received. They stay in quarantine until their new batch is recorded.");
    throw error;
  }
}
