import { randomUUID } from "node:crypto";
import { expect, test } from "vitest";
import { asciiStl, BOX_TRIANGLES } from "../../../packages/client/test/catalogue/models.ts";
import { actAs, settled, useBrowser } from "./support/browser.ts";
import { join } from "./support/membership.ts";
import { press, submitForm } from "./support/production.ts";
import { amountsIn } from "./support/trade.ts";

const open = useBrowser();

/** Every step is a click or a form. After the first page, the test reaches each page by a link. */
test("a newcomer joins, publishes a design, has it made, sealed and delivered, and opens its passport", async () => {
  const run = randomUUID().slice(0, 8);
  const [name, title, serial] = [`Nora ${run}`, `Shelf foot ${run}`, `FOOT-${run}`];
  const page = await open("/");
  const follow = (link: string | RegExp) => page.getByRole("link", { name: link }).first().click();
  const fill = (label: string, value: string) => page.getByLabel(label, { exact: true }).fill(value);
  const openFromInbox = async (participant: string): Promise<void> => {
    await actAs(page, participant);
    await follow(/^Inbox/);
    await follow(title);
  };

  await follow(/^Join/);
  await join(page, name, ["Designer"]);
  await page.getByRole("button", { name: "Get test money" }).click();
  await page.getByText("You received test money.").waitFor();

  await follow("Publish a design");
  const model = Buffer.from(asciiStl(BOX_TRIANGLES).replaceAll("box", run));
  await page
    .getByLabel("Design file")
    .setInputFiles({ name: "foot.stl", mimeType: "model/stl", buffer: model });
  await page.getByText("10 × 20 × 30 mm").waitFor();
  await fill("Title", title);
  await fill("Royalty per unit", "2.50");
  await fill("Material", "PLA");
  await fill("Minimum weight", "5");
  await fill("Maximum weight", "9");
  await fill("Size tolerance (±)", "0.2");
  await page.getByRole("button", { name: "Publish", exact: true }).click();
  await page.getByRole("dialog").getByText("2.50 EUR").waitFor();
  await page.getByRole("dialog").getByRole("button", { name: "Cancel" }).click();
  await press(page, "Publish");

  await follow(/^Order$/);
  const makers = page.getByLabel("Maker", { exact: true });
  await makers.selectOption({ label: await makers.getByRole("option", { name: /^mia\b/ }).innerText() });
  await fill("Price per unit", "20");
  await page.getByRole("radio", { name: /^Sealed and inspected/ }).check();
  await fill("Inspector", "ivo");
  await press(page, "Review the order");
  await page.getByRole("heading", { name: "Waiting for mia to accept" }).waitFor();

  await openFromInbox("mia");
  await press(page, "Accept the order");
  await submitForm(page, "Start a job");
  await submitForm(page, "Finish the job", { "Serial numbers": serial });
  await press(page, "Attach seals");

  await openFromInbox("ivo");
  await submitForm(page, "Record an inspection", { width: "10.1", depth: "19.95", height: "30" });
  await press(page, "Scan and activate");

  await openFromInbox("mia");
  await press(page, "Ship the order");

  await openFromInbox(name);
  await press(page, "Scan, receive and pay");
  expect(await amountsIn(page, "Paid out")).toEqual([
    "Maker mia 17.20 EUR",
    `Designer's royalty ${name} 2.50 EUR`,
    "Community fund 0.30 EUR",
    "Total 20.00 EUR",
  ]);
  await follow("Balances");
  await page.getByText("982.50 EUR").first().waitFor();

  await follow("My products");
  await follow(`Passport of ${serial}`);
  await page.getByText("Genuine record", { exact: true }).waitFor();
  await settled(page);
  const passport = await page.locator("main").innerText();
  for (const text of [title, serial, name, "mia", "10.1 mm", "PLA", "The item itself was not checked"])
    expect(passport).toContain(text);
});
