/** Service contracts in the browser. */
import { readFileSync } from "node:fs";
import {
  Amount,
  acceptContract,
  idToText,
  offerContract,
  resolveUnit,
  SECOND,
  verifyRightOfUse,
} from "@touchmark/client";
import { expect, test } from "vitest";
import { actAs, card, perform, useBrowser } from "./support/browser.ts";
import { clientOf, touchmark } from "./support/devnet.ts";
import { button, newDesign } from "./support/trade.ts";

const open = useBrowser();

async function newUnit() {
  const { title } = await newDesign();
  const serial = `RENT-${Date.now()}`;
  await touchmark("job", "start", title, "--stock", "--qty", "1", "--as", "mia", "--yes");
  await touchmark("job", "finish", title, "--serial", serial, "--as", "mia", "--yes");
  return { serial, unit: (await resolveUnit(await clientOf("mia"), serial)).id };
}

test("N-332 a rental is offered, accepted from the inbox, and gives a right-of-use file that verifies", async () => {
  const { serial, unit } = await newUnit();
  const page = await open("/contracts/new", { as: "mia" });
  await page.getByLabel("Product").selectOption({ label: serial });
  await page.getByLabel("Customer").fill("cy");
  await page.getByLabel("Price per period").fill("12");
  await page.getByLabel("Deposit").fill("50");
  await perform(button(page, "Review the offer"));
  await page.getByText("Waiting for the customer to accept").waitFor();

  await actAs(page, "cy");
  const path = new URL(page.url()).pathname;
  await page.goto("/inbox");
  await page.locator(`a[href="${path}"]`).first().click();
  await button(page, "Accept the contract").click();
  await perform(button(page, "Continue"));
  await card(page, "Money").getByText("36.00 EUR").waitFor();

  const downloaded = page.waitForEvent("download");
  await perform(button(page, "Right-of-use file"));
  const file = JSON.parse(readFileSync(await (await downloaded).path(), "utf8"));
  const cy = await clientOf("cy");
  expect(verifyRightOfUse(cy.options.trusted, file, { unit, now: cy.now() }).holder).toEqual(await cy.me());

  await perform(button(page, "Report an outage"));
  await perform(button(page, "End the outage"));
  await perform(button(page, "End early"));
  await page.getByText("has asked to end the contract").waitFor();
  await page.goto(`/p/${idToText("unit", unit)}`);
  await page.getByText("Rented out, not for sale").waitFor();
});

test("N-333 a returned unit is disputed and ruled on, and the payments appear in the statements", async () => {
  const { unit } = await newUnit();
  const [mia, cy] = await Promise.all([clientOf("mia"), clientOf("cy")]);
  const prices = { periodPrice: Amount.of(700), deposit: Amount.of(5_000), arbiterFee: Amount.of(300) };
  const terms = { unit, customer: await cy.me(), currency: "EUR", period: SECOND, periods: 2, ...prices };
  const { contract } = await offerContract(mia, terms);
  await acceptContract(cy, { contract });
  const page = await open(`/contracts/${idToText("ctrt", contract)}`, { as: "cy" });
  await perform(button(page, "Return the unit"));
  await card(page, "Statements").getByText("Period 2").waitFor();

  await actAs(page, "mia");
  await button(page, "Open a dispute").click();
  await page.getByLabel("What is wrong?").fill("The housing is cracked");
  await perform(button(page, "Continue"));

  await actAs(page, "arbiter");
  await button(page, "Rule on the dispute").click();
  await page.getByLabel("For the provider").check();
  await page.getByLabel("Award to the provider").fill("17.25");
  await page.getByLabel("Reasons").fill("The cost of a new housing");
  await perform(button(page, "Continue"));
  await card(page, "Money").getByText("32.75 EUR").waitFor();

  await actAs(page, "mia");
  await page.goto("/balances");
  await page
    .getByRole("row")
    .filter({ hasText: "Service contract from cy" })
    .getByText("17.25")
    .first()
    .waitFor();
});
