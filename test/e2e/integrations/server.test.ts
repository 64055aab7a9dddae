import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Actors, existingDevnet } from "@touchmark/cli";
import { Amount, transferMoney } from "@touchmark/client";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { claimPorts } from "../../support/ports.ts";
import { type RunningDevnet, startMembersDevnet } from "../devnet-process.ts";
import { ServerProcess } from "./server-process.ts";

const EXAMPLE = join(import.meta.dirname, "../../../examples/integrations/webhooks");
const home = mkdtempSync(join(tmpdir(), "touchmark-integrations-"));
let devnet: RunningDevnet;
let server: ServerProcess;
let receiverPort: number;
let erp: { authorization: string };

beforeAll(async () => {
  devnet = await startMembersDevnet(home);
  receiverPort = (await claimPorts()) + 1;
  const example = readFileSync(join(EXAMPLE, "integrations.yaml"), "utf8").replace("9000", `${receiverPort}`);
  server = await (
    await ServerProcess.create(
      home,
      "mia",
      `requests-per-minute: 2\ntrusted-proxies: [127.0.0.1]\n${example}`,
    )
  ).start();
  erp = await server.apiKey("erp", "webhooks");
});

afterAll(async () => {
  await server?.stop();
  await devnet?.stop();
  rmSync(home, { recursive: true, force: true });
});

async function call(method: string, path: string, headers: Record<string, string> = {}, json?: unknown) {
  const body = json === undefined ? null : JSON.stringify(json);
  const response = await fetch(server.url + path, { method, headers, body });
  return { status: response.status, ...JSON.parse((await response.text()) || "{}"), http: response.status };
}

test("N-524 the example receiver gets the organisation's payments, and none between other participants", async () => {
  const url = `http://127.0.0.1:${receiverPort}/`;
  const { secret, http } = await call("POST", "/webhooks", erp, { url, events: ["pay.*"] });
  expect(http).toBe(201);
  const env = { ...process.env, WEBHOOK_SECRET: secret };
  const receiver = spawn(process.execPath, [join(EXAMPLE, "receiver.ts"), `${receiverPort}`], { env });
  onTestFinished(() => void receiver.kill());
  let output = "";
  receiver.stdout.on("data", (text) => {
    output += text;
  });
  const actors = new Actors(existingDevnet(home), new AbortController().signal);
  for (const [to, amount] of [
    ["max", 111],
    ["mia", 222],
  ] as const)
    await transferMoney(await actors.as("cy"), {
      to: actors.account(to),
      amount: Amount.of(amount),
      currency: "EUR",
    });
  await vi.waitUntil(() => output.includes('"amount":222'), { timeout: 120_000 });
  expect(output).not.toContain('"amount":111');
});

test("N-522 N-535 a route needs a key with its scope, and a key sees only its own webhooks", async () => {
  const { id } = await call("POST", "/webhooks", erp, { url: `http://127.0.0.1:${receiverPort}/` });
  const [partner, reader] = [
    await server.apiKey("partner", "webhooks"),
    await server.apiKey("reader", "epcis:read"),
  ];
  expect(await call("GET", "/webhooks")).toMatchObject({ http: 401, code: "API_KEY_REQUIRED" });
  expect(await call("GET", "/webhooks", reader)).toMatchObject({ http: 403, code: "SCOPE_MISSING" });
  expect(await call("GET", "/webhooks", partner)).toMatchObject({ http: 200, items: [] });
  for (const [method, path] of [
    ["GET", ""],
    ["DELETE", ""],
    ["POST", "/resume"],
    ["POST", "/rotate-secret"],
  ] as const)
    expect(await call(method, `/webhooks/${id}${path}`, partner)).toMatchObject({ http: 404 });
  expect(await call("GET", `/webhooks/${id}`, erp)).not.toHaveProperty("secret");
  expect(await call("DELETE", `/webhooks/${id}`, erp)).toMatchObject({ http: 204 });
  await server.run("integrations", "key", "revoke", "partner");
  expect(await call("GET", "/webhooks", partner)).toMatchObject({ http: 401 });
});

test("N-525 N-534 an invalid request gets problem details, and a webhook cannot target the node", async () => {
  expect(await call("POST", "/webhooks", erp, { url: devnet.url })).toMatchObject({
    code: "TARGET_NOT_ALLOWED",
  });
  expect(await call("POST", "/webhooks", erp, { uri: "" })).toMatchObject({
    http: 400,
    code: "REQUEST_INVALID",
  });
  expect(await call("POST", "/webhooks", erp, "a".repeat(70_000))).toMatchObject({ http: 413 });
  expect(await call("GET", "/01/09521234000013/21/%ff")).toMatchObject({
    status: 400,
    code: "REQUEST_INVALID",
  });
  const statuses: number[] = [];
  for (let count = 0; count < 5; count++)
    statuses.push((await call("GET", "/health", { "x-forwarded-for": "192.0.2.1" })).http);
  expect(statuses).toContain(429);
});

test("N-523 a second server cannot use the same data", async () => {
  await expect(server.run("integrations", "serve")).rejects.toThrow("another integration server is using");
});

test("N-526 /health fails while the node is unreachable", async () => {
  await devnet.stop();
  await vi.waitUntil(async () => (await call("GET", "/health")).http === 503, { timeout: 120_000 });
  expect(await call("GET", "/health")).toMatchObject({ failing: expect.arrayContaining(["ledger events"]) });
});
