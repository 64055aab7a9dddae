import { keyRequestToJson, newKey, requestValidator, signerOf } from "@touchmark/client";
import { expect, test } from "vitest";
import { useBrowser } from "./support/browser.ts";
import { clientOf } from "./support/devnet.ts";
import { fillProposal, type Values } from "./support/proposal-form.ts";

const open = useBrowser();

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
    await fillProposal(page, kind, values);
    await page.getByRole("button", { name: "Continue" }).click();
    await review.getByRole("button", { name: "Sign", exact: true }).or(review.getByRole("alert")).waitFor();
    expect(await review.innerText()).toContain(text);
    await review.getByRole("button", { name: "Cancel" }).click();
    await review.waitFor({ state: "detached" });
  }
});
