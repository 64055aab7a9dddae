/** Every page in these tests also fails on an alert, a blocked script or a request to another host (see `watchForProblems`). */
import { randomUUID } from "node:crypto";
import { Api } from "@touchmark/client";
import { bytesSource, type FileSource } from "@touchmark/client/files";
import { newKey, signerOf } from "@touchmark/client/keys";
import { Amount, idToText, portableHasher } from "@touchmark/core";
import { createDesign } from "@touchmark/tasks/designs";
import { approveRegistration, requestRegistration } from "@touchmark/tasks/identity";
import { TaskClient, versionFiles } from "@touchmark/tasks/internal";
import { expect, test } from "vitest";
import { goTo, openTab, overflowOf, PHONE, settled, visit } from "./support/browser.ts";
import { button, downloaded } from "./support/controls.ts";
import { acceptedOrder, clientOf, produce } from "./support/devnet.ts";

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

async function registerAttacker(): Promise<TaskClient> {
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
  const apis = [new Api({ url: registrar.api.url, credentials: { signer: key } })];
  return new TaskClient({ ...registrar.options, apis, key });
}

async function plantRecords() {
  const attacker = await registerAttacker();
  const html = {
    name: "page.html",
    mediaType: "text/html",
    source: bytesSource(Buffer.from(`<html>${SVG}</html>`)),
  };
  const { version } = await createDesign(attacker, {
    file: { ...html, name: "<img src=x id=planted>.html" },
    images: [{ name: "cover.png", source: disguisedSvg(), digest: portableHasher.sha256(Buffer.from(SVG)) }],
    title: TITLE,
    description: DESCRIPTION,
    tags: ["<img src=x id=planted>"],
    policy: "open",
    currency: "EUR",
    price: Amount.of(100),
  });
  // A visitor can download only the files of a design.
  const svg = { name: "a.svg", mediaType: "image/svg+xml", source: bytesSource(Buffer.from(`${SVG} `)) };
  const terms = { policy: "open", currency: "EUR", price: Amount.of(100) } as const;
  const drawing = await createDesign(attacker, { ...terms, file: svg, title: `Drawing ${randomUUID()}` });
  const { order } = await acceptedOrder({ version });
  const unit = await produce(order, [SERIAL]);
  const files = await Promise.all([version, drawing.version].map((it) => versionFiles(attacker, it)));
  return {
    version: idToText("vers", version),
    account: idToText("acct", await attacker.me()),
    order: idToText("ordr", order),
    unit: idToText("unit", unit),
    files: files.flat().map((it) => idToText("file", it.file)),
  };
}

const planted = await plantRecords();

test("markup in a name, title, description, tag, serial number or URL appears as text, and an SVG is not shown", async () => {
  const { version, account, order, unit } = planted;
  const app = await visit("/unknown", "cy");
  const expected: readonly (readonly [path: string, ...texts: string[]])[] = [
    [`/?q=${encodeURIComponent(`title${RUN}`)}`, TITLE, NAME],
    [`/designs/${version}`, TITLE, NAME, DESCRIPTION],
    [`/participants/${account}`, NAME, TITLE],
    [`/orders/${order}`, TITLE, NAME, SERIAL],
    [`/p/${unit}`, TITLE, NAME, SERIAL, DESCRIPTION],
    [`/explorer/records/${unit}`, SERIAL],
    [`/explorer/search?q=${encodeURIComponent(NAME)}`, NAME],
  ];
  for (const [path, ...texts] of expected) {
    const page = path.startsWith("/p/") ? await openTab(path) : app;
    await page.setViewportSize(PHONE);
    if (page === app) await goTo(page, path);
    for (const text of texts) await page.getByText(text).first().waitFor({ state: "attached" });
    await settled(page);
    const active = page.locator("#planted, main script, a[href^='javascript'], a[href*='example.com']");
    expect.soft(await active.count(), path).toBe(0);
    expect.soft(await page.locator("img[src^='blob:']").count(), path).toBe(0);
    expect.soft(await overflowOf(page), path).toBe(0);
  }
});

test("an uploaded HTML or SVG file is saved, not opened, from its page and from its URL", async () => {
  const page = await visit(`/designs/${planted.version}`);
  await downloaded(page, () => button(page, "Download").click());
  for (const file of planted.files)
    await downloaded(page, () => page.evaluate(`void (location.href = "/v1/files/${file}/content")`));
  expect(page.url()).toContain("/designs/");
});
