/** The members of the entries that a command packs into one text. */
import type { Structure } from "../runtime/field.ts";

const PART = { hint: "Your part's NUMBER or NUMBER@REVISION, another company's as COMPANY/NUMBER, or an id" };
const QUANTITY = { prefix: "=", hint: 'A number of pieces, or a decimal with its unit, such as "1.5 kg"' };
const OPTIONAL_QUANTITY = { ...QUANTITY, isOptional: true };

export const NAMED_VALUE: Structure = {
  name: "NamedValue",
  members: {
    name: { hint: "What the value is for, such as width" },
    value: { prefix: "=", hint: 'For example "40.02 mm"' },
  },
};

export const PURCHASE_LINE: Structure = {
  name: "PurchaseLine",
  members: {
    part: { hint: `${PART.hint}. "line 2" names an existing line` },
    quantity: QUANTITY,
    price: {
      prefix: " at ",
      hint: 'For one piece, kg, m or l, such as "0.0042". It includes VAT, unless `vat` is set or the changed order has a rate',
      isOptional: true,
    },
    due: { prefix: " by ", hint: "A date such as 2027-02-01", isOptional: true },
  },
};

export const RECEIPT_LINE: Structure = {
  name: "ReceiptLine",
  members: {
    part: { hint: `${PART.hint}. "line 2" names an expected line` },
    quantity: OPTIONAL_QUANTITY,
    batchNumber: { prefix: " batch ", hint: "An outside supplier's batch number", isOptional: true },
    bestBefore: { prefix: " best before ", hint: "A date such as 2027-02-01", isOptional: true },
  },
};

export const BILL_LINE: Structure = {
  name: "BillLine",
  members: {
    part: PART,
    substitutes: { prefix: "|", hint: "Parts that can replace it", isOptional: true, isList: true },
    quantity: QUANTITY,
    maxQuantity: { prefix: "..", hint: "The upper end, if the quantity is a range", isOptional: true },
  },
};

export const PART_QUANTITY: Structure = {
  name: "PartQuantity",
  members: { part: PART, quantity: OPTIONAL_QUANTITY },
};

export const LOT_QUANTITY: Structure = {
  name: "LotQuantity",
  members: { lot: { hint: "A batch number or a lot's id" }, quantity: OPTIONAL_QUANTITY },
};

export const ITEM_QUANTITY: Structure = {
  name: "ItemQuantity",
  members: { item: { hint: "A part, an SSCC, or a serial number or range" }, quantity: OPTIONAL_QUANTITY },
};

export const IMPORT_COLUMN: Structure = {
  name: "ImportColumn",
  members: {
    field: { hint: "A field of the import, such as number" },
    column: { prefix: "=", hint: "The heading of its column" },
    fallbacks: { prefix: "|", hint: "Other columns to try", isOptional: true, isList: true },
  },
};

export const CARD_MATERIAL: Structure = {
  name: "CardMaterial",
  members: {
    name: { hint: "For example PLA" },
    price: { prefix: "=", hint: 'For one cm³, such as "0.08"' },
    colours: { prefix: ":", hint: 'For example "black,white"' },
  },
};

export const SHIPPING_ZONE: Structure = {
  name: "ShippingZone",
  members: {
    countries: { hint: 'For example "GB,CH", "EU" or "world"' },
    price: { prefix: "=", hint: 'For example "4.90"' },
    transitTime: { prefix: ":", hint: "For example 2d" },
  },
};
