/** Placing, confirming, changing and ending purchase orders. */
import { InputError, op } from "@touchmark/client";
import { equalBytes, type Id, idToText, must, Quantity } from "@touchmark/core";
import {
  isPurchaseOpen,
  type LineTerms,
  type Op,
  type PurchaseChange,
  type PurchaseOrder,
  purchaseOrders,
  TRADE_REFERENCE_BYTES_MAX,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Field, Viewer } from "../../runtime/field.ts";
import type { Run } from "../../runtime/run.ts";
import type { Summary } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { termsDigest } from "../../runtime/terms.ts";
import { partnerNamed } from "../../shared/files/partner-list.ts";
import { describeExpected, expectedOnOrder } from "../../shared/purchasing/expected-lines.ts";
import { hidePrices, pricedLines, purchaseCurrency } from "../../shared/purchasing/prices.ts";
import { readableLines, summaryOfLines } from "../../shared/purchasing/purchase-lines.ts";
import { describeCredit } from "../../shared/trade/payment-text.ts";
import { partnerField } from "../files/partner-field.ts";
import { DEFAULT_LATE_INTEREST } from "../trade/order-terms.ts";
import {
  findLine,
  type LineInput,
  lineEntries,
  linesField,
  purchaseField,
  undespatched,
} from "./purchase-fields.ts";
import { describePurchasePayment } from "./purchase-page.ts";

const fixes = {
  WRONG_STATUS: "purchase.show",
  TERMS_CHANGED: "purchase.show",
  LINE_EXCEEDED: "purchase.show",
};

function isParty({ buyer, supplier }: PurchaseOrder, { isMe }: Viewer): boolean {
  return isMe(buyer) || isMe(supplier);
}

interface Draft extends Pick<PurchaseOrder, "currency" | "payment"> {
  readonly title: string;
  readonly lines: readonly LineTerms[];
  readonly notes?: readonly string[];
}

async function summaryOf(
  client: TaskClient,
  { title, lines, currency, payment, notes: own = [] }: Draft,
  ...notes: string[]
): Promise<Summary> {
  return {
    title,
    lines: await summaryOfLines(client, lines, currency),
    notes: [describePurchasePayment(payment), ...own, ...notes],
  };
}

/** Confirms the draft and submits it. With `hiding`, the prices are first stored for its reader. */
async function submitDraft(
  client: TaskClient,
  run: Run,
  draft: Draft,
  hiding: { readonly reader: Id<"acct"> | undefined } | undefined,
  build: (terms: PurchaseChange) => Op | readonly Op[],
) {
  if (hiding === undefined) {
    return await run.submitOnly(async () => {
      await client.confirm(await summaryOf(client, draft));
      return build({ lines: draft.lines, hiddenPrices: undefined });
    });
  }
  if (!(await run.hasEffects())) {
    await client.confirmNow(await summaryOf(client, draft, "Validators cannot read the prices."));
  }
  const terms = await hidePrices(client, run, draft.lines, hiding.reader);
  return await run.submit("order", async () => build(terms));
}

const supplierField = partnerField("Supplier").flag("from");
const currencyField = field
  .text("Currency", "Needed if the network has several. Any code, such as EUR, for payment outside")
  .optional()
  .under("Terms");

const toleranceField = field
  .percent("Over-delivery", "How much more of each of these lines the buyer accepts and pays for")
  .optional();

const vatField = field
  .percent("Add VAT", "If you enter net prices, the rate to add, such as 19%. Otherwise prices include VAT")
  .optional();

export const createPurchase = task({
  name: "purchase.create",
  operations: ["purchase.create"],
  title: "Place a purchase order",
  summary: "Order parts from a supplier",
  details:
    "A price is for one piece, kilogram, metre or litre, and includes VAT unless you give a rate to add. Your own part number orders the supplier's part that you have mapped it to.",
  examples: [
    'PO1001 --from sue --line "R100K=5000 at 0.0042" --payment invoice --as mia',
    'PO1005 --from sue --line "R100K=40 at 12.50" --vat 19% --as mia',
    'PO1002 --from "Acme Ltd" --line "R100K=800 at 0.01 by 14d" --currency USD --as mia',
  ],
  input: {
    reference: field
      .text("Reference", "Your own number for the order, such as PO1001", {
        bytesMax: TRADE_REFERENCE_BYTES_MAX,
      })
      .positional(),
    supplier: supplierField,
    lines: linesField('PART=QUANTITY, then optionally "at PRICE" and "by DATE"', async (context) => {
      const supplier = await context.valueOf(supplierField);
      return {
        supplier: typeof supplier === "string" ? undefined : supplier,
        currency: await context.valueOf(currencyField),
        lines: [],
      };
    }),
    vat: vatField,
    tolerance: toleranceField.under("Terms"),
    due: field.deadline("Due date", "For the lines that have no date").default("30d"),
    payment: field
      .choice(
        "Payment",
        "Outside means as usual, through your bank. A member can also be paid here, at each receipt or by invoice",
        ["outside", "receipt", "invoice"],
      )
      .default("outside")
      .under("Terms"),
    paymentPeriod: field
      .duration("Payment period", "For an invoice, the time from receipt until it is due")
      .default("30d")
      .under("Terms"),
    currency: currencyField,
    hidesPrices: field
      .flag("Hide prices", "Keep the prices from validators")
      .flag("hide-prices")
      .under("Terms")
      .onlyIf("payment", "outside"),
  },
  async execute(client, input, run) {
    const { reference } = input;
    const supplier = typeof input.supplier === "string" ? undefined : input.supplier;
    const outsideSupplier = typeof input.supplier === "string" ? input.supplier : undefined;

    const terms = { period: input.paymentPeriod, lateInterest: DEFAULT_LATE_INTEREST };
    const payment = input.payment === "invoice" ? { kind: input.payment, terms } : { kind: input.payment };
    const { code: currency } = await (payment.kind === "outside"
      ? purchaseCurrency(client, input.currency)
      : client.currency(input.currency));
    const lines = input.lines.map(({ version, quantity, price, due = input.due }) => ({
      version,
      quantity,
      price: price && { ...price, vatBps: input.vat },
      dueAt: client.after(due),
      toleranceBps: input.tolerance,
    }));

    const partner = await partnerNamed(client, outsideSupplier);
    const name = supplier ? await participantName(client, supplier) : partner.name;
    const draft = {
      title: `Order ${reference} from ${name}`,
      lines,
      currency,
      payment,
      notes: partner.notes,
    };
    const hiding = input.hidesPrices ? { reader: supplier } : undefined;

    const receipt = await submitDraft(client, run, draft, hiding, (priced) => [
      ...partner.ops,
      op("purchase.create", {
        reference,
        supplier,
        outsideSupplier: partner.reference,
        currency,
        payment,
        hiddenPrices: priced.hiddenPrices,
        lines: priced.lines.map((line) => ({ ...line, received: Quantity.of(0) })),
      }),
    ]);
    return { purchase: receipt.event("purchase.created").purchase };
  },
  report({ input, shown, result }) {
    const purchase = idToText("pord", result.purchase);
    const next =
      typeof input.supplier === "string"
        ? suggest("shipment.receive", purchase)
        : { ...suggest("purchase.confirm", purchase), by: shown.supplier };
    return { message: `Placed purchase order ${input.reference}.`, next: [next] };
  },
  output: (out) => ({ purchase: out.id("Purchase", "pord", (it) => it.result.purchase) }),
});

export const confirmPurchase = task({
  name: "purchase.confirm",
  operations: ["purchase.confirm"],
  title: "Confirm the purchase order",
  summary: "Confirm a purchase order, as its supplier",
  examples: ["PO1001 --as sue"],
  input: {
    purchase: purchaseField((it, { isMe }) => isMe(it.supplier) && it.status === "PLACED").positional(),
  },
  inbox: ["purchase.confirm"],
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const order = await client.require(purchaseOrders, input.purchase);
      const title = `Confirm ${order.reference} from ${await participantName(client, order.buyer)}`;
      const draft = { ...order, title, lines: await readableLines(client, order) };
      const note = `No money is in escrow. ${await describeCredit(client, order.buyer)}`;
      // A placed order cannot change, but another buyer's order can take over its reference.
      await client.confirm({ ...(await summaryOf(client, draft, note)), terms: termsDigest(input.purchase) });
      return op("purchase.confirm", input);
    }),
  fixes,
  report: ({ shown }) => `Confirmed purchase order ${shown.purchase}.`,
});

function linesOf(purchase: Field<Id<"pord">>, hint: string) {
  return linesField(
    hint,
    async (context) => await context.client.require(purchaseOrders, await context.valueOf(purchase)),
  );
}

async function changedLines(
  client: TaskClient,
  run: Run,
  order: PurchaseOrder,
  changes: readonly LineInput[],
  { vat, tolerance }: { readonly vat: number | undefined; readonly tolerance: number | undefined },
): Promise<readonly LineTerms[]> {
  const lines = (await pricedLines(client, order, run)).map(
    ({ version, quantity, dueAt, price, toleranceBps }) => ({
      version,
      quantity,
      dueAt,
      price,
      toleranceBps,
    }),
  );
  const latest = lines.map((it) => it.dueAt).reduce((a, b) => (a > b ? a : b));
  const rates = new Set(lines.flatMap((it) => (it.price ? [it.price.vatBps] : [])));
  for (const change of changes) {
    const index = findLine(order, change) ?? lines.length;
    const before = lines[index];
    const { version, quantity, price = before?.price, due = { at: before?.dueAt ?? latest } } = change;
    if (change.price && !before?.price && vat === undefined && rates.size > 1) {
      throw new InputError("the order's lines have different VAT rates", "Give the rate of the new price.");
    }
    const usualRate = before?.price ? before.price.vatBps : [...rates][0];
    // A stored price that includes VAT must not get a rate on top.
    const vatBps = change.price || usualRate !== undefined ? (vat ?? usualRate) : undefined;
    lines[index] = {
      version,
      quantity,
      price: price && { ...price, vatBps },
      dueAt: client.after(due),
      toleranceBps: tolerance ?? before?.toleranceBps,
    };
  }
  return lines;
}

const openPurchase = purchaseField((it, viewer) => isParty(it, viewer) && isPurchaseOpen(it)).positional();

export const changePurchase = task({
  name: "purchase.change",
  operations: ["purchase.propose"],
  title: "Propose a change",
  summary: "Propose other quantities, prices or dates for a purchase order",
  details:
    'Anything that you leave out stays as it is, so a new price is net if the old one was. A new part adds a line, and a quantity of 0 cancels one. If several lines have the same part, write "line 2=QUANTITY".',
  examples: ['PO1001 --line "R100K=6000 by 45d" --as mia'],
  input: {
    purchase: openPurchase,
    lines: linesOf(openPurchase, 'PART=QUANTITY, then optionally "at PRICE" and "by DATE"'),
    vat: field
      .percent("VAT rate", "For the net prices of these lines. By default, the order's rate")
      .optional(),
    tolerance: toleranceField,
  },
  initial: {
    from: "purchase",
    isEdit: true,
    priceTerms: ["vat"],
    removedRow: (part) => `${part}=0`,
    read: async (client, id) => ({
      lines: await lineEntries(client, await client.require(purchaseOrders, id)),
    }),
  },
  async execute(client, { purchase, lines, vat, tolerance }, run) {
    const order = await client.require(purchaseOrders, purchase);
    const { buyer, supplier, reference, revision } = order;
    const draft = {
      ...order,
      title: `Change ${reference}`,
      lines: await changedLines(client, run, order, lines, { vat, tolerance }),
    };
    const reader = equalBytes(await client.me(), buyer) ? supplier : buyer;
    await submitDraft(client, run, draft, order.hiddenPrices && { reader }, (change) =>
      op("purchase.propose", { purchase, revision, change }),
    );
    return { other: reader };
  },
  fixes,
  async report({ client, input, shown, result }) {
    if (result.other === undefined) return `Changed purchase order ${shown.purchase}.`;
    const by = await participantName(client, result.other);
    return {
      message: `Proposed the change to ${by}.`,
      next: [{ ...suggest("purchase.accept-change", idToText("pord", input.purchase)), by }],
    };
  },
});

export const acceptPurchaseChange = task({
  name: "purchase.accept-change",
  operations: ["purchase.agree"],
  title: "Accept the change",
  summary: "Agree to the other party's change of a purchase order",
  examples: ["PO1001 --as sue"],
  input: {
    purchase: purchaseField(
      (it, viewer) => isParty(it, viewer) && it.proposal !== undefined && !viewer.isMe(it.proposal.by),
    ).positional(),
  },
  inbox: ["purchase.agree"],
  execute: (client, { purchase }, run) =>
    run.submitOnly(async () => {
      const order = await client.require(purchaseOrders, purchase);
      const lines = await pricedLines(client, order.proposal?.change ?? order, run);
      const summary = await summaryOf(client, { ...order, title: `Change ${order.reference}`, lines });
      await client.confirm({ ...summary, terms: termsDigest(purchase, order.revision) });
      return op("purchase.agree", { purchase, revision: order.revision });
    }),
  fixes,
  report: ({ shown }) => `Changed purchase order ${shown.purchase}.`,
});

export const rejectPurchaseChange = task({
  name: "purchase.reject-change",
  operations: ["purchase.propose"],
  title: "Drop the change",
  summary: "Reject a proposed change of a purchase order, or withdraw your own",
  examples: ["PO1001 --as mia"],
  input: {
    purchase: purchaseField((it, viewer) => isParty(it, viewer) && it.proposal !== undefined).positional(),
  },
  inbox: ["purchase.agree"],
  execute: (client, { purchase }, run) =>
    run.submitOnly(async () => {
      const { revision } = await client.require(purchaseOrders, purchase);
      return op("purchase.propose", { purchase, revision, change: undefined });
    }),
  fixes,
  report: ({ shown }) => `Purchase order ${shown.purchase} stays as it was.`,
});

export const cancelPurchase = task({
  name: "purchase.cancel",
  operations: ["purchase.cancel"],
  title: "Cancel the purchase order",
  summary: "Withdraw or decline a purchase order that is not confirmed",
  examples: ["PO1003 --as mia"],
  input: {
    purchase: purchaseField((it, viewer) => isParty(it, viewer) && it.status === "PLACED").positional(),
  },
  inbox: ["purchase.confirm"],
  execute: (_, input, run) => run.submitOnly(() => op("purchase.cancel", input)),
  fixes,
  report: ({ shown }) => `Cancelled purchase order ${shown.purchase}.`,
});

async function closingSummary(client: TaskClient, order: PurchaseOrder): Promise<Summary> {
  const lines = (await expectedOnOrder(client, order)).flatMap((expected) => {
    const line = must(order.lines[expected.line], "the line");
    const quantities = [
      { label: "Still due", quantity: undespatched(line) },
      { label: "In transit", quantity: line.inTransit },
    ];
    return quantities
      .filter((it) => it.quantity > 0)
      .map(({ label, quantity }) => ({ label, value: describeExpected(expected, quantity) }));
  });

  return {
    title: `Close ${order.reference}`,
    lines,
    notes: [
      "Goods that are still due can no longer be despatched. Shipments in transit can still be received.",
    ],
  };
}

export const closePurchase = task({
  name: "purchase.close",
  operations: ["purchase.close"],
  title: "Close the purchase order",
  summary: "End a confirmed purchase order before everything is delivered",
  details: "Shipments in transit can still be received, and are paid as agreed.",
  examples: ["PO1001 --as mia"],
  input: {
    purchase: purchaseField((it, viewer) => isParty(it, viewer) && it.status === "CONFIRMED").positional(),
  },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      await client.confirm(
        await closingSummary(client, await client.require(purchaseOrders, input.purchase)),
      );
      return op("purchase.close", input);
    }),
  fixes,
  report: ({ shown }) => `Closed purchase order ${shown.purchase}.`,
});
