/** Offers, proposals and requests for quotes in the browser. */
import {
  Amount,
  DAY,
  Duration,
  holdMoney,
  idToText,
  publishOffer,
  publishRfq,
  SECOND,
  shortId,
  voidHold,
} from "@touchmark/client";
import { expect, test } from "vitest";
import { actAs, perform, useBrowser } from "./support/browser.ts";
import { clientOf } from "./support/devnet.ts";
import { amountsIn, button, deliver, newDesign, newOrder } from "./support/trade.ts";

const open = useBrowser();
const WEEK = Duration.of(7n * DAY);
/** Long enough for one bid in the browser on a slow host. */
const BIDDING_TIME = Duration.of(45n * SECOND);

test("N-275 an offer can be ordered with other terms, and withdrawn before the maker accepts", async () => {
  const { version, path, title } = await newDesign();
  const offer = {
    version,
    currency: "EUR",
    unitPrice: Amount.of(1_000),
    qty: 3,
    leadTime: WEEK,
    expiresIn: WEEK,
  };
  await publishOffer(await clientOf("max"), { ...offer, isFirm: true });
  const page = await open(`${path}/order`, { as: "cy" });
  await page.getByText("The order is accepted at once.").waitFor();
  await page.getByLabel("Quantity").fill("4");
  await page.getByText("from 1 to 3").waitFor();
  await page.getByLabel("Quantity").fill("1");
  await page.getByLabel("Sealed and inspected").check();
  await page.getByLabel("Inspector", { exact: true }).fill("ivo");
  await page.getByLabel("Inspection fee").fill("3");
  await page.getByText("13.50 EUR").waitFor();
  expect(await amountsIn(page, "Summary")).toContain("Inspection ivo 3.00 EUR");
  await perform(button(page, "Review the order"));
  await perform(button(page, "Withdraw the order"));
  await page.getByText("The buyer withdrew the order.").waitFor();
  await page.goto("/orders?role=buying&status=cancelled");
  await page.getByRole("link", { name: title }).waitFor();
  await page.getByRole("link", { name: /^Settled/ }).click();
  await page.getByRole("link", { name: title }).waitFor({ state: "detached" });
});

test("an amendment takes effect when the other party approves it, and the buyer then releases the payment", async () => {
  const order = await newOrder(await newDesign());
  const page = await open(`/orders/${idToText("ordr", order)}`, { as: "max" });
  await perform(button(page, "Accept the order"));
  await button(page, "Propose a change").click();
  await page.getByLabel("New quantity").fill("1");
  await perform(button(page, "Continue"));
  await page.getByRole("heading", { name: "Proposal by max to amend" }).waitFor();
  expect(await button(page, "Approve the proposal").count()).toBe(0);
  await actAs(page, "cy");
  await perform(button(page, "Approve the proposal"));
  await deliver(order, { withSeals: true });
  await perform(button(page, "Pay without scanning"));
  expect(await amountsIn(page, "Paid out")).toContain("Maker max 18.70 EUR");
});

test("a maker bids on an open request and lowers its bid, and the buyer cancels the request", async () => {
  const { title } = await newDesign();
  const page = await open("/rfqs/new", { as: "cy" });
  await page.getByLabel("Search designs").fill(title);
  await page.getByRole("link", { name: title }).click();
  await page.getByLabel("Highest price per unit").fill("10");
  await page.getByText("Limit who may bid").click();
  await page.getByLabel("Invited makers").fill("mia");
  await perform(button(page, "Review the request"));
  await page.getByText("No bids yet").waitFor();
  await actAs(page, "max");
  await page.getByText("You do not seem to meet the buyer's criteria").waitFor();
  await actAs(page, "mia");
  for (const [label, price] of [
    ["Place a bid", "9.00"],
    ["Lower your bid", "8.50"],
  ] as const) {
    await button(page, label).click();
    await page.getByRole("dialog").getByLabel("Price per unit").fill(price);
    await perform(button(page, "Continue"));
    await page.getByRole("cell", { name: `${price} EUR` }).waitFor();
  }
  await actAs(page, "cy");
  await page.getByRole("link", { name: "Requests for quotes" }).first().click();
  await page.getByRole("link", { name: title }).click();
  await perform(button(page, "Cancel the request"));
  await page.getByRole("heading", { name: "The buyer cancelled this request" }).waitFor();
});

test("N-224 a sealed bid is revealed after a reload, and the buyer chooses it", async () => {
  const { version } = await newDesign();
  const [cy, page] = await Promise.all([clientOf("cy"), open("/", { as: "mia" })]);
  const { rfq } = await publishRfq(cy, {
    ...{ version, qty: 1, currency: "EUR", maxUnitPrice: Amount.of(1_000), dueIn: WEEK },
    ...{ closesIn: BIDDING_TIME, bidding: { kind: "sealed" }, chooseWithin: Duration.of(DAY) },
  });
  await page.goto(`/rfqs/${idToText("rfq", rfq)}`);
  await button(page, "Place a bid").click();
  await page.getByRole("dialog").getByLabel("Price per unit").fill("7.25");
  await perform(button(page, "Continue"));
  await page.reload();
  await page.getByText("You must reveal your bid").waitFor();
  await perform(button(page, "Reveal your bid"));
  await actAs(page, "cy");
  await perform(button(page, "Choose"));
  await page.getByRole("heading", { name: "The maker has accepted the order" }).waitFor();
  expect(await amountsIn(page, "Agreed payment")).toContain("Total 7.25 EUR");
});

test("N-277 an inbox item that no page resolves shows its CLI command", async () => {
  const ben = await clientOf("ben");
  const money = { amount: Amount.of(100), currency: "EUR" };
  const { hold } = await holdMoney(await clientOf("cy"), {
    ...money,
    payee: await ben.me(),
    expiresIn: WEEK,
  });
  const page = await open("/inbox", { as: "cy" });
  const command = page.getByText(`touchmark pay release ${shortId("hold", hold)}`);
  await command.waitFor();
  await voidHold(ben, { hold });
  await command.waitFor({ state: "detached" });
});
