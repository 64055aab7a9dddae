import { execFile } from "node:child_process";
import { hash } from "node:crypto";
import { appendFileSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { Sqlite } from "@touchmark/client/native";
import { idToText } from "@touchmark/core";
import { EPCIS_CONTEXT, epcisEventHash, type JsonObject } from "@touchmark/standards";
import { FILE_CHARGE_BYTES_MIN } from "@touchmark/state";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { countTriangles } from "../../../packages/client/test/catalogue/count-triangles.ts";
import { documentOf, observation } from "../../../packages/integrations/test/epcis/support.ts";
import { examples, isAbsent, schemaErrors } from "../../../packages/standards/test/epcis/conformance-data.ts";
import { inProcessDevnet, scratchFile, type TestDevnet } from "../../support/devnet.ts";
import { Caller, isLedgerEvent, kindsOf, validLedgerEvents } from "./support/epcis.ts";
import { TestServer } from "./support/server.ts";

const ROOT = join(import.meta.dirname, "../../..");
const EXAMPLE = join(ROOT, "examples/integrations/epcis");
const run = promisify(execFile);
let devnet: TestDevnet;
let server: TestServer;
const servers: TestServer[] = [];
let erp: Caller;
let acme: Caller;

async function serve(as: string): Promise<TestServer> {
  const created = await TestServer.create(devnet, as);
  servers.push(created);
  return await created.start();
}

async function countFiles(): Promise<number> {
  return new Set((await devnet.run("file list --json --as mia")).match(/file1\w{38}/g)).size;
}

beforeAll(async () => {
  devnet = await inProcessDevnet("manufacturing");
  server = await serve("mia");
  erp = await Caller.create(server, "erp", "read", "capture");
  acme = await Caller.create(server, "acme", "capture");
  await erp.catchUp();
});

afterAll(async () => {
  for (const it of servers) await it.close();
  await devnet?.stop();
});

test("on a members-only node, a server has no private event of other participants", async () => {
  const sue = await Caller.create(await serve("sue"), "erp", "read", "capture");
  await sue.catchUp();
  const [ofMia, ofSue] = [await erp.events(), await sue.events()];
  for (const kind of [
    "order.placed",
    "order.statusChanged",
    "lot.consumed",
    "unit.made",
    "job.inspected",
    "unit.offered",
    "unit.accepted",
  ]) {
    expect([...kindsOf(ofMia)]).toContain(kind);
    expect([...kindsOf(ofSue)]).not.toContain(kind);
  }
  expect([...kindsOf(ofMia)]).not.toContain("lot.registered");
  expect([...kindsOf(ofSue)]).toContain("lot.registered");
  expect([...kindsOf(ofSue)].filter((it) => /^(?:unit|job|seal|order|machine)\./.test(`${it}`))).toEqual([]);
  expect(JSON.stringify(ofSue)).not.toContain(idToText("acct", devnet.actors.account("cy")));
});

test("a capture survives an outage of the node and a restart after its 202, and repeating it adds no file and no event", async () => {
  const text = documentOf([observation({ eventID: "urn:example:crash" })]);
  const filesBefore = await countFiles();
  server.network.cut();
  const location = await acme.capture(text);
  await server.stop();
  server.network.restore();
  await server.start();
  const job = await acme.finished(location);
  expect(await acme.finished(await acme.capture(text))).toEqual(job);
  const { json } = await erp.call("/events/urn%3Aexample%3Acrash");
  expect(json["touchmark:captures"]).toEqual([
    {
      "touchmark:eventID": "urn:example:crash",
      "touchmark:capturedBy": "acme",
      "touchmark:file": job["touchmark:file"],
    },
  ]);
  expect(job.captureID).toBe(hash("sha256", `{"capturedBy":"acme","document":${text}}`));
  expect(await countFiles()).toBe(filesBefore + 1);
});

test("a staff member who copies the media type of a capture cannot speak for its partner", async () => {
  const file = (await acme.call("/capture")).json[0]["touchmark:file"];
  const [mediaType] =
    /application\/vnd[^"]+/.exec(await devnet.run(`file show ${file} --json --as mia`)) ?? [];
  const document = documentOf([observation({ eventID: "urn:example:forged" })]);
  const forged = scratchFile("a.json", `{"capturedBy":"acme","document":${document}}`);
  await devnet.run("participant staff invite ben --role production --as mia");
  await devnet.run("participant staff accept mia --as ben");
  await devnet.run(`file create ${forged} --media-type ${mediaType} --for mia --as ben`);
  await erp.catchUp();
  expect(await erp.events("/events?EQ_eventID=urn:example:forged")).toEqual([]);
  expect((await acme.call("/capture")).json).toHaveLength(1);
  expect(server.output).toContain("no trusted key has signed it");
});

test("a key for files cannot read, share or remove a capture", async () => {
  const file = (await acme.call("/capture")).json[0]["touchmark:file"];
  const drawings = new Caller(server.url, await server.apiKey("drawings", "files:write"));
  for (const [task, input] of [
    ["download", { file }],
    ["grant", { file, readers: ["sue"] }],
    ["remove", { file }],
  ] as const) {
    const request = { body: JSON.stringify(input), headers: { "idempotency-key": task } };
    const { json } = await drawings.call(`${server.url}/v1/tasks/file/${task}?wait=60`, request);
    expect(json, task).toMatchObject({ status: 403, code: "FILE_RESERVED" });
  }
});

test("the server's own process searches no events and parses no model", async () => {
  const statements = vi.spyOn(Sqlite.prototype, "all");
  const triangles = countTriangles();
  onTestFinished(() => statements.mockRestore());
  expect(await erp.events("/events?EQ_bizStep=shipping")).not.toEqual([]);
  expect((await erp.call("/epcs")).json.member).not.toEqual([]);
  const cad = new Caller(server.url, await server.apiKey("cad", "tasks:write"));
  const vertices = "vertex 0 0 0\nvertex 9 0 0\nvertex 0 9 9";
  const text = `solid a\nfacet normal 0 0 0\nouter loop\n${vertices}\nendloop\nendfacet\nendsolid a\n`;
  const publish = async (file: JsonObject) => {
    const body = JSON.stringify({ file, title: "Pin", price: "1.00" });
    return (await cad.call(`${server.url}/v1/tasks/design/create?dryRun=true`, { body })).json;
  };
  // Mia is no designer, which the task finds out after it has measured and drawn the model.
  expect(await publish({ name: "a.stl", text })).toMatchObject({ code: "ROLE_MISSING" });
  expect(await publish({ name: "a.3mf", text })).toMatchObject({
    status: 400,
    detail: expect.stringContaining("invalid design file: a.3mf"),
  });
  const searches = statements.mock.calls.filter(([sql]) => sql.includes("FROM epcis_terms"));
  expect([searches.length, triangles()]).toEqual([0, 0]);
});

test("the guide's example captures a document, and finds whole histories by GTIN", async () => {
  expect(
    await acme.finished(await acme.capture(readFileSync(join(EXAMPLE, "receiving.json"), "utf8"))),
  ).toMatchObject({ success: true });
  const env = { SERVER: server.url, API_KEY: erp.headers.authorization.replace("Bearer ", "") };
  const history = async (uri: string) =>
    (await run(process.execPath, [join(EXAMPLE, "history.ts"), uri], { env })).stdout;
  expect(await history("https://id.gs1.org/01/09521234000013")).toMatch(
    /^\S+ Transformation.* unit.made\n[\s\S]*unit.gtinAssigned/,
  );
  expect(await history("https://id.gs1.org/01/09525678000011/10/PLA-1")).toMatch(
    /shipment.received[\s\S]*receiving +captured/,
  );
});

test.skipIf(isAbsent)("discovery, collections and named queries follow GS1's schemas", async () => {
  const conforms = async (path: string, schema: string) => {
    const { status, json, headers } = await erp.call(path);
    expect([status, headers.get("gs1-epcis-version"), schemaErrors(schema, json)], path).toEqual([
      200,
      "2.0",
      [],
    ]);
    return json;
  };
  await conforms("/", "TopLevelResourceCollection");
  const schemas = {
    ...{
      eventTypes: "EventTypeCollection",
      bizSteps: "BizStepCollection",
      dispositions: "DispositionCollection",
    },
    ...{ epcs: "UriCollection", bizLocations: "UriCollection", readPoints: "UriCollection" },
  };
  for (const [name, schema] of Object.entries(schemas)) {
    const { member } = await conforms(`/${name}`, schema);
    const next = /<(.+)>/.exec((await erp.call(`/${name}?perPage=1`)).headers.get("link") ?? "")?.[1] ?? "";
    expect((await erp.call(next)).json.member).toEqual([member[1]]);
    await conforms(`/${name}/${encodeURIComponent(member[0])}`, "ResourceCollection");
    expect(await erp.events(`/${name}/${encodeURIComponent(member.at(-1))}/events`)).not.toEqual([]);
  }
  const body = JSON.stringify({ name: "shipments", query: { EQ_bizStep: ["shipping"] } });
  expect([
    (await erp.call("/queries", { body })).status,
    (await erp.call("/queries", { body })).status,
  ]).toEqual([201, 409]);
  expect(await erp.events("/queries/shipments/events?perPage=2")).toEqual(
    await erp.events("/bizSteps/shipping/events"),
  );
  expect((await erp.call("/queries/shipments", { method: "DELETE" })).status).toBe(204);
  expect((await erp.call("/queries")).json).toEqual([]);
  const { headers } = await erp.call("/capture", { method: "OPTIONS" });
  expect([headers.get("allow"), headers.get("gs1-epcis-capture-limit")]).toEqual([
    "OPTIONS, POST, GET",
    "1000",
  ]);
});

test("a bad request gets a problem with its EPCIS exception", async () => {
  const token = /nextPageToken=[\w-]+/.exec(
    (await erp.call("/events?perPage=1")).headers.get("link") ?? "",
  )?.[0];
  const [{ captureID }] = (await erp.call("/capture")).json;
  const cases = [
    [new Caller(server.url, { authorization: "" }).call("/events"), 401, "Security"],
    [acme.call("/events"), 403, "Security"],
    [acme.call(`/capture/${captureID}`), 404, "NoSuchResource"],
    [erp.call("/events/urn%3Aexample%3Anone"), 404, "NoSuchResource"],
    [erp.call("/events?WD_readPoint=urn:example:1"), 400, "QueryParameter"],
    [erp.call("/events?EQ_action=ADD&EQ_action=DELETE"), 400, "QueryParameter"],
    [erp.call("/epcs?EQ_action=ADD"), 400, "QueryParameter"],
    [erp.call(`/events?EQ_action=ADD&${token}`), 400, "QueryParameter"],
    [erp.call("/events?maxEventCount=1"), 413, "QueryTooLarge"],
    [erp.call("/events", { headers: { accept: "application/xml" } }), 406, "NotAcceptable"],
    [erp.call("/events", { headers: { "GS1-EPCIS-Max": "1.2" } }), 406, "NotAcceptable"],
    [
      acme.call("/capture", { body: "<a/>", headers: { "content-type": "text/xml" } }),
      415,
      "UnsupportedMediaType",
    ],
    [acme.call("/capture", { body: `${documentOf([])},"capturedBy":"erp"` }), 400, "Validation"],
    [
      acme.call("/capture", { body: documentOf(Array(1_001).fill(observation({}))) }),
      413,
      "CaptureLimitExceeded",
    ],
  ] as const;
  for (const [response, status, name] of cases)
    expect((await response).json).toMatchObject({ status, type: `epcisException:${name}Exception` });
});

test.skipIf(isAbsent)("every valid document round-trips, and every invalid one is rejected", async () => {
  const before = await erp.events();
  for (const { name, text } of examples("invalid"))
    expect((await acme.call("/capture", { body: text })).json.code, name).toBe("DOCUMENT_INVALID");
  expect(await erp.events()).toEqual(before);
  const locations: string[] = [];
  for (const { text } of examples("valid")) locations.push(await acme.capture(text));
  for (const location of locations) {
    const job = await acme.finished(location);
    // The second part of GS1's schema is a `oneOf` of two alternatives that every job satisfies.
    expect([job.errors, schemaErrors("CaptureJob/allOf/0", job)]).toEqual([[], []]);
  }
  const stored = await erp.events();
  for (const { name, text } of examples("valid")) {
    const { "@context": context, epcisBody } = JSON.parse(text);
    const namespaces = context.filter((it: unknown) => typeof it !== "string");
    for (const { "@context": own = [], recordTime: _, ...fields } of epcisBody.eventList) {
      const contexts = [...namespaces, ...own];
      const added = { eventID: expect.any(String), recordTime: expect.any(String) };
      expect(stored, name).toContainEqual({
        ...added,
        ...fields,
        ...(contexts.length > 0 && { "@context": contexts }),
      });
    }
  }
});

test("a single event gets its hash as its id, which another key cannot take", async () => {
  const event = observation({ "@context": [EPCIS_CONTEXT], bizStep: "storing" });
  const { status, headers, json } = await acme.call("/events", { body: JSON.stringify(event) });
  expect([status, json.eventID]).toEqual([201, epcisEventHash(event)]);
  expect(await erp.events(headers.get("location") ?? "")).toMatchObject([event]);
  expect(
    (await erp.call("/events", { body: JSON.stringify({ ...json, bizStep: "destroying" }) })).status,
  ).toBe(409);
});

test("a server that lost its database and its key restores the same events, once it trusts the old key", async () => {
  const all = async () => {
    const { epcisBody, "touchmark:captures": captures } = (await erp.call("/events?perPage=1000")).json;
    const events: readonly JsonObject[] = epcisBody.queryResults.resultsBody.eventList;
    const timeless = events.map(({ recordTime: _, ...fields }) => fields);
    return {
      captures,
      ledger: timeless.filter(isLedgerEvent),
      captured: timeless.filter((it) => !isLedgerEvent(it)),
    };
  };
  const before = await all();
  await server.stop();
  const [, oldKey] = /signs EPCIS captures with the key (\w+)/.exec(server.output) ?? [];
  for (const it of [server.dataDirectory, `${server.dataDirectory}.key`]) rmSync(it, { recursive: true });
  await server.run("init --limit 10000");
  erp = await Caller.create(server, "erp", "read", "capture");
  await server.start();
  await erp.catchUp();
  expect((await all()).captured).toEqual([]);
  await server.stop();
  appendFileSync(server.configFile, `epcis: { trusted-keys: ["${oldKey}"] }\n`);
  await server.start();
  // This arrives before the earlier captures are restored, and must not win.
  const early = await erp.capture(
    documentOf([observation({ eventID: "urn:example:crash", bizStep: "destroying" })]),
  );
  expect(await erp.finished(early)).toMatchObject({ success: false, errors: [{ status: 409 }] });
  // The conflict can be reported as soon as the first capture is restored.
  await expect.poll(all).toEqual(before);
});

test("the demo's events are valid, and have distinct hashes as ids", async () => {
  await validLedgerEvents(erp);
});

test("a key that has used its capture quota gets 413 until the operator raises the quota", async () => {
  const quota = `${FILE_CHARGE_BYTES_MIN / 1_024}KiB`;
  const key = await server.run(`key create small --scope epcis:capture --capture-quota ${quota}`);
  const small = new Caller(server.publicUrl, { authorization: `Bearer ${key}` });
  const documentWith = (id: string) => documentOf([observation({ eventID: `urn:example:quota-${id}` })]);
  await small.capture(documentWith("first"));
  const body = documentWith("second");
  expect(await small.call("/capture", { body })).toMatchObject({
    status: 413,
    json: { code: "CAPTURE_QUOTA_EXCEEDED", detail: expect.stringContaining("key set-quota small") },
  });
  await server.run("key set-quota small 1MiB");
  expect(await small.finished(await small.capture(body))).toMatchObject({ success: true });
  expect(await server.run("key list --csv")).toMatch(
    new RegExp(`^small,.*,${2 * FILE_CHARGE_BYTES_MIN},${2 ** 20}\\b`, "m"),
  );
});
