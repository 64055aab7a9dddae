/** The OpenAPI document of every route that neither the tasks' document nor GS1's describes. */
import { JSON_TYPE, type JsonSchema, jsonSchemaOf, parametersOf, pascalCase } from "@touchmark/api";
import type { Content, Integration, Route, RouteDescription } from "../server/integration.ts";
import { documentOf, PROBLEM_RESPONSES } from "../tasks/openapi.ts";
import { TEXT } from "../tasks/operation.ts";

const DESCRIPTION =
  "The routes that are not in /v1/openapi.json or in GS1's description of EPCIS. Bytes are hex strings, and times in signed messages are decimal strings of Unix nanoseconds.";

function contentOf(contents: readonly Content[]): JsonSchema {
  return Object.fromEntries(
    contents.map((it) =>
      typeof it === "string" ? [it, {}] : [JSON_TYPE, { schema: jsonSchemaOf(it.shape) }],
    ),
  );
}

function requestBodyOf({ request, signed }: RouteDescription) {
  if (request === undefined) return undefined;
  return {
    required: true,
    content: contentOf([request]),
    ...(signed && {
      description: "`body` is the binary encoding of a value of the schema `x-signed-body`.",
      "x-signed-body": jsonSchemaOf(signed.shape),
    }),
  };
}

function entryOf({ method, path: url, access, listener = "private" }: Route, description: RouteDescription) {
  const { summary, query, responses } = description;
  const path = url.replaceAll(/:(\w+)/g, "{$1}").replace("*", "{path}");
  const names = [...path.matchAll(/\{(\w+)\}/g)].map(([, name]) => name);
  const declared = Object.entries(responses).map(([status, contents]) => [
    status,
    { description: "", content: contentOf(contents) },
  ]);

  const operation = {
    operationId: method.toLowerCase() + pascalCase(path.replaceAll("{", "by-")),
    tags: [`${listener} port`],
    summary,
    ...(access === "anonymous" ? { security: [] } : { description: `Scope: ${access.scope}.` }),
    parameters: [
      ...names.map((name) => ({ name, in: "path", required: true, schema: TEXT })),
      ...parametersOf("query", query),
    ],
    requestBody: requestBodyOf(description),
    responses: { ...PROBLEM_RESPONSES, ...Object.fromEntries(declared) },
  };
  return { method, path, operation };
}

export const openapi: Integration = {
  name: "openapi",
  scopes: {},
  isReplicated: true,
  configure: () => (server) =>
    server.route({
      method: "GET",
      path: "/openapi.json",
      access: "anonymous",
      cors: true,
      description: { summary: "This document", responses: { 200: [JSON_TYPE] } },
      handle({ baseUrl }) {
        const entries = server.routes.flatMap((it) =>
          typeof it.description === "string" ? [] : entryOf(it, it.description),
        );
        return documentOf(DESCRIPTION, baseUrl, entries);
      },
    }),
};
