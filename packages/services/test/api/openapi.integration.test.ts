import { excerptKeys, openApi } from "@touchmark/api";
import {
  addNanos,
  assert,
  bytesToHex,
  bytesToKey,
  encode,
  HOUR,
  idToText,
  must,
  packList,
  toId,
} from "@touchmark/core";
import { balances, catalog, hasColumns, storeKey } from "@touchmark/state";
import { expect, test } from "vitest";
import { keyOf } from "../../../node/test/execution/test-chain.ts";
import { loadRoutes } from "../../src/api/routes/table.ts";
import { UNSIGNED_MESSAGE, UNSIGNED_QUERY } from "../messages/support.ts";
import { type Doc, schemaErrors } from "./json-schema.ts";
import { call, EUR, hexTxid, payment, startNode, type TestNode, txidOf } from "./node.ts";

const ROUTES = await loadRoutes();
const DOCUMENT = JSON.parse(JSON.stringify(openApi(ROUTES))) as Doc;
const UNKNOWN_TXID = "00".repeat(32);

/** The response schema that the OpenAPI document declares. */
function declared(method: string, path: string, status: number, type: string): unknown {
  const found = ["paths", path, method.toLowerCase(), "responses", `${status}`, "content", type, "schema"];
  return found.reduce<unknown>((doc, name) => (doc as Doc | undefined)?.[name], DOCUMENT);
}

interface Sample {
  readonly route: string;
  readonly path: string;
  readonly status: number;
  readonly body?: Uint8Array;
}

/** `samplesOf` requests the records in these lists. */
const FILLED_LISTS = ["participants", "currencies", "proposals"];

/** N-48: Requests for the entity routes. This chain has no entities. */
function entitySamples(of: string): readonly Sample[] {
  const empty = catalog.entities.filter(hasColumns).filter((it) => !FILLED_LISTS.includes(it.path));
  return empty.flatMap(({ path, key: { shape } }): readonly Sample[] => {
    assert(shape.kind === "id", `the key of ${path} is an id`);
    const [list, one] = [`/v1/${path}`, `/v1/${path}/{id}`];
    const none = idToText(shape.of, toId(shape.of, new Uint8Array(20)));
    return [
      { route: `GET ${list}`, path: `${list}?of=${of}&status=LIVE`, status: 200 },
      { route: `GET ${list}`, path: `${list}?of=invalid`, status: 400 },
      { route: `GET ${one}`, path: `${list}/${none}`, status: 404 },
    ];
  });
}

/** Valid and invalid requests for every route. */
async function samplesOf({ loop, url }: TestNode): Promise<readonly Sample[]> {
  const { builder } = loop;
  const [done, failed, waiting] = [payment(loop), payment(loop, 900_000_000), payment(loop)];
  const veto = { kind: "currency.pause", currency: EUR } as const;
  const closesAt = addNanos(builder.nextTime, HOUR);
  const proposal = builder.transaction(
    "Ada",
    [{ kind: "proposal.open", action: veto, closesAt }],
    builder.nextTime,
  );
  const height = await loop.commit([done, failed, proposal]);
  loop.waiting.set(bytesToKey(txidOf(waiting)), waiting);
  const open = (await call(url, "/v1/proposals")).body as {
    readonly items: readonly { readonly id: string }[];
  };
  const proposalId = must(open.items[0], "a proposal").id;
  const ada = idToText("acct", builder.idOf("Ada"));
  const unknownAccount = idToText("acct", toId("acct", new Uint8Array(20)));
  const unknownProposal = idToText("prop", toId("prop", new Uint8Array(20)));
  const unknownFile = `/v1/files/${idToText("file", toId("file", new Uint8Array(20)))}`;
  const balance = bytesToHex(storeKey(balances, { account: builder.idOf("Ada"), currency: EUR }));
  const get = (route: string, path: string, status = 200): Sample => ({
    route: `GET ${route}`,
    path,
    status,
  });
  const submit = "POST /v1/transactions";
  const batch = "POST /v1/transactions/batch";
  const tx = "/v1/transactions/{txid}";
  return [
    { route: submit, path: "/v1/transactions", status: 202, body: payment(loop) },
    { route: submit, path: "/v1/transactions", status: 200, body: failed },
    { route: submit, path: "/v1/transactions", status: 422, body: Uint8Array.of(1) },
    { route: submit, path: "/v1/transactions?wait=now", status: 400, body: done },
    {
      route: batch,
      path: "/v1/transactions/batch",
      status: 200,
      body: packList([done, failed, waiting, Uint8Array.of(1)]),
    },
    { route: batch, path: "/v1/transactions/batch", status: 400, body: Uint8Array.of(1) },
    {
      route: "POST /v1/transactions/combined",
      path: "/v1/transactions/combined",
      status: 400,
      body: Uint8Array.of(1),
    },
    get(tx, `/v1/transactions/${hexTxid(done)}`),
    get(tx, `/v1/transactions/${hexTxid(failed)}`),
    get(tx, `/v1/transactions/${hexTxid(proposal)}`),
    get(tx, `/v1/transactions/${hexTxid(waiting)}`),
    get(tx, `/v1/transactions/${UNKNOWN_TXID}`, 404),
    get(tx, "/v1/transactions/1", 400),
    get("/v1/transactions", "/v1/transactions?limit=2"),
    get("/v1/transactions", "/v1/transactions?after=9999999999999999.0", 400),
    get("/v1/activity", "/v1/activity?period=5m"),
    get("/v1/activity", "/v1/activity?period=1y", 400),
    get("/v1/blocks", "/v1/blocks?limit=1"),
    get("/v1/blocks", "/v1/blocks?limit=0", 400),
    get("/v1/blocks/{height}", `/v1/blocks/${height}?from=1&limit=1`),
    get("/v1/blocks/{height}", "/v1/blocks/99", 404),
    get("/v1/blocks/{height}", "/v1/blocks/-1", 400),
    get("/v1/participants", "/v1/participants?limit=2"),
    get("/v1/participants", "/v1/participants?page=2", 400),
    get("/v1/participants/{id}", `/v1/participants/${ada}`),
    get("/v1/participants/{id}", `/v1/participants/${bytesToHex(keyOf("Ada"))}`),
    get("/v1/participants/{id}", `/v1/participants/${unknownAccount}`, 404),
    get("/v1/participants/{id}", "/v1/participants/Ada", 400),
    get("/v1/participants/{id}/parts", `/v1/participants/${ada}/parts?q=hub`),
    get("/v1/participants/{id}/staff", `/v1/participants/${ada}/staff`),
    get("/v1/participants/{id}/reputation", `/v1/participants/${ada}/reputation`),
    get("/v1/participants/{id}/reputation", `/v1/participants/${unknownAccount}/reputation`, 404),
    get("/v1/participants/{id}/reputation", `/v1/participants/${unknownProposal}/reputation`, 400),
    get("/v1/balances/{id}", `/v1/balances/${ada}`),
    get("/v1/balances/{id}", `/v1/balances/${unknownAccount}`),
    get("/v1/balances/{id}", `/v1/balances/${unknownProposal}`, 400),
    get("/v1/currencies", "/v1/currencies"),
    get("/v1/currencies", "/v1/currencies?after=x", 400),
    get("/v1/currencies/{code}", `/v1/currencies/${EUR}`),
    get("/v1/currencies/{code}", "/v1/currencies/USD", 404),
    get("/v1/currencies/{code}", "/v1/currencies/eur", 400),
    get("/v1/proposals", "/v1/proposals"),
    get("/v1/proposals", "/v1/proposals?limit=one", 400),
    get("/v1/proposals/{id}", `/v1/proposals/${proposalId}`),
    get("/v1/proposals/{id}", `/v1/proposals/${unknownProposal}`, 404),
    get("/v1/proposals/{id}", `/v1/proposals/${ada}`, 400),
    ...entitySamples(ada),
    get("/v1/search/records", "/v1/search/records?kinds=acct&include=record&limit=1"),
    get("/v1/history/{id}", `/v1/history/${ada}`),
    get("/v1/names", "/v1/names?kind=acct&q=ada"),
    get("/v1/names", "/v1/names?kind=person&q=ada", 400),
    get("/v1/search/designs", "/v1/search/designs?q=hub&sort=price"),
    get("/v1/search/designs", "/v1/search/designs?maxPrice=1", 400),
    ...["holds", "movements", "earnings"].map((it) =>
      get(`/v1/balances/{id}/${it}`, `/v1/balances/${ada}/${it}`),
    ),
    ...["/v1/dashboard", "/v1/dashboard/inspections"].map((it) => get(it, `${it}?company=${ada}`)),
    get("/v1/inbox", `/v1/inbox?participant=${ada}`),
    get("/v1/inbox/notices", `/v1/inbox/notices?participant=${ada}&registrar=${ada}`, 403),
    get("/v1/maintenance", `/v1/maintenance?owner=${ada}`),
    get(
      "/v1/units/{id}/maintenance",
      `/v1/units/${idToText("unit", toId("unit", new Uint8Array(20)))}/maintenance`,
      404,
    ),
    get("/v1/warnings", `/v1/warnings?records=${idToText("lot", toId("lot", new Uint8Array(20)))}`),
    ...["lots", "units", "requests", "progress"].map((it) =>
      get(
        `/v1/recalls/{id}/${it}`,
        `/v1/recalls/${idToText("rcll", toId("rcll", new Uint8Array(20)))}/${it}`,
        404,
      ),
    ),
    get("/v1/serials", `/v1/serials?owner=${ada}`),
    get("/v1/search/serials", `/v1/search/serials?owner=${ada}&serial=SN-1`),
    get("/v1/stock", `/v1/stock?owner=${ada}`),
    get(
      "/v1/stock/batches",
      `/v1/stock/batches?owner=${ada}&lots=${idToText("lot", toId("lot", new Uint8Array(20)))}`,
    ),
    get(
      "/v1/stock/history",
      `/v1/stock/history?owner=${ada}&lot=${idToText("lot", toId("lot", new Uint8Array(20)))}`,
    ),
    get(
      "/v1/stock/totals",
      `/v1/stock/totals?owner=${ada}&lot=${idToText("lot", toId("lot", new Uint8Array(20)))}`,
    ),
    get(
      "/v1/recalls/{id}/sales",
      `/v1/recalls/${idToText("rcll", toId("rcll", new Uint8Array(20)))}/sales?seller=${ada}`,
      404,
    ),
    get(
      "/v1/stock/receipts",
      `/v1/stock/receipts?owner=${ada}&lot=${idToText("lot", toId("lot", new Uint8Array(20)))}`,
    ),
    get(
      "/v1/participants/{id}/part-usage",
      `/v1/participants/${ada}/part-usage?part=${idToText("vers", toId("vers", new Uint8Array(20)))}`,
    ),
    get("/v1/diversions", `/v1/diversions?participant=${ada}`),
    get("/v1/custody", `/v1/custody?without=${idToText("acct", toId("acct", new Uint8Array(20)))}`),
    get("/v1/search/makers", "/v1/search/makers?process=fdm&region=EU"),
    get("/v1/rfqs/{id}/makers", `/v1/rfqs/${idToText("rfq", toId("rfq", new Uint8Array(20)))}/makers`, 404),
    get(
      "/v1/versions/{id}/bill",
      `/v1/versions/${idToText("vers", toId("vers", new Uint8Array(20)))}/bill`,
      404,
    ),
    get(
      "/v1/versions/{id}/assemblies",
      `/v1/versions/${idToText("vers", toId("vers", new Uint8Array(20)))}/assemblies`,
    ),
    get(
      "/v1/orders/{id}/sub-orders",
      `/v1/orders/${idToText("ordr", toId("ordr", new Uint8Array(20)))}/sub-orders`,
      404,
    ),
    get("/v1/trace", `/v1/trace?records=${idToText("lot", toId("lot", new Uint8Array(20)))}`),
    get(
      "/v1/units/{id}/thread",
      `/v1/units/${idToText("unit", toId("unit", new Uint8Array(20)))}/thread`,
      404,
    ),
    get("/v1/pieces/{token}", `/v1/pieces/piece1${"q".repeat(67)}`, 404),
    get("/v1/lots/{id}/pieces", `/v1/lots/${idToText("lot", toId("lot", new Uint8Array(20)))}/pieces`, 404),
    get("/v1/units/{id}/thread", `/v1/units/${ada}/thread`, 400),
    get(
      "/v1/rfqs/{id}/best-price",
      `/v1/rfqs/${idToText("rfq", toId("rfq", new Uint8Array(20)))}/best-price`,
      404,
    ),
    get(
      "/v1/designs/{id}/offer",
      `/v1/designs/${idToText("dsgn", toId("dsgn", new Uint8Array(20)))}/offer`,
      404,
    ),
    { route: "POST /v1/messages", path: "/v1/messages", status: 403, body: UNSIGNED_MESSAGE },
    { route: "POST /v1/messages/query", path: "/v1/messages/query", status: 403, body: UNSIGNED_QUERY },
    get("/v1/files/{id}/content", `${unknownFile}/content`, 404),
    get("/v1/files/{id}/copies", `${unknownFile}/copies`, 404),
    {
      route: "POST /v1/files/{id}/content",
      path: `${unknownFile}/content?key=${"01".repeat(32)}&signature=${"01".repeat(64)}`,
      status: 403,
      body: Uint8Array.of(1),
    },
    get(
      "/v1/requests/{id}/shares/{custodian}",
      `/v1/requests/${idToText("freq", toId("freq", new Uint8Array(20)))}/shares/${ada}`,
      404,
    ),
    get("/v1/auth/challenge", "/v1/auth/challenge"),
    { route: "POST /v1/auth/token", path: "/v1/auth/token", status: 400, body: Uint8Array.of(1) },
    get("/v1/status", "/v1/status"),
    get("/v1/status", "/v1/status?full", 400),
    get("/v1/ledger-versions", "/v1/ledger-versions"),
    get("/v1/ledger-versions", "/v1/ledger-versions?full", 400),
    get("/v1/validators", "/v1/validators"),
    get("/v1/validators", "/v1/validators?epoch=1", 400),
    get("/v1/validators/changes", "/v1/validators/changes?from=1"),
    get("/v1/validators/changes", "/v1/validators/changes?from=last", 400),
    get("/v1/peers", "/v1/peers"),
    get("/v1/clocks", "/v1/clocks"),
    get("/v1/overview", "/v1/overview"),
    get("/v1/peers", "/v1/peers?a=1&a=2", 400),
    get("/v1/proofs/{key}", `/v1/proofs/${balance}`),
    {
      route: "POST /v1/proofs/entries",
      path: "/v1/proofs/entries",
      status: 200,
      body: encode(excerptKeys, [Uint8Array.of(0, 0x33, 0xff)]),
    },
    get("/v1/proofs/{key}", "/v1/proofs/0033ff"),
    get("/v1/proofs/{key}", "/v1/proofs/0033", 400),
    get("/v1/proofs/receipts/{txid}", `/v1/proofs/receipts/${hexTxid(failed)}`),
    get("/v1/proofs/receipts/{txid}", `/v1/proofs/receipts/${UNKNOWN_TXID}`, 404),
    get("/v1/proofs/txids", "/v1/proofs/txids?since=0"),
    get("/v1/proofs/events", "/v1/proofs/events"),
    get("/v1/proofs/events", "/v1/proofs/events?receipt=99", 400),
    get("/v1/events", "/v1/events?from=9.9.9", 400),
    get("/v1/events", "/v1/events?from=99.0", 400),
    get("/v1/openapi.json", "/v1/openapi.json"),
    get("/v1/openapi.json", "/v1/openapi.json?v=3", 400),
    get("/v1/problems", "/v1/problems"),
    get("/v1/problems", "/v1/problems?q=%zz", 400),
    get("/v1/problems/{code}", "/v1/problems/NODE_BUSY"),
    get("/v1/problems/{code}", "/v1/problems/RAIN", 404),
    get("/v1/problems/{code}", "/v1/problems/rain", 400),
  ];
}

test("N-74 the success and error responses of every route match the OpenAPI document", async () => {
  const node = await startNode();
  const samples = await samplesOf(node);
  const served = ROUTES.map(({ method, path }) => `${method} ${path}`);
  expect(new Set(samples.map(({ route }) => route))).toEqual(new Set(served));
  for (const { route, path, status, body } of samples) {
    const [method = "", template = ""] = route.split(" ");
    const init = body && {
      body: new Uint8Array(body),
      headers: { "content-type": "application/octet-stream" },
    };
    const response = await fetch(`${node.url}${path}`, { method, ...init });
    const text = await response.text();
    expect(`${path}: ${response.status}`).toBe(`${path}: ${status}`);
    const type = response.headers.get("content-type") ?? "";
    expect(type).toBe(status < 400 ? "application/json" : "application/problem+json");
    const schema = declared(method, template, status, type);
    const json = JSON.parse(text) as Doc;
    if (template === "/v1/openapi.json" && status === 200) expect(json).toEqual(DOCUMENT);
    else expect(`${path}: ${schemaErrors(DOCUMENT, schema, json)}`).toBe(`${path}: `);
  }
  expect(node.failures).toEqual([]);
});

test("N-74 the schema validator detects responses that do not match", () => {
  const schema = declared("GET", "/v1/currencies/{code}", 200, "application/json");
  expect(schemaErrors(DOCUMENT, schema, { id: EUR })).toContain(".record is missing");
  expect(schemaErrors(DOCUMENT, schema, { id: 7, record: {}, more: 1 })).toContain(".more is unknown");
  expect(schemaErrors(DOCUMENT, { type: "string", not: {} }, "")).toEqual([": unsupported keyword not"]);
});

test("N-74 every problem that a route declares appears in the OpenAPI document", () => {
  for (const { problems = [] } of ROUTES) for (const code of problems) expect(code).toMatch(/^[A-Z_]+$/);
  const text = JSON.stringify(DOCUMENT);
  for (const { problems = [] } of ROUTES) for (const code of problems) expect(text).toContain(`${code}: `);
});

type Operations = Readonly<Record<string, { readonly operationId: string }>>;

test("N-144 every operation has a unique operationId", () => {
  const paths = Object.values(DOCUMENT["paths"] as Readonly<Record<string, Operations>>);
  const ids = paths.flatMap((it) => Object.values(it)).map(({ operationId }) => operationId);
  expect(new Set(ids).size).toBe(ROUTES.length);
  for (const id of ids) expect(id).toMatch(/^(?:get|post)[A-Z][A-Za-z0-9]+$/);
  expect(ids).toEqual(expect.arrayContaining(["getBlocksByHeight", "postTransactionsBatch"]));
});

test("N-144 bodies refer to component schemas, which all exist, and bearer tokens are declared", () => {
  const { schemas, securitySchemes } = DOCUMENT["components"] as Readonly<Record<string, Doc>>;
  const referenced = (json: unknown) =>
    [...JSON.stringify(json).matchAll(/#\/components\/schemas\/(\w+)/g)].map(([, name]) => name);
  // Only the envelope of a server-sent event is inline.
  expect(JSON.stringify(DOCUMENT["paths"])).not.toMatch(/"properties":(?!\{"data":\{"type":"string")/);
  expect(new Set(referenced(DOCUMENT))).toEqual(new Set(Object.keys(schemas ?? {})));
  expect(referenced(schemas?.["GetOrdersByIdResponse"])).toEqual(["Order"]);
  expect(securitySchemes).toMatchObject({ bearer: { type: "http", scheme: "bearer" } });
  expect(DOCUMENT["security"]).toContainEqual({ bearer: [] });
});
