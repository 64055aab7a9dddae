import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  bytesToHex,
  type Id,
  newKey,
  resolveUnit,
  signedReadingSchema,
  signerOf,
  signReading,
  toJson,
} from "@touchmark/client";
import type { Page } from "playwright-core";
import { expect, onTestFinished, test } from "vitest";
import { actAs, card, perform, useBrowser } from "./support/browser.ts";
import { clientOf, touchmark } from "./support/devnet.ts";

const open = useBrowser();

/** Publishes a design, and has Mia make units of it. Returns the prefix of their serial numbers. */
async function makeUnits(title: string, qty: number): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-maintenance-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, "model.step");
  writeFileSync(file, title);
  const terms = ["--price", "0", "--currency", "EUR", "--material", "PLA=18g..22g"];
  await touchmark("design", "publish", file, "--title", title, ...terms, "--as", "ada", "--yes");
  await touchmark("job", "start", title, "--stock", "--qty", `${qty}`, "--as", "mia", "--yes");
  await touchmark("job", "finish", title, "--as", "mia", "--yes");
  return title.toUpperCase();
}

async function submitForm(
  page: Page,
  button: string,
  fields: Readonly<Record<string, string>>,
): Promise<void> {
  await page.getByRole("button", { name: button, exact: true }).click();
  for (const [label, value] of Object.entries(fields))
    await page.getByRole("dialog").getByLabel(label).first().fill(value);
  await perform(page.getByRole("button", { name: "Continue" }));
}

test("N-300, N-302 a unit is planned, metered, damaged and serviced in the browser, and its passport shows it", async () => {
  const title = `Winch${Date.now() % 100_000}`;
  const serial = await makeUnits(title, 2);
  const client = await clientOf("mia");
  const unit: Id<"unit"> = (await resolveUnit(client, `${serial}-1`)).id;
  const device = signerOf(newKey());
  const page = await open("/maintenance", { as: "ada" });
  await submitForm(page, "Declare a service plan", {
    Design: title,
    "Maximum per day": "100000000000",
    "Service every": "500",
  });
  await actAs(page, "mia");
  await page.getByLabel("Serial number or id").fill(`${serial}-1`);
  await page.getByRole("button", { name: "Open", exact: true }).click();
  await submitForm(page, "Authorise", { "Workshop or certifier": "certifier" });
  await actAs(page, "certifier");
  await submitForm(page, "Bind a device", { "Device key": bytesToHex(device.publicKey) });
  await actAs(page, "mia");
  const lines: string[] = [];
  for (const value of [200, 520]) {
    await client.sleep(10);
    const signed = await signReading(client.chainId, device, {
      unit,
      at: client.now(),
      values: [{ meter: "hours", value }],
    });
    lines.push(JSON.stringify(toJson(signedReadingSchema, signed)));
  }
  await submitForm(page, "Submit readings", { Readings: lines.join("\n") });
  await card(page, "520 hours").getByRole("img", { name: "Total hours over time" }).waitFor();
  await card(page, "Limits").getByText("Overdue").waitFor();
  await submitForm(page, "Record service", {
    Summary: "New cable",
    "Part to install": `${serial}-2`,
    Slot: "drum",
  });
  await card(page, "Limits").getByText("520 of 1,020 hours").waitFor();
  await submitForm(page, "Report damage", { "What happened": "Overload" });
  await page.getByRole("link", { name: "Passport", exact: true }).click();
  await page.getByText("Reported: Overload.").waitFor();
  expect(await card(page, "Usage and service").innerText()).toMatch(
    new RegExp(`520 hours.*New cable.*Installed ${serial}-2`, "s"),
  );
});
