/** OP-3 to OP-6: deliveries to customers outside the network. */

import { InputError, isSafeToSignAgain, op, TransactionError } from "@touchmark/client";
import { deliveryUrl, SUBCONTRACT_PREFIX, subcontractOf } from "@touchmark/client/light";
import { formatQuantity } from "@touchmark/client/text";
import { DIGEST_BYTES, type Digest, equalBytes, type Id, must, Quantity, toDigest } from "@touchmark/core";
import {
  countPositions,
  DELIVERY_ITEMS_MAX,
  DELIVERY_REFERENCE_BYTES_MAX,
  type DeliveryItem,
  type DeliveryNote,
  deliveredLots,
  type LotQuantities,
  listPositions,
  type OutsideDelivery,
  type Positions,
  patternSerial,
  pieceSeeds,
  quantityOutside,
  shipmentReferences,
  toPositions,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { despiteWarningsField } from "../../fields/warnings.ts";
import { participantName } from "../../records/names.ts";
import { findOutsideDelivery, resolveBatchLabel } from "../../records/production-names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import type { Run } from "../../runtime/run.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { describePartner, partnerNamed } from "../../shared/files/partner-list.ts";
import { describeExpected } from "../../shared/purchasing/expected-lines.ts";
import { contentsOf } from "../../shared/purchasing/packing-list.ts";
import { isLotMarked } from "../production/lot-recalls.ts";
import { expandSerials } from "../production/serials.ts";
import { totalOf } from "../production/stock-changes.ts";
import { findDelivery, nameItem } from "./delivery-lookup.ts";
import { arrivalsOf, expectedBack, type ReceiptLine, requireAtMostSent } from "./expected.ts";
import { describeContent } from "./packing.ts";
import { pickGoods, type Selection } from "./picking.ts";
import { makeProcessedBatch, type Processing, planProcessedBatch } from "./processed-batch.ts";
import { SCRAPPED } from "./subcontracted-steps.ts";

const REFERENCE = { bytesMax: DELIVERY_REFERENCE_BYTES_MAX };
const DELIVERY = field.text("Delivery note", "Your number for the delivery", REFERENCE).positional();
const CERTIFICATES_LOST =
  "The goods lose any certificates of their lot, because the customer's link has shown them. The batch's verdict stays.";

function newToken(): Digest {
  return toDigest(crypto.getRandomValues(new Uint8Array(DIGEST_BYTES)));
}

async function linkOf(client: TaskClient, reference: string) {
  const { token } = await findDelivery(client, reference);
  return { link: token && deliveryUrl(client.linkUrl, token) };
}

export const SUBCONTRACT_BYTES_MAX = DELIVERY_REFERENCE_BYTES_MAX - SUBCONTRACT_PREFIX.length;

interface DeliveryInput extends Selection {
  readonly reference: string;
  readonly customerOrder: string | undefined;
  readonly subcontract: string | undefined;
}

export async function despatchOutside(client: TaskClient, run: Run, to: string, input: DeliveryInput) {
  const { reference, subcontract } = input;
  if (subcontract !== undefined && input.customerOrder !== undefined) {
    throw new InputError("a subcontracted step has no customer's order", "Give only one of them.");
  }
  const customerOrder = subcontract === undefined ? input.customerOrder : SUBCONTRACT_PREFIX + subcontract;

  await run.submitOnly(async () => {
    const key = { sender: await client.me(), reference };
    const earlier =
      (await getIfReadable(client, shipmentReferences, key)) ??
      (await findOutsideDelivery(client, reference));
    if (earlier) throw referenceUsedError(reference);

    const { items: picked, goods } = await pickGoods(client, input, undefined);
    const items = deliverableLots(picked);

    const partner = await partnerNamed(client, to);
    await client.confirm({
      title: `Despatch ${reference} to ${partner.name}`,
      lines: contentsOf(goods).map((it) => ({
        label: `Item ${it.item + 1}`,
        value: describeContent(goods, it),
      })),
      notes: [
        ...(subcontract === undefined ? [] : [`You expect the goods back after this step: ${subcontract}.`]),
        ...partner.notes,
      ],
    });

    const delivery = { reference, partner: must(partner.reference, "the partner"), customerOrder, items };
    return [
      ...partner.ops,
      op("delivery.send", { ...delivery, token: subcontract === undefined ? newToken() : undefined }),
    ];
  });
  return await linkOf(client, reference);
}

function newReferenceAdvice(reference: string): string {
  return `${reference} stays in the history, so another despatch needs a new reference, such as ${reference}-A.`;
}

/** The ledger keeps the references of members' shipments apart, but a reference must name one despatch. */
export function referenceUsedError(reference: string): InputError {
  return new InputError(
    `you have already despatched ${reference}`,
    newReferenceAdvice(reference),
    "REFERENCE_USED",
  );
}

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
  output: (out) => ({ link: out.text("Link", (it) => must(it.result.link, "the new link")) }),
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
  return { label: `${part} ${number}`.trim(), value: formatQuantity(quantity, item.unit) };
}

/** Refuses goods that one delivery to an outside company cannot hold. */
function deliverableLots(picked: Awaited<ReturnType<typeof pickGoods>>["items"]) {
  const items = picked.flatMap((it) =>
    it.kind === "lot" ? [{ lot: it.lot, quantity: it.quantity, positions: it.positions }] : [],
  );
  if (items.length < picked.length) {
    throw new InputError(
      "an item that has its own record cannot be delivered outside the network",
      "Transfer it to a participant instead.",
    );
  }
  if (items.length > DELIVERY_ITEMS_MAX) {
    throw new InputError(
      `the goods are in ${items.length} lots`,
      `Send at most ${DELIVERY_ITEMS_MAX} lots in one delivery.`,
    );
  }
  return items;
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
    if (batch && label && "piece" in label && equalBytes(label.piece.batch, batch)) {
      return label.piece.position;
    }
    throw new InputError(
      `${serial} is not among the delivered pieces`,
      "Check the number, or scan the piece's label.",
      "PIECES_MISMATCH",
    );
  };

  const positions: number[] = [];
  for (const serial of expandSerials(serials)) {
    positions.push(known.get(serial) ?? (await positionOf(serial)));
  }
  return toPositions(positions);
}

interface ReturnInput extends Partial<Pick<Processing, "newPart" | "newBatch">> {
  readonly reason: string | undefined;
  readonly lines?: readonly ReceiptLine[] | undefined;
  readonly serials?: readonly string[] | undefined;
  readonly isReversal?: boolean;
  readonly scrapRest?: boolean;
}

export const SCRAP_REST = field.flag(
  "The subcontractor scrapped the rest",
  "All goods of the despatch that have not come back are written off",
);

/** The goods that are still outside after the arrival of `arrived`. */
function scrappedRest({ items }: DeliveryNote, arrived: LotQuantities) {
  const rest = items.flatMap((item) => {
    const quantity = quantityOutside(item) - totalOf(arrived.filter((it) => equalBytes(it.lot, item.lot)));
    return quantity > 0 ? [{ item, goods: { lot: item.lot, quantity: Quantity.of(quantity) } }] : [];
  });
  if (rest.length > 0) return rest;
  throw new InputError("no goods are left to write off", "Enter only the quantity that has arrived, or 0.");
}

async function returnedGoods(client: TaskClient, item: DeliveryItem, stated: Quantity, input: ReturnInput) {
  const { lot } = item;
  const pieces = (await client.get(deliveredLots, { company: await client.me(), lot }))?.positions;
  const positions = input.serials && (await deliveredPieces(client, item, pieces ?? [], input.serials));
  const quantity = positions && !input.lines?.[0]?.quantity ? Quantity.of(countPositions(positions)) : stated;
  if (pieces && !positions && quantity < quantityOutside(item)) {
    throw new InputError(
      "the goods have serial numbers",
      "Name the pieces that came back.",
      "PIECES_MISMATCH",
    );
  }
  return { lot, quantity, positions };
}

async function buildReturn(
  client: TaskClient,
  { note, partner, token }: OutsideDelivery,
  input: ReturnInput,
  processing: Processing | undefined,
) {
  const step = subcontractOf(note);
  if (input.scrapRest && (step === undefined || input.reason !== undefined)) {
    throw new InputError(
      `"${SCRAP_REST.options.label}" applies only to a subcontracted step, and takes no reason`,
      "Leave one of them out.",
      "NOT_APPLICABLE",
    );
  }

  const reason = input.reason ?? (step && `Back from the subcontractor: ${step}`);
  const name = await describePartner(client, partner);
  // A supplier's delivery note can have the number of an own despatch, which must not come back by mistake.
  if (reason === undefined) {
    throw new InputError(
      `${note.reference} is your despatch to ${name}`,
      "If these goods have come back, give the reason.",
      "REASON_MISSING",
    );
  }

  const arrivals = await returnedArrivals(client, note, input, step, processing);

  const rows = await Promise.all(
    arrivals.map(async ({ expected, quantity }) => {
      const goods = await returnedGoods(client, must(note.items[expected.line], "the item"), quantity, input);
      const line = { label: `Line ${expected.line + 1}`, value: describeExpected(expected, goods.quantity) };
      return { goods, line };
    }),
  );
  const items = rows.map((it) => it.goods);
  const rest = input.scrapRest ? scrappedRest(note, items) : [];
  const writeOffs = rest.map(async ({ item, goods }) => {
    const { label, value } = await lineOf(client, item, goods.quantity);
    return { label: "Written off", value: `${value} of ${label}` };
  });

  await client.confirm({
    title: input.isReversal
      ? `Reverse ${note.reference} to ${name}`
      : `Receive ${note.reference} back from ${name}`,
    lines: [...rows.map((it) => it.line), ...(await Promise.all(writeOffs))],
    notes: [
      ...(input.isReversal || step ? [] : ["The goods enter quarantine."]),
      ...(token ? [CERTIFICATES_LOST] : []),
      ...(processing ? (await planProcessedBatch(client, items, processing)).notes : []),
      ...(input.isReversal ? [newReferenceAdvice(note.reference)] : []),
    ],
  });

  const parts = [
    { items, reason },
    { items: rest.map((it) => it.goods), reason: SCRAPPED },
  ];
  return parts.filter((it) => it.items.length > 0).map((it) => op("delivery.takeBack", it));
}

/** The lines of a despatch that have come back. It is empty only if the rest is written off. */
async function returnedArrivals(
  client: TaskClient,
  note: OutsideDelivery["note"],
  input: ReturnInput,
  step: string | undefined,
  processing: Processing | undefined,
) {
  requireOutside(note.items);
  const expected = await expectedBack(client, note);
  const stated = input.lines?.filter((it) => it.quantity?.digits !== 0n);
  const arrivals = await arrivalsOf(client, expected, stated);

  if (arrivals.length === 0 && !input.scrapRest) {
    const advice = `Enter what has arrived${step ? `, or choose "${SCRAP_REST.options.label}"` : ""}.`;
    const fix = step
      ? suggest("shipment.receive", note.reference, { lines: "line 1=0", scrapRest: "true" })
      : undefined;
    throw new InputError("every quantity is zero", advice, "QUANTITY_ZERO", { fix });
  }
  if (arrivals.length === 0 && (processing ?? input.serials) !== undefined) {
    throw new InputError(
      "no goods have arrived",
      "Leave out the new part, the new batch and the serial numbers.",
    );
  }
  requireAtMostSent(expected, arrivals);
  if (arrivals.length > 1 && input.serials !== undefined) {
    throw new InputError(
      `the delivery has ${arrivals.length} lines`,
      "Name the line that came back.",
      "AMBIGUOUS",
    );
  }

  return arrivals;
}

/**
 * Releases the lots from quarantine. Returns false if the goods have a warning, or if the caller may not release
 * goods, as a warehouse role may not.
 */
async function release(client: TaskClient, run: Run, lots: readonly Id<"lot">[]): Promise<boolean> {
  for (const lot of lots) if (await isLotMarked(client, lot)) return false;
  try {
    await run.submit("release", () => lots.map((lot) => op("lot.release", { lot })));
    return true;
  } catch (error) {
    if (error instanceof TransactionError && isSafeToSignAgain(error.outcome)) return false;
    throw error;
  }
}

function processingOf({ note }: OutsideDelivery, { newPart, newBatch }: ReturnInput): Processing | undefined {
  if ((newPart ?? newBatch) === undefined) return undefined;
  const step = subcontractOf(note);
  if (step !== undefined) return { newPart, newBatch, reference: note.reference, step };
  throw new InputError(
    "a new part or batch does not apply to a customer's return",
    "Leave it out.",
    "NOT_APPLICABLE",
  );
}

/** OP-5 puts all goods that come back in quarantine. Only a customer's return needs to stay there. */
export async function receiveBack(client: TaskClient, run: Run, reference: string, input: ReturnInput) {
  const delivery = await findDelivery(client, reference);
  const processing = processingOf(delivery, input);

  const receipt = await run.submit("take back", () => buildReturn(client, delivery, input, processing));
  const events = receipt.eventsOf("delivery.reduced");
  const scrapped = events.filter((it) => input.scrapRest && it.reason === SCRAPPED);
  const goods = events
    .filter((it) => !scrapped.includes(it))
    .map(({ into, quantity }) => ({ lot: into, quantity }));

  const lots = processing
    ? [await makeProcessedBatch(client, run, goods, processing)]
    : goods.map((it) => it.lot);
  const isExpected = input.isReversal === true || subcontractOf(delivery.note) !== undefined;
  const needsRelease = processing === undefined && isExpected && lots.length > 0;
  const isReleased = needsRelease ? await release(client, run, lots) : processing !== undefined;

  // This step is the last, because staff may need an approval for it.
  if (scrapped.length > 0) {
    await writeOffScrap(
      client,
      run,
      scrapped.map(({ into, quantity, positions }) => ({ lot: into, quantity, positions })),
    );
  }

  return { lots, isReleased };
}

async function writeOffScrap(client: TaskClient, run: Run, goods: LotQuantities): Promise<void> {
  try {
    await run.submit("write off", () => goods.map((it) => op("lot.lose", { ...it, reason: SCRAPPED })));
  } catch (error) {
    client.warn("The receipt is recorded. The scrapped goods stay in quarantine until they are written off.");
    throw error;
  }
}

export function describeReturn({ isReleased }: { readonly isReleased: boolean }): string {
  return isReleased
    ? "The goods are in your stock again."
    : "The goods are in quarantine, until production or quality staff release them.";
}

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
    acknowledgeWarnings: despiteWarningsField,
  },
  async execute(client, { delivery, to, reference = delivery, until }, run) {
    const receipt = await run.submitOnly(async () => {
      const { note, partner, token } = await findDelivery(client, delivery);
      const items = requireOutside(note.items);
      await client.confirm({
        title: `Offer ${delivery} to ${await participantName(client, to)}`,
        lines: await Promise.all(items.map((it) => lineOf(client, it, quantityOutside(it)))),
        notes: [
          `The goods went to ${await describePartner(client, partner)}.`,
          ...(token ? ["Its link will no longer vouch for them.", CERTIFICATES_LOST] : []),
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
