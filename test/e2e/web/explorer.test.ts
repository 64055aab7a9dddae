import { Amount, bytesToHex, idToText, op } from "@touchmark/client";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { card, settled, useBrowser } from "./support/browser.ts";
import { clientOf } from "./support/devnet.ts";

const open = useBrowser();

/** Alice pays Bob 1.23 EUR. */
async function pay() {
  const [alice, bob] = await Promise.all([clientOf("alice"), clientOf("bob")]);
  const to = await bob.me();
  const transfer = op("pay.transfer", { to, currency: "EUR", amount: Amount.of(123) });
  const { txid, height } = await alice.submit("pay", crypto.randomUUID(), () => transfer);
  return { api: alice.api, txid, hex: bytesToHex(txid), height };
}

async function search(page: Page, text: string): Promise<void> {
  await page.getByLabel("Search the ledger").fill(text);
  await page.keyboard.press("Enter");
}

test("a new transaction appears live, and its page has its operation, timestamps and block", async () => {
  const page = await open("/explorer");
  await settled(page);
  const { api, txid, hex, height } = await pay();
  await page.locator(`a[href$="${hex}"]`).waitFor();
  await card(page, "Latency").getByText("Show as a table").click();
  await card(page, "Latency")
    .getByRole("cell", { name: /^[\d.]+ m?s$/ })
    .first()
    .waitFor();
  await page.locator(`a[href$="${hex}"]`).click();
  await card(page, "Operations").getByText("1.23 EUR").waitFor();
  await card(page, "Events").getByRole("link", { name: /bob/i }).waitFor();
  const timestamps = card(page, "Validators' timestamps").getByRole("listitem");
  await timestamps.first().waitFor();
  // O-1: the consensus timestamp is the (f + 1)-th earliest, unless the ledger moved it forward (O-4).
  const f = Math.floor(((await api.status()).validators - 1) / 3);
  const stored = await api.transaction(txid);
  const label = stored.timestamps[f]?.timestamp === stored.time ? "Consensus" : "−";
  expect(await timestamps.nth(f).innerText()).toContain(label);
  await card(page, "Summary").getByRole("link", { name: /^#/ }).click();
  await page.getByRole("heading", { name: `Block ${height.toLocaleString("en-GB")}` }).waitFor();
  await card(page, "Summary").getByText("Verified in this browser").waitFor();
  await page.locator(`a[href$="${hex}"]`).waitFor();
});

test("a paused overview keeps its rows while the ledger advances, and catches up on resuming", async () => {
  const page = await open("/explorer");
  await settled(page);
  await page.getByRole("button", { name: "Pause" }).click();
  const { hex } = await pay();
  // The second poll starts only after the page has handled the first, which saw the new block.
  for (let polls = 0; polls < 2; polls++) await page.waitForRequest("**/v1/status");
  expect(await page.locator(`a[href$="${hex}"]`).count()).toBe(0);
  await page.getByRole("button", { name: "Resume" }).click();
  await page.locator(`a[href$="${hex}"]`).waitFor();
});

test("N-287 a transaction whose amount a proxy alters is not verified, and is not shown", async () => {
  const { hex } = await pay();
  const page = await open("/explorer/blocks");
  await page.route("**/v1/transactions/*", async (route) => {
    const response = await route.fetch();
    await route.fulfill({
      response,
      body: (await response.text()).replaceAll('"amount":123', '"amount":999'),
    });
  });
  await search(page, hex);
  await page.getByRole("alert").getByText("Not verified").waitFor();
  expect(await page.locator("main").innerText()).not.toContain("9.99");
});

test("N-288 a search opens a record by the start of its id, and says when it finds nothing", async () => {
  const bob = idToText("acct", await (await clientOf("bob")).me());
  const page = await open("/explorer/validators");
  await page.getByText("This node", { exact: true }).waitFor();
  await search(page, "<b>no such record</b>");
  await page.getByText("Nothing found").waitFor();
  await search(page, bob.slice(0, 14));
  await page.getByRole("heading", { level: 1, name: /bob/i }).waitFor();
  const [saved] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("button", { name: "Download proof" }).click(),
  ]);
  expect(saved.suggestedFilename()).toBe(`${bob}.proof.json`);
});

test("N-289 the API reference sends a GET request and shows the response or the problem", async () => {
  const page = await open("/explorer/api");
  await page.getByText("/v1/currencies/{code}", { exact: true }).click();
  for (const [code, expected] of [
    ["EUR", '"decimals": 2'],
    ["ZZZ", "404 RECORD_NOT_FOUND"],
  ] as const) {
    await page.getByLabel("code", { exact: true }).fill(code);
    await page.getByRole("button", { name: "Send request" }).click();
    await page.getByText(expected).waitFor();
  }
});
