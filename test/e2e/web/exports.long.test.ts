/** CSV downloads and invoice export in the browser. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { balances, confirmOrder, idToText } from "@touchmark/client";
import { parse } from "csv-parse/sync";
import type { Locator, Page } from "playwright-core";
import { expect, test } from "vitest";
import { textsAt } from "../../../packages/standards/test/ubl/schematron.ts";
import { seriousViolations } from "./support/accessibility.ts";
import { settled, useBrowser } from "./support/browser.ts";
import { clientOf } from "./support/devnet.ts";
import { demoPaths, PAGES } from "./support/pages.ts";
import { button, deliver, newDesign, newOrder } from "./support/trade.ts";

const open = useBrowser();
const PARTIES = join(import.meta.dirname, "../../../examples/integrations/invoices/parties.yaml");

async function downloaded(trigger: Locator): Promise<string> {
  const [file] = await Promise.all([trigger.page().waitForEvent("download"), trigger.click()]);
  return readFileSync(await file.path(), "utf8");
}

async function rowsOf(page: Page, path: string): Promise<readonly Record<string, string>[]> {
  await page.goto(path);
  await settled(page);
  return parse<Record<string, string>>(await downloaded(button(page, "Download CSV").last()), {
    bom: true,
    columns: true,
  });
}

test("N-624 every list on every page downloads as CSV, with complete ids and loaded values", async () => {
  const pathOf = await demoPaths();
  let count = 0;
  for (const [name, patterns] of Object.entries(PAGES)) {
    const page = await open("/", name === "" ? {} : { as: name });
    for (const pattern of patterns) {
      await page.goto(pathOf(pattern));
      await settled(page);
      const buttons = await button(page, "Download CSV").all();
      expect
        .soft(buttons.length, pattern)
        .toBeGreaterThanOrEqual(await page.locator("table.table:visible").count());
      for (const it of buttons) {
        const text = await downloaded(it);
        await button(page, "Preparing CSV…").waitFor({ state: "detached" });
        expect.soft(parse(text, { bom: true }).length, pattern).toBeGreaterThan(1);
        expect
          .soft(text, pattern)
          .not.toMatch(/Unavailable|\[object|undefined|\w…\w|\b[a-z]{3,4}1[a-z0-9]{8}\b/);
        count++;
      }
    }
    await page.close();
  }
  expect(count).toBeGreaterThan(25);
});

test("N-624 a download has the rows of all pages, and signed amounts that add up to the balance", async () => {
  const page = await open("/", { as: "cy" });
  const heights = (await rowsOf(page, "/explorer/blocks")).map((it) => Number(it["Block"]));
  expect(heights.length).toBeGreaterThan(await page.getByRole("row").count());
  expect(heights).toEqual(heights.map((_, at) => (heights[0] ?? 0) - at));

  const payments = (await rowsOf(page, "/balances")).filter((it) => it["Amount currency"] === "EUR");
  const client = await clientOf("cy");
  const { free = 0, held = 0 } =
    (await client.get(balances, { account: await client.me(), currency: "EUR" })) ?? {};
  expect(payments.reduce((sum, it) => sum + Number(it["Amount"]?.replace(".", "")), 0)).toBe(free + held);
});

test("N-625 a settled order is exported with a parties file, and an unfilled template is rejected", async () => {
  const order = await newOrder(await newDesign());
  await deliver(order);
  await confirmOrder(await clientOf("cy"), { order });
  const page = await open(`/orders/${idToText("ordr", order)}`, { as: "max" });
  await button(page, "Export e-invoice").click();
  const choose = (text: string) =>
    page
      .getByLabel("Parties file")
      .setInputFiles({ name: "parties.yaml", mimeType: "text/yaml", buffer: Buffer.from(text) });
  await choose(await downloaded(button(page, "Get a template")));
  await button(page, "Download XML").click();
  await page.getByRole("alert").getByText("parties.yaml:4").waitFor();
  expect(await seriousViolations(page)).toEqual([]);

  await choose(readFileSync(PARTIES, "utf8").replace("  mia:", "  max:"));
  await page.getByLabel("Invoice number").fill("2027-1");
  const xml = await downloaded(button(page, "Download XML"));
  expect(["ID", "LegalMonetaryTotal/TaxInclusiveAmount"].flatMap((it) => textsAt(xml, it))).toEqual([
    "2027-1",
    "40.00",
  ]);
});
