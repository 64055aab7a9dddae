import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { idFromText, idToText, isRejection } from "@touchmark/core";
import { acceptOrder, confirmOrder } from "@touchmark/tasks/trade";
import { expect, test } from "vitest";
import { textsAt } from "../../../packages/standards/test/ubl/schematron.ts";
import { checkLayout } from "./support/accessibility.ts";
import { actAs, goTo, visit } from "./support/browser.ts";
import { amountsIn, button, fill, press, savedText, upload } from "./support/controls.ts";
import { acceptedOrder, balanceOf, clientOf, deliver, newDesign } from "./support/devnet.ts";

const PARTIES = join(import.meta.dirname, "../../../examples/integrations/invoices/parties.yaml");

test("an order on credit becomes an invoice, a part of which is sold to a financier and then paid", async () => {
  const [max, financier, { path }] = await Promise.all([clientOf("max"), clientOf("financier"), newDesign()]);
  const page = await visit(`${path}/order`, "cy");
  await page.getByLabel("Maker", { exact: true }).selectOption(idToText("acct", await max.me()));
  await page.getByLabel("Price per unit").fill("40");
  await page.getByText("Payment", { exact: true }).click();
  await fill(page, { "Payment terms": "60d" });
  await page.getByText("Of which paid later").waitFor();
  expect(await amountsIn(page, "Summary")).toContain("Maker, by invoice max 38.40 EUR");
  await press(page, "Review the order");
  await page.getByRole("heading", { name: "Waiting for max to accept" }).waitFor();
  const order = idFromText("ordr", page.url().split("/").at(-1) ?? "");
  if (isRejection(order)) throw new Error(`${page.url()} is not an order's page`);
  await acceptOrder(max, { order });
  await deliver(order);
  await confirmOrder(await clientOf("cy"), { order });

  await actAs(page, "max");
  await page.getByRole("link", { name: "See the invoice" }).click();
  await button(page, "Sell the receivable").click();
  await fill(page, { Recipient: "financier", Price: "29" });
  await page.getByLabel("Face value").fill("30");
  await press(page, "Continue");

  const { free } = await balanceOf(financier);
  await actAs(page, "financier");
  await press(page, "Accept the offer");
  await actAs(page, "cy");
  const invoice = new URL(page.url()).pathname;
  await goTo(page, "/inbox");
  const item = page.locator("li", { has: page.locator(`a[href="${invoice}"]`) });
  await item.getByText(/EUR, creditor max/).waitFor();
  await checkLayout(page, "inbox with an invoice");
  await button(item, "Pay the invoice").click();
  await page
    .locator("dialog")
    .getByText(/EUR · creditor max/)
    .waitFor();
  await checkLayout(page, "pay an invoice");
  await press(page, "Continue");
  expect((await balanceOf(financier)).free).toBe(free + 100);

  await goTo(page, "/lists/invoices?role=debtor");
  await page.getByLabel("Issued since").fill("2999-01-01");
  await page.getByText("Nothing matches these filters").waitFor();
  await page.getByLabel("Issued since").fill("2020-01-01");
  await page.locator(`.list-rows a[href$="${basename(invoice)}"]`).waitFor();
  await checkLayout(page, "invoices since a date");
});

test("a settled order is exported as an e-invoice with a parties file", async () => {
  const { order, path } = await acceptedOrder(await newDesign());
  await deliver(order);
  await confirmOrder(await clientOf("cy"), { order });
  const page = await visit(path, "max");
  await button(page, "Export e-invoice").click();
  const parties = readFileSync(PARTIES, "utf8").replace("  mia:", "  max:");
  await page.getByLabel("Parties file").setInputFiles(upload("parties.yaml", parties));
  await page.getByLabel("Invoice number").fill("2027-1");
  const xml = await savedText(button(page, "Download XML"));
  const fields = ["ID", "LegalMonetaryTotal/TaxInclusiveAmount"].flatMap((it) => textsAt(xml, it));
  expect(fields).toEqual(["2027-1", "20.00"]);
  await page.keyboard.press("Escape");
});
