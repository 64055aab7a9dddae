import { idToText, keyRequestToJson, newKey, requestValidator, signerOf } from "@touchmark/client";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { actAs, alterResponses, card, perform, settled, useBrowser } from "./support/browser.ts";
import { clientOf } from "./support/devnet.ts";

const open = useBrowser();

/** Values by label. A label that ends in "…" is a list to choose from, and a buffer is a file. */
type Values = Readonly<Record<string, string | Buffer>>;

async function fill(page: Page, kind: string, values: Values): Promise<void> {
  const form = page.getByRole("dialog");
  await form.getByLabel("Kind of proposal").selectOption({ label: kind });
  for (const [label, value] of Object.entries(values)) {
    const field = form.getByLabel(label.replace("…", ""), { exact: true });
    if (typeof value !== "string")
      await field.setInputFiles({ name: "file.txt", mimeType: "text/plain", buffer: value });
    else if (label.endsWith("…")) await field.selectOption({ label: value });
    else await field.fill(value);
  }
}

test("N-293 an operator proposes a payment, a member votes against it once, and a node cannot disguise it", async () => {
  const page = await open("/governance", { as: "operator-0" });
  await page.getByRole("button", { name: "New proposal" }).click();
  const Justification = Buffer.from(`Grant ${crypto.randomUUID()}`);
  await fill(page, "Pay from the community fund", {
    Recipient: "carol",
    "Currency…": "EUR",
    Amount: "0.01",
    Justification,
  });
  await perform(page.getByRole("button", { name: "Continue" }));
  const title = "Pay carol 0.01 EUR from the community fund";
  await page.getByRole("heading", { name: title }).waitFor();
  await page.getByRole("link", { name: "Open the document" }).waitFor();
  await page.getByText("1 in favour, 0 against").waitFor();
  const path = new URL(page.url()).pathname;
  await perform(
    page.getByRole("region", { name: "As an operator" }).getByRole("button", { name: "Vote against" }),
  );
  await page.getByText("0 in favour, 1 against").waitFor();

  await actAs(page, "cy");
  await page.getByRole("region", { name: "As an operator" }).waitFor({ state: "detached" });
  await perform(page.getByRole("button", { name: "Vote against" }));
  await card(page, "Members' votes").getByText("the proposal will be vetoed").waitFor();
  await page.getByText("You voted against.").first().waitFor();
  expect(await page.getByRole("button", { name: /^Vote/ }).count()).toBe(0);

  const [carol, ada] = await Promise.all(
    ["carol", "ada"].map(async (it) => idToText("acct", await (await clientOf(it)).me())),
  );
  await alterResponses(page, "**/v1/proposals?*", (text) => text.replaceAll(`${carol}`, `${ada}`));
  await page.goto("/governance");
  await settled(page);
  expect(await page.locator(`a[href="${path}"]`).innerText()).toBe(title);
  expect(await page.getByRole("button", { name: "New proposal" }).count()).toBe(0);
});

test("N-293 the form for each other kind of proposal asks to sign exactly what was entered", async () => {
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
      { ...dave, "Role…": "Seal issuer", "Valid for": "3" },
      "Grant dave the role sealIssuer until",
    ],
    ["Withdraw a role", { ...dave, "Role…": "Maker" }, "Withdraw the role maker from dave"],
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
    [
      "Activate a ledger version",
      { "Ledger version": "2", "First block": "900000" },
      "version 2 at height 900000",
    ],
  ];
  const page = await open("/governance?show=parameters", { as: "operator-0" });
  await page.getByRole("row", { name: /Longest hold on money.*730 days/ }).waitFor();
  await page.getByRole("button", { name: "New proposal" }).click();
  const review = page.locator(".action-dialog");
  for (const [kind, values, text] of cases) {
    await fill(page, kind, values);
    await page.getByRole("button", { name: "Continue" }).click();
    await review.getByRole("button", { name: "Sign", exact: true }).or(review.getByRole("alert")).waitFor();
    expect(await review.innerText()).toContain(text);
    await review.getByRole("button", { name: "Cancel" }).click();
    await review.waitFor({ state: "detached" });
  }
});
