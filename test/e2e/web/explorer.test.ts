import { listValidators } from "@touchmark/api";
import { op } from "@touchmark/client";
import { Amount, bytesToHex, idToText } from "@touchmark/core";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { checkLayout } from "./support/accessibility.ts";
import { alterResponses, goTo, settled, visit } from "./support/browser.ts";
import { button, card, fill } from "./support/controls.ts";
import { clientOf, webDevnet } from "./support/devnet.ts";

const { actors } = await webDevnet();

async function search(page: Page, text: string): Promise<void> {
  await page.getByLabel("Search the ledger").fill(text);
  await page.keyboard.press("Enter");
}

test("a new transaction appears live with its operation and block, and is not shown if a proxy alters it", async () => {
  const page = await visit("/explorer", "cy");
  await settled(page);
  const transfer = op("pay.transfer", { to: actors.account("bob"), currency: "EUR", amount: Amount.of(123) });
  const { txid, height } = await (await clientOf("cy")).submit("pay", crypto.randomUUID(), () => transfer);
  const hex = bytesToHex(txid);
  await page.locator(`a[href$="${hex}"]`).click();
  await card(page, "Operations").getByText("1.23 EUR").waitFor();
  // The test chain has no consensus, so its certificates name no view.
  await alterResponses(page, `**/v1/blocks/${height}?*`, (body) =>
    JSON.stringify({ ...JSON.parse(body), view: 7, leader: { key: hex, name: "Leading Ltd" } }),
  );
  await card(page, "Summary").getByRole("link", { name: /^#/ }).click();
  await page.getByRole("heading", { name: `Block ${height.toLocaleString("en-GB")}` }).waitFor();
  await card(page, "Summary").getByText("Verified in this browser").waitFor();
  const [validator] = (await (await clientOf("cy")).api.call(listValidators)).items;
  const consensus = (await card(page, "Consensus and state").innerText()).replaceAll(/\s+/g, " ");
  expect(consensus).toContain("View 7 Leader Leading Ltd");
  expect(consensus).toContain(`Signers ${validator?.name}`);

  await alterResponses(page, "**/v1/transactions/*", (it) => it.replaceAll('"amount":123', '"amount":999'));
  await goTo(page, "/explorer");
  await search(page, hex);
  await page.getByRole("alert").getByText("Not verified").waitFor();
  expect(await page.locator("main").innerText()).not.toContain("9.99");
});

test("the validators page shows view changes, a search opens a record by the start of its id, and the API reference sends a request", async () => {
  const bob = idToText("acct", actors.account("bob"));
  const page = await visit("/explorer/validators");
  await page.getByText("This node", { exact: true }).waitFor();
  await page.getByText("This page shows membership, not health").waitFor();
  const membership = await card(page, "Validator set").innerText();
  expect(membership).toContain("Member");
  expect(membership).not.toMatch(/active|voting/i);
  await checkLayout(page, "validators for any reader");

  // The test chain has no consensus, so it has no leader, never changes its view and misses no vote.
  await alterResponses(page, "**/v1/overview", (body) => {
    const overview = JSON.parse(body);
    const [{ key, name }] = overview.validators;
    const change = { time: overview.time, epoch: 0, height: 1, view: 1, previousLeader: { key, name } };
    const viewChanges = [{ ...change, reason: "P-5 TIMER" }];
    const validators = overview.validators.with(0, { ...overview.validators[0], voting: "NOT_VOTING" });
    return JSON.stringify({ ...overview, consensus: { view: 1, leader: key }, validators, viewChanges });
  });
  await alterResponses(page, "**/v1/validators", (body) =>
    body.replace('"roles":[]', '"roles":["registrar","certifier"]'),
  );
  await card(page, "Validator set").getByRole("cell", { name: "Registrar and certifier" }).waitFor();
  await card(page, "Latest view changes").getByText("No block arrived in time").waitFor();
  await card(page, "Validator set").getByText("Leader", { exact: true }).waitFor();
  await card(page, "Validator set").getByText("Not voting", { exact: true }).waitFor();
  await page.getByRole("alert").getByText("it has lost its quorum").waitFor();
  await checkLayout(page, "validators after a view change");
  await search(page, bob.slice(0, 14));
  await page.getByRole("heading", { level: 1, name: /bob/i }).waitFor();
  const [saved] = await Promise.all([page.waitForEvent("download"), button(page, "Download proof").click()]);
  expect(saved.suggestedFilename()).toBe(`${bob}.proof.json`);

  await goTo(page, "/explorer/api");
  await page.getByText("/v1/currencies/{code}", { exact: true }).click();
  await fill(page, { code: "EUR" });
  await button(page, "Send request").click();
  await page.getByText('"decimals": 2').waitFor();
});
