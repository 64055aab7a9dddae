/** One task receives a member's shipment, goods from an outside supplier, and own goods that come back. */
import { InputError, ignoreDenial } from "@touchmark/client";
import { OUTSIDE_SUFFIX, shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idFromText, idToText, isRejection } from "@touchmark/core";
import {
  CORRECTION_REASON_BYTES_MAX,
  isPurchaseOpen,
  isSscc,
  purchaseOrders,
  type Shipment,
  shipments,
  TRADE_REFERENCE_BYTES_MAX,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { participantName, resolve, unlessNotFound } from "../../records/names.ts";
import { findOutsideDelivery } from "../../records/production-names.ts";
import { onlyChoice } from "../../records/related.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { Field, type FieldContext, refuseFields, type Values } from "../../runtime/field.ts";
import type { Run } from "../../runtime/run.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { partnerField } from "../files/partner-field.ts";
import { describeLot } from "../production/lots.ts";
import { serialsField } from "../production/pieces.ts";
import { describeReturn, receiveBack, SCRAP_REST } from "./deliveries.ts";
import { BEST_BEFORE, receiptLinesField, SUPPLIER_BATCH } from "./expected.ts";
import { buildOrderReceipt, buildUnorderedReceipt } from "./outside-receipts.ts";
import { PROCESSED_FIELDS } from "./processed-batch.ts";
import { findShipmentByScan, incomingShipments, isUnderway } from "./shipment-page.ts";
import { buildReceipt, DIFFERENCE_FIELDS, shipmentField } from "./shipments.ts";
import { ssccIn } from "./sscc.ts";

/** A member's shipment, an order with an outside supplier, or the reference of an own despatch to an outside partner. */
export type ReceiptSource = Id<"ship"> | { readonly purchase: Id<"pord"> } | string;

const OWN_DESPATCH = "despatch";
const REASON = field
  .text("Reason", "Why an outside customer has sent the goods back", {
    bytesMax: CORRECTION_REASON_BYTES_MAX,
  })
  .optional();

async function onlyIncoming(client: TaskClient, where: (it: Shipment) => boolean) {
  const found = (await incomingShipments(client)).filter((it) => where(it.record));
  const describe = (it: (typeof found)[number]) => `${shortId("ship", it.id)}  ${it.record.reference}`;
  return onlyChoice(found, { plural: "shipments", by: "its id" }, describe)?.id;
}

async function shipmentOfOrder(client: TaskClient, id: Id<"pord">): Promise<Id<"ship">> {
  const found = await onlyIncoming(client, ({ order }) => order !== undefined && equalBytes(order, id));
  if (found !== undefined) return found;
  throw new InputError(
    "no shipment of this order is on its way to you",
    "Ask the supplier to record the despatch.",
    "NOT_FOUND",
  );
}

async function shipmentFrom(client: TaskClient, sender: Id<"acct">): Promise<Id<"ship">> {
  const found = await onlyIncoming(client, (it) => equalBytes(it.sender, sender));
  if (found !== undefined) return found;
  const name = await participantName(client, sender);
  throw new InputError(
    `${name} is a member, and has no shipment on its way to you`,
    `Ask it to record the despatch. If you mean another company, write "${name}${OUTSIDE_SUFFIX}".`,
    "NOT_FOUND",
  );
}

/** Returns the id of a shipment or an outside order, or `OWN_DESPATCH`. Different companies can use one number. */
async function findSource(text: string, context: FieldContext): Promise<string> {
  const { client } = context;
  if (isSscc(ssccIn(text) ?? "")) return idToText("ship", (await findShipmentByScan(client, text)).id);
  if (text.startsWith("ship1")) return idToText("ship", (await resolve(client, shipments, text)).id);

  const me = await client.me();
  const sent = await findOutsideDelivery(client, text);
  if (sent && (await context.valueOf(REASON)) !== undefined) return OWN_DESPATCH;

  const findShipment = async (where: (it: Shipment) => boolean) =>
    text.startsWith("pord1")
      ? undefined
      : await resolve(client, shipments, text, { where }).catch(unlessNotFound);
  const incoming = await findShipment((it) => equalBytes(it.receiver, me) && isUnderway(it));
  const order = await resolve(client, purchaseOrders, text, {
    where: (it) => equalBytes(it.buyer, me),
  })
    .catch(unlessNotFound)
    .catch(ignoreDenial);
  const open = order && isPurchaseOpen(order.record) ? order : undefined;

  if (incoming && open?.record.outsideSupplier) {
    throw new InputError(
      `a shipment and an order are both named ${JSON.stringify(text)}`,
      `Write ${shortId("ship", incoming.id)} for the shipment, or ${shortId("pord", open.id)} for the order.`,
      "AMBIGUOUS",
    );
  }
  if (!incoming && !open && sent) return OWN_DESPATCH;

  // The task explains why a shipment or an order that has ended cannot be received.
  const shipment = incoming ?? (open ? undefined : await findShipment(() => true));
  if (shipment) return idToText("ship", shipment.id);
  if (order?.record.outsideSupplier) return idToText("pord", order.id);
  if (order) return idToText("ship", await shipmentOfOrder(client, order.id));

  throw new InputError(
    `no shipment or purchase order matches ${JSON.stringify(text)}`,
    "Check the number. For goods that you have not ordered, leave it out and name the supplier.",
    "NOT_FOUND",
  );
}

const INCOMING = shipmentField((it, { isMe }) => isMe(it.receiver));

const sourceField = new Field<ReceiptSource>(
  {
    control: INCOMING.kind.control,
    argument: INCOMING.kind.argument,
    async parse([entry], context) {
      const text = `${entry}`;
      const found = await context.lookUp(`source ${text}`, () => findSource(text, context));
      if (found === OWN_DESPATCH) return text;
      const purchase = idFromText("pord", found);
      return isRejection(purchase) ? await INCOMING.kind.parse([found], context) : { purchase };
    },
  },
  {
    ...INCOMING.options,
    label: "Shipment or order",
    hint: "The number of a shipment, of your purchase order, or of your despatch that comes back. Or a pallet's SSCC",
  },
);

const FIELDS = {
  shipment: sourceField.optional(),
  from: partnerField("Supplier", "Needed only without a shipment or an order")
    .optional()
    .hiddenBy("shipment"),
  lines: receiptLinesField,
  batchNumber: SUPPLIER_BATCH.optional().flag("batch").under("Outside partners"),
  bestBefore: BEST_BEFORE.optional().under("Outside partners"),
  deliveryNote: field
    .text("Delivery note", "The supplier's number for the delivery", { bytesMax: TRADE_REFERENCE_BYTES_MAX })
    .optional()
    .under("Outside partners"),
  serials: serialsField("The pieces that come back, or that arrive without an order")
    .optional()
    .under("Outside partners"),
  reason: REASON.under("Outside partners"),
  ...PROCESSED_FIELDS,
  scrapRest: SCRAP_REST.under("Subcontracted goods"),
  ...DIFFERENCE_FIELDS,
};
type ReceiptInput = Values<typeof FIELDS>;

const DIFFERENCES = ["missing", "damaged", "rejected", "scans"] as const;
const NEW_BATCH = ["batchNumber", "bestBefore"] as const;

function refuseNewBatch(input: ReceiptInput, goods: string): void {
  refuseFields(FIELDS, input, [...NEW_BATCH, "deliveryNote"], goods);
  if (input.lines?.some((it) => NEW_BATCH.some((name) => it[name] !== undefined))) {
    throw new InputError(`a batch number or date does not apply to ${goods}`, "Leave it out.");
  }
}

async function receiveFromMember(
  client: TaskClient,
  run: Run,
  input: ReceiptInput,
  find: () => Promise<Id<"ship">>,
) {
  refuseNewBatch(input, "a member's shipment");
  refuseFields(FIELDS, input, ["serials", "reason"], "a member's shipment");

  const receipt = await run.submitOnly(
    async () => await buildReceipt(client, { ...input, shipment: await find() }),
  );

  const { shipment } = receipt.event("shipment.received");
  const items = receipt.eventsOf("shipment.itemReceived");
  const isComplete = items.every((it) => it.accepted === it.quantity);
  const { reference } = await client.require(shipments, shipment);
  return {
    shipment,
    lots: items.flatMap((it) => (it.lot ? [it.lot] : [])),
    message: `Received ${reference}${isComplete ? " in full" : ", with differences"}.`,
  };
}

async function addedToStock(client: TaskClient, ids: readonly Id<"lot">[]) {
  const [only, ...others] = ids;
  // Staff with only the role `buyer` can receive goods, but cannot read lots.
  const goods =
    only && others.length === 0 ? await describeLot(client, only).catch(ignoreDenial) : `${ids.length} lines`;
  return { lots: ids, message: `Received ${goods ?? "the delivery"}. The goods are in your stock.` };
}

interface Received {
  /** Only for a member's shipment. */
  readonly shipment?: Id<"ship">;
  /** The receiver's new lots. */
  readonly lots: readonly Id<"lot">[];
  readonly message: string;
}

async function receive(client: TaskClient, input: ReceiptInput, run: Run): Promise<Received> {
  const { shipment: source, from } = input;
  if ((source === undefined) === (from === undefined)) {
    throw new InputError(
      "the receipt needs exactly one supplier, shipment or order",
      "Name the shipment or your purchase order. If there is neither, name only the supplier.",
    );
  }
  if (typeof source !== "string") {
    refuseFields(
      FIELDS,
      input,
      ["newPart", "newBatch", ...(input.scrapRest ? (["scrapRest"] as const) : [])],
      "goods that are not from an outside subcontractor",
    );
  }

  if (source instanceof Uint8Array) return await receiveFromMember(client, run, input, async () => source);
  if (from instanceof Uint8Array) {
    return await receiveFromMember(client, run, input, () => shipmentFrom(client, from));
  }

  refuseFields(
    FIELDS,
    input,
    DIFFERENCES,
    "goods from outside the network",
    "Enter only the goods that you accept.",
  );
  if (typeof source === "string") return await receiveOwnDespatch(client, run, source, input);

  refuseFields(FIELDS, input, ["reason"], "goods from a supplier");
  if (source === undefined) {
    refuseFields(FIELDS, input, ["deliveryNote"], "goods without an order");
    const receipt = await run.submit("receive", () => buildUnorderedReceipt(client, run, `${from}`, input));
    return await addedToStock(
      client,
      receipt.eventsOf("batch.made").map((it) => it.lot),
    );
  }

  refuseFields(FIELDS, input, ["serials"], "an outside order");
  const receipt = await run.submitOnly(() => buildOrderReceipt(client, source.purchase, input));
  return await addedToStock(
    client,
    receipt.eventsOf("purchase.received").map((it) => it.lot),
  );
}

/** Receives goods that come back from an outside customer or subcontractor. */
async function receiveOwnDespatch(
  client: TaskClient,
  run: Run,
  reference: string,
  input: ReceiptInput,
): Promise<Received> {
  refuseNewBatch(input, "goods that come back");

  const back = await receiveBack(client, run, reference, input);
  if (back.lots.length === 0) return { lots: [], message: `Wrote off the rest of ${reference}.` };

  const isNewBatch = (input.newPart ?? input.newBatch) !== undefined;
  const { lots, message } = isNewBatch
    ? await addedToStock(client, back.lots)
    : { lots: back.lots, message: `Received the goods of ${reference}. ${describeReturn(back)}` };
  return { lots, message: input.scrapRest ? `${message} The rest is written off.` : message };
}

export const receiveShipment = task({
  name: "shipment.receive",
  operations: [
    "shipment.receive",
    "purchase.receive",
    "lot.import",
    "delivery.takeBack",
    "lot.release",
    "lot.lose",
    "job.declare",
    "licence.take",
  ],
  title: "Receive goods",
  summary: "Receive goods from a supplier, a subcontractor or a customer",
  details:
    "Parts can have your own numbers. A member's goods that you do not accept stay the sender's. Name serialised pieces by their serial numbers, because a quantity means the lowest ones.",
  examples: [
    "DN-1 --damaged PIN-0007 --as mia",
    'PO1002 --line "R100K=300 batch A077" --delivery-note LS-8 --as mia',
    '--from "Acme Ltd" --line R100K=50 --batch A078 --as mia',
    "ZN-1 --line VALVE=8 --new-part VALVE-PLATED --new-batch V-1-P --as mia",
    'DN-71 --line VALVE=2 --reason "Wrong size" --as mia',
  ],
  input: FIELDS,
  inbox: ["shipment.receive", "shipment.acceptAdjustment"],
  execute: receive,
  report: ({ result: { message, shipment } }) => ({
    message,
    next: shipment ? [suggest("shipment.show", idToText("ship", shipment))] : [],
  }),
  output: (out) => ({
    shipment: out.optional.id("Shipment", "ship", (it) => it.result.shipment),
    lots: out.ids("Lots", "lot", (it) => it.result.lots).only("json"),
  }),
});
