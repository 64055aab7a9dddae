/** OP-3 to OP-6: deliveries to customers outside the network. */
import { InputError, op } from "@touchmark/client";
import { deliveryUrl } from "@touchmark/client/light";
import { formatMeasurement, quantityIn } from "@touchmark/client/text";
import { DIGEST_BYTES, type Digest, equalBytes, idToText, Quantity, toDigest } from "@touchmark/core";
import {
  CORRECTION_REASON_BYTES_MAX,
  countPositions,
  DELIVERY_ITEMS_MAX,
  DELIVERY_REFERENCE_BYTES_MAX,
  type DeliveryItem,
  deliveredLots,
  listPositions,
  type Positions,
  patternSerial,
  pieceSeeds,
  quantityOutside,
  toPositions,
} from "@touchmark/state";
import { field } from "../fields/field.ts";
import { measurementField, wantedField } from "../fields/production.ts";
import { LOT_QUANTITY, PART_QUANTITY } from "../fields/structures.ts";
import { partField } from "../fields/version.ts";
import { describePartner, PARTNER_NAME_BYTES_MAX, PartnerList } from "../files/partner-list.ts";
import { serialsField } from "../production/pieces.ts";
import { batchStockField, isOpenLot } from "../production/stock-changes.ts";
import { task } from "../reads/task.ts";
import { participantName } from "../records/names.ts";
import { resolveBatchLabel } from "../records/production-names.ts";
import { warningLines } from "../records/warnings.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Values } from "../runtime/field.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { suggest } from "../runtime/task.ts";
import { findDelivery, nameItem } from "./delivery-lookup.ts";
import { describeContent } from "./packing.ts";
import { contentsOf } from "./packing-list.ts";
import { pickGoods } from "./picking.ts";

const REFERENCE = { bytesMax: DELIVERY_REFERENCE_BYTES_MAX };
const DELIVERY = field.text("Delivery note", "Your number for the delivery", REFERENCE).positional();

function newToken(): Digest {
  return toDigest(crypto.getRandomValues(new Uint8Array(DIGEST_BYTES)));
}

async function linkOf(client: TaskClient, reference: string) {
  return { link: deliveryUrl(client.api.url, (await findDelivery(client, reference)).token) };
}

export const createDelivery = task({
  name: "shipment.delivery.create",
  operations: ["delivery.send"],
  audience: ["designer", "maker", "supplier"],
  title: "Deliver to an outside customer",
  summary: "Send parts or lots to a customer that is not a member",
  details:
    "The goods leave your stock. With the delivery's link, the customer sees their certificates and recalls without an account.",
  examples: ['DN-71 --to "Nord Pumps" --part VALVE=10 --customer-order 4500017 --as mia'],
  input: {
    delivery: DELIVERY,
    to: field.text("Outside customer", "A new name adds a partner", { bytesMax: PARTNER_NAME_BYTES_MAX }),
    customerOrder: field.text("Customer's order number", "The delivery note shows it", REFERENCE).optional(),
    parts: wantedField("Parts", "For example PIN-8=500", partField()).structured(PART_QUANTITY),
    lots: wantedField(
      "Lots",
      "A batch number or lot id, with or without a quantity, as in B200=500",
      batchStockField(isOpenLot),
    )
      .structured(LOT_QUANTITY)
      .under("Specific goods"),
    serials: serialsField("Items of one batch, such as SN-001..SN-500").optional().under("Specific goods"),
  },
  async execute(client, input, run) {
    const { delivery: reference, to, customerOrder } = input;
    await run.submitOnly(async () => {
      const { items: picked, goods } = await pickGoods(client, { ...input, units: undefined }, undefined);
      const items = picked.flatMap((it) =>
        it.kind === "lot" ? [{ lot: it.lot, quantity: it.quantity, positions: it.positions }] : [],
      );
      if (items.length < picked.length)
        throw new InputError(
          "an item that has its own record cannot be delivered outside the network",
          "Transfer it to a participant instead.",
        );
      if (items.length > DELIVERY_ITEMS_MAX)
        throw new InputError(
          `the goods are in ${items.length} lots`,
          `Send at most ${DELIVERY_ITEMS_MAX} lots in one delivery.`,
        );
      const partners = await PartnerList.read(client);
      const isNew = partners.find(to) === undefined;
      const partner = partners.findOrAdd(to).reference;
      await client.confirm({
        title: `Deliver ${reference} to ${partners.describe(partner)}`,
        lines: contentsOf(goods).map((it) => ({
          label: `Item ${it.item + 1}`,
          value: describeContent(goods, it),
        })),
        notes: [
          ...(isNew ? ["This adds a new partner to your list."] : []),
          ...(await warningLines(
            client.api,
            items.map((it) => idToText("lot", it.lot)),
          )),
        ],
      });
      return [
        ...(await partners.changes()),
        op("delivery.send", { reference, partner, customerOrder, token: newToken(), items }),
      ];
    });
    return await linkOf(client, reference);
  },
  report: ({ input }) => ({
    message: `Delivered ${input.delivery}. Give the customer this link.`,
    next: [suggest("shipment.delivery.show", input.delivery)],
  }),
  output: (out) => ({ link: out.text("Link", (it) => it.result.link) }),
});

export const replaceDeliveryLink = task({
  name: "shipment.delivery.replace-link",
  operations: ["delivery.replaceLink"],
  audience: ["designer", "maker", "supplier"],
  title: "Replace a delivery's link",
  summary: "Give an outside delivery a new link, and limit the old one to warnings",
  examples: ["DN-71 --as mia"],
  input: { delivery: DELIVERY },
  async execute(client, { delivery: reference }, run) {
    await run.submitOnly(async () => {
      await findDelivery(client, reference);
      return op("delivery.replaceLink", { reference, token: newToken() });
    });
    return await linkOf(client, reference);
  },
  report: "Replaced the link. The old one still shows recalls, but not the delivery note.",
  output: (out) => ({ link: out.text("Link", (it) => it.result.link) }),
});

function requireOutside(items: readonly DeliveryItem[]): readonly DeliveryItem[] {
  const outside = items.filter((it) => quantityOutside(it) > 0);
  if (outside.length > 0) return outside;
  throw new InputError(
    "the delivery has no such goods left",
    "Show the delivery to see what was taken back or offered.",
    "QUANTITY_EXCEEDED",
  );
}

async function lineOf(client: TaskClient, item: DeliveryItem, quantity: number) {
  const { part, number } = await nameItem(client, item);
  return { label: `${part} ${number}`.trim(), value: formatMeasurement(quantity, item.unit) };
}

/** A node lists the serial numbers only of stock, so other pieces than those of an own pattern need their labels. */
async function deliveredPieces(
  client: TaskClient,
  { batch }: DeliveryItem,
  outside: Positions,
  serials: readonly string[],
): Promise<Positions> {
  const own = batch && (await getIfReadable(client, pieceSeeds, batch))?.serials;
  const known = new Map(
    own?.kind === "pattern" ? listPositions(outside).map((it) => [patternSerial(own, it), it] as const) : [],
  );
  const positionOf = async (serial: string) => {
    const label = await resolveBatchLabel(client, serial);
    if (batch && label && "piece" in label && equalBytes(label.piece.batch, batch))
      return label.piece.position;
    throw new InputError(
      `${serial} is not among the delivered pieces`,
      "Check the number, or scan the piece's label.",
      "PIECES_MISMATCH",
    );
  };
  const positions: number[] = [];
  for (const serial of serials) positions.push(known.get(serial) ?? (await positionOf(serial)));
  return toPositions(positions);
}

const RETURN_FIELDS = {
  delivery: DELIVERY,
  reason: field.text("Reason", "Why the goods came back", { bytesMax: CORRECTION_REASON_BYTES_MAX }),
  item: field
    .integer("Item", "Its number on the delivery note. Default: all items", 1, DELIVERY_ITEMS_MAX)
    .optional(),
  quantity: measurementField("Quantity", "Default: all that the customer has").optional(),
  serials: serialsField("The pieces that came back, instead of a quantity").optional(),
};

async function returnedGoods(client: TaskClient, item: DeliveryItem, input: Values<typeof RETURN_FIELDS>) {
  const { lot, unit } = item;
  const pieces = (await client.get(deliveredLots, { company: await client.me(), lot }))?.positions;
  const positions = input.serials && (await deliveredPieces(client, item, pieces ?? [], input.serials));
  const stated = input.quantity && quantityIn(input.quantity, unit);
  const quantity = stated ?? (positions ? Quantity.of(countPositions(positions)) : quantityOutside(item));
  if (pieces && !positions && quantity < quantityOutside(item))
    throw new InputError(
      "the goods have serial numbers",
      "Name the pieces that came back.",
      "PIECES_MISMATCH",
    );
  return { goods: { lot, quantity, positions }, line: await lineOf(client, item, quantity) };
}

export const takeBackDelivery = task({
  name: "shipment.delivery.take-back",
  operations: ["delivery.takeBack"],
  audience: ["designer", "maker", "supplier"],
  title: "Take back delivered goods",
  summary: "Record goods that an outside customer has sent back",
  examples: ['DN-71 --quantity 2 --reason "Wrong size" --as mia'],
  input: RETURN_FIELDS,
  async execute(client, input, run) {
    const receipt = await run.submitOnly(async () => {
      const { note } = await findDelivery(client, input.delivery);
      const items = requireOutside(
        note.items.filter((_, at) => input.item === undefined || input.item === at + 1),
      );
      if (items.length > 1 && (input.quantity ?? input.serials) !== undefined)
        throw new InputError(
          `the delivery has ${items.length} items`,
          "Name the item that came back.",
          "AMBIGUOUS",
        );
      const returned = await Promise.all(items.map((it) => returnedGoods(client, it, input)));
      await client.confirm({
        title: `Take back goods of ${note.reference}`,
        lines: returned.map((it) => it.line),
        notes: ["They enter quarantine, and later customers see an unconfirmed return."],
      });
      return op("delivery.takeBack", { items: returned.map((it) => it.goods), reason: input.reason });
    });
    return { lots: receipt.eventsOf("delivery.reduced").map((it) => it.into) };
  },
  report: "The goods are back, in quarantine.",
  output: (out) => ({ lots: out.ids("Lots", "lot", (it) => it.result.lots) }),
});

export const offerDelivery = task({
  name: "shipment.delivery.offer",
  operations: ["shipment.despatch"],
  audience: ["designer", "maker", "supplier"],
  title: "Offer a delivery to a new member",
  summary: "Give an earlier delivery to a customer that has joined",
  details: "The customer receives it like any shipment, and owes nothing.",
  examples: ["DN-71 --to max --as mia"],
  input: {
    delivery: DELIVERY,
    to: field.participant("Receiver", "The customer's account"),
    reference: field
      .text("Reference", "For the shipment. Default: that of the delivery", REFERENCE)
      .optional(),
    until: field
      .deadline("Deadline", "If nobody has received it by then, you can take it back")
      .default("30d"),
  },
  async execute(client, { delivery, to, reference = delivery, until }, run) {
    const receipt = await run.submitOnly(async () => {
      const { note, partner } = await findDelivery(client, delivery);
      const items = requireOutside(note.items);
      await client.confirm({
        title: `Offer ${delivery} to ${await participantName(client, to)}`,
        lines: await Promise.all(items.map((it) => lineOf(client, it, quantityOutside(it)))),
        notes: [
          `The goods went to ${await describePartner(client, partner)}. Its link will no longer vouch for them.`,
        ],
      });
      return () =>
        op("shipment.despatch", {
          reference,
          receiver: to,
          order: undefined,
          packingList: undefined,
          ssccs: [],
          logger: undefined,
          until: client.after(until),
          items: items.map(
            (it) => ({ kind: "lot", lot: it.lot, line: undefined, quantity: quantityOutside(it) }) as const,
          ),
        });
    });
    return { shipment: receipt.event("shipment.despatched").shipment };
  },
  report: ({ input, shown }) => `Offered ${input.delivery} to ${shown.to}.`,
  output: (out) => ({ shipment: out.id("Shipment", "ship", (it) => it.result.shipment) }),
});
