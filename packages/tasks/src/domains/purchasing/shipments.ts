/** The tasks for a shipment after its despatch. */

import { REVERSAL_PREFIX } from "@touchmark/api";
import { InputError, op } from "@touchmark/client";
import { formatMeasurement } from "@touchmark/client/text";
import {
  binary,
  fromJson,
  type Id,
  idToText,
  isRejection,
  Quantity,
  SIGNATURE_BYTES,
  tuple,
} from "@touchmark/core";
import {
  addedAmount,
  CORRECTION_REASON_BYTES_MAX,
  isDespatchReversible,
  isGoingBack,
  isSscc,
  loggerReadingFields,
  purchaseOrders,
  type ReceiptDifference,
  readingSubmitters,
  type Shipment,
  shipments,
  takeBackTime,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { ITEM_QUANTITY } from "../../fields/structures.ts";
import { acknowledgementFor, acknowledgeWarningsField } from "../../fields/warnings.ts";
import { participantName, resolve } from "../../records/names.ts";
import { findOutsideDelivery } from "../../records/production-names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { Field, type Values, type Viewer } from "../../runtime/field.ts";
import { moneyLine, type SummaryLine } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { termsDigest } from "../../runtime/terms.ts";
import { readReceiptTerms } from "../../shared/purchasing/asking-price.ts";
import type { ExpectedLine } from "../../shared/purchasing/expected-lines.ts";
import { contentsOf } from "../../shared/purchasing/packing-list.ts";
import { acknowledgeReceivedLots } from "../production/lot-recalls.ts";
import { describeReturn, receiveBack } from "./deliveries.ts";
import { deliveryOptions } from "./delivery-lookup.ts";
import { differencesOf, type Packing } from "./differences.ts";
import {
  arrivalsOf,
  arrivedOn,
  expectedInShipment,
  linesOfOwnPart,
  type ReceiptLine,
  requireAtMostSent,
} from "./expected.ts";
import { contentsNamed, describeContent } from "./packing.ts";
import {
  describeShortfall,
  findShipmentByScan,
  isUnderway,
  readPacking,
  shipmentWarnings,
} from "./shipment-page.ts";
import { parseSscc, ssccIn } from "./sscc.ts";

export function shipmentField(
  where: (shipment: Shipment, viewer: Viewer) => boolean,
  isOpen: typeof isUnderway = isUnderway,
) {
  return field
    .record(shipments, {
      hint: "The shipment's reference or id, or the SSCC of one of its pallets",
      where: (it, viewer) => isOpen(it) && where(it, viewer),
      find: (text, { client }, fits) =>
        isSscc(ssccIn(text) ?? "")
          ? findShipmentByScan(client, text)
          : resolve(client, shipments, text, { where: fits }),
      display: async (id, { client }) => (await client.require(shipments, id)).reference,
    })
    .positional();
}

export const handOverShipment = task({
  name: "shipment.hand-over",
  operations: ["shipment.handOver"],
  title: "Hand over to a carrier",
  summary: "Record that you have handed a shipment to a carrier",
  examples: ["DN-1 carl --as max"],
  input: {
    shipment: shipmentField((it, { isMe }) => isMe(it.handovers.at(-1)?.carrier ?? it.sender)),
    carrier: field
      .participant("Carrier", "It can then read the shipment and its packing list", "carrier")
      .positional(),
  },
  execute: (_, input, run) => run.submitOnly(() => op("shipment.handOver", input)),
  report: ({ shown }) => `Handed ${shown.shipment} to ${shown.carrier}.`,
});

export const takeBackShipment = task({
  name: "shipment.take-back",
  operations: ["shipment.takeBack"],
  title: "Take the shipment back",
  summary: "End a shipment that was not received by its deadline",
  examples: ["DN-2 --as max"],
  input: { shipment: shipmentField((it, { isMe, now }) => isMe(it.sender) && now > takeBackTime(it)) },
  inbox: ["shipment.takeBack"],
  execute: (_, input, run) => run.submitOnly(() => op("shipment.takeBack", input)),
  report: ({ shown }) => `Took back ${shown.shipment}. Its goods are in your stock again.`,
});

const REVERSIBLE = shipmentField((it, { isMe, now }) => isMe(it.sender) && isDespatchReversible(it, now));

const DESPATCH_CONTROL = { ...REVERSIBLE.kind.control, otherOptions: deliveryOptions };

/** A despatch to an outside partner has no id, so its value is its reference. */
const despatchField = new Field<Id<"ship"> | string>(
  {
    control: DESPATCH_CONTROL,
    argument: REVERSIBLE.kind.argument,
    parse: async ([entry = ""], context) =>
      (await findOutsideDelivery(context.client, `${entry}`))?.note.reference ??
      (await REVERSIBLE.kind.parse([entry], context)),
    display: async (it, context) =>
      typeof it === "string" ? it : (await context.client.require(shipments, it)).reference,
  },
  REVERSIBLE.options,
);

export const reverseShipment = task({
  name: "shipment.reverse",
  operations: ["shipment.takeBack", "delivery.takeBack", "lot.release"],
  title: "Reverse the despatch",
  summary: "Undo a wrong despatch, and put its goods back in stock",
  details:
    "A member must not have received it yet. After a handover to a carrier, the member must allow it, or the deadline must have passed.",
  examples: ['DN-71 --reason "Wrong customer" --as max'],
  input: {
    shipment: despatchField,
    reason: field.text("Reason", "It stays in the history", {
      bytesMax: CORRECTION_REASON_BYTES_MAX - REVERSAL_PREFIX.length,
    }),
  },
  corrects: ["shipment.despatched"],
  async execute(client, { shipment, reason }, run) {
    if (typeof shipment === "string") {
      return await receiveBack(client, run, shipment, { reason: REVERSAL_PREFIX + reason, isReversal: true });
    }
    await run.submitOnly(() => op("shipment.takeBack", { shipment, reason }));
    return { isReleased: true };
  },
  report: ({ shown, result }) => ({
    message: `Reversed ${shown.shipment}. ${describeReturn(result)}`,
    next: result.isReleased ? [suggest("shipment.despatch", `${shown.shipment}-A`)] : [],
  }),
  output: (out) => ({
    shipment: out.optional.id("Shipment", "ship", ({ input: { shipment: it } }) =>
      typeof it === "string" ? undefined : it,
    ),
  }),
});

export const allowShipmentReversal = task({
  name: "shipment.allow-reversal",
  operations: ["shipment.allowReversal"],
  title: "Allow a reversal",
  summary: "Let the sender reverse a despatch that a carrier has",
  examples: ["DN-71 --as mia"],
  input: {
    shipment: shipmentField((it, { isMe, now }) => isMe(it.receiver) && !isDespatchReversible(it, now)),
  },
  execute: (_, input, run) => run.submitOnly(() => op("shipment.allowReversal", input)),
  report: ({ shown }) => `The sender can now reverse ${shown.shipment}.`,
});

const signedReading = tuple({ ...loggerReadingFields, signature: binary(SIGNATURE_BYTES) });

async function parseReading(text: string, name: string) {
  const reading = fromJson(signedReading, await new Response(text).json().catch(() => undefined));
  if (!isRejection(reading)) return reading;
  throw new InputError(
    `${name} is not a signed reading`,
    "Expected JSON with measure, value, at and signature.",
  );
}

export const reportBreach = task({
  name: "shipment.report-breach",
  operations: ["shipment.reportBreach"],
  title: "Report a breach",
  summary: "Submit a data logger's signed reading that is outside a shipment's limits",
  examples: ["DN-2 reading.json --as mia"],
  input: {
    shipment: shipmentField(
      (it, { isMe, now }) =>
        it.logger !== undefined && it.breach === undefined && readingSubmitters(it, now).some(isMe),
      () => true,
    ),
    reading: field.textFile("Reading", "The JSON file from the logger", parseReading).positional(),
  },
  execute: (_, { shipment, reading }, run) =>
    run.submitOnly(() => op("shipment.reportBreach", { ...reading, shipment })),
  report: ({ shown }) =>
    `The goods of ${shown.shipment} now have a warning, which each receiver must acknowledge.`,
});

export const DIFFERENCE_FIELDS = {
  missing: field
    .text("Missing", "An SSCC, a serial number or range, or a quantity such as PIN-8=5")
    .structured(ITEM_QUANTITY)
    .list()
    .optional()
    .under("Differences"),
  damaged: field
    .text("Damaged", "Written like missing goods")
    .structured(ITEM_QUANTITY)
    .list()
    .optional()
    .under("Differences"),
  rejected: field
    .text("Rejected", "Goods that you refuse for another reason, such as PIN-8=all")
    .structured(ITEM_QUANTITY)
    .list()
    .optional()
    .under("Differences"),
  scans: field
    .textFile(
      "Scans",
      "A file with one scanned pallet on each line. Other pallets count as missing",
      (text) =>
        text
          .split(/[\r\n]+/)
          .filter((it) => it.trim() !== "")
          .map(parseSscc),
    )
    .optional()
    .under("Advanced"),
  acknowledgeWarnings: acknowledgeWarningsField.under("Advanced"),
};

interface ReceiptInput extends Values<typeof DIFFERENCE_FIELDS> {
  readonly shipment: Id<"ship">;
  readonly lines: readonly ReceiptLine[] | undefined;
}

const ZERO = Quantity.of(0);
const NO_DIFFERENCE = { missing: ZERO, damaged: ZERO, rejected: ZERO, positions: undefined } as const;

function unscannedPallets(
  { ssccs, reference }: Shipment,
  scans: readonly string[] = ssccs,
): readonly string[] {
  const foreign = scans.find((it) => !ssccs.includes(it));
  if (foreign === undefined) return ssccs.filter((it) => !scans.includes(it));
  throw new InputError(
    `${foreign} is not a pallet of ${reference}`,
    "Remove it from the scans.",
    "NOT_FOUND",
  );
}

/** PO-5: `accepted` has one quantity for each item. */
async function paymentLines(
  client: TaskClient,
  id: Id<"pord">,
  { items }: Shipment,
  accepted: readonly number[],
): Promise<SummaryLine[]> {
  const { lines, payment, currency } = await client.require(purchaseOrders, id);
  if (payment.kind === "outside") return [];
  let amount = 0;
  for (const [line, { price, received, returned = 0 }] of lines.entries()) {
    const added = accepted.reduce((sum, it, at) => sum + (items[at]?.line === line ? it : 0), 0);
    amount += addedAmount(price, received + returned, added);
  }
  return [
    await moneyLine(
      client,
      payment.kind === "receipt" ? "You pay, incl. VAT" : "You are invoiced, incl. VAT",
      amount,
      currency,
    ),
  ];
}

/** RC-6: the `acknowledged` field of each item. */
async function acknowledgeItems(
  client: TaskClient,
  { shipment, acknowledgeWarnings }: ReceiptInput,
  record: Shipment,
  accepted: readonly number[],
): Promise<readonly (number | undefined)[]> {
  const { items } = record;
  const retry = suggest("shipment.receive", idToText("ship", shipment));
  const lots = items.flatMap(({ goods }, at) =>
    goods.kind === "lot" && accepted[at] !== 0 ? [goods.id] : [],
  );
  const ofLots = await acknowledgeReceivedLots(client, lots, acknowledgeWarnings, retry, isGoingBack(record));
  const marks: (number | undefined)[] = [];
  for (const [at, { goods }] of items.entries()) {
    if (accepted[at] === 0) marks.push(undefined);
    else if (goods.kind === "lot") marks.push(ofLots[lots.indexOf(goods.id)]);
    else marks.push(await acknowledgementFor(client, goods.id, acknowledgeWarnings, retry));
  }
  return marks;
}

/** RT-2: an integration sees no confirmation, so it must acknowledge these too. */
function requireNoObjections({ shipment, acknowledgeWarnings }: ReceiptInput, objections: readonly string[]) {
  if (objections.length === 0 || acknowledgeWarnings) return;
  throw new InputError(
    "the goods may be worth less than their credit",
    [...objections, "Reject them, or acknowledge the warnings to give this credit."].join("\n"),
    "WARNING_UNACKNOWLEDGED",
    { fix: suggest("shipment.receive", idToText("ship", shipment), { acknowledgeWarnings: "true" }) },
  );
}

/** Adds what the stated lines and scans leave out, and replaces the receiver's own part numbers. */
async function completeFindings(
  client: TaskClient,
  input: ReceiptInput,
  shipment: Shipment,
  packing: Packing,
) {
  const expected = expectedInShipment(shipment, packing);
  const translate = async (texts: readonly string[] = []) => {
    const translated: string[] = [];
    for (const text of texts) translated.push(await inSendersTerms(client, packing, expected, text));
    return translated;
  };

  if (input.lines !== undefined && (input.missing ?? input.scans) !== undefined) {
    throw new InputError(
      "the receipt states both what arrived and what is missing",
      "Give only one of them.",
    );
  }

  const arrivals = await arrivalsOf(client, expected, input.lines);
  requireAtMostSent(expected, arrivals);
  const short = expected.flatMap((it) => {
    const missing = it.open - arrivedOn(it, arrivals);
    return missing > 0 ? [`${it.line + 1}=${formatMeasurement(missing, it.unit)}`] : [];
  });

  return {
    missing: [...short, ...(await translate(input.missing)), ...unscannedPallets(shipment, input.scans)],
    damaged: await translate(input.damaged),
    rejected: await translate(input.rejected),
  };
}

/** Replaces the receiver's own part number in PART=QUANTITY. Any other text is returned unchanged. */
async function inSendersTerms(
  client: TaskClient,
  { goods }: Packing,
  expected: readonly ExpectedLine[],
  text: string,
) {
  const [, name, amount] = /^(?!https?:|\d{18})(.+)(=.+)$/s.exec(text) ?? [];
  if (name === undefined) return text;
  if (contentsNamed(goods, contentsOf(goods), name).length > 0) return text;

  const [own] = await linesOfOwnPart(client, expected, name);
  return own === undefined ? text : own.part + amount;
}

/** The suggested request names only the shipment, so it would also accept the goods that are missing or damaged. */
function withoutRetry(error: unknown): never {
  if (error instanceof InputError && error.code === "WARNING_UNACKNOWLEDGED") {
    error.fix = undefined;
    error.field = "acknowledgeWarnings";
  }
  throw error;
}

export async function buildReceipt(client: TaskClient, input: ReceiptInput) {
  const shipment = await client.require(shipments, input.shipment);
  const packing = await readPacking(client, shipment);
  if (packing.problem !== undefined) client.warn(packing.problem);
  const found = differencesOf(packing, await completeFindings(client, input, shipment, packing));

  const { lines, accepted } = acceptedItems(shipment, packing, found);
  const terms = await readReceiptTerms(client, input.shipment, shipment, accepted);

  const checkWarnings = async () => {
    requireNoObjections(input, terms.objections);
    return await acknowledgeItems(client, input, shipment, accepted);
  };
  const marks = await (found.length === 0 ? checkWarnings() : checkWarnings().catch(withoutRetry));
  const hasMarks = marks.some((it) => it !== undefined);
  const differences = marks.flatMap((acknowledged, item): ReceiptDifference[] => {
    const difference = found.find((it) => it.item === item);
    if ((difference ?? acknowledged) === undefined) return [];
    return [{ ...NO_DIFFERENCE, item, ...difference, acknowledged }];
  });

  lines.push(...terms.lines);
  if (shipment.order !== undefined) {
    lines.push(...(await paymentLines(client, shipment.order, shipment, accepted)));
  }
  await client.confirm({
    title: `Receive ${shipment.reference} from ${await participantName(client, shipment.sender)}`,
    lines,
    notes: [
      ...terms.objections,
      ...(await shipmentWarnings(client, shipment)),
      ...(hasMarks
        ? ["After a breach or a batch's failure, lots stay in quarantine until you release them."]
        : []),
      "A shipment is received only once.",
    ],
    // An acknowledgement must not cover a warning that arrived after the caller looked.
    // The id fixes a price and the terms of an adjustment, but not the earlier credits.
    ...((terms.lines.length > 0 || hasMarks) && {
      terms: termsDigest(input.shipment, marks.join(), terms.fields.credited),
    }),
  });

  return op("shipment.receive", { shipment: input.shipment, differences, ...terms.fields });
}

/** The accepted quantity of each item, and its line in the confirmation. */
function acceptedItems(shipment: Shipment, packing: Packing, found: readonly ReceiptDifference[]) {
  const lines: SummaryLine[] = [];
  const accepted: number[] = [];
  for (const [item, { quantity: sent, unit }] of shipment.items.entries()) {
    const difference = found.find((it) => it.item === item) ?? NO_DIFFERENCE;
    const quantity = sent - difference.missing - difference.damaged - difference.rejected;
    const content = describeContent(packing.goods, { item, quantity, positions: undefined });
    lines.push({
      label: `Item ${item + 1}`,
      value: quantity === sent ? content : `${content} (${describeShortfall(difference, unit)})`,
    });
    accepted.push(quantity);
  }
  return { lines, accepted };
}
