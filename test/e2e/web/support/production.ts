/** Prepares orders for the browser tests of production. */
import { randomUUID } from "node:crypto";
import {
  Amount,
  acceptOrder,
  bytesSource,
  type Id,
  idToText,
  type OrderTerms,
  parseMaterial,
  parseTolerances,
  placeOrder,
  publishDesign,
} from "@touchmark/client";
import type { Locator, Page } from "playwright-core";
import { perform } from "./browser.ts";
import { clientOf } from "./devnet.ts";

export interface TestOrder {
  readonly order: Id<"ordr">;
  readonly version: Id<"vers">;
  /** The design's title, which is also the text of its file. */
  readonly title: string;
  readonly path: string;
}

/** An order by cy for one unit of a new, encrypted design with one tolerance. The maker has accepted it. */
export async function acceptedOrder(makerName: string, terms: OrderTerms, home?: string): Promise<TestOrder> {
  const title = `Bushing ${randomUUID().slice(0, 8)}`;
  const { version } = await publishDesign(await clientOf("ada", home), {
    file: { name: "bushing.step", source: bytesSource(new TextEncoder().encode(title)) },
    title,
    policy: "licensed",
    currency: "EUR",
    price: Amount.of(100),
    steps: ["print"],
    materials: [parseMaterial("PLA=10g..20g")],
    tolerances: parseTolerances("bore=10mm±0.05mm"),
  });
  const maker = await clientOf(makerName, home);
  const deal = {
    version,
    maker: await maker.me(),
    qty: 1,
    currency: "EUR",
    unitPrice: Amount.of(2_000),
    terms,
  };
  const { order } = await placeOrder(await clientOf("cy", home), deal);
  await acceptOrder(maker, { order });
  return { order, version, title, path: `/orders/${idToText("ordr", order)}` };
}

/** Presses a button that opens a form, fills in the fields with these labels, and signs. */
export async function submitForm(
  scope: Page | Locator,
  name: string,
  fields: Readonly<Record<string, string>> = {},
): Promise<void> {
  const opener = scope.getByRole("button", { name, exact: true });
  const dialog = opener.page().getByRole("dialog");
  await opener.click();
  for (const [label, value] of Object.entries(fields)) await dialog.getByLabel(label).first().fill(value);
  await perform(dialog.getByRole("button", { name: "Continue" }));
}

export function press(scope: Page | Locator, name: string): Promise<void> {
  return perform(scope.getByRole("button", { name, exact: true }));
}

/** Returns the title of the result on the passport. */
export async function checkChip(page: Page): Promise<string> {
  await page.getByRole("button", { name: "Check the chip" }).click();
  await page.getByRole("button", { name: "Sign", exact: true }).click();
  await page.waitForURL(/\/p\/seal1/);
  return await page
    .getByText(/^(?:Genuine (?:item|record)|Not verified)$|clone|tamper/i)
    .first()
    .innerText();
}
