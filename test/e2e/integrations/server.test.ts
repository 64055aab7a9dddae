import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Amount, DAY, Duration, MILLISECOND, SECOND } from "@touchmark/core";
import { publishProduct } from "@touchmark/devnet";
import { HttpServer, type Route } from "@touchmark/integrations";
import { managedAccounts } from "@touchmark/state";
import { acceptOrder, createOrder } from "@touchmark/tasks/internal/trade";
import { transferMoney } from "@touchmark/tasks/payments";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { isAbsent, readData } from "../../../packages/standards/test/epcis/conformance-data.ts";
import { inProcessDevnet, scratchDirectory, scratchFile, type TestDevnet } from "../../support/devnet.ts";
import { claimPorts } from "../../support/ports.ts";
import { eventually, RunningCommand } from "./support/command.ts";
import { Caller } from "./support/epcis.ts";
import { expectTypedPythonClient } from "./support/python-client.ts";
import { quickStartBlocks, startQuickStart } from "./support/quick-start.ts";
import { TestServer } from "./support/server.ts";
import { expectOrderedDelivery } from "./support/webhook-stream.ts";

const EXAMPLE = join(import.meta.dirname, "../../../examples/integrations/webhooks");
let devnet: TestDevnet;
let server: TestServer;
let receiverPort: number;
/** Every route that the features have added to `server`. */
let routes: readonly Route[];
let erp: { authorization: string };

beforeAll(async () => {
  devnet = await inProcessDevnet();
  receiverPort = (await claimPorts()) + 1;
  const example = readFileSync(join(EXAMPLE, "integrations.yaml"), "utf8").replace("9000", `${receiverPort}`);
  const add = vi.spyOn(HttpServer.prototype, "add");
  server = await (
    await TestServer.create(devnet, "mia", `requests-per-minute: 2\ntrusted-proxies: [127.0.0.1]\n${example}`)
  ).start();
  routes = add.mock.calls.map(([route]) => route);
  add.mockRestore();
  erp = await server.apiKey("erp", "webhooks");
});

afterAll(async () => {
  await server?.close();
  await devnet?.stop();
});

async function call(method: string, path: string, headers: Record<string, string> = {}, json?: unknown) {
  const body = json === undefined ? null : JSON.stringify(json);
  const response = await fetch(server.url + path, { method, headers, body });
  return { status: response.status, ...JSON.parse((await response.text()) || "{}"), http: response.status };
}

test("the example receiver gets the organisation's payments and notices, but no other event and no payment between others", async () => {
  const url = `http://127.0.0.1:${receiverPort}/`;
  const { secret, http } = await call("POST", "/webhooks", erp, {
    url,
    events: ["pay.*", "order.notice"],
    from: "0.0",
  });
  expect(http).toBe(201);
  const env = { ...process.env, WEBHOOK_SECRET: secret };
  const receiver = spawn(process.execPath, [join(EXAMPLE, "receiver.ts"), `${receiverPort}`], { env });
  onTestFinished(() => void receiver.kill());
  let output = "";
  receiver.stdout.on("data", (text) => {
    output += text;
  });
  const { actors } = devnet;
  const { order } = await createOrder(await actors.as("cy"), {
    ...{
      version: (await publishProduct(actors, { title: "Hook", parts: [] })).version,
      maker: actors.account("mia"),
    },
    ...{ quantity: 1, currency: "EUR", unitPrice: Amount.of(500) },
    ...{ dueIn: Duration.of(8n * SECOND), terms: { lateMax: Duration.of(0n) } },
  });
  await acceptOrder(await actors.as("mia"), { order });
  for (const [to, amount] of [
    ["max", 111],
    ["mia", 222],
  ] as const)
    await transferMoney(await actors.as("cy"), {
      to: actors.account(to),
      amount: Amount.of(amount),
      currency: "EUR",
    });
  await eventually(() => expect(output).toContain('"amount":222'));
  await eventually(() =>
    expect(output).toMatch(/"order\.notice".*receives 0\.50 EUR of the maker's bond.*To dispute/),
  );
  expect(output).not.toContain('"amount":111');
  // The webhook starts at the first block, so the organisation's registration is among the events to leave out.
  expect(output).not.toMatch(/^\S+ \{"type":"(?!pay\.|order\.notice)/m);
});

test("a route needs a key with its scope, and a key sees only its own webhooks", async () => {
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
  await server.run("key revoke partner");
  expect(await call("GET", "/webhooks", partner)).toMatchObject({ http: 401 });
});

test("the public port serves the listed routes, and no private route even with a valid key", async () => {
  const isPublic = ({ listener }: Route) => listener === "public";
  const published = routes.filter((it) => isPublic(it) && it.method !== "OPTIONS");
  expect(published.map((it) => `${it.method} ${it.path}`).toSorted()).toEqual([
    "GET /.well-known/did.json",
    "GET /.well-known/gs1resolver",
    "GET /00/*",
    "GET /01/*",
    "GET /epcis/capture",
    "GET /epcis/capture/:id",
    "GET /health",
    "GET /p/:id",
    "GET /passports/:unit/aas",
    "GET /passports/:unit/untp",
    "POST /epcis/capture",
    "POST /epcis/events",
  ]);
  const scopes = routes.flatMap(({ access }) => (access === "anonymous" ? [] : [access.scope]));
  const headers = await server.apiKey("everything", ...new Set(scopes));
  const hidden = routes.filter((it) => !isPublic(it));
  expect(hidden.map((it) => it.path)).toContain("/v1/tasks/pay/transfer");
  for (const { method, path } of hidden) {
    const response = await fetch(server.publicUrl + path.replaceAll(/:\w+|\*/g, "a"), { method, headers });
    expect(await response.text(), `${method} ${path}`).toContain("own routes are on its private port");
  }
});

test("every route is in one of the server's two OpenAPI documents, or in GS1's", async () => {
  const nameOf = (method: string, path: string) =>
    `${method.toUpperCase()} ${path.replaceAll(/:\w+|\*|\{\w+\}/g, "{}").replace(/\/$/, "")}`;
  const namesIn = (document: string, prefix = "") =>
    Object.entries<object>(JSON.parse(document).paths).flatMap(([path, methods]) =>
      Object.keys(methods).map((method) => nameOf(method, prefix + path)),
    );
  const documented = isAbsent ? [] : namesIn(readData("api", "openapi.json"), "/epcis");
  for (const path of ["/openapi.json", "/v1/openapi.json"])
    documented.push(...namesIn(await (await fetch(server.url + path)).text()));
  const served = routes
    .filter((it) => !(isAbsent && it.path.startsWith("/epcis")))
    .map((it) => nameOf(it.method, it.path));
  expect(served).toContain("DELETE /webhooks/{}");
  expect(served.filter((it) => !documented.includes(it))).toEqual([]);
});

test("an invalid request gets problem details, and a webhook cannot target the node", async () => {
  expect(await call("POST", "/webhooks", erp, { url: devnet.url })).toMatchObject({
    code: "TARGET_NOT_ALLOWED",
  });
  expect(await call("POST", "/webhooks", erp, { uri: "" })).toMatchObject({
    http: 400,
    code: "BODY_MALFORMED",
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

test("a second server cannot use the same data", async () => {
  await expect(server.run("serve")).rejects.toThrow("another integration server is using");
});

test("/health fails while the node is unreachable", async () => {
  server.network.cut();
  await eventually(async () =>
    expect(await call("GET", "/health")).toMatchObject({
      http: 503,
      failing: expect.arrayContaining(["ledger events"]),
    }),
  );
  await server.stop();
});

test("events reach a webhook in order and verify, despite outages of the receiver, the server and the node", () =>
  expectOrderedDelivery(devnet, 20, "interrupt"));

test("the server prunes old events, answers a pruned cursor with 410, and keeps its EPCIS events", async () => {
  const url = `http://127.0.0.1:${receiverPort}`;
  const config = `event-retention: 1s\nwebhooks:\n  allowed-origins: [${url}]`;
  const pruning = await TestServer.create(devnet, "mia", config);
  onTestFinished(() => pruning.close());
  const headers = await pruning.apiKey("erp", "webhooks", "epcis:read", "epcis:capture");
  await pruning.start();
  const subscribe = async (from: string) => {
    const body = JSON.stringify({ url, from });
    const response = await fetch(`${pruning.url}/webhooks`, { method: "POST", headers, body });
    const json = JSON.parse(await response.text());
    // A webhook would keep its undelivered events from being pruned.
    if (response.ok) await fetch(`${pruning.url}/webhooks/${json.id}`, { method: "DELETE", headers });
    return { ...json, http: response.status };
  };
  const epcis = new Caller(pruning.url, headers);
  await epcis.catchUp();
  const events = await epcis.events();
  expect(events).not.toEqual([]);
  await eventually(async () => {
    const refusal = await subscribe("0.0");
    expect(refusal).toMatchObject({ http: 410, code: "CURSOR_PRUNED" });
    const oldest = /Start from (\d+\.\d+)/.exec(refusal.detail)?.[1] ?? "";
    expect(await subscribe(oldest)).toMatchObject({ http: 201 });
  });
  await expect(pruning.run(`webhook add ${url} --from 0.0`)).rejects.toThrow("has pruned its events");
  expect(await epcis.events()).toEqual(events);
});

test("the server refuses the company's own key, also for bank transfers", async () => {
  await expect(devnet.failure("integrations serve --as sue")).resolves.toMatch(/own key.*integrations init/s);
  const config = scratchFile(
    "bank.yaml",
    "bank: { currency: EUR, iban: DE02120300000000202051, holder: Issuer, inbox: in, outbox: out, secret-file: secret }",
  );
  expect(await devnet.failure(`integrations serve --config ${config} --as bank`)).toContain(
    "must not sign with a participant's own key",
  );
});

test("a host without the company's key requests an appointment, warns before it expires, and does not start after a dismissal", async () => {
  const [home, port] = [scratchDirectory(), (await claimPorts()) + 1];
  const host = `--home ${home} --trust ${join(devnet.home, "genesis.json")} --config ${join(home, "server.yaml")}`;
  const { out, err } = await devnet.attempt(
    `integrations request sue --port ${port} --insecure-plain-keys ${host}`,
  );
  expect(err).toContain("appoint-server");
  const appoint = `participant staff appoint-server ${scratchFile("server.json", out)}`;
  expect(await devnet.failure(`integrations serve ${host}`)).toContain("no current appointment");
  expect(await devnet.failure(`${appoint} --as max`)).toContain("another company");
  const { member } = await devnet.json(`${appoint} --expires 2d --as sue`);
  const running = new RunningCommand(devnet, `integrations serve ${host}`, "interrupt");
  onTestFinished(async () => void (await running.stop()));
  await running.logged("Press Ctrl-C");
  await running.logged("The server's key expires at");
  expect(await (await fetch(`http://127.0.0.1:${port}/health`)).json()).toMatchObject({
    isKeyExpiring: true,
  });
  await running.stop();
  await devnet.run(`participant staff remove ${member} --as sue`);
  expect(await devnet.failure(`integrations serve ${host}`)).toContain("no current appointment");
  expect(await devnet.failure(`${appoint} --as sue`)).toContain("Move the server's key file");
});

test("repeating `integrations init` renews the same account, and keeps its bounds and the file's other lines", async () => {
  const file = scratchFile("integrations.yaml", "# Our server\nhistory: none\n");
  const init = `integrations init --config ${file} --as ada`;
  const first = await devnet.json(
    `${init} --limit 5 --period 90d --may-grant buyer --people 9 --cap 7 --expires 2d`,
  );
  const before = readFileSync(file, "utf8");
  const summary = await devnet.run(init);
  expect(summary).toMatch(/Renew.*5\.00 EUR in any 90 days.*Up to 9, as buyer.*7\.00 EUR/s);
  const account = await (await devnet.actors.as("ada")).get(
    managedAccounts,
    devnet.actors.account(`${first["member"]}`),
  );
  expect(account?.devices[0]?.until).toBeGreaterThan(BigInt(Date.now()) * MILLISECOND + 364n * DAY);
  const after = readFileSync(file, "utf8");
  expect(after).toMatch(/^# Our server\nhistory: none\ndata: .+\nkey-file: .+\nendorsement: \w+\n$/);
  expect(after).not.toBe(before);
});

test("the quick start's curl calls and typed Python client go from a part to a received shipment, and repeating them pays once", async () => {
  const companies = await inProcessDevnet("companies");
  onTestFinished(() => companies.stop());
  const { directory, shell } = await startQuickStart(companies);
  const balance = async () => (await companies.json<{ free: number }>("pay balance --as max")).free;
  const before = await balance();
  const calls = quickStartBlocks("curl").flatMap((it) => it.split(/^(?=curl)/m));
  const writes = calls.slice(0, -1);
  const isDryRun = (line: string) => line.includes("dryRun");
  let terms = "";
  for (const write of [...writes, ...writes.filter((it) => !isDryRun(it))]) {
    let response: { status: unknown; terms?: string };
    do response = JSON.parse(await shell(write.replace("TERMS", terms)));
    while (response.status === "running");
    expect(response.status, JSON.stringify(response)).toBe(isDryRun(write) ? "dry_run" : "succeeded");
    terms = response.terms ?? terms;
  }
  const { record } = JSON.parse(await shell(calls.at(-1) ?? ""));
  expect(record.lines).toMatchObject([{ partNumber: "PIN-8", received: "500" }]);
  expect(await balance()).toBe(before + 6_000);
  await expectTypedPythonClient({ directory, shell });
});
