import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseMeasurement } from "@touchmark/client/text";
import { DAY, Duration, idToText, must } from "@touchmark/core";
import { equipMaker, handOverLot, makeStock, PREFIXES, publishProduct } from "@touchmark/devnet";
import { createLot, quarantineLot, splitLot } from "@touchmark/tasks/production";
import { despatchShipment, receiveShipment } from "@touchmark/tasks/purchasing";
import { createRecall } from "@touchmark/tasks/recalls";
import { acceptUnit, transferUnit } from "@touchmark/tasks/units";
import { expect, onTestFinished, test } from "vitest";
import { pdfText } from "../../support/pdf.ts";
import { checkLayout } from "./support/accessibility.ts";
import { alterResponses, goTo, openTab, visit } from "./support/browser.ts";
import { button, card, downloaded, fill, press, submitForm, upload } from "./support/controls.ts";
import { clientOf, uniqueName, webDevnet } from "./support/devnet.ts";

const devnet = await webDevnet();
const { actors } = devnet;

const PARTIES = join(import.meta.dirname, "../../../examples/integrations/invoices/parties.yaml");

/** A unit that max has made from a design by ben. */
async function newUnit() {
  const title = uniqueName("Pulley");
  const design = await publishProduct(actors, { title, designer: "ben" });
  const { units, serials } = await makeStock(actors, design, { maker: "max" });
  const unit = must(units[0], "a unit");
  const passport = `/p/${idToText("unit", unit)}`;
  return { title, version: design.version, unit, passport, serial: must(serials[0], "a serial") };
}

test("a unit is remanufactured under a licence, its passport shows the warranty, and its buyer claims under it", async () => {
  const { version, unit, serial, passport } = await newUnit();
  const page = await visit("/warranties/licences", "ben");
  await button(page, "Grant a licence").click();
  await page.getByLabel("Design").selectOption(idToText("vers", version));
  await page.getByLabel("Remanufacturer").fill("max");
  await page.getByLabel("Units per period").fill("5");
  await press(page, "Continue");

  await goTo(page, "/units/manage", "max");
  const unitCard = page.locator(".unit-card", { hasText: serial });
  const form = page.getByRole("dialog");
  await button(unitCard, "Remanufacture").click();
  await form.getByLabel("Mass").first().fill("20");
  await press(form, "Continue");
  const condition = card(await openTab(passport), "Condition and warranty");
  expect(await condition.innerText()).toMatch(/Remanufactured\s+By max.*Owed by max/s);

  const sale = { unit, to: actors.account("sue"), expires: Duration.of(DAY) } as const;
  await transferUnit(await clientOf("max"), sale);
  await acceptUnit(await clientOf("sue"), { unit });
  await goTo(page, "/units/manage", "sue");
  await submitForm(unitCard, "Claim under warranty", { Note: "It wobbles" });
  await goTo(page, "/warranties", "max");
  await button(card(page, serial), "Answer the claim").waitFor();
});

test("a designer recalls a design, the passport of its unit shows the warning, and its owner gets a refund", async () => {
  const { title, serial, passport, unit } = await newUnit();
  const page = await visit("/recalls", "ben");
  await button(page, "Open a recall").click();
  await page.getByLabel("What to recall").selectOption("design");
  await fill(page.getByRole("dialog"), { Design: title, Reason: "The rim can crack" });
  await press(page, "Continue");
  await page.waitForURL("**/recalls/rcll1*");
  const tab = await openTab(passport);
  expect(await card(tab, "Recalls").innerText()).toMatch(new RegExp(`The rim can crack.*${serial}`, "s"));
  expect(await tab.locator("h1").innerText()).toBe("Recalled");

  const recall = new URL(page.url()).pathname;
  const unitCard = page.locator(".unit-card", { hasText: serial });
  await goTo(page, "/units/manage", "max");
  await press(unitCard, "Ask for a refund");
  await unitCard.getByText("Refund requested").waitFor();
  await goTo(page, recall, "ben");
  await submitForm(page, "Offer a remedy", {
    "Recalled units": idToText("unit", unit),
    "Refund per unit": "2",
  });
  await goTo(page, "/units/manage", "max");
  await press(unitCard, "Accept the refund");
  await unitCard.getByText("A refund was accepted").waitFor();
});

test("a maker's recalled lot is not shown as in stock, and its inbox leads to the lot's supplier", async () => {
  const [sue, material] = [await clientOf("sue"), uniqueName("Resin")];
  const { lot } = await createLot(sue, { material, quantity: parseMeasurement("1kg") });
  await handOverLot(sue, await clientOf("max"), lot);
  const page = await visit("/workshop/materials", "max");
  const row = page.getByRole("row", { name: material });
  await row.getByText("In stock").waitFor();
  await createRecall(sue, { lot, reason: `${material} cures too slowly` });
  await row.getByText("Recalled").waitFor();
  expect(await row.innerText()).not.toContain("In stock");
  await goTo(page, "/inbox", "max");
  await page.getByRole("link", { name: "cures too slowly" }).click();
  await card(page, "Affected lots").getByRole("link", { name: "sue" }).waitFor();

  const recallPage = new URL(page.url()).pathname;
  const despatch = { reference: material, to: "mia", lots: `${material}=1g` };
  await goTo(page, `/tasks/shipment.despatch?${new URLSearchParams(despatch)}`, "max");
  await button(page, "Despatch goods").click();
  const dialog = page.locator(".action-dialog");
  expect(await dialog.getByRole("alert").innerText()).toMatch(/Recalled: .*cures too slowly/);
  await button(dialog, "Sign").click();
  // The dialog stays open until the box is ticked.
  await dialog.getByLabel("Use these goods despite the warnings").check();
  await button(dialog, "Sign").click();
  await dialog.waitFor({ state: "detached" });
  await goTo(page, recallPage, "max");
  await press(card(page, "Affected lots"), "Quarantine affected stock");
  await button(page, "Quarantine affected stock").waitFor({ state: "detached" });
  expect(await devnet.run("production stock --status QUARANTINED --as max")).toContain(material);
});

test("the supply chain of a lot leads to its customer, a lost pallet and a recall, and admits a pruned node", async () => {
  const [sue, material] = [await clientOf("sue"), uniqueName("Wax")];
  const { lot } = await createLot(sue, { material, quantity: parseMeasurement("6kg") });
  const sale = {
    reference: material,
    to: actors.account("max"),
    lots: [{ id: lot, quantity: parseMeasurement("3kg") }],
    perPallet: parseMeasurement("1kg"),
    prefix: PREFIXES.sue,
  };
  const { id: shipment, ssccs } = await despatchShipment(sue, sale);
  await receiveShipment(await clientOf("max"), { shipment, scans: ssccs.slice(1) });

  const page = await visit(`/trace/${idToText("lot", lot)}`, "sue");
  expect(await card(page, "Your stock").innerText()).toMatch(/3\skg\s+1\skg unaccounted for/);
  await card(page, "Your stock").getByRole("link").click();
  await button(card(page, "Unaccounted for"), "Record as found").waitFor();
  await button(page, "Put in quarantine").waitFor();
  expect(await page.locator("main").innerText()).toMatch(/Unaccounted for\s*1\skg.*Left\s*3\skg/s);
  expect(await button(page, "Release").count()).toBe(0);
  await checkLayout(page, "batch with missing goods");
  const batchPage = new URL(page.url()).pathname;

  await page.goBack();
  expect(await card(page, "1 customer").innerText()).toMatch(/max\s+2\skg/);
  await press(page, "Quarantine 1 lot");
  await submitForm(page, "Recall affected goods", { Reason: `${material} melts` });
  await button(page, /3\skg in stock.*1\skg unaccounted for.*Recalled.*In quarantine/).waitFor();
  await card(page, "1 open recall")
    .getByText(/0 of 2\skg recovered/)
    .waitFor();
  await checkLayout(page, "supply chain");
  await page.getByRole("link", { name: "Deliveries" }).click();
  const delivery = page.getByRole("region", { name: "Deliveries" }).getByRole("row").nth(1);
  await delivery.filter({ hasText: new RegExp(`max.*${material}.*Shipped.*2\\skg`) }).waitFor();
  await alterResponses(page, "**/v1/trace?*", (it) =>
    JSON.stringify({ ...JSON.parse(it), isComplete: false }),
  );
  await button(page, "Refresh").click();
  await page.getByText("This node lacks early blocks").waitFor();
  expect(await card(page, "At least 1 customer").innerText()).not.toContain("kg");
  expect(await page.locator("main").innerText()).not.toContain("recovered");

  await goTo(page, batchPage, "sue");
  const unaccounted = card(page, "Unaccounted for");
  await submitForm(unaccounted, "Record as found", { Quantity: "0.4" });
  await unaccounted.getByText(/(600\sg|0\.6\skg) did not arrive/).waitFor();
  await card(page, "History").getByText("Missing goods found").waitFor();
  await submitForm(unaccounted, "Write off as lost");
  await unaccounted.waitFor({ state: "detached" });
});

test("every page and document has the right quantities, from a purchase to the return of recalled goods", async () => {
  const [brass, raw, plated] = [uniqueName("BRASS"), uniqueName("RAW"), uniqueName("PLATED")];
  const [heat, turned, finished] = [uniqueName("HEAT"), uniqueName("T"), uniqueName("F")];
  const [plating, toNord, toMax] = [uniqueName("SUB"), uniqueName("DN"), uniqueName("DN")];
  for (const part of [`${brass} --unit kg`, raw, plated]) await devnet.run(`part create ${part} --as mia`);
  const page = await visit("/purchase-orders", "mia");
  const shows = (text: RegExp) => page.locator("main", { hasText: text }).waitFor();
  const printed = async (title: string) => pdfText(await downloaded(page, () => press(page, title)));
  const despatch = async (fields: Record<string, string>) => {
    await goTo(page, "/shipments");
    await submitForm(page, "Despatch goods", fields);
  };
  const openBatch = async (number: string) => {
    await goTo(page, `/lists/lots?q=${number}`);
    await page.getByRole("link", { name: number, exact: true }).click();
  };

  await submitForm(page, "Place a purchase order", {
    Reference: `PO-${heat}`,
    Supplier: "Rhein Metall",
    Lines: `${brass}=100 at 8.40`,
    "Add VAT": "19",
  });
  await goTo(page, `/purchase-orders?q=PO-${heat}`);
  await page.getByRole("link", { name: `PO-${heat}` }).click();
  expect(await printed("Printable order")).toMatch(/100 ?kg 8\.40.* 840\.00.* 19 ?%.* 159\.60.* 999\.60/);
  for (const Arrived of ["40", "65"]) {
    await page.getByRole("link", { name: "Receive goods" }).click();
    await fill(page, { Arrived, "Supplier's batch": heat });
    await press(page, "Receive goods");
  }
  await shows(/8\.40.*105\skg/s);

  await goTo(page, "/tasks/production.batch.create");
  await page.getByText("Material", { exact: true }).click();
  await fill(page, { Part: raw, Quantity: "125", "Batch number": turned, "Lots used": `${heat}=50kg` });
  await press(page, "Record a batch");
  // The correction returns 2 kg in further lots, which must not hide the batch's customers.
  await devnet.run(`production batch reverse ${turned} --quantity 5 --reason Miscounted --as mia`);
  await despatch({ Reference: plating, Receiver: "Galvano", Parts: `${raw}=110`, Subcontracted: "Plating" });
  await goTo(page, `/receive?despatch=${plating}`);
  await fill(page, { "Comes back as part": plated, "Comes back as batch": finished });
  await press(page, "Receive goods");
  await despatch({ Reference: toNord, Receiver: "Nord Pumpen", Parts: `${plated}=97` });
  await despatch({ Reference: toMax, Receiver: "max", Parts: `${plated}=8` });
  await devnet.run(`shipment receive ${toMax} --as max`);

  await openBatch(turned);
  await card(page, "Made from")
    .getByRole("cell", { name: /48\skg/ })
    .waitFor();
  await checkLayout(page, "batch with inputs");
  await goTo(page, `/lists/lots?q=${heat}`);
  await page.getByRole("row", { name: /57\skg/ }).waitFor();
  expect(await page.getByRole("row", { name: heat }).count()).toBe(1);
  await checkLayout(page, "list of batches");
  await openBatch(heat);
  await card(page, "Lots of this batch").getByRole("link").last().click();
  await shows(/Received or made\s*105\skg\s*Used\s*48\skg\s*Left\s*57\skg/);
  await checkLayout(page, "batch with several lots");

  await page.getByRole("link", { name: "Supply chain" }).click();
  await card(page, "2 customers").waitFor();
  await submitForm(page, "Recall affected goods", { Reason: `${heat} is porous` });
  await shows(/0 of 97 pieces recovered/);
  await checkLayout(page, "recalled batch");
  await goTo(page, `/despatch?reference=${toNord}`);
  await page.getByRole("link", { name: "Receive a return" }).click();
  await fill(page, { Arrived: "30", Reason: "Recalled" });
  await press(page, "Receive goods");
  expect(await printed("Delivery note")).toMatch(new RegExp(`Sent Returned .*${finished} 97 ?pcs 30 ?pcs`));
  await openBatch(finished);
  await shows(/made\s*110\spcs\s*Despatched\s*105\spcs\s*Returned by customers\s*30\spcs\s*Left\s*35\spcs/);
  await goTo(page, "/inbox");
  await page.getByRole("link", { name: `${heat} is porous` }).click();
  const customers = () => card(page, "Your customers").innerText();
  await expect.poll(customers).toMatch(/Nord Pumpen.*30 of 97 pieces recovered\s+67\spcs/);
  await expect.poll(customers).toMatch(/max.*0 of 8 pieces recovered/);
  await goTo(page, "/lists/lots?status=QUARANTINED");
  for (const row of [`${heat}.*57.kg`, `${turned}.*10.pcs`, `${finished}.*35.pcs`])
    await page.getByRole("row", { name: new RegExp(row) }).waitFor();
  expect(await devnet.run(`production stock --batch ${finished} --as max`)).toMatch(/8pcs.*Recalled/);
});

test("after a return, the purchase order, its PDF, the batch's history and the recall agree with what happened", async () => {
  const [valve, batch, order] = [uniqueName("VALVE"), uniqueName("B"), uniqueName("PO")];
  const [note, replaced, refunded] = [uniqueName("DN"), uniqueName("RMA"), uniqueName("RMA")];
  for (const command of [
    `part create ${valve} --name "Ball valve" --as max`,
    `part share ${valve} --with mia --as max`,
    `production batch create ${valve} 50 --number ${batch} --serials ${batch}-01..${batch}-50 --as max`,
    `purchase create ${order} --from max --line "max/${valve}=40 at 2" --as mia`,
    `purchase confirm ${order} --as max`,
    `shipment despatch ${note} --purchase ${order} --as max`,
    `shipment receive ${note} --as mia`,
    `shipment return ${note} --goods ${valve}=30 --reference ${refunded} --reason Leaks --as mia`,
    `shipment return ${note} --goods ${valve}=7 --reference ${replaced} --reason Seized --replace --as mia`,
    `shipment receive ${refunded} --as max`,
    `shipment receive ${replaced} --as max`,
    `shipment despatch LOST-${batch} --to mia --part ${valve}=6 --as max`,
    `shipment receive LOST-${batch} --missing 1=all --as mia`,
    `production lot write-off ${batch} 2 --as max`,
    `production lot write-off ${batch} 1 --missing --as max`,
  ])
    await devnet.run(command);

  const page = await visit(`/purchase-orders?q=${order}`, "mia");
  const textOf = async (title: string) => (await card(page, title).innerText()).replace(/\s+/g, " ");
  const printed = async (title: string) => pdfText(await downloaded(page, () => press(page, title)));
  await page.getByRole("link", { name: order }).click();
  expect.soft(await textOf("Lines")).toMatch(/Ordered.*Received Returned Still due/i);
  expect.soft(await textOf("Lines")).toMatch(/40 pcs .*80\.00 EUR.* 40 pcs 37 pcs 7 pcs/);
  expect.soft(await page.locator("main").innerText()).toMatch(new RegExp(`${refunded}.*30.pcs.*Leaks`, "s"));
  await checkLayout(page, "purchase order with returns");
  const pdf = await printed("Printable order");
  expect.soft(pdf).toMatch(/40 ?pcs .*80\.00 EUR.*Ball valve/);
  expect.soft(pdf).toMatch(/Ordered Received Returned Still due .*40 ?pcs 40 ?pcs 37 ?pcs 7 ?pcs/);
  expect.soft(pdf).toMatch(/Leaks.* 30 ?pcs/);

  await goTo(page, "/home", "max");
  await card(page, "Your lots")
    .getByText(/5\spcs unaccounted for/)
    .waitFor();
  await checkLayout(page, "home with missing goods");
  await goTo(page, `/lists/lots?q=${batch}`, "max");
  await page.getByRole("link", { name: batch, exact: true }).click();
  await page.locator("main", { hasText: /Returned by customers\s*37\spcs/ }).waitFor();
  expect.soft(await textOf("Unaccounted for")).toContain(`Serial numbers: ${batch}-42..${batch}-46`);
  await checkLayout(page, "batch with missing pieces");
  await card(page, "History").getByRole("listitem").first().waitFor();
  expect
    .soft(await textOf("History"))
    .toMatch(
      /Return from mia received by max \(7.*Return from mia received by max \(30.*Goods from max received by mia \(40/,
    );

  await page.getByRole("link", { name: "Supply chain" }).click();
  await submitForm(page, "Recall affected goods", { Reason: `${batch} leaks` });
  await page.locator("main", { hasText: /37 of 40 pieces recovered/ }).waitFor();
  expect.soft(await page.locator("main").innerText()).not.toContain("Tell your supplier");
  await page
    .getByText(/\d\spcs came back/)
    .first()
    .waitFor();
  await checkLayout(page, "supply chain with returns");
  await page.getByRole("link", { name: "Table" }).click();
  await page.getByRole("row", { name: /Unaccounted for 5\spcs/ }).waitFor();
  await checkLayout(page, "movements with returns");
  await goTo(page, `/recalls?q=${batch}`);
  await page.getByRole("link", { name: `${batch} leaks` }).click();
  expect.soft(await textOf("Affected lots")).not.toMatch(/Supplier/i);
  expect.soft(await textOf("Affected lots")).toMatch(/39 pcs 5 pcs/);
  const whereabouts = await textOf("Where the goods are");
  expect
    .soft(whereabouts)
    .toMatch(
      /Total Unaccounted for In quarantine At customers Written off from stock Written off while missing/i,
    );
  expect.soft(whereabouts).toMatch(/50 pcs 5 pcs 39 pcs 3 pcs 2 pcs 1 pcs?/);
  await checkLayout(page, "recall with lost, returned and scrapped goods");
  const recall = new URL(page.url()).pathname;
  await goTo(page, recall, "mia");
  expect.soft(await textOf("Affected lots")).toMatch(/Supplier.*3 pcs.*max/i);
  expect.soft(await textOf("Affected lots")).not.toMatch(/Customer/i);

  await goTo(page, `/shipments?q=${note}`);
  await page.getByRole("link", { name: note }).click();
  await button(page, "Addresses").click();
  const parties = readFileSync(PARTIES, "utf8").replace("  cy:", "  max:");
  await page.getByLabel("Parties file").setInputFiles(upload("parties.yaml", parties));
  await button(page, "Use this file").click();
  await page.getByRole("dialog").waitFor({ state: "detached" });
  expect(await printed("Packing slip")).toMatch(
    /Cy & Partner KG Mia Fertigung GmbH Hafenweg 3 Werkstraße 12 20457 Hamburg 80331 München.*Ball valve/,
  );
});

test("a recall includes unproven goods only on request, and the page names the goods that no recall covers", async () => {
  const [max, { lot }] = [await clientOf("max"), await equipMaker(actors, "max")];
  const splitOff = async (quantity: string) =>
    must((await splitLot(max, { lot, quantities: [parseMeasurement(quantity)] })).lots[0], "a lot");
  const [used, unused] = [await splitOff("50g"), await splitOff("1g")];
  // Otherwise the jobs of other tests could choose this small lot. The recall puts the other one in quarantine.
  onTestFinished(async () => void (await quarantineLot(max, { lot: used, isSingleLot: true })));
  const design = await publishProduct(actors, { title: uniqueName("Cam") });
  await makeStock(actors, design, { maker: "max", lots: [used] });
  const [asked, other] = [idToText("lot", unused), idToText("lot", used)];
  const page = await visit("/unknown", "max");
  await page.route("**/v1/trace?*", async (route) => {
    const response = await route.fetch({ url: route.request().url().replace(asked, other) });
    await route.fulfill({ response, body: (await response.text()).replaceAll(other, asked) });
  });
  await goTo(page, `/trace/${asked}?scope=lot`, "max");
  await expect(submitForm(page, "Recall affected goods", { Reason: "Brittle" })).rejects.toThrow("No proof");
  await page.keyboard.press("Escape");
  const form = page.getByRole("dialog");
  await form.getByText("Details", { exact: true }).click();
  await form.getByLabel("Include unproven goods").check();
  await press(form, "Continue");
  await button(page, "Recall for a new defect").waitFor();
  await makeStock(actors, design, { maker: "max", lots: [used] });
  await button(page, "Refresh").click();
  await card(page, "1 open recall").getByText("Not yet recalled: 1 unit.").waitFor();
});
