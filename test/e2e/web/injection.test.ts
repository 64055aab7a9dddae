/** Every page in these tests also fails on an alert, a blocked script or a request to another host (see `useBrowser`). */
import { randomUUID } from "node:crypto";
import {
  Amount,
  acceptOrder,
  approveRegistration,
  bytesSource,
  type FileSource,
  finishJob,
  idToText,
  machines,
  newKey,
  openAndStartJob,
  placeOrder,
  publishDesign,
  readOrderProduction,
  requestRegistration,
  resolve,
  signerOf,
  storeFile,
  versionFiles,
  WorkflowClient,
} from "@touchmark/client";
import { must, portableHasher } from "@touchmark/core";
import { beforeAll, expect, inject, test } from "vitest";
import { overflowOf, PHONE, settled, useBrowser } from "./support/browser.ts";
import { clientOf, signerNamed } from "./support/devnet.ts";

const open = useBrowser();

const RUN = randomUUID().slice(0, 8);
const markup = (label: string) => `"><img src=x id=planted onerror=alert(1)>${label}${RUN}`;
const [NAME, TITLE, SERIAL] = [markup("name"), markup("title"), markup("serial")];
const DESCRIPTION = `</p><script>alert(1)</script> [a](javascript:alert(1)) <a href="http://example.com/">${"W".repeat(300)}</a>`;
const SVG = `<svg xmlns="http://www.w3.org/2000/svg" onload="alert(1)"><script>alert("${RUN}")</script><image href="http://example.com/a.png"/></svg>`;

/** Shows the SDK's check a PNG signature, and then supplies the SVG, as a modified client could. */
function disguisedSvg(): FileSource {
  const [png, svg] = [
    bytesSource(Buffer.from("\x89PNG\r\n\x1a\n0000", "latin1")),
    bytesSource(Buffer.from(SVG)),
  ];
  let reads = 0;
  return { size: svg.size, stream: (offset) => (reads++ === 0 ? png : svg).stream(offset) };
}

async function registerAttacker(): Promise<WorkflowClient> {
  const [registrar, key] = [await clientOf("registrar"), signerOf(newKey())];
  const application = {
    name: NAME,
    country: "DE",
    registrar: await registrar.me(),
    signer: () => Promise.resolve(key),
  };
  await approveRegistration(registrar, {
    request: await requestRegistration(registrar, application),
    roles: ["designer"],
  });
  return new WorkflowClient({ ...registrar.options, key });
}

async function plantRecords() {
  const [attacker, cy, max] = await Promise.all([registerAttacker(), clientOf("cy"), clientOf("max")]);
  const html = {
    name: "page.html",
    mediaType: "text/html",
    source: bytesSource(Buffer.from(`<html>${SVG}</html>`)),
  };
  const { version } = await publishDesign(attacker, {
    file: { ...html, name: "<img src=x id=planted>.html" },
    images: [{ name: "cover.png", source: disguisedSvg(), digest: portableHasher.sha256(Buffer.from(SVG)) }],
    title: TITLE,
    description: DESCRIPTION,
    tags: ["<img src=x id=planted>"],
    policy: "open",
    currency: "EUR",
    price: Amount.of(100),
  });
  const svg = { name: "a.svg", mediaType: "image/svg+xml", source: bytesSource(Buffer.from(`${SVG} `)) };
  const stored = await storeFile(attacker, { ...svg, isPublic: true });
  const deal = { version, maker: await max.me(), qty: 1, currency: "EUR", unitPrice: Amount.of(500) };
  const { order } = await placeOrder(cy, deal);
  await acceptOrder(max, { order });
  const machineKeys = () => signerNamed("max-printer");
  const { id: machine } = await resolve(max, machines, "max-printer");
  const { job } = await openAndStartJob(max, { purpose: { kind: "order", order }, machine, machineKeys });
  await finishJob(max, { job, machineKeys, serials: [SERIAL] });
  const [unit] = (await readOrderProduction(max, order)).units;
  const files = [stored.id, ...(await versionFiles(cy, version)).map((it) => it.file)];
  return {
    version: idToText("vers", version),
    account: idToText("acct", await attacker.me()),
    order: idToText("ordr", order),
    unit: idToText("unit", must(unit, "a unit").id),
    files: files.map((it) => idToText("file", it)),
  };
}

let planted: Awaited<ReturnType<typeof plantRecords>>;
beforeAll(async () => {
  planted = await plantRecords();
});

test("N-248 markup in a name, title, description, tag, serial number or URL appears as text, and an SVG is not shown", async () => {
  const { version, account, order, unit } = planted;
  const page = await open("/", { as: "cy" });
  await page.setViewportSize(PHONE);
  const expected: readonly (readonly [path: string, ...texts: string[]])[] = [
    [`/?q=${encodeURIComponent(`title${RUN}`)}`, TITLE, NAME],
    [`/designs/${version}`, TITLE, NAME, DESCRIPTION],
    [`/designs/${version}/order`, TITLE],
    [`/participants/${account}`, NAME, TITLE],
    ["/orders", TITLE],
    [`/orders/${order}`, TITLE, NAME, SERIAL],
    [`/p/${unit}`, TITLE, NAME, SERIAL, DESCRIPTION],
    [`/explorer/records/${account}`, NAME],
    [`/explorer/records/${unit}`, SERIAL],
    [`/explorer/search?q=${encodeURIComponent(NAME)}`, NAME],
  ];
  for (const [path, ...texts] of expected) {
    await page.goto(path);
    for (const text of texts) await page.getByText(text).first().waitFor({ state: "attached" });
    await settled(page);
    const active = page.locator("#planted, main script, a[href^='javascript'], a[href*='example.com']");
    expect.soft(await active.count(), path).toBe(0);
    // The list of orders also has the pictures of other designs.
    if (path !== "/orders") expect.soft(await page.locator("img[src^='blob:']").count(), path).toBe(0);
    expect.soft(await overflowOf(page), path).toBe(0);
  }
});

test("N-248 an uploaded HTML or SVG file is saved, not opened, from its page and from its URL", async () => {
  const page = await open(`/designs/${planted.version}`);
  await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("button", { name: "Download", exact: true }).click(),
  ]);
  for (const file of planted.files) {
    const url = `${inject("devnet").url}/v1/files/${file}/content`;
    await Promise.all([page.waitForEvent("download"), page.evaluate(`void (location.href = "${url}")`)]);
  }
  expect(page.url()).toContain("/designs/");
});
