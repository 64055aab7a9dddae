/** Checks pages for errors, accessibility, layout and CSV downloads. `pnpm test:long` checks every page in both views. */
import { parse } from "csv-parse/sync";
import type { Page } from "playwright-core";
import { afterAll, expect, test } from "vitest";
import { routePatterns } from "../../../packages/web/test/route-patterns.ts";
import { END_TO_END_DOMAINS } from "../../support/domains/domains.ts";
import { sampleSize } from "../../support/sample-size.ts";
import { axeViolations, checkLayout, VIEWS } from "./support/accessibility.ts";
import { openTab, settled, visit } from "./support/browser.ts";
import { button, savedText } from "./support/controls.ts";
import { webDevnet } from "./support/devnet.ts";
import { ALL_PATHS, demoPaths, PAGES, readPage } from "./support/pages.ts";

const SAMPLE: typeof PAGES = {
  cy: ["/designs/:version", "/orders/:order", ...END_TO_END_DOMAINS.flatMap((it) => it.samplePages ?? [])],
  mia: ["/workshop", "/workshop/jobs"],
};

const { actors, servers } = await webDevnet();
const pathOf = await demoPaths(actors);
afterAll(() => servers.stop());

test("the list of pages has every route of the app", () => {
  const shapeOf = (path: string) => path.replace(/\?.*/, "").replace(/:\w+|(?<=^\/tasks\/).+/g, ":id");
  const listed = ALL_PATHS.map(shapeOf);
  const routes = routePatterns().map(shapeOf);
  expect(routes).toContain("/");
  expect(routes.filter((it) => !listed.includes(it))).toEqual([]);
});

/** Every table of five rows or more has a download, with complete ids and loaded values. */
async function checkCsvDownloads(page: Page, name: string): Promise<void> {
  const buttons = await button(page, "Download CSV").all();
  const tables = page.locator("table.table:visible:has(> tbody > tr:nth-child(5))");
  expect.soft(buttons.length, name).toBeGreaterThanOrEqual(await tables.count());
  for (const it of buttons) {
    const text = await savedText(it);
    await button(page, "Preparing CSV…").waitFor({ state: "detached" });
    expect.soft(parse(text, { bom: true }).length, name).toBeGreaterThan(1);
    expect.soft(text, name).not.toMatch(/Unavailable|\[object|undefined|\w…\w|\b[a-z]{3,4}1[a-z0-9]{8}\b/);
  }
}

test.each(Object.entries(sampleSize({ quick: SAMPLE, full: PAGES })))(
  "the pages of %j have no error, no axe violation and no sideways scrolling, and their lists download as CSV",
  async (name, patterns) => {
    // The registrar's page lists the applications on its server.
    if (name === "registrar") await servers.start();
    const page = await visit("/unknown", name);
    for (const [at, pattern] of patterns.entries()) {
      await readPage(page, await pathOf(pattern));
      await checkCsvDownloads(page, pattern);
      await checkLayout(page, `${name || "visitor"} ${pattern}`, VIEWS[at % VIEWS.length]);
    }
  },
);

test("a keyboard user skips the navigation, opens a dialog, and returns to its button", async () => {
  await visit("/unknown", "cy");
  // The focus starts at the top only in a new document.
  const page = await openTab("/balances");
  await settled(page);
  const focused = page.locator(":focus");
  await page.keyboard.press("Tab");
  expect(await focused.innerText()).toBe("Skip to content");
  // The first button on the page gives test money, and the second opens the dialog.
  for (const key of ["Enter", "Tab", "Tab"]) await page.keyboard.press(key);
  const opener = await page.locator("main button:focus").innerText();
  await page.keyboard.press("Enter");
  await page.locator("dialog :focus").waitFor();
  // A planted violation shows that axe can fail.
  await page.evaluate("document.querySelector('dialog').append(document.createElement('button'))");
  expect(await axeViolations(page)).toEqual(["button-name: <button></button>"]);
  await page.keyboard.press("Escape");
  await page.getByRole("dialog").waitFor({ state: "detached" });
  expect(await focused.innerText()).toBe(opener);
});
