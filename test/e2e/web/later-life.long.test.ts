/** Remanufacture, core deposits, warranty claims and recycling, through the web app's forms. */
import { Actors, existingDevnet, makeStock, publishProduct } from "@touchmark/cli";
import { Amount, acceptUnit, DAY, Duration, idToText, offerUnit } from "@touchmark/client";
import { must } from "@touchmark/core";
import type { Page } from "playwright-core";
import { expect, inject, test } from "vitest";
import { card, perform, useBrowser } from "./support/browser.ts";
import { press, submitForm } from "./support/production.ts";

const open = useBrowser();

function unitCard(page: Page, serial: string) {
  return page.locator(".unit-card", { hasText: serial });
}

/** Opens a form, chooses a radio button, fills in the fields with these labels, and signs. */
async function choose(
  scope: ReturnType<typeof unitCard>,
  name: string,
  option: string,
  fields: Readonly<Record<string, string>>,
) {
  await scope.getByRole("button", { name, exact: true }).click();
  const dialog = scope.page().getByRole("dialog");
  await dialog.getByRole("radio", { name: option }).first().check();
  for (const [label, value] of Object.entries(fields)) await dialog.getByLabel(label).first().fill(value);
  await perform(dialog.getByRole("button", { name: "Continue" }));
}

test("N-320 N-321 a unit is remanufactured, exchanged for a disputed core and claimed under warranty, and another is recycled", async () => {
  const actors = new Actors(existingDevnet(inject("devnet").home), new AbortController().signal);
  const design = await publishProduct(actors, { title: `Pulley ${Date.now()}`, designer: "ben" });
  const { units, serials } = await makeStock(actors, design, { qty: 2, maker: "max" });
  const [unit, scrap, serial, scrapSerial] = [
    must(units[0], "a unit"),
    must(units[1], "a unit"),
    must(serials[0], "a serial"),
    must(serials[1], "a serial"),
  ];
  const [ben, max, cy, sue] = await Promise.all([
    open("/warranties/licences", { as: "ben" }),
    open("/units", { as: "max" }),
    open("/warranties/cores", { as: "cy" }),
    open("/units", { as: "sue" }),
  ]);

  await ben.getByRole("button", { name: "Grant a licence" }).click();
  await ben.getByLabel("Design").selectOption(idToText("vers", design.version));
  await ben.getByLabel("Remanufacturer").fill("max");
  await ben.getByLabel("Units per period").fill("5");
  await perform(ben.getByRole("button", { name: "Continue" }));
  await choose(unitCard(max, serial), "Record work", "Remanufactured", { Mass: "20", "Arbiter's fee": "1" });
  await ben.getByText("1 of 5 per 30 days").first().waitFor();

  const sale = { what: "both", expiresIn: Duration.of(DAY) } as const;
  const coreCharge = { currency: "EUR", amount: Amount.of(300), term: Duration.of(DAY) };
  await offerUnit(await actors.as("max"), { ...sale, unit, to: actors.account("cy"), coreCharge });
  await offerUnit(await actors.as("max"), { ...sale, unit: scrap, to: actors.account("sue") });
  await Promise.all([
    acceptUnit(await actors.as("cy"), { unit }),
    acceptUnit(await actors.as("sue"), { unit: scrap }),
  ]);

  await cy.goto("/units");
  await submitForm(unitCard(cy, serial), "Claim under warranty", { "What is wrong": "It wobbles" });
  await max.goto("/warranties");
  await choose(card(max, serial), "Answer", "Replacement", {});
  await cy.goto("/warranties");
  await press(card(cy, serial), "Accept the answer");
  await card(max, serial).getByText("Honoured", { exact: true }).waitFor();

  await cy.goto("/warranties/cores");
  await submitForm(card(cy, `Deposit for ${serial}`), "Return a used unit", { "Serial number": serial });
  await max.goto("/warranties/cores");
  await submitForm(card(max, `Deposit for ${serial}`), "Dispute", { "What is wrong": "It never arrived" });
  const name = await card(max, `Deposit for ${serial}`)
    .getByRole("link", { name: /^(?:arbiter|backup)$/ })
    .innerText();
  const arbiter = await open("/warranties/cores", { as: name });
  await card(arbiter, `Deposit for ${serial}`).getByRole("link", { name: "Open the document" }).waitFor();
  await choose(card(arbiter, `Deposit for ${serial}`), "Rule", "Uphold", { Reasons: "No proof of posting" });
  await card(cy, `Deposit for ${serial}`).getByText("Kept by the seller").waitFor();

  await submitForm(unitCard(sue, scrapSerial), "Recycle", { "PLA recovered": "18" });
  await sue.goto(`/p/${idToText("unit", scrap)}`);
  await card(sue, "Condition and warranty").getByText("The unit no longer exists").waitFor();
  await sue.goto(`/p/${idToText("unit", unit)}`);
  await card(sue, "Condition and warranty").getByText("In force").waitFor();
  expect(await card(sue, "Condition and warranty").innerText()).toMatch(
    /Remanufactured\s+By max.*Owed by max/s,
  );
});
