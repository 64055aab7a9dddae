import { createHash, randomUUID } from "node:crypto";
import { idToText, must } from "@touchmark/core";
import { resolveVersion } from "@touchmark/tasks";
import { readDesignPage } from "@touchmark/tasks/internal/designs";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { asciiStl, BOX_TRIANGLES } from "../../../packages/client/test/catalogue/models.ts";
import { actAs, DESKTOP, goTo, openTab, PHONE, recordRequests, settled, visit } from "./support/browser.ts";
import { button, downloaded, fill, press } from "./support/controls.ts";
import { balanceOf, clientOf, uniqueName } from "./support/devnet.ts";

/** A card loads its image and price only when it is in the window. */
async function checkCardsLoadInView(page: Page): Promise<void> {
  await page.setViewportSize(PHONE);
  await goTo(page, "/");
  const cards = page.locator(".design-card");
  await cards.first().scrollIntoViewIfNeeded();
  await cards
    .first()
    .getByText(/delivered|Price on request/)
    .waitFor();
  await settled(page);
  expect(await cards.last().innerHTML()).not.toMatch(/<img|delivered|Price on request/);
  expect(await button(page, "Download CSV").count()).toBe(0);

  await cards.last().scrollIntoViewIfNeeded();
  await cards
    .last()
    .getByText(/delivered|Price on request/)
    .waitFor();
  await page.setViewportSize(DESKTOP);
}

test("a buyer searches and sorts the catalogue, and follows a remix to its maker", async () => {
  const page = await visit("/unknown", "cy");
  await checkCardsLoadInView(page);
  await goTo(page, "/?q=gear+teeth");
  await page.getByLabel("Sort by").selectOption("Highest royalty");
  const titles = page.locator(".design-card-title");
  await titles.first().filter({ hasText: "Herringbone" }).waitFor();
  await settled(page);
  expect(await titles.allInnerTexts()).toEqual(["Herringbone gear, 24 teeth", "Spur gear, 24 teeth"]);

  const listed = /from (\S+ EUR), delivered/.exec(
    await page.locator(".design-card").first().innerText(),
  )?.[1];
  await titles.first().click();
  await page.locator(".shop-price").getByText(must(listed, "a delivered price")).waitFor();
  await page.getByText("Offers from makers").click();
  await page.getByRole("region", { name: "Offers" }).getByText("10.90 EUR").waitFor();
  await settled(page);
  const text = await page.locator("main").innerText();
  expect(text).toMatch(/To ben\s+1\.10 EUR\s+To ada for Spur gear, 24 teeth\s+0\.40 EUR/);
  expect(text).not.toContain("3D view");

  await page.getByRole("region", { name: "Offers" }).getByRole("link", { name: "mia" }).click();
  await page.getByRole("region", { name: "List of machines" }).getByText("MK4").first().waitFor();
});

test("an open design's image, 3D view and file appear only if they match their digests", async () => {
  const client = await clientOf("cy");
  const { id } = await resolveVersion(client, "Faceted planter");
  const { files, version } = await readDesignPage(client, id);
  const path = `/designs/${idToText("vers", id)}`;
  const page = await visit(path);
  await page.getByAltText("Picture of Faceted planter").waitFor();
  await button(page, "3D view").click();
  await page.getByRole("img", { name: "3D view of Faceted planter" }).locator("canvas").waitFor();
  const saved = await downloaded(page, () => button(page, "Download").click());
  expect(createHash("sha256").update(saved).digest()).toEqual(Buffer.from(version.contentDigest));

  // The first tab keeps the files that it has verified.
  const deceived = await openTab("about:blank");
  // An extra byte leaves the image valid, so only the digest can reveal the change.
  for (const { file } of files.filter((it) => it.role !== "metadata"))
    await deceived.route(`**/v1/files/${idToText("file", file)}/content*`, async (route) => {
      const body = Buffer.concat([await (await route.fetch()).body(), Buffer.of(0)]);
      await route.fulfill({ body, contentType: "application/octet-stream" });
    });
  let downloads = 0;
  deceived.on("download", () => downloads++);
  await deceived.goto(path);
  await button(deceived, "Download").click();
  await deceived.getByRole("alert").waitFor();
  await settled(deceived);
  expect({ downloads, images: await deceived.locator("main img").count() }).toEqual({
    downloads: 0,
    images: 0,
  });
});

test("a dropped file is published without sending its plaintext, a maker pays to decrypt it, and its owner reprices it", async () => {
  const [secret, title] = [randomUUID(), uniqueName("Box")];
  const content = asciiStl(BOX_TRIANGLES).replaceAll("box", secret);
  const page = await visit("/publish", "noor");
  const sent = recordRequests(page);
  const dataTransfer = await page.evaluateHandle(
    `{ const it = new DataTransfer(); it.items.add(new File([${JSON.stringify(content)}], "spacer.stl")); it }`,
  );
  await page.getByLabel("Design file").dispatchEvent("drop", { dataTransfer });
  await page.getByText("10 × 20 × 30 mm").waitFor();
  await fill(page, {
    Title: title,
    "Royalty per unit": "2.50",
    "Access fee": "0.75",
    "Size tolerance (±)": "0.2",
  });
  await press(page, "Publish");
  await page.getByAltText(`Picture of ${title}`).waitFor();
  await page.getByText(/width: 9.8\smm to 10.2\smm/).waitFor();

  const wasSent = (text: string) =>
    sent.some((it) => it.includes(text) || it.includes(Buffer.from(text).toString("hex")));
  // The public title and the ciphertext's header show that the uploads were captured.
  expect([title, "age-encryption.org", secret, "endfacet"].filter(wasSent)).toEqual([
    title,
    "age-encryption.org",
  ]);

  const max = await clientOf("max");
  const { free } = await balanceOf(max);
  await actAs(page, "max");
  expect((await downloaded(page, () => press(page, "Download"))).toString()).toBe(content);
  expect((await balanceOf(max)).free).toBe(free - 75);

  await goTo(page, "/my/designs", "noor");
  const row = page.getByRole("listitem").filter({ hasText: title });
  await button(row, /^Change royalty/).click();
  await fill(row, { "New royalty per unit": "3.25" });
  await press(row, "Continue");
  await row.getByText("3.25 EUR").waitFor();
});
