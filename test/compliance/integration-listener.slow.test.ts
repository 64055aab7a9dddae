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

/** `/partner` is public and `/own` is private. Both need the key in `headers`. */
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
  await server.listen();
  return { settings, headers: { authorization: `Bearer ${await keys.create("erp", ["read"])}` } };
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
