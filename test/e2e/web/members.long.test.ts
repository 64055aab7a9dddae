/** The pages on a node in members mode that has no devnet service, as on a real network. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { idToText, resolveVersion } from "@touchmark/client";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type RunningDevnet, startMembersDevnet } from "../devnet-process.ts";
import { settled, useBrowser } from "./support/browser.ts";
import { clientOf } from "./support/devnet.ts";
import { performWithPassphrase, restoreKey, withoutDevnetService } from "./support/membership.ts";
import { demoPaths, PAGES } from "./support/pages.ts";
import { acceptedOrder, press, submitForm } from "./support/production.ts";
import { button } from "./support/trade.ts";

const open = useBrowser();
const home = mkdtempSync(join(tmpdir(), "touchmark-web-members-"));
let devnet: RunningDevnet;
let pathOf: (pattern: string) => string;

beforeAll(async () => {
  devnet = await startMembersDevnet(home, "--demo");
  pathOf = await demoPaths(home);
});

afterAll(async () => {
  await devnet.stop();
  rmSync(home, { recursive: true, force: true });
});

/** Without a name, the page belongs to a visitor. */
async function openAs(name?: string): Promise<Page> {
  const page = await open("/sign-in", { origin: devnet.url });
  await withoutDevnetService(page);
  if (name === undefined) return page;
  await restoreKey(page, join(home, "keys", `${name}.json`), "100");
  await page.waitForURL("/inbox");
  return page;
}

/** The text of a page that has no error. */
async function textOf(page: Page, pattern: string): Promise<string> {
  await page.goto(pathOf(pattern));
  await settled(page);
  expect.soft(await page.getByRole("alert").allInnerTexts(), pattern).toEqual([]);
  return await page.locator("main").innerText();
}

test("N-295 a visitor reads the catalogue, makers and passports, and is asked to sign in for the rest", async () => {
  const page = await openAs();
  for (const [pattern, ...texts] of [
    ["/", "Long cabinet hinge"],
    ["/designs/:version", "3.49 EUR", "Sign in to see makers' prices"],
    ["/makers", "mia", "Sign in to search"],
    ["/participants/:account", "Germany", "Sign in to see track records"],
    ["/p/:unit", "Genuine record"],
    ["/explorer/transactions/:txid", "Verified in this browser"],
    ...["/orders/:order", "/rfqs/:rfq", "/files/:file", "/governance"].map((it) => [it, "Sign in to see"]),
  ]) {
    const shown = await textOf(page, pattern ?? "");
    for (const text of texts) expect.soft(shown, pattern).toContain(text);
  }

  const { id } = await resolveVersion(await clientOf("cy", home), "Faceted planter");
  await page.goto(`/designs/${idToText("vers", id)}`);
  const [saved] = await Promise.all([page.waitForEvent("download"), button(page, "Download").click()]);
  expect(readFileSync(await saved.path()).length).toBeGreaterThan(0);
  await button(page, "3D view").click();
  await page.locator(".model-viewer canvas").waitFor();
});

test("N-295 a member sees that other participants' records are private", async () => {
  const page = await openAs("alice");
  for (const pattern of ["/orders/:order", "/rfqs/:rfq", "/explorer/records/:id"])
    expect.soft(await textOf(page, pattern), pattern).toContain("It is private to its parties");
  expect(await textOf(page, "/participants/:account")).toContain("Track record as a maker");
});

test.each(["cy", "ben", "mia", "operator-0"])(
  "N-295 the pages of %s withhold nothing that it needs",
  async (name) => {
    const page = await openAs(name);
    for (const pattern of (PAGES[name] ?? []).filter((it) => !it.startsWith("/explorer")))
      expect.soft(await textOf(page, pattern), pattern).not.toMatch(/Sign in to|You cannot see this/);
  },
);

test("N-282 a maker with a session registers a machine, and makes and ships an order with it", async () => {
  const [page, { path, title }] = await Promise.all([openAs("max"), acceptedOrder("max", {}, home)]);
  await page.goto("/workshop");
  await button(page, "Register a machine").click();
  await page.getByLabel("Model").fill("MK4");
  await page.getByLabel("Serial number").fill("browser-printer");
  await performWithPassphrase(button(page, "Continue"));
  await page.goto(path);
  const [saved] = await Promise.all([page.waitForEvent("download"), press(page, "Download the design file")]);
  expect(readFileSync(await saved.path(), "utf8")).toBe(title);
  await submitForm(page, "Start a job");
  await submitForm(page, "Finish the job");
  await page.getByRole("cell", { name: "browser-printer" }).waitFor();
  await press(page, "Ship the order");

  const buyer = await openAs("cy");
  await buyer.goto(path);
  await press(buyer, "Receive and pay");
  await buyer.goto("/units");
  await buyer.getByText(title).waitFor();
});
