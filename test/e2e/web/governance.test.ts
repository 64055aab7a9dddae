import { randomUUID } from "node:crypto";
import { bytesSource } from "@touchmark/client/files";
import { newKey, signerOf } from "@touchmark/client/keys";
import { Amount, idToText } from "@touchmark/core";
import { proposeSpending, requestValidator, voteOnProposal } from "@touchmark/tasks/internal/governance";
import { keyRequestToJson } from "@touchmark/tasks/internal/identity";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { sampleSize } from "../../support/sample-size.ts";
import { alterResponses, goTo, settled, visit } from "./support/browser.ts";
import { button, card, fill, press, upload } from "./support/controls.ts";
import { clientOf, webDevnet } from "./support/devnet.ts";

const PREVIEW_READS = "**/v1/proofs/entries";
const { actors } = await webDevnet();

/** Values by label. A label that ends in "…" is a list to choose from, and a buffer is a file. */
type Values = Readonly<Record<string, string | Buffer>>;

async function fillProposal(page: Page, kind: string, values: Values): Promise<void> {
  const form = page.getByRole("dialog");
  await form.getByLabel("Kind of proposal").selectOption({ label: kind });
  for (const [label, value] of Object.entries(values)) {
    const field = form.getByLabel(label.replace("…", ""), { exact: true });
    if (typeof value !== "string") await field.setInputFiles(upload("file.txt", value));
    else if (label.endsWith("…")) await field.selectOption({ label: value });
    else await fill(form, { [label]: value });
  }
}

test("the proposal form asks to sign exactly what was entered, and opens a proposal for a payment", async () => {
  const request = await requestValidator(await clientOf("dave"), { signer: signerOf(newKey()) });
  const dave = { Participant: "dave" };
  const cases: readonly (readonly [kind: string, Values, review: string])[] = [
    ["Change a parameter", { "New value": "200" }, "Set fundBps to 200"],
    [
      "Change a parameter",
      { "Parameter…": "Longest hold on money", "New value": "365d" },
      "Set holdMax to 365d",
    ],
    [
      "Grant a role",
      { ...dave, "Role…": "Seal issuer", "Valid for": "3d" },
      "Grant dave the role sealIssuer until",
    ],
    ["Revoke a role", { ...dave, "Role…": "Maker" }, "Revoke the role maker from dave"],
    ["Suspend a participant", dave, "Suspend dave indefinitely"],
    ["Reinstate a participant", dave, "Reinstate dave"],
    ["Stop the recovery of an account", dave, "Stop the recovery of dave"],
    ["Add an arbiter", dave, "Add dave to the list of arbiters"],
    ["Remove an arbiter", dave, "Remove dave from the list of arbiters"],
    [
      "Add a validator",
      { "Validator request": Buffer.from(JSON.stringify(keyRequestToJson(request))) },
      "Add a validator operated by dave",
    ],
    ["Remove a validator", dave, "Remove the validator of dave"],
    [
      "Create a currency",
      { "Currency code": "chf", Issuer: "bank", Attestor: "attestor" },
      "CHF with 2 decimals, issued by bank and attested by attestor",
    ],
    ["Pause a currency", { "Currency…": "EUR" }, "Pause the currency EUR"],
    ["Resume a currency", { "Currency…": "EUR" }, "Resume the currency EUR"],
    ["Disable an operation", { "Operation…": "lot.merge" }, "Disable the operation lot.merge"],
    ["Enable an operation", { "Operation…": "lot.merge" }, "Enable the operation lot.merge"],
  ];
  const page = await visit("/governance?show=parameters", "operator-0");
  await page.getByRole("row", { name: /Longest hold on money.*730 days/ }).waitFor();
  // The ledger would refuse several of these proposals. Without a preview, each one still reaches its review.
  await page.route(PREVIEW_READS, (route) => route.fulfill({ status: 404 }));
  await button(page, "New proposal").click();
  const review = page.locator(".action-dialog");
  for (const [kind, values, text] of cases.slice(0, sampleSize({ quick: 1, full: cases.length }))) {
    await fillProposal(page, kind, values);
    await button(page, "Continue").click();
    await button(review, "Sign").or(review.getByRole("alert")).waitFor();
    expect(await review.innerText()).toContain(text);
    await button(review, "Cancel").click();
    await review.waitFor({ state: "detached" });
  }
  await page.unroute(PREVIEW_READS);
  const payment = { Recipient: "carol", Amount: "0.01 EUR" };
  await fillProposal(page, "Pay from the community fund", {
    ...payment,
    Justification: Buffer.from(randomUUID()),
  });
  await press(page, "Continue");
  await page.getByRole("heading", { name: "Pay carol 0.01 EUR from the community fund" }).waitFor();
  await page.getByText("1 in favour, 0 against").waitFor();
});

test("a member votes against a proposal once, and a node cannot disguise the proposal", async () => {
  const operator = await clientOf("operator-0");
  const [bob, ada] = [actors.account("bob"), actors.account("ada")];
  const document = { name: "reasons.txt", source: bytesSource(Buffer.from(randomUUID())) };
  const { proposal } = await proposeSpending(operator, {
    to: bob,
    amount: Amount.of(2),
    currency: "EUR",
    document,
  });
  // The only operator withdraws its approval, so the proposal stays open.
  await voteOnProposal(operator, { proposal, approves: false, asMember: false });
  const path = `/governance/${idToText("prop", proposal)}`;
  const page = await visit(path, "cy");
  await press(page, "Vote against");
  await card(page, "Members' votes").getByText("the proposal will be vetoed").waitFor();
  await card(page, "Your vote").getByText("You voted against.").waitFor();
  expect(await button(page, /^Vote/).count()).toBe(0);

  const disguise = (text: string) => text.replaceAll(idToText("acct", bob), idToText("acct", ada));
  await alterResponses(page, "**/v1/proposals?*", disguise);
  await goTo(page, "/governance");
  await settled(page);
  expect(await page.locator(`a[href="${path}"]`).innerText()).toBe(
    "Pay bob 0.02 EUR from the community fund",
  );
  await page.getByLabel("Search this list").fill("fund bob");
  await page.waitForURL(/q=fund/);
  await settled(page);
  expect(await page.locator("td:first-child").allInnerTexts()).toEqual([
    "Pay bob 0.02 EUR from the community fund",
  ]);
  await page.getByLabel("Status").selectOption("Carried out");
  await page.getByText("Nothing matches these filters").waitFor();
});
