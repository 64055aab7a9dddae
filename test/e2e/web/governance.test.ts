import { idToText } from "@touchmark/client";
import { expect, test } from "vitest";
import { actAs, alterResponses, card, perform, settled, useBrowser } from "./support/browser.ts";
import { clientOf } from "./support/devnet.ts";
import { fillProposal } from "./support/proposal-form.ts";

const open = useBrowser();

test("N-293 an operator proposes a payment, a member votes against it once, and a node cannot disguise it", async () => {
  const page = await open("/governance", { as: "operator-0" });
  await page.getByRole("button", { name: "New proposal" }).click();
  const Justification = Buffer.from(`Grant ${crypto.randomUUID()}`);
  await fillProposal(page, "Pay from the community fund", {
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
