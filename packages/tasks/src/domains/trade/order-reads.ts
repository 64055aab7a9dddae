import { InputError, ignoreDenial, type Suggestion } from "@touchmark/client";
import { describeProcessStep } from "@touchmark/client/files";
import { stepStatusText } from "@touchmark/client/light";
import { shortId } from "@touchmark/client/text";
import { type Id, idToText, must } from "@touchmark/core";
import { canTakeStep, finalDeadline, type Order, orderOutcomes, orders, orderTotal } from "@touchmark/state";
import { entityList } from "../../declarations/entity-list.ts";
import { tableColumns } from "../../declarations/output-kinds.ts";
import { read } from "../../declarations/read.ts";
import { readerOf, subjectField } from "../../declarations/read-fields.ts";
import { participantName, resolve } from "../../records/names.ts";
import {
  readShownProcess,
  type ShownProcess,
  serialsText,
  warningsOfProcess,
} from "../../records/process.ts";
import { goodsOfOrder, warningLines } from "../../records/warnings.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { formatDeadline, moneyLine, type Summary } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { suggestCertifier } from "../../shared/chips/replacement-seals.ts";
import { describeDueDate, paidOutLines, payoutLines } from "../../shared/trade/payment-text.ts";
import type { OrderPayout } from "../../shared/trade/payouts.ts";
import { type OrderPart, unorderedParts } from "./bills.ts";
import { actionsOf, partyIn, suggestedStep } from "./order-checks.ts";
import { type OrderPage, readOrderPage } from "./order-page.ts";
import { type ProductionStep, productionSteps, readOrderProduction } from "./order-production.ts";
import { describeGoods } from "./order-summary.ts";
import { readOrderTimeline, type Timeline, type TimelineEntry } from "./order-timeline.ts";
import { orderState } from "./states.ts";

/** A title means the reader's own order, if the reader is known, and an open order before one that has ended. */
async function findAnyOrder(client: TaskClient, name: string) {
  const me = await readerOf(client);
  const isMine = (order: Order) => me === undefined || partyIn(order, me) !== undefined;
  for (const where of [(it: Order) => isMine(it) && it.until !== undefined, isMine]) {
    try {
      return await resolve(client, orders, name, { where });
    } catch (error) {
      if (!(error instanceof InputError && error.code === "NOT_FOUND")) throw error;
    }
  }
  return await resolve(client, orders, name);
}

/** An order that has ended shows what it paid. An open one shows the agreed split, until a notice or a ruling replaces it. */
async function moneySections(
  client: TaskClient,
  page: OrderPage,
  hasWarnings: boolean,
): Promise<readonly Summary[]> {
  const { order, outcome, payouts, payoutNotes, termNotes, ruling, expected } = page;
  const { terms } = order;
  const agreed = await moneyLine(client, "Agreed total", orderTotal(terms), terms.currency);
  const notes = [describeDueDate(terms), ...termNotes];
  const agreedOnly = { title: "Terms", lines: [agreed], notes };
  const paid = await paidOutLines(client, payouts, terms.currency);

  if (outcome !== undefined) {
    return [{ title: `Ended ${formatDeadline(outcome.at)}`, lines: paid, notes: payoutNotes }, agreedOnly];
  }
  if (ruling !== undefined) return [agreedOnly];
  if (expected === undefined || order.dispute !== undefined) {
    return [{ ...agreedOnly, lines: [agreed, ...(await payoutLines(client, payouts, terms.currency))] }];
  }

  const pendingNotes = [
    payouts.some((it) => it.purpose === "early refund") &&
      "The early refund is for the units that were not made. It has already been paid.",
    "The rest of the maker's bond and the buyer's deposit is returned.",
    hasWarnings && "A warning changes no payment, unless a party disputes the order.",
  ];
  return [
    { title: "Pending outcome", lines: paid, notes: pendingNotes.filter((it) => it !== false) },
    agreedOnly,
  ];
}

/** who can act, until when, and what happens otherwise. */
async function stepSections(
  client: TaskClient,
  { nextSteps, lateNotes }: OrderPage,
): Promise<readonly Summary[]> {
  if (nextSteps === undefined) return [];
  const { steps, until, otherwiseText } = nextSteps;
  const notes = await Promise.all(
    [...new Map(steps.map((it) => [it.role, it.by]))].map(async ([role, by]) =>
      by === "unknown"
        ? `Whether the maker's advance is funded is unknown to you. If it is, its financier can ${actionsOf(steps, by)}.`
        : `The ${role} (${await participantName(client, by)}) can ${actionsOf(steps, by)}.`,
    ),
  );

  const actions = { title: `Until ${formatDeadline(until)}`, lines: [], notes };
  if (lateNotes.length > 0) return [{ title: "This order is late", lines: [], notes: lateNotes }, actions];
  return [actions, { title: "If nobody acts by then", lines: [], notes: [otherwiseText] }];
}

const UNIT_COLUMNS = tableColumns<OrderPage["units"][number]>((out) => ({
  unit: out.reference(
    "Unit",
    "unit",
    (it) => it.id,
    (it) => it.serial,
  ),
  quality: out
    .text("Quality", (it) => (it.quality === "NONE" ? undefined : it.quality))
    .note((it) => (it.isVerdictStated ? "as the inspector states" : undefined))
    .optional(),
  isVerdictStated: out.flag("Stated", (it) => it.isVerdictStated).only("json"),
}));

const PROCESS_COLUMNS = tableColumns<NonNullable<ShownProcess["rows"]>[number]>((out) => ({
  step: out.text("Step", (it) => describeProcessStep(it.step)),
  status: out.text("Status", stepStatusText),
  signerName: out.text("Signed by", (it) => it.signedBy),
  serials: out.texts("Units", (it) => it.serials).only("json"),
  serialsText: out.text("Units", serialsText).only("text"),
}));

/** A step is not missing while the maker can still perform it. */
function shownWarnings({ shippedAt }: Order, { rows, unchecked }: ShownProcess): readonly string[] {
  return [
    ...warningsOfProcess(rows?.filter((it) => shippedAt !== undefined || it.status !== "missing")),
    ...(unchecked > 0
      ? [`The process table leaves out ${unchecked} of the units. Shipping and receiving check all.`]
      : []),
  ];
}

const PART_COLUMNS = tableColumns<OrderPart>((out) => ({
  title: out.text("Part", (it) => it.title),
  needed: out.integer("Needed", (it) => it.needed),
  installed: out.integer("Installed", (it) => it.installed),
  notOrdered: out
    .integer("Not ordered", (it) =>
      it.subOrders.every((sub) => sub.details) ? unorderedParts(it) : undefined,
    )
    .optional(),
  version: out.reference("Part id", "vers", (it) => it.version).only("csv", "json"),
}));

export type SubOrderRow = OrderPart["subOrders"][number] & Pick<OrderPart, "title">;

export function subOrderRows(parts: readonly OrderPart[]): readonly SubOrderRow[] {
  return parts.flatMap(({ title, subOrders }) => subOrders.map((it) => ({ ...it, title })));
}

const SUB_ORDER_COLUMNS = tableColumns<SubOrderRow>((out) => {
  const idAs = (format: typeof idToText) => (it: SubOrderRow) =>
    it.order ? format("ordr", it.order) : it.rfq && format("rfq", it.rfq);
  const money = out.moneyIn((it) => it.details?.currency ?? "");
  return {
    id: out.anyReference("Sub-order", idAs(idToText), idAs(shortId)),
    version: out.reference("Part id", "vers", (it) => it.version).only("json"),
    parts: out.text("Parts", ({ details, title }) => (details ? `${details.quantity} × ${title}` : title)),
    status: out.text("Status", (it) => it.details?.status ?? "PRIVATE"),
    maker: out.participant("Maker", (it) => it.details?.maker),
    unitPrice: money("Each", (it) => it.details?.unitPrice).note((it) =>
      it.details?.maker ? undefined : "at most",
    ),
    currency: out.currency((it) => it.details?.currency),
  };
});

const PAYOUT_COLUMNS = tableColumns<OrderPayout & { readonly currency: string }>((out) => ({
  payee: out.participant("Payee", (it) => it.payee),
  purpose: out.text("Purpose", (it) => it.purpose),
  amount: out.moneyIn((it) => it.currency)("Amount", (it) => it.amount),
  isInvoiced: out.flag("Invoiced", (it) => it.isInvoiced),
}));

const TIMELINE_COLUMNS = tableColumns<TimelineEntry>((out) => ({
  at: out.time("Time", (it) => it.at),
  who: out.participant("Who", (it) => it.who).optional(),
  text: out.text("What", (it) => it.text),
}));

const UNIT_TASKS: Partial<Readonly<Record<ProductionStep["kind"], string>>> = {
  assemble: "order.assemble",
  inspect: "unit.inspect",
  activateSeals: "unit.seal.activate",
};

/** `by` is absent if the suggestion itself says who runs the task. */
type NextTask = readonly [suggestion: Suggestion, by?: Id<"acct">];

/** The order's record does not show the work that its units still need before shipping. */
async function nextTask(client: TaskClient, id: Id<"ordr">, order: Order): Promise<NextTask | undefined> {
  const made = order.status === "READY" && (await readOrderProduction(client, id).catch(ignoreDenial));
  const forOrder = (task: string) => suggest(task, idToText("ordr", id));

  for (const step of made ? productionSteps(made) : []) {
    if (step.kind === "askCertifier") return [suggestCertifier(must(step.units[0], "a unit").id)];

    const task = UNIT_TASKS[step.kind];
    if (task !== undefined && !step.isOptional) return [forOrder(task), step.by];
  }

  const step = await suggestedStep(client, order);
  return step && [forOrder(step.task), step.by];
}

export interface ShownOrder extends OrderPage {
  readonly id: Id<"ordr">;
  readonly title: string;
  readonly process: ShownProcess;
  /** A page omits these two. It loads the warnings separately, so that it works without the node's index. */
  readonly warnings?: readonly string[];
  readonly sections?: readonly Summary[];
  readonly canDispute?: boolean;
  readonly next?: NextTask | undefined;
  /** Only for an order that was disputed. */
  readonly timeline?: Timeline | undefined;
}

/** An order's page has its own sections for these outputs. */
const NOT_WEB = ["text", "csv", "json"] as const;

export const showOrder = read({
  name: "order.show",
  summary: "Show an order's status, money and documents, who can act, and what happens otherwise",
  examples: ['"Wheel hub" --as cy'],
  input: {
    order: subjectField(orders, "The order's id or id prefix, or the title of its design", findAnyOrder),
  },
  async load(client, { order: id }): Promise<ShownOrder> {
    const page = await readOrderPage(client, id);
    const [title, warnings, process, next] = await Promise.all([
      describeGoods(client, page.order.terms),
      warningLines(client.api, goodsOfOrder(page.order)),
      readShownProcess(client, page.order),
      nextTask(client, id, page.order),
    ]);
    // The maker's inbox names the step that must come first.
    const isPremature =
      next?.[0].task === "order.ship" && process.rows?.some((it) => it.status === "missing");
    const me = await readerOf(client);
    return {
      ...page,
      canDispute: me !== undefined && canTakeStep(page.nextSteps?.steps ?? [], "dispute", me),
      next: isPremature ? undefined : next,
      id,
      title,
      sections: [
        ...(await stepSections(client, page)),
        ...(await moneySections(client, page, warnings.length > 0)),
      ],
      process,
      timeline: page.order.dispute && (await readOrderTimeline(client, id, page.order)),
      warnings: [...warnings, ...shownWarnings(page.order, process)],
    };
  },
  isProven: true,
  proofNote: "Warnings come from the node's index, without proofs.",
  title: (it) => it.title,
  output(out) {
    const money = out.moneyIn((it) => it.order.terms.currency);
    return {
      warnings: out.warnings((it) => it.warnings),
      ...out.record(orders, ({ id, order }) => ({ id, record: order })),
      status: out.state(orderState, (it) => it.order),
      goods: out.text("Goods", (it) => it.title).only(...NOT_WEB),
      quantity: out.integer("Quantity", (it) => it.order.terms.quantity).only("web"),
      unitPrice: money("Price per unit", (it) => it.order.terms.unitPrice),
      vat: out
        .text("VAT", (it) => (it.order.terms.charges ? "added to the price" : "included in the price"))
        .only("text", "web"),
      total: money("Agreed total", (it) => orderTotal(it.order.terms)).only("web", "json"),
      currency: out.currency((it) => it.order.terms.currency),
      material: out
        .text("Material", ({ order: { purchase: it } }) => it && `${it.material}, ${it.colour}`)
        .only("text"),
      destination: out.text("Destination", (it) => it.order.purchase?.country).only("text"),
      dueAt: out.time("Due", (it) => it.order.terms.dueAt).only("web", "json"),
      finalDeadline: out.time("Final deadline", (it) => finalDeadline(it.order.terms)).only("web", "json"),
      buyer: out.participant("Buyer", (it) => it.order.terms.buyer),
      maker: out.participant("Maker", (it) => it.order.terms.maker),
      // An inspector or carrier does not sign the order.
      inspector: out.participant("Requested inspector", (it) => it.order.terms.inspector),
      carrier: out.participant("Requested carrier", (it) => it.order.terms.carrier),
      arbiter: out.participant("Arbiter", (it) => it.order.terms.arbiter),
      backupArbiter: out.participant("Backup arbiter", (it) => it.order.dispute?.backup),
      parent: out.reference("Parts for", "ordr", (it) => it.order.parent),
      received: out.integer("Units received", (it) => it.units[0] && it.order.received.length).only("text"),
      invoice: out
        .reference("Invoice", "inv", ({ outcome: it }) => (it?.kind === "settled" ? it.invoice : undefined))
        .only(...NOT_WEB),
      advance: out
        .reference("Advance", "advn", (it) => it.advance?.id)
        .note((it) => it.advance?.description)
        .only(...NOT_WEB),
      next: out.step("Next", (it) => it.next).only(...NOT_WEB),
      dispute: out
        .step("To dispute", ({ id, canDispute }) =>
          canDispute ? [suggest("dispute.create.order", idToText("ordr", id))] : undefined,
        )
        .only("text"),
      deadline: out.time("Deadline", (it) => it.order.until).only(...NOT_WEB),
      otherwise: out.text("Otherwise", (it) => it.nextSteps?.otherwiseText).only("csv", "json"),
      units: out
        .table(
          "Units",
          (it) => it.units,
          () => UNIT_COLUMNS,
        )
        .only("text", "json"),
      processSteps: out
        .table(
          "Process",
          (it) => it.process.rows ?? [],
          () => PROCESS_COLUMNS,
        )
        .only("text", "json"),
      parts: out.table(
        "Parts",
        (it) => it.parts,
        () => PART_COLUMNS,
      ),
      subOrders: out.table(
        "Sub-orders",
        (it) => subOrderRows(it.parts),
        () => SUB_ORDER_COLUMNS,
      ),
      outcome: out.raw(
        orderOutcomes.value,
        (it) => it.outcome,
        (it) => it.order.terms.currency,
      ),
      payouts: out
        .table(
          "Payouts",
          (it) => it.payouts.map((payout) => ({ ...payout, currency: it.order.terms.currency })),
          () => PAYOUT_COLUMNS,
        )
        .only("json"),
      money: out.summaries((it) => [...(it.sections ?? []), it.ruling, it.proposal]),
      documents: out.documents((it) => it.documents),
      timeline: out
        .table(
          "Timeline",
          (it) => it.timeline?.entries ?? [],
          () => TIMELINE_COLUMNS,
        )
        .only("text", "json"),
      timelineNotes: out.notes("", (it) => it.timeline?.notes ?? []).only("text", "json"),
    };
  },
});

export const orderList = entityList(orders, {
  title: "Orders",
  roles: {
    any: "All",
    buyer: "Buying",
    maker: "Making",
    inspector: "Inspecting",
    carrier: "Carrying",
    "arbiter,backupArbiter": "Arbitrating",
  },
  statuses: {
    any: "Any status",
    PLACED: "New",
    "ACCEPTED,MAKING,READY,SHIPPED,DELIVERED": "In progress",
    OVERDUE: "Overdue or unconfirmed",
    "DISPUTED,RULED": "Problems",
    SETTLED: "Settled",
    CANCELLED: "Cancelled",
  },
  columns: (out) => ({
    status: out.state(orderState, (it) => it.record),
    buyer: out.participant("Buyer", (it) => it.record.terms.buyer).wide(),
    maker: out.participant("Maker", (it) => it.record.terms.maker).wide(),
    ordered: out.time("Ordered", (it) => it.record.placedAt).wide(),
    price: out.moneyIn((it) => it.record.terms.currency)("Price incl. VAT", (it) =>
      orderTotal(it.record.terms),
    ),
    deadline: out.time("Deadline", (it) => it.record.until).only("text"),
  }),
});
