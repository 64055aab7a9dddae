import { parseMeasurement } from "@touchmark/client/text";
import { DAY, Duration, idToText, must } from "@touchmark/core";
import { makeStock, publishProduct } from "@touchmark/devnet";
import { acceptLot, createLot, transferLot } from "@touchmark/tasks/production";
import { createRecall } from "@touchmark/tasks/recalls";
import { acceptUnit, transferUnit } from "@touchmark/tasks/units";
import { expect, test } from "vitest";
import { goTo, openTab, visit } from "./support/browser.ts";
import { button, card, fill, press, submitForm } from "./support/controls.ts";
import { clientOf, uniqueName, webDevnet } from "./support/devnet.ts";

const { actors } = await webDevnet();

/** A unit that max has made from a design by ben. */
async function newUnit() {
  const title = uniqueName("Pulley");
  const design = await publishProduct(actors, { title, designer: "ben" });
  const { units, serials } = await makeStock(actors, design, { maker: "max" });
  const unit = must(units[0], "a unit");
  const passport = `/p/${idToText("unit", unit)}`;
  return { title, version: design.version, unit, passport, serial: must(serials[0], "a serial") };
}

test("a unit is remanufactured under a licence, its passport shows the warranty, and its buyer claims under it", async () => {
  const { version, unit, serial, passport } = await newUnit();
  const page = await visit("/warranties/licences", "ben");
  await button(page, "Grant a licence").click();
  await page.getByLabel("Design").selectOption(idToText("vers", version));
  await page.getByLabel("Remanufacturer").fill("max");
  await page.getByLabel("Units per period").fill("5");
  await press(page, "Continue");

  await goTo(page, "/units", "max");
  const unitCard = page.locator(".unit-card", { hasText: serial });
  const form = page.getByRole("dialog");
  await button(unitCard, "Remanufacture").click();
  await form.getByLabel("Mass").first().fill("20");
  await press(form, "Continue");
  const condition = card(await openTab(passport), "Condition and warranty");
  expect(await condition.innerText()).toMatch(/Remanufactured\s+By max.*Owed by max/s);

  const sale = { unit, to: actors.account("sue"), expires: Duration.of(DAY) } as const;
  await transferUnit(await clientOf("max"), sale);
  await acceptUnit(await clientOf("sue"), { unit });
  await goTo(page, "/units", "sue");
  await submitForm(unitCard, "Claim under warranty", { Note: "It wobbles" });
  await goTo(page, "/warranties", "max");
  await button(card(page, serial), "Answer the claim").waitFor();
});

test("a designer recalls a design, and the passport of its unit shows the warning", async () => {
  const { title, serial, passport } = await newUnit();
  const page = await visit("/recalls", "ben");
  await button(page, "Open a recall").click();
  await page.getByLabel("What to recall").selectOption("design");
  await fill(page.getByRole("dialog"), { Design: title, Reason: "The rim can crack" });
  await press(page, "Continue");
  await page.waitForURL("**/recalls/rcll1*");
  const tab = await openTab(passport);
  expect(await card(tab, "Recalls").innerText()).toMatch(new RegExp(`The rim can crack.*${serial}`, "s"));
  expect(await tab.locator("h1").innerText()).toBe("Recalled");
});

test("a maker's recalled lot is not shown as in stock, and its inbox leads to the lot's supplier", async () => {
  const [sue, material] = [await clientOf("sue"), uniqueName("Resin")];
  const { lot } = await createLot(sue, { material, quantity: parseMeasurement("1kg") });
  await transferLot(sue, { lot, to: actors.account("max"), expires: DAY });
  await acceptLot(await clientOf("max"), { lot });
  const page = await visit("/workshop/materials", "max");
  const row = page.getByRole("row", { name: material });
  await row.getByText("In stock").waitFor();
  await createRecall(sue, { lot, reason: `${material} cures too slowly` });
  await row.getByText("Recalled").waitFor();
  expect(await row.innerText()).not.toContain("In stock");
  await goTo(page, "/inbox", "max");
  await page.getByRole("link", { name: "cures too slowly" }).click();
  await card(page, "Affected lots").getByRole("link", { name: "sue" }).waitFor();
});
