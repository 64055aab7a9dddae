/** The expensive requests of each route of the integration server, for `pnpm bench flood`. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { JsonSchema } from "@touchmark/api";
import { encode, type FieldShapes, must, type Shape, toJson, ZERO_DIGEST } from "@touchmark/core";
import { taskAndReadRoutes } from "@touchmark/integrations";
import type { TaskClient } from "@touchmark/tasks";
import {
  OPEN_ROUTES,
  RECOVERY_ROUTES,
  type RegistrarRoute,
  registrarRequestDigest,
  SIGNED_ROUTES,
  signedRegistrarRequest,
} from "@touchmark/tasks/internal/identity";
import {
  BANK_PATHS,
  bankRequestDigest,
  payInRequest,
  signedBankRequest,
} from "@touchmark/tasks/internal/payments";
import type { World, WorldDevnet } from "./access-world.ts";
import { exampleRequests, type Route } from "./example-requests.ts";
import { type FloodRequest, type ListedBatch, nameOf } from "./flood-requests.ts";
import { listAt, objectAt, valueAt } from "./unknown-values.ts";
import { zip } from "./zip.ts";

export const COMPANY = "mia";
export type ServerName = "company" | "registrar" | "issuer";

/** The company's server with its largest data. */
interface Scene {
  readonly devnet: WorldDevnet;
  readonly world: World;
  readonly batch: ListedBatch;
  readonly stored: ServerData;
}

/** The ids of the data on the server. */
interface ServerData
  extends Readonly<Record<"upload" | "model" | "capture" | "webhook" | "request" | "event", string>> {
  accepts(path: string, body: Buffer): Promise<boolean>;
}

type Draft = Omit<FloodRequest, "headers" | "status"> & Partial<FloodRequest>;

export interface IntegrationFlood {
  /** The method and the path, with each parameter in braces. */
  readonly name: string;
  readonly server: ServerName;
  build(scene: Scene): Draft | Promise<Draft>;
}

const UPLOAD_BYTES = 32 * 2 ** 20;
const CAPTURE = { documents: 3, epcs: 20_000, pollMs: 200 };
const QUERY_VALUES = 200;
const PAGE = 1_000;
const LABELS = 500;
/** Each item names a record that the task looks up. */
const LIST_ITEMS = 1_000;
const GTIN_URL = "https://id.gs1.org/01/09506000134352";
const GTIN_PATTERNS = Array.from({ length: QUERY_VALUES }, () => "http://a/01/9506000134352");
const EPCIS_QUERY = `perPage=${PAGE}&MATCH_epc=${GTIN_PATTERNS.join("|")}&MATCH_anyEPC=${GTIN_PATTERNS.join("|")}`;
const WEBHOOK = { url: "http://127.0.0.1:9/", events: ["proposal.opened"] };
export const COMPANY_CONFIG = {
  passports: { address: { street: "Mill Lane 1", postcode: "10115", city: "Berlin" } },
  webhooks: { "allowed-origins": [new URL(WEBHOOK.url).origin] },
};

function json(value: unknown): Buffer {
  return Buffer.from(JSON.stringify(value));
}

function epcisEvent() {
  const prefix = `${GTIN_URL}/21/${randomUUID().slice(0, 8)}`;
  return {
    "@context": ["https://ref.gs1.org/standards/epcis/2.0.0/epcis-context.jsonld"],
    type: "ObjectEvent",
    eventID: `urn:uuid:${randomUUID()}`,
    eventTime: "2027-01-01T00:00:00Z",
    eventTimeZoneOffset: "+00:00",
    action: "OBSERVE",
    epcList: Array.from({ length: CAPTURE.epcs }, (_, at) =>
      `${prefix}${at.toString(36)}`.replace("https://id.gs1.org", "http://a"),
    ),
  };
}

function epcisDocument({ "@context": context, ...event } = epcisEvent()) {
  const head = { type: "EPCISDocument", schemaVersion: "2.0", creationDate: event.eventTime };
  return { "@context": context, ...head, epcisBody: { eventList: [event] } };
}

/** A 3MF file of 2 kB whose components repeat one mesh 10,000 times. */
function repeatedModel(): Buffer {
  const [model, opc] = [
    "http://schemas.microsoft.com/3dmanufacturing",
    "http://schemas.openxmlformats.org/package/2006",
  ];
  const vertices = ["0 0 0", "9 0 0", "0 9 0", "0 0 9"].map((it) =>
    it.replace(/(.) (.) (.)/, '<vertex x="$1" y="$2" z="$3"/>'),
  );
  const triangles = ["021", "013", "123", "032"].map((it) =>
    it.replace(/(.)(.)(.)/, '<triangle v1="$1" v2="$2" v3="$3"/>'),
  );
  const mesh = `<mesh><vertices>${vertices.join("").repeat(2_500)}</vertices><triangles>${triangles.join("").repeat(500)}</triangles></mesh>`;
  const copies = (id: number) =>
    `<object id="${id}"><components>${`<component objectid="${id - 1}"/>`.repeat(100)}</components></object>`;
  return zip([
    { name: "[Content_Types].xml", content: `<Types xmlns="${opc}/content-types"/>` },
    {
      name: "_rels/.rels",
      content: `<Relationships xmlns="${opc}/relationships"><Relationship Id="r" Target="/3D/a.model" Type="${model}/2013/01/3dmodel"/></Relationships>`,
    },
    {
      name: "3D/a.model",
      content: `<model xmlns="${model}/core/2015/02"><resources><object id="1">${mesh}</object>${copies(2)}${copies(3)}</resources><build><item objectid="3"/></build></model>`,
    },
  ]);
}

/** Stores the largest upload, the largest EPCIS captures and the other data that the requests read. */
export async function addServerData(url: string, authorization: string): Promise<ServerData> {
  const call = async (path: string, body?: Buffer): Promise<Readonly<Record<string, string>>> => {
    const headers = { authorization, "content-type": "application/json", "idempotency-key": randomUUID() };
    const response = await fetch(url + path, {
      headers,
      ...(body && { method: "POST", body: new Uint8Array(body) }),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${path} returned ${response.status}: ${text}`);
    return JSON.parse(text);
  };
  const idOf = async (path: string, body: Buffer, field = "id") =>
    must((await call(path, body))[field], `the ${field} from ${path}`);
  let [capture, event] = ["", ""];
  for (let at = 0; at < CAPTURE.documents; at++) {
    const captured = epcisEvent();
    event = captured.eventID;
    capture = await idOf("/epcis/capture", json(epcisDocument(captured)), "captureID");
    while ((await call(`/epcis/capture/${capture}`))["running"]) await sleep(CAPTURE.pollMs);
  }
  await call("/epcis/queries", json({ name: "large", query: { MATCH_epc: GTIN_PATTERNS } }));
  return {
    accepts: (path, body) =>
      call(path, body).then(
        () => true,
        () => false,
      ),
    capture,
    event,
    upload: await idOf("/v1/uploads?name=large.bin", Buffer.alloc(UPLOAD_BYTES)),
    model: await idOf("/v1/uploads?name=model.3mf", repeatedModel()),
    webhook: await idOf("/webhooks", json(WEBHOOK)),
    request: await idOf("/v1/tasks/part/create", json({ number: "FLOOD" })),
  };
}

/** One of the company's records, or else any record of the kind. */
async function recordIn({ world }: Scene, path: string): Promise<string | undefined> {
  const own = world.ids.has(path) ? await world.list(path, COMPANY).catch(() => []) : [];
  return own[0] ?? world.ids.get(path)?.[0];
}

/** The texts for fields whose name is not that of a kind of record. The first match applies. */
const TEXTS: readonly (readonly [RegExp, (scene: Scene) => string])[] = [
  [/^(goods|batch(es)?|lots?)$/, ({ batch }) => batch.number],
  [/^(parts?|versions?)$/, ({ batch }) => batch.part],
  [/amount|price|quantity|count|fee|bond|limit|number|bps/i, () => "1"],
  [/^records$/, ({ batch }) => batch.lot],
  [/^currency$/, () => "EUR"],
  [/until|expires|due|by$|time$/i, () => "30d"],
];

/** A value that the schema allows, with all required fields, full lists, and the ids of existing records. */
async function sampleOf(
  scene: Scene,
  name: string,
  schema: JsonSchema,
  items = LIST_ITEMS,
): Promise<unknown> {
  const { type } = schema;
  if (schema["enum"] !== undefined) return listAt(schema, "enum")[0];
  if (type === "boolean") return true;
  if (type === "integer") return 1;
  if (type === "array")
    return new Array(items).fill(await sampleOf(scene, name, objectAt(schema, "items"), 1));
  if (type !== "object") {
    const text = TEXTS.find(([pattern]) => pattern.test(name))?.[1](scene);
    // Most other fields name a participant or take any text.
    return text ?? (await recordIn(scene, name.replace(/s?$/, "s"))) ?? scene.world.account("sue");
  }
  if (valueAt(schema, "properties", "upload") !== undefined) return { upload: scene.stored.model };
  const required = listAt(schema["required"] ?? []).map(String);
  const fields = required.map(async (field) => [
    field,
    await sampleOf(scene, field, objectAt(schema, "properties", field), items),
  ]);
  return Object.fromEntries(await Promise.all(fields));
}

/** A full list or a large model is expensive even if the task is refused. Other tasks need a valid request. */
async function taskBody(scene: Scene, route: Route, path: string): Promise<Buffer> {
  const sample = await sampleOf(scene, "", must(route.body, "a task's body").schema);
  if (Object.values(objectAt(sample)).some((it) => typeof it === "object")) return json(sample);
  for await (const { values } of exampleRequests(scene.devnet.actors, route, [COMPANY]))
    if (await scene.stored.accepts(path, json(values))) return json(values);
  return json(sample);
}

async function declaredFloods(): Promise<readonly IntegrationFlood[]> {
  return (await taskAndReadRoutes()).map((route) => ({
    name: nameOf(route),
    server: "company",
    async build(scene) {
      const { path, query, body } = route;
      // Quotas limit the tasks that are signed, but not dry runs.
      const dryRun = `${path}?dryRun=true`;
      if (body !== undefined) return { path: dryRun, body: await taskBody(scene, route, dryRun) };
      const { number, serialAt } = scene.batch;
      if (path === "/v1/labels")
        return { path: `${path}?goods=${number}&serials=${serialAt(0)}..${serialAt(LABELS - 1)}` };
      const values = new URLSearchParams();
      for (const [name, { isRequired, schema }] of Object.entries(query))
        if (name === "limit") values.set(name, `${schema["maximum"] ?? PAGE}`);
        else if (isRequired) values.set(name, `${await sampleOf(scene, name, schema)}`);
      const kind = path.split("/").at(-2) ?? "";
      const reference =
        (await recordIn(scene, kind)) ?? (kind === "currencies" ? "EUR" : await sampleOf(scene, kind, {}));
      return { path: `${path.replace("{reference}", `${reference}`)}?${values}` };
    },
  }));
}

/** `fill` gives the value of the path's parameter. */
function company(
  name: string,
  fill?: (scene: Scene) => unknown,
  query = "",
  body?: () => Buffer,
): IntegrationFlood {
  const [method = "", path = ""] = name.split(" ");
  return {
    name,
    server: "company",
    async build(scene) {
      const value = `${await fill?.(scene)}`;
      const filled = path.replace(/\{\w+\}/, encodeURIComponent(value)).replace("*", value);
      return { method, path: query === "" ? filled : `${filled}?${query}`, ...(body && { body: body() }) };
    },
  };
}

const EPCIS_COLLECTIONS = {
  eventTypes: "ObjectEvent",
  epcs: GTIN_URL,
  bizSteps: "commissioning",
  bizLocations: "https://id.gs1.org/414/9506000134352",
  readPoints: "https://id.gs1.org/414/9506000134352",
  dispositions: "active",
};
const unit = (scene: Scene) => recordIn(scene, "units");
const webhook = ({ stored }: Scene) => stored.webhook;

const COMPANY_FLOODS: readonly IntegrationFlood[] = [
  ...["/health", "/openapi.json", "/v1/openapi.json", "/v1/audit", "/webhooks", "/epcis"].map((it) =>
    company(`GET ${it}`),
  ),
  company(
    "POST /v1/tasks/*",
    () => "unknown",
    "",
    () => json({}),
  ),
  company("GET /v1/reads/*", () => "unknown"),
  company("POST /v1/uploads", undefined, "name=large.bin", () => Buffer.alloc(UPLOAD_BYTES)),
  company("GET /v1/uploads/{reference}", ({ stored }) => stored.upload),
  company("GET /v1/requests/{reference}", ({ stored }) => stored.request),
  ...["invoices", "shipments", "credits", "orders"].map((it) =>
    company(`GET /${it}/{id}/ubl`, (scene) => recordIn(scene, it)),
  ),
  ...["gs1resolver", "did.json"].map((it) => company(`GET /.well-known/${it}`)),
  company("GET /00/*", () => "095060001343520000"),
  company("GET /01/*", () => "09506000134352/21/1", "linkType=linkset"),
  company("GET /p/{id}", unit),
  company("GET /passports/{unit}/untp", unit),
  company("GET /passports/{unit}/aas", unit),
  company("GET /epcis/events", undefined, EPCIS_QUERY),
  company("GET /epcis/events/{id}", ({ stored }) => stored.event),
  ...Object.entries(EPCIS_COLLECTIONS).flatMap(([name, value]) => [
    company(`GET /epcis/${name}`, undefined, `perPage=${PAGE}`),
    company(`GET /epcis/${name}/{value}`, () => value),
    company(
      `GET /epcis/${name}/{value}/events`,
      () => value,
      `perPage=${PAGE}&MATCH_epc=${GTIN_PATTERNS.join("|")}`,
    ),
  ]),
  company("GET /epcis/capture", undefined, `perPage=${PAGE}`),
  company("GET /epcis/capture/{id}", ({ stored }) => stored.capture),
  company("GET /epcis/queries", undefined, `perPage=${PAGE}`),
  company("GET /epcis/queries/{name}", () => "large"),
  company("GET /epcis/queries/{name}/events", () => "large", `perPage=${PAGE}`),
  company("POST /epcis/queries", undefined, "", () =>
    json({ name: "copy", query: { MATCH_epc: GTIN_PATTERNS } }),
  ),
  company("DELETE /epcis/queries/{name}", () => "copy"),
  company("GET /webhooks/{id}", webhook),
  company("POST /webhooks/{id}/resume", webhook, "", () => json({})),
  company("POST /webhooks/{id}/rotate-secret", webhook, "", () => json({})),
  company("DELETE /webhooks/{id}", webhook),
  // These come last, because they leave work in the background.
  company("POST /webhooks", undefined, "", () => json(WEBHOOK)),
  company("POST /epcis/events", undefined, "", () => json(epcisEvent())),
  company("POST /epcis/capture", undefined, "", () => json(epcisDocument())),
];

function post(
  server: ServerName,
  path: string,
  signer: string,
  make: (client: TaskClient) => unknown,
): IntegrationFlood {
  return {
    name: `POST ${path}`,
    server,
    build: async ({ devnet }) => ({ path, body: json(await make(await devnet.actors.as(signer))) }),
  };
}

const REGISTRAR_TEXTS: Readonly<Record<string, string>> = { email: "flood@example.org", country: "DE" };

/** A value of a registrar's request. A binary field of the right length gets `key`, which is a valid public key. */
function registrarValue(shape: Shape, key: Uint8Array, name = ""): unknown {
  const fieldsOf = (fields: FieldShapes = {}) =>
    Object.fromEntries(Object.entries(fields).map(([field, it]) => [field, registrarValue(it, key, field)]));
  switch (shape.kind) {
    case "tuple":
      return fieldsOf(shape.fields);
    case "variant": {
      const [kind, fields] = must(Object.entries(shape.kinds)[0], "a kind");
      return { kind, ...fieldsOf(fields) };
    }
    case "optional":
      return undefined;
    case "text":
      return REGISTRAR_TEXTS[name] ?? "1".repeat(shape.max);
    case "binary":
      return shape.max === key.length ? key : new Uint8Array(shape.max);
    case "integer":
      return shape.max;
    default:
      throw new Error(`no value for the field ${name} of kind ${shape.kind}`);
  }
}

function openFlood({ path, request }: RegistrarRoute<unknown, unknown>): IntegrationFlood {
  return post("registrar", path, "cy", async (client) =>
    toJson(request, registrarValue(request.shape, await client.publicKey())),
  );
}

/** The registrar's own key passes every check of the signer. */
function signedFlood({ path, request }: RegistrarRoute<unknown, unknown>): IntegrationFlood {
  return post("registrar", path, "registrar", async (client) => {
    const signer = await client.signer();
    const fields = {
      key: signer.publicKey,
      at: client.now(),
      body: encode(request, registrarValue(request.shape, signer.publicKey)),
    };
    const digest = registrarRequestDigest(client.chainId, { registrar: await client.me(), path, ...fields });
    return toJson(signedRegistrarRequest, { ...fields, signature: await signer.sign(digest) });
  });
}

function bankFlood(path: string): IntegrationFlood {
  return post("issuer", path, "cy", async (client) => {
    if (path === BANK_PATHS.payIn)
      return toJson(payInRequest, { account: await client.me(), currency: "EUR" });
    const payout = { salt: ZERO_DIGEST, holder: "Cy", iban: "DE89370400440532013000" };
    const [signer, request] = [await client.signer(), { currency: "EUR", time: client.now(), payout }];
    const signature = await signer.sign(bankRequestDigest(client.chainId, request));
    return toJson(signedBankRequest, { request, key: signer.publicKey, signature });
  });
}

export const INTEGRATION_FLOODS: readonly IntegrationFlood[] = [
  ...[...Object.values(OPEN_ROUTES), RECOVERY_ROUTES.findAccount, RECOVERY_ROUTES.request].map(openFlood),
  ...[...Object.values(SIGNED_ROUTES), RECOVERY_ROUTES.list].map(signedFlood),
  ...Object.values(BANK_PATHS).map(bankFlood),
  ...(await declaredFloods()),
  ...COMPANY_FLOODS,
];
