/** shipping, delivery and receipt. */

import { InputError, op, type Suggestion } from "@touchmark/client";
import { addNanos, bytesToHex, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  acknowledgementOfUnit,
  type Op,
  type Order,
  orders,
  PAY_IN_FULL,
  publicUnits,
  settlementOf,
  type Terms,
  type Unit,
  units,
} from "@touchmark/state";
import { chipOf, scanSeals, sealsOnUnits } from "../chips/seal-scans.ts";
import { field } from "../fields/field.ts";
import { acknowledgementFor, acknowledgeWarningsField } from "../fields/warnings.ts";
import { refuseManagedAccount } from "../messages/keys.ts";
import { sendTracking, trackingBody } from "../messages/order-details.ts";
import { task } from "../reads/task.ts";
import { type Found, participantName } from "../records/names.ts";
import { readOrderProcess, warningsOfProcess } from "../records/process.ts";
import { batchesOf } from "../runtime/batches.ts";
import type { TaskClient } from "../runtime/client.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import type { Run } from "../runtime/run.ts";
import { moneyLine } from "../runtime/summary.ts";
import { suggest } from "../runtime/task.ts";
import { termsDigest } from "../runtime/terms.ts";
import { requireAssembled } from "./bills.ts";
import {
  ORDER_ACTIONS,
  type OrderAction,
  orderField,
  orderOutput,
  orderReport,
  requireOrderFor,
  requireOwnOrder,
  suggestForOrder,
} from "./order-checks.ts";
import { describeSettlement } from "./order-disputes.ts";
import { describeGoods, describePaymentTerms, payoutLines, settlesOnCustody } from "./order-summary.ts";
import { linePayout } from "./payouts.ts";

async function outcomeOf(client: TaskClient, id: Id<"ordr">): Promise<Pick<Order, "status">> {
  return { status: (await client.require(orders, id)).status };
}

const SHIP_OR_TRACK: OrderAction = { by: ["maker"], in: ["READY", "SHIPPED"] };

function trackingField(label: string, hint: string | undefined, options?: { readonly bytesMax: number }) {
  return field.text(label, hint, options).optional().inDomain("shop");
}

/** Offers custody of the units to the carrier or, without one, to the buyer. */
export const shipOrder = task({
  name: "order.ship",
  operations: ["order.ship"],
  audience: ["maker"],
  title: "Ship the order",
  summary: "Ship a finished order, as its maker",
  details:
    "The inspections, certificates and seals that the terms require must be in place.\n\nAn order on your rate card can have tracking details. They go to the buyer in an encrypted message, and are not on the ledger. For an order that has shipped, this only corrects them.",
  examples: ['"Wheel hub" --as mia', '"Wheel hub" --carrier DHL --tracking 00340434161094042557 --as mia'],
  inbox: ["order.ship", "shop.ship", "order.reviewWarning"],
  input: {
    order: orderField(SHIP_OR_TRACK, {
      where: (it) => it.status === "READY" || it.purchase !== undefined,
    }).positional(),
    carrier: trackingField("Carrier", "Such as DHL", { bytesMax: 64 }),
    number: trackingField("Tracking number", undefined, { bytesMax: 64 }).flag("tracking"),
    link: trackingField("Tracking link", "It starts with https://"),
  },
  async execute(client, { order: id, carrier, number = "", link }, run) {
    if (carrier === undefined && (number !== "" || link !== undefined))
      throw new InputError("the tracking details have no carrier", "Name the carrier, such as DHL.");
    const tracking = carrier === undefined ? undefined : trackingBody({ carrier, number, link });
    const isCorrection =
      tracking !== undefined && (await checkTracking(client, id)) && !(await run.hasEffects());
    if (isCorrection) {
      await requireOrderFor(client, id, SHIP_OR_TRACK);
      client.stopDryRunBefore("sending the tracking details");
    } else await run.submitOnly(() => shipmentOf(client, id));
    if (tracking !== undefined) await sendTracking(client, id, tracking);
    return { isCorrection };
  },
  report: ({ client, input, result }) =>
    orderReport(
      client,
      input.order,
      result.isCorrection ? "Sent the tracking details." : "Shipped the order.",
    ),
  output: (out) => orderOutput(out),
});

/** Throws unless the caller can send tracking details. Returns whether the order has already shipped. */
async function checkTracking(client: TaskClient, id: Id<"ordr">): Promise<boolean> {
  await refuseManagedAccount(client, "send tracking details");
  const { purchase, shippedAt } = await client.require(orders, id);
  if (purchase !== undefined) return shippedAt !== undefined;
  throw new InputError(
    "only an order on a rate card has tracking details",
    "Leave them out, and send them to the buyer in a message.",
  );
}

async function shipmentOf(client: TaskClient, id: Id<"ordr">): Promise<Op> {
  const order = await requireOrderFor(client, id, ORDER_ACTIONS.ship);
  await requireAssembled(client, id, order);
  for (const unit of order.units) await checkShippable(client, id, order.terms, unit);
  const warnings = warningsOfProcess(await readOrderProcess(client, order));
  if (warnings.length > 0)
    await client.confirm({
      title: "Ship without a verified process",
      lines: [],
      notes: ["The buyer sees these warnings before paying."],
      warnings,
    });
  await confirmLines(client, "Ship", order.terms, "shipped");
  if (order.purchase !== undefined)
    await client.confirm({
      title: `Mark ${await describeGoods(client, order.terms)} as shipped`,
      lines: [],
      notes: ["You are paid when the buyer confirms receipt, or if it reports no problem in time."],
    });
  return op("order.ship", { order: id });
}

/** The ledger checks the same, and the certificates, but names neither the unit nor the fix. */
async function checkShippable(
  client: TaskClient,
  id: Id<"ordr">,
  terms: Terms,
  unit: Id<"unit">,
): Promise<void> {
  const { serial, quality } = (await client.get(publicUnits, unit)) ?? {};
  const found = await sealsOnUnits(client, [unit]);
  const unmet = async (problem: string, name: string, party: Id<"acct"> | undefined, advice = "") =>
    new InputError(`${serial} ${problem}`, advice, "NOT_READY_TO_SHIP", {
      fix: await suggestForOrder(client, name, id, party),
    });
  if (terms.requiresInspection && quality === "NONE")
    throw await unmet("has not been inspected", "unit.inspect", terms.inspector);
  if (terms.requiresInspection && quality === "FAIL")
    throw await unmet(
      "failed inspection",
      "production.job.start",
      terms.maker,
      "Scrap it, and then make another.",
    );
  if (terms.requiresSeal && found.length === 0)
    throw await unmet("has no seal", "unit.seal.attach", terms.maker);
  if (terms.activation !== "buyer" && found.some(({ record }) => record.status === "BOUND"))
    throw await unmet("has a seal that is not activated", "unit.seal.activate", terms[terms.activation]);
}

/** Asks only if the action pays third parties. */
async function confirmLines(client: TaskClient, verb: string, terms: Terms, when: "shipped" | "delivered") {
  const due = terms.lines.filter((it) => it.when === when).map(linePayout);
  if (due.length === 0) return;
  const total = due.reduce((sum, it) => sum + it.amount, 0);
  await client.confirm({
    title: `${verb} ${await describeGoods(client, terms)}`,
    lines: [
      await moneyLine(client, "Paid from the escrow", total, terms.currency),
      ...(await payoutLines(client, due, terms.currency)),
    ],
  });
}

/** The order's units that the buyer has not accepted. */
async function unitsInTransit(client: TaskClient, order: Order): Promise<readonly Found<"unit", Unit>[]> {
  const found: Found<"unit", Unit>[] = [];
  for (const id of order.units)
    if (!order.received.some((it) => equalBytes(it, id)))
      found.push({ id, record: await client.require(units, id) });
  return found;
}

/** A step is named after its units, because a resumed run may have other units left. */
async function submitForUnits(
  run: Run,
  name: string,
  ids: readonly Id<"unit">[],
  opOf: (unit: Id<"unit">) => Op,
) {
  for (const batch of batchesOf(ids))
    await run.submit(`${name} ${batch.map(bytesToHex)}`, () => batch.map(opOf));
}

function acceptCustody(run: Run, ids: readonly Id<"unit">[]): Promise<void> {
  return submitForUnits(run, "accept", ids, (unit) =>
    op("unit.accept", { unit, what: "custody", price: undefined }),
  );
}

function isOfferedTo({ offer }: Unit, party: Id<"acct">): boolean {
  return offer?.what === "custody" && offer.price === undefined && equalBytes(offer.to, party);
}

/** The carrier takes the units if it has not yet, offers them to the buyer and reports the delivery. */
export const deliverOrder = task({
  name: "order.deliver",
  operations: ["order.deliver", "unit.offer", "unit.accept"],
  audience: ["carrier"],
  title: "Mark as delivered",
  summary: "Hand an order to its buyer, as its carrier",
  details: "This starts the buyer's review window.",
  examples: ['"Wheel hub" --as carl'],
  inbox: ["order.deliver"],
  input: {
    order: orderField(ORDER_ACTIONS.deliver, {
      where: (it) => it.shippedAt !== undefined && it.deliveredAt === undefined,
    }).positional(),
  },
  async execute(client, { order: id }, run) {
    if (await run.hasEffects()) client.reportResumed();
    if (!(await run.isSigned("deliver"))) {
      const order = await requireOrderFor(client, id, ORDER_ACTIONS.deliver);
      const { terms } = order;
      await confirmLines(client, "Deliver", terms, "delivered");
      const me = await client.me();
      const waiting = (await unitsInTransit(client, order)).filter(
        ({ record }) => !isOfferedTo(record, terms.buyer),
      );
      await acceptCustody(
        run,
        waiting.filter(({ record }) => isOfferedTo(record, me)).map((it) => it.id),
      );
      const offer = { what: "custody", to: terms.buyer, price: undefined } as const;
      // The offers outlast the review window and both arbiters' terms.
      const rulingTerm = await client.parameter("rulingTerm");
      const until = addNanos(addNanos(client.after(terms.window), rulingTerm), rulingTerm);
      await submitForUnits(
        run,
        "offer",
        waiting.map((it) => it.id),
        (unit) => op("unit.offer", { unit, ...offer, until }),
      );
    }
    await run.submit("deliver", () => op("order.deliver", { order: id }));
  },
  report: ({ client, input }) => orderReport(client, input.order, "Delivered the order."),
  output: (out) => orderOutput(out),
});

/** the operation that releases the payment. Throws if the caller must acknowledge a warning. */
async function confirmationOf(
  client: TaskClient,
  id: Id<"ordr">,
  order: Order,
  acknowledgeWarnings: boolean,
  retry: Suggestion,
): Promise<Op> {
  // One question covers all units.
  const notes = new Set<string>();
  const entries = new Map<string, Uint8Array | undefined>();
  const acknowledged: { readonly unit: Id<"unit">; readonly marks: number }[] = [];
  for (const unit of order.units) {
    // This avoids verifying the passport of each unit that has no warning.
    const count = await withProvenState(client, (state) => acknowledgementOfUnit(state, unit), { entries });
    if (count === undefined) continue;
    const marks = await acknowledgementFor(client, unit, acknowledgeWarnings, retry, (summary) => {
      for (const note of summary.notes ?? []) notes.add(note);
    });
    if (marks !== undefined) acknowledged.push({ unit, marks });
  }
  if (acknowledged.length === 0) return op("order.confirm", { order: id });
  await client.confirm({
    title: "Pay despite the warnings",
    lines: [],
    notes: [...notes],
    terms: termsDigest(id, acknowledged),
  });
  return op("order.confirm", { order: id, acknowledged });
}

export const receiveOrder = task({
  name: "order.receive",
  usesChips: true,
  operations: ["seal.prove", "unit.accept", "order.confirm"],
  audience: ["participant"],
  title: "Receive the order",
  summary: "Accept the units of your order and release the payment",
  details: "Every seal is scanned first. A cloned or tampered seal stops the payment.",
  examples: ['"Wheel hub" --as cy', '"Wheel hub" --custody-only --as cy'],
  inbox: ["order.receive", "order.confirm", "shop.receive"],
  input: {
    order: orderField(ORDER_ACTIONS.receive).positional(),
    isCustodyOnly: field
      .flag(
        "Take custody only",
        "Accept the units but keep the payment in escrow, so that you can still dispute",
      )
      .flag("custody-only"),
    acknowledgeWarnings: acknowledgeWarningsField,
  },
  async execute(client, { order: id, isCustodyOnly, acknowledgeWarnings }, run) {
    const { status, dispute } = await requireOwnOrder(client, id, ["buyer"]);
    const isResumed = await run.hasEffects();
    if (isResumed) client.reportResumed();
    if ((status === "SETTLED" || dispute?.isPenaltyOnly) && isResumed) return { status };
    const action = isCustodyOnly
      ? ({ by: ["buyer"], in: ["SHIPPED", "DELIVERED", "DISPUTED"] } as const)
      : ORDER_ACTIONS.receive;
    const order = await requireOrderFor(client, id, action);
    const arriving = await arrivingUnits(client, id, order);
    if (isCustodyOnly) {
      checkCustodyOnly(id, order);
      for (const it of warningsOfProcess(await readOrderProcess(client, order))) client.warn(it);
      await confirmLines(
        client,
        "Accept",
        { ...order.terms, lines: order.deliveredAt ? [] : order.terms.lines },
        "delivered",
      );
      await acceptCustody(run, arriving);
      return await outcomeOf(client, id);
    }
    const chips = await client.chips();
    for (const seal of await sealsOnUnits(client, order.units))
      if (seal.record.profile !== "attested") chipOf(seal, chips);
      else
        client.warn(
          `The NFC tag of ${seal.serial} is not checked here. Tap it before you release the payment.`,
        );
    const retry = suggest("order.receive", idToText("ordr", id));
    const confirmation = await confirmationOf(client, id, order, acknowledgeWarnings, retry);
    await confirmRelease(
      client,
      order,
      'To examine the units before you pay, do not confirm, and receive them with the option "custody only".',
    );
    // a bad seal opens a dispute without a bond only before the buyer has accepted its unit.
    const scan = { units: order.units, chips };
    await scanSeals(client, run, { ...scan, purpose: { kind: "check" } });
    if (order.terms.activation === "buyer")
      await scanSeals(client, run, { ...scan, purpose: { kind: "activate" } });
    await acceptCustody(run, arriving);
    const isOpen = async () => (await outcomeOf(client, id)).status === "DELIVERED";
    if (order.terms.requiresSeal && (await isOpen()))
      await scanSeals(client, run, { ...scan, purpose: { kind: "receive", order: id } });
    if (await isOpen()) await run.submit("confirm", () => confirmation);
    return await outcomeOf(client, id);
  },
  report: ({ client, input, result }) =>
    orderReport(
      client,
      input.order,
      result.status === "SETTLED"
        ? "Received the units and released the payment."
        : "Received the units. The payment is still in escrow.",
    ),
  output: (out) => orderOutput(out),
});

async function arrivingUnits(
  client: TaskClient,
  id: Id<"ordr">,
  order: Order,
): Promise<readonly Id<"unit">[]> {
  const { buyer, carrier, maker } = order.terms;
  const found = await unitsInTransit(client, order);
  const missing = found.find(({ record }) => !isOfferedTo(record, buyer));
  if (missing === undefined) return found.map((it) => it.id);
  const isUndelivered = order.status === "SHIPPED" && carrier !== undefined;
  const fix = isUndelivered
    ? suggest("order.deliver", idToText("ordr", id))
    : suggest("unit.transfer", idToText("unit", missing.id));
  throw new InputError(`${missing.record.serial} has not been handed to you`, "", "NOT_RECEIVED", {
    fix: { ...fix, by: await participantName(client, carrier ?? maker) },
  });
}

function checkCustodyOnly(id: Id<"ordr">, { terms, status }: Order): void {
  if (status === "DISPUTED" || !settlesOnCustody(terms)) return;
  throw new InputError(
    "under this order's terms, accepting the units releases the payment",
    "Examine them before you accept. If they are wrong, leave them. Then wait until the order goes to the arbiter, or propose a settlement.",
    "RELEASES_PAYMENT",
    { fix: suggest("order.propose", idToText("ordr", id)) },
  );
}

/** A customer sees no payouts. They are in the order's details. */
async function confirmReceipt(client: TaskClient, terms: Terms, warnings: readonly string[]): Promise<void> {
  const { arbiterFee, currency } = terms;
  await client.confirmNow({
    title: `Confirm that you received ${await describeGoods(client, terms)}`,
    lines: arbiterFee === 0 ? [] : [await moneyLine(client, "Your deposit, returned", arbiterFee, currency)],
    notes: [
      `This releases your payment to ${await participantName(client, terms.maker)}. Afterwards you cannot report a problem, so check the parcel first.`,
    ],
    warnings,
  });
}

const PENALTY_NOTE =
  "If a registrar restricted the maker or the inspector during this order, the payment stays in escrow until the arbiter decides on the late penalty.";

export async function confirmRelease(
  client: TaskClient,
  order: Order,
  ...notes: readonly string[]
): Promise<void> {
  const warnings = warningsOfProcess(await readOrderProcess(client, order));
  if (order.purchase !== undefined) return await confirmReceipt(client, order.terms, warnings);
  // Payments that are due on delivery are made before the order settles.
  const isDelivered = order.deliveredAt !== undefined;
  const delivered = { ...order, deliveredAt: order.deliveredAt ?? client.now() };
  const due = isDelivered ? [] : order.terms.lines.filter((it) => it.when === "delivered").map(linePayout);
  const { lines } = await describeSettlement(client, delivered, PAY_IN_FULL, due);
  const { penalty } = settlementOf(delivered, PAY_IN_FULL, client.now()).division;
  await client.confirmNow({
    title: `Release the payment for ${await describeGoods(client, order.terms)}`,
    lines,
    notes: [
      ...(order.terms.paymentTerms === undefined ? [] : [describePaymentTerms(order.terms.paymentTerms)]),
      ...(penalty > 0 ? [PENALTY_NOTE] : []),
      "Afterwards you cannot dispute the order.",
      ...(settlesOnCustody(order.terms) ? [] : notes),
    ],
    warnings,
  });
}

export const confirmOrder = task({
  name: "order.confirm",
  operations: ["order.confirm"],
  title: "Pay without scanning",
  summary: "Release the payment for a delivered order without scanning its seals",
  details: "Receiving an order usually releases the payment.",
  examples: ['"Wheel hub" --as cy'],
  input: {
    order: orderField(ORDER_ACTIONS.confirm, {
      where: (it) => it.received.length === it.units.length,
    }).positional(),
    acknowledgeWarnings: acknowledgeWarningsField,
  },
  execute: (client, { order: id, acknowledgeWarnings }, run) =>
    run.submitOnly(async () => {
      const order = await requireOrderFor(client, id, ORDER_ACTIONS.confirm);
      const retry = suggest("order.confirm", idToText("ordr", id));
      const confirmation = await confirmationOf(client, id, order, acknowledgeWarnings, retry);
      await confirmRelease(client, order);
      return confirmation;
    }),
  report: async ({ client, input }) =>
    orderReport(
      client,
      input.order,
      (await outcomeOf(client, input.order)).status === "DISPUTED"
        ? "Confirmed the order. The payment stays in escrow until the arbiter decides on the late penalty."
        : "Released the payment.",
    ),
  output: (out) => orderOutput(out),
});
