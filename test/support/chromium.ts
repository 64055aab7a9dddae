import { existsSync } from "node:fs";
import { delimiter, resolve } from "node:path";
import { type Browser, chromium, type Page } from "playwright-core";
import { onTestFinished } from "vitest";
import { countPage } from "./e2e-record/counter.ts";

/** The headless shell is the same engine without the browser's own interface, so it uses less CPU. */
const NAMES = ["chromium-headless-shell", "chromium"];

/** Set CHROMIUM to the browser's name or path if it is not found. */
export function launchChromium(): Promise<Browser> {
  const { CHROMIUM, PATH = "" } = process.env;
  const executablePath = (CHROMIUM === undefined ? NAMES : [CHROMIUM])
    .flatMap((name) => PATH.split(delimiter).map((directory) => resolve(directory, name)))
    .find((path) => existsSync(path));
  if (executablePath === undefined) throw new Error("Chromium was not found. Install it, or set CHROMIUM.");
  // Compositing on an emulated GPU costs more than compositing in software. WebGL still works.
  return chromium.launch({ executablePath, args: ["--disable-gpu-compositing"] });
}

/** An empty page in its own browser, which closes after the test. */
export async function blankPage(): Promise<Page> {
  countPage();
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  return await browser.newPage();
}
