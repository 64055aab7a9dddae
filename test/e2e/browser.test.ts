import { once } from "node:events";
import { createServer } from "node:http";
import { idToText } from "@touchmark/client";
import { afterEach, expect, onTestFinished, test } from "vitest";
import { bundleClient } from "../../scripts/bundle-client.ts";
import { launchChromium } from "../support/chromium.ts";
import { Cluster } from "../support/cluster.ts";

afterEach(() => Cluster.stopAll());

/** The page trusts only the genesis. It signs a payment and reads the recipient's record with a proof. */
const SCRIPT = `
(async () => {
  const { url, genesis, seed, to } = await (await fetch("/task")).json();
  const { Api, LightClient, Submitter, TransactionBuilder, trustGenesis, participants, op, Amount } = touchmark;
  const api = new Api({ url });
  const trusted = trustGenesis(genesis);
  const signer = touchmark.signerOf(touchmark.keyFromSeed(new Uint8Array(32).fill(seed)));
  const payment = op("pay.transfer", { to: touchmark.idFromText("acct", to), currency: "EUR", amount: Amount.of(7) });
  const transaction = new TransactionBuilder({ chainId: trusted.chainId, signer }).build(payment);
  const { kind } = await new Submitter({ apis: [api] }).submit(transaction);
  const { value } = await new LightClient(api, trusted).read(participants, touchmark.idFromText("acct", to));
  return { kind, name: value.name };
})().catch((error) => ({ error: String(error.stack) })).then((result) =>
  fetch("/result", { method: "POST", body: JSON.stringify(result) }));
`;

/** Serves the page and collects the result that the page posts back. */
async function servePage(task: object) {
  const { code } = await bundleClient("iife");
  let report: (text: string) => void = () => undefined;
  const result = new Promise<string>((resolve) => {
    report = resolve;
  });
  const page = `<!doctype html><meta charset="utf-8"><title>client</title><script src="/client.js"></script><script>${SCRIPT}</script>`;
  const server = createServer((request, response) => {
    if (request.url === "/result") {
      let text = "";
      request.on("data", (chunk: Buffer) => {
        text += chunk.toString("utf8");
      });
      request.on("end", () => report(text));
      response.end();
    } else if (request.url === "/client.js") response.setHeader("content-type", "text/javascript").end(code);
    else if (request.url === "/task") response.end(JSON.stringify(task));
    else response.setHeader("content-type", "text/html").end(page);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const address = server.address();
  return { url: `http://127.0.0.1:${typeof address === "object" ? address?.port : 0}/`, result };
}

test("N-87, N-129 a page in a real browser pays and verifies state against the genesis", async () => {
  const cluster = await Cluster.start("--api-cors-origins", "*");
  await cluster.mint();
  const { genesis } = cluster.network;
  const to = idToText("acct", genesis.idOf(cluster.party(1)));
  // Seed 100 is the key of the first party in TestNetwork.
  const page = await servePage({ url: cluster.network.urlOf(0), genesis: genesis.json, seed: 100, to });
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  await (await browser.newPage()).goto(page.url);
  expect(JSON.parse(await page.result)).toEqual({ kind: "ok", name: "Party 1" });
});
