import type { Schema, Shape } from "@touchmark/core";
import { participants, proposals, registry } from "@touchmark/state";
import { inlineSchemaOf, type JsonSchema, jsonSchemaOf } from "./json-schema.ts";
import type { Parameters } from "./parameters.ts";
import { PROBLEMS, problemDocument } from "./problems.ts";
import type { BodyFormats, ResponseSpec, Route } from "./router.ts";

/** Schemas shared by several responses. */
const COMPONENTS: Readonly<Record<string, Schema<unknown>>> = {
  Problem: problemDocument,
  Operation: registry.operationSchema,
  Event: registry.eventSchema,
  Participant: participants.value,
  Proposal: proposals.value,
};

const NAMES: ReadonlyMap<Shape, string> = new Map(
  Object.entries(COMPONENTS).map(([name, { shape }]) => [shape, name] as const),
);

/** Problems that any route can return. */
const COMMON_PROBLEMS = [
  "REQUEST_MALFORMED",
  "PARAMETER_UNKNOWN",
  "PARAMETER_REPEATED",
  "PARAMETER_INVALID",
  "TOO_MANY_REQUESTS",
  "RATE_LIMITED",
  "INTERNAL",
];
const NO_BODY_PROBLEMS = ["BODY_UNEXPECTED"];
const BODY_PROBLEMS = [
  "UNSUPPORTED_MEDIA_TYPE",
  "BODY_MALFORMED",
  "BODY_TOO_LARGE",
  "REQUEST_TIMEOUT",
  "NODE_BUSY",
];

function parametersOf(parameters: Parameters, location: "path" | "query"): readonly JsonSchema[] {
  return Object.entries(parameters).map(([name, { description, schema, isRequired }]) => {
    return { name, in: location, required: isRequired, description, schema };
  });
}

function bodyOf({ description, json }: BodyFormats<unknown>): JsonSchema {
  return {
    description,
    required: true,
    content: {
      "application/octet-stream": {},
      "application/json": { schema: jsonSchemaOf(json.schema.shape, NAMES) },
    },
  };
}

function responseOf({ description, type, schema }: ResponseSpec): JsonSchema {
  const jsonSchema = schema === undefined ? { type: "object" } : jsonSchemaOf(schema.shape, NAMES);
  return { description, content: { [type]: { schema: jsonSchema } } };
}

function problemResponses({ problems, body, method, path }: Route): Readonly<Record<string, JsonSchema>> {
  const codes = [
    ...new Set([...COMMON_PROBLEMS, ...(body === undefined ? NO_BODY_PROBLEMS : BODY_PROBLEMS), ...problems]),
  ];
  const entries = codes.flatMap((code) => PROBLEMS.get(code) ?? []);
  const isSingle = method === "POST" && path === "/v1/transactions";
  const rejections = isSingle ? [...PROBLEMS.values()].filter(({ status }) => status === 422) : [];
  const byStatus = Map.groupBy([...entries, ...rejections], ({ status }) => `${status}`);
  return Object.fromEntries(
    [...byStatus].map(([status, all]) => {
      const description = all.map(({ code, title }) => `${code}: ${title}`).join("; ");
      const schema = jsonSchemaOf(problemDocument.shape, NAMES);
      return [status, { description, content: { "application/problem+json": { schema } } }] as const;
    }),
  );
}

function operationOf(route: Route): JsonSchema {
  const successes = Object.entries(route.responses).map(([status, it]) => [status, responseOf(it)] as const);
  const operation = {
    description: route.description,
    parameters: [...parametersOf(route.parameters, "path"), ...parametersOf(route.query, "query")],
    responses: { ...Object.fromEntries(successes), ...problemResponses(route) },
  };
  return route.body === undefined ? operation : { ...operation, requestBody: bodyOf(route.body) };
}

/** N-74: Generates the OpenAPI document from the route table. */
export function openApi(routes: readonly Route[]): JsonSchema {
  const byPath = Map.groupBy(routes, ({ path }) => path);
  const paths = [...byPath].map(([path, all]) => {
    return [path, Object.fromEntries(all.map((it) => [it.method.toLowerCase(), operationOf(it)]))] as const;
  });
  const schemas = Object.entries(COMPONENTS).map(
    ([name, { shape }]) => [name, inlineSchemaOf(shape, NAMES)] as const,
  );
  return {
    openapi: "3.1.0",
    info: {
      title: "Touchmark node",
      version: "1",
      description:
        "Integers are JSON numbers, times are decimal strings of Unix nanoseconds, durations are strings such as 30d or 1h30m, bytes are hex strings, and ids are bech32m strings. Absent values are omitted.",
    },
    paths: Object.fromEntries(paths),
    components: { schemas: Object.fromEntries(schemas) },
  };
}
