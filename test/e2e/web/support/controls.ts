/** Finds and operates the controls of the app. */
import { readFileSync } from "node:fs";
import type { Locator, Page } from "playwright-core";
import { PAGE_POLLING } from "./browser.ts";
import type { PageWindow } from "./page-window.ts";

declare const window: PageWindow;

export function button(scope: Page | Locator, name: string | RegExp): Locator {
  return scope.getByRole("button", { name, exact: true });
}

/** The card with this heading. */
export function card(page: Page, title: string): Locator {
  return page.locator(".card", { has: page.getByRole("heading", { name: title, exact: true }) });
}

/** Runs in the page. A dialog can open after its code has loaded, and can close again within one frame. */
const AWAIT_DIALOG = `{
  const check = () => {
    globalThis.isAwaitingDialog = document.querySelector(".action-dialog") === null;
    if (!globalThis.isAwaitingDialog) observer.disconnect();
  };
  const observer = new MutationObserver(check);
  observer.observe(document.body, { childList: true, subtree: true });
  check();
}`;

/** Clicks a button that starts an action, and signs until the action has finished. Throws the action's error. */
export async function press(scope: Page | Locator, name: string | RegExp): Promise<void> {
  const trigger = button(scope, name);
  // This closes the list of a picker, which could cover the button.
  await trigger.focus();
  await trigger.page().evaluate(AWAIT_DIALOG);
  await trigger.click();
  await signUntilDone(trigger.page());
}

async function signUntilDone(page: Page): Promise<void> {
  for (;;) {
    // A locator would check less and less often, and so wait longer than necessary.
    const state = await page.waitForFunction(
      () => {
        const dialog = window.document.querySelector(".action-dialog");
        const fieldError = window.document.querySelector(".field-error")?.innerText;
        if (dialog === null) return !window.isAwaitingDialog && (fieldError ?? "done");
        const canSign = dialog.querySelector("[type=submit]")?.textContent === "Sign";
        return dialog.querySelector("[role=alert]")?.innerText ?? (canSign && "sign");
      },
      undefined,
      PAGE_POLLING,
    );
    const step = await state.jsonValue();
    if (step === "done") return;
    if (step !== "sign") throw new Error(`${step}`);
    await page.locator(".action-dialog [type=submit]").click();
  }
}

function fieldNamed(scope: Page | Locator, name: string, exact: boolean): Locator {
  return scope.getByLabel(name, { exact }).or(scope.getByRole("group", { name, exact: true }));
}

/** Enters a value in the notation of a command. Each line, such as "width=40mm", fills one row of a group. */
async function enter(control: Locator, value: string): Promise<void> {
  const tag = await control.evaluate((it) => it.tagName);
  if (tag === "SELECT") await control.selectOption(value);
  else if (tag === "FIELDSET") {
    for (const [index, line] of value.split("\n").entries()) {
      const row = control.locator(".form-row").nth(index);
      if ((await row.count()) === 0) await button(control, /^Add a /).click();
      for (const [at, cell] of line.split(/=|\.\.|\/(?=\d)| at | by /).entries())
        await enter(row.locator(".input:not(.unit-input)").nth(at), cell);
    }
  } else {
    await control.fill(value);
    if ((await control.getAttribute("role")) === "combobox") await control.blur();
  }
}

/** Fills in the fields with these labels. */
export async function fill(scope: Page | Locator, fields: Readonly<Record<string, string>>): Promise<void> {
  for (const [label, value] of Object.entries(fields)) await enter(fieldNamed(scope, label, true), value);
}

/** Presses a button that opens a form, fills in the fields whose labels contain these texts, and signs. */
export async function submitForm(
  scope: Page | Locator,
  name: string,
  fields: Readonly<Record<string, string>> = {},
): Promise<void> {
  const opener = button(scope, name);
  const dialog = opener.page().locator("dialog");
  await opener.click();
  for (const [label, value] of Object.entries(fields))
    await enter(fieldNamed(dialog, label, false).first(), value);
  await press(dialog, "Continue");
}

/** A file for `setInputFiles`. */
export function upload(name: string, content: string | Uint8Array, mimeType = "text/plain") {
  return { name, mimeType, buffer: Buffer.from(content) };
}

/** The content of the file that `start` makes the page save. */
export async function downloaded(page: Page, start: () => Promise<unknown>): Promise<Buffer> {
  const [download] = await Promise.all([page.waitForEvent("download"), start()]);
  return readFileSync(await download.path());
}

/** Clicks a button that saves a text file without signing anything. */
export async function savedText(trigger: Locator): Promise<string> {
  return (await downloaded(trigger.page(), () => trigger.click())).toString();
}

/** The rows of amounts in the card with this heading, such as "Maker max 37.40 EUR". */
export async function amountsIn(page: Page, heading: string): Promise<readonly string[]> {
  const section = page.locator(".card", { has: page.getByRole("heading", { name: heading }) });
  await section.locator(".amounts").waitFor();
  await section.locator("[aria-busy=true]").first().waitFor({ state: "detached" });
  return (await section.locator(".amounts > div").allInnerTexts()).map((it) => it.replaceAll(/\s+/g, " "));
}
