/** Series production through the public tasks. The demo, `touchmark node load` and the factory benchmark share it. */
import { randomBytes } from "node:crypto";
import { isOnlyUnsealed, NodePassportSource, readPassport } from "@touchmark/client/light";
import { NATIVE_CRYPTO } from "@touchmark/client/native";
import { parseMeasurement } from "@touchmark/client/text";
import { type Amount, type Id, idToText, must, Quantity } from "@touchmark/core";
import { importParts } from "@touchmark/importer";
import { parseToken } from "@touchmark/state";
import { acceptAnyTerms, type Input, TaskClient, type TaskClientOptions } from "@touchmark/tasks";
import { createBatch, piecesOfLot } from "@touchmark/tasks/internal/production";
import { createPart, setBill, sharePart } from "@touchmark/tasks/parts";
import {
  confirmPurchase,
  createPurchase,
  despatchShipment,
  receiveShipment,
} from "@touchmark/tasks/purchasing";
import { createRecall } from "@touchmark/tasks/recalls";
import { sampleFile } from "./actors.ts";

const NAME_BYTES = 5;
const SERIAL_DIGITS = 5;
const RECALL_POLL_MS = 250;
const RECALL_POLLS_MAX = 480;

export type Companies = Readonly<Record<"supplier" | "maker" | "buyer", TaskClient>>;

export function connectCompanies(optionsOf: (company: keyof Companies) => TaskClientOptions): Companies {
  const connect = (it: keyof Companies) =>
    new TaskClient({ crypto: NATIVE_CRYPTO, confirm: acceptAnyTerms, ...optionsOf(it) });
  return { supplier: connect("supplier"), maker: connect("maker"), buyer: connect("buyer") };
}

/** A part number, batch number or reference that no other run uses. The processes of a load test share no counter. */
function randomNumber(prefix: string): string {
  return `${prefix}-${randomBytes(NAME_BYTES).toHex().toUpperCase()}`;
}

/** A seller's part, and a customer's confirmed order for it. */
export interface Supply {
  readonly version: Id<"vers">;
  readonly purchase: Id<"pord">;
}

interface PartTerms {
  readonly number: string;
  readonly name: string;
  /** Each piece is made from one piece of this part. */
  readonly madeFrom?: Id<"vers"> | undefined;
}

/** Registers the seller's part, and shares it with the customer. */
export async function offerPart(
  seller: TaskClient,
  customer: Id<"acct">,
  { number, name, madeFrom }: PartTerms,
): Promise<Id<"vers">> {
  const { part } = await createPart(seller, { number, name });
  await Promise.all([
    sharePart(seller, { parts: [part], with: customer }),
    madeFrom && setBill(seller, { part, lines: [`${idToText("vers", madeFrom)}=1`] }),
  ]);
  return part;
}

interface SupplyTerms {
  readonly version: Id<"vers">;
  readonly currency: string;
  /** The ordered pieces. */
  readonly quantity: number;
  /** For one piece. */
  readonly price?: Amount;
  readonly reference?: string;
}

/** Places and confirms an order, which is paid outside the ledger. */
export async function agreeSupply(
  seller: TaskClient,
  customer: TaskClient,
  { version, currency, quantity, price, reference = randomNumber("PO") }: SupplyTerms,
): Promise<Supply> {
  const unitPrice = price === undefined ? undefined : { amount: price, per: 1 };
  const { purchase } = await createPurchase(customer, {
    reference,
    supplier: await seller.me(),
    lines: [{ version, quantity: Quantity.of(quantity), price: unitPrice }],
    currency,
  });
  await confirmPurchase(seller, { purchase });
  return { version, purchase };
}

interface BatchTerms {
  readonly pieces: number;
  readonly from?: Id<"lot">;
  readonly isSerialised?: boolean;
  readonly number?: string;
}

export async function makeBatch(
  maker: TaskClient,
  { version }: Supply,
  { pieces, from, isSerialised, number = randomNumber("B") }: BatchTerms,
): Promise<Id<"lot">> {
  const serial = (at: number) => `${number}-${String(at).padStart(SERIAL_DIGITS, "0")}`;
  const { lot } = await createBatch(maker, {
    part: version,
    batchNumber: number,
    quantity: parseMeasurement(`${pieces}`),
    lots: from && [{ id: from }],
    serials: isSerialised ? [`${serial(1)}..${serial(pieces)}`] : undefined,
  });
  return lot;
}

export async function despatchLot(
  seller: TaskClient,
  { purchase }: Supply,
  lot: Id<"lot">,
  options?: Partial<Input<typeof despatchShipment.input>>,
) {
  const reference = options?.reference ?? randomNumber("DN");
  const input = { purchase, lots: [{ id: lot }], ...options, reference };
  const { id, ssccs } = await despatchShipment(seller, input);
  return { id: must(id, "the member's shipment"), ssccs };
}

/** Receives a shipment of one lot, and returns the customer's lot. */
export async function receiveLot(
  customer: TaskClient,
  input: Input<typeof receiveShipment.input>,
): Promise<Id<"lot">> {
  return must((await receiveShipment(customer, input)).lots[0], "the received lot");
}

export interface SeriesShape {
  /** Pieces per batch. */
  readonly pieces: number;
  readonly perPallet: number;
  /** The maker's confirmed GS1 Company Prefix. */
  readonly prefix: string;
}

/** What a maker needs to deliver batches of pins. It is plain data, so another process can use it. */
export interface ProductionLine extends SeriesShape {
  readonly pins: Supply;
  /** The supplier's batch of raw material. */
  readonly rawBatch: Id<"lot">;
  /** The maker's lot of that batch. */
  readonly rawStock: Id<"lot">;
}

/** The buyer orders the pins of all batches, and the supplier delivers their raw material. */
export async function setUpLine(
  { supplier, maker, buyer }: Companies,
  shape: SeriesShape,
  { batches, currency }: { readonly batches: number; readonly currency: string },
): Promise<ProductionLine> {
  const quantity = batches * shape.pieces;
  const blank = await offerPart(supplier, await maker.me(), {
    number: randomNumber("BLANK"),
    name: "Steel blank",
  });
  const blanks = await agreeSupply(supplier, maker, { version: blank, currency, quantity });
  const rawBatch = await makeBatch(supplier, blanks, { pieces: quantity });
  const { id: shipment } = await despatchLot(supplier, blanks, rawBatch);
  const rawStock = await receiveLot(maker, { shipment });

  const pin = await offerPart(maker, await buyer.me(), {
    number: randomNumber("PIN"),
    name: "Pin",
    madeFrom: blank,
  });
  const pins = await agreeSupply(maker, buyer, { version: pin, currency, quantity });
  return { ...shape, pins, rawBatch, rawStock };
}

/** The tasks of `deliverySteps`, in order. */
export const DELIVERY_ACTIONS = ["batch.create", "shipment.despatch", "shipment.receive"] as const;

export interface Delivery {
  /** The buyer's lot. */
  readonly lot: Id<"lot">;
  readonly pallets: number;
}

type DeliverySteps = AsyncGenerator<void, Delivery, void>;

/** Makes, ships and receives one batch. Each call of `next` runs one task. */
export async function* deliverySteps({ maker, buyer }: Companies, line: ProductionLine): DeliverySteps {
  const { pins, pieces, rawStock, prefix } = line;
  const batch = await makeBatch(maker, pins, { pieces, from: rawStock, isSerialised: true });
  yield;
  const perPallet = parseMeasurement(`${line.perPallet}`);
  const { id: shipment, ssccs } = await despatchLot(maker, pins, batch, { perPallet, prefix });
  yield;
  return { lot: await receiveLot(buyer, { shipment, scans: [...ssccs] }), pallets: ssccs.length };
}

export async function completeDelivery(steps: DeliverySteps): Promise<Delivery> {
  let step = await steps.next();
  while (!step.done) step = await steps.next();
  return step.value;
}

/** Imports a generated CSV file, and returns the number of new parts. */
export async function importSampleParts(client: TaskClient, count: number): Promise<number> {
  const rows = Array.from({ length: count }, (_, at) => `P${at + 1},A,Machined part ${at + 1},pcs`);
  const file = sampleFile("parts.csv", ["number,revision,name,unit", ...rows].join("\n"));
  return (await importParts(client, { file })).imported;
}

export async function randomPiece(holder: TaskClient, lot: Id<"lot">) {
  const pieces = await piecesOfLot(holder, lot);
  return must(pieces[Math.floor(Math.random() * pieces.length)], "a piece of the lot");
}

/** Returns "verified" if the piece's passport is proven and has no warning. A piece never has a seal. */
export async function passportResult({ api, light }: TaskClient, token: string): Promise<string> {
  const piece = must(parseToken(token), "the piece's token");
  const { authenticity, failure } = await readPassport(new NodePassportSource(api, light), { piece });
  if (failure !== undefined) throw failure;
  return isOnlyUnsealed(authenticity) ? "verified" : authenticity.result;
}

/** Recalls a lot, and waits for the recall to reach a piece. Returns the last result of its passport. */
export async function recallAndWatch(
  supplier: TaskClient,
  lot: Id<"lot">,
  reader: TaskClient,
  token: string,
): Promise<string> {
  await createRecall(supplier, { lot, reason: "The raw material is contaminated." });
  for (let polls = 0; ; polls++) {
    const result = await passportResult(reader, token);
    if (result === "recalled" || polls === RECALL_POLLS_MAX) return result;
    await reader.sleep(RECALL_POLL_MS);
  }
}
