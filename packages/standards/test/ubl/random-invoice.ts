import { createHash } from "node:crypto";
import { Nanos } from "@touchmark/core";
import type { Charge } from "../../src/index.ts";
import { COUNTRY_CODES, CURRENCY_CODES } from "../../src/ubl/iso-codes.ts";

export const CATEGORIES = ["S", "Z", "E", "AE", "K", "G", "O"] as const;
const TEXTS = [
  "Müller & Söhne",
  "<b>]]>",
  '"#ABC#"',
  "東京 🏭",
  "a\u0000b\u001b\ud800\uffff",
  "&amp; &#0;",
  "x\r\ny",
];
const TIME = Nanos.of(1_800_000_000_000_000_000n);

export const CHARGE: Charge = {
  id: "inv1example",
  order: "ordr1example",
  issuedAt: TIME,
  dueAt: TIME,
  deliveredAt: TIME,
  seller: { id: "acct1seller", name: "Mia" },
  buyer: { id: "acct1buyer", name: "cy" },
  payee: undefined,
  isFinancial: false,
  lines: [{ name: "Hub", version: "vers1example", quantity: 3 }],
  currency: { code: "EUR", decimals: 2 },
  allowances: [],
  total: 10_000,
  paid: 0,
  paymentTerms: "Due in 60 days.",
  notes: [],
};

function seeded(seed: number) {
  let draws = 0;
  const below = (end: number) =>
    createHash("sha256").update(`${seed} ${draws++}`).digest().readUIntBE(0, 6) % end;
  return { below, between: (min: number, max: number) => min + below(max - min + 1) };
}

/** A charge and the text of a parties file. JSON is valid YAML. */
export function randomInvoice(
  seed: number,
  category: string,
): { readonly charge: Charge; readonly parties: string } {
  const prng = seeded(seed);
  const pick = <T>(items: readonly T[]) => items[prng.below(items.length)] as T;
  const maybe = <T>(value: T) => (prng.below(2) === 0 ? value : undefined);
  const decimals = pick([0, 1, 2, 2, 3, 6]);
  const step = 10 ** Math.max(0, decimals - 2);
  // The evaluator computes with floating point, so it cannot check larger amounts.
  const amount = () => prng.between(1, 10 ** prng.between(0, 9));
  const cents = amount();
  const country = () => pick([...COUNTRY_CODES]);
  const party = () => ({
    name: pick(TEXTS),
    street: maybe(pick(TEXTS)),
    city: maybe(pick(TEXTS)),
    postcode: maybe("01067"),
    country: country(),
    "vat-id": `${country()}123456789`,
    "registration-id": maybe(pick(TEXTS)),
  });
  const vat = {
    category,
    rate: category === "S" ? (prng.between(50, 5_000) / 100).toFixed(2) : undefined,
    reason: category === "E" ? pick(TEXTS) : undefined,
    "deliver-to": category === "K" ? country() : undefined,
  };
  const charge: Charge = {
    ...CHARGE,
    dueAt: maybe(TIME),
    deliveredAt: category === "K" ? TIME : maybe(TIME),
    payee: maybe({ id: "acct1payee", name: pick(TEXTS) }),
    lines: [{ name: pick(TEXTS), version: maybe("vers1example"), quantity: prng.between(1, 256) }],
    currency: { code: "TOKEN", decimals },
    allowances: Array.from({ length: prng.below(4) }, () => ({ reason: "Penalty", amount: amount() })),
    total: cents * step,
    paid: pick([0, cents, prng.between(0, cents)]) * step,
  };
  const currencies = { TOKEN: pick([...CURRENCY_CODES]) };
  return {
    charge,
    parties: JSON.stringify({ parties: { mia: party(), acct1buyer: party() }, vat, currencies }),
  };
}
