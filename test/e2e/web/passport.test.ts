import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";
import { newChipRecord } from "@touchmark/client";
import { parseProcessStep } from "@touchmark/client/files";
import { exportPassport } from "@touchmark/client/light";
import { bytesToHex, idToText, must } from "@touchmark/core";
import { makeStock, publishProduct } from "@touchmark/devnet";
import { lots, publicSeals, storeKey } from "@touchmark/state";
import { checkSeal, resolve, resolveUnit } from "@touchmark/tasks";
import { piecesOfLot } from "@touchmark/tasks/internal/production";
import { activateSeals, attachSeals, createSeals } from "@touchmark/tasks/units";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { scratchDirectory } from "../../support/devnet.ts";
import { startSuccessorNode } from "../../support/successor-node.ts";
import { checkLayout } from "./support/accessibility.ts";
import { alterResponses, expectVisible, goTo, openBrowser, openTab, settled } from "./support/browser.ts";
import { button, savedText, upload } from "./support/controls.ts";
import { clientOf, memoryChip, uniqueName, webDevnet } from "./support/devnet.ts";

const PAGE_BYTES_MAX = 150_000;
const BUILT_APP = join(import.meta.dirname, "../../../packages/web/dist");
const DAY_MS = 86_400_000;
/** A unit of the demo. */
const HINGE = { gtin: "09521234000013", serial: "LONG-CABINET-HINGE-1" };
const HINGE_LINK = `/01/${HINGE.gtin}/21/${HINGE.serial}`;

const devnet = await webDevnet();
const ivo = await clientOf("ivo");
const title = uniqueName("Gear");
const steps = ["print:printer", "anneal=service", "seal=seal"].map(parseProcessStep);
const design = await publishProduct(devnet.actors, { title, steps });

/** An inspected unit with an active seal. */
async function sealedUnit() {
  const { units } = await makeStock(devnet.actors, design);
  const { chip, record } = memoryChip(newChipRecord({ profile: "counter", algorithm: "p256" }));
  const { seals } = await createSeals(await clientOf("sealer"), { chips: [chip] });
  await attachSeals(await clientOf("mia"), { units, chips: [chip], slot: "hub" });
  await ivo.light.readHead();
  await activateSeals(ivo, { units, chips: [chip] });
  const id = must(units[0], "a unit");
  const unit = idToText("unit", id);
  return { id, unit, chip, record, seal: must(seals[0], "a seal"), path: `/p/${unit}` };
}

const gear = await sealedUnit();

async function resultOf(page: Page): Promise<string> {
  await settled(page);
  return await page.locator("h1").innerText();
}

/** Loads a page through a proxy that edits the responses for `urls`. */
async function loadAltered(
  page: Page,
  path: string,
  urls: string,
  alter: (body: string) => string,
): Promise<void> {
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await alterResponses(page, urls, alter);
  await page.goto(path);
}

test("a visitor sees the verified product on an accessible page of at most 150 KB, and prints its label", async () => {
  const page = await openTab(gear.path);
  expect(await resultOf(page)).toBe("Records verified, item not checked");
  const text = await page.locator("main").innerText();
  for (const expected of [
    title,
    "Only a check of its chip shows",
    "ada",
    "MK4",
    "20\u00a0g",
    "Produced by sue",
    "Seal activated",
  ])
    expect(text).toContain(expected);
  expect(text).toMatch(
    /Recorded\s+Signed by .*MK4.*\s+Anneal \(service\)\s+Not recorded\s+Seal\s+Recorded\s+Signed by mia/,
  );
  expect(text.indexOf(title)).toBeLessThan(text.indexOf("Records verified"));
  expect(await page.locator(":is(.product, .result) .tone-success").count()).toBe(0);
  await page.getByRole("img", { name: "Within the tolerance of 18 g to 22 g" }).waitFor();

  const loaded: string[] = await page.evaluate(
    "performance.getEntriesByType('resource').map((it) => new URL(it.name).pathname)",
  );
  const files = ["/passport.html", ...loaded.filter((it) => it.startsWith("/assets/"))];
  const bytes = files.reduce((sum, it) => sum + gzipSync(readFileSync(join(BUILT_APP, it))).length, 0);
  expect(files.join()).toMatch(/\.js/);
  expect(bytes).toBeLessThanOrEqual(PAGE_BYTES_MAX);
  await checkLayout(page, "passport");

  const label = join(scratchDirectory(), "label.svg");
  await devnet.run(`unit label ${gear.unit} --out ${label}`);
  expect(await savedText(button(page, "Download label"))).toBe(readFileSync(label, "utf8"));
  await page.evaluate("print = () => undefined");
  await button(page, "Print certificate").click();
  await page.emulateMedia({ media: "print" });
  expect((await page.locator("body").innerText()).trim()).toMatch(
    /^Product certificate.*Records verified, item not checked.*20\sg/s,
  );
});

test("a unit without a seal gets the neutral result, which says that it has no chip", async () => {
  const [unit] = (await makeStock(devnet.actors, design)).units;
  const page = await openTab(`/p/${idToText("unit", must(unit, "a unit"))}`);
  expect(await resultOf(page)).toBe("Records verified, item not checked");
  await page.getByText("This product has no chip").waitFor();
});

test("an altered or omitted event, or a forged finality certificate, hides the whole product", async () => {
  const withoutEvent = (body: string) => {
    const thread = JSON.parse(body);
    return JSON.stringify({ ...thread, items: thread.items.toSpliced(1, 1) });
  };
  const flip = (_: string, before: string, digit: string) => before + (digit === "0" ? "1" : "0");
  const attacks: Readonly<Record<string, readonly [string, (body: string) => string]>> = {
    "an altered verdict": ["**/thread*", (it) => it.replace('"PASS"', '"FAIL"')],
    "an omitted event": ["**/thread*", withoutEvent],
    "a forged finality certificate": ["**/v1/proofs/*", (it) => it.replace(/("signature":")(\w)/, flip)],
  };
  const page = await openTab("about:blank");
  for (const [name, [urls, alter]] of Object.entries(attacks)) {
    await loadAltered(page, gear.path, urls, alter);
    expect(await resultOf(page), name).toBe("Not verified");
    const text = await page.locator("main").innerText();
    expect(text, name).toContain("failed verification");
    expect(text, name).not.toContain(title);
  }
  await loadAltered(page, gear.path, "**/thread*", (it) => JSON.stringify({ ...JSON.parse(it), items: [] }));
  expect(await resultOf(page)).toBe("Records unavailable");
});

test("a cloned seal gets a warning, which a replayed proof cannot turn into genuine", async () => {
  const { seal, chip, record, path } = await sealedUnit();
  const sealProof = `/v1/proofs/${bytesToHex(storeKey(publicSeals, seal))}`;
  const before = await (await fetch(devnet.url + sealProof)).text();
  const copy = memoryChip(record()).chip;
  await checkSeal(ivo, { seal, chip });
  await checkSeal(ivo, { seal, chip: copy });
  const page = await openTab(path);
  expect(await page.getByRole("alert").innerText()).toMatch(/^Suspected clone\s+Do not buy/);
  await settled(page);
  expect(await page.locator("main").innerText()).toMatch(/^Suspected clone/);
  await loadAltered(page, path, `**${sealProof}*`, () => before);
  expect(await resultOf(page)).toBe("Not verified");
});

test("the static passport verifies against a node, rejects stale state, and opens only the matching proof file offline", async () => {
  const html = join(scratchDirectory(), "passport.html");
  await devnet.run(`unit passport-page --out ${html}`);
  expect(gzipSync(readFileSync(html)).length).toBeLessThanOrEqual(PAGE_BYTES_MAX);
  const page = await openBrowser(devnet.url, `${pathToFileURL(html)}#${gear.unit}`);
  expect(await resultOf(page)).toBe("Records verified, item not checked");
  await page.getByText("validators are built into this page").first().waitFor();
  const proof = await savedText(button(page, "Download proof"));
  // The node disclosed who activated the seal, which is private.
  const activation = JSON.parse(proof).thread.find((it: { kind: string }) => it.kind === "seal.activated");
  expect(activation).not.toHaveProperty("disclosed");

  // A node that stopped updating ten days ago looks like this.
  await page.clock.setFixedTime(Date.now() + 10 * DAY_MS);
  await page.reload();
  expect(await resultOf(page)).toBe("Not verified");
  await page.getByText("records are out of date").waitFor();

  await page.context().setOffline(true);
  await page.getByLabel("Proof file").setInputFiles(upload("proof.json", proof));
  await page.getByRole("heading", { name: "Records verified when saved, item not checked" }).waitFor();
  await page.getByText("This proof dates from 10 days ago").waitFor();

  const [other] = (await makeStock(devnet.actors, design)).units;
  for (const target of [idToText("unit", must(other, "a unit")), HINGE_LINK]) {
    await page.goto("about:blank");
    await page.goto(`${pathToFileURL(html)}#${target}`);
    await page.getByLabel("Proof file").setInputFiles(upload("proof.json", proof));
    await page.getByText("This proof dates from").or(page.getByText("is for another id")).waitFor();
    expect(await resultOf(page), target).toBe("Not verified");
  }
});

test("N-157 an expired static passport verifies nothing, and a local file stores no validators", async () => {
  const html = join(scratchDirectory(), "passport.html");
  await devnet.run(`unit passport-page --out ${html}`);
  const page = await openBrowser(devnet.url, `${pathToFileURL(html)}#${gear.unit}`);
  const proof = await savedText(button(page, "Download proof"));
  expect(await page.evaluate("Object.keys(localStorage).join()")).not.toContain("touchmark.trust");
  // A devnet's trust period is ten years.
  await page.clock.setFixedTime(Date.now() + 4_000 * DAY_MS);
  await page.reload();
  expect(await resultOf(page)).toBe("Not verified");
  await page.getByText("list of validators has expired").waitFor();
  await checkLayout(page, "expired passport");
  await page.getByLabel("Proof file").setInputFiles(upload("proof.json", proof));
  await page.getByRole("region", { name: "Authenticity" }).waitFor({ state: "detached" });
  await page.getByText("list of validators has expired").waitFor();
});

test("N-157 N-163 a node's page accepts a proof file from retired validators only if the node has its blocks", async () => {
  const proof = await exportPassport(ivo.api, ivo.light.trusted, { unit: gear.id });
  const successor = await startSuccessorNode(devnet.home, devnet.url, ivo.chainId);
  const page = await openBrowser(devnet.url, "/p/");
  await page.route("**/v1/**", async (route) => {
    const url = route.request().url().replace(devnet.url, successor);
    await route.fulfill({ response: await route.fetch({ url }) });
  });
  await page.route("**/v1/blocks?*", (route) => route.fulfill({ json: { items: [] } }));
  await page.getByLabel("Proof file").setInputFiles(upload("proof.json", JSON.stringify(proof)));
  await expectVisible(page.getByText("signed by former validators"));

  await page.unroute("**/v1/blocks?*");
  await page.reload();
  await page.getByLabel("Proof file").setInputFiles(upload("proof.json", JSON.stringify(proof)));
  await expectVisible(page.getByRole("heading", { name: "Records verified when saved, item not checked" }));
});

test("a Digital Link opens its unit's passport, and with another unit's token only the product", async () => {
  const hinge = await resolveUnit(await clientOf("mia"), `https://id.mia.example${HINGE_LINK}`);
  const page = await openTab("/p/");
  await page
    .getByLabel("Unit or seal id")
    .fill(`https://id.mia.example${HINGE_LINK}?17=270101&token=${idToText("unit", hinge.id)}`);
  await button(page, "Open the passport").click();
  await page.getByText(HINGE.gtin, { exact: true }).waitFor();
  expect(new URL(page.url()).pathname).toBe(HINGE_LINK);

  await page.goto(`${HINGE_LINK}?token=${gear.unit}`);
  await page.getByText("This GTIN belongs to mia").waitFor();
  expect(await resultOf(page)).toBe("Not verified");
});

test("a visitor sees the passports of a piece and of its batch", async () => {
  const [mia, part] = [await clientOf("mia"), uniqueName("Pin").replaceAll(" ", "-")];
  await devnet.run(`part create ${part} --as mia`);
  await devnet.run(`production batch create ${part} 1 --number B-${part} --serials ${part}-1 --as mia`);
  const { id: lot } = await resolve(mia, lots, `B-${part}`);
  const { token, serial } = must((await piecesOfLot(mia, lot))[0], "a piece");
  const page = await openTab(`/p/${token}`);
  expect(await resultOf(page)).toBe("Records verified, item not checked");
  expect(await page.locator("main").innerText()).toContain(serial);
  await page.goto(`/p/${idToText("lot", lot)}`);
  await settled(page);
  expect(await page.locator("main").innerText()).toMatch(/B-Pin.*Declared by the maker/s);
});

test("a seller sees the name of the outside customer that received a serial number, and no empty cards", async () => {
  const { part } = await devnet.json("part create OUTSIDE-PUMP --as max");
  await devnet.run("production lot import OUTSIDE-PUMP 1 --serials OPU-001 --as max");
  await devnet.run("shipment despatch DN-70 --to Westwerk --serial OPU-001 --as max");
  const page = await openBrowser(devnet.url, "/serials?q=OPU-001", "max");
  await expectVisible(page.getByRole("heading", { name: "Delivered to Westwerk" }));
  await goTo(page, "/shipments");
  await expectVisible(page.getByRole("row", { name: /DN-70.*Westwerk.*Outside the network/ }));
  expect((await page.locator("main").innerText()).match(/outside the network/gi)).toHaveLength(1);
  await checkLayout(page, "shipments");
  await goTo(page, `/designs/${part}`);
  await expectVisible(page.getByRole("heading", { name: "History" }));
  expect(await page.locator("main").innerText()).not.toMatch(/Open orders|Where used/);
  await checkLayout(page, "part");
});

test("an outside customer sees a recall through its delivery link, without an account", async () => {
  await devnet.run("part create OUTSIDE-VALVE --as max");
  const { lot } = await devnet.json("production lot import OUTSIDE-VALVE 9 --as max");
  const { link } = await devnet.json(`shipment despatch DN-71 --to Nord --lot ${lot}=4 --as max`);
  await devnet.run(`service recall create --lot ${lot} --reason "The valve leaks" --as max`);
  const page = await openTab(new URL(must(link, "the link")).pathname);
  expect(await resultOf(page)).toBe("This delivery has recalled goods");
  expect(await page.locator("main").innerText()).toMatch(/4\spcs of OUTSIDE-VALVE.*The valve leaks/s);
});
