/** Writes an EN 16931 invoice or credit note in UBL 2.1. The UBL schema fixes the order of the elements. */
import { InputError } from "@touchmark/client";
import { baseUnitsOf, formatUnit, timeToText } from "@touchmark/client/text";
import type { Nanos } from "@touchmark/core";
import { toCodedMeasure } from "../epcis/measures.ts";
import { element, leaf, type XmlChild, xmlDocument } from "../xml/xml-writer.ts";
import type { Charge, LedgerParty } from "./charge.ts";
import { detailsOf, type InvoiceParty } from "./invoice-details.ts";
import type { Parties, Vat, VatCategory } from "./parties.ts";
import { decimalText, type Totals, totalsOf } from "./totals.ts";

const SCHEMA = "urn:oasis:names:specification:ubl:schema:xsd";
const NAMESPACES = {
  "xmlns:cac": `${SCHEMA}:CommonAggregateComponents-2`,
  "xmlns:cbc": `${SCHEMA}:CommonBasicComponents-2`,
};
/** The codes are from UNTDID 1001. */
const INVOICE = { root: "Invoice", code: "380", quantity: "cbc:InvoicedQuantity" };
const CREDIT_NOTE = { root: "CreditNote", code: "381", quantity: "cbc:CreditedQuantity" };
/** UNTDID 4461. */
const MUTUALLY_DEFINED_PAYMENT = "ZZZ";
/** UN/ECE Recommendation 20: "one". */
const PIECES = "C62";
const EXEMPTION_CODES: Readonly<Partial<Record<VatCategory, string>>> = {
  AE: "VATEX-EU-AE",
  K: "VATEX-EU-IC",
  G: "VATEX-EU-G",
  O: "VATEX-EU-O",
};
const RATE_DECIMALS = 2;
const NUMBER_CHARACTERS_MAX = 100;
/** Control characters, characters that XML cannot hold, and U+FFFD, which results from invalid UTF-8. */
const UNPRINTABLE = /[\p{Cc}\p{Cs}\uFFFD-\uFFFF]/u;
const VAT_SCHEME = element("cac:TaxScheme", leaf("cbc:ID", "VAT"));

type Money = (name: string, amount: bigint) => XmlChild;

function dateOf(time: Nanos | undefined): string | undefined {
  return time === undefined ? undefined : timeToText(time).split("T")[0];
}

function country(code: string): XmlChild {
  return element("cac:Country", leaf("cbc:IdentificationCode", code));
}

function identified(name: string, id: string | undefined): XmlChild {
  return id === undefined ? undefined : element(name, leaf("cbc:ID", id));
}

function party(it: InvoiceParty, { category }: Vat): XmlChild {
  // BR-O-02: an invoice that is not subject to VAT has no VAT numbers.
  const vatId = category === "O" ? undefined : leaf("cbc:CompanyID", it.vatId);
  return element(
    "cac:Party",
    identified("cac:PartyIdentification", it.id),
    element(
      "cac:PostalAddress",
      leaf("cbc:StreetName", it.street),
      leaf("cbc:CityName", it.city),
      leaf("cbc:PostalZone", it.postcode),
      country(it.country),
    ),
    vatId && element("cac:PartyTaxScheme", vatId, VAT_SCHEME),
    element(
      "cac:PartyLegalEntity",
      leaf("cbc:RegistrationName", it.name),
      leaf("cbc:CompanyID", it.registrationId),
    ),
  );
}

function payeeParty({ id, name }: LedgerParty): XmlChild {
  return element(
    "cac:PayeeParty",
    identified("cac:PartyIdentification", id),
    element("cac:PartyName", leaf("cbc:Name", name)),
  );
}

function delivery({ deliveredAt }: Charge, { deliverTo }: Vat): XmlChild {
  if (deliveredAt === undefined) return undefined;
  const location =
    deliverTo === undefined
      ? undefined
      : element("cac:DeliveryLocation", element("cac:Address", country(deliverTo)));
  return element("cac:Delivery", leaf("cbc:ActualDeliveryDate", dateOf(deliveredAt)), location);
}

function taxCategory(name: string, { category, rateBps }: Vat, ...exemption: readonly XmlChild[]): XmlChild {
  const percent = category === "O" ? undefined : decimalText(BigInt(rateBps), RATE_DECIMALS);
  return element(name, leaf("cbc:ID", category), leaf("cbc:Percent", percent), ...exemption, VAT_SCHEME);
}

function amounts(totals: Totals, vat: Vat, money: Money): readonly XmlChild[] {
  const allowances = totals.allowances.map(({ reason, amount }) =>
    element(
      "cac:AllowanceCharge",
      leaf("cbc:ChargeIndicator", "false"),
      leaf("cbc:AllowanceChargeReason", reason),
      money("cbc:Amount", amount),
      taxCategory("cac:TaxCategory", vat),
    ),
  );
  const subtotal = element(
    "cac:TaxSubtotal",
    money("cbc:TaxableAmount", totals.net),
    money("cbc:TaxAmount", totals.vat),
    taxCategory(
      "cac:TaxCategory",
      vat,
      leaf("cbc:TaxExemptionReasonCode", EXEMPTION_CODES[vat.category]),
      leaf("cbc:TaxExemptionReason", vat.reason),
    ),
  );
  const total = element(
    "cac:LegalMonetaryTotal",
    money("cbc:LineExtensionAmount", totals.line),
    money("cbc:TaxExclusiveAmount", totals.net),
    money("cbc:TaxInclusiveAmount", totals.net + totals.vat),
    allowances.length === 0 ? undefined : money("cbc:AllowanceTotalAmount", totals.allowanceTotal),
    totals.paid === 0n ? undefined : money("cbc:PrepaidAmount", totals.paid),
    totals.rounding === 0n ? undefined : money("cbc:PayableRoundingAmount", totals.rounding),
    money("cbc:PayableAmount", totals.gross - totals.paid),
  );
  return [...allowances, element("cac:TaxTotal", money("cbc:TaxAmount", totals.vat), subtotal), total];
}

/** Writes base units in their familiar unit, such as kilograms. */
function measure(name: string, quantity: bigint, unit = "pcs"): XmlChild {
  const text = decimalText(quantity, `${baseUnitsOf(unit)}`.length - 1);
  const code = unit === "pcs" ? undefined : toCodedMeasure(1, formatUnit(unit))?.uom;
  return leaf(name, text.includes(".") ? text.replace(/\.?0+$/, "") : text, { unitCode: code ?? PIECES });
}

function documentLines(
  kind: typeof INVOICE,
  { lines, decimals }: Totals,
  vat: Vat,
  currencyID: string,
): readonly XmlChild[] {
  return lines.map(({ line, amount, price, base }, at) =>
    element(
      `cac:${kind.root}Line`,
      leaf("cbc:ID", `${at + 1}`),
      measure(kind.quantity, BigInt(line.quantity), line.unit),
      leaf("cbc:LineExtensionAmount", decimalText(amount, decimals), { currencyID }),
      line.orderLine === undefined
        ? undefined
        : element("cac:OrderLineReference", leaf("cbc:LineID", `${line.orderLine}`)),
      element(
        "cac:Item",
        leaf("cbc:Name", line.name.trim() || line.version),
        identified("cac:SellersItemIdentification", line.version),
        taxCategory("cac:ClassifiedTaxCategory", vat),
      ),
      element(
        "cac:Price",
        leaf("cbc:PriceAmount", price, { currencyID }),
        measure("cbc:BaseQuantity", base, line.unit),
      ),
    ),
  );
}

/** `number` is the invoice number. The default is the id of the ledger's record. */
export function ublInvoice(charge: Charge, parties: Parties, number = charge.id): string {
  if (number.trim() === "" || number.length > NUMBER_CHARACTERS_MAX || UNPRINTABLE.test(number)) {
    throw new InputError(
      "invalid invoice number",
      `Use 1 to ${NUMBER_CHARACTERS_MAX} printable characters, such as 2027-0042.`,
    );
  }
  const { seller, buyer, payee, vat, currency } = detailsOf(charge, parties);
  const totals = totalsOf(charge, vat.rateBps);
  const money: Money = (name, amount) =>
    leaf(name, decimalText(amount, totals.decimals), { currencyID: currency });
  const { code } = charge.currency;
  const notes = [
    ...charge.notes,
    ...(code === currency ? [] : [`The ledger records these amounts in ${code}.`]),
  ];
  const kind = charge.credits === undefined ? INVOICE : CREDIT_NOTE;
  const credited = identified("cac:InvoiceDocumentReference", charge.credits);
  const invoice = element(
    kind.root,
    leaf("cbc:CustomizationID", "urn:cen.eu:en16931:2017"),
    leaf("cbc:ID", number.trim()),
    leaf("cbc:IssueDate", dateOf(charge.issuedAt)),
    leaf("cbc:DueDate", dateOf(charge.dueAt)),
    leaf(`cbc:${kind.root}TypeCode`, kind.code),
    ...notes.map((it) => leaf("cbc:Note", it)),
    leaf("cbc:DocumentCurrencyCode", currency),
    identified("cac:OrderReference", charge.order),
    credited && element("cac:BillingReference", credited),
    element("cac:AccountingSupplierParty", party(seller, vat)),
    element("cac:AccountingCustomerParty", party(buyer, vat)),
    payee && payeeParty(payee),
    delivery(charge, vat),
    charge.isPaidOutside
      ? undefined
      : element(
          "cac:PaymentMeans",
          leaf("cbc:PaymentMeansCode", MUTUALLY_DEFINED_PAYMENT, { name: "Touchmark ledger" }),
          leaf("cbc:PaymentID", charge.id),
        ),
    element("cac:PaymentTerms", leaf("cbc:Note", charge.paymentTerms)),
    ...amounts(totals, vat, money),
    ...documentLines(kind, totals, vat, currency),
  );
  return xmlDocument({ ...invoice, attributes: { xmlns: `${SCHEMA}:${kind.root}-2`, ...NAMESPACES } });
}
