/** The outcome of a ruling, or of a proposed change to an order, in words. */

import { equalBytes, idToText, ZERO_DIGEST } from "@touchmark/core";
import {
  bpsOf,
  includesId,
  type Order,
  type OrderProposal,
  orderTotal,
  publicUnits,
  type Ruling,
  scrappedUnits,
  seenUnits,
  settlementOf,
} from "@touchmark/state";
import { warningLines } from "../../records/warnings.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { withProvenState } from "../../runtime/proven-state.ts";
import { moneyLine, type Summary } from "../../runtime/summary.ts";
import { describeDueDate, paidOutLines, plannedLines } from "./payment-text.ts";
import { cancellationPayouts, settlementPayouts } from "./payouts.ts";

async function serialsOf(client: TaskClient, ids: Order["units"]): Promise<string> {
  const serials = await Promise.all(ids.map(async (it) => (await client.get(publicUnits, it))?.serial));
  return serials.join(", ");
}

/** the state of the units on which a ruling or an agreed settlement relies. */
export async function describeReceivedUnits(
  client: TaskClient,
  order: Order,
  ruling: Ruling,
): Promise<readonly string[]> {
  const { units, received } = order;
  const notes = [
    `Units that the buyer has received and not returned: ${received.length} of ${units.length}.`,
  ];

  const { payable } = settlementOf(order, ruling, client.now());
  const absent = payable.filter((it) => !includesId(received, it));
  if (absent.length > 0) {
    notes.push(
      `The buyer pays for units that it has not accepted, or has returned: ${await serialsOf(client, absent)}.`,
    );
  }
  return notes;
}

/** a settlement gives the buyer custody only of the units that it has received, or that are tendered to it. */
export async function custodyWarnings(
  client: TaskClient,
  order: Order,
  ruling: Ruling,
): Promise<readonly string[]> {
  const { received, tendered } = seenUnits(order);
  const delivered = [...received, ...tendered];
  const { payable } = settlementOf(order, ruling, client.now());
  const undelivered = payable.filter((it) => !includesId(delivered, it));
  if (undelivered.length === 0) return [];

  const serials = await serialsOf(client, undelivered);
  return [
    `The buyer pays for ${serials}, but does not get custody. These units were never offered to it, were refused, or went back to the maker.`,
  ];
}

/** Who receives what if the order settles now with this outcome. */
export async function describeSettlement(
  client: TaskClient,
  order: Order,
  ruling: Ruling,
): Promise<Omit<Summary, "title">> {
  const { currency } = order.terms;
  const settlement = settlementOf(order, ruling, client.now());
  const payouts = await withProvenState(client, (state) => settlementPayouts(state, order, settlement));

  const notes: string[] = [];
  if (ruling.voidUnits.length > 0) {
    notes.push(`The buyer does not pay for: ${await serialsOf(client, ruling.voidUnits)}.`);
  }
  const scrapped = scrappedUnits(order, ruling);
  if (scrapped.length > 0) {
    notes.push(`These units are scrapped, which cannot be undone: ${await serialsOf(client, scrapped)}.`);
  }

  const { penalty } = settlement.division;
  if (penalty > 0) notes.push(`The maker pays a late penalty of ${await client.money(penalty, currency)}.`);
  if (order.ruling !== undefined) {
    notes.push(await describeArbiterFee(client, order.terms, ruling.feeOnBuyerBps));
  }
  if (payouts.some((it) => it.purpose === "early refund")) {
    notes.push("The early refund has already been paid.");
  }

  const { bond, arbiterFee: deposit } = order.terms;
  const { forfeited, arbiterFee } = settlement;
  const toMaker = await client.money(bond - forfeited - arbiterFee.maker, currency);
  const toBuyer = await client.money(deposit - arbiterFee.buyer, currency);
  notes.push(`The maker gets ${toMaker} of its bond back, and the buyer ${toBuyer} of its deposit.`);

  return { lines: await paidOutLines(client, payouts, currency), notes };
}

export async function describeArbiterFee(
  client: TaskClient,
  { arbiterFee, currency }: Order["terms"],
  feeOnBuyerBps: number,
): Promise<string> {
  const part = bpsOf(arbiterFee, feeOnBuyerBps);
  const buyer = await client.money(part, currency);
  const maker = await client.money(arbiterFee - part, currency);
  return `Of the arbiter's fee, the buyer pays ${buyer} and the maker ${maker}.`;
}

async function describeProposedSettlement(
  client: TaskClient,
  order: Order,
  proposal: Extract<OrderProposal, { kind: "settle" }>,
): Promise<Omit<Summary, "title">> {
  const { lines, notes: outcome = [] } = await describeSettlement(client, order, proposal.ruling);
  const { partChanges = 0 } = proposal;
  const parts = `Changes to the units' parts so far: ${partChanges}. Check the parts. A further change needs a new proposal.`;
  const notes = partChanges === 0 ? outcome : [parts, ...outcome];

  const warned = (proposal.acknowledged ?? []).map((it) => idToText("unit", it.unit));
  if (warned.length === 0) return { lines, notes };

  const count = `Units with a warning, which this settlement acknowledges: ${warned.length}.`;
  return { lines, notes: [count, ...(await warningLines(client.api, warned)), ...notes] };
}

export async function describeProposal(
  client: TaskClient,
  order: Order,
  proposal: OrderProposal,
): Promise<Omit<Summary, "title">> {
  if (proposal.kind === "settle") return await describeProposedSettlement(client, order, proposal);

  const { terms } = order;
  const { currency } = terms;
  if (proposal.kind === "cancel") {
    return {
      lines: await paidOutLines(client, cancellationPayouts(terms, order.inspectionEarned), currency),
      notes: ["The maker's bond and the buyer's deposit are returned. Open jobs are aborted."],
    };
  }

  const after = { ...terms, ...proposal.terms };
  const isReconfigured = !equalBytes(after.configDigest ?? ZERO_DIGEST, terms.configDigest ?? ZERO_DIGEST);
  return {
    lines: [
      await moneyLine(client, "The buyer's total so far", orderTotal(terms), currency),
      await moneyLine(
        client,
        `The new total, for ${after.quantity} at ${await client.money(after.unitPrice, currency)} each`,
        orderTotal(after),
        currency,
      ),
      ...(await plannedLines(client, after)),
    ],
    notes: [describeDueDate(after), ...(isReconfigured ? ["The configuration document changes."] : [])],
  };
}
