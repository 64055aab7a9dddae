/** Combines a charge with the parties file. A missing detail is an error, and never gets a default. */
import { InputError } from "@touchmark/client";
import type { Charge, LedgerParty } from "./charge.ts";
import { CURRENCY_CODES } from "./iso-codes.ts";
import { findParty, PARTIES_ADVICE, type Parties, type Party, type Vat } from "./parties.ts";

export type InvoiceParty = Party & { readonly id: string };

export interface InvoiceDetails {
  readonly seller: InvoiceParty;
  readonly buyer: InvoiceParty;
  readonly payee: LedgerParty | undefined;
  readonly vat: Vat;
  /** ISO 4217. */
  readonly currency: string;
}

function incomplete({ fileName }: Parties, problem: string, fix: string): never {
  throw new InputError(`${fileName}: ${problem}`, `${fix} ${PARTIES_ADVICE}`, "PARTIES_INCOMPLETE");
}

function partyOf(parties: Parties, role: string, party: LedgerParty): InvoiceParty {
  const entry =
    findParty(parties, party) ??
    incomplete(
      parties,
      `the ${role} ${party.name} is not listed`,
      `Add ${party.id} under \`parties\`, with its name and country.`,
    );
  return { ...entry, id: party.id };
}

function vatOf(parties: Parties, { isFinancial }: Charge, buyer: Party): Vat {
  if (isFinancial) {
    return (
      parties.financeVat ??
      incomplete(
        parties,
        "this invoice is for a financial debt, and has no VAT category",
        "Add the section `finance-vat`.",
      )
    );
  }
  return (
    buyer.vat ??
    parties.vat ??
    incomplete(parties, "there is no VAT category", "Add the section `vat`, at the top or for the buyer.")
  );
}

/** The requirements of the rules BR-S-02, BR-AE-02, BR-IC-02, BR-IC-11 and their equivalents. */
function checkVat(
  parties: Parties,
  charge: Charge,
  { seller, buyer, vat: { category } }: InvoiceDetails,
): void {
  const lacks = (party: Party, keys: string) =>
    incomplete(
      parties,
      `VAT category ${category} requires the ${keys} of ${party.name}`,
      "Add it to that party.",
    );
  if (category !== "O" && seller.vatId === undefined) lacks(seller, "vat-id");
  if (category === "K" && buyer.vatId === undefined) lacks(buyer, "vat-id");
  if (category === "AE" && (buyer.vatId ?? buyer.registrationId) === undefined) {
    lacks(buyer, "vat-id or registration-id");
  }
  if (category === "K" && charge.deliveredAt === undefined) {
    throw new InputError(
      "VAT category K requires a delivery date, and the ledger shows you none",
      "Export as the order's maker or buyer. If the order was never delivered, choose another category.",
      "NO_DELIVERY_DATE",
    );
  }
}

export function detailsOf(charge: Charge, parties: Parties): InvoiceDetails {
  const { code } = charge.currency;
  const currency = parties.currencies.get(code) ?? code;
  if (!CURRENCY_CODES.has(currency)) {
    incomplete(
      parties,
      `${code} is not an ISO 4217 currency code`,
      `If one ${code} equals one unit of such a currency, add a line such as "${code}: EUR" under \`currencies\`.`,
    );
  }
  const seller = partyOf(parties, "seller", charge.seller);
  const buyer = partyOf(parties, "buyer", charge.buyer);
  const payee = charge.payee && {
    id: charge.payee.id,
    name: findParty(parties, charge.payee)?.name ?? charge.payee.name,
  };
  // UBL-SR-19 forbids a payee with the seller's name, such as another account of the same company.
  const details = {
    seller,
    buyer,
    payee: payee?.name === seller.name ? undefined : payee,
    vat: vatOf(parties, charge, buyer),
    currency,
  };
  checkVat(parties, charge, details);
  return details;
}
