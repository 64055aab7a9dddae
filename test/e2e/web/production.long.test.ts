/** Machine keys and chips that are stored in the browser, the workshop, and what an owner does with a unit. */
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import {
  bytesToHex,
  changeMachine,
  DEFAULT_CHIP_TYPE,
  encryptKeyFile,
  type Id,
  idToText,
  issueSeals,
  machines,
  newChipRecord,
  newKey,
  offerMachine,
  readOrderProduction,
  registerMachine,
  resolve,
  SoftwareChip,
  signerOf,
  units,
} from "@touchmark/client";
import { openChips } from "@touchmark/client/native";
import { must } from "@touchmark/core";
import type { Locator, Page } from "playwright-core";
import { expect, inject, onTestFinished, test } from "vitest";
import { actAs, perform, settled, useBrowser } from "./support/browser.ts";
import { clientOf } from "./support/devnet.ts";
import { acceptedOrder, checkChip, press, submitForm } from "./support/production.ts";

const open = useBrowser();
const unique = (name: string) => `${name}-${randomUUID().slice(0, 8)}`;

/** The id and the `extractable` flag of each machine key in IndexedDB. */
const STORED_KEYS = `(async () => {
  const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const { name } = (await indexedDB.databases()).find((it) => it.name.startsWith("touchmark-equipment"));
  const store = (await result(indexedDB.open(name))).transaction("machineKeys").objectStore("machineKeys");
  const [ids, keys] = await Promise.all([result(store.getAllKeys()), result(store.getAll())]);
  return ids.map((id, at) => [id, keys[at].privateKey.extractable]);
})()`;

/** Other tests rely on max having only its one printer. */
function retireAfterTest(machine: Id<"mach">): void {
  onTestFinished(async () => await changeMachine(await clientOf("max"), { machine, action: "retire" }));
}

/** Returns the error, if the dialog shows one. */
async function loadFile(scope: Page | Locator, name: string, text: string): Promise<string | undefined> {
  const opener = scope.getByRole("button", { name });
  const page = opener.page();
  const dialog = page.getByRole("dialog");
  await opener.click();
  await dialog
    .getByLabel(/ files?$/)
    .setInputFiles({ name: "a.json", mimeType: "text/plain", buffer: Buffer.from(text) });
  await dialog.getByRole("button", { name: "Load", exact: true }).click();
  await dialog.getByRole("alert").or(page.locator("body:not(:has(dialog))")).waitFor();
  if (!(await dialog.isVisible())) return undefined;
  const error = await dialog.getByRole("alert").innerText();
  await dialog.getByRole("button", { name: "Cancel" }).click();
  return error;
}

/** Shows all pages of a list, and returns the row or card with this text. */
async function itemWith(page: Page, text: string): Promise<Locator> {
  const item = page.locator("tr, .unit-card").filter({ hasText: text });
  const more = page.getByRole("button", { name: "Show more" }).first();
  await item.or(more).first().waitFor();
  await settled(page);
  while (await more.isVisible()) await more.click();
  return item;
}

/** A blank seal whose chip is not on the devnet. Returns the text of its file. */
async function issueChipFile(): Promise<string> {
  let record = newChipRecord(DEFAULT_CHIP_TYPE);
  const chip = new SoftwareChip(record, (change) => {
    record = change(record);
    return Promise.resolve(record);
  });
  await issueSeals(await clientOf("sealer"), { chips: [chip] });
  return JSON.stringify(record);
}

test("N-281 a chip travels from the maker's browser to the buyer's, and an old copy is rejected", async () => {
  const [blank, { order, path, title }] = await Promise.all([
    issueChipFile(),
    acceptedOrder("max", { releaseSeal: true, activation: "maker" }),
  ]);
  const maker = await open("/workshop/seals", { as: "max" });
  expect(await loadFile(maker, "Load chip files", "{}")).toContain("is not a chip file");
  expect(await loadFile(maker, "Load chip files", blank)).toBeUndefined();
  await maker.goto(path);
  await submitForm(maker, "Start a job");
  await submitForm(maker, "Finish the job");
  await press(maker, "Attach seals");
  await press(maker, "Ship the order");
  await maker.getByRole("button", { name: "Hand over chip" }).click();
  const saved = maker.waitForEvent("download");
  await maker.getByRole("button", { name: "Save the chip file" }).click();
  const current = readFileSync(await (await saved).path(), "utf8");

  const cy = await clientOf("cy");
  const unit = must((await readOrderProduction(cy, order)).units[0], "a unit");
  const checkPath = `/units/check/${idToText("seal", must(unit.seals[0], "a seal").seal)}`;
  await maker.goto(checkPath);
  await maker.getByRole("heading", { name: "Load the chip" }).waitFor();

  const buyer = await open(path, { as: "cy" });
  expect(await loadFile(buyer, "Load chip files", blank)).toContain("is an old copy");
  expect(await loadFile(buyer, "Load chip files", current)).toBeUndefined();
  await press(buyer, "Scan, receive and pay");
  await buyer.goto("/units");
  await (await itemWith(buyer, unit.record.serial)).getByRole("link", { name: "Check the chip" }).click();
  const secondTab = await buyer.context().newPage();
  await secondTab.goto(checkPath);
  await settled(secondTab);
  expect(await checkChip(buyer)).toBe("Genuine item");
  expect(await checkChip(secondTab)).toBe("Genuine item");
  await secondTab.close();

  await buyer.goto("/units");
  const card = await itemWith(buyer, unit.record.serial);
  await submitForm(card, "Report missing");
  expect((await cy.require(units, unit.id)).flag).toBe("stolen");
  await press(card, "Report as found");
  await submitForm(card, "Transfer", { Recipient: "ben", Price: "3.50" });
  await actAs(buyer, "ben");
  await press(await itemWith(buyer, title), "Accept");
  const ben = await clientOf("ben");
  expect((await ben.require(units, unit.id)).owner).toEqual(await ben.me());
});

test("N-282 a machine starts jobs with a key that was loaded into the browser, and no other key is stored", async () => {
  const [secret, serial, max] = [newKey(), unique("printer"), await clientOf("max")];
  const fields = { type: "fabricator", model: "MK4", serial } as const;
  const { machine } = await registerMachine(max, { ...fields, newKey: async () => signerOf(secret) });
  retireAfterTest(machine);
  const inspector = await (await clientOf("ivo")).me();
  const { order, path } = await acceptedOrder("max", { releaseInspection: true, inspector });
  const page = await open(path, { as: "max" });
  await page.getByRole("button", { name: "Start a job" }).click();
  await page.getByRole("dialog").getByLabel("Machine").selectOption(idToText("mach", machine));
  await perform(page.getByRole("button", { name: "Continue" }));
  const fileOf = async (key: typeof secret) => JSON.stringify(await encryptKeyFile(key, undefined));
  expect(await loadFile(page, "Load machine key", await fileOf(newKey()))).toContain("not the key file");
  expect(await loadFile(page, "Load machine key", await fileOf(secret))).toBeUndefined();
  await page.reload();
  await press(page, "Start the job");
  const stored = await page.evaluate(STORED_KEYS);
  expect(stored).toEqual([[bytesToHex(signerOf(secret).publicKey), false]]);
  await submitForm(page, "Finish the job");
  await actAs(page, "ivo");
  await submitForm(page, "Record an inspection", { bore: "10.2" });
  await actAs(page, "max");
  await press(page, "Scrap");
  await page.getByRole("button", { name: "Start a job" }).waitFor();
  expect((await readOrderProduction(max, order)).units).toEqual([]);
});

test("the workshop registers, calibrates and accepts machines, moves material and publishes offers", async () => {
  const [gauge, offered, material] = [unique("gauge"), unique("offered"), unique("PA")];
  const page = await open("/workshop", { as: "max" });
  await page.getByRole("button", { name: "Register a machine" }).click();
  await page.getByLabel("Type").selectOption("instrument");
  await page.getByRole("button", { name: "Cancel" }).click();
  await submitForm(page, "Register a machine", { Model: "CMM 7", "Serial number": gauge });
  const registered = await resolve(await clientOf("max"), machines, gauge);
  retireAfterTest(registered.id);
  await actAs(page, "auditor");
  await submitForm(page, "Record a calibration", { Instrument: gauge, Standard: "DEV-1" });

  const [otto, max] = [await clientOf("otto"), await clientOf("max")];
  const fields = { type: "fabricator", model: "MK4", serial: offered } as const;
  const { machine } = await registerMachine(otto, { ...fields, newKey: async () => signerOf(newKey()) });
  await offerMachine(otto, { machine, to: await max.me() });
  retireAfterTest(machine);
  await actAs(page, "max");
  await (await itemWith(page, gauge)).getByText("Calibrated", { exact: true }).waitFor();
  await press(await itemWith(page, offered), "Accept");
  await (await itemWith(page, offered)).getByText("Available").waitFor();

  await page.getByRole("link", { name: "Materials" }).click();
  await actAs(page, "sue");
  await submitForm(page, "Register a lot", { Material: material, Quantity: "25 kg" });
  await submitForm(await itemWith(page, material), "Transfer", { Recipient: "max", Quantity: "1.5" });
  await actAs(page, "max");
  await press(await itemWith(page, material), "Accept");
  expect(await (await itemWith(page, material)).filter({ hasText: "In stock" }).innerText()).toMatch(
    /1\.5\skg/,
  );

  await page.goto("/workshop/offers/new");
  await page.getByLabel("Search designs").fill("Cabinet hinge");
  await page.getByRole("link", { name: "Cabinet hinge", exact: true }).click();
  await page.getByLabel("Unit price").fill("77.77");
  await press(page, "Publish the offer");
  const offer = await itemWith(page, "77.77 EUR");
  await press(offer, "Withdraw");
  await offer.waitFor({ state: "detached" });

  await page.getByRole("link", { name: "Seals" }).click();
  await actAs(page, "sealer");
  const before = (await openChips(join(inject("devnet").home, "chips"))).length;
  await submitForm(page, "Issue seals", { "Number of seals": "2" });
  expect(await openChips(join(inject("devnet").home, "chips"))).toHaveLength(before + 2);
});
