/** The maker's workshop, and an order from its first job to the buyer's chip check. */
import { join } from "node:path";
import { parseMaterial, parseTolerances } from "@touchmark/client/files";
import { encryptKeyFile, newKey, signerOf } from "@touchmark/client/keys";
import { openChips } from "@touchmark/client/native";
import { parseMeasurement } from "@touchmark/client/text";
import { Amount, bytesToHex, idToText, must } from "@touchmark/core";
import { lots } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import { checkSeal, chipOf } from "@touchmark/tasks/internal";
import {
  cancelLot,
  createLot,
  createMachine,
  readOrderProduction,
  retireMachine,
} from "@touchmark/tasks/internal/production";
import { despatchShipment } from "@touchmark/tasks/purchasing";
import { shipOrder } from "@touchmark/tasks/trade";
import { activateSeals, attachSeals, createSeals } from "@touchmark/tasks/units";
import type { Page } from "playwright-core";
import { expect, onTestFinished, test } from "vitest";
import { checkLayout } from "./support/accessibility.ts";
import { actAs, alterResponses, goTo, openBrowser, openTab, visit } from "./support/browser.ts";
import { amountsIn, button, card, press, submitForm, upload } from "./support/controls.ts";
import {
  acceptedOrder,
  clientOf,
  memoryChip,
  newDesign,
  produce,
  uniqueName,
  webDevnet,
} from "./support/devnet.ts";
import { despatchPallets } from "./support/shipments.ts";

const devnet = await webDevnet();
const { actors, home, url } = devnet;

/** Runs in the page. Returns the id and the `extractable` flag of each machine key. */
const READ_MACHINE_KEYS = `(async () => {
  const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const { name } = (await indexedDB.databases()).find((it) => it.name.startsWith("touchmark-equipment"));
  const store = (await result(indexedDB.open(name))).transaction("machineKeys").objectStore("machineKeys");
  const [ids, keys] = await Promise.all([result(store.getAllKeys()), result(store.getAll())]);
  return ids.map((id, at) => [id, keys[at].privateKey.extractable]);
})()`;

/** Returns the error, if the dialog shows one. */
async function loadFile(page: Page, name: string, content: unknown): Promise<string | undefined> {
  const dialog = page.getByRole("dialog");
  await button(page, name).click();
  await dialog.getByLabel(/ files?$/).setInputFiles(upload("a.json", JSON.stringify(content)));
  await button(dialog, "Load").click();
  await dialog.getByRole("alert").or(page.locator("body:not(:has(dialog))")).waitFor();
  if (!(await dialog.isVisible())) return undefined;
  const error = await dialog.getByRole("alert").innerText();
  await button(dialog, "Cancel").click();
  return error;
}

test("an order is made, sealed, inspected, delivered and paid, and only the buyer's own chip check shows the item", async () => {
  const design = await newDesign({
    materials: [parseMaterial("PLA=10g..20g")],
    tolerances: parseTolerances("bore=10mm±0.05mm"),
  });
  const parties = { inspector: actors.account("ivo"), carrier: actors.account("carl") };
  const terms = {
    ...parties,
    requiresInspection: true,
    requiresSeal: true,
    activation: "inspector",
  } as const;
  const { order, path } = await acceptedOrder(design, { maker: "mia", terms });
  const page = await visit(path, "mia");
  await submitForm(page, "Start a job");
  await submitForm(page, "Finish the job", { "Serial numbers": design.title, "Total PLA used": "12.5" });
  await press(page, "Attach seals");
  await actAs(page, "ivo");
  await submitForm(page, "Record an inspection", { bore: "10.02" });
  await press(page, "Scan and activate");
  await actAs(page, "mia");
  await press(page, "Ship the order");
  await actAs(page, "carl");
  await press(page, "Mark as delivered");
  await actAs(page, "cy");
  await press(page, "Scan, receive and pay");
  expect(await amountsIn(page, "Paid out")).toContain("Maker mia 18.70 EUR");

  const cy = await clientOf("cy");
  const unit = must((await readOrderProduction(cy, order)).units[0], "a unit");
  expect(unit.record).toMatchObject({ serial: design.title, quality: "PASS" });
  // The browser and the CLI share the chip's counter. Otherwise one of the two checks would report a clone.
  const seal = must(unit.seals[0], "a seal");
  const chip = chipOf(seal, await openChips(join(home, "chips")));
  expect((await checkSeal(cy, { seal: seal.seal, chip })).isPresent).toBe(true);
  const tab = await openTab(`/units/check/${idToText("seal", seal.seal)}`);
  await button(tab, "Check the chip").click();
  await button(tab, "Sign").click();
  expect(await tab.locator(".result h1").innerText()).toBe("Genuine item");
  await tab.reload();
  expect(await tab.locator(".result h1").innerText()).toBe("Records verified, item not checked");
});

test("an order's page, `order show` and `order ship` name a certifier for a seal that replaces an activated one", async () => {
  const [design, max] = [await newDesign(), await clientOf("max")];
  const { order, path } = await acceptedOrder(design, { terms: { requiresSeal: true, activation: "maker" } });
  const id = await produce(order);
  const unit = idToText("unit", id);
  const chips = [memoryChip().chip, memoryChip().chip];
  await createSeals(await clientOf("sealer"), { chips });
  await attachSeals(max, { order, chips });
  await devnet.run(`unit seal retire ${unit} --as max`);
  await attachSeals(max, { order, chips });

  const page = await visit(path, "max");
  const steps = page.getByRole("list", { name: "Next steps" });
  expect.soft(await steps.innerText()).toContain("Ask a certifier to activate the new seals of 1 unit");
  const shown = await devnet.run(`order show ${design.title} --as max`);
  expect.soft(shown).toMatch(/a certifier: touchmark unit seal activate unit1/);
  await expect(shipOrder(max, { order })).rejects.toMatchObject({
    fix: { task: "unit.seal.activate", record: unit, by: "a certifier" },
  });

  await activateSeals(await clientOf("certifier"), { units: [id], chips });
  await button(page, "Ship the order").waitFor();
});

test("the browser accepts only a machine's own key file and a chip's current file", async () => {
  const [max, cy, design] = await Promise.all([clientOf("max"), clientOf("cy"), newDesign()]);
  const [secret, { chip, record }] = [newKey(), memoryChip()];
  const fields = { type: "fabricator", model: "MK4", serial: uniqueName("printer") } as const;
  const { machine } = await createMachine(max, { ...fields, newKey: async () => signerOf(secret) });
  // Other tests rely on max having one printer.
  onTestFinished(async () => void (await retireMachine(max, { machine })));
  const page = await openBrowser(url, (await acceptedOrder(design)).path, "max");
  await button(page, "Start a job").click();
  await page
    .getByRole("dialog")
    .getByLabel("Machine", { exact: true })
    .selectOption(idToText("mach", machine));
  await press(page, "Continue");
  const loadKey = async (key: typeof secret) =>
    loadFile(page, "Load machine key", await encryptKeyFile(key, undefined));
  expect(await loadKey(newKey())).toContain("not the key file");
  expect(await loadKey(secret)).toBeUndefined();
  await press(page, "Start the job");
  expect(await page.evaluate(READ_MACHINE_KEYS)).toEqual([[bytesToHex(signerOf(secret).publicKey), false]]);
  await submitForm(page, "Finish the job");

  await createSeals(await clientOf("sealer"), { chips: [chip] });
  const oldCopy = record();
  const { order, path } = await acceptedOrder(design, { terms: { requiresSeal: true, activation: "maker" } });
  const sealed = { units: [await produce(order)], chips: [chip] };
  await attachSeals(max, { ...sealed, slot: "body" });
  await activateSeals(max, sealed);
  await shipOrder(max, { order });
  await goTo(page, path, "cy");
  expect(await loadFile(page, "Load chip files", oldCopy)).toContain("is an old copy");
  expect(await loadFile(page, "Load chip files", record())).toBeUndefined();
  await press(page, "Scan, receive and pay");
  expect((await readOrderProduction(cy, order)).order.status).toBe("SETTLED");
});

test("a supplier registers a lot and sells a part of it, which the maker receives", async () => {
  const material = uniqueName("PA");
  const page = await visit("/workshop/materials", "sue");
  const row = page.locator("tr", { hasText: material });
  await submitForm(page, "Register a lot", { Material: material, Quantity: "25 kg" });
  const sue = await clientOf("sue");
  const goods = [{ id: (await resolve(sue, lots, material)).id, quantity: parseMeasurement("1.5kg") }];
  const price = { amount: Amount.of(900), currency: "EUR" };
  const { id } = await despatchShipment(sue, {
    reference: material,
    to: actors.account("max"),
    lots: goods,
    price,
  });
  await goTo(page, `/shipments/${idToText("ship", id ?? expect.unreachable())}`, "max");
  await page.getByText(/9\.00/).first().waitFor();
  await page.getByRole("link", { name: "Receive goods" }).click();
  await press(page, "Receive goods");
  await goTo(page, "/workshop/materials", "max");
  expect(await row.filter({ hasText: "In stock" }).innerText()).toMatch(/1\.5\skg/);
  await page.getByLabel("Search this list").fill("unobtainium");
  await page.getByText("Nothing matches these filters").waitFor();
  await goTo(page, `/lists/lots?q=${material}`, "sue");
  await card(page, "Held by others").getByRole("link", { name: material }).waitFor();
});

test("a sorted search shows proven names, and a bulk action asks once and reports the lot that was refused", async () => {
  const sue = await clientOf("sue");
  const register = (material: string) => createLot(sue, { material, quantity: parseMeasurement("1kg") });
  const { lot } = await register("Zirconia-B");
  await register("Zirconia-C");
  await register("Zirconia-A");
  const page = await visit("/unknown", "sue");
  await alterResponses(page, "**/v1/search/**", (it) => it.replaceAll("Zirconia-A", "Scrap"));
  await goTo(page, "/lists/lots?q=zirc&sort=name&status=OPEN");
  await page.getByLabel("Select row 3").waitFor();
  expect(await page.locator("td a").allInnerTexts()).toEqual(["Zirconia-A", "Zirconia-B", "Zirconia-C"]);
  await page.getByLabel("Select all on this page").check();
  await button(page, "Put in quarantine (3)").click();
  await button(page.locator("dialog"), "Continue").click();
  const dialog = page.locator(".action-dialog");
  await dialog.getByText("Zirconia-A, Zirconia-B, Zirconia-C").waitFor();
  await cancelLot(sue, { lot });
  await button(dialog, "Sign").click();
  expect(await dialog.getByRole("alert").innerText()).toMatch(/^2 of 3 done, 1 failed\s+Zirconia-B: /);
  await button(dialog, "Close").click();
  await page.getByText("Nothing matches these filters").waitFor();
  await page.getByLabel("Status").selectOption("In quarantine");
  await page.getByLabel("Select all on this page").check();
  await button(page, "Release (2)").waitFor();
});

test("a maker starts a stock job and a test job from the jobs page", async () => {
  const page = await visit("/workshop/jobs", "max");
  for (const [type, purpose] of [
    ["stock", "For stock"],
    ["test", "Test"],
  ] as const) {
    const { title } = await newDesign();
    await submitForm(page, `Start a ${type} job`, { "Order or design": title });
    const row = page.locator("tr", { hasText: title });
    expect(await row.filter({ hasText: "Running" }).innerText()).toContain(purpose);
    await press(row, "Cancel the job");
  }
});

const SSCC = "106141412345678908";
/** The widths of the bars and spaces of its GS1-128 barcode. */
const BARS = "2112324111312122222213122214112313112313113121311131231411222121411322121331212331112";

/** Runs in the page. Replaces the camera with a picture of the barcode. */
const HOLD_UP_LABEL = `void (navigator.mediaDevices.getUserMedia = async () => {
  const canvas = Object.assign(document.createElement("canvas"), { width: 600, height: 100 });
  const context = canvas.getContext("2d");
  setInterval(() => {
    let left = 0;
    for (const [at, width] of [20, ..."${BARS}", 100].entries()) {
      context.fillStyle = at % 2 === 0 ? "white" : "black";
      context.fillRect(left, 0, 3 * width, 100);
      left += 3 * width;
    }
  }, 100);
  return canvas.captureStream();
})`;

test("pallets that are scanned by camera and keyboard survive a reload, and make one receipt", async () => {
  const { name, ssccs } = await despatchPallets(actors, [SSCC]);
  const page = await openBrowser(url, "/receive", "mia");
  await page.evaluate("void (navigator.mediaDevices.getUserMedia = () => Promise.reject(new Error()))");
  await button(page, "Use the camera").click();
  await page.getByText("The camera is not available").waitFor();
  await page.evaluate(HOLD_UP_LABEL);
  await button(page, "Use the camera").click();
  await page.getByText(`100 pcs of ${name}`).waitFor();
  await button(page, "Accept the pallet").click();
  await page.keyboard.type(`]C100${ssccs[1]}\n`);
  await button(page, "Report a difference").click();
  await page.getByLabel("Damaged cases or serial numbers").fill(`${name}-150`);
  await checkLayout(page, "receive pallet");
  await button(page, "Accept the rest").click();
  await page.reload();
  await press(page, "Finish the receipt");
  await page.getByRole("cell", { name: "100 pcs missing, 1 pcs damaged" }).waitFor();
  await checkLayout(page, "received shipment");
  await button(page, "Print labels").click();
  const [labels] = await Promise.all([page.waitForEvent("download"), button(page, "Download").click()]);
  expect(labels.suggestedFilename()).toBe("labels.pdf");
  await card(page, "Details").getByRole("link", { name }).click();
  await page.getByRole("cell", { name: "199 pcs" }).waitFor();
  await page.getByRole("cell", { name: "Differences found" }).waitFor();
  await checkLayout(page, "purchase order");
  await goTo(page, `/lists/lots?q=${name}`);
  await page.locator('td a[href*="lot1"]').first().click();
  await card(page, "Bought from").getByRole("link", { name }).first().waitFor();
  await checkLayout(page, "bought lot");
  await page.locator('main a[href*="vers1"]').first().click();
  await card(page, "Your stock").getByRole("cell", { name: "199 pcs" }).waitFor();
  await card(page, "Open orders").getByText("you buy").waitFor();
  await checkLayout(page, "part with stock");

  await goTo(page, "/units", "max");
  await page
    .getByRole("cell", { name: "In stock" })
    .or(page.getByRole("cell", { name: "In quarantine" }))
    .first()
    .waitFor();
  await checkLayout(page, "serialised stock");
  await page.keyboard.press("Control+k");
  await page.getByLabel("Tasks, records and pages").fill(`${name}-007`);
  await page.getByRole("option", { name: "Delivered to mia" }).click();
  await page.getByRole("heading", { name: `Delivered to mia, delivery note ${name}` }).waitFor();
  await checkLayout(page, "serial number");
});
