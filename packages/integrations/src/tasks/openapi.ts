/** The OpenAPI document. It has no `oneOf` and no unnamed objects, because client generators handle those badly. */
import { isDeepStrictEqual } from "node:util";
import {
  asBeta,
  BETA_NOTE,
  BYTES_TYPE,
  JSON_TYPE,
  type JsonSchema,
  parametersOf,
  withoutDomains,
} from "@touchmark/api";
import { assert } from "@touchmark/core";
import { arrayOf, BYTES, type Operation, objectOf, PATH_PARAMETERS, TEXT } from "./operation.ts";

export const PROBLEM = objectOf(
  "Problem",
  {
    type: TEXT,
    title: TEXT,
    status: { type: "integer" },
    code: { ...TEXT, description: "For programs, such as INPUT_INVALID or INSUFFICIENT_FUNDS." },
    detail: { ...TEXT, description: "What is wrong, and how to fix it." },
    field: { ...TEXT, description: "The input that is wrong, such as lines[0].quantity." },
    request: {
      ...TEXT,
      description: "Set if the failure is final. Another attempt needs a new idempotency key.",
    },
    transactions: { ...arrayOf(TEXT), description: "The earlier steps that have taken effect." },
  },
  ["status", "code", "detail"],
);

const PROBLEM_CONTENT = { "application/problem+json": { schema: PROBLEM } };
export const PROBLEM_RESPONSES = {
  "4XX": { description: "The request was refused.", content: PROBLEM_CONTENT },
  "5XX": { description: "Repeat the same request later.", content: PROBLEM_CONTENT },
};

function contentOf(schema: JsonSchema): JsonSchema {
  return { [schema === BYTES ? BYTES_TYPE : JSON_TYPE]: { schema } };
}

function describe(operation: Omit<Operation, "handle">, disabled: readonly string[]) {
  const { id, path, tag, summary, description = "", scopes, headers, query, body, response } = operation;
  const content = contentOf(response);
  return {
    operationId: id,
    tags: [tag],
    summary,
    description: `${description} Scope: ${scopes[0]}.`.trim(),
    parameters: [
      ...parametersOf("path", path.includes("{") ? PATH_PARAMETERS : {}),
      ...parametersOf("header", headers),
      ...parametersOf("query", query),
    ],
    requestBody: body && {
      required: true,
      content: contentOf(operation.bodyWithout?.(disabled) ?? body.schema),
    },
    responses: {
      200: { description: "The result.", content },
      ...(operation.isAsynchronous && {
        202: { description: "The task has not taken effect yet.", content },
      }),
      ...PROBLEM_RESPONSES,
    },
  };
}

/** Moves each schema that has a title to `schemas`, and leaves a reference. */
function withReferences(value: unknown, schemas: Map<string, unknown>): unknown {
  if (Array.isArray(value)) return value.map((it) => withReferences(it, schemas));
  if (typeof value !== "object" || value === null) return value;

  const copy = Object.fromEntries(
    Object.entries(value).map(([key, it]) => [key, withReferences(it, schemas)]),
  );
  const { title, description, ...schema } = copy;
  // Java clients use 32 bits for an integer without a format.
  if (schema["type"] === "integer" && Number(schema["maximum"]) >= 2 ** 31) {
    return { ...copy, format: "int64" };
  }

  if (typeof title !== "string") return copy;
  assert(isDeepStrictEqual(schemas.get(title) ?? schema, schema), `two schemas are named ${title}`);
  schemas.set(title, schema);
  return { $ref: `#/components/schemas/${title}`, description };
}

interface Entry {
  readonly method: string;
  readonly path: string;
  readonly operation: { readonly tags: readonly string[] };
}

export function documentOf(description: string, url: string, entries: readonly Entry[]): JsonSchema {
  const schemas = new Map<string, unknown>();
  const paths = [...Map.groupBy(entries, (it) => it.path)].map(([path, all]) => [
    path,
    Object.fromEntries(all.map((it) => [it.method.toLowerCase(), asBeta(it.operation)])),
  ]);
  return {
    openapi: "3.1.0",
    info: asBeta({ title: "Touchmark", version: "1", description: `${description} ${BETA_NOTE}` }),
    servers: [{ url }],
    security: [{ bearer: [] }],
    tags: [...new Set(entries.flatMap((it) => it.operation.tags))].map((name) => ({ name })),
    paths: withReferences(Object.fromEntries(paths), schemas),
    components: {
      schemas: Object.fromEntries(schemas),
      securitySchemes: { bearer: { type: "http", scheme: "bearer", description: "An API key." } },
    },
  };
}

export function openApiDocument(
  all: readonly Omit<Operation, "handle">[],
  url: string,
  disabled: readonly string[],
): JsonSchema {
  const entries = all
    .filter((it) => !disabled.includes(it.tag))
    .map((it) => ({ method: it.method, path: it.path, operation: describe(it, disabled) }));
  const description =
    "Runs tasks and reads records for one company. Amounts and quantities are decimal strings.";
  return withoutDomains(documentOf(description, url, entries), disabled);
}
