/** The tasks for a shipment after its receipt. */
import { InputError, op } from "@touchmark/client";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import {
  type Adjustment,
  CORRECTION_REASON_BYTES_MAX,
  chargedTotal,
  isGoingBack,
  lots,
  type ReceiptCharge,
  receiptCharges,
  type Shipment,
  shipments,
} from "@touchmark/state";
import { field } from "../fields/field.ts";
import { ITEM_QUANTITY } from "../fields/structures.ts";
import { task } from "../reads/task.ts";
import { participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Values, Viewer } from "../runtime/field.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { suggest } from "../runtime/task.ts";
import { adjustmentSummary, creditSummary, readAccount, readProposedCredits } from "./credit-page.ts";
import { divideCredit } from "./credit-proposal.ts";
import { parseUnitPrice, purchaseCurrency } from "./prices.ts";
import { namedGoods, pickAdjustedGoods } from "./returned-goods.ts";
import { hasDifferences } from "./shipment-page.ts";

function deliveryField(
  where: (shipment: Shipment, viewer: Viewer, id: Id<"ship">) => boolean | Promise<boolean>,
) {
  return field
    .record(shipments, {
      hint: "The reference or id of the shipment that delivered the goods",
      where: (it, viewer, id) => it.status === "RECEIVED" && !isGoingBack(it) && where(it, viewer, id),
      display: async (id, { client }) => (await client.require(shipments, id)).reference,
    })
    .positional();
}

const DOCUMENT_FIELDS = {
  reference: field.text("Reference", "Your number for this document"),
  reason: field.text("Reason", "It stays in the history", { bytesMax: CORRECTION_REASON_BYTES_MAX }),
};
const GOODS = field
  .text("Goods", "An SSCC, a serial number or range, or a quantity such as PIN-8=5")
  .structured(ITEM_QUANTITY)
  .list();

const RETURN_FIELDS = {
  shipment: deliveryField(
    (it, { isMe }) => isMe(it.receiver) && it.items.some(({ receipt }) => receipt?.accepted),
  ),
  goods: GOODS,
  ...DOCUMENT_FIELDS,
  replace: field.flag("Ask for a replacement", "The order line reopens. Otherwise it is reduced"),
  // The order's currency need not be one of the ledger's, so this is not a money field.
  credit: field
    .text("Credit", "The total, including VAT. The default is the price, net of earlier credits")
    .optional()
    .under("Advanced"),
  lot: field
    .record(lots, { hint: "Take the goods from this lot", where: (it, { isMe }) => isMe(it.owner) })
    .optional()
    .under("Advanced"),
  until: field
    .deadline("Deadline", "If it is not accepted by then, you can take it back")
    .default("30d")
    .under("Advanced"),
};

async function parseCredit(client: TaskClient, charge: ReceiptCharge | undefined, text: string) {
  if (charge === undefined || chargedTotal(charge.lines) === 0) {
    throw new InputError("these goods have no visible amount to credit", "Name only the goods.");
  }
  const currency = await purchaseCurrency(client, charge.currency);
  const { amount, per } = parseUnitPrice(text, currency, "pcs");
  if (per !== 1) {
    throw new InputError(`${text} has too many decimal places`, `Use at most ${currency.decimals}.`);
  }
  return amount;
}

async function buildAdjustment(
  client: TaskClient,
  input: Values<typeof RETURN_FIELDS>,
  purpose: Adjustment["purpose"],
) {
  const { shipment, reference, reason } = input;
  const original = await client.require(shipments, shipment);
  const { items: goods, lines } = await pickAdjustedGoods(client, original, input);
  const charge = purpose === "raise" ? undefined : await readAccount(client, shipment);
  const total = input.credit === undefined ? undefined : await parseCredit(client, charge, input.credit);
  const credits =
    charge &&
    (total === undefined
      ? await readProposedCredits(client, shipment, charge, goods)
      : divideCredit(charge, goods, total));
  const items = goods.map((it, at) => ({ ...it, credit: credits?.[at] }));
  const terms = { shipment, purpose, reason, reopens: input.replace };
  const summary = await adjustmentSummary(client, terms, items);
  await client.confirm({
    title: `Send ${reference} to ${await participantName(client, purpose === "raise" ? original.receiver : original.sender)}`,
    lines: [...lines, ...summary],
    notes: ["The goods cannot be used meanwhile. Any that are not accepted stay yours, in quarantine."],
  });
  return () => op("shipment.adjust", { ...terms, reference, items, until: client.after(input.until) });
}

function adjustmentReport(reference: string, id: Id<"ship">) {
  const shipment = idToText("ship", id);
  return {
    message: `Sent ${reference}. It takes effect when the other party receives it.`,
    next: [suggest("shipment.show", shipment)],
  };
}

export const returnGoods = task({
  name: "shipment.return",
  operations: ["shipment.adjust"],
  title: "Return goods",
  summary: "Send received goods back to their supplier, for a credit note",
  details: "Blocked and quarantined lots are taken first. Returned lots arrive in the supplier's quarantine.",
  examples: ['DN-5 --goods BUSH=10 --reference RMA-1 --reason "Out of round" --replace --as mia'],
  input: RETURN_FIELDS,
  async execute(client, input, run) {
    const receipt = await run.submitOnly(() => buildAdjustment(client, input, "return"));
    return receipt.event("shipment.despatched").shipment;
  },
  report: ({ input, result }) => adjustmentReport(input.reference, result),
  output: (out) => ({ shipment: out.id("Shipment", "ship", (it) => it.result) }),
});

export const correctReceipt = task({
  name: "shipment.correct-receipt",
  operations: ["shipment.adjust"],
  title: "Correct the receipt",
  summary: "Propose to correct the quantities of a receipt",
  details:
    "The receiver names goods that it recorded but did not get. The sender names goods that arrived but were not recorded. The other party agrees by receiving the correction.",
  examples: ['DN-5 --goods BUSH=5 --reference FIX-1 --reason "Miscounted" --as mia'],
  input: {
    ...RETURN_FIELDS,
    shipment: deliveryField(
      (it, { isMe }) =>
        isMe(it.receiver) || (isMe(it.sender) && it.adjusts === undefined && hasDifferences(it)),
    ),
  },
  corrects: ["shipment.received"],
  async execute(client, input, run) {
    const receipt = await run.submitOnly(async () => {
      const { sender } = await client.require(shipments, input.shipment);
      return await buildAdjustment(client, input, equalBytes(sender, await client.me()) ? "raise" : "lower");
    });
    return receipt.event("shipment.despatched").shipment;
  },
  report: ({ input, result }) => adjustmentReport(input.reference, result),
  output: (out) => ({ shipment: out.id("Shipment", "ship", (it) => it.result) }),
});

const CREDIT_FIELDS = {
  shipment: deliveryField(async (it, { client, isMe }, id) => {
    const charge = isMe(it.sender) ? await getIfReadable(client, receiptCharges, id) : undefined;
    return (
      charge !== undefined &&
      (charge.credited < chargedTotal(charge.lines) ||
        charge.lines.some((line) => line.credited < line.quantity))
    );
  }),
  ...DOCUMENT_FIELDS,
  goods: GOODS.optional(),
  amount: field
    .text("Amount", "The total, including VAT, such as 12.50. Without goods, it is a price reduction")
    .optional(),
};

async function creditBasis(
  client: TaskClient,
  { shipment: id, goods, amount: text }: Values<typeof CREDIT_FIELDS>,
) {
  const shipment = await client.require(shipments, id);
  const charge = await getIfReadable(client, receiptCharges, id);
  if (charge === undefined) {
    throw new InputError(
      `${shipment.reference} charged nothing`,
      "Name a shipment that has a price or a purchase order.",
      "WRONG_STATUS",
    );
  }
  const amount = text === undefined ? undefined : await parseCredit(client, charge, text);
  if (goods === undefined) {
    if (amount === undefined) {
      throw new InputError("the credit note has neither goods nor an amount", "Give at least one of them.");
    }
    return { basis: { kind: "price", amount } as const, lines: await creditSummary(client, id, [], amount) };
  }
  const named = await namedGoods(client, shipment, goods);
  const credits =
    amount === undefined
      ? await readProposedCredits(client, id, charge, named, { isReturn: false })
      : divideCredit(charge, named, amount);
  const items = named.map(({ item, quantity }, at) => ({ item, quantity, credit: credits[at] }));
  return { basis: { kind: "goods", items } as const, lines: await creditSummary(client, id, items) };
}

export const createCreditNote = task({
  name: "purchase.credit.create",
  operations: ["credit.issue"],
  title: "Issue a credit note",
  summary: "Credit goods that the buyer keeps, or reduce their price",
  examples: ['DN-5 --amount 3.00 --reference CN-1 --reason "Late delivery" --as max'],
  input: CREDIT_FIELDS,
  async execute(client, input, run) {
    const { shipment, reference, reason } = input;
    const receipt = await run.submitOnly(async () => {
      const { basis, lines } = await creditBasis(client, input);
      const { receiver } = await client.require(shipments, shipment);
      await client.confirm({
        title: `Issue ${reference} to ${await participantName(client, receiver)}`,
        lines,
        notes: [],
      });
      return op("credit.issue", { shipment, reference, reason, basis });
    });
    return receipt.event("credit.issued").credit;
  },
  report({ input, result }) {
    const credit = idToText("crdn", result);
    return {
      message: `Issued credit note ${input.reference}.`,
      next: [suggest("purchase.credit.show", credit)],
    };
  },
  output: (out) => ({ creditNote: out.id("Credit note", "crdn", (it) => it.result) }),
});
