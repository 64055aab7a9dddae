/** The names that docs/compatibility.md promises to keep, one per line. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { openApi } from "@touchmark/api";
import { taskAndReadRoutes } from "@touchmark/integrations";
import { SETTING_NAMES } from "@touchmark/node";
import { loadRoutes } from "@touchmark/services";
import { parser } from "../../packages/cli/test/support/parser.ts";
import { publicEntries } from "../../scripts/public-entries.ts";

const ROUTES = await loadRoutes();
const ROOT = join(import.meta.dirname, "../..");
const SDK_PACKAGES = ["api", "client", "tasks", "importer", "agent"];

type Command = Awaited<ReturnType<typeof parser>>;

function commandNames(command: Command, parent: string): readonly string[] {
  const path = `${parent} ${command.name()}`;
  return [
    path,
    ...command.options.map((it) => `${path} ${it.long}`),
    ...command.commands.flatMap((it) => commandNames(it, path)),
  ];
}

/** The paths of all properties in a JSON schema. Positions in lists are left out, so that a list can grow. */
function fieldNames(value: unknown, path: string): readonly string[] {
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, child]) => {
    if (key !== "properties") return fieldNames(child, Array.isArray(value) ? path : `${path} ${key}`);
    return Object.entries(child).flatMap(([name, it]) => [
      `${path}.${name}`,
      ...fieldNames(it, `${path}.${name}`),
    ]);
  });
}

function apiNames(): readonly string[] {
  const routes = ROUTES.flatMap(({ method, path, query, problems = [] }) =>
    ["", ...Object.keys(query).map((it) => ` ?${it}`), ...problems.map((it) => ` ${it}`)].map(
      (it) => `route ${method} ${path}${it}`,
    ),
  );
  return [...routes, ...fieldNames(openApi(ROUTES), "field")];
}

async function integrationNames(): Promise<readonly string[]> {
  return (await taskAndReadRoutes()).flatMap(({ method, path, headers = {}, query, body, response }) => {
    const route = `integration ${method} ${path}`;
    return [
      route,
      ...Object.keys(headers).map((it) => `${route} header ${it}`),
      ...Object.keys(query).map((it) => `${route} ?${it}`),
      ...fieldNames(body?.schema, `${route} body`),
      ...fieldNames(response, `${route} response`),
    ];
  });
}

async function exportNames(): Promise<readonly string[]> {
  const entries = SDK_PACKAGES.flatMap(publicEntries).map((it) => it.specifier);
  const names = [...entries, "@touchmark/state/module"].map(async (entry) =>
    Object.keys(await import(entry)).map((it) => `export ${entry} ${it}`),
  );
  return (await Promise.all(names)).flat();
}

/** Another test checks that the dashboard uses exactly the metrics that a node exports. */
function metricNames(): readonly string[] {
  const dashboard = readFileSync(join(ROOT, "deploy/grafana.json"), "utf8");
  return [...dashboard.matchAll(/touchmark_[a-z0-9_]+/g)].map(
    ([name]) => `metric ${name.replace(/_(?:bucket|sum|count)$/, "")}`,
  );
}

export async function interfaceNames(): Promise<ReadonlySet<string>> {
  return new Set([
    ...commandNames(await parser(), "command"),
    ...SETTING_NAMES.map((it) => `setting ${it}`),
    ...metricNames(),
    ...apiNames(),
    ...(await integrationNames()),
    ...(await exportNames()),
  ]);
}
