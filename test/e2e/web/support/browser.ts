/**
 * Opens the web app in Chromium. Loading the app costs more than most forms do. A worker therefore keeps one tab,
 * which changes its page and its participant without a reload.
 */
import type { Browser, BrowserContext, Locator, Page } from "playwright-core";
import { expect, onTestFinished } from "vitest";
import { launchChromium } from "../../../support/chromium.ts";
import { countPage } from "../../../support/e2e-record/counter.ts";
import { webDevnet } from "./devnet.ts";
import type { PageWindow } from "./page-window.ts";

declare const window: PageWindow;

/** Only catches a page that hangs, so it leaves room for a slow host. */
const TIMEOUT_MS = 60_000;
/** The "not found" page, which reads no records. */
const IDLE_PAGE = "/unknown";
/** The node serves the passport as a separate document. */
const PASSPORT_PATH = /^\/(?:p|01)\//;
const NEXT_FRAME = "new Promise((resolve) => requestAnimationFrame(resolve))";
/** Safari before version 27 lacks these, so the app must work without them. */
const REMOVE_STREAM_ITERATION = `delete ReadableStream.prototype[Symbol.asyncIterator];
  delete ReadableStream.prototype.values;
  delete ReadableStream.from;`;

export const DESKTOP = { width: 1_280, height: 860 };
export const PHONE = { width: 390, height: 844 };

/** The browser exits with the worker. */
let browser: Promise<Browser> | undefined;
let sharedTab: Page | undefined;
const problems: string[] = [];

async function newTab(origin: string): Promise<Page> {
  browser ??= launchChromium();
  // Without a GPU, every frame of a spinner costs CPU time.
  const options = { baseURL: origin, viewport: DESKTOP, timezoneId: "UTC", reducedMotion: "reduce" } as const;
  const context = await (await browser).newContext(options);
  context.setDefaultTimeout(TIMEOUT_MS);
  await context.addInitScript(REMOVE_STREAM_ITERATION);
  watchForProblems(context);
  return await context.newPage();
}

/** Every test fails on an uncaught exception, a blocked script, a script's alert or a request to another host. */
function watchForProblems(context: BrowserContext): void {
  context.on("weberror", (it) => problems.push(`uncaught: ${it.error().stack}`));
  context.on("console", (it) => {
    if (/Content Security Policy|Trusted ?(?:Type|HTML|Script)/.test(it.text())) problems.push(it.text());
  });
  context.on("dialog", (it) => {
    problems.push(`${it.type()}: ${it.message()}`);
    void it.dismiss();
  });
  context.on("request", (it) => {
    const { protocol, hostname } = new URL(it.url());
    if (protocol.startsWith("http") && !["127.0.0.1", "localhost"].includes(hostname))
      problems.push(`request to ${it.url()}`);
  });
}

function afterTest(cleanUp: (hasFailed: boolean) => Promise<void>): void {
  onTestFinished(async ({ task }) => {
    await cleanUp(task.result?.state === "fail");
    expect(problems.splice(0)).toEqual([]);
  });
}

async function getSharedTab(): Promise<Page> {
  if (sharedTab?.isClosed() !== false) sharedTab = await newTab((await webDevnet()).url);
  return sharedTab;
}

/** Shows a page in the worker's tab, as a devnet participant or as a visitor. Call it once in a test. */
export async function visit(path: string, as = ""): Promise<Page> {
  countPage();
  const page = await getSharedTab();
  afterTest(async (hasFailed) => {
    if (hasFailed || (await page.locator("dialog").count()) > 0) return await page.context().close();
    await page.unrouteAll({ behavior: "ignoreErrors" });
    await page.setViewportSize(DESKTOP);
    await page.emulateMedia({ colorScheme: "light" });
    await navigate(page, IDLE_PAGE);
  });
  await goTo(page, path, as);
  return page;
}

/** Loads a document in a second tab, which shares the cache and the storage of the worker's tab. */
export async function openTab(url: string): Promise<Page> {
  countPage();
  const page = await (await getSharedTab()).context().newPage();
  afterTest(() => page.close());
  await page.goto(url);
  return page;
}

/** Opens a page with empty storage, for a test that stores keys, sets the clock or uses another node. */
export async function openBrowser(origin: string, path: string, as?: string): Promise<Page> {
  countPage();
  const page = await newTab(origin);
  afterTest(() => page.context().close());
  await goTo(page, path, as);
  return page;
}

/** Follows an address as a link would. With `as`, it first changes the participant. "" is a visitor. */
export async function goTo(page: Page, path: string, as?: string): Promise<void> {
  if (as !== undefined) {
    await navigate(page, IDLE_PAGE);
    await actAs(page, as);
  }
  await navigate(page, path);
}

async function navigate(page: Page, path: string): Promise<void> {
  if (PASSPORT_PATH.test(path) || (await page.locator(".shell").count()) === 0) {
    await page.goto(path);
    return;
  }
  // The main chain's router listens to the first event, and a channel's router to the second.
  await page.evaluate(`history.pushState(null, "", ${JSON.stringify(path)});
    for (const type of ["popstate", "hashchange"]) dispatchEvent(new Event(type));
    ${NEXT_FRAME}`);
}

/** Uses the devnet's switcher. "" is a visitor. */
export async function actAs(page: Page, name: string): Promise<void> {
  const switcher = page.getByLabel("Act as");
  if ((await switcher.inputValue()) === name) return;
  await switcher.selectOption(name);
  await page.locator(name === "" ? ".join-link" : `[aria-label="Account menu for ${name}"]`).waitFor();
}

/** By default, Playwright checks a condition on every frame, which makes Chromium render continuously. */
export const PAGE_POLLING = { polling: 25 };

/** Waits until the element appears. */
export async function expectVisible(element: Locator): Promise<void> {
  await expect(element.waitFor()).resolves.toBeUndefined();
}

/** Waits until the page has rendered and nothing on it is loading. */
export async function settled(page: Page): Promise<void> {
  await page.waitForFunction(
    // The page's Content Security Policy forbids evaluating a string here.
    () => {
      const { document } = window;
      return document.querySelector("h1, [role=alert]") && !document.querySelector("[aria-busy=true]");
    },
    undefined,
    PAGE_POLLING,
  );
}

/** Plays a dishonest node. A later call for the same URLs replaces an earlier one. */
export async function alterResponses(
  page: Page,
  urls: string,
  alter: (body: string) => string,
): Promise<void> {
  await page.route(urls, async (route) => {
    const response = await route.fetch().catch(() => undefined);
    // The page can close while one of its live reads is under way.
    const body = await response?.text().catch(() => undefined);
    if (response !== undefined && body !== undefined) await route.fulfill({ response, body: alter(body) });
  });
}

/** Collects the URL, headers and body of every request until the test ends. The body appears as text and as hex. */
export function recordRequests(page: Page): readonly string[] {
  const sent: string[] = [];
  page.on("request", (it) => {
    const body = it.postDataBuffer();
    sent.push(
      `${it.url()} ${JSON.stringify(it.headers())} ${body?.toString("latin1")} ${body?.toString("hex")}`,
    );
  });
  onTestFinished(() => void page.removeAllListeners("request"));
  return sent;
}

/** By how many pixels the page is wider than the window, once charts have adapted to its size. */
export function overflowOf(page: Page): Promise<number> {
  return page.evaluate(`${NEXT_FRAME}.then(() => ${NEXT_FRAME})
    .then(() => document.documentElement.scrollWidth - document.documentElement.clientWidth)`);
}
