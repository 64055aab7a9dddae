/** The stable names, which docs/compatibility.md promises to keep, one per line. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { openApi } from "@touchmark/api";
import { SETTING_NAMES } from "@touchmark/node";
import { nodeCommands } from "@touchmark/operator";
import { loadRoutes } from "@touchmark/services";
import { OPTIONAL_DOMAIN_NAMES } from "@touchmark/state";
import { isBeta, parser } from "../../packages/cli/test/support/parser.ts";
import { publicEntries } from "../../scripts/public-entries.ts";
import { BETA_PACKAGES, betaExportsOf, hasBetaPrefix, isBetaEntry } from "./stability.ts";

const ROUTES = await loadRoutes();
const ROOT = join(import.meta.dirname, "../..");
const SDK_PACKAGES = ["api", "client", "tasks", "importer", "agent"];
const SILENT_IO = { out: () => undefined, err: () => undefined, onSignal: () => undefined, env: {} };

type Command = Awaited<ReturnType<typeof parser>>;

function commandNames(command: Command, parent: string): readonly string[] {
  if (isBeta(command)) return [];
  const path = `${parent} ${command.name()}`;
  return [
    path,
    ...command.options.filter((it) => !isBeta(it)).map((it) => `${path} ${it.long}`),
    ...command.commands.flatMap((it) => commandNames(it, path)),
  ];
}

function isMarkedBeta(value: unknown): boolean {
  return typeof value === "object" && value !== null && "x-stability" in value;
}

/** The paths of the stable properties in a JSON schema. Positions in lists are left out, so that a list can grow. */
function fieldNames(value: unknown, path: string): readonly string[] {
  if (typeof value !== "object" || value === null || isMarkedBeta(value)) return [];
  return Object.entries(value).flatMap(([key, child]) => {
    if (key !== "properties") return fieldNames(child, Array.isArray(value) ? path : `${path} ${key}`);
    return Object.entries(child)
      .filter(([, it]) => !isMarkedBeta(it))
      .flatMap(([name, it]) => [`${path}.${name}`, ...fieldNames(it, `${path}.${name}`)]);
  });
}

function apiNames(): readonly string[] {
  const stable = ROUTES.filter(({ domain = "" }) => !OPTIONAL_DOMAIN_NAMES.includes(domain));
  const routes = stable.flatMap(({ method, path, query, problems = [] }) =>
    ["", ...Object.keys(query).map((it) => ` ?${it}`), ...problems.map((it) => ` ${it}`)].map(
      (it) => `route ${method} ${path}${it}`,
    ),
  );
  return [...routes, ...fieldNames(openApi(ROUTES), "field")];
}

async function exportNames(name: string, entries: readonly string[]): Promise<readonly string[]> {
  const beta = betaExportsOf(name);
  const names = entries.map(async (entry) =>
    Object.keys(await import(entry))
      .filter((it) => !beta.includes(it))
      .map((it) => `export ${entry} ${it}`),
  );
  return (await Promise.all(names)).flat();
}

async function sdkNames(): Promise<readonly string[]> {
  const names = SDK_PACKAGES.filter((it) => !BETA_PACKAGES.includes(it)).map((name) => {
    const entries = publicEntries(name).map((it) => it.specifier);
    return exportNames(
      name,
      entries.filter((it) => !isBetaEntry(it)),
    );
  });
  return (await Promise.all([...names, exportNames("state", ["@touchmark/state/module"])])).flat();
}

/** Another test checks that the dashboard uses exactly the metrics that a node exports. */
function metricNames(): readonly string[] {
  const dashboard = readFileSync(join(ROOT, "deploy/grafana.json"), "utf8");
  return [...dashboard.matchAll(/touchmark_[a-z0-9_]+/g)]
    .map(([name]) => name.replace(/_(?:bucket|sum|count)$/, ""))
    .filter((it) => !hasBetaPrefix(it))
    .map((it) => `metric ${it}`);
}

export async function interfaceNames(): Promise<ReadonlySet<string>> {
  return new Set([
    ...commandNames(await parser(), "command"),
    // `touchmark node` forwards its arguments to this program, so the CLI does not know their flags.
    ...commandNames(nodeCommands(SILENT_IO), "command"),
    ...SETTING_NAMES.filter((it) => !hasBetaPrefix(it)).map((it) => `setting ${it}`),
    ...metricNames(),
    ...apiNames(),
    ...(await sdkNames()),
  ]);
}
