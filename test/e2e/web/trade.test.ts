import { parseProcessStep } from "@touchmark/client/files";
import { idToText } from "@touchmark/core";
import { orders } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import { expect, test } from "vitest";
import { actAs, expectVisible, goTo, visit } from "./support/browser.ts";
import { amountsIn, button, downloaded, press, submitForm, upload } from "./support/controls.ts";
import { acceptedOrder, balanceOf, clientOf, deliver, newDesign } from "./support/devnet.ts";

const MARKUP = '<svg xmlns="http://www.w3.org/2000/svg" onload="alert(1)"/>';

test("an order holds the amount that its breakdown showed, and reaches the maker's inbox", async () => {
  const [ben, max, { path, title }] = await Promise.all([clientOf("ben"), clientOf("max"), newDesign()]);
  const page = await visit(`${path}/order`, "ben");
  await page.getByLabel("Maker", { exact: true }).selectOption(idToText("acct", await max.me()));
  await page.getByLabel("Price per unit").fill("20");
  await page.getByLabel("Quantity").fill("2");
  await page.getByText("Arbiters and law").click();
  await page.getByLabel("Arbiter", { exact: true }).fill("backup");
  await page.getByText("42.00 EUR").waitFor();
  expect(await amountsIn(page, "Summary")).toEqual([
    "Maker max 37.40 EUR",
    "Designer's royalty ada 2.00 EUR",
    "Community fund 0.60 EUR",
    "Price incl. VAT 40.00 EUR",
    "Refundable deposit returned unless an arbiter rules 2.00 EUR",
    "Held now 42.00 EUR",
  ]);
  const { held } = await balanceOf(ben);
  await press(page, "Review the order");
  await page.getByRole("heading", { name: "Waiting for max to accept" }).waitFor();
  expect((await balanceOf(ben)).held).toBe(held + 4_200);
  const { terms } = (await resolve(ben, orders, page.url().split("/").at(-1) ?? "")).record;
  expect(terms.arbiter).toEqual(await (await clientOf("backup")).me());

  await goTo(page, "/inbox", "max");
  await page.getByRole("link", { name: `Accept or reject an order: ${title}` }).click();
  await press(page, "Reject the order");
  expect(await amountsIn(page, "Paid out")).toEqual(["Refund ben 40.00 EUR", "Total 40.00 EUR"]);
});

test("a dispute's evidence is never rendered as markup, and the arbiter rules on it", async () => {
  const steps = ["print:printer", "anneal=service"].map(parseProcessStep);
  const { order, path } = await acceptedOrder(await newDesign({ steps }));
  await deliver(order);
  const page = await visit(path, "cy");
  await expectVisible(page.getByText("Not recorded", { exact: true }));
  await button(page, "Open a dispute").click();
  await page.getByLabel("What is wrong?").fill(`Cracked ${MARKUP}`);
  const photo = upload("photo.svg", `${MARKUP}<!-- ${path} -->`, "image/svg+xml");
  await page.getByRole("dialog").getByLabel("Files").setInputFiles(photo);
  await press(page, "Continue");

  await actAs(page, "arbiter");
  await press(page.locator("li", { has: button(page, "Open") }).first(), "Open");
  expect(await page.locator("blockquote").innerText()).toBe(`Cracked ${MARKUP}`);
  expect((await downloaded(page, () => press(page, "Open"))).toString()).toContain(MARKUP);
  await button(page, "Rule on the dispute").click();
  await page.getByLabel("Winner").selectOption("buyer");
  await page.getByLabel("Reasons").fill("The unit is cracked.");
  await press(page, "Continue");
  await button(page, "Rule on the dispute").waitFor({ state: "detached" });
  expect((await (await clientOf("cy")).require(orders, order)).ruling?.ruling).toMatchObject({
    voidUnits: [expect.anything()],
    feeOnBuyerBps: 0,
  });
});

test("a buyer requests quotes, and a maker's bid appears on the request", async () => {
  const { version } = await newDesign();
  const page = await visit(`/rfqs/new?design=${idToText("vers", version)}`, "cy");
  await page.getByLabel("Highest price per unit").fill("10");
  await press(page, "Review the request");
  await page.getByText("No bids yet").waitFor();
  await actAs(page, "mia");
  await submitForm(page, "Place a bid", { "Price per unit": "8.50" });
  await expectVisible(page.getByRole("cell", { name: "8.50 EUR" }));
});
