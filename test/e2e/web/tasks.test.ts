/** The generated forms in a browser. packages/web/test/forms submits every form without one. */
import { join } from "node:path";
import { Amount, idToText } from "@touchmark/core";
import { loadAllTasks } from "@touchmark/tasks/domains";
import { cancelHold, createHold } from "@touchmark/tasks/payments";
import { expect, test } from "vitest";
import { goTo, openTab, settled, visit } from "./support/browser.ts";
import { fill, press } from "./support/controls.ts";
import { acceptedOrder, clientOf, newDesign, produce, uniqueName } from "./support/devnet.ts";

const tasks = await loadAllTasks();

test("every task is listed, and the form of a certificate issues one for a unit", async () => {
  const serial = uniqueName("SPACER");
  const unit = await produce((await acceptedOrder(await newDesign())).order, [serial]);
  const page = await visit("/tasks", "certifier");
  await page.locator("main .items").first().waitFor({ state: "attached" });
  expect(await page.locator("main .items a").count()).toBe(tasks.length);
  await goTo(page, "/tasks/certification.certificate.create");
  await page.getByLabel("Kind").selectOption("unit");
  await fill(page, { Subject: idToText("unit", unit) });
  await page.getByLabel("Verdict").selectOption("pass");
  await press(page, "Issue a certificate");
  await page.locator("main").getByText(`Issued a PASS certificate for the unit ${serial}.`).waitFor();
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
    // The minified declaration of a task starts with its name and its title.
    return tasks.map((it) => it.name).filter((it) => new RegExp(`name:.${it}.,title:`).test(scripts));
  };
  expect(await loadedOn("/")).toEqual([]);
  const loaded = await loadedOn("/balances");
  expect(loaded).toContain("pay.transfer");
  expect(loaded).not.toContain("channel.deposit");
});

test("a generated form explains an invalid value, and then runs its task", async () => {
  const page = await visit("/tasks/pay.transfer", "cy");
  await settled(page);
  const { title, input } = tasks.find((it) => it.name === "pay.transfer") ?? expect.unreachable();
  const [payee = "", amount = ""] = Object.values(input).map((it) => it.options.label);
  await fill(page, { [payee]: "ben", [amount]: "1.005" });
  await expect(press(page, title)).rejects.toThrow("EUR has 2 decimal places");
  await page.getByRole("button", { name: "Close", exact: true }).last().click();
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

test("a button in the inbox runs its task", async () => {
  const [cy, ben] = [await clientOf("cy"), await clientOf("ben")];
  const payee = await ben.me();
  const { hold } = await createHold(cy, { payee, releaser: payee, amount: Amount.of(100), currency: "EUR" });
  const page = await visit("/inbox", "ben");
  const item = page.locator(".inbox-item", { has: page.locator(`a[href*="${idToText("hold", hold)}"]`) });
  await press(item, cancelHold.title);
  await item.waitFor({ state: "detached" });
});
