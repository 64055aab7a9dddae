/** Everything that a party needs to know about one order. All of it is proven. */

import { formatMoney, otherwiseText } from "@touchmark/client/text";
import type { Id } from "@touchmark/core";
import {
  type Advance,
  type CancellationReason,
  fileDigests,
  isProposalOutdated,
  type NextSteps,
  nextSteps,
  type Order,
  type OrderOutcome,
  orderDocuments,
  orderOutcomes,
  orderProposals,
  orders,
  outcomeWithoutRuling,
  type PublicUnit,
  publicUnits,
  type Settlement,
  type StateView,
  settlementOf,
} from "@touchmark/state";
import { type ListedDocument, termDocuments } from "../../records/listed-documents.ts";
import { type Found, participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { withProvenState } from "../../runtime/proven-state.ts";
import { counted, formatDeadline, type Summary } from "../../runtime/summary.ts";
import { describeArbiterFee, describeProposal, describeSettlement } from "../../shared/trade/outcome-text.ts";
import {
  actualPayouts,
  type OrderPayout,
  plannedPayouts,
  settlementPayouts,
} from "../../shared/trade/payouts.ts";
import { orderBonusNotes } from "./bid-bonus.ts";
import { type OrderPart, readOrderParts } from "./bills.ts";
import { describeLateness } from "./late-orders.ts";
import { consentNotes, describeAdvance, readAdvanceOf } from "./order-advance.ts";
import { describeTerms } from "./order-summary.ts";
import { mayLeavePurchase } from "./rate-card-orders.ts";

export interface OrderPage {
  readonly order: Order;
  readonly units: readonly ({ readonly id: Id<"unit"> } & Pick<
    PublicUnit,
    "serial" | "quality" | "isVerdictStated"
  >)[];
  /** The lines of the bill of materials, with their sub-orders. */
  readonly parts: readonly OrderPart[];
  /** Present once the order has ended. */
  readonly outcome: OrderOutcome | undefined;
  /**
   * What the order paid. Before it ends, this is what a notice or a ruling has announced or, without either, what the
   * order pays if every unit is delivered on time.
   */
  readonly payouts: readonly OrderPayout[];
  /** What the order pays if nobody acts. Present during a notice, a dispute or a ruling. */
  readonly expected:
    | { readonly settlement: Settlement; readonly payouts: readonly OrderPayout[] }
    | undefined;
  /** Explains why an order that has ended did not pay the agreed amounts. */
  readonly payoutNotes: readonly string[];
  /** Empty unless the order is late, and not yet overdue. */
  readonly lateNotes: readonly string[];
  /** One sentence for each term. */
  readonly termNotes: readonly string[];
  /** A ruling that has not taken effect yet. */
  readonly ruling: Summary | undefined;
  readonly proposal: Summary | undefined;
  /** Present only for the maker and its financier. */
  readonly advance: (Found<"advn", Advance> & { readonly description: string }) | undefined;
  readonly documents: readonly ListedDocument[];
  /** Undefined once the order has ended. */
  readonly nextSteps: ShownNextSteps | undefined;
}

export interface ShownNextSteps extends NextSteps {
  /** What happens if nobody acts before `until`, in complete sentences. */
  readonly otherwiseText: string;
}

/** who can act on an order, until when, and what happens otherwise. */
export async function readNextSteps(
  client: TaskClient,
  id: Id<"ordr">,
  order: Order,
): Promise<ShownNextSteps | undefined> {
  const read = (state: StateView) => nextSteps(state, id, order, "partial");
  const next = await withProvenState(client, read, { isDenialAbsent: true });
  const currency = await client.currency(order.terms.currency);
  const money = (amount: number) => formatMoney(amount, currency);
  return next && { ...next, otherwiseText: otherwiseText(order, next.otherwise, money) };
}

export const CANCELLATION_TEXTS: Readonly<Record<CancellationReason, string>> = {
  declined: "The maker rejected the order.",
  withdrawn: "The buyer cancelled the order.",
  unanswered: "The maker did not accept the order in time.",
  agreed: "The buyer and the maker agreed to cancel the order.",
  checked: "The maker checked the file and found that it cannot make the part at this price.",
  refunded: "A fault in the ledger blocked the order, and the validators voted to refund it.",
};

export async function readOrderPage(client: TaskClient, id: Id<"ordr">): Promise<OrderPage> {
  const order = await client.require(orders, id);
  const { terms } = order;
  const outcome = order.until === undefined ? await client.get(orderOutcomes, id) : undefined;
  const upcoming = await readNextSteps(client, id, order);

  const [units, amounts, payoutNotes, termNotes, ruling, proposal, documents, parts] = await Promise.all([
    unitsOf(client, order),
    withProvenState(client, (state) => amountsOf(state, order, outcome, upcoming)),
    outcome === undefined ? [] : describeOutcome(client, order, outcome),
    Promise.all([
      describeTerms(client, terms),
      orderBonusNotes(client, id, order),
      purchaseNotes(client, order),
    ]).then((it) => it.flat()),
    pendingRuling(client, order),
    pendingProposal(client, id, order),
    documentsOf(client, id, order),
    readOrderParts(client, { id, record: order }),
  ]);

  const found = await readAdvanceOf(client, order);
  const advance = found && { ...found, description: await describeAdvance(client, found.record) };
  return {
    order,
    units,
    parts,
    outcome,
    ...amounts,
    payoutNotes,
    lateNotes: await describeLateness(client, order, upcoming),
    termNotes,
    ruling,
    proposal,
    advance,
    documents,
    nextSteps: upcoming,
  };
}

function purchaseNotes(client: TaskClient, order: Order): readonly string[] {
  if (order.purchase === undefined) return [];
  const { checkUntil } = order.purchase;
  return [
    "Shipping and tax are paid to the maker at settlement. A refund reduces them in proportion.",
    ...(checkUntil !== undefined && mayLeavePurchase(order, client)
      ? [`The maker can check the file and leave without penalty until ${formatDeadline(checkUntil)}.`]
      : []),
  ];
}

function expectedSettlement(order: Order, { otherwise, until }: NextSteps): Settlement | undefined {
  if (otherwise.kind === "settle") return otherwise.settlement;
  // The deadline only changes the arbiter, but the parties also need to know what happens if none rules.
  return order.dispute && settlementOf(order, outcomeWithoutRuling(order), until);
}

function amountsOf(
  state: StateView,
  order: Order,
  outcome: OrderOutcome | undefined,
  next: NextSteps | undefined,
) {
  if (outcome !== undefined) return { payouts: actualPayouts(state, order, outcome), expected: undefined };
  const settlement = next && expectedSettlement(order, next);
  const expected = settlement && { settlement, payouts: settlementPayouts(state, order, settlement) };
  const isAnnounced = expected !== undefined && order.status !== "DISPUTED";
  return { payouts: isAnnounced ? expected.payouts : plannedPayouts(state, order.terms), expected };
}

async function unitsOf(client: TaskClient, order: Order): Promise<OrderPage["units"]> {
  const units: OrderPage["units"][number][] = [];
  for (const id of order.units) {
    const {
      serial = "",
      quality = "NONE",
      isVerdictStated = false,
    } = (await client.get(publicUnits, id)) ?? {};
    units.push({ id, serial, quality, isVerdictStated });
  }
  return units;
}

async function describeOutcome(
  client: TaskClient,
  order: Order,
  outcome: OrderOutcome,
): Promise<readonly string[]> {
  if (outcome.kind === "cancelled") return [CANCELLATION_TEXTS[outcome.reason]];
  const { quantity, currency, paymentTerms } = order.terms;
  const { units, penalty } = outcome;
  return [
    order.shippedAt === undefined && "The maker did not ship the order.",
    units < quantity && `The buyer paid for ${units} of ${counted(quantity, "unit")}.`,
    penalty > 0 &&
      `${paymentTerms ? "The invoice is net of" : "The refund includes"} a late penalty of ${await client.money(penalty, currency)}.`,
    order.ruling !== undefined && (await describeArbiterFee(client, order.terms, outcome.feeOnBuyerBps)),
  ].filter((it) => it !== false);
}

async function pendingRuling(client: TaskClient, order: Order): Promise<Summary | undefined> {
  const { ruling, status } = order;
  if (ruling === undefined || status !== "RULED") return undefined;
  return {
    title: `Ruling by ${await participantName(client, ruling.by)}`,
    ...(await describeSettlement(client, order, ruling.ruling)),
  };
}

async function pendingProposal(
  client: TaskClient,
  id: Id<"ordr">,
  order: Order,
): Promise<Summary | undefined> {
  const change = order.proposal && (await client.get(orderProposals, id));
  if (order.proposal === undefined || change === undefined) return undefined;
  const { lines, notes = [] } = await describeProposal(client, order, change);
  const outdated = isProposalOutdated(order, change)
    ? ["The inspector has earned more than this proposal states. Either side must propose again."]
    : [];
  return {
    title: `Proposal by ${await participantName(client, order.proposal.by)} to ${change.kind} the order`,
    lines,
    notes: [...outdated, ...notes, ...(await consentNotes(client, order, change))],
  };
}

async function documentsOf(
  client: TaskClient,
  id: Id<"ordr">,
  { terms }: Order,
): Promise<readonly ListedDocument[]> {
  const documents = [...(await termDocuments(client, terms, [terms.buyer, terms.maker]))];
  for (const { by, purpose, digest } of (await client.get(orderDocuments, id)) ?? []) {
    documents.push({
      by,
      purpose,
      file: await getIfReadable(client, fileDigests, { registrant: by, digest }),
    });
  }
  return documents;
}
