/** shipping, delivery and receipt. */

import { InputError, op, type SealChip, type Suggestion, TransactionError } from "@touchmark/client";
import { formatMoney, settlementText } from "@touchmark/client/text";
import { bytesToHex, Duration, equalBytes, type Id, idToText, type Nanos } from "@touchmark/core";
import {
  acknowledgementOfUnit,
  type Op,
  type Order,
  orders,
  type ProofPurpose,
  paysMakerInFull,
  pendingOutcome,
  publicUnits,
  settlementOf,
  type Terms,
  type Unit,
  units,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { acknowledgementFor, acknowledgeWarningsField, despiteWarningsField } from "../../fields/warnings.ts";
import { type Found, participantName } from "../../records/names.ts";
import { sealCheckWarnings } from "../../records/ordered-units.ts";
import { readOrderProcess, warningsOfProcess } from "../../records/process.ts";
import { batchesOf } from "../../runtime/batches.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { withProvenState } from "../../runtime/proven-state.ts";
import type { Run } from "../../runtime/run.ts";
import { formatDeadline, moneyLine } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { termsDigest } from "../../runtime/terms.ts";
import { sealsForCertifier, suggestCertifier } from "../../shared/chips/replacement-seals.ts";
import { chipOf, scanSeals, sealsOnUnits } from "../../shared/chips/seal-scans.ts";
import { refuseManagedAccount } from "../../shared/messages/keys.ts";
import { sendTracking, trackingBody } from "../../shared/messages/order-details.ts";
import { describeSettlement } from "../../shared/trade/outcome-text.ts";
import { requireAssembled } from "./bills.ts";
import {
  canAct,
  orderField,
  orderOutput,
  orderReport,
  ownOrderField,
  requireOrderFor,
  requireOwnOrder,
  suggestForOrder,
} from "./order-checks.ts";
import { readNextSteps } from "./order-page.ts";
import { describeGoods, describePaymentTerms } from "./order-summary.ts";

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
    order: ownOrderField(["maker"], {
      where: (it, { client, isMe }) =>
        (it.status === "SHIPPED" && it.purchase !== undefined && isMe(it.terms.maker)) ||
        canAct(client, it, "ship"),
    }).positional(),
    carrier: trackingField("Carrier", "Such as DHL", { bytesMax: 64 }),
    number: trackingField("Tracking number", undefined, { bytesMax: 64 }).flag("tracking"),
    link: trackingField("Tracking link", "It starts with https://"),
    acknowledgeWarnings: despiteWarningsField,
  },
  async execute(client, { order: id, carrier, number = "", link }, run) {
    if (carrier === undefined && (number !== "" || link !== undefined)) {
      throw new InputError("the tracking details have no carrier", "Name the carrier, such as DHL.");
    }
    const tracking = carrier === undefined ? undefined : trackingBody({ carrier, number, link });
    const isCorrection =
      tracking !== undefined && (await checkTracking(client, id)) && !(await run.hasEffects());
    if (isCorrection) {
      await requireOwnOrder(client, id, ["maker"]);
      client.stopDryRunBefore("sending the tracking details");
    } else {
      await run.submitOnly(() => confirmShipment(client, id));
    }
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

async function confirmShipment(client: TaskClient, id: Id<"ordr">): Promise<Op> {
  const order = await requireOrderFor(client, id, "ship");
  await requireAssembled(client, id, order);
  for (const unit of order.units) await checkShippable(client, id, order.terms, unit);
  const warnings = warningsOfProcess(await readOrderProcess(client, order));
  if (warnings.length > 0) {
    await client.confirm({
      title: "Ship without a verified process",
      lines: [],
      notes: ["The buyer sees these warnings before paying."],
      warnings,
    });
  }
  if (order.purchase !== undefined) {
    await client.confirm({
      title: `Mark ${await describeGoods(client, order.terms)} as shipped`,
      lines: [],
      notes: ["You are paid when the buyer confirms receipt, or after a notice if it reports no problem."],
    });
  }
  return op("order.ship", { order: id });
}

/** The ledger checks the same, and the certificates, but names neither the unit nor the fix. */
async function checkShippable(
  client: TaskClient,
  id: Id<"ordr">,
  terms: Terms,
  unit: Id<"unit">,
): Promise<void> {
  const { serial, quality, unsealedSlots = [] } = (await client.get(publicUnits, unit)) ?? {};
  const found = await sealsOnUnits(client, [unit]);
  const unmet = async (problem: string, name: string, party: Id<"acct"> | undefined, advice = "") =>
    new InputError(`${serial} ${problem}`, advice, "NOT_READY_TO_SHIP", {
      fix: await suggestForOrder(client, name, id, party),
    });
  if (terms.requiresInspection && quality === "NONE") {
    throw await unmet("has not been inspected", "unit.inspect", terms.inspector);
  }
  if (terms.requiresInspection && quality === "FAIL") {
    throw await unmet(
      "failed inspection",
      "production.job.start",
      terms.maker,
      "Scrap it, and then make another.",
    );
  }

  const emptySlot = unsealedSlots.find((slot) => !found.some(({ record }) => record.slot === slot));
  if (terms.requiresSeal && emptySlot !== undefined) {
    throw new InputError(
      `${serial} has no active seal in the slot ${JSON.stringify(emptySlot)}`,
      "Its seal there was retired, and a seal in another slot does not replace it.",
      "NOT_READY_TO_SHIP",
      { fix: suggest("unit.seal.attach", idToText("unit", unit), { slot: emptySlot }) },
    );
  }
  if (terms.requiresSeal && found.length === 0) {
    throw await unmet("has no seal", "unit.seal.attach", terms.maker);
  }

  const hasInactiveSeal = found.some(({ record }) => record.status === "BOUND");
  if (!hasInactiveSeal) return;

  const forCertifier = await sealsForCertifier(client, await client.require(units, unit), found);
  if (forCertifier.length > 0) {
    const problem = `${serial} has a replacement seal, which only a certifier can activate`;
    if (terms.requiresSeal || terms.activation !== "buyer") {
      throw new InputError(problem, "", "NOT_READY_TO_SHIP", { fix: suggestCertifier(unit) });
    }
    // The ledger lets this unit ship.
    client.warn(`${problem}. Until then, the buyer cannot scan and receive it.`);
  }

  const mustReseal = terms.requiresSeal && unsealedSlots.length > 0;
  if (mustReseal || terms.activation !== "buyer") {
    throw await unmet("has a seal that is not activated", "unit.seal.activate", terms[terms.activation]);
  }
}

/** The order's units that the buyer has not accepted. */
async function unitsInTransit(client: TaskClient, order: Order): Promise<readonly Found<"unit", Unit>[]> {
  const found: Found<"unit", Unit>[] = [];
  for (const id of order.units) {
    if (!order.received.some((it) => equalBytes(it, id))) {
      found.push({ id, record: await client.require(units, id) });
    }
  }
  return found;
}

/** A step is named after its units, because a resumed run may have other units left. */
async function submitForUnits(
  run: Run,
  name: string,
  ids: readonly Id<"unit">[],
  opOf: (unit: Id<"unit">) => Op,
) {
  for (const batch of batchesOf(ids)) {
    await run.submit(`${name} ${batch.map(bytesToHex)}`, () => batch.map(opOf));
  }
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
  details: "This starts a notice. The order settles when it ends, unless a party disputes it.",
  examples: ['"Wheel hub" --as carl'],
  inbox: ["order.deliver"],
  input: {
    order: orderField(["deliver"]).positional(),
  },
  async execute(client, { order: id }, run) {
    if (await run.hasEffects()) client.reportResumed();
    if (!(await run.isSigned("deliver"))) {
      const order = await requireOrderFor(client, id, "deliver");
      const { terms } = order;
      const me = await client.me();
      const waiting = (await unitsInTransit(client, order)).filter(
        ({ record }) => !isOfferedTo(record, terms.buyer),
      );
      await acceptCustody(
        run,
        waiting.filter(({ record }) => isOfferedTo(record, me)).map((it) => it.id),
      );
      const offer = { what: "custody", to: terms.buyer, price: undefined } as const;
      // The offers must outlast the notice and any dispute. The margin allows for a clock that is ahead.
      const until = client.after(Duration.of((await client.parameter("deadlineMax")) / 2n));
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

/** the operation that confirms the order. Throws if the caller must acknowledge a warning. */
export async function confirmationOf(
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
  details:
    "Every seal is scanned first. If one is cloned or tampered with, the task stops before it pays, and you must open a dispute.",
  examples: ['"Wheel hub" --as cy', '"Wheel hub" --custody-only --as cy'],
  inbox: ["order.receive", "order.confirm", "shop.receive"],
  input: {
    order: orderField(["receive", "confirm"]).positional(),
    isCustodyOnly: field
      .flag(
        "Take custody only",
        "Accept the units but keep the payment in escrow, so that you can still dispute",
      )
      .flag("custody-only"),
    acknowledgeWarnings: acknowledgeWarningsField,
  },
  async execute(client, { order: id, isCustodyOnly, acknowledgeWarnings }, run) {
    const { status } = await requireOwnOrder(client, id, ["buyer"]);
    const isResumed = await run.hasEffects();
    if (isResumed) client.reportResumed();
    if (isResumed && (status === "SETTLED" || status === "DISPUTED")) {
      return { isConfirmed: status === "SETTLED" };
    }

    const order = await requireOrderFor(client, id, "receive", "confirm");
    const arriving = await arrivingUnits(client, id, order);
    const held = [...order.received, ...arriving];
    if (isCustodyOnly || status === "DISPUTED") {
      await confirmCustody(client, order, held);
      await acceptCustody(run, arriving);
      return { isConfirmed: false };
    }

    const chips = await client.chips();
    await requireChips(client, held, chips);

    const retry = suggest("order.receive", idToText("ordr", id));
    const confirmation = await confirmationOf(client, id, order, acknowledgeWarnings, retry);
    await confirmRelease(
      client,
      afterReceipt(order, arriving, client.now()),
      'To examine the units before you pay, do not confirm, and receive them with the option "custody only".',
    );

    // A bad seal must stop the task before the buyer accepts its unit.
    const prove = (purpose: ProofPurpose) =>
      scanSeals(client, run, { units: held, chips, purpose })
        .catch(adviseDispute(id))
        .catch(adviseCertifier(client, held));
    await prove({ kind: "check" });
    if (order.terms.activation === "buyer") await prove({ kind: "activate" });
    await acceptCustody(run, arriving);
    if (order.terms.requiresSeal) await prove({ kind: "receive", order: id });
    await run.submit("confirm", () => confirmation);

    return { isConfirmed: true };
  },
  report: async ({ client, input: { order: id }, result }) =>
    orderReport(client, id, `Received the units. ${await paymentText(client, id, result.isConfirmed)}`),
  output: (out) => orderOutput(out),
});

/** The warnings that the ledger does not ask the buyer to acknowledge. */
async function receiptWarnings(
  client: TaskClient,
  order: Order,
  ids: readonly Id<"unit">[],
): Promise<readonly string[]> {
  const process = await readOrderProcess(client, order);
  return [...(await sealCheckWarnings(client, order.terms, ids)), ...warningsOfProcess(process)];
}

/** Shows the warnings of the units. Only a disputed order needs a confirmation. */
async function confirmCustody(client: TaskClient, order: Order, held: readonly Id<"unit">[]): Promise<void> {
  for (const warning of await receiptWarnings(client, order, held)) client.warn(warning);
  if (order.status !== "DISPUTED") return;

  await client.confirm({
    title: `Accept the units of the disputed order for ${await describeGoods(client, order.terms)}`,
    lines: [],
    notes: ["If no arbiter rules, you pay for the units that you have accepted and kept."],
  });
}

/** Throws if the chip of a seal is missing. An NFC tag only causes a warning. */
async function requireChips(
  client: TaskClient,
  held: readonly Id<"unit">[],
  chips: readonly SealChip[],
): Promise<void> {
  for (const seal of await sealsOnUnits(client, held)) {
    if (seal.record.profile !== "attested") {
      chipOf(seal, chips);
    } else {
      client.warn(
        `The NFC tag of ${seal.serial} is not checked here. Tap it before you release the payment.`,
      );
    }
  }
}

/** SE-3: the ledger's refusal names only the role that the buyer lacks. */
function adviseCertifier(client: TaskClient, held: readonly Id<"unit">[]) {
  return async (error: unknown): Promise<never> => {
    const lacksRole = error instanceof TransactionError && error.code === "ROLE_MISSING";
    if (!lacksRole) throw error;

    for (const unit of held) {
      const record = await client.require(units, unit);
      const waiting = await sealsForCertifier(client, record, await sealsOnUnits(client, [unit]));
      if (waiting.length === 0) continue;

      throw new InputError(
        `${record.serial} has a replacement seal, which only a certifier can activate`,
        "Nothing has been paid yet. Receive the order again after the activation.",
        error.code,
        { fix: suggestCertifier(unit) },
      );
    }
    throw error;
  };
}

/** a bad seal changes no payment, so its buyer must dispute the order. */
export function adviseDispute(id: Id<"ordr">) {
  return (error: unknown): never => {
    if (error instanceof InputError && error.code === "NOT_GENUINE") {
      error.advice += " Nothing has been paid yet, but only a dispute stops the payment.";
      error.fix = suggest("dispute.create.order", idToText("ordr", id));
    }
    throw error;
  };
}

/** Says whether the payment was released, and otherwise what happens to it. */
export async function paymentText(client: TaskClient, id: Id<"ordr">, isConfirmed: boolean): Promise<string> {
  const next = await readNextSteps(client, id, await client.require(orders, id));
  if (next === undefined) return "Released the payment.";
  const pending = isConfirmed ? "Proposed the settlement to the maker." : "The payment is still in escrow.";
  return `${pending} If nobody acts by ${formatDeadline(next.until)}: ${next.otherwiseText}`;
}

/** The order as it will be once the buyer has accepted these units. A unit keeps an earlier time of tender. */
function afterReceipt(order: Order, arriving: readonly Id<"unit">[], at: Nanos): Order {
  const added = arriving.filter((unit) => !order.tendered.some((it) => equalBytes(it.unit, unit)));
  return {
    ...order,
    received: [...order.received, ...arriving],
    tendered: [...order.tendered, ...added.map((unit) => ({ unit, at }))],
  };
}

async function arrivingUnits(
  client: TaskClient,
  id: Id<"ordr">,
  order: Order,
): Promise<readonly Id<"unit">[]> {
  const { buyer, carrier, maker } = order.terms;
  const found = await unitsInTransit(client, order);
  const missing = found.find(({ record }) => !isOfferedTo(record, buyer));
  // A delivered order can be confirmed without the units that went back.
  if (missing === undefined || order.status === "DELIVERED") {
    return found.filter(({ record }) => isOfferedTo(record, buyer)).map((it) => it.id);
  }
  const isUndelivered = order.deliveredAt === undefined && carrier !== undefined;
  const fix = isUndelivered
    ? suggest("order.deliver", idToText("ordr", id))
    : suggest("unit.transfer", idToText("unit", missing.id));
  throw new InputError(`${missing.record.serial} has not been handed to you`, "", "NOT_RECEIVED", {
    fix: { ...fix, by: await participantName(client, carrier ?? maker) },
  });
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

/** says whether the buyer's confirmation settles the order, or only proposes the pending outcome. */
export async function confirmRelease(
  client: TaskClient,
  order: Order,
  ...notes: readonly string[]
): Promise<void> {
  const { terms } = order;
  const settlement = settlementOf(order, pendingOutcome(order), client.now());
  const warnings = await receiptWarnings(client, order, settlement.payable);
  const isFinal = paysMakerInFull(settlement);
  if (order.purchase !== undefined && isFinal) return await confirmReceipt(client, terms, warnings);

  const { lines } = await describeSettlement(client, order, settlement.ruling);
  const currency = await client.currency(terms.currency);
  await client.confirmNow({
    title: `${isFinal ? "Release" : "Propose"} the payment for ${await describeGoods(client, terms)}`,
    lines,
    notes: [
      ...(terms.paymentTerms === undefined ? [] : [describePaymentTerms(terms.paymentTerms)]),
      ...(isFinal
        ? ["This pays at once. Afterwards you cannot dispute the order."]
        : [
            settlementText(order, settlement, (it) => formatMoney(it, currency)),
            "The maker is not paid in full, so this is only a proposal. The order settles as soon as the maker approves it, and you then cannot dispute it.",
          ]),
      ...notes,
    ],
    warnings,
  });
}

export const confirmOrder = task({
  name: "order.confirm",
  operations: ["order.confirm"],
  title: "Pay without scanning",
  summary: "Release the payment for a delivered order without scanning its seals",
  details:
    "Receiving an order usually does this. With a late penalty or a missing unit, it only proposes that settlement to the maker.",
  examples: ['"Wheel hub" --as cy'],
  input: {
    order: orderField(["confirm"]).positional(),
    acknowledgeWarnings: acknowledgeWarningsField,
  },
  execute: (client, { order: id, acknowledgeWarnings }, run) =>
    run.submitOnly(async () => {
      const order = await requireOrderFor(client, id, "confirm");
      const retry = suggest("order.confirm", idToText("ordr", id));
      const confirmation = await confirmationOf(client, id, order, acknowledgeWarnings, retry);
      await confirmRelease(client, order);
      return confirmation;
    }),
  report: async ({ client, input: { order: id } }) =>
    orderReport(client, id, await paymentText(client, id, true)),
  output: (out) => orderOutput(out),
});
