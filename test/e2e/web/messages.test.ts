import { idToText } from "@touchmark/core";
import { machines } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import { describeMessage, readConversation, sendMessage } from "@touchmark/tasks/internal/messages";
import { retireMachine } from "@touchmark/tasks/production";
import type { Page } from "playwright-core";
import { expect, onTestFinished, test } from "vitest";
import { goTo, openBrowser, recordRequests } from "./support/browser.ts";
import { button, card, downloaded, submitForm, upload } from "./support/controls.ts";
import { clientOf, memoryChip, uniqueName, webDevnet } from "./support/devnet.ts";

const { url } = await webDevnet();

async function confirm(page: Page, opener: string, submit: string): Promise<void> {
  await button(page, opener).click();
  await button(page.getByRole("dialog"), submit).click();
}

test("an enquiry reaches the maker encrypted, and its answer shows as unread and as plain text", async () => {
  const [max, ben] = await Promise.all([clientOf("max"), clientOf("ben")]);
  const [question, answer] = [uniqueName("Do you print PETG"), `<img src=x> ${uniqueName("Yes")}`];
  const page = await openBrowser(url, `/participants/${idToText("acct", await max.me())}`, "ben");
  const requests = recordRequests(page);
  await page.getByLabel("Your message").fill(question);
  await button(page, "Send message").click();
  await card(page, "Ask this maker").getByRole("listitem").getByText(question).waitFor();
  expect(requests.join()).not.toContain(question);
  const received = await readConversation(max, { kind: "enquiry" }, await ben.me());
  expect(received.map(describeMessage)).toContain(question);

  await goTo(page, "/orders");
  await sendMessage(max, { to: await ben.me(), text: answer });
  const unread = page.getByRole("link", { name: "Messages, 1 unread" });
  await unread.click();
  await button(page, /max.*Unread/).click();
  await page.getByText(answer).waitFor();
  await unread.waitFor({ state: "detached" });
});

test("MS-11 an empty browser has the machine key, and a restored chip leaves the first browser", async () => {
  const [max, serial, { record }] = [await clientOf("max"), uniqueName("printer"), memoryChip()];
  const first = await openBrowser(url, "/workshop", "max");
  await submitForm(first, "Register a machine", { Model: "MK4", "Serial number": serial });
  const { id: machine } = await resolve(max, machines, serial);
  // Other tests rely on max having one printer.
  onTestFinished(async () => void (await retireMachine(max, { machine })));
  await goTo(first, "/workshop/seals");
  await button(first, "Load chip files").click();
  await first
    .getByRole("dialog")
    .getByLabel("Chip files")
    .setInputFiles(upload("chip.json", JSON.stringify(record())));
  await button(first.getByRole("dialog"), "Load").click();
  await first.getByText(record().uid).waitFor();

  const second = await openBrowser(url, "/workshop", "max");
  await second.locator("tr", { hasText: serial }).getByText("Key available").waitFor();
  await goTo(second, "/workshop/seals");
  await confirm(second, "Restore chips", "Restore");
  await second.getByText(record().uid).waitFor();
  await confirm(first, "Hand over chip", "Save the chip file");
  await first.locator("tr", { hasText: record().uid }).waitFor({ state: "detached" });
  const file = await downloaded(second, () => confirm(second, "Hand over chip", "Save the chip file"));
  expect(JSON.parse(file.toString())).toEqual(record());
});
