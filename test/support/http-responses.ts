/** Checks the responses of the servers in this process against their OpenAPI documents, whatever the client is. */
import { subscribe } from "node:diagnostics_channel";
import type { HttpServer } from "@touchmark/services/api/http/http-server";
import { expect } from "vitest";
import type { Doc } from "../../packages/services/test/api/json-schema.ts";

interface SentResponse {
  readonly server: "node" | "integration";
  readonly method: string;
  /** As in the document, such as `/v1/requests/{reference}`. */
  readonly path: string;
  readonly status: number;
  readonly type: string;
  readonly body: string;
}

/** Other tests make thousands of requests to nodes, through a client that decodes each response strictly. */
const NODE_API_TESTS = "/packages/services/test/";
const PROBLEM_TYPE = "application/problem+json";

const sent: SentResponse[] = [];
const documents = new Map<SentResponse["server"], Doc>();

async function nodeDocument() {
  const { openApi } = await import("@touchmark/api");
  const { loadRoutes } = await import("@touchmark/services");
  return openApi(await loadRoutes());
}

async function integrationDocument() {
  const { fullDocument } = await import("../../packages/integrations/test/openapi-document.ts");
  return await fullDocument();
}

async function documentOf(server: SentResponse["server"]): Promise<Doc> {
  const build = server === "node" ? nodeDocument : integrationDocument;
  const document = documents.get(server) ?? JSON.parse(JSON.stringify(await build()));
  documents.set(server, document);
  return document;
}

async function errorsOf({
  server,
  method,
  path,
  status,
  type,
  body,
}: SentResponse): Promise<readonly string[]> {
  // Routes such as EPCIS follow their own standards, and share only the format of errors.
  if (!path.startsWith("/v1/") && type !== PROBLEM_TYPE) return [];
  // Every test loads this file, and those of the chain layer must not load a higher layer.
  const { schemaErrors } = await import("../../packages/services/test/api/json-schema.ts");
  const { valueAt } = await import("./unknown-values.ts");
  const document = await documentOf(server);
  const responses = valueAt(document, "paths", path, method.toLowerCase(), "responses");
  if (responses === undefined)
    return type === PROBLEM_TYPE
      ? schemaErrors(document, { $ref: "#/components/schemas/Problem" }, JSON.parse(body))
      : [];
  const response = valueAt(responses, `${status}`) ?? valueAt(responses, `${Math.floor(status / 100)}XX`);
  const content = valueAt(response, "content", type);
  if (content === undefined) return [`is not declared with ${type}: ${body.slice(0, 200)}`];
  return type.endsWith("json") ? schemaErrors(document, valueAt(content, "schema"), JSON.parse(body)) : [];
}

/** Checks the responses since the last call. */
export async function takeResponseErrors(): Promise<readonly string[]> {
  const errors = new Set<string>();
  for (const it of sent.splice(0))
    for (const error of await errorsOf(it)) errors.add(`${it.method} ${it.path} ${it.status} ${error}`);
  return [...errors];
}

function mediaType(header: unknown): string {
  return `${header}`.replace(/;.*/, "");
}

/** Reads and checks the response of an integration server that may run in another process. */
export async function checkedText(method: string, response: Response, url = response.url): Promise<string> {
  const path = new URL(url).pathname.replace(
    /^(\/v1\/(?:requests|uploads|records\/[^/]+))\/.+/,
    "$1/{reference}",
  );
  const [body, type] = [await response.text(), mediaType(response.headers.get("content-type"))];
  sent.push({ server: "integration", method, path, status: response.status, type, body });
  return body;
}

function serverOf(app: HttpServer["app"]): SentResponse["server"] | undefined {
  if (app.hasRequestDecorator("payer"))
    return expect.getState().testPath?.includes(NODE_API_TESTS) ? "node" : undefined;
  return app.hasRoute({ method: "POST", url: "/v1/uploads" }) ? "integration" : undefined;
}

function hasApp(message: unknown): message is { readonly fastify: HttpServer["app"] } {
  return typeof message === "object" && message !== null && "fastify" in message;
}

subscribe("fastify.initialization", (message) => {
  if (!hasApp(message)) throw new Error("the message of fastify.initialization has no server");
  const app = message.fastify;
  let server: SentResponse["server"] | undefined;
  app.addHook("onReady", (done) => {
    server = serverOf(app);
    done();
  });
  app.addHook("onSend", (request, reply, payload, done) => {
    if (server === undefined) return done();
    const path = request.routeOptions.url?.replaceAll(/:(\w+)/g, "{$1}") ?? "";
    const type = mediaType(reply.getHeader("content-type"));
    const body = type.endsWith("json") ? `${payload}` : "";
    sent.push({ server, method: request.method, path, status: reply.statusCode, type, body });
    done();
  });
});
