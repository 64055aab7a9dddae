/** One declaration yields an endpoint's route and its entry in the OpenAPI document. */
import { type JsonSchema, type Parameters, requiredText, type ValuesOf } from "@touchmark/api";
import type { ApiKey } from "../server/api-keys.ts";
import type { Call } from "../server/integration.ts";
import { invalidField } from "./problems.ts";

export interface Operation<Query extends Parameters = Parameters> {
  readonly method: "GET" | "POST";
  /** It can have the parameter `{reference}`. */
  readonly path: string;
  readonly id: string;
  /** The name of its domain, if it has one. */
  readonly tag: string;
  readonly summary: string;
  readonly description?: string | undefined;
  /** The caller needs one of them. */
  readonly scopes: readonly [string, ...string[]];
  readonly headers?: Parameters;
  readonly query: Query;
  readonly body?: { readonly schema: JsonSchema; readonly bytesMax: number };
  /** The schema of the body without the fields of these domains. */
  readonly bodyWithout?: (disabled: readonly string[]) => JsonSchema;
  readonly response: JsonSchema;
  /** Whether the response can also have the status 202. */
  readonly isAsynchronous?: boolean;
  handle(call: Call, query: ValuesOf<Query>, caller: ApiKey): Promise<unknown>;
}

export function operation<Query extends Parameters>(declaration: Operation<Query>): Operation;
export function operation(declaration: Operation): Operation {
  return declaration;
}

export function scopesOf(domain: string, access: "read" | "write"): Operation["scopes"] {
  // Delivery addresses are personal data, which a key for general reporting must not get.
  if (domain === "messages") return [`${domain}:${access}`];
  return [`${domain}:${access}`, `tasks:${access}`];
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: generated clients do not support \p{Cc}.
export const LINE = /^[^\x00-\x1f]{1,256}$/;
export const PATH_PARAMETERS = { reference: requiredText("An id, or your own number or name.", LINE) };

export const TEXT = { type: "string" };
export const TIME = { type: "string", format: "date-time" };
export const BYTES = { type: "string", format: "binary" };

export function arrayOf(items: JsonSchema): JsonSchema {
  return { type: "array", items };
}

/** The document lists the schema under its title, which generators use as the name of a class. */
export function objectOf(
  title: string,
  properties: Readonly<Record<string, JsonSchema>>,
  required: readonly string[] = Object.keys(properties),
): JsonSchema {
  return { title, type: "object", properties, required };
}

export function readParameters<P extends Parameters>(parameters: P, given: URLSearchParams): ValuesOf<P>;
export function readParameters(parameters: Parameters, given: URLSearchParams): ValuesOf<Parameters> {
  // A misspelled `dryRun` must not run the task.
  for (const name of given.keys()) {
    if (!Object.hasOwn(parameters, name)) {
      throw invalidField(
        name,
        `is unknown. The parameters are: ${Object.keys(parameters).join(", ") || "none"}.`,
      );
    }
  }
  const values = Object.entries(parameters).map(([name, { read, isRequired, defaultValue, description }]) => {
    const [text, repeated] = given.getAll(name);
    if (text === undefined && !isRequired) return [name, defaultValue];
    const value = text === undefined || repeated !== undefined ? undefined : read(text);
    if (value !== undefined) return [name, value];
    throw invalidField(name, `is ${text === undefined ? "required" : "invalid"}. ${description}`);
  });
  return Object.fromEntries(values);
}
