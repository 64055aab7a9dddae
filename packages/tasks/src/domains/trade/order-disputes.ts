/** disputes, rulings, and changes that buyer and maker agree on. */

import { InputError, op } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import { durationInWords, formatMoney, settlementText } from "@touchmark/client/text";
import { durationToText, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  type AcknowledgedUnits,
  acknowledgementOfUnit,
  BPS,
  escrowTotal,
  includesId,
  isInProduction,
  isProposalOutdated,
  type Op,
  ORDER_UNITS_MAX,
  type Order,
  type OrderProposal,
  orderProposals,
  orders,
  outcomeWithoutRuling,
  PARTY_DOCUMENTS_MAX,
  PAY_IN_FULL,
  pendingOutcome,
  publicUnits,
  type Ruling,
  seenUnits,
  settlementOf,
  units,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { amountEntry, dateEntry } from "../../fields/entries.ts";
import { field } from "../../fields/field.ts";
import { lookUpId } from "../../fields/records.ts";
import { participantName } from "../../records/names.ts";
import { sealCheckWarnings } from "../../records/ordered-units.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Field, Values } from "../../runtime/field.ts";
import { withProvenState } from "../../runtime/proven-state.ts";
import type { Run } from "../../runtime/run.ts";
import type { Summary } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { termsDigest } from "../../runtime/terms.ts";
import { isSuspended } from "../../shared/files/documents.ts";
import { type HashedFile, hashFile, storeDocuments, textFile } from "../../shared/files/order-documents.ts";
import { storeFile } from "../../shared/files/store-file.ts";
import {
  custodyWarnings,
  describeProposal,
  describeReceivedUnits,
  describeSettlement,
} from "../../shared/trade/outcome-text.ts";
import { OTHER_OPTIONS } from "./deal-fields.ts";
import {
  canAct,
  ORDER_PARTIES,
  orderField,
  orderOutput,
  orderReport,
  ownOrderField,
  partyIn,
  requireOrderFor,
  suggestShowOrder,
} from "./order-checks.ts";
import { describeGoods } from "./order-summary.ts";
import { checkPrice, compensationOf } from "./order-terms.ts";
import { documentReaders } from "./orders.ts";

const PRIVACY =
  "The text and the files are stored encrypted. The buyer, the maker and the arbiter can read them.";
const evidenceField = field
  .file("Files", `Up to ${PARTY_DOCUMENTS_MAX - 1} photos, reports or other files`)
  .list()
  .optional()
  .flag("evidence");

function statementField(label: string) {
  return field.text(label, "Stored encrypted, for the buyer, the maker and the arbiter", { isLong: true });
}

interface Statement {
  readonly order: Id<"ordr">;
  readonly text: string | undefined;
  readonly documents: readonly FileInput[] | undefined;
}

type FirstOperation = (digest: HashedFile["digest"]) => Op | Promise<Op>;

async function storeEvidence(
  client: TaskClient,
  run: Run,
  evidenceFor: Id<"ordr">,
  documents: readonly HashedFile[],
): Promise<{ files: readonly Id<"file">[] }> {
  const files: Id<"file">[] = [];
  for (const it of documents) files.push((await storeFile(client, { ...it, evidenceFor }, run)).id);
  return { files };
}

/** Records the digests in one transaction, so that a deadline is met even if an upload is slow. */
async function submitStatement(
  client: TaskClient,
  run: Run,
  { order, text, documents = [] }: Statement,
  buildFirst?: FirstOperation,
) {
  const evidence = await Promise.all(documents.map(hashFile));
  const all = text === undefined ? evidence : [await textFile(run, text, evidence), ...evidence];
  const [first, ...others] = all;
  if (first === undefined) throw new InputError("there is nothing to record", "Give a message or a file.");
  if (all.length > PARTY_DOCUMENTS_MAX) {
    throw new InputError(
      "too many files",
      `Give at most ${PARTY_DOCUMENTS_MAX - 1}, or put them in one archive.`,
    );
  }

  // I-5: a suspended party cannot send a note, but storing its evidence records the digests too.
  if (buildFirst === undefined && (await isSuspended(client))) {
    return await storeEvidence(client, run, order, all);
  }

  await run.submitOnly(
    async () => {
      const opening =
        buildFirst === undefined
          ? op("order.note", { order, digest: first.digest })
          : await buildFirst(first.digest);
      // I-5: a refused note would also undo the dispute. The statement lists these digests too.
      if (await isSuspended(client)) return [opening];
      return [opening, ...others.map(({ digest }) => op("order.note", { order, digest }))];
    },
    { isLast: false },
  );

  const record = await client.require(orders, order);
  const party = partyIn(record, await client.me());
  if ((party === "buyer" || party === "maker") && (await isSuspended(client))) {
    return await storeEvidence(client, run, order, all);
  }
  return { files: await storeDocuments(client, run, all, documentReaders(record)) };
}

export const noteOrder = task({
  name: "order.note",
  operations: ["order.note", "file.registerEvidence"],
  title: "Add a note",
  summary: "Add a message or evidence to an order",
  details: PRIVACY,
  examples: ['"Wheel hub" --message "They were intact when packed" --evidence packing.png --as mia'],
  inbox: ["order.giveEvidence"],
  input: {
    order: ownOrderField([...ORDER_PARTIES, "financier"], {
      where: async (it, { client }) =>
        (it.until !== undefined && partyIn(it, await client.me()) !== undefined) ||
        canAct(client, it, "giveEvidence"),
    }).positional(),
    text: statementField("Message").flag("message").optional(),
    documents: evidenceField,
  },
  execute: (client, input, run) => submitStatement(client, run, input),
  report: ({ client, input }) => orderReport(client, input.order, "Added the note."),
  output: (out) => ({ ...orderOutput(out), files: out.ids("Files", "file", (it) => it.result.files) }),
});

/** what a dispute can cost the caller, compared with the outcome that it stops. */
async function disputeSummary(client: TaskClient, order: Order): Promise<Summary> {
  const { terms } = order;
  const currency = await client.currency(terms.currency);
  const money = (amount: number) => formatMoney(amount, currency);
  const outcomeText = (ruling: Ruling) =>
    settlementText(order, settlementOf(order, ruling, client.now()), money);

  const party = partyIn(order, await client.me());
  const payer = party === undefined ? "the maker or the buyer" : "you";
  const term = durationInWords(await client.parameter("rulingTerm"));
  const fee = {
    label: `The arbiter's fee, which the ruling may charge to ${payer}`,
    value: money(terms.arbiterFee),
  };
  const bond = {
    label: "Compensation that the ruling may take from your bond",
    value: money(compensationOf(terms)),
  };

  return {
    title: `Dispute the order for ${await describeGoods(client, terms)}`,
    lines: party === "maker" ? [fee, bond] : [fee],
    notes: [
      `${await participantName(client, terms.arbiter)} has ${term} to rule, and then a backup arbiter has as long. The money stays on hold until then. A ruling can leave you worse off.`,
      `Without a dispute: ${outcomeText(pendingOutcome(order))}`,
      `If no arbiter rules: ${outcomeText(outcomeWithoutRuling(order))}`,
    ],
  };
}

export const disputeOrder = task({
  name: "dispute.create.order",
  operations: ["order.dispute", "order.note", "file.registerEvidence"],
  audience: ["participant"],
  title: "Open a dispute",
  summary: "Stop an order from settling, and let its arbiter decide who gets what",
  details: `The buyer, the maker and the financier of an advance can dispute an order that has shipped or is overdue, until it settles. ${PRIVACY}`,
  examples: ['"Wheel hub" --reason "Two hubs are cracked" --evidence photo.png --as cy'],
  inbox: ["order.confirm", "order.reviewOutcome", "shop.receive"],
  input: {
    order: orderField(["dispute"]).positional(),
    text: statementField("What is wrong?").flag("reason"),
    documents: evidenceField,
  },
  execute: (client, input, run) =>
    submitStatement(client, run, input, async (digest) => {
      const { order: id } = input;
      const disputed = await requireOrderFor(client, id, "dispute");
      await client.confirm(await disputeSummary(client, disputed));
      return op("order.dispute", { order: id, digest });
    }),
  report: ({ client, input }) => orderReport(client, input.order, "Opened a dispute."),
  output: (out) => ({ ...orderOutput(out), files: out.ids("Files", "file", (it) => it.result.files) }),
});

/** Matches serial numbers and id prefixes among the order's own units, so it needs no index. */
async function findOrderedUnit(client: TaskClient, order: Id<"ordr">, name: string): Promise<Id<"unit">> {
  const known: { readonly id: Id<"unit">; readonly serial: string | undefined }[] = [];
  for (const id of (await client.require(orders, order)).units) {
    known.push({ id, serial: (await client.get(publicUnits, id))?.serial });
  }
  const isPrefix = name.startsWith("unit1");
  const [only, other] = known.filter(
    ({ id, serial }) => serial === name || (isPrefix && idToText("unit", id).startsWith(name)),
  );
  if (only !== undefined && other === undefined) return only.id;
  throw new InputError(
    `${name} is not one unit of this order`,
    `Its units are: ${known.map((it) => it.serial).join(", ")}.`,
  );
}

/** how a ruling or a settlement divides the order's money. */
function outcomeFields(order: Field<Id<"ordr">>, section: string) {
  const percent = (label: string, hint: string, flag: string) =>
    field.percent(label, hint).flag(flag).optional().under(section);
  const unit = field.parsed("Unpaid units", "The serial number of a unit that the buyer does not pay for", {
    argument: "unit",
    parse: (text, context) =>
      lookUpId(context, "unit", text, async () =>
        findOrderedUnit(context.client, await context.valueOf(order), text),
      ),
  });
  return {
    voidUnits: unit.list().flag("void").optional().under(section),
    buyerBps: percent("Refund", "The percentage of the maker's earnings that goes to the buyer", "refund"),
    bondBps: percent(
      "Compensation",
      "The percentage of the maker's bond, less the arbiter's fee, that goes to the buyer",
      "forfeit",
    ),
    waivedBps: percent(
      "Waived penalty",
      "The percentage of the late penalty that the maker does not pay",
      "waive-penalty",
    ),
    feeOnBuyerBps: percent(
      "Buyer's part of the fee",
      "The percentage of the arbiter's fee that the buyer pays",
      "fee-on-buyer",
    ),
  };
}

type Outcome = Values<ReturnType<typeof outcomeFields>>;

function hasOutcome({ voidUnits, buyerBps, bondBps, waivedBps, feeOnBuyerBps }: Outcome): boolean {
  return (voidUnits ?? buyerBps ?? bondBps ?? waivedBps ?? feeOnBuyerBps) !== undefined;
}

function rulingOf(outcome: Outcome, usual: Partial<Ruling>): Ruling {
  const base = { ...PAY_IN_FULL, ...usual };
  const { voidUnits = base.voidUnits, waivedBps } = outcome;
  return {
    ...base,
    voidUnits: voidUnits.filter((it, at) => voidUnits.findIndex((other) => equalBytes(it, other)) === at),
    buyerBps: outcome.buyerBps ?? base.buyerBps,
    bondBps: outcome.bondBps ?? base.bondBps,
    feeOnBuyerBps: outcome.feeOnBuyerBps ?? base.feeOnBuyerBps,
    ...(waivedBps !== undefined && { waivedBps }),
  };
}

const SPLIT = "Split the money";
const disputedOrder = orderField(["rule"]).positional();

export const ruleOnOrder = task({
  name: "dispute.rule.order",
  localReason: "severalSteps",
  operations: ["order.rule", "order.note"],
  audience: ["arbiter"],
  title: "Rule on the dispute",
  summary: "Decide a dispute, as its arbiter",
  details: `Without a winner, both sides share your fee. A late penalty applies unless you waive it. ${PRIVACY}`,
  examples: [
    '"Wheel hub" --winner buyer --void WHEEL-HUB-1 --reason "One hub is cracked" --as arbiter',
    '"Wheel hub" --refund 25% --reason "The finish is poor" --as arbiter',
  ],
  inbox: ["order.rule"],
  input: {
    order: disputedOrder,
    winner: field
      .choice(
        "Winner",
        "The loser pays your fee. If the buyer wins, it pays for no unit, unless you list the unpaid ones, and it is compensated if nothing shipped",
        ["buyer", "maker"],
      )
      .optional(),
    text: statementField("Reasons").flag("reason"),
    documents: evidenceField,
    ...outcomeFields(disputedOrder, SPLIT),
    inspectionBps: field
      .percent("Inspection refund", "The percentage of the inspector's earnings that returns to the buyer")
      .flag("refund-inspection")
      .optional()
      .under(SPLIT),
  },
  execute: (client, input, run) =>
    submitStatement(client, run, input, async (digest) => {
      const { order: id, winner, inspectionBps } = input;
      if ((winner ?? inspectionBps) === undefined && !hasOutcome(input)) {
        throw new InputError(
          "the ruling has no outcome",
          "Give a winner, the unpaid units or a refund, which can be 0%.",
        );
      }
      const order = await requireOrderFor(client, id, "rule");

      const voidUnits = winner === "buyer" ? order.units : [];
      const feeOnBuyerBps = winner === undefined ? BPS / 2 : { buyer: 0, maker: BPS }[winner];
      // A buyer that wins must not lose the compensation that it would have received without the dispute.
      const bondBps = winner === "buyer" ? pendingOutcome(order).bondBps : 0;
      const ruling = rulingOf(input, {
        voidUnits,
        feeOnBuyerBps,
        bondBps,
        ...(inspectionBps && { inspectionBps }),
      });

      const ruled = { ...order, ruling: { by: await client.me(), at: client.now(), ruling } };
      const { lines, notes = [] } = await describeSettlement(client, ruled, ruling);
      const delay = durationInWords(await client.parameter("settlementDelay"));
      await client.confirm({
        title: `Rule on the order for ${await describeGoods(client, order.terms)}`,
        lines,
        notes: [
          ...(await describeReceivedUnits(client, order, ruling)),
          "If the maker takes back a received or tendered unit before the ruling is recorded, the buyer does not pay for it.",
          ...notes,
          `A ruling cannot be changed. It takes effect in ${delay} without further steps. Either side can apply it sooner.`,
        ],
        warnings: await custodyWarnings(client, order, ruling),
      });

      return op("order.rule", { order: id, ruling, digest, ...seenUnits(order) });
    }),
  report: ({ client, input }) => orderReport(client, input.order, "Recorded the ruling."),
  output: (out) => ({ ...orderOutput(out), files: out.ids("Files", "file", (it) => it.result.files) }),
});

const PROPOSALS = ["settle", "cancel", "amend"] as const;
const runningOrder = orderField(PROPOSALS).positional();
const SETTLE = "Settle now";

const proposalFields = {
  order: runningOrder,
  quantity: field.integer("New quantity", "A smaller number of units", 1, ORDER_UNITS_MAX).optional(),
  unitPrice: field
    .money(
      "New price per unit",
      "The new price per unit. It includes VAT, unless the order adds a rate card's tax",
      { mayBeZero: true },
    )
    .flag("price")
    .optional(),
  dueIn: field
    .deadline("New time until delivery", "The new time until delivery, from now")
    .flag("due")
    .optional(),
  isCancellation: field
    .flag("Cancel the order", "Cancel the order and return all money, except the inspector's earnings")
    .flag("cancel"),
  isSettlement: field
    .flag(
      "Settle the order",
      "End the order with full payment, less what the following values give the buyer",
    )
    .flag("settle")
    .under(SETTLE),
  ...outcomeFields(runningOrder, SETTLE),
  lateMax: field
    .duration("New grace period", "How long after the due date the maker may still ship", { min: 0n })
    .flag("grace-period")
    .optional()
    .under(OTHER_OPTIONS),
  inspectionFee: field
    .money("New inspection fee", "The inspector's new fee", { mayBeZero: true })
    .optional()
    .under(OTHER_OPTIONS),
};

type OrderChange = Values<typeof proposalFields>;

function kindOfChange(change: OrderChange): OrderProposal["kind"] {
  const isAmendment =
    (change.quantity ?? change.unitPrice ?? change.dueIn ?? change.lateMax ?? change.inspectionFee) !==
    undefined;
  const isChosen = {
    cancel: change.isCancellation,
    settle: change.isSettlement || hasOutcome(change),
    amend: isAmendment,
  };
  const kinds = (["cancel", "settle", "amend"] as const).filter((it) => isChosen[it]);
  const [only] = kinds;
  if (only !== undefined && kinds.length === 1) return only;
  throw new InputError(
    only === undefined ? "the proposal is empty" : `one proposal cannot ${kinds.join(" and ")} an order`,
    "Choose one: a cancellation, new terms such as the quantity, or a settlement such as a refund of 20%.",
  );
}

export const proposeOrderChange = task({
  name: "order.propose",
  operations: ["order.propose"],
  title: "Propose a change",
  summary: "Propose to amend, cancel or settle an order",
  details:
    "It takes effect when the other side approves it. An order can be amended or cancelled until it ships, and settled once its units are made or it is overdue. Its quantity cannot rise.",
  examples: [
    '"Wheel hub" --quantity 2 --due 21d --as cy',
    '"Wheel hub" --refund 20% --as mia',
    '"Wheel hub" --cancel --as mia',
  ],
  input: proposalFields,
  initial: {
    from: "order",
    isEdit: true,
    async read(client, id) {
      const { terms } = await client.require(orders, id);
      return {
        quantity: `${terms.quantity}`,
        unitPrice: await amountEntry(client, terms.unitPrice, terms.currency),
        dueIn: dateEntry(terms.dueAt),
        lateMax: durationToText(terms.lateMax),
        inspectionFee: await amountEntry(client, terms.inspectionFee, terms.currency),
      };
    },
  },
  execute: (client, change, run) =>
    run.submitOnly(async () => {
      const order = await requireOrderFor(client, change.order, kindOfChange(change));
      const proposal = await withUnitState(client, order, proposalOf(client, order, change));
      const summary = await proposalSummary(client, "Propose", order, proposal);
      await client.confirm({
        ...summary,
        ...(statesChangeableFacts(order, proposal) && { terms: termsDigest(change.order, proposal) }),
      });
      return op("order.propose", { order: change.order, proposal });
    }),
  report: ({ input }) => ({
    message: `Proposed to ${kindOfChange(input)} the order.`,
    next: [{ ...suggest("order.approve", idToText("ordr", input.order)), by: "the other side" }],
  }),
});

/** Whether the buyer would pay for a unit that it has not received, or keep one that it does not pay for. */
function separatesGoodsFromPayment(order: Order, proposal: OrderProposal): boolean {
  if (proposal.kind !== "settle") return order.received.length > 0;

  const { voidUnits } = proposal.ruling;
  return order.units.some((it) => includesId(voidUnits, it) === includesId(order.received, it));
}

/** Whether the proposal states something that another party may have changed since a dry run. */
function statesChangeableFacts(order: Order, proposal: OrderProposal): boolean {
  if (proposal.kind === "amend") return false;
  if (isInProduction(order) && proposal.inspectionEarned !== undefined) return true;
  if (proposal.handovers !== undefined && separatesGoodsFromPayment(order, proposal)) return true;
  return proposal.kind === "settle" && (proposal.acknowledged ?? proposal.partChanges) !== undefined;
}

/** A-6, A-8: a settlement states the units' warnings and part changes, so that neither side agrees to later ones. */
async function withUnitState(
  client: TaskClient,
  order: Order,
  proposal: OrderProposal,
): Promise<OrderProposal> {
  if (proposal.kind !== "settle") return proposal;
  const entries = new Map<string, Uint8Array | undefined>();
  const acknowledged: NonNullable<AcknowledgedUnits>[number][] = [];
  let partChanges = 0;
  for (const unit of order.units) {
    const marks = await withProvenState(client, (state) => acknowledgementOfUnit(state, unit), { entries });
    if (marks !== undefined) acknowledged.push({ unit, marks });
    const record = await withProvenState(client, (state) => state.get(units, unit), { entries });
    partChanges += record?.partChanges ?? 0;
  }
  return {
    ...proposal,
    ...(acknowledged.length > 0 && { acknowledged }),
    ...(partChanges > 0 && { partChanges }),
  };
}

/** An absent term of an amendment keeps its value. */
function proposalOf(client: TaskClient, order: Order, change: OrderChange): OrderProposal {
  const { terms, ruling, inspectionEarned, handovers } = order;
  const kind = kindOfChange(change);
  const facts = { ...(inspectionEarned > 0 && { inspectionEarned }), ...(handovers && { handovers }) };
  if (kind === "cancel") return { kind, ...facts };
  if (kind === "settle") {
    const feeOnBuyerBps = ruling?.ruling.feeOnBuyerBps ?? BPS / 2;
    return { kind, ruling: rulingOf(change, { feeOnBuyerBps }), ...facts };
  }

  const {
    quantity = terms.quantity,
    unitPrice = terms.unitPrice,
    lateMax = terms.lateMax,
    inspectionFee = terms.inspectionFee,
  } = change;
  const dueAt = change.dueIn === undefined ? terms.dueAt : client.after(change.dueIn);
  const { configDigest } = terms;
  return {
    kind: "amend",
    terms: { quantity, unitPrice, dueAt, lateMax, inspectionFee, configDigest },
  };
}

async function proposalSummary(client: TaskClient, verb: string, order: Order, proposal: OrderProposal) {
  const { terms } = order;
  const held: string[] = [];
  if (proposal.kind === "amend") {
    const after = { ...terms, ...proposal.terms };
    if (after.quantity > terms.quantity) {
      throw new InputError(
        `an order's quantity cannot rise, here from ${terms.quantity} to ${after.quantity}`,
        "The buyer can place another order for the further units.",
        "QUANTITY_EXCEEDED",
      );
    }

    await checkPrice(client, after);
    const added = escrowTotal(after) - escrowTotal(terms);
    if (added > 0 && equalBytes(terms.buyer, await client.me())) {
      held.push(`Another ${await client.money(added, terms.currency)} of your money is held now.`);
    }
  }
  const title = `${verb} to ${proposal.kind} the order for ${await describeGoods(client, terms)}`;
  const { lines, notes = [] } = await describeProposal(client, order, proposal);
  if (proposal.kind === "amend") return { title, lines, notes: [...held, ...notes] };
  if (proposal.kind === "cancel") return { title, lines, notes, warnings: heldByBuyerWarnings(order) };

  const received = await describeReceivedUnits(client, order, proposal.ruling);
  const { payable } = settlementOf(order, proposal.ruling, client.now());
  const custody = await custodyWarnings(client, order, proposal.ruling);
  const seals = await sealCheckWarnings(client, terms, payable);
  return { title, lines, notes: [...received, ...notes], warnings: [...custody, ...seals] };
}

/** The buyer can accept a unit before the order ships, and a cancellation does not charge for it. */
function heldByBuyerWarnings({ received }: Order): readonly string[] {
  if (received.length === 0) return [];
  return [`The buyer has received ${received.length} of the order's units, and does not pay for them.`];
}

export const approveOrderChange = task({
  name: "order.approve",
  operations: ["order.approve"],
  title: "Approve",
  summary: "Agree to the other side's proposal, or apply the arbiter's ruling now",
  examples: ['"Wheel hub" --as mia'],
  inbox: ["order.approveProposal", "order.approveRuling"],
  input: {
    order: orderField(PROPOSALS, {
      where: ({ ruling, proposal }, { isMe }) =>
        ruling !== undefined || (proposal !== undefined && !isMe(proposal.by)),
    }).positional(),
    what: field
      .choice("Approve", "Needed only if the order has both", ["ruling", "proposal"], { isFlags: true })
      .optional(),
  },
  execute: (client, { order: id, what }, run) =>
    run.submitOnly(async () => {
      const order = await requireOrderFor(client, id, ...PROPOSALS);

      const isTheirs = order.proposal !== undefined && !equalBytes(order.proposal.by, await client.me());
      const proposed = isTheirs && what !== "ruling" ? await client.get(orderProposals, id) : undefined;
      const ruling = what === "proposal" ? undefined : order.ruling?.ruling;
      if (proposed !== undefined && ruling !== undefined) {
        throw new InputError(
          "the order has both a ruling and a proposal",
          "Compare them, then choose the ruling or the proposal.",
          "AMBIGUOUS",
          { fix: suggestShowOrder(id) },
        );
      }

      const proposal = ruling === undefined ? proposed : ({ kind: "settle", ruling } as const);
      if (proposal === undefined) {
        throw new InputError(
          "nothing waits for your approval",
          "Only the other party can approve your own proposal.",
          "WRONG_STATUS",
          { fix: suggestShowOrder(id) },
        );
      }

      if (isProposalOutdated(order, proposal)) {
        throw new InputError(
          `the inspector has earned ${await client.money(order.inspectionEarned, order.terms.currency)}, which is more than the proposal states`,
          "Make a new proposal, or ask the other side for one.",
          "TERMS_CHANGED",
          { fix: suggestShowOrder(id) },
        );
      }

      const summary = await proposalSummary(client, "Agree", order, proposal);
      await client.confirm({ ...summary, terms: termsDigest(id, proposal) });
      return op("order.approve", { order: id, proposal });
    }),
  report: ({ client, input }) => orderReport(client, input.order, "Approved. The change has taken effect."),
  output: (out) => orderOutput(out),
});
