/** A phone opens the URL of an NFC tag, whose verifier is a real integration server. */
import { randomBytes } from "node:crypto";
import { dirname, join } from "node:path";
import { idToText } from "@touchmark/core";
import type { Page } from "playwright-core";
import { expect, onTestFinished, test } from "vitest";
import { scratchFile } from "../../support/devnet.ts";
import { claimPorts } from "../../support/ports.ts";
import { actAs, openTab, visit } from "./support/browser.ts";
import { button } from "./support/controls.ts";
import { acceptedOrder, newDesign, produce, webDevnet } from "./support/devnet.ts";

const devnet = await webDevnet();

/** Runs the verifier until the test ends. */
function startVerifier(config: string): Promise<void> {
  const interrupt = new AbortController();
  return new Promise((resolve, reject) => {
    const onOut = (text: string) => void (text.includes("Press Ctrl-C") && resolve());
    const options = { onOut, interrupted: interrupt.signal };
    const ended = devnet.run(`integrations serve --config ${config} --as verifier`, options).catch(reject);
    onTestFinished(async () => {
      interrupt.abort("SIGINT");
      await ended;
    });
  });
}

/** Attaches a software tag to a unit of max. Returns a function that taps the tag and returns its URL. */
async function attachTag(unit: string): Promise<() => Promise<string>> {
  const port = (await claimPorts()) + 1;
  const config = scratchFile(
    "integrations.yaml",
    `port: ${port}\ndata: data\nntag:\n  master-key-file: master.key\n`,
  );
  const [key, tag] = [join(dirname(config), "master.key"), join(dirname(config), "tag.json")];
  const uid = `04${randomBytes(6).toString("hex").toUpperCase()}`;
  await devnet.run(`unit ntag create-key ${key}`);
  await devnet.run(
    `unit ntag create ${tag} --uid ${uid} --master-key ${key} --url http://127.0.0.1:${port}/ntag`,
  );
  await devnet.run(`unit ntag register ${uid} --verifier auditor --maker max --as sealer`);
  await devnet.run(`unit ntag attach ${uid} ${unit} --as max`);
  await devnet.run(
    "participant session create verifier --allow seal.attest --read --expires 90d --as auditor",
  );
  await startVerifier(config);
  return async () => (await devnet.attempt(`unit ntag tap ${tag}`)).out.trim();
}

function resultOf(page: Page): Promise<string> {
  return page.locator(".result h1").innerText();
}

test("the inspector activates a tag with a tap, and the next tap is fresh once, even if the verifier repeats its answer", async () => {
  const terms = {
    requiresSeal: true,
    activation: "inspector",
    inspector: devnet.actors.account("ivo"),
  } as const;
  const { order } = await acceptedOrder(await newDesign(), { terms });
  const tap = await attachTag(idToText("unit", await produce(order)));
  const desktop = await visit("/unknown", "ivo");
  const phone = await openTab(await tap());
  expect(await resultOf(phone)).toBe("Not verified");
  await phone.getByRole("link", { name: "Activate the seal" }).click();
  await button(phone, "Activate the seal").click();
  await button(phone, "Sign").click();
  await phone.getByRole("heading", { name: "Designer not paid" }).waitFor();

  // Until the order has paid the royalty, the unit is genuine only to its buyer and its maker.
  await actAs(desktop, "cy");

  let body = "";
  await phone.route("**/ntag/attestations", async (route) => {
    const response = await route.fetch();
    body ||= await response.text();
    await route.fulfill({ response });
  });
  const url = await tap();
  await phone.goto(url);
  expect(await resultOf(phone)).toBe("Designer not paid");
  await phone.getByRole("link", { name: "Check it with your account" }).click();
  await phone.getByRole("heading", { name: "Genuine item" }).waitFor();
  await phone.goto(url);
  expect(await resultOf(phone)).toBe("Replayed link");

  const headers = { "access-control-allow-origin": "*", "content-type": "application/json" };
  await phone.route("**/ntag/attestations", (route) => route.fulfill({ body, headers }));
  await phone.reload();
  expect(await resultOf(phone)).toBe("Not verified");
});
