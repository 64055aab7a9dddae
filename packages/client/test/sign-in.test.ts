import { listBlocks, listClocks, listValidators } from "@touchmark/api";
import { must, toTxid } from "@touchmark/core";
import { newKey, signerOf } from "@touchmark/light";
import { expect, test } from "vitest";
import { Api, type Credentials } from "../src/http/api.ts";
import { readEvents } from "../src/http/events.ts";

const ZERO = "00".repeat(32);
const ACCOUNT = "acct1qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqmy2f2x";
const ASK = { "www-authenticate": "Bearer" };
const signer = signerOf(newKey());

function problem(status: number, code: string): Response {
  const headers = { "content-type": "application/problem+json", ...(status === 401 && ASK) };
  return new Response(JSON.stringify({ code }), { status, headers });
}

/** A node in members mode. Clocks need a token, blocks are filtered without one, and validators are public. */
class MembersNode {
  readonly tokens = new Set<string>();
  readonly received: string[] = [];
  signIns = 0;
  isDenying = false;
  forgetsTokens = false;

  api(credentials: Credentials): Api {
    const fetch = (url: string, init: RequestInit) => Promise.resolve(this.respond(new URL(url), init));
    return new Api({ url: "http://node.example", credentials, fetch });
  }

  private respond({ pathname }: URL, init: RequestInit): Response {
    const token = new Headers(init.headers).get("authorization")?.replace("Bearer ", "");
    if (token !== undefined) this.received.push(token);
    if (token !== undefined && !this.tokens.has(token)) return problem(401, "TOKEN_INVALID");
    if (pathname === "/v1/auth/challenge")
      return Response.json({ chainId: "c", node: ZERO, challenge: "01" });
    if (pathname === "/v1/auth/token") return this.signIn();
    if (pathname === "/v1/validators") return Response.json({ epoch: 0, items: [] });
    if (pathname === "/v1/transactions") return Response.json({ txid: ZERO, status: "received" });
    if (token !== undefined && pathname === "/v1/clocks") return Response.json({ time: "5", items: [] });
    if (token !== undefined)
      return pathname === "/v1/events" ? this.events(token) : Response.json({ items: [] });
    if (pathname === "/v1/clocks") return problem(401, "SIGN_IN_REQUIRED");
    // Not a valid page, so a test fails if the client uses the filtered response.
    return Response.json({}, { headers: ASK });
  }

  private signIn(): Response {
    if (this.isDenying) return problem(403, "SIGN_IN_DENIED");
    const token = `0${++this.signIns}`;
    if (!this.forgetsTokens) this.tokens.add(token);
    return Response.json({ token, participant: ACCOUNT, expiresIn: "15m" });
  }

  /** Sends one event, after which the token expires. */
  private events(token: string): Response {
    this.tokens.delete(token);
    const event = { kind: "currency.paused", currency: "EUR" };
    const data = { cursor: `1.${this.signIns}`, height: 1, time: "5", txid: ZERO, event };
    const headers = { "content-type": "text/event-stream" };
    return new Response(`data: ${JSON.stringify(data)}\n\n`, { headers });
  }
}

test("N-170 the client signs in only when asked, once for concurrent requests, and again after a 401", async () => {
  const node = new MembersNode();
  const api = node.api({ signer });
  await api.call(listValidators);
  expect(node.signIns).toBe(0);
  await Promise.all([api.call(listClocks), api.call(listBlocks), api.call(listClocks)]);
  await api.call(listBlocks);
  expect(node.signIns).toBe(1);
  node.tokens.clear();
  await Promise.all([api.call(listBlocks), api.call(listClocks), api.call(listClocks)]);
  expect(node.signIns).toBe(2);
});

test("N-170 a key that lost its access gets an error instead of a filtered list, but reads public data", async () => {
  const node = new MembersNode();
  const api = node.api({ signer });
  await api.call(listClocks);
  node.tokens.clear();
  node.isDenying = true;
  await api.call(listValidators);
  await expect(api.call(listBlocks)).rejects.toMatchObject({ code: "SIGN_IN_DENIED" });
  node.isDenying = false;
  await api.call(listBlocks);
});

test("N-170 a node that rejects every token cannot make the client sign in without end", async () => {
  const node = new MembersNode();
  node.forgetsTokens = true;
  await expect(node.api({ signer }).call(listBlocks)).rejects.toMatchObject({ code: "TOKEN_INVALID" });
  expect(node.signIns).toBe(2);
});

test("N-170 an API key is sent with reads but not with submissions", async () => {
  const node = new MembersNode();
  const api = node.api({ apiKey: "tmk_1" });
  await api.submit({ txid: toTxid(new Uint8Array(32)), bytes: new Uint8Array(1) }, { wait: "received" });
  expect(node.received).toEqual([]);
  await expect(api.call(listClocks)).rejects.toMatchObject({ status: 401 });
  node.tokens.add("tmk_1");
  await api.call(listClocks);
  expect(node.received).toEqual(["tmk_1", "tmk_1"]);
});

test("N-170 the event feed signs in again when its token expires", async () => {
  const node = new MembersNode();
  const retryTimer = { sleep: () => Promise.resolve(), random: () => 0 };
  const feed = readEvents({ apis: [node.api({ signer })], from: "1.0", retryTimer });
  const next = async () => must((await feed.next()).value ?? undefined, "an event").cursor;
  expect([await next(), await next()]).toEqual(["1.1", "1.2"]);
  await feed.return();
});
