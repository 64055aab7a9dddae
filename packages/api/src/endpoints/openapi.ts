import { finalityCertificate } from "@touchmark/consensus";
import { assert, type Schema, type Shape } from "@touchmark/core";
import { proofResponse } from "@touchmark/light";
import {
  balances,
  catalog,
  type Entity,
  hasColumns,
  isCustomNumber,
  ledgerHeader,
  namesOnlyIn,
  OPTIONAL_DOMAIN_NAMES,
  registry,
  reputations,
  stateProof,
} from "@touchmark/state";
import type { BodyFormats } from "../declaration/body.ts";
import {
  BYTES_TYPE,
  type Endpoint,
  JSON_TYPE,
  type ResponseSpec,
  STREAM_TYPE,
} from "../declaration/endpoint.ts";
import {
  inlineSchemaOf,
  type JsonSchema,
  jsonSchemaOf,
  type ShapeNames,
} from "../declaration/json-schema.ts";
import type { Parameters } from "../declaration/parameters.ts";
import { PROBLEMS, problemDocument } from "../declaration/problems.ts";
import { createToken } from "../identity/endpoints.ts";
import { feedEvent } from "./blocks.ts";
import { withoutDomains } from "./disabled-domains.ts";
import { asBeta, BETA_NOTE, betaRefusalCodes, withBetaMarks } from "./stability.ts";
import { signedEnvelope, submitResponse, submitTransaction } from "./transactions.ts";

/** An endpoint as a node serves it. */
interface Route extends Endpoint {
  readonly hasCsv: boolean;
  readonly domain?: string;
}

function responsesOf({ response, otherResponses }: Endpoint): readonly [string, ResponseSpec][] {
  return Object.entries({ 200: response, ...otherResponses });
}

/** Converts words with any separators to PascalCase. */
export function pascalCase(text: string): string {
  return text.replaceAll(/(?:^|[^A-Za-z0-9]+)([A-Za-z0-9]?)/g, (_, first: string) => first.toUpperCase());
}

/** N-144: For example, `GET /v1/blocks/{height}` is `getBlocksByHeight`. */
function operationIdOf({ method, path }: Route): string {
  return method.toLowerCase() + pascalCase(path.replace("/v1/", "").replaceAll("{", "by-"));
}

function componentNameOf({ number, noun }: Entity): string {
  return pascalCase(isCustomNumber(number) ? `custom ${noun}` : noun);
}

/** Schemas that appear in several requests or responses. */
const sharedSchemas = (entities: readonly Entity[]): Readonly<Record<string, Schema<unknown>>> => ({
  Problem: problemDocument,
  Operation: registry.operationSchema,
  Event: registry.eventSchema,
  FeedEvent: feedEvent,
  Transaction: signedEnvelope,
  Submission: submitResponse,
  FinalityCertificate: finalityCertificate,
  StateProof: stateProof,
  EntryProof: proofResponse,
  LedgerHeader: ledgerHeader,
  Balance: balances.value,
  Reputation: reputations.value,
  ...Object.fromEntries(entities.filter(hasColumns).map((it) => [componentNameOf(it), it.value])),
});

/** N-144: Names the shared schemas, and every other body after the first operation that uses it. */
function componentNames(routes: readonly Route[], entities: readonly Entity[]): ShapeNames {
  const names = new Map<Shape, string>();
  const add = (name: string, schema: Schema<unknown> | undefined): void => {
    if (schema === undefined || names.has(schema.shape)) return;
    assert(![...names.values()].includes(name), `two schemas are named ${name}`);
    names.set(schema.shape, name);
  };
  for (const [name, schema] of Object.entries(sharedSchemas(entities))) add(name, schema);
  for (const route of routes) {
    const operation = pascalCase(operationIdOf(route));
    add(`${operation}Request`, route.body?.json.schema);
    for (const [status, { schema }] of responsesOf(route)) {
      add(`${operation}${status === "200" ? "" : status}Response`, schema);
    }
  }
  return names;
}

/** Problems that any route can return. */
const COMMON_PROBLEMS = [
  "REQUEST_MALFORMED",
  "HOST_NOT_ALLOWED",
  "CHAIN_MISMATCH",
  "TOKEN_INVALID",
  "API_KEY_INVALID",
  "PARAMETER_UNKNOWN",
  "PARAMETER_REPEATED",
  "PARAMETER_INVALID",
  "TOO_MANY_REQUESTS",
  "RATE_LIMITED",
  "DATA_DAMAGED",
  "INTERNAL",
];
const ACCESS_PROBLEMS = ["SIGN_IN_REQUIRED", "ACCESS_DENIED"];
const NO_BODY_PROBLEMS = ["BODY_UNEXPECTED"];
const BODY_PROBLEMS = [
  "UNSUPPORTED_MEDIA_TYPE",
  "BODY_MALFORMED",
  "BODY_TOO_LARGE",
  "REQUEST_TIMEOUT",
  "NODE_BUSY",
];

export function parametersOf(
  location: "path" | "query" | "header",
  parameters: Parameters = {},
): readonly JsonSchema[] {
  return Object.entries(parameters).map(([name, { description, schema, isRequired }]) => {
    return { name, in: location, required: isRequired, description, schema };
  });
}

function bodyOf({ description, json }: BodyFormats<unknown>, names: ShapeNames): JsonSchema {
  return {
    description,
    required: true,
    content: {
      [BYTES_TYPE]: {},
      [JSON_TYPE]: { schema: jsonSchemaOf(json.schema.shape, names) },
    },
  };
}

/** The schema of a stream applies to each server-sent event, whose field `data` has the JSON. */
function streamEventOf(contentSchema: JsonSchema): JsonSchema {
  return {
    type: "object",
    properties: { data: { type: "string", contentMediaType: JSON_TYPE, contentSchema } },
  };
}

function responseOf(
  { description, type, schema }: ResponseSpec,
  names: ShapeNames,
  hasCsv: boolean,
): JsonSchema {
  if (type === BYTES_TYPE) return { description, content: { [type]: {} } };
  const jsonSchema = schema === undefined ? { type: "object" } : jsonSchemaOf(schema.shape, names);
  if (type === STREAM_TYPE) {
    return { description, content: { [type]: { schema: streamEventOf(jsonSchema) } } };
  }
  return { description, content: { [type]: { schema: jsonSchema }, ...(hasCsv && { "text/csv": {} }) } };
}

function problemResponses(
  { problems = [], body, method, path, visibility }: Route,
  names: ShapeNames,
): Readonly<Record<string, JsonSchema>> {
  const codes = [
    ...new Set([
      ...COMMON_PROBLEMS,
      ...(visibility === "public" || visibility === "filtered" ? [] : ACCESS_PROBLEMS),
      ...(body === undefined ? NO_BODY_PROBLEMS : BODY_PROBLEMS),
      ...problems,
    ]),
  ];
  const entries = codes.flatMap((code) => PROBLEMS.get(code) ?? []);
  const isSingle = method === submitTransaction.method && path === submitTransaction.path;
  const rejections = isSingle ? [...PROBLEMS.values()].filter(({ status }) => status === 422) : [];
  const byStatus = Map.groupBy([...entries, ...rejections], ({ status }) => `${status}`);
  return Object.fromEntries(
    [...byStatus].map(([status, all]) => {
      const description = all.map(({ code, title }) => `${code}: ${title}`).join("; ");
      const schema = jsonSchemaOf(problemDocument.shape, names);
      return [status, { description, content: { "application/problem+json": { schema } } }] as const;
    }),
  );
}

function operationOf(route: Route, names: ShapeNames): JsonSchema {
  const successes = responsesOf(route).map(
    ([status, it]) => [status, responseOf(it, names, route.hasCsv)] as const,
  );
  const operation = {
    operationId: operationIdOf(route),
    description: route.description,
    parameters: [...parametersOf("path", route.parameters), ...parametersOf("query", route.query)],
    responses: { ...Object.fromEntries(successes), ...problemResponses(route, names) },
  };
  const complete =
    route.body === undefined ? operation : { ...operation, requestBody: bodyOf(route.body, names) };
  return OPTIONAL_DOMAIN_NAMES.includes(route.domain ?? "") ? asBeta(complete) : complete;
}

function routesWithout(table: readonly Route[], domains: readonly string[]): readonly Route[] {
  return table.filter(({ domain = "" }) => !domains.includes(domain));
}

function componentNamesWithout(table: readonly Route[], domains: readonly string[]): ShapeNames {
  const omitted = namesOnlyIn(domains, "keyspace");
  const entities = catalog.entities.filter((it) => !omitted.includes(it.name));
  return componentNames(routesWithout(table, domains), entities);
}

/** N-74: Generates the OpenAPI document from the route table, without the `disabled` domains. */
export function openApi(table: readonly Route[], disabled: readonly string[] = []): JsonSchema {
  const routes = routesWithout(table, disabled);
  const names = componentNamesWithout(table, disabled);
  const stableNames = componentNamesWithout(table, OPTIONAL_DOMAIN_NAMES);

  const byPath = Map.groupBy(routes, ({ path }) => path);
  const paths = [...byPath].map(([path, methods]) => {
    const operations = methods.map((it) => [it.method.toLowerCase(), operationOf(it, names)] as const);
    return [path, Object.fromEntries(operations)] as const;
  });
  const schemas = [...names].map(([shape, name]) => {
    const schema = inlineSchemaOf(shape, names);
    return [name, stableNames.has(shape) ? schema : asBeta(schema)] as const;
  });

  const document = {
    openapi: "3.1.0",
    info: {
      title: "Touchmark node",
      version: "1",
      description: `Integers are JSON numbers, times are decimal strings of Unix nanoseconds, durations are strings such as 30d or 1h30m, bytes are hex strings, and ids are bech32m strings. Absent values are omitted. ${BETA_NOTE}`,
    },
    "x-beta-refusal-codes": betaRefusalCodes(disabled),
    paths: Object.fromEntries(paths),
    // The empty alternative makes credentials optional: a node in public mode needs none.
    security: [{}, { bearer: [] }],
    components: {
      schemas: Object.fromEntries(schemas),
      securitySchemes: {
        bearer: {
          type: "http",
          scheme: "bearer",
          description: `A token from POST ${createToken.path}, or an API key from the node's operator.`,
        },
      },
    },
  };
  return withBetaMarks(withoutDomains(document, disabled));
}
