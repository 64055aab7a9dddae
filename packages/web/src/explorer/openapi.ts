/** Reads a node's OpenAPI document. It is untrusted, so anything unexpected becomes empty. */

export type JsonSchema = Readonly<Record<string, unknown>>;

interface ApiParameter {
  readonly name: string;
  readonly isInPath: boolean;
  readonly isRequired: boolean;
  readonly description: string;
  readonly schema: JsonSchema;
}

export interface ApiBody {
  readonly description: string;
  readonly types: readonly string[];
  readonly schema: JsonSchema | undefined;
}

export interface ApiRoute {
  readonly method: string;
  readonly path: string;
  readonly description: string;
  readonly parameters: readonly ApiParameter[];
  readonly body: ApiBody | undefined;
  readonly responses: readonly (ApiBody & { readonly status: string })[];
}

export interface ApiReference {
  readonly description: string;
  readonly routes: readonly ApiRoute[];
  readonly schemas: JsonSchema;
}

/** A path is appended to the node's origin and put into a shell command, so it must be a plain API path. */
const API_PATH = /^\/v1(?:\/(?:[\w-][\w.-]*|\{\w+\}))+$/;
const PARAMETER_NAME = /^[\w-]+$/;

export function objectOf(json: unknown): JsonSchema {
  return typeof json === "object" && json !== null ? { ...json } : {};
}

export function listOf(json: unknown): readonly unknown[] {
  return Array.isArray(json) ? json : [];
}

export function textOf(json: unknown): string {
  return typeof json === "string" || typeof json === "number" ? `${json}` : "";
}

function bodyOf(json: unknown): ApiBody {
  const { description, content } = objectOf(json);
  const schema = Object.values(objectOf(content))
    .map((it) => objectOf(it)["schema"])
    .find((it) => it !== undefined);
  return {
    description: textOf(description),
    types: Object.keys(objectOf(content)),
    schema: schema === undefined ? undefined : objectOf(schema),
  };
}

function parameterOf(json: unknown): ApiParameter {
  const { name, in: location, required, description, schema } = objectOf(json);
  return {
    name: textOf(name),
    isInPath: location === "path",
    isRequired: required === true,
    description: textOf(description),
    schema: objectOf(schema),
  };
}

function routeOf(path: string, method: string, json: unknown): ApiRoute {
  const { description, parameters, requestBody, responses } = objectOf(json);
  return {
    method: method.toUpperCase(),
    path,
    description: textOf(description),
    parameters: listOf(parameters)
      .map(parameterOf)
      .filter((it) => PARAMETER_NAME.test(it.name)),
    body: requestBody === undefined ? undefined : bodyOf(requestBody),
    responses: Object.entries(objectOf(responses)).map(([status, it]) => ({ status, ...bodyOf(it) })),
  };
}

export function parseApiReference(json: unknown): ApiReference {
  const { info, paths, components } = objectOf(json);
  const routes = Object.entries(objectOf(paths))
    .filter(([path]) => API_PATH.test(path))
    .flatMap(([path, methods]) =>
      Object.entries(objectOf(methods)).map(([method, it]) => routeOf(path, method, it)),
    );
  return {
    description: textOf(objectOf(info)["description"]),
    routes,
    schemas: objectOf(objectOf(components)["schemas"]),
  };
}

/** Also escapes the quote, so that the result is safe inside single quotes in a shell. */
function escaped(value: string): string {
  return encodeURIComponent(value.toWellFormed()).replaceAll("'", "%27");
}

/** The path and query of a request. A path parameter without a value keeps its name in braces. */
export function requestPath({ path, parameters }: ApiRoute, values: ReadonlyMap<string, string>): string {
  const filled = path.replaceAll(
    /\{(\w+)\}/g,
    (braced, name: string) => escaped(values.get(name) ?? "") || braced,
  );
  const query = parameters.flatMap(({ name, isInPath }) => {
    const value = values.get(name) ?? "";
    return isInPath || value === "" ? [] : [`${name}=${escaped(value)}`];
  });
  return query.length === 0 ? filled : `${filled}?${query.join("&")}`;
}
