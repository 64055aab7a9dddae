/** The resolver and the passport exports, on a members-only devnet with the demo's units. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { idToText, must } from "@touchmark/core";
import type { Actors } from "@touchmark/devnet";
import { units } from "@touchmark/state";
import { resolveUnit } from "@touchmark/tasks";
import { createRecall } from "@touchmark/tasks/recalls";
import { decodeJwt, jwtVerify } from "jose";
import { afterAll, beforeAll, expect, test } from "vitest";
import { inProcessDevnet, scratchFile, type TestDevnet } from "../../support/devnet.ts";
import { runGuide } from "../../support/guides/run-page.ts";
import { aasErrors, hasPassportSchemas, schemaErrors } from "../../support/passport-schemas.ts";
import { TestServer } from "./support/server.ts";

const ROOT = join(import.meta.dirname, "../../..");
const [PRODUCT, SERIAL] = ["/01/09521234000013", "LONG-CABINET-HINGE-1"];
const [UNIT, BATCH] = [`${PRODUCT}/21/${SERIAL}`, "/01/09525678000011/10/PLA-1"];
const CREDENTIAL = { accept: "application/vc+jwt" };

let devnet: TestDevnet;
let actors: Actors;
let hinge: Awaited<ReturnType<typeof resolveUnit>>;
let unit: string;
/** The path and query on the hinge's label. */
let label: string;
const servers = new Map<string, TestServer>();

beforeAll(async () => {
  devnet = await inProcessDevnet("manufacturing");
  ({ actors } = devnet);
  hinge = await resolveUnit(await actors.as("mia"), SERIAL, { maker: actors.account("mia") });
  unit = idToText("unit", hinge.id);
  label = `${UNIT}?token=${unit}`;
  const example = readFileSync(join(ROOT, "examples/integrations/digital-link/integrations.yaml"), "utf8");
  // Mia made the hinge, Ben designed it and Cy owns it.
  for (const name of ["mia", "ben", "cy"]) {
    servers.set(name, await TestServer.create(devnet, name, `history: none\n${example}`));
    await servers.get(name)?.start();
  }
});

afterAll(async () => {
  for (const server of servers.values()) await server.close();
  await devnet?.stop();
});

function urlOf(name = "mia"): string {
  return must(servers.get(name), name).publicUrl;
}

function get(path: string, headers: Record<string, string> = {}, method = "GET") {
  return fetch(urlOf() + path, { method, headers, redirect: "manual" });
}

async function textOf(url: string, headers: Record<string, string> = {}): Promise<string> {
  const response = await fetch(url, { headers });
  const text = await response.text();
  expect(response.status, text).toBe(200);
  return text;
}

/** Uses an address where no node listens, because verification must not need one. */
async function verifyCredential(jwt: string) {
  const file = scratchFile("credential.jwt", jwt);
  const { code, out, err } = await devnet.attempt(`unit verify-credential ${file} --node http://127.0.0.1:1`);
  return { status: code, output: out + err };
}

test.each(["digital-link", "product-passport"])("the commands in %s.md work", async (name) => {
  await runGuide(devnet, `integrations/${name}.md`);
});

test("a Digital Link redirects to the best link, with the request's query", async () => {
  const node = servers.get("mia")?.network.url;
  const passport = `${node}/p/${unit}`;
  for (const [path, headers, location] of [
    [label, {}, passport],
    [
      `/01/9521234000013/10/OTHER/21/${SERIAL}/?17=270101&token=${unit}&a=%2F`,
      {},
      `${passport}?17=270101&a=%2F`,
    ],
    [label, CREDENTIAL, `${urlOf()}/passports/${unit}/untp`],
    [
      `${label}&linkType=gs1:pip`,
      { "accept-language": "de" },
      "https://mia.example/de/scharnier?linkType=gs1:pip",
    ],
    [PRODUCT, {}, "https://mia.example/en/hinge"],
    [BATCH, {}, `${node}/01/09525678000011`],
    [`/p/${unit}`, {}, passport],
  ] as const) {
    const response = await get(path, headers);
    expect([response.status, response.headers.get("location")], path).toEqual([307, location]);
  }
});

test("an invalid link gets 400, and an unknown GTIN or link type gets 404", async () => {
  for (const [path, status] of [
    ["/01/09521234000014/21/A", 400],
    ["/00/106141412345678909", 400],
    [`${UNIT}/10/B`, 400],
    [`${PRODUCT}/21/%zz`, 400],
    ["/p/%2F%2Fevil.example", 400],
    [`${label}&linkType=gs1:recipeInfo`, 404],
    ["/01/04006381333931", 404],
  ] as const)
    expect((await get(path)).status, path).toBe(status);
});

test("N-871 without its own token, a real serial number gets the same answers as an invented one", async () => {
  const answersFor = async (serial: string, token = "") => [
    (await get(`${PRODUCT}/21/${serial}?${token}`, CREDENTIAL)).headers.get("location"),
    await textOf(`${urlOf()}${PRODUCT}/21/${serial}?linkType=linkset&${token}`),
  ];
  const invented = await answersFor("FAKE");
  expect(invented[0]).toBe(`${servers.get("mia")?.network.url}${PRODUCT}`);
  expect(await answersFor(SERIAL)).toEqual(invented);
  expect(await answersFor(SERIAL, "token=x")).toEqual(invented);
  expect(await answersFor("LONG-CABINET-HINGE-2", `token=${unit}`)).toEqual(invented);
});

test("the resolver describes itself, and answers HEAD and OPTIONS for any origin", async () => {
  const responses = [await get(label, {}, "HEAD"), await get(label, {}, "OPTIONS"), await get("/01/1")];
  expect(responses.map((it) => it.status)).toEqual([307, 204, 400]);
  for (const { headers } of responses) expect(headers.get("access-control-allow-origin")).toBe("*");
  expect(responses[0]?.headers.get("link")).toContain(`<${urlOf()}${label}&linkType=linkset>; rel="linkset"`);
  expect(await (await get("/.well-known/gs1resolver")).json()).toMatchObject({
    resolverRoot: urlOf(),
    supportedPrimaryKeys: ["00", "01"],
  });
});

test.runIf(hasPassportSchemas())("the served linksets and credential match their schemas", async () => {
  for (const path of [label, UNIT, BATCH, PRODUCT]) {
    const response = await get(path, { accept: "application/linkset+json" });
    expect(response.headers.get("content-type")).toContain("application/linkset+json");
    expect(schemaErrors("linkset", await response.json())).toEqual([]);
  }
  const credential = decodeJwt(await textOf(urlOf() + label, CREDENTIAL));
  expect([...schemaErrors("untp", credential), ...schemaErrors("credential", credential)]).toEqual([]);
});

test("jose accepts the served credential with the served key, and aas-core the nameplate", async () => {
  const document = JSON.parse(await textOf(`${urlOf()}/.well-known/did.json`));
  const jwt = await textOf(urlOf() + label, CREDENTIAL);
  const { payload } = await jwtVerify(jwt, document.verificationMethod[0].publicKeyJwk, { typ: "vc+jwt" });
  expect(payload).toMatchObject({ issuer: { id: document.id, name: "mia" } });
  expect(aasErrors(await textOf(`${urlOf()}${label}&linkType=gs1:masterData`))).toEqual([]);
  const forged = await verifyCredential(`${jwt.slice(0, jwt.lastIndexOf("."))}.${"A".repeat(86)}`);
  expect(forged).toEqual({ status: 9, output: expect.stringContaining("signature is invalid") });
});

test("a designer's server signs as the designer, and an owner's server does not sign", async () => {
  const { status, output } = await verifyCredential(await textOf(urlOf("ben") + label, CREDENTIAL));
  expect(status, output).toBe(0);
  expect(output).toMatch(/NOT the unit's maker.*issuerRole +designer/s);
  for (const [name, format] of [
    ["cy", "untp"],
    ["cy", "aas"],
    ["ben", "aas"],
  ]) {
    expect((await fetch(`${urlOf(name)}/passports/${unit}/${format}`)).status).toBe(404);
    expect(await textOf(`${urlOf(name)}${label}&linkType=linkset`)).not.toContain(`/${format}"`);
  }
});

test("the public routes do not reveal the owner or the private events", async () => {
  const owner = must((await (await actors.as("cy")).require(units, hinge.id)).owner, "the owner");
  const credential = JSON.stringify(decodeJwt(await textOf(urlOf() + label, CREDENTIAL)));
  const paths = [`${label}&linkType=linkset`, `${BATCH}?linkType=linkset`, `/passports/${unit}/aas`];
  for (const text of [credential, ...(await Promise.all(paths.map((it) => textOf(urlOf() + it))))])
    expect(text).not.toContain(idToText("acct", owner));
  const events: { kind: string }[] = JSON.parse(credential).evidence[0].ledgerProof.thread;
  const handovers = events.filter((it) => it.kind === "unit.accepted" || it.kind === "unit.paid");
  expect(handovers).not.toEqual([]);
  for (const event of handovers) expect(event).not.toHaveProperty("disclosed.event");
});

test("the next credential after a recall states it, and verification exits with code 11", async () => {
  await createRecall(await actors.as("mia"), {
    units: [hinge.id],
    reason: "May crack",
  });
  const { status, output } = await verifyCredential(await textOf(urlOf() + label, CREDENTIAL));
  expect(status, output).toBe(11);
  expect(output).toMatch(/claims agree.*RECALLED.*May crack.*issuerRole +maker/s);
});

test("N-871 GT-8 a link without a token gives an outsider only the product's recall notices", async () => {
  const verify = (path: string) => devnet.failure(`unit verify https://id.mia.example${path} --as dave`);
  const real = await verify(UNIT);
  expect(real).toMatch(/does not identify an item.*May\s+crack/s);
  expect(await verify(`${PRODUCT}/21/FAKE`)).toBe(real);
});
