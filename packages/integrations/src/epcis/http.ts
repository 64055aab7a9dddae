/** What all EPCIS routes share: the GS1 headers, problem types, JSON bodies and discovery. */
import { inputErrorFrom } from "@touchmark/client";
import type { Json } from "@touchmark/core";
import type { ApiKey } from "../server/api-keys.ts";
import { reasonOf } from "../server/background.ts";
import { HttpError } from "../server/http-error.ts";
import type { Call, ServerContext } from "../server/integration.ts";

export const READ_SCOPE = "epcis:read";
export const CAPTURE_SCOPE = "epcis:capture";
export const CAPTURE_BYTES_MAX = 1_024 * 1_024;
export const CAPTURE_EVENTS_MAX = 1_000;

const VERSION = "2.0";
const VERSION_HEADERS = { "GS1-EPCIS-Version": VERSION, "GS1-CBV-Version": VERSION };
const DISCOVERY_HEADERS = {
  ...VERSION_HEADERS,
  "GS1-EPCIS-Min": VERSION,
  "GS1-EPCIS-Max": VERSION,
  "GS1-CBV-Min": VERSION,
  "GS1-CBV-Max": VERSION,
  "GS1-EPC-Format": "Never_Translates",
  "GS1-EPCIS-Capture-Limit": CAPTURE_EVENTS_MAX,
  "GS1-EPCIS-Capture-File-Size-Limit": CAPTURE_BYTES_MAX,
  "GS1-Capture-Error-Behaviour": "rollback",
};
const EXCEPTIONS = new Map([
  [401, "SecurityException"],
  [403, "SecurityException"],
  [404, "NoSuchResourceException"],
  [406, "NotAcceptableException"],
  [409, "ResourceAlreadyExistsException"],
  [413, "CaptureLimitExceededException"],
  [415, "UnsupportedMediaTypeException"],
]);

export interface Endpoint {
  readonly method: "GET" | "POST" | "DELETE";
  /** Below `/epcis`. */
  readonly path: string;
  readonly scope: typeof READ_SCOPE | typeof CAPTURE_SCOPE;
  handle(call: Call, caller: ApiKey): unknown;
}

export function problemTypeOf(status: number, scope: Endpoint["scope"]): string {
  if (status === 413 && scope === READ_SCOPE) return "epcisException:QueryTooComplexException";
  const invalid = scope === CAPTURE_SCOPE ? "ValidationException" : "QueryParameterException";
  return `epcisException:${status === 400 ? invalid : (EXCEPTIONS.get(status) ?? "ImplementationException")}`;
}

const versionOf = Number.parseFloat;
const isUntranslated = (value: string) => value === "No_Preference" || value === "Never_Translates";
/** For each request header: whether the server can do what it asks, and what it can do. */
const NEGOTIATED: readonly (readonly [string, (value: string) => boolean, string])[] = [
  ["Accept", (it) => /application\/(json|ld\+json|\*)|\*\/\*/i.test(it), "application/json"],
  ["GS1-EPC-Format", isUntranslated, "Never_Translates"],
  ["GS1-Capture-Error-Behaviour", (it) => it === "rollback", "rollback"],
  ...["EPCIS", "CBV"].flatMap((name) => [
    [`GS1-${name}-Min`, (it: string) => versionOf(it) <= versionOf(VERSION), VERSION] as const,
    [`GS1-${name}-Max`, (it: string) => versionOf(it) >= versionOf(VERSION), VERSION] as const,
    [`GS1-${name}-Version`, (it: string) => versionOf(it) === versionOf(VERSION), VERSION] as const,
  ]),
];

function negotiate({ request, reply }: Call): void {
  reply.headers(VERSION_HEADERS);
  for (const [name, isSupported, supported] of NEGOTIATED) {
    const value = request.headers[name.toLowerCase()];
    if (value !== undefined && !isSupported(String(value))) {
      throw new HttpError(
        406,
        "NOT_ACCEPTABLE",
        `For the header ${name}, this server supports only ${supported}.`,
      );
    }
  }
}

/** Partners capture events. Queries show the organisation's business with all of them. */
const listenerOf = (scope: Endpoint["scope"]) => (scope === CAPTURE_SCOPE ? "public" : "private");

export function addEndpoints(server: ServerContext, endpoints: readonly Endpoint[]): void {
  for (const [path, group] of Map.groupBy(endpoints, (it) => `/epcis${it.path}`)) {
    const allow = ["OPTIONS", ...group.map((it) => it.method)].join(", ");
    server.route({
      method: "OPTIONS",
      path,
      listener: group.some((it) => listenerOf(it.scope) === "public") ? "public" : "private",
      access: "anonymous",
      description: "GS1 EPCIS",
      handle: ({ reply }) => void reply.code(204).headers({ allow, ...DISCOVERY_HEADERS }),
    });
    for (const { method, scope, handle } of group) {
      server.route({
        method,
        path,
        listener: listenerOf(scope),
        access: { scope },
        description: "GS1 EPCIS",
        ...(scope === CAPTURE_SCOPE && { bodyBytesMax: CAPTURE_BYTES_MAX }),
        problemType: (status) => problemTypeOf(status, scope),
        handle(call: Call, caller: ApiKey) {
          negotiate(call);
          return handle(call, caller);
        },
      });
    }
  }
}

export function jsonBodyOf({ request, body }: Call): { readonly text: string; readonly json: Json } {
  if (!/^application\/(ld\+)?json\s*(;|$)/i.test(request.headers["content-type"] ?? "")) {
    throw new HttpError(
      415,
      "MEDIA_TYPE_UNSUPPORTED",
      "Send JSON with Content-Type: application/json. XML is not supported.",
    );
  }
  try {
    const text = new TextDecoder("utf-8", { fatal: true }).decode(body);
    return { text, json: JSON.parse(text) };
  } catch (error) {
    throw inputErrorFrom(error, `the body is not JSON in UTF-8: ${reasonOf(error)}`, "Check its syntax.");
  }
}
