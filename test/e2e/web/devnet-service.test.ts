/** The service that gives the web app a devnet's keys and chips. */
import { get } from "node:http";
import { bytesToHex } from "@touchmark/core";
import { machines } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import { expect, test } from "vitest";
import { textAt } from "../../support/unknown-values.ts";
import { clientOf, webDevnet } from "./support/devnet.ts";

const { url } = await webDevnet();
const config = await (await fetch(`${url}/web.json`)).json();
const devnetService = textAt(config, "devnetService");

test.each([
  [200, { origin: "http://localhost:5173" }],
  [403, {}],
  [403, { origin: "null" }],
  [403, { origin: "https://shop.example.com" }],
  [403, { origin: "http://127.0.0.1:7702.example.com" }],
  [403, { origin: "http://127.0.0.1:7702", host: "rebound.example.com" }],
])("the devnet service answers %i to a request for keys with the headers %j", async (expected, headers) => {
  const status = await new Promise((done, fail) => {
    get(`${devnetService}/participants`, { headers }, (it) => done(it.resume().statusCode)).on("error", fail);
  });
  expect(status).toBe(expected);
});

async function call(method: string, path: string): Promise<unknown> {
  return await (await fetch(`${devnetService}${path}`, { method, headers: { origin: url } })).json();
}

test("the devnet service returns a machine's key but no other, and creates chips only in its directory", async () => {
  const max = await clientOf("max");
  const printer = await resolve(max, machines, "max-printer");
  const keyOf = (key: Uint8Array) => call("GET", `/machine-key?key=${bytesToHex(key)}`);
  expect(await keyOf(printer.record.key)).toHaveProperty("seed");
  expect(await keyOf(await max.publicKey())).toEqual({});
  expect(await call("POST", "/chips?name=../keys/planted")).toHaveProperty("error");
});
