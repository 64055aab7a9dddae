import { verifyRightOfUse } from "@touchmark/client/contracts";
import { must } from "@touchmark/core";
import { makeStock, publishProduct } from "@touchmark/devnet";
import { expect, test } from "vitest";
import { checkLayout } from "./support/accessibility.ts";
import { actAs, visit } from "./support/browser.ts";
import { card, downloaded, press, submitForm } from "./support/controls.ts";
import { clientOf, uniqueName, webDevnet } from "./support/devnet.ts";

const { actors } = await webDevnet();

test("a rental is offered and accepted, gives a right-of-use file that verifies, and is disputed", async () => {
  const { units, serials } = await makeStock(
    actors,
    await publishProduct(actors, { title: uniqueName("Pump") }),
  );
  const unit = must(units[0], "a unit");
  const page = await visit("/contracts/new", "mia");
  await page.getByLabel("Unit", { exact: true }).selectOption({ label: must(serials[0], "a serial") });
  await page.getByLabel("Customer").fill("cy");
  await page.getByLabel("Price per period").fill("12");
  await page.getByLabel("Arbiter", { exact: true }).fill("arbiter");
  await press(page, "Offer a contract");
  await page.getByText("Waiting for the customer to accept").waitFor();

  await actAs(page, "cy");
  await submitForm(page, "Accept the contract");
  await card(page, "Money").getByText("36.00 EUR").first().waitFor();
  const file = JSON.parse((await downloaded(page, () => press(page, "Right-of-use file"))).toString());
  const cy = await clientOf("cy");
  expect(verifyRightOfUse(cy.options.trusted, file, { unit, now: cy.now() }).holder).toEqual(await cy.me());

  await submitForm(page, "Open a dispute", { Reason: "The pump does not start" });
  await page.getByText("The contract is in dispute, so its charges stay in escrow.").waitFor();
  await checkLayout(page, "disputed contract");
});
