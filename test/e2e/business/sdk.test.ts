/** Programs that use `@touchmark/client` directly, in Node and in a browser. */
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { stripTypeScriptTypes } from "node:module";
import { join } from "node:path";
import { format } from "node:util";
import { idToText } from "@touchmark/core";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { bundleClient } from "../../../scripts/bundle-client.ts";
import { blankPage } from "../../support/chromium.ts";
import { inProcessDevnet } from "../../support/devnet.ts";
import { readGuide } from "../../support/guides/run-page.ts";

const devnet = await inProcessDevnet("manufacturing", "members", { TOUCHMARK_API_CORS_ORIGINS: "*" });

afterAll(() => devnet.stop());

/** The expected output of each example in the guide. */
const EXAMPLE_OUTPUTS = [
  /^paid by a task$/m,
  /^paid: ok$/m,
  /^proven at \d+: made by mia, \d+ events$/m,
  /^sold at cursor /m,
  /^500 final, \d+ per second$/m,
];

test("the examples in the client guide run and print the expected output", async () => {
  const programs = [
    ...`${readGuide("../../packages/tasks/README.md")}${readGuide("client.md")}`.matchAll(
      /^```ts\n(.*?)^```$/gms,
    ),
  ];
  expect(programs).toHaveLength(EXAMPLE_OUTPUTS.length);
  // Under node_modules, the examples resolve the workspace's packages, and Vite does not transform them.
  const directory = mkdtempSync(join(import.meta.dirname, "../../node_modules/.examples-"));
  const log = vi.spyOn(console, "log").mockReturnValue();
  vi.stubEnv("TOUCHMARK_HOME", devnet.home);
  vi.stubEnv("TOUCHMARK_NODE", devnet.url);
  onTestFinished(() => {
    log.mockRestore();
    vi.unstubAllEnvs();
    rmSync(directory, { recursive: true, force: true });
  });
  for (const [at, [, program = ""]] of programs.entries()) {
    const file = join(directory, `example-${at}.mjs`);
    writeFileSync(file, stripTypeScriptTypes(program));
    log.mockClear();
    await import(file);
    expect(log.mock.calls.map((it) => format(...it)).join("\n")).toMatch(EXAMPLE_OUTPUTS[at] ?? "");
  }
});

/** The page trusts only the genesis. It signs a payment and reads the recipient's record with a proof. */
const SCRIPT = `
(async () => {
  const { url, genesis, seed, to } = await (await fetch("/task")).json();
  const { Api, LightClient, Submitter, TransactionBuilder, trustGenesis, op } = touchmark;
  const { core: { Amount, idFromText }, state: { participants } } = touchmark;
  const api = new Api({ url });
  const trusted = trustGenesis(genesis);
  const signer = touchmark.signerOf(touchmark.keyFromSeed(Uint8Array.from(seed)));
  const payment = op("pay.transfer", { to: idFromText("acct", to), currency: "EUR", amount: Amount.of(7) });
  const transaction = new TransactionBuilder({ chainId: trusted.chainId, signer }).build(payment);
  const { kind } = await new Submitter({ apis: [api] }).submit(transaction);
  const { value } = await new LightClient(api, trusted).read(participants, idFromText("acct", to));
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

test("a page in a real browser pays and verifies state against the genesis", async () => {
  const { actors, home, url } = devnet;
  const genesis = JSON.parse(readFileSync(join(home, "genesis.json"), "utf8"));
  const seed = [...(await actors.secret("carol")).bytes];
  const page = await servePage({ url, genesis, seed, to: idToText("acct", actors.account("bob")) });
  await (await blankPage()).goto(page.url);
  expect(JSON.parse(await page.result)).toEqual({ kind: "ok", name: "bob" });
});
