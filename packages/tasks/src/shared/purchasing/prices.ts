/** Unit prices, which can be fractions of a cent, in any currency, and hidden from validators. */
import { InputError } from "@touchmark/client";
import { formatShare } from "@touchmark/client/files";
import {
  baseUnitsOf,
  type CurrencyFormat,
  formatDecimal,
  formatMoney,
  formatQuantity,
  formatUnit,
} from "@touchmark/client/text";
import { Amount, type Id } from "@touchmark/core";
import {
  BPS,
  currencies,
  isCurrencyCode,
  type LineTerms,
  type PurchaseChange,
  type PurchaseOrder,
  type UnitPrice,
} from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import type { Run } from "../../runtime/run.ts";
import { findConfidential, readConfidential, storeConfidential } from "../files/confidential.ts";
import { isFileFault } from "../files/file-key.ts";

const OUTSIDE_DECIMALS = 2;

export const WITH_VAT = "incl. VAT";

/** Also accepts a currency that the ledger does not have, for an order that is paid outside it. */
export async function purchaseCurrency(
  client: TaskClient,
  text: string | undefined,
): Promise<CurrencyFormat> {
  const code = text?.toUpperCase() ?? "";
  const isOutside = isCurrencyCode(code) && (await client.get(currencies, code)) === undefined;
  return isOutside ? { code, decimals: OUTSIDE_DECIMALS } : await client.currency(text);
}

/** Parses the price of one `formatUnit(unit)`, such as "0.0042", without rounding. */
export function parseUnitPrice(text: string, { decimals }: CurrencyFormat, unit: string): UnitPrice {
  const [, whole, written = ""] = /^(\d{1,15})(?:\.(\d{1,15}))?$/.exec(text) ?? [];
  const fraction = written.replace(/0+$/, "").padEnd(decimals, "0");
  const amount = whole === undefined ? Number.NaN : Number(whole + fraction);
  const per = baseUnitsOf(unit) * 10 ** (fraction.length - decimals);
  if (Amount.is(amount) && Number.isSafeInteger(per)) return { amount, per };
  throw new InputError(
    `invalid price ${JSON.stringify(text)}`,
    "Write a number such as 12.50 or 0.0042, without a currency.",
  );
}

/** The text that `parseUnitPrice` reads. Undefined if the price is not a decimal number for one `formatUnit(unit)`. */
export function unitPriceEntry(
  { amount, per }: UnitPrice,
  { decimals }: CurrencyFormat,
  unit: string,
): string | undefined {
  const extraDecimals = Math.log10(per / baseUnitsOf(unit));
  const isDecimal = Number.isInteger(extraDecimals) && extraDecimals >= 0;
  return isDecimal ? formatDecimal(amount, decimals + extraDecimals) : undefined;
}

/** For example "0.0042 EUR" or "12.50 EUR per kg". */
function formatUnitPrice(
  { amount, per }: UnitPrice,
  currency: CurrencyFormat,
  unit: string | undefined,
): string {
  if (unit === undefined) return `${formatMoney(amount, currency)} per ${per} (unknown unit)`;

  const zeros = /^1(0*)$/.exec(`${per / baseUnitsOf(unit)}`)?.[1];
  if (zeros === undefined) return `${formatMoney(amount, currency)} per ${formatQuantity(per, unit)}`;
  const price = formatMoney(amount, { ...currency, decimals: currency.decimals + zeros.length });
  return formatUnit(unit) === "pcs" ? price : `${price} per ${formatUnit(unit)}`;
}

/** For example "8.40 EUR + 19% VAT" or "12.50 EUR per kg incl. VAT". `unit` is undefined if it is unknown. */
export function describePrice(price: UnitPrice, currency: CurrencyFormat, unit: string | undefined): string {
  const vat = price.vatBps === undefined ? WITH_VAT : `+ ${formatShare(price.vatBps)} VAT`;
  return `${formatUnitPrice(price, currency, unit)} ${vat}`;
}

function priceName(index: number): string {
  return `line ${index + 1}`;
}

/** Moves the prices into a document that only the caller and `reader` can open, as steps of `run`. */
export async function hidePrices(
  client: TaskClient,
  run: Run,
  lines: readonly LineTerms[],
  reader: Id<"acct"> | undefined,
): Promise<PurchaseChange> {
  const entries = lines.map(({ price }, index) => [
    priceName(index),
    price ? [price.amount, price.per, price.vatBps ?? []].flat().join("/") : "",
  ]);
  const { digest } = await storeConfidential(
    client,
    run,
    Object.fromEntries(entries),
    reader ? [reader] : [],
  );
  return {
    lines: lines.map((it) => ({ ...it, price: undefined })),
    hiddenPrices: { registrant: await client.me(), digest },
  };
}

/** The lines with their prices. Throws if these are hidden and the caller cannot read them. With `run`, a missing key is requested. */
export async function pricedLines(
  client: TaskClient,
  { lines, hiddenPrices }: PurchaseChange,
  run?: Run,
): Promise<readonly LineTerms[]> {
  if (hiddenPrices === undefined) return lines;
  const file = await findConfidential(client, hiddenPrices.registrant, hiddenPrices.digest);
  if (file === undefined) {
    throw new InputError(
      "you cannot read the order's hidden prices",
      "Ask their author to share the document.",
      "NOT_FOUND",
    );
  }
  const values = await readConfidential(client, file, run);
  return lines.map((line, index) => {
    const text = /^\d{1,16}\/[1-9]\d{0,15}(\/\d{1,5})?$/.exec(values[priceName(index)] ?? "")?.[0];
    const [amount, per, vatBps] = text?.split("/").map(Number) ?? [];
    const isValid = amount !== undefined && per !== undefined && Amount.is(amount) && (vatBps ?? 0) <= BPS;
    return { ...line, price: isValid ? { amount, per, vatBps } : undefined };
  });
}

/** Adds the hidden prices that the caller can read, and lists the documents that it cannot open. */
export async function revealPrices(client: TaskClient, order: PurchaseOrder) {
  const lockedFiles: Id<"file">[] = [];
  const reveal = async <T extends PurchaseChange>(terms: T): Promise<T> => {
    if (terms.hiddenPrices === undefined) return terms;
    try {
      return { ...terms, lines: await pricedLines(client, terms) };
    } catch (error) {
      if (!(error instanceof InputError || isFileFault(error))) throw error;
      const file = await findConfidential(client, terms.hiddenPrices.registrant, terms.hiddenPrices.digest);
      if (file !== undefined) lockedFiles.push(file);
      return terms;
    }
  };
  const proposal = order.proposal && { ...order.proposal, change: await reveal(order.proposal.change) };
  return { record: { ...(await reveal(order)), proposal }, lockedFiles };
}
