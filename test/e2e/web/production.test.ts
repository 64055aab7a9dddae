/** An order from its first job to the buyer's chip check, with the devnet's machines and chips. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import {
  bytesToHex,
  checkSeal,
  chipOf,
  idToText,
  ownFabricators,
  readOrderProduction,
} from "@touchmark/client";
import { openChips } from "@touchmark/client/native";
import { must } from "@touchmark/core";
import { expect, inject, test } from "vitest";
import { actAs, useBrowser } from "./support/browser.ts";
import { clientOf } from "./support/devnet.ts";
import { acceptedOrder, checkChip, press, submitForm } from "./support/production.ts";

const open = useBrowser();

test("N-280 an order is made, inspected, sealed and received, and the browser and the CLI share each chip's counter", async () => {
  const [ivo, carl, cy] = await Promise.all([clientOf("ivo"), clientOf("carl"), clientOf("cy")]);
  const parties = { inspector: await ivo.me(), carrier: await carl.me() };
  const terms = { ...parties, releaseInspection: true, releaseSeal: true, activation: "inspector" } as const;
  const { order, title, path } = await acceptedOrder("mia", terms);
  const page = await open(path, { as: "mia" });
  const saved = page.waitForEvent("download");
  await press(page, "Download the design file");
  expect(readFileSync(await (await saved).path(), "utf8")).toBe(title);
  await submitForm(page, "Start a job");
  await submitForm(page, "Finish the job", { "Serial numbers": title, "Total PLA used": "12.5" });
  await press(page, "Attach seals");
  await page.getByText("Waiting for ivo to activate the seals of 1 unit.").waitFor();
  expect(await page.getByRole("button", { name: "Ship the order" }).count()).toBe(0);

  await actAs(page, "ivo");
  await submitForm(page, "Record an inspection", { bore: "10.02" });
  await press(page, "Scan and activate");
  await actAs(page, "mia");
  await press(page, "Ship the order");
  await actAs(page, "carl");
  await press(page, "Mark as delivered");
  await actAs(page, "cy");
  await press(page, "Scan, receive and pay");

  const production = await readOrderProduction(cy, order);
  const unit = must(production.units[0], "a unit");
  expect([production.order.status, unit.record.serial, unit.record.quality]).toEqual([
    "SETTLED",
    title,
    "PASS",
  ]);
  const seal = must(unit.seals[0], "a seal");
  const chip = chipOf(seal, await openChips(join(inject("devnet").home, "chips")));
  expect((await checkSeal(cy, { seal: seal.seal, chip })).isPresent).toBe(true);
  await page.goto(`/units/check/${idToText("seal", seal.seal)}`);
  expect(await checkChip(page)).toBe("Genuine item");
});

async function callService(method: string, path: string): Promise<unknown> {
  const { url } = inject("devnet");
  const { devnetService } = Object(await (await fetch(`${url}/web.json`)).json());
  return await (await fetch(`${devnetService}${path}`, { method, headers: { origin: url } })).json();
}

test("N-280 the devnet service returns a machine's key but no other, and creates chips only in its directory", async () => {
  const max = await clientOf("max");
  const printer = (await ownFabricators(max)).find((it) => it.record.serial === "max-printer");
  const keyOf = (key: Uint8Array) => callService("GET", `/machine-key?key=${bytesToHex(key)}`);
  expect(await keyOf(must(printer, "a printer").record.key)).toHaveProperty("seed");
  expect(await keyOf(await max.publicKey())).toEqual({});
  expect(await callService("POST", "/chips?name=../keys/planted")).toHaveProperty("error");
});
