/** Unit prices, which can be fractions of a cent, in any currency, and hidden from validators. */
import { InputError } from "@touchmark/client";
import {
  baseUnitsOf,
  type CurrencyFormat,
  formatDecimal,
  formatMeasurement,
  formatMoney,
  formatUnit,
} from "@touchmark/client/text";
import { Amount, type Id } from "@touchmark/core";
import {
  currencies,
  isCurrencyCode,
  type LineTerms,
  type PurchaseChange,
  type PurchaseOrder,
  purchaseTotal,
  type UnitPrice,
} from "@touchmark/state";
import { findConfidential, readConfidential, storeConfidential } from "../files/confidential.ts";
import { isFileFault } from "../files/file-key.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Run } from "../runtime/run.ts";

const OUTSIDE_DECIMALS = 2;
const BPS = 10_000n;

/** The ledger has no tax rate for a purchase, so its prices are all that the buyer pays. */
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

/** Adds VAT to a net price without rounding, so that an invoice can state the net price again. */
export function withVat({ amount, per }: UnitPrice, vatBps: number): UnitPrice {
  let [gross, scale] = [BigInt(amount) * (BPS + BigInt(vatBps)), BPS];
  while (scale > 1n && gross % 10n === 0n) [gross, scale] = [gross / 10n, scale / 10n];
  const [scaledAmount, scaledPer] = [Number(gross), per * Number(scale)];
  if (Amount.is(scaledAmount) && Number.isSafeInteger(scaledPer))
    return { amount: scaledAmount, per: scaledPer };
  throw new InputError("a price has too many digits to add VAT exactly", "Use fewer decimal places.");
}

/** The sum of the lines' net amounts, each rounded as on an invoice. Every price must come from `withVat`. */
export function netTotal(lines: readonly LineTerms[], vatBps: number): number {
  const netOf = ({ amount, per }: UnitPrice) => ({
    amount: Amount.of(Number((BigInt(amount) * BPS) / (BPS + BigInt(vatBps)))),
    per,
  });
  return purchaseTotal(lines.map((it) => ({ ...it, price: it.price && netOf(it.price) })));
}

/** For example "0.0042 EUR" or "12.50 EUR per kg". */
export function formatUnitPrice({ amount, per }: UnitPrice, currency: CurrencyFormat, unit: string): string {
  const zeros = /^1(0*)$/.exec(`${per / baseUnitsOf(unit)}`)?.[1];
  if (zeros === undefined) return `${formatMoney(amount, currency)} per ${formatMeasurement(per, unit)}`;
  const price = `${formatDecimal(amount, currency.decimals + zeros.length)} ${currency.code}`;
  return formatUnit(unit) === "pcs" ? price : `${price} per ${formatUnit(unit)}`;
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
    price ? `${price.amount}/${price.per}` : "",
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
  if (file === undefined)
    throw new InputError(
      "you cannot read the order's hidden prices",
      "Ask their author to share the document.",
      "NOT_FOUND",
    );
  const values = await readConfidential(client, file, run);
  return lines.map((line, index) => {
    const [, amount, per] =
      /^(\d{1,16})\/([1-9]\d{0,15})$/.exec(values[priceName(index)] ?? "")?.map(Number) ?? [];
    const isValid = amount !== undefined && per !== undefined && Amount.is(amount);
    return { ...line, price: isValid ? { amount, per } : undefined };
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
