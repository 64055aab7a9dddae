/** The generated forms in a browser. packages/web/test/forms submits every form without one. */

import { join } from "node:path";
import { Amount, idToText } from "@touchmark/core";
import { loadAllTasks } from "@touchmark/importer/internal/catalog";
import { cancelHold, createHold } from "@touchmark/tasks/payments";
import { expect, test } from "vitest";
import { fillInboxPage } from "../../support/small-holds.ts";
import { checkLayout } from "./support/accessibility.ts";
import { alterResponses, openTab, settled, visit } from "./support/browser.ts";
import { button, card, fill, press, upload } from "./support/controls.ts";
import { clientOf, newDesign } from "./support/devnet.ts";

const tasks = await loadAllTasks();

test("a certifier finds a task with Ctrl-K, picks a design, and reviews the certificate in plain words", async () => {
  const { title } = await newDesign();
  const page = await visit("/tasks", "certifier");
  const links = page.locator("main .items a");
  await links.getByText("Issue a certificate").waitFor();
  await page.getByLabel("Search tasks").fill("money");
  await links.getByText("Issue a certificate").waitFor({ state: "detached" });
  expect(await links.allTextContents()).not.toContain("Mint money");
  await page.getByLabel("Include the tasks of other roles").check();
  await links.getByText("Mint money").waitFor();

  await page.keyboard.press("Control+k");
  await page.getByLabel("Tasks, records and pages").fill(title);
  await page.getByRole("option", { name: `${title} Part or design` }).waitFor();
  await page.getByLabel("Tasks, records and pages").fill("iss certifciate");
  await page.getByRole("option", { name: "Issue a certificate", selected: true }).waitFor();
  await checkLayout(page, "search dialog");
  await page.keyboard.press("Enter");

  await fill(page, { Kind: "design", Verdict: "pass", Measurements: "length=143", "Valid for": "30" });
  await page.getByLabel("Measured in").fill("mm");
  await page.getByLabel("Report").setInputFiles(upload("report.txt", title));
  // The node suggests the design under another title. The chosen value shows the proven title and owner.
  await alterResponses(page, "**/v1/search/**", (it) => it.replaceAll(title, `${title} approved`));
  await page.getByLabel("Subject").fill(title.toLowerCase());
  await page.getByRole("option", { name: title }).waitFor();
  await checkLayout(page, "certificate form");
  await page.getByRole("option", { name: `${title} approved` }).click();
  await page.getByText(/^owner ada · vers1\w+$/).waitFor();
  await expect.poll(() => page.getByLabel("Subject").inputValue()).toBe(title);
  await button(page, "Issue a certificate").click();
  // The first transaction only stores the report, but the review must show the certificate.
  const review = page.locator(".action-dialog");
  await review.getByText("length: 143 mm").waitFor();
  await review.getByText(title).waitFor();
  await review.getByText("Anyone can read it").waitFor();
  await checkLayout(page, "certificate review");
  await press(review, "Sign");
  await page.locator("main").getByText(`Issued a PASS certificate for the design "${title}".`).waitFor();
});

test("the first page loads no task, and another page loads only the tasks that it needs", async () => {
  await visit("/unknown", "cy");
  const loadedOn = async (path: string) => {
    const page = await openTab(path);
    await settled(page);
    const scripts = await page.evaluate<string>(
      `Promise.all(performance.getEntriesByType("resource").filter((it) => it.name.endsWith(".js"))
        .map(async (it) => (await fetch(it.name)).text())).then((all) => all.join())`,
    );
    // The minified declaration of a task starts with its name and its operations.
    return tasks.map((it) => it.name).filter((it) => new RegExp(`name:.${it}.,operations:`).test(scripts));
  };
  expect(await loadedOn("/")).toEqual([]);
  const loaded = await loadedOn("/balances");
  expect(loaded).toContain("pay.transfer");
  expect(loaded).not.toContain("channel.deposit");
});

test("a generated form explains an invalid value beside its field, and then runs its task", async () => {
  const page = await visit("/tasks/pay.transfer", "cy");
  await settled(page);
  const { title, input } = tasks.find((it) => it.name === "pay.transfer") ?? expect.unreachable();
  const [payee = "", amount = ""] = Object.values(input).map((it) => it.options.label);
  await fill(page, { [payee]: "ben", [amount]: "1.005" });
  await expect(press(page, title)).rejects.toThrow("EUR has 2 decimal places");
  await page.getByLabel(amount).and(page.locator("[aria-invalid=true]:focus")).waitFor();
  await fill(page, { [amount]: "1.00" });
  await press(page, title);
  await page.locator("main").getByText("Sent 1.00 EUR to ben.").waitFor();
});

test("the form of the QIF import loads the parser, and lists the results that match no unit", async () => {
  const page = await visit("/tasks/production.job.inspect", "ivo");
  const results = join(import.meta.dirname, "../../../examples/integrations/qif/flange.qif");
  await page.getByLabel("QIF file").first().setInputFiles(results);
  await expect(press(page, "Import inspection results")).rejects.toThrow(
    "Serial number 1, 2: ivo made no such unit",
  );
});

test("a button on the second page of a group in the inbox runs its task", async () => {
  const cy = await clientOf("cy");
  const payee = await (await clientOf("carl")).me();
  await fillInboxPage(cy, payee);
  const { hold } = await createHold(cy, { payee, releaser: payee, amount: Amount.of(100), currency: "EUR" });

  const page = await visit("/inbox", "carl");
  await button(card(page, "Your money and goods"), "Next page").click();
  await button(page, "Back to all groups").waitFor();

  const item = page.locator(".inbox-item", { has: page.locator(`a[href*="${idToText("hold", hold)}"]`) });
  await press(item, cancelHold.title);
  await expect.poll(() => item.count()).toBe(0);
});
