import { parseProcessStep } from "@touchmark/client/files";
import { Amount, DAY, Duration, idToText, SECOND } from "@touchmark/core";
import { orders } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import { createOffer, createOrder } from "@touchmark/tasks/trade";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { checkLayout, VIEWS } from "./support/accessibility.ts";
import { actAs, expectVisible, goTo, settled, visit } from "./support/browser.ts";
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
  await page.getByText("45.00 EUR").waitFor();
  expect(await amountsIn(page, "Summary")).toEqual([
    "Maker max 37.40 EUR",
    "Designer's royalty ada 2.00 EUR",
    "Community fund 0.60 EUR",
    "Price incl. VAT 40.00 EUR",
    "Refundable deposit returned unless an arbiter rules 5.00 EUR",
    "Held now 45.00 EUR",
  ]);
  const { held } = await balanceOf(ben);
  await press(page, "Review the order");
  await page.getByRole("heading", { name: "Waiting for max to accept" }).waitFor();
  expect((await balanceOf(ben)).held).toBe(held + 4_500);
  const { terms } = (await resolve(ben, orders, page.url().split("/").at(-1) ?? "")).record;
  expect(terms.arbiter).toEqual(await (await clientOf("backup")).me());

  await goTo(page, "/inbox", "max");
  await page.getByRole("link", { name: `Accept or reject an order: ${title}` }).click();
  await press(page, "Reject the order");
  expect(await amountsIn(page, "Paid out")).toEqual(["Refund ben 40.00 EUR", "Total 40.00 EUR"]);
});

/** A firm offer needs no acceptance, so its order can be due at once. */
async function lateOrder(lateMax: bigint): Promise<string> {
  const [{ version }, max] = [await newDesign(), await clientOf("max")];
  const deal = { version, quantity: 1, currency: "EUR" };
  const terms = { lateMax: Duration.of(lateMax), bond: Amount.of(800) };
  const offered = {
    ...deal,
    terms,
    unitPrice: Amount.of(2_000),
    leadTime: Duration.of(SECOND),
    isFirm: true,
  };
  const { offer } = await createOffer(max, offered);
  const { order } = await createOrder(await clientOf("cy"), { ...deal, offer, maker: await max.me() });
  return `/orders/${idToText("ordr", order)}`;
}

async function checkBothWidths(page: Page, name: string): Promise<void> {
  await settled(page);
  for (const view of VIEWS) await checkLayout(page, name, view);
}

test("an order past its due date says that it is late, and when the buyer is refunded", async () => {
  const page = await visit(await lateOrder(DAY), "cy");
  await page.getByRole("heading", { name: "The maker has accepted the order" }).waitFor();
  const notice = page.locator(".notice", { hasText: "This order is late" });
  await notice.waitFor();
  expect(await notice.innerText()).toMatch(
    /not shipped by \d+ \w+ \d{4}.*: The buyer is refunded 20\.00 EUR/,
  );
  expect((await page.locator("main").innerText()).match(/The buyer pays nothing/g)).toHaveLength(1);
  await expectVisible(page.getByText("Late", { exact: true }));
  await checkBothWidths(page, "late order");

  await goTo(page, "/orders");
  await expectVisible(page.getByText("Late", { exact: true }).first());
});

test("a notice says who gets what, either side disputes it, and the arbiter reads the evidence and rules", async () => {
  const steps = ["print:printer", "anneal=service"].map(parseProcessStep);
  const { order, path } = await acceptedOrder(await newDesign({ steps }));
  await deliver(order);
  const page = await visit(await lateOrder(0n), "max");
  await page.getByRole("heading", { name: "The order was not shipped in time" }).waitFor();
  expect(await amountsIn(page, "Who gets what")).toEqual([
    "You get 5.00 EUR",
    "Payment for 0 of 1 unit 0.00 EUR",
    "Rest of the bond returned 5.00 EUR",
    "The buyer cy gets 8.00 EUR",
    "Compensation from the maker 3.00 EUR",
    "Deposit returned 5.00 EUR",
  ]);
  await expectVisible(
    page.getByText(/paid on .* \(in \d+ minutes\)\. Until then, you or cy can open a dispute/),
  );
  await expectVisible(page.getByText("You lose 3.00 EUR of the bond of 8.00 EUR."));
  await checkBothWidths(page, "maker notice");
  await button(page, "Open a dispute").click();
  await page.getByLabel("What is wrong?").fill(`The buyer asked me to wait ${MARKUP}`);
  const photo = upload("photo.svg", `${MARKUP}<!-- ${path} -->`, "image/svg+xml");
  await page.getByRole("dialog").getByLabel("Files").setInputFiles(photo);
  await press(page, "Continue");

  await actAs(page, "arbiter");
  await press(page.locator("li", { has: button(page, "Open") }).first(), "Open");
  expect(await page.locator("blockquote").innerText()).toBe(`The buyer asked me to wait ${MARKUP}`);
  expect((await downloaded(page, () => press(page, "Open"))).toString()).toContain(MARKUP);
  await checkBothWidths(page, "arbiter page");
  await button(page, "Rule on the dispute").click();
  await page.getByLabel("Winner").selectOption("maker");
  await page.getByLabel("Reasons").fill("The buyer caused the delay.");
  await button(page, "Continue").click();
  const review = page.locator(".action-dialog");
  await expectVisible(review.getByText("the buyer pays 5.00 EUR and the maker 0.00 EUR"));
  await checkBothWidths(page, "ruling review");
  await button(review, "Sign").click();
  await page.locator("dialog").first().waitFor({ state: "detached" });
  await actAs(page, "cy");
  await button(page, "Approve the ruling").waitFor();
  expect(await amountsIn(page, "Who gets what")).toEqual([
    "You get 0.00 EUR",
    "The maker max gets 8.00 EUR",
    "Payment for 0 of 1 unit 0.00 EUR",
    "Bond returned 8.00 EUR",
    "Others get 5.00 EUR",
    "Arbiter's fee arbiter 5.00 EUR",
  ]);
  await press(page, "Approve the ruling");
  await expectVisible(page.getByText("This order was not shipped, and is closed"));

  await goTo(page, path);
  await expectVisible(page.getByText("Not recorded", { exact: true }));
  expect(await amountsIn(page, "Who gets what")).toContain("Payment for 1 unit 18.70 EUR");
  await checkBothWidths(page, "buyer notice");
  await submitForm(page, "Open a dispute", { "What is wrong?": "The unit is cracked." });
  await actAs(page, "arbiter");
  await submitForm(page, "Rule on the dispute", { Winner: "buyer", Reasons: "The unit is cracked." });
  await page.getByRole("heading", { name: "The arbiter has ruled" }).waitFor();
  expect(await amountsIn(page, "Who gets what")).toContain("The buyer cy gets 25.00 EUR");
  await checkBothWidths(page, "ruled order");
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
