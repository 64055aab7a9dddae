import { ALLOWED_IMPORTS, CHAIN_EXAMPLE } from "./imports.ts";
import { type Finding, linesOf, type Tree, type TreeFile } from "./tree.ts";

/**
 * Checks that package manifests follow the allowed dependencies. Aliases, linked directories and subpath
 * imports are rejected, because they would bypass the import check.
 */
const MANIFEST = /(?:^|\/)package\.json$/;
const DEPENDENCY_FIELDS = [
  "dependencies",
  "devDependencies",
  "optionalDependencies",
  "peerDependencies",
] as const;
/** A registry version. Any other specifier could point to a workspace package under another name. */
const VERSION = /^[~^]?\d[\w.+-]*$/;
const SCOPE = "@touchmark/";

interface Problem {
  /** Text that locates the line in the manifest. */
  readonly at: string;
  readonly message: string;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** The manifest's key in ALLOWED_IMPORTS, or undefined if a manifest is not expected at this path. */
function packageOf(path: string): string | undefined {
  if (path === "package.json") return "scripts";
  if (path === `${CHAIN_EXAMPLE}/package.json`) return CHAIN_EXAMPLE;
  if (/^examples\/[^/]+\/package\.json$/.test(path)) return "examples";
  return /^(?:packages\/)?([^/]+)\/package\.json$/.exec(path)?.[1];
}

function checkDependency(from: string, name: string, version: unknown): string | undefined {
  const text = String(version);
  if (!name.startsWith(SCOPE))
    return VERSION.test(text) ? undefined : `${name}: expected a version number, got ${text}`;
  if (text !== "workspace:*") return `${name} is a workspace package: use workspace:*`;
  const target = name.slice(SCOPE.length);
  const targets = ALLOWED_IMPORTS.get(from) ?? [];
  return targets.some((it) => it.split("/")[0] === target)
    ? undefined
    : `${from} must not depend on ${target}`;
}

function checkManifest(path: string, manifest: Readonly<Record<string, unknown>>): readonly Problem[] {
  const from = packageOf(path);
  if (from === undefined) return [{ at: "{", message: "a package has one manifest, in its root directory" }];
  const problems: Problem[] = [];
  const isNamed =
    path === "package.json" || path.startsWith("examples/") || manifest["name"] === SCOPE + from;
  if (!isNamed)
    problems.push({ at: '"name"', message: `the name must be ${SCOPE}${from}, to match the directory` });
  if ("imports" in manifest)
    problems.push({ at: '"imports"', message: "subpath imports are not allowed: use package names" });
  for (const table of DEPENDENCY_FIELDS) {
    const dependencies = manifest[table];
    for (const [name, version] of isRecord(dependencies) ? Object.entries(dependencies) : []) {
      const message = checkDependency(from, name, version);
      if (message !== undefined) problems.push({ at: `"${name}"`, message });
    }
  }
  return problems;
}

function checkFile({ path, text }: TreeFile): readonly Finding[] {
  const manifest: unknown = JSON.parse(text);
  const problems = isRecord(manifest)
    ? checkManifest(path, manifest)
    : [{ at: "", message: "the manifest must be a JSON object" }];
  const lines = linesOf(text);
  return problems.map(({ at, message }) => {
    const line =
      Math.max(
        0,
        lines.findLastIndex((content) => content.includes(at)),
      ) + 1;
    return { path, line, rule: "manifests", message };
  });
}

export function checkManifests(tree: Tree): readonly Finding[] {
  return tree.filter((file) => MANIFEST.test(file.path)).flatMap(checkFile);
}
