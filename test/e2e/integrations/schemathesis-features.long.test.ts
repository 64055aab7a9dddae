/** Schemathesis generates requests for the routes in an integration server's `/openapi.json`, and for EPCIS. */
import { copyFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type AsyncSigner, newKey, signerOf } from "@touchmark/client/keys";
import {
  bytesToHex,
  encode,
  fromJson,
  idToText,
  isRejection,
  type Json,
  must,
  propertiesOf,
  toJson,
} from "@touchmark/core";
import { emailedCode, servicePort } from "@touchmark/devnet";
import { resolveUnit, type TaskClient } from "@touchmark/tasks";
import {
  callRegistrarAs,
  OPEN_ROUTES,
  PERSON_SALT_BYTES,
  personDigest,
  RECOVERY_ROUTES,
  type RegistrarRoute,
  registrarRequestDigest,
  requestRecovery,
  SIGN_ON_ROUTES,
  SIGNED_ROUTES,
  sendEmailCode,
  signedRegistrarRequest,
  signUp,
} from "@touchmark/tasks/internal/identity";
import { BANK_PATHS, bankRequestDigest, signedBankRequest } from "@touchmark/tasks/internal/payments";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { documentOf, observation } from "../../../packages/integrations/test/epcis/support.ts";
import { isAbsent, readData } from "../../../packages/standards/test/epcis/conformance-data.ts";
import { PAYER_IBAN, PAYER_NAME } from "../../support/bank-files.ts";
import { inProcessDevnet, scratchDirectory, scratchFile } from "../../support/devnet.ts";
import { runGuide } from "../../support/guides/run-page.ts";
import { valueAt } from "../../support/unknown-values.ts";
import { Caller } from "./support/epcis.ts";
import { type Generated, installSchemathesis, runSchemathesis, type Seed } from "./support/schemathesis.ts";
import { TestServer } from "./support/server.ts";
import { companyWithDirectory, deviceProof } from "./support/sign-on.ts";

const { EXAMPLES = "25" } = process.env;
const FUZZING = ["--phases", "fuzzing", "--max-examples", EXAMPLES];
const PARTIES = join(import.meta.dirname, "../../../examples/integrations/invoices/parties.yaml");
const RECEIVER = "http://127.0.0.1:1";

await installSchemathesis();
const devnet = await inProcessDevnet("manufacturing");
const { actors } = devnet;

afterAll(() => devnet.stop());

type SeedOf = (request: Generated & { readonly path: string }) => Seed | Promise<Seed>;

/** For a signed route, Schemathesis generates the value to sign. Returns the share of operations that succeeded. */
async function fuzz(url: string, paths: string, seedOf: SeedOf, flags: readonly string[] = []) {
  const document = JSON.parse(await (await fetch(`${url}/openapi.json`)).text(), (_, it) =>
    it?.["x-signed-body"]
      ? { required: true, content: { "application/json": { schema: it["x-signed-body"] } } }
      : it,
  );
  const file = scratchFile("openapi.json", JSON.stringify(document));
  return await runSchemathesis(
    [file, "--url", url, "--include-path-regex", paths, ...FUZZING, ...flags],
    (it) => seedOf({ ...it, path: it.operation.replace(/^\w+ /, "") }),
  );
}

async function startServer(server: TestServer, ...scopes: readonly string[]) {
  onTestFinished(async () => {
    await server.close();
    expect(server.output).not.toMatch(/ failed: /);
  });
  const headers = await server.apiKey("erp", ...scopes);
  await server.start();
  return { headers, flags: ["--header", `authorization:${headers.authorization}`] };
}

/** A value that does not fit the route's schema is signed as JSON text, which the server must refuse. */
async function signed(
  client: TaskClient,
  signer: AsyncSigner,
  route: RegistrarRoute<unknown, unknown>,
  json: unknown,
) {
  const value = fromJson(route.request, json);
  const body = isRejection(value) ? Buffer.from(JSON.stringify(json)) : encode(route.request, value);
  const fields = { key: signer.publicKey, at: client.now(), body };
  const statement = { registrar: await client.me(), path: route.path, ...fields };
  const signature = await signer.sign(registrarRequestDigest(client.chainId, statement));
  return { json: toJson(signedRegistrarRequest, { ...fields, signature }) };
}

test("the routes of webhooks, passports, invoices and the audit log", async () => {
  // The guide creates an invoice.
  await runGuide({ home: devnet.home, directory: scratchDirectory() }, "integrations/invoices.md");
  const config = `history: none
invoices: { parties: parties.yaml }
webhooks: { allowed-origins: ["${RECEIVER}"] }
passports: { address: { street: Main Street 1, postcode: "10115", city: Berlin } }`;
  const server = await TestServer.create(devnet, "mia", config);
  copyFileSync(PARTIES, join(dirname(server.configFile), "parties.yaml"));
  const { headers, flags } = await startServer(server, "webhooks", "audit", "invoices:read", "tasks:read");
  const send = async (path: string, init = {}) =>
    JSON.parse(await (await fetch(server.url + path, { headers, ...init })).text());
  const hinge = await resolveUnit(await actors.as("mia"), "LONG-CABINET-HINGE-1", {
    maker: actors.account("mia"),
  });
  const unit = idToText("unit", hinge.id);
  const webhook = { url: RECEIVER, events: ["recall.*"] };
  const addWebhook = async () =>
    (await send("/webhooks", { method: "POST", body: JSON.stringify(webhook) })).id;
  const [kept, deleted] = [await addWebhook(), await addWebhook()];
  const share = await fuzz(
    server.url,
    ".",
    async ({ operation, path, number }) => {
      if (number % 3 === 2) return {};
      const query = number === 0 ? { query: {} } : {};
      if (path.endsWith("/ubl")) {
        const { items = [] } = await send(`/v1/records/${path.split("/")[1]}`);
        return { values: { id: items[number % items.length]?.id }, ...query };
      }
      if (path.startsWith("/webhooks")) {
        const values = { url: RECEIVER, id: operation.startsWith("DELETE") ? deleted : kept };
        const isFirstPost = number === 0 && operation.startsWith("POST");
        return { values, ...(isFirstPost && { json: path === "/webhooks" ? webhook : {} }) };
      }
      const code = path.startsWith("/00") ? "095212340000000013" : "09521234000013";
      if (/^\/0[01]/.test(path))
        return { values: { path: code }, ...(number === 0 && { query: { linkType: "linkset" } }) };
      return { values: { unit, id: unit }, ...query };
    },
    flags,
  );
  expect(share).toBeGreaterThan(0.5);
});

/** Three schemas contradict the document's own examples. Returns the path of a copy without these faults. */
function correctedGs1Document(): string {
  const document = JSON.parse(readData("api", "openapi.json"));
  const { schemas, responses } = document.components;
  const fieldsOf = (name: string) =>
    responses[name].content["application/problem+json"].schema.allOf[0].properties;
  // Every job fits both alternatives, because neither requires a field.
  schemas.CaptureJob.allOf[1] = { anyOf: schemas.CaptureJob.allOf[1].oneOf };
  fieldsOf("409ResourceAlreadyExistsException").status.enum = [409];
  fieldsOf("404ResourceNotFound").type.enum.push("epcisException:NoSuchResourceException");
  return scratchFile("epcis.json", JSON.stringify(document));
}

test.skipIf(isAbsent)("the EPCIS routes, from GS1's document", async () => {
  const server = await TestServer.create(devnet, "max");
  const { headers, flags } = await startServer(server, "epcis:read", "epcis:capture");
  const caller = new Caller(server.url, headers);
  const [epc, place] = ["urn:epc:id:sgtin:0614141.107346.2018", "urn:epc:id:sgln:0614141.07346.1234"];
  const fields = { bizStep: "shipping", disposition: "in_transit" };
  const event = observation({
    ...fields,
    epcList: [epc],
    readPoint: { id: place },
    bizLocation: { id: place },
  });
  const { captureID } = await caller.finished(await caller.capture(documentOf([event])));
  const [captured] = await caller.events(`/epcs/${encodeURIComponent(epc)}/events`);
  for (const name of ["kept", "deleted"])
    await caller.call("/queries", { body: JSON.stringify({ name, query: {} }) });
  const eventID = encodeURIComponent(`${captured?.["eventID"]}`);
  const known = {
    ...fields,
    captureID,
    eventID,
    epc,
    eventType: "ObjectEvent",
    readPoint: place,
    bizLocation: place,
  };
  const bodies: Record<string, Json> = {
    "POST /capture": JSON.parse(documentOf([observation({ epcList: [epc] })])),
    "POST /events": observation({ epcList: [epc], bizStep: "receiving" }),
    "POST /queries": { name: "new", query: {} },
  };
  const args = [correctedGs1Document(), "--url", caller.url, ...FUZZING, ...flags];
  // The server has no subscriptions, and its page tokens need no release.
  const unserved = ["--exclude-path-regex", "subscriptions|nextPageToken"];
  const share = await runSchemathesis([...args, ...unserved], ({ operation, number }) => {
    const values = { ...known, queryName: operation.startsWith("DELETE") ? "deleted" : "kept" };
    // Generated version headers get 406 before anything else is read.
    if (number > 0) return number % 10 === 9 ? {} : { values, headers: {} };
    return { values, headers: {}, query: {}, json: bodies[operation] };
  });
  expect(share).toBeGreaterThan(0.9);
});

test("the registrar's routes", async () => {
  await devnet.servers.start();
  const url = `http://127.0.0.1:${servicePort(actors.devnet, "registrarPrivate")}`;
  const client = await actors.as("registrar");
  const server = { participant: await client.me(), url };
  const confirm = async (email: string) => ({
    ...(await sendEmailCode(client, server, email)),
    code: await emailedCode(actors, email),
  });
  const [customer, applicant, newcomer] = [signerOf(newKey()), signerOf(newKey()), signerOf(newKey())];
  const profile = { server, name: "Kim", country: "DE" };
  const account = await signUp(client, {
    ...profile,
    signer: customer,
    confirmation: await confirm("kim@example.org"),
  });
  const recovery = await requestRecovery(client, {
    participant: must(account, "Kim's account"),
    signer: signerOf(newKey()),
  });
  const business = { legalId: undefined, roles: [] };
  await signUp(client, {
    ...profile,
    business,
    signer: applicant,
    confirmation: await confirm("firm@example.org"),
  });
  const confirmation = toJson(OPEN_ROUTES.checkCode.request, await confirm("kim@example.org"));
  const application = async () => {
    const [email, name, country, salt] = ["lee@example.org", "Lee", "DE", new Uint8Array(PERSON_SALT_BYTES)];
    const identity = { legalDigest: personDigest({ salt, name, email }), name: undefined, country };
    const proof = await client.proofs.firstKey(newcomer, identity, server.participant);
    const details = { kind: "customer", name, country, salt, proof, recoveryCode: undefined } as const;
    return toJson(SIGNED_ROUTES.apply.request, {
      confirmation: await confirm(email),
      details,
      passkey: undefined,
    });
  };
  const valid = new Map<string, unknown>([
    [OPEN_ROUTES.sendCode.path, { email: "new@example.org" }],
    [OPEN_ROUTES.checkCode.path, toJson(OPEN_ROUTES.checkCode.request, await confirm("other@example.org"))],
    [
      RECOVERY_ROUTES.request.path,
      { confirmation, key: bytesToHex(recovery.key), proof: bytesToHex(recovery.proof) },
    ],
    [RECOVERY_ROUTES.findAccount.path, confirmation],
    [SIGNED_ROUTES.apply.path, await application()],
    [SIGNED_ROUTES.reject.path, { key: bytesToHex(applicant.publicKey) }],
  ]);
  const { apply, addPasskey, exportData, erase, applications, reject } = SIGNED_ROUTES;
  const registrar = await client.signer();
  const signers = [
    [apply, newcomer],
    [addPasskey, customer],
    [exportData, customer],
    [erase, signerOf(newKey())],
    [applications, registrar],
    [reject, registrar],
    [RECOVERY_ROUTES.list, registrar],
  ] as const;
  const share = await fuzz(url, "^/registrar/", ({ path, number, body }) => {
    const json = number === 0 ? valid.get(path) : undefined;
    const [route, signer] = signers.find(([it]) => it.path === path) ?? [];
    return route && signer ? signed(client, signer, route, json ?? body) : { json, values: { confirmation } };
  });
  expect(share).toBeGreaterThan(0.5);
});

test("the bank's routes", async () => {
  await devnet.servers.start();
  const url = `http://127.0.0.1:${servicePort(actors.devnet, "issuerPrivate")}`;
  const client = await actors.as("cy");
  const signer = await client.signer();
  const payout = { salt: "00".repeat(32), holder: PAYER_NAME, iban: PAYER_IBAN };
  const share = await fuzz(url, "^/bank/", async ({ path, number, body }) => {
    if (path === BANK_PATHS.payIn)
      return { values: { account: idToText("acct", await client.me()), currency: "EUR" } };
    const request = {
      ...propertiesOf(valueAt(body, "request")),
      currency: "EUR",
      time: `${client.now()}`,
      ...(number === 0 && { payout }),
    };
    const key = bytesToHex(signer.publicKey);
    const value = fromJson(signedBankRequest, { request, key, signature: "00".repeat(64) });
    if (isRejection(value)) return {};
    const signature = await signer.sign(bankRequestDigest(client.chainId, value.request));
    return { json: toJson(signedBankRequest, { ...value, signature }) };
  });
  expect(share).toBe(1);
});

test("the routes of NFC taps", async () => {
  const directory = scratchDirectory();
  const [key, tag, uid] = [join(directory, "master.key"), join(directory, "tag.json"), "04DE5F1EACC041"];
  await devnet.run(`unit ntag create-key ${key}`);
  await devnet.run(
    "participant session create verifier --allow seal.attest --read --expires 90d --as auditor",
  );
  const server = await TestServer.withoutInit(
    devnet,
    "verifier",
    `history: none\nntag: { master-key-file: ${key} }`,
  );
  await startServer(server, "audit");
  await devnet.run(`unit ntag create ${tag} --uid ${uid} --master-key ${key} --url ${server.publicUrl}/ntag`);
  await devnet.run(`unit ntag register ${uid} --verifier auditor --maker mia --as sealer`);
  const client = await actors.as("auditor");
  const share = await fuzz(server.url, "^/ntag", async ({ path, number }) => {
    const url = (await devnet.run(`unit ntag tap ${tag}`)).trim();
    const query = Object.fromEntries(new URL(url).searchParams);
    if (path === "/ntag") return number === 0 ? { query, headers: { accept: "application/json" } } : {};
    const tap = { url, salt: "00".repeat(16), purpose: { kind: "check" } };
    const { height } = (await client.light.readHead()).header;
    const peer = { tap, height, by: idToText("acct", await client.me()) };
    if (number > 0) return { values: { url, tap, by: peer.by } };
    return { json: path.includes("peer") ? peer : tap };
  });
  expect(share).toBe(1);
});

test("the sign-on routes", async () => {
  const { company, directory, logged, serve, stop } = await companyWithDirectory();
  onTestFinished(stop);
  const server = { participant: await company.me(), url: await serve() };
  directory.users.set("ann", ["accounts"]);
  const { start, finish, end, names } = SIGN_ON_ROUTES;
  const finishRequest = async (signer: AsyncSigner) => {
    const { url } = await callRegistrarAs(company, { server, signer }, start, {});
    const query = must(await directory.visit(url, "ann"), "the provider's response").search;
    return { query, proof: await deviceProof(company, signer), previous: undefined };
  };
  const device = signerOf(newKey());
  const { account } = await callRegistrarAs(
    company,
    { server, signer: device },
    finish,
    await finishRequest(device),
  );
  // The private port follows the public one.
  const url = server.url.replace(/\d+$/, (port) => `${Number(port) + 1}`);
  const share = await fuzz(url, "^/sign-on/", async ({ path, number, body }) => {
    const route = must(
      Object.values(SIGN_ON_ROUTES).find((it) => it.path === path),
      path,
    );
    const signer = route === finish || route === end ? signerOf(newKey()) : device;
    if (number > 0) return await signed(company, signer, route, body);
    if (route === finish)
      return await signed(company, signer, route, toJson(finish.request, await finishRequest(signer)));
    return await signed(
      company,
      signer,
      route,
      route === names ? { accounts: [idToText("acct", account)] } : body,
    );
  }).finally(() => process.stdout.write(logged.filter((it) => it.includes(" failed: ")).join("\n")));
  expect(share).toBeGreaterThan(0.5);
});
