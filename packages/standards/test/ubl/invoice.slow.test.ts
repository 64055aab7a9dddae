import { describe, expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { type Charge, parseParties, ublInvoice } from "../../src/index.ts";
import { COUNTRY_CODES, CURRENCY_CODES } from "../../src/ubl/iso-codes.ts";
import { CATEGORIES, CHARGE, randomInvoice } from "./random-invoice.ts";
import { brokenRules, exampleNames, isAbsent, readOfficial, siblingOrder, textsAt } from "./schematron.ts";

/** The evaluator needs seconds for a large invoice. */
const FULL_TIMEOUT_MS = 900_000;
const PARTIES = `
parties:
  mia: { name: Mia GmbH, country: DE, vat-id: DE123456789 }
  cy: { name: Cy BV, country: NL }
vat: { category: S, rate: 19 }
`;

function invoice(change: Partial<Charge> = {}, parties = PARTIES): string {
  return ublInvoice({ ...CHARGE, ...change }, parseParties("parties.yaml", parties));
}

function randomInvoices(count: number) {
  return Array.from({ length: count }, (_, seed) => {
    const { charge, parties } = randomInvoice(seed, CATEGORIES[seed % CATEGORIES.length] ?? "S");
    return { seed, charge, xml: invoice(charge, parties) };
  });
}

describe.skipIf(isAbsent)("the official Schematron", () => {
  const examples = exampleNames().toSorted((a, b) => readOfficial(a).length - readOfficial(b).length);

  test(
    "the evaluator accepts the official examples",
    () => {
      expect(examples).toHaveLength(11);
      for (const name of examples.slice(0, sampleSize({ quick: 1, full: 11 })))
        expect(brokenRules(readOfficial(name)), name).toEqual([]);
    },
    FULL_TIMEOUT_MS,
  );

  test("the evaluator catches wrong sums, a wrong code and a missing element", () => {
    const xml = invoice({}, PARTIES.replace("S, rate: 19", "Z"))
      .replace(/(?<=PayableAmount[^>]*>)100.00/, "100.011")
      .replace(/(?<=TaxableAmount[^>]*>)100.00/, "100.01")
      .replace("DocumentCurrencyCode>EUR", "DocumentCurrencyCode>DEM")
      .replace(/<cac:PartyTaxScheme>.*?<\/cac:PartyTaxScheme>/s, "");
    expect(brokenRules(xml)).toEqual(
      expect.arrayContaining(["BR-CL-04", "BR-CO-16", "BR-Z-02", "BR-Z-08", "UBL-DT-01"]),
    );
  });

  test(
    "random invoices break no fatal rule",
    () => {
      for (const { seed, xml } of randomInvoices(sampleSize({ quick: 1, full: 20 })))
        expect(brokenRules(xml), `seed ${seed}`).toEqual([]);
    },
    FULL_TIMEOUT_MS,
  );

  test("every two sibling elements are in the order in which an official example has them", () => {
    const official = new Set(examples.flatMap((it) => siblingOrder(readOfficial(it))));
    const ours = new Set(randomInvoices(28).flatMap((it) => siblingOrder(it.xml)));
    // No example has an exemption code in this element. The schema puts it between these three.
    expect([...ours].filter((it) => !official.has(it)).sort()).toEqual([
      "TaxCategory: ID < TaxExemptionReasonCode",
      "TaxCategory: Percent < TaxExemptionReasonCode",
      "TaxCategory: TaxExemptionReasonCode < TaxScheme",
    ]);
  });

  test("the Schematron knows every currency and country that a parties file accepts", () => {
    const text = readOfficial("EN16931-UBL-validation-preprocessed.sch");
    const unknown = (rule: string, codes: ReadonlySet<string>) => {
      const [assertion = ""] = new RegExp(`id="${rule}".*`).exec(text) ?? [];
      return [...codes].filter((it) => !assertion.includes(` ${it} `));
    };
    expect([
      unknown("BR-CL-04", CURRENCY_CODES),
      unknown("BR-CL-14", COUNTRY_CODES),
      unknown("BR-CO-09", COUNTRY_CODES),
    ]).toEqual([[], [], []]);
  });
});

test("the total and the amount due equal the ledger's exactly, and the parts add up", () => {
  const largest = { ...CHARGE, total: Number.MAX_SAFE_INTEGER, paid: 1 };
  for (const { charge, xml } of [
    ...randomInvoices(sampleSize({ quick: 40, full: 3_000 })),
    { charge: largest, xml: invoice(largest) },
  ]) {
    const sum = (path: string) =>
      textsAt(xml, path).reduce((total, text) => {
        const [whole, fraction = ""] = text.split(".");
        return total + BigInt(`${whole}${fraction.padEnd(charge.currency.decimals, "0")}`);
      }, 0n);
    const net = sum("InvoiceLine/LineExtensionAmount") - sum("AllowanceCharge/Amount");
    expect(sum("LegalMonetaryTotal/TaxInclusiveAmount")).toBe(BigInt(charge.total));
    expect(sum("LegalMonetaryTotal/PayableAmount")).toBe(BigInt(charge.total - charge.paid));
    expect(net + sum("TaxTotal/TaxAmount")).toBe(BigInt(charge.total));
    expect(sum("InvoiceLine/Price/PriceAmount") * BigInt(charge.lines[0]?.quantity ?? 0)).toBe(
      sum("InvoiceLine/LineExtensionAmount") * BigInt(textsAt(xml, "InvoiceLine/Price/BaseQuantity").join()),
    );
  }
});

test.each([
  [{ code: "EUR", decimals: 2 }, 10_000, ["84.03", "15.97"]],
  [{ code: "JPY", decimals: 0 }, 10_000, ["8403", "1597"]],
  [{ code: "KWD", decimals: 3 }, 10_000, ["8.40", "1.60"]],
  [{ code: "EUR", decimals: 2 }, 1, ["0.01", "0.00"]],
])("19 percent VAT is taken out of an amount in %j of %i minor units", (currency, total, expected) => {
  const xml = invoice({ currency, total });
  expect(["TaxableAmount", "TaxAmount"].flatMap((it) => textsAt(xml, `TaxTotal/TaxSubtotal/${it}`))).toEqual(
    expected,
  );
});

test.each([
  ["40 at 12.50", [[40, 14_875, 10]], 59_500, ["500.00", "500.00", "95.00", "595.00"]],
  // The ledger rounds each 0.0357 up to 0.04. Taking the VAT out of 0.12 would give 0.10.
  [
    "three lines at 0.03",
    Array(3).fill([1, 357, 100]),
    12,
    ["0.03", "0.03", "0.03", "0.09", "0.02", "0.01", "0.12"],
  ],
  [
    "three lines at 0.02",
    Array(3).fill([1, 238, 100]),
    6,
    ["0.02", "0.02", "0.02", "0.06", "0.01", "-0.01", "0.06"],
  ],
])(
  "net prices stay exact, and the ledger's rounding is stated separately: %s",
  (_, prices, total, expected) => {
    const lines = prices.map(([quantity, amount, per]) => ({
      name: "Hub",
      version: undefined,
      quantity,
      price: { amount, per },
    }));
    const xml = invoice({ lines, total });
    const paths = [
      "InvoiceLine/LineExtensionAmount",
      "LegalMonetaryTotal/TaxExclusiveAmount",
      "TaxTotal/TaxAmount",
      "LegalMonetaryTotal/PayableRoundingAmount",
      "LegalMonetaryTotal/PayableAmount",
    ];
    expect(paths.flatMap((it) => textsAt(xml, it))).toEqual(expected);
  },
);

test("a line states its quantity and net price in the familiar unit", () => {
  const line = { name: "Resin", version: undefined, unit: "mg", price: { amount: 952, per: 1_000_000 } };
  const xml = invoice({ lines: [{ ...line, quantity: 2_500_000 }], total: 2_380 });
  expect(xml).toContain('<cbc:InvoicedQuantity unitCode="KGM">2.5<');
  expect(["PriceAmount", "BaseQuantity"].flatMap((it) => textsAt(xml, `InvoiceLine/Price/${it}`))).toEqual([
    "8.00",
    "1",
  ]);
});

test("an amount with a third decimal place is rejected, not rounded", () => {
  const currency = { code: "KWD", decimals: 3 };
  expect(() => invoice({ currency, total: 10_005 })).toThrow(
    "the total 10.005 KWD has more than 2 decimal places",
  );
  expect(() => invoice({ currency, paid: 5 })).toThrow("the paid amount 0.005 KWD");
});

test("a title cannot inject markup or characters that XML forbids", () => {
  const name = '</cbc:Name><x a="1"/>&lt;]]>';
  const xml = invoice({ lines: [{ version: undefined, quantity: 1, name: `${name}\u0000\ud800` }] });
  expect(textsAt(xml, "InvoiceLine/Item/Name")).toEqual([`${name}\ufffd\ufffd`]);
});

test.each([
  ["  cy: { name: Cy BV, country: NL }\n", "", "the buyer cy is not listed"],
  ["vat: { category: S, rate: 19 }", "", "there is no VAT category"],
  [", rate: 19", "", "vat.rate: this key is required"],
  ["rate: 19", "rate: 0", "expected a percentage from 0.5 to 50"],
  ["category: S", "category: Z", "only category S has this key"],
  ["S, rate: 19", "E", "vat.reason: this key is required"],
  ["S, rate: 19", "AE", "requires the vat-id or registration-id of Cy BV"],
  ["S, rate: 19", "K, deliver-to: NL", "requires the vat-id of Cy BV"],
  [", vat-id: DE123456789", "", "requires the vat-id of Mia GmbH"],
  ["DE123456789", "123456789", "parties.yaml:3: parties.mia.vat-id: expected a VAT number"],
  ["country: NL", "country: UK", "expected an ISO 3166-1 country code"],
  ["country: NL", "country: NL, stret: x", "unknown key"],
  ["  cy:", "  MIA:", "listed twice"],
])("a parties file with %j replaced by %j is rejected", (from, to, message) => {
  expect(() => invoice({}, PARTIES.replace(from, to))).toThrow(message);
});

test("a currency outside ISO 4217 and a financial debt need entries of their own", () => {
  const currency = { code: "EUR.B", decimals: 2 };
  expect(() => invoice({ currency })).toThrow("EUR.B is not an ISO 4217 currency code");
  expect(
    textsAt(invoice({ currency }, `${PARTIES}currencies: { EUR.B: EUR }`), "DocumentCurrencyCode"),
  ).toEqual(["EUR"]);
  expect(() => invoice({ isFinancial: true })).toThrow("financial debt");
  const xml = invoice({ isFinancial: true }, `${PARTIES}finance-vat: { category: O }`);
  expect(textsAt(xml, "TaxTotal/TaxAmount")).toEqual(["0.00"]);
});

test("a buyer's own VAT section replaces the default", () => {
  const xml = invoice({}, PARTIES.replace("country: NL", "country: US, vat: { category: G }"));
  expect(textsAt(xml, "TaxTotal/TaxSubtotal/TaxCategory/ID")).toEqual(["G"]);
});

test("a participant that is named after another's id does not get its details", () => {
  const buyer = { id: "acct1attacker", name: "acct1buyer" };
  expect(() => invoice({ buyer }, PARTIES.replace("cy:", "acct1buyer:"))).toThrow("is not listed");
});

test.each(["\0", "7\n8", "7\u0085", "\uFFFD"])("the invoice number %j is rejected", (number) => {
  const parties = parseParties("parties.yaml", PARTIES);
  expect(() => ublInvoice(CHARGE, parties, number)).toThrow("invalid invoice number");
});
