import { type HttpOptions, HttpServer } from "@touchmark/integrations";
import { expect, onTestFinished, test } from "vitest";
import { TestClock } from "../../packages/services/test/scheduling/test-clock.ts";
import { claimPorts } from "../support/ports.ts";

const WORK_MS = { "/work": 50, "/slow": 1_000 };
const REQUESTS = 32;

/** Work takes time on the test's clock. A request for /poll waits until `release`. */
async function setUp() {
  const [clock, host, port] = [new TestClock(), "127.0.0.1", (await claimPorts(2)) + 1];
  const settings = {
    host,
    port,
    privateHost: host,
    privatePort: port + 1,
    privateUrl: "",
    trustedProxies: [],
  };
  const served: string[] = [];
  const find = (name: string) => Promise.resolve({ name, scopes: ["work"] });
  const server = new HttpServer({ settings, keys: { find }, clock } as unknown as HttpOptions);
  onTestFinished(() => server.close());
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  const route = { method: "GET", access: { scope: "work" }, description: { responses: {} } } as const;
  server.add({ ...route, path: "/poll", handle: () => released });
  for (const [path, ms] of Object.entries(WORK_MS))
    server.add({
      ...route,
      path,
      handle(_, { name }) {
        clock.time += ms;
        served.push(name);
      },
    });
  await server.listen();
  const get = async (key: string, path = "/work") =>
    (await fetch(`http://${host}:${port + 1}${path}`, { headers: { authorization: `Bearer ${key}` } }))
      .status;
  const flood = (key: string, path?: string) => Array.from({ length: REQUESTS }, () => get(key, path));
  return { clock, served, release, get, flood };
}

test("N-100 attack: an API key that floods the integration server waits, and another key is served", async () => {
  const { clock, served, get, flood } = await setUp();
  await get("erp");
  await get("attacker", "/slow");
  const waiting = flood("attacker");
  expect(await get("erp")).toBe(200);
  expect(served).toEqual(["erp", "attacker", "erp"]);
  const statuses: number[] = [];
  for (const it of waiting) void it.then((status) => statuses.push(status));
  while (statuses.length < waiting.length) await clock.advance(WORK_MS["/work"]);
  expect(statuses).toContain(200);
});

test("N-100 a single API key gets the whole thread, and long polls hold no turn", async () => {
  const { release, get, flood } = await setUp();
  const polls = flood("erp", "/poll");
  // The clock does not advance, so a request that had to wait for its share would never be served.
  for (let sent = 0; sent < REQUESTS / 2; sent++) expect(await get("erp")).toBe(200);
  release();
  expect(new Set(await Promise.all(polls))).toEqual(new Set([200]));
});
