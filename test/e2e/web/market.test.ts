import { createHash, randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import {
  Amount,
  balances,
  bytesSource,
  type DesignOptions,
  designVersions,
  idToText,
  mayRemix,
  publishDesign,
  readDesignPage,
  resolveVersion,
} from "@touchmark/client";
import { must } from "@touchmark/core";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { asciiStl, BOX_TRIANGLES } from "../../../packages/client/test/catalogue/models.ts";
import { perform, settled, useBrowser } from "./support/browser.ts";
import { clientOf } from "./support/devnet.ts";

const open = useBrowser();

/** A box of 10 × 20 × 30 mm, whose solid has the given name. */
function boxNamed(name: string): string {
  return asciiStl(BOX_TRIANGLES).replaceAll("box", name);
}

async function publishBox(options: DesignOptions) {
  const file = { name: "box.stl", source: bytesSource(Buffer.from(boxNamed(randomUUID()))) };
  return await publishDesign(await clientOf("noor"), { ...options, file, currency: "EUR" });
}

async function downloaded(page: Page, start: () => Promise<void>): Promise<Buffer> {
  const [download] = await Promise.all([page.waitForEvent("download"), start()]);
  return readFileSync(await download.path());
}

test("N-274 a visitor filters the catalogue, reloads it, and follows a remix to its maker", async () => {
  const page = await open("/");
  await page.getByLabel("Search", { exact: true }).fill("gear teeth");
  await page.getByLabel("Sort by").selectOption("Highest royalty");
  await page.reload();
  await settled(page);
  const titles = page.locator(".design-card-title");
  expect(await titles.allInnerTexts()).toEqual(["Herringbone gear, 24 teeth", "Spur gear, 24 teeth"]);
  expect(await page.locator("main").innerText()).toContain("comes from the node's index");

  await titles.first().click();
  await page.getByText("From 10.90 EUR").waitFor();
  await settled(page);
  const text = await page.locator("main").innerText();
  expect(text).toMatch(/To ben\s+1\.35 EUR\s+To ada for Spur gear, 24 teeth\s+0\.15 EUR/);
  expect(text).not.toContain("3D view");

  await page.getByRole("region", { name: "Offers" }).getByRole("link", { name: "mia" }).click();
  await page.getByRole("region", { name: "List of machines" }).getByText("MK4").first().waitFor();
});

test("N-270 N-271 N-272 an open design's image, 3D view and file appear only if they match their digests", async () => {
  const client = await clientOf("cy");
  const { id } = await resolveVersion(client, "Faceted planter");
  const { files, version } = await readDesignPage(client, id);
  const page = await open(`/designs/${idToText("vers", id)}`);
  await page.getByAltText("Picture of Faceted planter").waitFor();
  await page.getByRole("button", { name: "3D view" }).click();
  await page.getByRole("img", { name: "3D view of Faceted planter" }).locator("canvas").waitFor();
  const button = page.getByRole("button", { name: "Download", exact: true });
  const saved = await downloaded(page, () => button.click());
  expect(createHash("sha256").update(saved).digest()).toEqual(Buffer.from(version.contentDigest));

  // An extra byte leaves the image valid, so only the digest can reveal the change.
  for (const { file } of files.filter((it) => it.role !== "metadata"))
    await page.route(`**/v1/files/${idToText("file", file)}/content*`, async (route) => {
      const body = Buffer.concat([await (await route.fetch()).body(), Buffer.of(0)]);
      await route.fulfill({ body, contentType: "application/octet-stream" });
    });
  let downloads = 0;
  page.on("download", () => downloads++);
  await page.reload();
  await button.click();
  await page.getByRole("alert").waitFor();
  await settled(page);
  expect({ downloads, images: await page.locator("main img").count() }).toEqual({ downloads: 0, images: 0 });
});

test("N-273 N-272 a dropped file is published without sending its plaintext, and a maker pays to decrypt it", async () => {
  const [secret, title] = [randomUUID(), `Spacer ${randomUUID()}`];
  const content = boxNamed(secret);
  const page = await open("/publish", { as: "noor" });
  const sent: string[] = [];
  page.on("request", (it) => sent.push(`${it.url()} ${it.postDataBuffer()?.toString("latin1")}`));
  const dataTransfer = await page.evaluateHandle(
    `{ const it = new DataTransfer(); it.items.add(new File([${JSON.stringify(content)}], "spacer.stl")); it }`,
  );
  await page.getByLabel("Design file").dispatchEvent("drop", { dataTransfer });
  await page.getByText("10 × 20 × 30 mm").waitFor();
  const fields = {
    Title: title,
    "Royalty per unit": "2.50",
    "Access fee": "0.75",
    Material: "PLA",
    "Minimum weight": "5",
    "Maximum weight": "9",
    "Size tolerance (±)": "0.2",
  };
  for (const [label, value] of Object.entries(fields))
    await page.getByLabel(label, { exact: true }).fill(value);
  await perform(page.getByRole("button", { name: "Publish", exact: true }));
  await page.getByAltText(`Picture of ${title}`).waitFor();
  await page.getByText(/Width: 9.8 ?mm to 10.2 ?mm/).waitFor();

  const wasSent = (text: string) =>
    sent.some((it) => it.includes(text) || it.includes(Buffer.from(text).toString("hex")));
  // The public title and the ciphertext's header show that the uploads were captured.
  expect([title, "age-encryption.org", secret, "endfacet"].map(wasSent)).toEqual([true, true, false, false]);

  const max = await clientOf("max");
  const balance = async () =>
    must(await max.get(balances, { account: await max.me(), currency: "EUR" }), "a balance").free;
  const before = await balance();
  const makersPage = await open(page.url(), { as: "max" });
  const button = makersPage.getByRole("button", { name: "Download", exact: true });
  const saved = await downloaded(makersPage, () => perform(button));
  expect(saved.toString()).toBe(content);
  expect(before - (await balance())).toBe(75);
});

test("an owner reprices a private design, licenses a maker, approves a remix and retires it", async () => {
  const title = `Jig ${randomUUID()}`;
  const { version } = await publishBox({
    title,
    price: Amount.of(100),
    policy: "private",
    remix: "approval",
  });
  const page = await open("/my/designs", { as: "noor" });
  const row = page.getByRole("listitem").filter({ hasText: title });
  const submit = async (action: string, label: string, value: string) => {
    await row.getByRole("button", { name: action }).click();
    await row.getByLabel(label, { exact: true }).fill(value);
    await perform(row.getByRole("button", { name: "Continue" }));
  };
  await submit("Change royalty", "New royalty per unit", "3.25");
  await row.getByText("3.25 EUR").waitFor();
  await submit("Grant licence", "Maker", "mia");
  await page.getByRole("row").filter({ hasText: title }).getByText("0 of 10").waitFor();
  const ben = await clientOf("ben");
  const mayBenRemix = async () => mayRemix(ben, version, await ben.require(designVersions, version));
  expect(await mayBenRemix()).toBe(false);
  await submit("Approve remix", "Designer", "ben");
  expect(await mayBenRemix()).toBe(true);
  await perform(row.getByRole("button", { name: "Retire" }));
  await row.getByText("Retired").waitFor();
});
