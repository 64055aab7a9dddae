/** Payment terms, invoices and advances in the browser. */
import { acceptOrder, balances, confirmOrder, idFromText, idToText } from "@touchmark/client";
import { isRejection } from "@touchmark/core";
import { expect, test } from "vitest";
import { actAs, card, perform, useBrowser } from "./support/browser.ts";
import { clientOf } from "./support/devnet.ts";
import { amountsIn, button, deliver, newDesign, newOrder } from "./support/trade.ts";

const open = useBrowser();

async function free(name: string): Promise<number> {
  const client = await clientOf(name);
  return (await client.get(balances, { account: await client.me(), currency: "EUR" }))?.free ?? 0;
}

test("N-340 an order on credit becomes an invoice, a part of which is sold on the terms shown, and paid", async () => {
  const { path, title } = await newDesign();
  const page = await open(`${path}/order`, { as: "cy" });
  await page
    .getByLabel("Maker", { exact: true })
    .selectOption(idToText("acct", await (await clientOf("max")).me()));
  await page.getByLabel("Price per unit").fill("20");
  await page.getByLabel("Quantity").fill("2");
  await page.getByText("More terms").click();
  await page.getByLabel("Payment terms", { exact: true }).fill("60");
  await page.getByText("Of which paid later").waitFor();
  expect(await amountsIn(page, "Summary")).toEqual(
    expect.arrayContaining(["Maker, by invoice max 37.40 EUR", "Price 40.00 EUR", "Held now 4.60 EUR"]),
  );
  await perform(button(page, "Review the order"));
  await page.getByRole("heading", { name: "Waiting for max to accept" }).waitFor();
  const order = idFromText("ordr", page.url().split("/").at(-1) ?? "");
  if (isRejection(order)) throw new Error(`${page.url()} is not an order's page`);
  await deliver(order);
  await confirmOrder(await clientOf("cy"), { order });

  await actAs(page, "max");
  await page.getByRole("link", { name: "See the invoice" }).click();
  await button(page, "Sell, pledge or pass on").click();
  await page.getByRole("radio", { name: /^Sell/ }).check();
  await page.getByLabel("Recipient", { exact: true }).fill("financier");
  await page.getByLabel("Face value").fill("30");
  await page.getByLabel("Price", { exact: true }).fill("29");
  await perform(button(page, "Continue"));
  await page.getByText("Offered to financier for 29.00 EUR").waitFor();

  const before = await free("financier");
  await actAs(page, "financier");
  await page.goto("/inbox");
  await page.getByRole("link", { name: `Accept or decline a part of an invoice: ${title}` }).click();
  await page.getByText("cy has never defaulted on an invoice.").waitFor();
  await perform(button(page, "Accept the offer"));
  expect(await free("financier")).toBe(before - 2_900);

  await actAs(page, "cy");
  await page.goto("/invoices");
  await card(page, "To pay").getByRole("link", { name: title }).click();
  await button(page, "Pay").click();
  await perform(button(page, "Continue"));
  expect(await free("financier")).toBe(before + 100);
});

test("N-340 a maker requests an advance on the order's page, and the financier pays it there", async () => {
  const order = await newOrder(await newDesign());
  await acceptOrder(await clientOf("max"), { order });
  const before = await free("max");
  const page = await open(`/orders/${idToText("ordr", order)}`, { as: "max" });
  await button(page, "Request an advance").click();
  await page.getByLabel("Financier", { exact: true }).fill("financier");
  await page.getByLabel("Amount", { exact: true }).fill("30");
  await page.getByLabel("Repayment", { exact: true }).fill("31");
  await perform(button(page, "Continue"));
  await actAs(page, "financier");
  await perform(button(page, "Pay the advance"));
  await card(page, "Advance").getByText("receives the first 31.00 EUR").waitFor();
  expect(await free("max")).toBe(before + 3_000);
});
