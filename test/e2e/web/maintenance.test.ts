import { newKey, signerOf } from "@touchmark/client/keys";
import { bytesToHex, idToText, must, toJson } from "@touchmark/core";
import { makeStock, publishProduct } from "@touchmark/devnet";
import { signedReadingSchema, signReading } from "@touchmark/tasks/internal/service";
import { expect, test } from "vitest";
import { actAs, goTo, openTab, visit } from "./support/browser.ts";
import { button, card, press, submitForm, upload } from "./support/controls.ts";
import { clientOf, uniqueName, webDevnet } from "./support/devnet.ts";

const { actors } = await webDevnet();

test("a unit with a service plan becomes overdue and is serviced, and its passport shows the history", async () => {
  const title = uniqueName("Winch");
  const { units } = await makeStock(actors, await publishProduct(actors, { title }));
  const unit = must(units[0], "a unit");
  const [mia, device] = [await clientOf("mia"), signerOf(newKey())];
  const page = await visit("/maintenance", "ada");
  const plan = { Design: title, "Maximum rate": "hours=100000000000/1d", "Service every": "hours=500" };
  await submitForm(page, "Declare a service plan", plan);
  await goTo(page, `/maintenance/${idToText("unit", unit)}`, "mia");
  await submitForm(page, "Authorise", { "Workshop or certifier": "certifier" });
  await actAs(page, "certifier");
  await submitForm(page, "Bind a device", { "Device key": bytesToHex(device.publicKey) });
  await actAs(page, "mia");
  const reading = await signReading(mia.chainId, device, {
    unit,
    at: mia.now(),
    values: [{ meter: "hours", value: 520 }],
  });
  await button(page, "Submit readings").click();
  const log = upload("readings.jsonl", JSON.stringify(toJson(signedReadingSchema, reading)));
  await page.getByRole("dialog").locator("input[type=file]").setInputFiles(log);
  await press(page, "Continue");
  await card(page, "Limits").getByText("Overdue").waitFor();
  await submitForm(page, "Record service", { Summary: "New cable" });
  await card(page, "Limits")
    .locator("tr", { hasText: /hours.*520.*1,020/s })
    .waitFor();
  const passport = await openTab(`/p/${idToText("unit", unit)}`);
  expect(await card(passport, "Usage and service").innerText()).toMatch(/520 hours.*New cable/s);
});
