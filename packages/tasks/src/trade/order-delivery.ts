/** shipping, delivery and receipt. */

import type { SealChip } from "@touchmark/client";
import { InputError, op } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { addNanos, bytesToHex, equalBytes, type Id } from "@touchmark/core";
import {
  type Op,
  type Order,
  orders,
  PAY_IN_FULL,
  publicUnits,
  type Terms,
  type Unit,
  units,
} from "@touchmark/state";
import { chipOf, scanSeals, sealsOnUnits } from "../chips/seal-scans.ts";
import { type Found, participantName } from "../records/names.ts";
import { batchesOf } from "../runtime/batches.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import type { Run } from "../runtime/run.ts";
import { moneyLine } from "../runtime/summary.ts";
import { requireAssembled } from "./bills.ts";
import { ORDER_ACTIONS, requireOrderFor, requireOwnOrder } from "./order-checks.ts";
import { describeSettlement } from "./order-disputes.ts";
import { describeGoods, describePaymentTerms, payoutLines, settlesOnCustody } from "./order-summary.ts";
import { linePayout } from "./payouts.ts";

interface OrderRef {
  readonly order: Id<"ordr">;
}

export interface OrderProgress {
  readonly status: Order["status"];
}

async function outcomeOf(client: WorkflowClient, id: Id<"ordr">): Promise<OrderProgress> {
  return { status: (await client.require(orders, id)).status };
}

/** Offers custody of the units to the carrier or, without one, to the buyer. */
export async function shipOrder(client: WorkflowClient, { order: id }: OrderRef): Promise<OrderProgress> {
  await client.submit("order.ship", id, async () => {
    const order = await requireOrderFor(client, id, ORDER_ACTIONS.ship);
    await requireAssembled(client, id, order);
    for (const unit of order.units) await checkShippable(client, id, order.terms, unit);
    await confirmLines(client, "Ship", order.terms, "shipped");
    return op("order.ship", { order: id });
  });
  return await outcomeOf(client, id);
}

/** The ledger checks the same, and the certificates, but names neither the unit nor the fix. */
async function checkShippable(
  client: WorkflowClient,
  id: Id<"ordr">,
  terms: Terms,
  unit: Id<"unit">,
): Promise<void> {
  const { serial, quality } = (await client.get(publicUnits, unit)) ?? {};
  const found = await sealsOnUnits(client, [unit]);
  const short = shortId("ordr", id);
  const unmet = (problem: string, advice: string) =>
    new InputError(`${serial} ${problem}`, advice, "RELEASE_UNMET");
  const ask = async (party: Id<"acct"> | undefined, command: string) =>
    `${await participantName(client, party ?? terms.maker)} must run \`touchmark ${command} --order ${short}\`.`;
  if (terms.releaseInspection && quality === "NONE")
    throw unmet("has not been inspected", await ask(terms.inspector, "unit inspect"));
  if (terms.releaseInspection && quality === "FAIL")
    throw unmet(
      "failed inspection",
      `Scrap it with \`touchmark unit scrap\`, and make another with \`touchmark job start ${short}\`.`,
    );
  if (terms.releaseSeal && found.length === 0)
    throw unmet("has no seal", await ask(terms.maker, "unit seal attach"));
  if (terms.activation !== "buyer" && found.some(({ record }) => record.status === "BOUND"))
    throw unmet("has a seal that is not activated", await ask(terms[terms.activation], "unit seal activate"));
}

/** Asks only if the action pays third parties. */
async function confirmLines(
  client: WorkflowClient,
  verb: string,
  terms: Terms,
  when: "shipped" | "delivered",
) {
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
async function unitsInTransit(client: WorkflowClient, order: Order): Promise<readonly Found<"unit", Unit>[]> {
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
export function deliverOrder(client: WorkflowClient, { order: id }: OrderRef): Promise<OrderProgress> {
  return client.run("order.deliver", id, async (run) => {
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
    return await outcomeOf(client, id);
  });
}

export interface ReceiveInput extends OrderRef {
  /** The chips within reach. Every seal on the units needs its chip. */
  readonly chips: readonly SealChip[];
  /** Accepts the units without scanning or confirming, so that the buyer can still dispute. */
  readonly isCustodyOnly?: boolean | undefined;
}

/** The buyer checks the seals, accepts the units and releases the payment. */
export function receiveOrder(
  client: WorkflowClient,
  { order: id, chips, isCustodyOnly = false }: ReceiveInput,
): Promise<OrderProgress> {
  return client.run("order.receive", { id, isCustodyOnly }, async (run) => {
    const { status } = await requireOwnOrder(client, id, ["buyer"]);
    if (status === "SETTLED" && (await run.hasEffects())) return { status };
    const action = isCustodyOnly
      ? ({ by: ["buyer"], in: ["SHIPPED", "DELIVERED", "DISPUTED"] } as const)
      : ORDER_ACTIONS.receive;
    const order = await requireOrderFor(client, id, action);
    const arriving = await arrivingUnits(client, id, order);
    if (isCustodyOnly) {
      checkCustodyOnly(id, order);
      await confirmLines(
        client,
        "Accept",
        { ...order.terms, lines: order.deliveredAt ? [] : order.terms.lines },
        "delivered",
      );
      await acceptCustody(run, arriving);
      return await outcomeOf(client, id);
    }
    for (const seal of await sealsOnUnits(client, order.units))
      if (seal.record.profile !== "attested") chipOf(seal, chips);
      else
        client.warn(
          `The NFC tag of ${seal.serial} is not checked here. Tap it before you release the payment.`,
        );
    await confirmRelease(client, order, "To examine the units first, cancel and take custody only.");
    // a bad seal opens a dispute without a bond only before the buyer has accepted its unit.
    const scan = { units: order.units, chips };
    await scanSeals(client, run, { ...scan, purpose: { kind: "check" } });
    if (order.terms.activation === "buyer")
      await scanSeals(client, run, { ...scan, purpose: { kind: "activate" } });
    await acceptCustody(run, arriving);
    const isOpen = async () => (await outcomeOf(client, id)).status === "DELIVERED";
    if (order.terms.releaseSeal && (await isOpen()))
      await scanSeals(client, run, { ...scan, purpose: { kind: "receive", order: id } });
    if (await isOpen()) await run.submit("confirm", () => op("order.confirm", { order: id }));
    return await outcomeOf(client, id);
  });
}

async function arrivingUnits(
  client: WorkflowClient,
  id: Id<"ordr">,
  order: Order,
): Promise<readonly Id<"unit">[]> {
  const { buyer, carrier, maker } = order.terms;
  const found = await unitsInTransit(client, order);
  const missing = found.find(({ record }) => !isOfferedTo(record, buyer));
  if (missing === undefined) return found.map((it) => it.id);
  const command =
    order.status === "SHIPPED" && carrier !== undefined
      ? `order deliver ${shortId("ordr", id)}`
      : "unit transfer";
  const holder = await participantName(client, carrier ?? maker);
  throw new InputError(
    `${missing.record.serial} has not been handed to you`,
    `${holder} must run \`touchmark ${command}\`.`,
    "NOT_RECEIVED",
  );
}

function checkCustodyOnly(id: Id<"ordr">, { terms, status }: Order): void {
  if (status === "DISPUTED" || !settlesOnCustody(terms)) return;
  throw new InputError(
    "under this order's terms, accepting the units releases the payment",
    `Examine them before you accept. If they are wrong, leave them and run \`touchmark order propose ${shortId("ordr", id)}\`, or wait until the order goes to the arbiter.`,
    "RELEASES_PAYMENT",
  );
}

export async function confirmRelease(
  client: WorkflowClient,
  order: Order,
  ...notes: readonly string[]
): Promise<void> {
  // Payments that are due on delivery are made before the order settles.
  const isDelivered = order.deliveredAt !== undefined;
  const delivered = { ...order, deliveredAt: order.deliveredAt ?? client.now() };
  const due = isDelivered ? [] : order.terms.lines.filter((it) => it.when === "delivered").map(linePayout);
  const { lines } = await describeSettlement(client, delivered, PAY_IN_FULL, due);
  await client.confirm({
    title: `Release the payment for ${await describeGoods(client, order.terms)}`,
    lines,
    notes: [
      ...(order.terms.paymentTerms === undefined ? [] : [describePaymentTerms(order.terms.paymentTerms)]),
      "Afterwards you cannot dispute the order.",
      ...(settlesOnCustody(order.terms) ? [] : notes),
    ],
  });
}

/** The buyer releases the payment for a delivered order without scanning its seals. */
export async function confirmOrder(client: WorkflowClient, { order: id }: OrderRef): Promise<OrderProgress> {
  await client.submit("order.confirm", id, async () => {
    await confirmRelease(client, await requireOrderFor(client, id, ORDER_ACTIONS.confirm));
    return op("order.confirm", { order: id });
  });
  return await outcomeOf(client, id);
}
