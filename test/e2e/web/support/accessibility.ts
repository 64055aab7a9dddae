import { join } from "node:path";
import axe from "axe-core";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { sampleSize } from "../../../support/sample-size.ts";
import { DESKTOP, overflowOf, PHONE } from "./browser.ts";

/** Together they cover both widths and both themes. */
export const VIEWS = [
  { name: "phone-dark", size: PHONE, colorScheme: "dark" },
  { name: "desktop-light", size: DESKTOP, colorScheme: "light" },
] as const;

export async function axeViolations(page: Page): Promise<readonly string[]> {
  await page.evaluate(`if (window.axe === undefined) { ${axe.source} }`);
  const { violations } = await page.evaluate<axe.AxeResults>("axe.run({ resultTypes: ['violations'] })");
  return violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html}`));
}

/**
 * Checks for axe violations and sideways scrolling, in one view. `pnpm test:long` checks both.
 * SCREENSHOTS names a directory for a picture of each view.
 */
export async function checkLayout(
  page: Page,
  name: string,
  quickView: (typeof VIEWS)[number] = VIEWS[0],
): Promise<void> {
  const { SCREENSHOTS } = process.env;
  for (const view of sampleSize({ quick: [quickView], full: [...VIEWS] })) {
    const label = `${name} ${view.name}`;
    await page.setViewportSize(view.size);
    await page.emulateMedia({ colorScheme: view.colorScheme });
    expect.soft(await axeViolations(page), label).toEqual([]);
    expect.soft(await overflowOf(page), label).toBe(0);
    if (SCREENSHOTS === undefined) continue;
    await page.locator(".toasts > *").first().waitFor({ state: "detached" });
    // The top bar is sticky, and would cover the middle of a scrolled page.
    await page.evaluate("scrollTo(0, 0)");
    await page.screenshot({
      path: join(SCREENSHOTS, `${label.replaceAll(/\W+/g, "-")}.png`),
      fullPage: true,
    });
  }
  await page.setViewportSize(DESKTOP);
  await page.emulateMedia({ colorScheme: "light" });
}
