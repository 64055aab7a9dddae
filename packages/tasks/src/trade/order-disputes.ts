/** disputes, rulings, and changes that buyer and maker agree on. */

import { InputError, op } from "@touchmark/client";
import { durationInWords, shortId } from "@touchmark/client/text";
import { type Amount, type Duration, equalBytes, type Id, ZERO_DIGEST } from "@touchmark/core";
import {
  BPS,
  bpsOf,
  escrowTotal,
  type Op,
  ORDER_PROPOSAL_STATUSES,
  type Order,
  type OrderProposal,
  orderProposals,
  orders,
  orderTotal,
  PARTY_DOCUMENTS_MAX,
  PAY_IN_FULL,
  publicUnits,
  type Ruling,
} from "@touchmark/state";
import { type HashedFile, storeDocuments, textFile } from "../files/order-documents.ts";
import { requireFunds } from "../payments/payments.ts";
import { participantName } from "../records/names.ts";
import type { Summary, WorkflowClient } from "../runtime/client.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import { formatDeadline, moneyLine } from "../runtime/summary.ts";
import { ORDER_ACTIONS, requireOrderFor, requireOwnOrder } from "./order-checks.ts";
import { describeDueDate, describeGoods, payoutLines, plannedLines } from "./order-summary.ts";
import { checkPrice } from "./order-terms.ts";
import { documentReaders } from "./orders.ts";
import { type OrderPayout, paidFees, payoutTotal, settlementPayouts } from "./payouts.ts";

/** All of it is stored encrypted, for the buyer, the maker and both arbiters. */
export interface Statement {
  readonly order: Id<"ordr">;
  readonly text?: string | undefined;
  readonly documents?: readonly HashedFile[] | undefined;
}

export interface StoredStatement {
  readonly files: readonly Id<"file">[];
}

type FirstOperation = (digest: HashedFile["digest"]) => Promise<Op>;

/** Records the digests in one transaction, so that a deadline is met even if an upload is slow. */
function submitStatement(
  client: WorkflowClient,
  name: string,
  statement: Statement,
  buildFirst: FirstOperation,
): Promise<StoredStatement> {
  const { order, text, documents = [] } = statement;
  return client.run(name, { ...statement, documents: documents.map((it) => it.digest) }, async (run) => {
    const all = [...(text === undefined ? [] : [await textFile(run, text)]), ...documents];
    const [first, ...others] = all;
    if (first === undefined) throw new InputError("there is nothing to record", "Give a message or a file.");
    if (all.length > PARTY_DOCUMENTS_MAX)
      throw new InputError(
        "too many files",
        `Give at most ${PARTY_DOCUMENTS_MAX - 1}, or put them in one archive.`,
      );
    await run.submit(name, async () => [
      await buildFirst(first.digest),
      ...others.map(({ digest }) => op("order.note", { order, digest })),
    ]);
    const { terms } = await client.require(orders, order);
    return { files: await storeDocuments(client, run, all, documentReaders(terms)) };
  });
}

/** Adds evidence or any other document to an order. */
export function noteOrder(client: WorkflowClient, input: Statement): Promise<StoredStatement> {
  return submitStatement(client, "order.note", input, async (digest) => {
    await requireOwnOrder(client, input.order, ORDER_ACTIONS.note.by);
    return op("order.note", { order: input.order, digest });
  });
}

export function disputeOrder(client: WorkflowClient, input: Statement): Promise<StoredStatement> {
  const { order: id } = input;
  return submitStatement(client, "order.dispute", input, async (digest) => {
    const { status, until } = await requireOwnOrder(client, id, ["buyer"]);
    if (status === "SHIPPED" && until !== undefined)
      throw new InputError(
        "the order has not been delivered yet",
        `If the units have arrived, first run \`touchmark order receive ${shortId("ordr", id)} --custody-only\`.\nIf they never arrive, the order goes to the arbiter at ${formatDeadline(until)}.`,
        "WRONG_STATUS",
      );
    const { terms } = await requireOrderFor(client, id, ORDER_ACTIONS.dispute);
    const term = durationInWords(await client.parameter("rulingTerm"));
    await client.confirm({
      title: `Dispute the order for ${await describeGoods(client, terms)}`,
      lines: [
        await moneyLine(
          client,
          "The arbiter's fee, which the ruling may charge to you",
          terms.arbiterFee,
          terms.currency,
        ),
      ],
      notes: [
        `${await participantName(client, terms.arbiter)} has ${term} to rule. Your payment stays in escrow.`,
      ],
    });
    return op("order.dispute", { order: id, digest });
  });
}

export interface RulingInput extends Statement {
  /** The loser pays the arbiter, and a winning buyer pays for no unit. Without a winner, the fee is shared. */
  readonly winner?: "buyer" | "maker" | undefined;
  /** Overrides what follows from `winner`. */
  readonly ruling?: Partial<Ruling> | undefined;
}

export function ruleOnOrder(client: WorkflowClient, input: RulingInput): Promise<StoredStatement> {
  const { order: id, winner } = input;
  return submitStatement(client, "order.rule", input, async (digest) => {
    const { dispute } = await requireOrderFor(client, id, ORDER_ACTIONS.rule);
    const order = await requireOwnOrder(client, id, [
      dispute?.isBackup === true ? "backupArbiter" : "arbiter",
    ]);
    const voidUnits = winner === "buyer" ? order.units : [];
    const feeOnBuyerBps = winner === undefined ? BPS / 2 : { buyer: 0, maker: BPS }[winner];
    const ruling = { ...PAY_IN_FULL, voidUnits, feeOnBuyerBps, ...input.ruling };
    const ruled = { ...order, ruling: { by: await client.me(), at: client.now(), ruling } };
    const { lines, notes = [] } = await describeSettlement(client, ruled, ruling);
    const delay = durationInWords(await client.parameter("settlementDelay"));
    await client.confirm({
      title: `Rule on the order for ${await describeGoods(client, order.terms)}`,
      lines,
      notes: [
        ...notes,
        `A ruling cannot be changed. It takes effect in ${delay}, or when a party approves it.`,
      ],
    });
    return op("order.rule", { order: id, ruling, digest });
  });
}

/** Who receives what if the order settles now with this outcome. */
export async function describeSettlement(
  client: WorkflowClient,
  order: Order,
  ruling: Ruling,
  alsoPaid: readonly OrderPayout[] = [],
): Promise<Omit<Summary, "title">> {
  const { currency } = order.terms;
  const now = client.now();
  const payouts = [
    ...(await withProvenState(client, (state) => settlementPayouts(state, order, ruling, now))),
    ...alsoPaid,
  ];
  const notes: string[] = [];
  if (ruling.voidUnits.length > 0) {
    const serials = await Promise.all(
      ruling.voidUnits.map(async (it) => (await client.get(publicUnits, it))?.serial),
    );
    notes.push(`The buyer does not pay for: ${serials.join(", ")}.`);
    notes.push("Those that the buyer has received are scrapped. This cannot be undone.");
  }
  if (order.ruling !== undefined)
    notes.push(await describeArbiterFee(client, order.terms, ruling.feeOnBuyerBps));
  const fees = payoutTotal(paidFees(order));
  if (fees > 0)
    notes.push(
      `Fees of ${await client.money(fees, currency)} have already been paid to the inspector or others, and are not refunded.`,
    );
  notes.push("The rest of the maker's bond and the buyer's arbiter reserve is returned.");
  return {
    lines: [
      await moneyLine(client, "Paid out", payoutTotal(payouts), currency),
      ...(await payoutLines(client, payouts, currency)),
    ],
    notes,
  };
}

export async function describeArbiterFee(
  client: WorkflowClient,
  { arbiterFee, currency }: Order["terms"],
  feeOnBuyerBps: number,
): Promise<string> {
  const part = bpsOf(arbiterFee, feeOnBuyerBps);
  const [buyer, maker] = [
    await client.money(part, currency),
    await client.money(arbiterFee - part, currency),
  ];
  return `Of the arbiter's fee, the buyer pays ${buyer} and the maker ${maker}.`;
}

/** An absent term of an amendment keeps its value. */
export type OrderChange =
  | { readonly kind: "cancel" }
  | { readonly kind: "settle"; readonly ruling: Partial<Ruling> }
  | {
      readonly kind: "amend";
      readonly qty?: number | undefined;
      readonly unitPrice?: Amount | undefined;
      readonly dueIn?: Duration | undefined;
      readonly lateMax?: Duration | undefined;
      readonly inspectionFee?: Amount | undefined;
    };

/** Proposes a change, which takes effect when the other party calls `approveOrderChange`. */
export async function proposeOrderChange(
  client: WorkflowClient,
  input: { readonly order: Id<"ordr">; readonly change: OrderChange },
): Promise<void> {
  const { order: id, change } = input;
  await client.submit("order.propose", input, async () => {
    const order = await requireOrderFor(client, id, {
      by: ["buyer", "maker"],
      in: ORDER_PROPOSAL_STATUSES[change.kind],
    });
    const proposal = proposalOf(client, order, change);
    await confirmProposal(client, "Propose", order, proposal);
    return op("order.propose", { order: id, proposal });
  });
}

function proposalOf(client: WorkflowClient, { terms, ruling }: Order, change: OrderChange): OrderProposal {
  if (change.kind === "cancel") return change;
  if (change.kind === "settle") {
    const feeOnBuyerBps = ruling?.ruling.feeOnBuyerBps ?? BPS / 2;
    return { kind: "settle", ruling: { ...PAY_IN_FULL, feeOnBuyerBps, ...change.ruling } };
  }
  const {
    qty = terms.qty,
    unitPrice = terms.unitPrice,
    lateMax = terms.lateMax,
    inspectionFee = terms.inspectionFee,
  } = change;
  const dueAt = change.dueIn === undefined ? terms.dueAt : client.after(change.dueIn);
  const { lines, configDigest } = terms;
  return { kind: "amend", terms: { qty, unitPrice, dueAt, lateMax, inspectionFee, lines, configDigest } };
}

async function confirmProposal(client: WorkflowClient, verb: string, order: Order, proposal: OrderProposal) {
  const { terms } = order;
  if (proposal.kind === "amend") {
    const after = { ...terms, ...proposal.terms };
    await checkPrice(client, after);
    if (equalBytes(terms.buyer, await client.me()))
      await requireFunds(client, Math.max(0, escrowTotal(after) - escrowTotal(terms)), terms.currency);
  }
  const title = `${verb} to ${proposal.kind} the order for ${await describeGoods(client, terms)}`;
  await client.confirm({ title, ...(await describeProposal(client, order, proposal)) });
}

export async function describeProposal(
  client: WorkflowClient,
  order: Order,
  proposal: OrderProposal,
): Promise<Omit<Summary, "title">> {
  if (proposal.kind === "settle") return await describeSettlement(client, order, proposal.ruling);
  const { terms } = order;
  const { currency } = terms;
  if (proposal.kind === "cancel") {
    const refund = escrowTotal(terms) + terms.arbiterFee - (order.isInspectionPaid ? terms.inspectionFee : 0);
    const payouts = [
      { payee: terms.buyer, purpose: "refund", amount: refund },
      { payee: terms.maker, purpose: "refund", amount: terms.bond },
    ] as const;
    const total = await moneyLine(client, "Returned", refund + terms.bond, currency);
    return {
      lines: [total, ...(await payoutLines(client, payouts, currency))],
      notes: ["Open jobs are aborted."],
    };
  }
  const after = { ...terms, ...proposal.terms };
  const isReconfigured = !equalBytes(after.configDigest ?? ZERO_DIGEST, terms.configDigest ?? ZERO_DIGEST);
  return {
    lines: [
      await moneyLine(client, "The buyer's total so far", orderTotal(terms), currency),
      await moneyLine(
        client,
        `The new total, for ${after.qty} at ${await client.money(after.unitPrice, currency)} each`,
        orderTotal(after),
        currency,
      ),
      ...(await plannedLines(client, after)),
    ],
    notes: [describeDueDate(after), ...(isReconfigured ? ["The configuration document changes."] : [])],
  };
}

export interface OrderApprovalInput {
  readonly order: Id<"ordr">;
  /** Needed only if there is both a ruling and a proposal from the other party. */
  readonly what?: "ruling" | "proposal" | undefined;
}

/** Approves the other party's proposal or the arbiter's ruling, which takes effect at once. */
export async function approveOrderChange(
  client: WorkflowClient,
  input: OrderApprovalInput,
): Promise<{ readonly status: Order["status"] }> {
  const { order: id, what } = input;
  await client.submit("order.approve", input, async () => {
    const order = await requireOrderFor(client, id, ORDER_ACTIONS.approve);
    const isTheirs = order.proposal !== undefined && !equalBytes(order.proposal.by, await client.me());
    const proposed = isTheirs && what !== "ruling" ? await client.get(orderProposals, id) : undefined;
    const ruling = what === "proposal" ? undefined : order.ruling?.ruling;
    const show = `\`touchmark order show ${shortId("ordr", id)}\``;
    if (proposed !== undefined && ruling !== undefined)
      throw new InputError(
        "the order has both a ruling and a proposal",
        `Compare them with ${show}, then pass --ruling or --proposal.`,
        "AMBIGUOUS",
      );
    const proposal = ruling === undefined ? proposed : ({ kind: "settle", ruling } as const);
    if (proposal === undefined)
      throw new InputError(
        "nothing waits for your approval",
        `Only the other party can approve your own proposal. See ${show}.`,
        "WRONG_STATUS",
      );
    await confirmProposal(client, "Agree", order, proposal);
    return op("order.approve", { order: id, proposal });
  });
  return { status: (await client.require(orders, id)).status };
}
