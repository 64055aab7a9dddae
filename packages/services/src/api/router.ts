/** Binds a handler to each endpoint. server.ts registers the routes with Fastify. */

import type { ServerResponse } from "node:http";
import {
  type Endpoint,
  type JsonResponse,
  type Parameter,
  type Parameters,
  Problem,
  type RouteVisibility,
  type ValuesOf,
} from "@touchmark/api";
import type { Payer } from "@touchmark/client/native/scheduler";
import { closestMatch, type Schema, toJson } from "@touchmark/core";
import type { Caller } from "../access/caller.ts";
import type { Viewer } from "../access/viewer.ts";
import { type CsvReply, csvReply, FORMAT_QUERY, itemShapeOf, prefersCsv } from "./http/csv.ts";
import type { Service } from "./service.ts";

export type Reply =
  | CsvReply
  | { readonly kind: "json"; readonly status: number; readonly json: unknown }
  | {
      readonly kind: "stream";
      readonly head: { readonly status: number; readonly headers: Readonly<Record<string, string>> };
      /** Sends the head with the first data, which saves a write. */
      readonly defersHead?: boolean;
      /** The caller is charged until the result settles. */
      readonly start: (
        response: ServerResponse,
        problemOf: (error: unknown) => Problem,
      ) => void | Promise<void>;
      /** Called instead of `start` if the client has left. */
      readonly abandon?: () => void;
    };

interface Client {
  readonly address: string;
  readonly payer: Payer;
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

function mayCall(viewer: Viewer, visibility: RouteVisibility): boolean {
  if (visibility === "parties") return viewer.seesEverything || viewer.participant !== undefined;
  return visibility === "filtered" || viewer.canSeeAll(visibility);
}

type Handler<P extends Parameters, Q extends Parameters, B, T> = (
  service: Service,
  call: Call<P, Q, B>,
) => T | Promise<T>;

/** A request whose parameters have not been validated yet. */
interface RawCall {
  readonly path: ReadonlyMap<string, string>;
  readonly query: ReadonlyMap<string, string>;
  readonly body: unknown;
  readonly client: Client;
}

/** N-70: One entry of the route table. */
export interface Route extends Endpoint {
  readonly parameters: Parameters;
  readonly query: Parameters;
  readonly hasCsv: boolean;
  /** The optional domain without which the route is refused. */
  readonly domain?: string;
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
    if (value === undefined && (text !== undefined || parameter.isRequired)) {
      throw new Problem(
        "PARAMETER_INVALID",
        parameter.invalidText ?? `Invalid ${name}. ${parameter.description}`,
      );
    }
    values[name] = value;
  }
  // biome-ignore lint/nursery/noUnsafeTypeAssertion: each value comes from the parser of the same name
  return values as ValuesOf<P>;
}

/** A route whose handler returns the value of the endpoint's JSON response. */
export function route<P extends Parameters, Q extends Parameters, B, T>(
  endpoint: Endpoint<P, Q, B, JsonResponse<T>>,
  handle: Handler<P, Q, B, NoInfer<T>>,
): Route {
  return rawRoute(endpoint, async (service, call) =>
    reply(endpoint.response.schema, await handle(service, call)),
  );
}

/** A route whose handler chooses the status, or starts a stream. */
export function rawRoute<P extends Parameters, Q extends Parameters, B>(
  endpoint: Endpoint<P, Q, B>,
  handle: Handler<P, Q, B, Reply>,
): Route {
  return withCsv({
    ...endpoint,
    hasCsv: false,
    parameters: endpoint.parameters ?? {},
    query: endpoint.query ?? {},
    run(service, { path, query, body, client }) {
      const viewer = service.viewerOf(client.caller);
      if (!mayCall(viewer, endpoint.visibility) && !viewer.isMachineOn(endpoint.path)) throw viewer.denial();
      return handle(service, {
        path: parseParameters(endpoint.parameters, path),
        query: parseParameters(endpoint.query, query),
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
  const item = base.method === "GET" ? itemShapeOf(base.response.schema?.shape) : undefined;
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

/** N-71: Converts the path or query parameters that Fastify has parsed. A repeated parameter is an array there. */
export function parameterTexts(parsed: Readonly<Record<string, unknown>>): ReadonlyMap<string, string> {
  const texts = new Map<string, string>();
  for (const [name, text] of Object.entries(parsed)) {
    if (typeof text !== "string") throw new Problem("PARAMETER_REPEATED", name);
    texts.set(name, text);
  }
  return texts;
}
