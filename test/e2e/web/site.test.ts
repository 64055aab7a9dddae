import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { ROOT } from "../../../scripts/site/pages.ts";
import { blankPage } from "../../support/chromium.ts";
import { scratchDirectory } from "../../support/devnet.ts";
import { sampleSize } from "../../support/sample-size.ts";

const ORIGIN = "http://localhost";
const BASE = "/manual/";
/** `pnpm test:long` builds every page. test/gates/links.test.ts checks the links of all pages. */
const SITE_PAGES = sampleSize({ quick: "^/(index|start/|guide/followers)", full: "" });

test("the documentation site has starting pages, search and diagrams, and loads nothing from elsewhere", async () => {
  const directory = scratchDirectory();
  const env = { PATH: process.env["PATH"], SITE_BASE: BASE, SITE_PAGES };
  await promisify(execFile)(process.execPath, [join(ROOT, "scripts/site.ts"), directory], { env });

  const page = await blankPage();
  page.setDefaultTimeout(60_000);
  const missing: string[] = [];
  await page.route("**", (route) => {
    const url = route.request().url();
    const path = join(directory, url.replace(ORIGIN + BASE, "").replace(/(?<=^|\/)$/, "index.html"));
    if (existsSync(path)) return route.fulfill({ path });
    missing.push(url);
    return route.abort();
  });

  await page.goto(ORIGIN + BASE);
  for (const user of ["Operators", "Traders", "Developers", "Load testers", "Researchers"]) {
    await page.locator(".VPSidebar").getByRole("link", { name: user }).click();
    await page.getByRole("heading", { level: 1, name: `For ${user}` }).waitFor();
  }

  await page.getByRole("button", { name: "Search" }).click();
  await page.getByRole("searchbox").fill("running followers");
  await page.locator(".VPLocalSearchBox a[href*='/guide/followers.html']").first().click();
  await page.locator("pre.mermaid svg").waitFor();
  expect(missing).toEqual([]);
});
