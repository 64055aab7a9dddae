/** Placing an order and disputing it. trade.long.test.ts has the other paths, and requests for quotes. */
import { readFile } from "node:fs/promises";
import { balances, idToText } from "@touchmark/client";
import { expect, test } from "vitest";
import { actAs, perform, useBrowser } from "./support/browser.ts";
import { clientOf } from "./support/devnet.ts";
import { amountsIn, button, deliver, newDesign, newOrder } from "./support/trade.ts";

const open = useBrowser();
const MARKUP = '<svg xmlns="http://www.w3.org/2000/svg" onload="alert(1)"/>';

async function held(name: string): Promise<number> {
  const client = await clientOf(name);
  return (await client.get(balances, { account: await client.me(), currency: "EUR" }))?.held ?? 0;
}

test("N-275 N-277 an order holds the amount that its breakdown showed, and reaches the maker's inbox", async () => {
  const { path, title } = await newDesign("private");
  const page = await open(`${path}/order`, { as: "ben" });
  await page
    .getByLabel("Maker", { exact: true })
    .selectOption(idToText("acct", await (await clientOf("max")).me()));
  await page.getByLabel("Price per unit").fill("1");
  await page.getByText("The minimum is 1.02 EUR").waitFor();
  await page.getByLabel("Price per unit").fill("20");
  await page.getByLabel("Quantity").fill("2");
  await page.getByText("42.00 EUR").waitFor();
  expect(await amountsIn(page, "Summary")).toEqual([
    "Maker max 37.40 EUR",
    "Designer's royalty ada 2.00 EUR",
    "Community fund 0.60 EUR",
    "Price 40.00 EUR",
    "Arbiter reserve returned unless an arbiter rules 2.00 EUR",
    "Held now 42.00 EUR",
  ]);
  await page.getByText("The maker needs a licence").waitFor();
  const before = await held("ben");
  await perform(button(page, "Review the order"));
  await page.getByRole("heading", { name: "Waiting for max to accept" }).waitFor();
  expect(await held("ben")).toBe(before + 4_200);

  await actAs(page, "max");
  await page.getByRole("link", { name: /^Inbox \d+ waiting/ }).click();
  await page.getByRole("link", { name: `Accept or decline an order: ${title}` }).click();
  await page.getByText("You have no licence for this design").waitFor();
  await perform(button(page, "Decline"));
  await page.getByText("The maker declined the order.").waitFor();
  expect(await amountsIn(page, "Paid out")).toEqual(["Refund ben 40.00 EUR", "Total 40.00 EUR"]);
  expect(await held("ben")).toBe(before);
});

test("N-276 A-12 evidence is never rendered as markup, and a settled order shows the ruling's amounts", async () => {
  const order = await newOrder(await newDesign());
  await deliver(order);
  const page = await open(`/orders/${idToText("ordr", order)}`, { as: "cy" });
  await button(page, "Open a dispute").click();
  await page.getByLabel("What is wrong?").fill(`Cracked ${MARKUP}`);
  await page
    .getByRole("dialog")
    .getByLabel("Files")
    .setInputFiles({
      name: "photo.svg",
      mimeType: "image/svg+xml",
      buffer: Buffer.from(`${MARKUP}<!-- ${order} -->`),
    });
  await perform(button(page, "Continue"));

  await actAs(page, "arbiter");
  await page.getByRole("heading", { name: "Your turn: rule on the dispute" }).waitFor();
  await perform(button(page, "Open").first());
  expect(await page.locator("blockquote").innerText()).toBe(`Cracked ${MARKUP}`);
  const [saved] = await Promise.all([page.waitForEvent("download"), perform(button(page, "Open"))]);
  expect(await readFile(await saved.path(), "utf8")).toContain(MARKUP);
  await button(page, "Rule on the dispute").click();
  await page.getByLabel("For the buyer").check();
  await page.getByRole("checkbox").first().uncheck();
  await page.getByLabel("Reasons").fill("One unit is cracked.");
  await perform(button(page, "Continue"));

  await actAs(page, "cy");
  // On a slow host, the ruling may already have taken effect by itself.
  const approve = button(page, "Approve the ruling");
  await approve.or(page.getByText("This order is settled")).waitFor();
  if (await approve.isVisible()) await perform(approve);
  expect(await amountsIn(page, "Paid out")).toEqual([
    "Maker max 18.70 EUR",
    "Designer's royalty ada 1.00 EUR",
    "Community fund 0.30 EUR",
    "Refund cy 20.00 EUR",
    "Arbiter's fee arbiter 2.00 EUR",
    "Total 42.00 EUR",
  ]);
});
