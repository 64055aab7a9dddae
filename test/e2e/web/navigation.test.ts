import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { actAs, expectVisible, visit } from "./support/browser.ts";
import { card } from "./support/controls.ts";

const CUSTOMER = ["Shop", "Orders", "Products", "Account"];

function menuOf(page: Page): Promise<readonly string[]> {
  return page.getByRole("navigation", { name: "Main" }).getByRole("link").allInnerTexts();
}

test("a maker's home has charts of its output and sales, and a control chart", async () => {
  const page = await visit("/home", "mia");
  for (const name of [/^Output/, /^Yield/, /^Sales/]) await page.getByRole("img", { name }).waitFor();
  await page.getByRole("link", { name: "Quality", exact: true }).click();
  await card(page, "Control chart").getByText("Show as a table").click();
  await expectVisible(page.getByRole("columnheader", { name: "Upper specification" }));
});

test("the menu has the pages of a participant's roles and records, and the footer has the others", async () => {
  const page = await visit("/unknown");
  await page.getByRole("heading", { name: "Page not found" }).waitFor();
  expect(await menuOf(page)).toEqual(["Shop", "Upload for a price", "Check a product"]);
  const firstPeople = await page.getByLabel("Act as").locator("optgroup").first().locator("option").all();
  const names = await Promise.all(firstPeople.map((it) => it.getAttribute("value")));
  expect(names).toEqual(["ada", "ben", "mia", "ivo", "cy"]);

  const expectMenu = async (name: string, matcher: unknown) => {
    await actAs(page, name);
    await expect.poll(() => menuOf(page), { timeout: 30_000 }).toEqual(matcher);
  };
  await expectMenu("mia", expect.arrayContaining(["Home", "Shop", "Orders", "Rate card", "Workshop"]));
  // This maker has no machine, and has bought nothing from a supplier.
  await expectMenu("moe", expect.not.arrayContaining(["Purchase orders"]));
  await page.getByText("More pages").click();
  await expectVisible(page.getByRole("list", { name: "More pages" }).getByText("Purchase orders"));
  await expectMenu("certifier", expect.arrayContaining(["Certificates", "Programmes", "Audits"]));
  // The inspector has no role, but owns an instrument.
  await expectMenu("ivo", expect.arrayContaining(["Workshop"]));
  await expectMenu("operator-0", expect.arrayContaining(["Governance"]));
  // Other tests give this customer contracts and invoices, which add their pages.
  await expectMenu("cy", expect.not.arrayContaining(["Rate card", "Governance", "Tasks"]));
  expect((await menuOf(page)).slice(0, CUSTOMER.length)).toEqual(CUSTOMER);

  const footer = page.getByRole("contentinfo");
  await footer.getByText("More").click();
  await footer.getByRole("link", { name: "Tasks" }).click();
  await page.getByRole("heading", { name: "Tasks" }).waitFor();
});
