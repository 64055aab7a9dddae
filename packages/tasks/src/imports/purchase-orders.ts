/** Imports purchase orders. They are paid outside the ledger, so an import never commits money. */
import { op } from "@touchmark/client";
import { parseShare } from "@touchmark/client/files";
import {
  type CurrencyFormat,
  decimalText,
  formatMeasurement,
  type Measurement,
  measurementIn,
  nearestMeasurementIn,
  parseMeasurement,
  quantityIn,
  quantityText,
  timeToText,
} from "@touchmark/client/text";
import { Amount, equalBytes, idToText, Quantity } from "@touchmark/core";
import {
  BPS,
  isPurchaseOpen,
  PURCHASE_LINES_MAX,
  type PurchaseOrder,
  purchaseOrders,
  purchaseReferences,
  purchaseTotal,
  TRADE_REFERENCE_BYTES_MAX,
  type UnitPrice,
} from "@touchmark/state";
import { PartnerList } from "../files/partner-list.ts";
import { describePrice, parseUnitPrice, purchaseCurrency } from "../purchasing/prices.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Change } from "./changes.ts";
import { IMPORT_INPUT, importTask, KNOWN_PARTS_ONLY, type Plan } from "./import-file.ts";
import { follow, memberIn, memberPartIn, nameIn, OwnParts, supplierIn } from "./lookup.ts";
import type { Layout } from "./mapping.ts";
import { PART_FIELDS } from "./new-parts.ts";
import { previewOf, rounded, skipEmptyRows } from "./quantities.ts";
import { areValid, checkEach, type Group, groupsOf, type Row } from "./row.ts";

/** The statuses of purchase orders in ERP systems. The numbers are InvenTree's. */
const STATUS_WORDS = [
  [
    "open",
    /^(|open( order)?|placed|issued|ordered|on order|sent|submitted|released|approved|authori[sz]ed|confirmed|acknowledged|active|purchase( order)?|locked|processing|in (progress|transit)|shipped|(on )?hold|overdue|to receive( and bill)?|(pending|awaiting) (receipt|delivery)|not received|offen|bestellt|20|25)$/,
  ],
  [
    "partial",
    /^(partial|(pending billing )?part(ial)?ly (received|delivered)|back ?order(ed)?|teilgeliefert)$/,
  ],
  [
    "draft",
    /^(draft|new|planned|pending|rfq( sent)?|quotation|to approve|in review|(pending|awaiting) (supervisor )?approval|entwurf|10)$/,
  ],
  [
    "completed",
    /^(completed?|done|finished|fulfilled|(fully )?(received|delivered|billed|invoiced)|to bill|pending bill(ing)?|geliefert|erledigt|30)$/,
  ],
  [
    "closed",
    /^((finally |short )?closed( short| for receiving)?|finali[sz]ed|stopped|lost|returned|(ab)?geschlossen|50|60)$/,
  ],
  ["cancelled", /^(cancel(l?ed)?|void(ed)?|rejected( by supervisor)?|declined|deleted|storniert|40)$/],
] as const;

function orderStatusIn(row: Row) {
  const text = row
    .text("status")
    .toLowerCase()
    .replaceAll(/[\s_/-]+/g, " ");
  return (
    STATUS_WORDS.find(([, words]) => words.test(text))?.[0] ??
    row.fail(
      "status",
      `the status ${JSON.stringify(row.raw("status"))} is unknown. Use open, draft, completed, closed or cancelled, or translate it in a mapping file.`,
    )
  );
}

/** PO-6: undefined if the order is still open. Some systems give each line its own status. */
function endOf(
  lines: readonly { readonly row: Row; readonly quantity: number; readonly received: number }[],
) {
  if (lines.every((it) => orderStatusIn(it.row) === "cancelled")) return "CANCELLED";
  const short = lines.filter((it) => it.received < it.quantity);
  if (short.length === 0) return "COMPLETED";
  const ended = short.filter((it) => ["completed", "closed", "cancelled"].includes(orderStatusIn(it.row)));
  if (ended.length === short.length) return "CLOSED";
  return ended[0]?.row.fail(
    "status",
    "the line has ended, but its order is open. Lower its quantity to what was received.",
  );
}

const SHARED = ["reference", "supplier", "member", "currency", "status"] as const;
export const ORDERS: Layout = {
  kind: "purchase-orders",
  required: ["reference", "part", "quantity"],
  optional: [
    ...SHARED.slice(1),
    "revision",
    "name",
    "supplierPart",
    "unit",
    "packSize",
    "received",
    "price",
    "pricePer",
    "vatRate",
    "due",
  ],
  shared: SHARED,
};

/** A price is never rounded. One per pound is stored per 100 lb, which is a whole number of milligrams. */
const PRICE_SCALES = [1n, 100n, 1_000_000n];

/** Multiplies by the number in a field, if it has one. */
function times(row: Row, field: string, { digits, decimals, unit }: Measurement): Measurement {
  const factor = parseMeasurement(row.has(field) ? row.decimal(field) : "1");
  return { digits: digits * factor.digits, decimals: decimals + factor.decimals, unit };
}

function vatRateIn(row: Row): number | undefined {
  if (!row.has("vatRate")) return undefined;
  const text = row.raw("vatRate").replace(",", ".");
  // A spreadsheet stores 19% as 0.19.
  if (/^0?\.\d*[1-9]\d*$/.test(text)) row.fail("vatRate", "write the rate as a percentage, such as 19%");
  return row.parse("vatRate", () => parseShare(text.replace(/\s*%?$/, "%")));
}

function priceIn(row: Row, unit: string, currency: CurrencyFormat): UnitPrice {
  const one = { ...parseMeasurement(row.amount("quantity")), digits: 1n, decimals: 0 };
  const priced = times(row, "pricePer", times(row, "packSize", one));
  const scaled = (by: bigint) => ({ ...priced, digits: priced.digits * by });
  const scale = PRICE_SCALES.find((it) => nearestMeasurementIn(scaled(it), unit).isExact) ?? 1n;
  const { digits, decimals } = parseMeasurement(row.decimal("price"));
  const text = scale === 1n ? row.decimal("price") : decimalText(digits * scale, decimals);
  const price = parseUnitPrice(text, currency, "pcs");
  const per = price.per * quantityIn(scaled(scale), unit);
  return Number.isSafeInteger(per)
    ? { ...price, per, vatBps: vatRateIn(row) }
    : row.fail("price", "the price has too many digits");
}

function lineIn(row: Row, parts: OwnParts, currency: CurrencyFormat) {
  const part = parts.named(row);
  const { unit } = part;
  const amountIn = (field: string) =>
    row.parse(field, () =>
      Quantity.of(
        measurementIn(
          rounded(row, field, times(row, "packSize", parseMeasurement(row.amount(field))), unit),
          unit,
        ),
      ),
    );
  const status = orderStatusIn(row);
  const quantity = amountIn("quantity");
  if (quantity === 0) row.fail("quantity", "the quantity is zero");
  const received = row.has("received")
    ? amountIn("received")
    : Quantity.of(status === "completed" && !row.cells.has("received") ? quantity : 0);
  if (status === "partial" && !row.cells.has("received")) {
    row.fail("received", "the order is partly received, but the file does not say how much");
  }
  if (status === "closed" && !row.has("received")) {
    row.note("received", "the closed line has no received quantity, so none is recorded");
  }
  const price = row.has("price") ? row.parse("price", () => priceIn(row, unit, currency)) : undefined;
  return { row, part, unit, version: part.version, quantity, received, price, dueAt: row.date("due", "end") };
}

async function orderIn(
  client: TaskClient,
  rows: Group<Row>,
  { parts, partners }: { readonly parts: OwnParts; readonly partners: PartnerList },
  currencies: Map<string, CurrencyFormat>,
) {
  const [first] = rows;
  const reference = first.required("reference", TRADE_REFERENCE_BYTES_MAX);
  if (rows.length > PURCHASE_LINES_MAX) {
    first.fail("reference", `an order has at most ${PURCHASE_LINES_MAX} lines`);
  }
  const code = rows.some((it) => it.has("price")) ? first.required("currency") : first.text("currency");
  const currency =
    currencies.get(code) ??
    (await purchaseCurrency(client, code || undefined).catch((error: unknown) =>
      first.failWith("currency", error),
    ));
  currencies.set(code, currency);
  const lines = await checkEach(rows, (row) => {
    const differing = SHARED.find((it) => it !== "status" && row.raw(it) !== first.raw(it));
    if (differing) row.fail(differing, `the value differs from row ${first.number} of the same order`);
    return lineIn(row, parts, currency);
  });
  if (!areValid(rows)) return undefined;
  const endedAs = endOf(lines);
  // PO-6: a past order is only the buyer's record, so a member is named like an outside supplier.
  const supplier = first.has("member") && endedAs === undefined ? await memberIn(client, first) : undefined;
  if (supplier && equalBytes(supplier, await client.me())) {
    first.fail("member", "you cannot order from yourself");
  }
  const outsideSupplier = supplier
    ? undefined
    : supplierIn(first, partners, first.has("member") ? "member" : "supplier").reference;
  for (const line of lines) {
    if (supplier && line.row.has("supplierPart")) {
      line.version = await memberPartIn(client, line.row, line.part);
    }
  }
  return { rows, reference, supplier, outsideSupplier, currency, lines, endedAs } as const;
}
type Order = NonNullable<Awaited<ReturnType<typeof orderIn>>>;

function requireSameOrder(
  { rows, supplier, outsideSupplier, currency, lines, endedAs }: Order,
  known: PurchaseOrder,
  partners: PartnerList,
): void {
  if (endedAs !== undefined && isPurchaseOpen(known)) {
    rows[0].fail(
      "status",
      "the order has ended in the file, but is open on the ledger. Receive or close it there.",
    );
  }
  // The member's order was imported while it was open, and has ended since.
  if (endedAs !== undefined && known.supplier && rows[0].has("member")) return;
  rows[0].requireUnchanged({
    supplier: [
      known.outsideSupplier && partners.get(known.outsideSupplier)?.name,
      outsideSupplier && partners.get(outsideSupplier)?.name,
    ],
    member: [known.supplier && idToText("acct", known.supplier), supplier && idToText("acct", supplier)],
    currency: [known.currency, currency.code],
    reference: [`${known.lines.length} lines`, `${lines.length} lines`],
  });
  for (const [at, { row, unit, ...line }] of lines.entries()) {
    const stored = known.lines[at];
    if (stored === undefined || !equalBytes(stored.version, line.version)) {
      row.reject("part", "the row has changed: the ledger has another part or revision on this line");
      continue;
    }
    const priceText = (it: UnitPrice | undefined) => it && describePrice(it, currency, unit);
    row.requireUnchanged({
      quantity: [formatMeasurement(stored.quantity, unit), formatMeasurement(line.quantity, unit)],
      // The ledger may have recorded further receipts.
      received: [
        formatMeasurement(stored.received, unit),
        formatMeasurement(Math.max(stored.received, line.received), unit),
      ],
      price: [priceText(stored.price), priceText(line.price)],
      due: [timeToText(stored.dueAt), timeToText(line.dueAt ?? stored.dueAt)],
    });
  }
}

function orderChange(client: TaskClient, { rows, currency, ...order }: Order): Change {
  const [first] = rows;
  const isDraft = orderStatusIn(first) === "draft";
  if (isDraft && order.supplier) {
    first.fail("status", "importing this draft would send the order to the member");
  }
  if (isDraft) first.note("status", "the ledger has no drafts, so the order is open");
  const lines = order.lines.map(({ row, version, quantity, received, price, dueAt }) => {
    if (order.supplier && received > 0) {
      row.fail("received", "an order with a member cannot start as received. Import the open quantity.");
    }
    if (dueAt === undefined) row.note("due", "the line has no date, so it is due on the day of the import");
    // DV-7: an open order needs a tolerance that covers the excess.
    const excess = order.endedAs === undefined ? received - quantity : 0;
    if (excess > quantity) {
      row.fail("received", "an open order can have received at most twice the ordered quantity");
    }
    const toleranceBps =
      excess > 0 ? Number((BigInt(excess) * BigInt(BPS) - 1n) / BigInt(quantity)) + 1 : undefined;
    return { version, quantity, received, price, toleranceBps, dueAt: dueAt ?? client.now() };
  });
  if (!Amount.is(purchaseTotal(lines))) first.fail("price", "the order's total is too large");
  const openObjects = order.endedAs === undefined ? 1 : 0;
  const title = `${order.reference}, ${order.endedAs?.toLowerCase() ?? "open"}`;
  return {
    rows,
    preview: order.lines.map((it) =>
      previewOf(it.row, it.part, it.quantity, `${title}, ${quantityText(it.received, it.unit)} received`),
    ),
    op: op("purchase.create", {
      ...order,
      lines,
      currency: currency.code,
      payment: { kind: "outside" },
      hiddenPrices: undefined,
    }),
    cost: { stateBytes: 260, eventBytes: 100, quotaUnits: 1.5 + lines.length / 10, openObjects },
  };
}

async function planOrders(client: TaskClient, all: readonly Row[], knownPartsOnly: boolean): Promise<Plan> {
  const emptyRows = await skipEmptyRows(all, (it) => [it.raw("reference"), nameIn(it)].join("\n"));
  const rows = all.filter((it) => !emptyRows.has(it));
  const buyer = await client.me();
  const parts = await OwnParts.read(
    client,
    rows.map((it) => nameIn(it)),
  );
  const newParts = knownPartsOnly ? [] : await parts.addMissing(rows, [PART_FIELDS]);
  const groups = groupsOf(rows, (it) => it.raw("reference"));
  const currencies = new Map<string, CurrencyFormat>();
  const partners = await PartnerList.read(client);
  const orders = await checkEach(groups, (it) => orderIn(client, it, { parts, partners }, currencies));
  const ids = await client.getMany(
    purchaseReferences,
    orders.map(({ reference }) => ({ buyer, reference })),
  );
  const stored = await follow(client, purchaseOrders, ids);
  const changes = await checkEach(orders, (order, at) => {
    const known = stored[at];
    if (known === undefined) return orderChange(client, order);
    requireSameOrder(order, known, partners);
    return undefined;
  });
  return { changes, newParts, emptyRows, groups, partners };
}

export const importPurchaseOrders = importTask({
  name: "import.purchase-orders",
  operations: ["purchase.create", "part.register"],
  title: "Import purchase orders",
  summary: "Record your purchase orders from a CSV or XLSX file",
  layout: ORDERS,
  advice:
    "Each row is one line, and names an outside supplier or a member. The orders are paid outside the ledger. A price is net if its row has a VAT rate, and otherwise includes VAT. Received quantities add no stock.",
  examples: ["purchase-orders.csv --as mia"],
  input: { ...IMPORT_INPUT, knownPartsOnly: KNOWN_PARTS_ONLY },
  plan: (client, rows, input) => planOrders(client, rows, input.knownPartsOnly),
});
