/** The test bank's pages. They need no script. */
import { randomInt } from "node:crypto";
import { formatMoney } from "@touchmark/client/text";
import { inGroups } from "@touchmark/standards/bank";
import { CLOSED_IBAN, ISSUER_ACCOUNT, type TestBank, testIban } from "./test-bank.ts";
import { type Booking, EURO } from "./test-bank-files.ts";

/** Each visitor gets another account, because rankings count buyers by the accounts that they paid from. */
const PAYER_ACCOUNTS = [1_000_000_000, 9_999_999_999] as const;

const STYLE = `
  * { box-sizing: border-box; }
  body { margin: 0; background: #f4f5f7; color: #1a1d23; font: 16px/1.5 system-ui, sans-serif; }
  header { padding: 0.75rem 1rem; background: #ffd84d; text-align: center; }
  main { max-width: 32rem; margin: 0 auto; padding: 0.5rem 1rem 2rem; }
  section { margin-top: 1rem; padding: 1.25rem; border: 1px solid #d8dbe0; border-radius: 0.5rem; background: #fff; }
  h1, h2 { margin: 0 0 0.5rem; font-size: 1.25rem; }
  label { display: block; margin-bottom: 0.75rem; font-weight: 600; }
  input, button { width: 100%; padding: 0.6rem; border: 1px solid #767c88; border-radius: 0.375rem; font: inherit; }
  input { font-weight: 400; }
  button { border: 0; background: #1d4ed8; color: #fff; font-weight: 600; cursor: pointer; }
  table { width: 100%; border-collapse: collapse; }
  td { padding: 0.4rem 0; border-top: 1px solid #d8dbe0; overflow-wrap: anywhere; }
  td + td { padding-left: 1rem; text-align: right; white-space: nowrap; }
  small { color: #565c68; }
  [role="alert"] { color: #b91c1c; }
  [role="alert"]::first-letter { text-transform: uppercase; }`;

function escaped(text: string): string {
  return text.replaceAll(/[<>&"']/g, (it) => `&#${it.charCodeAt(0)};`);
}

function page(content: string): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Test bank</title>
<style>${STYLE}</style>
<header><strong>Test bank.</strong> No real money moves here. Do not enter real bank details.</header>
<main>${content}</main>
</html>`;
}

function bookingRow({ name, text, amount }: Booking): string {
  return `<tr><td>${escaped(name)}<br><small>${escaped(text)}</small><td>${formatMoney(amount, EURO)}`;
}

export function transferPage(
  { balance, bookings }: TestBank["account"],
  fields: URLSearchParams,
  problem = "",
): string {
  const input = (label: string, name: string, initial = "") =>
    `<label>${label}<input name="${name}" value="${escaped(fields.get(name) ?? initial)}" autocomplete="off"></label>`;
  return page(`<section>
<h1>Make a transfer</h1>
<p>To ${ISSUER_ACCOUNT.holder}<br><small>${inGroups(ISSUER_ACCOUNT.iban)}</small></p>
${problem && `<p role="alert">${escaped(problem)}</p>`}
<form method="post" action="/">
${input("Your name", "name", "Test Customer")}
${input("Your IBAN", "iban", inGroups(testIban(randomInt(...PAYER_ACCOUNTS))))}
${input("Amount in EUR", "amount")}
${input("Reference", "reference")}
<button>Send transfer</button>
</form>
</section>
<section>
<h2>The recipient's account</h2>
<p>Balance: ${formatMoney(balance, EURO)}</p>
<table>${bookings.map(bookingRow).join("")}</table>
<p><small>To see a rejected withdrawal, withdraw to ${inGroups(CLOSED_IBAN)}.</small></p>
</section>`);
}

export function sentPage(): string {
  return page(`<section>
<h1>Transfer sent</h1>
<p>You can close this tab and return to Touchmark. The money arrives in a few seconds.</p>
<a href="/">Make another transfer</a>
</section>`);
}
