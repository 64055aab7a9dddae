/** Route definitions. server.ts registers them with Fastify. */
import type { ServerResponse } from "node:http";
import { closestMatch, type Schema, toJson } from "@touchmark/core";
import type { Keyspace } from "@touchmark/state";
import type { Caller } from "./caller.ts";
import { type CsvReply, csvReply, FORMAT_QUERY, itemShapeOf, prefersCsv } from "./csv.ts";
import type { Parameter, Parameters, ValuesOf } from "./parameters.ts";
import { type ApiCode, Problem } from "./problems.ts";
import type { Service } from "./service.ts";
import type { Viewer } from "./viewer.ts";

/** A route accepts its body as raw bytes or as JSON, each with its own size limit. */
export interface BodyFormats<B> {
  readonly description: string;
  readonly raw: { readonly bytesMax: number; read(bytes: Uint8Array): B };
  readonly json: { readonly schema: Schema<unknown>; readonly bytesMax: number; read(json: unknown): B };
}

export type Reply =
  | CsvReply
  | { readonly kind: "json"; readonly status: number; readonly json: unknown }
  | {
      readonly kind: "stream";
      readonly head: { readonly status: number; readonly headers: Readonly<Record<string, string>> };
      readonly start: (response: ServerResponse) => void;
      /** Called instead of `start` if the client has left. */
      readonly abandon?: () => void;
    };

/** N-74: Describes one response of a route for the OpenAPI document. */
export interface ResponseSpec {
  readonly description: string;
  readonly type: "application/json" | "application/octet-stream" | "text/event-stream";
  /** Undefined means any JSON object. */
  readonly schema: Schema<unknown> | undefined;
}

interface Client {
  readonly address: string;
  /** N-140: The name that the client connected to, from `hostNameOf`. It is always a name of this node. */
  readonly host: string;
  readonly caller: Caller;
  /** The Authorization header that identified `caller`. */
  readonly authorization: string | undefined;
  readonly lastEventId: string | undefined;
  readonly range: string | undefined;
  readonly accept?: string | undefined;
}

interface Call<P extends Parameters, Q extends Parameters, B> {
  readonly path: ValuesOf<P>;
  readonly query: ValuesOf<Q>;
  readonly body: B;
  readonly viewer: Viewer;
  readonly client: Client;
}

/** N-173: who may call a route in members mode. In public mode, every route is open. */
export type RouteVisibility =
  /** No sign-in is needed. */
  | "public"
  /** No sign-in is needed, and the handler leaves out what `viewer` may not read. */
  | "filtered"
  | "members"
  /** Sign-in is needed, and the handler returns only what `viewer` may read. */
  | "parties"
  | "operator";

/** The visibility of a route that serves the entries of one keyspace. */
export function visibilityOf({ visibility }: Keyspace<unknown, unknown>): RouteVisibility {
  return typeof visibility === "string" ? visibility : "parties";
}

function mayCall(viewer: Viewer, visibility: RouteVisibility): boolean {
  return visibility === "filtered" || viewer.canSeeAll(visibility === "parties" ? "members" : visibility);
}

interface RouteDefinition<P extends Parameters, Q extends Parameters, B> {
  readonly method: "GET" | "POST";
  /** An OpenAPI path template, such as `/v1/blocks/{height}`. */
  readonly path: string;
  readonly description: string;
  readonly visibility: RouteVisibility;
  readonly parameters?: P;
  readonly query?: Q;
  readonly body?: BodyFormats<B>;
  readonly responses: Readonly<Record<number, ResponseSpec>>;
  /** Problems specific to this route. */
  readonly problems?: readonly ApiCode[];
  handle(service: Service, call: Call<P, Q, B>): Reply | Promise<Reply>;
}

/** A request whose parameters have not been validated yet. */
interface RawCall {
  readonly path: ReadonlyMap<string, string>;
  readonly query: ReadonlyMap<string, string>;
  readonly body: unknown;
  readonly client: Client;
}

/** N-70: One entry of the route table. */
export interface Route
  extends Required<Omit<RouteDefinition<Parameters, Parameters, never>, "handle" | "body">> {
  readonly body: BodyFormats<unknown> | undefined;
  readonly hasCsv: boolean;
  run(service: Service, call: RawCall): Reply | Promise<Reply>;
}

/** N-71: Parses parameters. Unknown names are rejected, so a typo is never silently ignored. */
export function parseParameters<P extends Parameters>(
  parameters: P | undefined,
  texts: ReadonlyMap<string, string>,
): ValuesOf<P> {
  for (const name of texts.keys()) {
    if (parameters !== undefined && Object.hasOwn(parameters, name)) continue;
    const suggestion = closestMatch(name, Object.keys(parameters ?? {}));
    throw new Problem(
      "PARAMETER_UNKNOWN",
      suggestion === undefined ? name : `${name} (did you mean ${suggestion}?)`,
    );
  }
  const values: Record<string, unknown> = {};
  for (const [name, parameter] of Object.entries<Parameter<unknown>>(parameters ?? {})) {
    const text = texts.get(name);
    const value = text === undefined ? parameter.defaultValue : parameter.read(text);
    if (value === undefined && (text !== undefined || parameter.isRequired))
      throw new Problem("PARAMETER_INVALID", `Invalid ${name}. ${parameter.description}`);
    values[name] = value;
  }
  // biome-ignore lint/nursery/noUnsafeTypeAssertion: each value comes from the parser of the same name
  return values as ValuesOf<P>;
}

export function route<const P extends Parameters, const Q extends Parameters, B = undefined>(
  definition: RouteDefinition<P, Q, B>,
): Route {
  const { handle, ...spec } = definition;
  return withCsv({
    hasCsv: false,
    parameters: {},
    query: {},
    problems: [],
    ...spec,
    body: definition.body,
    run(service, { path, query, body, client }) {
      const viewer = service.viewerOf(client.caller);
      if (!mayCall(viewer, spec.visibility) && !viewer.isMachineOn(spec.path)) throw viewer.denial();
      return handle(service, {
        path: parseParameters(definition.parameters, path),
        query: parseParameters(definition.query, query),
        // biome-ignore lint/nursery/noUnsafeTypeAssertion: the server decoded the body with this route's formats
        body: body as B,
        client,
        viewer,
      });
    },
  });
}

/** Adds the CSV form to a route that returns a list. A route may have its own `format` parameter. */
function withCsv(base: Route): Route {
  const item = base.method === "GET" ? itemShapeOf(base.responses[200]?.schema?.shape) : undefined;
  if (item === undefined) return base;
  const ownsFormat = "format" in base.query;
  const list: Route = {
    ...base,
    hasCsv: true,
    query: ownsFormat ? base.query : { ...base.query, ...FORMAT_QUERY },
    async run(service, call) {
      const query = new Map(call.query);
      const format = ownsFormat ? undefined : query.get("format");
      if (format !== undefined) {
        parseParameters(FORMAT_QUERY, new Map([["format", format]]));
        query.delete("format");
      }
      const result = await base.run(service, { ...call, query });
      const isCsv = format === undefined ? prefersCsv(call.client.accept) : format === "csv";
      if (!isCsv || result.kind !== "json") return result;
      return csvReply(item, result.json, { route: list, path: call.path, query });
    },
  };
  return list;
}

export function reply<T>(schema: Schema<T>, value: T, status = 200): Reply {
  return { kind: "json", status, json: toJson(schema, value) };
}

export function json(description: string, schema: Schema<unknown>): ResponseSpec {
  return { description, type: "application/json", schema };
}

/** N-71: Converts the path or query parameters that Fastify has parsed. A repeated parameter is an array there. */
export function parameterTexts(parsed: Readonly<Record<string, unknown>>): ReadonlyMap<string, string> {
  const texts = new Map<string, string>();
  for (const [name, text] of Object.entries(parsed)) {
    if (typeof text !== "string") throw new Problem("PARAMETER_REPEATED", name);
    texts.set(name, text);
  }
  return texts;
}
