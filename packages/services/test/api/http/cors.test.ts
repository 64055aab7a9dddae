import { bytesToHex } from "@touchmark/core";
import { balances, participants, storeKey } from "@touchmark/state";
import { expect, test } from "vitest";
import { startNode } from "../node.ts";

const [SHOP, OTHER] = ["https://shop.example.com", "https://elsewhere.example"];
const ALLOWED = "access-control-allow-origin";

async function fetchFrom(url: string, origin: string, init: RequestInit = {}) {
  return await fetch(`${url}/v1/status`, { ...init, headers: { ...init.headers, origin } });
}

const preflight = (url: string, origin: string) =>
  fetchFrom(url, origin, { method: "OPTIONS", headers: { "access-control-request-method": "POST" } });

test("N-129 CORS headers are sent only to configured origins", async () => {
  const { url } = await startNode({ origins: [SHOP] });
  const response = await fetchFrom(url, SHOP);
  expect([response.status, response.headers.get(ALLOWED), response.headers.get("vary")]).toEqual([
    200,
    SHOP,
    "Origin",
  ]);
  const outgoing = await preflight(url, SHOP);
  expect([outgoing.status, outgoing.headers.get(ALLOWED)]).toEqual([204, SHOP]);
  expect(outgoing.headers.get("access-control-allow-headers")).toContain("content-type");
  for (const path of ["/v1/events", "/v1/unknown"]) {
    const other = await fetch(`${url}${path}`, { headers: { origin: SHOP } });
    await other.body?.cancel();
    expect([path, other.headers.get(ALLOWED)]).toEqual([path, SHOP]);
  }
  for (const rejected of [await fetchFrom(url, OTHER), await preflight(url, OTHER)])
    expect([rejected.headers.get(ALLOWED), rejected.headers.get("vary")]).toEqual([null, "Origin"]);
});

test("N-129 * allows every origin, and the default sends no CORS headers", async () => {
  const all = await startNode({ origins: ["*"] });
  expect((await fetchFrom(all.url, OTHER)).headers.get(ALLOWED)).toBe("*");
  const none = await startNode();
  expect((await fetchFrom(none.url, SHOP)).headers.has(ALLOWED)).toBe(false);
  expect((await preflight(none.url, SHOP)).status).toBe(405);
});

test("N-255 an unlisted origin reads public proofs, but no private proof even in public mode", async () => {
  const { url, loop } = await startNode({ origins: [SHOP] });
  await loop.commit();
  const account = loop.builder.idOf("Ada");
  const prove = async (key: Uint8Array, headers: Record<string, string>) => {
    const response = await fetch(`${url}/v1/proofs/${bytesToHex(key)}`, { headers });
    return [response.status, response.headers.get(ALLOWED)];
  };
  const balance = storeKey(balances, { account, currency: "EUR" });
  expect(await prove(storeKey(participants, account), { origin: OTHER })).toEqual([200, "*"]);
  expect(await prove(balance, { origin: OTHER })).toEqual([401, "*"]);
  // A page that was opened from a file has this origin.
  expect(await prove(balance, { origin: "null" })).toEqual([401, "*"]);
  expect(await prove(balance, { origin: SHOP })).toEqual([200, SHOP]);
  expect(await prove(balance, {})).toEqual([200, null]);
});

test("N-255 N-163 an unlisted origin reads a witness's state roots in members mode", async () => {
  const { url, loop } = await startNode({ access: "members" });
  await loop.commit();

  const response = await fetch(`${url}/v1/blocks?before=2&limit=1`, { headers: { origin: OTHER } });
  expect([response.status, response.headers.get(ALLOWED)]).toEqual([200, "*"]);
  expect(await response.json()).toMatchObject({ items: [{ height: 1, stateRoot: expect.any(String) }] });
});
