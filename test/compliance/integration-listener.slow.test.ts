import { ConfigSection } from "@touchmark/client";
import { ApiKeys, HttpServer, openSharedDatabase, readSettings } from "@touchmark/integrations";
import type { TaskClient } from "@touchmark/tasks";
import { expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../../packages/node/test/execution/threads.ts";
import { EVENTUALLY, head, openRaw, statusOf } from "../../packages/services/test/api/http/raw-http.ts";
import { claimPorts } from "../support/ports.ts";

const [ATTACKER, PARTNER, PROXY] = ["127.0.0.2", "127.0.0.3", "127.0.0.9"];
/** More than one port keeps open. */
const FLOOD = 2_060;
const LARGE_BODY_BYTES = 2 ** 20;
const [TRANSFERS_MAX, ANONYMOUS_MAX] = [8, 64];

/** `/partner` is public and `/own` is private. Both need the key in `headers`. `/file` and `/scan` wait for `gate`. */
async function startServer() {
  const port = (await claimPorts()) + 1;
  const config = ConfigSection.parse("a.yaml", `port: ${port}\ntrusted-proxies: [127.0.0.8/30]`, "");
  const settings = readSettings(config, { nodeUrl: "", dataDirectory: temporaryDirectory() });
  const shared = await openSharedDatabase(settings);
  const keys = await ApiKeys.open(shared);
  // These routes do not read the ledger.
  const client = {} as TaskClient;
  const log = { info: () => undefined, warn: (message: string) => expect.unreachable(message) };
  const server = new HttpServer({ settings, keys, log, anonymous: client, organisation: client });
  onTestFinished(() => server.close().then(() => shared.close()));
  const route = {
    method: "GET",
    access: { scope: "read" },
    description: { responses: {} },
    handle: () => "ok",
  } as const;
  server.add({ ...route, path: "/partner", listener: "public" });
  server.add({ ...route, path: "/own" });
  server.add({ ...route, method: "POST", path: "/capture", bodyBytesMax: LARGE_BODY_BYTES });
  const gate = { ...Promise.withResolvers<string>(), entered: 0 };
  const handle = () => {
    gate.entered++;
    return gate.promise;
  };
  server.add({ ...route, path: "/file", holdsFile: true, handle });
  server.add({ ...route, path: "/free-file", holdsFile: true });
  server.add({ ...route, path: "/scan", access: "anonymous", handle });
  server.add({ ...route, path: "/health", access: "anonymous" });
  await server.listen();
  const authorization = `Bearer ${await keys.create("erp", ["read"])}`;
  return { settings, gate, headers: { authorization }, keyHeader: `authorization: ${authorization}` };
}

test.each([
  ["directly", ATTACKER, PARTNER, 640],
  ["through a trusted proxy", PROXY, PROXY, 2_048],
])(
  "N-141 attack: an address that holds connections open %s does not lock out a client with a key",
  async (_, attacker, localAddress, openMax) => {
    const { settings, headers } = await startServer();
    const request = head("GET /nothing", "x-forwarded-for: 192.0.2.1");
    const flood: { readonly isClosed: boolean }[] = [];
    while (flood.length < FLOOD) flood.push(await openRaw(settings.port, attacker, request));
    expect(await statusOf(`${settings.publicUrl}/partner`, { headers, localAddress })).toBe(200);
    expect(await statusOf(`${settings.privateUrl}/own`, { headers })).toBe(200);
    await expect
      .poll(() => flood.filter((it) => !it.isClosed).length, EVENTUALLY)
      .toBeLessThanOrEqual(openMax);
  },
);

test("a route is private unless it declares otherwise, and the private port serves every route", async () => {
  const { settings, headers } = await startServer();
  const urls = [settings.publicUrl, settings.privateUrl].flatMap((it) => [`${it}/own`, `${it}/partner`]);
  expect(await Promise.all(urls.map((it) => statusOf(it, { headers })))).toEqual([404, 200, 200, 200]);
});

function openMany(count: number, port: number, request: string) {
  return Promise.all(Array.from({ length: count }, () => openRaw(port, ATTACKER, request)));
}

test.each([`content-length: ${LARGE_BODY_BYTES}`, "transfer-encoding: chunked"])(
  "attack: an API key can send only a few large bodies at once (%s)",
  async (sizeHeader) => {
    const { settings, headers, keyHeader } = await startServer();
    const request = head("POST /capture", keyHeader, sizeHeader);
    const uploads = await openMany(TRANSFERS_MAX + 3, settings.privatePort, request);
    await expect
      .poll(() => uploads.filter((it) => it.received.startsWith("HTTP/1.1 429")).length, EVENTUALLY)
      .toBe(3);
    const post = async (bytes: number) =>
      (await fetch(`${settings.privateUrl}/capture`, { method: "POST", headers, body: "a".repeat(bytes) }))
        .status;
    expect(await post(100)).toBe(200);
    for (const { socket } of uploads) socket.destroy();
    await expect.poll(() => post(LARGE_BODY_BYTES), EVENTUALLY).toBe(200);
  },
);

test.each([
  ["one request", 1],
  ["pipelined requests", 2],
])("attack: a closed connection with %s holds its transfers until their handlers end", async (_, depth) => {
  const { settings, headers, keyHeader, gate } = await startServer();
  const request = head("GET /file", keyHeader).repeat(depth);
  const downloads = await openMany(TRANSFERS_MAX, settings.privatePort, request);
  await expect.poll(() => gate.entered, EVENTUALLY).toBe(TRANSFERS_MAX);
  for (const { socket } of downloads) socket.end();
  await expect.poll(() => downloads.every((it) => it.isClosed), EVENTUALLY).toBe(true);
  expect(await statusOf(`${settings.privateUrl}/free-file`, { headers })).toBe(429);
  gate.resolve("ok");
  // No transfer has leaked if all of them can start again. The interim response shows that an upload has arrived.
  const upload = head("POST /capture", keyHeader, "transfer-encoding: chunked", "expect: 100-continue");
  await expect.poll(() => statusOf(`${settings.privateUrl}/free-file`, { headers }), EVENTUALLY).toBe(200);
  const uploads = await openMany(TRANSFERS_MAX - 1, settings.privatePort, upload);
  await expect.poll(() => uploads.every((it) => it.received !== ""), EVENTUALLY).toBe(true);
  expect(await statusOf(`${settings.privateUrl}/free-file`, { headers })).toBe(200);
});

test("attack: one address cannot take all the capacity for anonymous requests", async () => {
  const { settings, gate } = await startServer();
  // The header makes a client on loopback count as a remote one.
  const request = head("GET /scan", "x-forwarded-for: 192.0.2.1");
  const scans = await openMany(ANONYMOUS_MAX, settings.privatePort, request);
  const handled = () => gate.entered + scans.filter((it) => it.received !== "").length;
  await expect.poll(handled, EVENTUALLY).toBe(ANONYMOUS_MAX);
  expect(await statusOf(`${settings.privateUrl}/health`, { localAddress: PARTNER })).toBe(200);
});
