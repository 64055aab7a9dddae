/** Checks that imports follow the allowed dependencies between packages. */

import { posix } from "node:path";
import { checkLayers, isInChainLayer, LAYERED_PACKAGES } from "./layers.ts";
import { type Token, tokensOf } from "./tokens.ts";
import { type Finding, isJavaScript, isTypeScript, type Tree, type TreeFile } from "./tree.ts";

const ALL_ENTRIES = [...LAYERED_PACKAGES, "core/native", "simulator/native", "light/native", "client/native"];

/** This example shows that the chain layer runs without the other layers. */
export const CHAIN_EXAMPLE = "examples/name-registry";

/** The packages that run in a node's process. Each builds on those before it. */
const NODE_PACKAGES = ["node", "services", "operator"];
const SERVICE_IMPORTS = [
  "core",
  "core/native",
  "consensus",
  "state",
  "api",
  "client/files",
  "client/keys",
  "client/light",
  "client/text",
  "client/native/scheduler",
  "client/native",
];

/**
 * The packages that each package may import (see ARCHITECTURE.md). Consensus and the engine never import each
 * other. The CLI and the web app reach the node only through the client. A package name permits all of its
 * entry points except `native`.
 */
export const ALLOWED_IMPORTS: ReadonlyMap<string, readonly string[]> = new Map<string, readonly string[]>([
  // The chain layer.
  ["core", []],
  ["core/native", ["core"]],
  // Its inexact arithmetic can differ between hosts, so consensus, the engine and the state must not import it.
  ["report", ["core"]],
  ["consensus", ["core"]],
  ["simulator", ["core", "report", "consensus"]],
  ["simulator/native", ["core", "report", "consensus"]],
  ["engine", ["core"]],
  ["light", ["core", "consensus", "engine"]],
  ["light/native", ["core", "core/native", "light"]],
  ["node", ["core", "core/native", "consensus", "engine", "light", "light/native"]],
  // The manufacturing layer.
  ["state", ["core", "engine"]],
  ["api", ["core", "consensus", "light", "state"]],
  ["client", ["core", "report", "consensus", "light", "state", "api"]],
  ["client/native", ["core", "core/native", "light", "light/native", "state", "api", "client"]],
  ["services", [...SERVICE_IMPORTS, "node"]],
  ["operator", [...SERVICE_IMPORTS, "node", "services"]],
  // The applications layer.
  ["standards", ["core", "state", "api", "client"]],
  ["tasks", ["core", "consensus", "state", "api", "client", "standards"]],
  ["importer", ["core", "state", "api", "client", "tasks"]],
  ["agent", ["core", "state", "api", "client", "tasks"]],
  ["integrations", ["core", "state", "api", "client", "client/native", "tasks", "importer", "standards"]],
  ["gateway", ["core", "state", "api", "client", "client/native", "tasks", "standards"]],
  [
    "cli",
    [
      "core",
      "report",
      "state",
      "api",
      "client",
      "client/native",
      "tasks",
      "importer",
      "agent",
      "standards",
      "integrations",
      "gateway",
      "devnet",
    ],
  ],
  [
    "devnet",
    [
      "core",
      "state",
      "api",
      "client",
      "client/native",
      "tasks",
      "importer",
      "agent",
      "standards",
      "integrations",
    ],
  ],
  ["web", ["core", "state", "api", "client", "tasks", "importer", "standards"]],
  // Code outside the layers. An example stands for a package outside this repository.
  [
    "examples",
    [
      "cli/workload",
      "client",
      "core",
      "core/native",
      "consensus",
      "engine",
      "light",
      "light/native",
      "node",
      "state",
    ],
  ],
  [CHAIN_EXAMPLE, ["core", "engine", "light", "node"]],
  ["bench", ALL_ENTRIES],
  ["test", ALL_ENTRIES],
  // The reference needs the routes.
  ["scripts", ["core", "consensus", "simulator", "simulator/native", "state", "api", "services"]],
]);

interface Importer {
  /** Relative imports must stay inside this directory. */
  readonly directory: string;
  /** The key in ALLOWED_IMPORTS. */
  readonly name: string;
  readonly isTest: boolean;
}

interface Import {
  /** Undefined if the specifier is computed. */
  readonly specifier: string | undefined;
  readonly line: number;
  /** True for `new URL(specifier, import.meta.url)`, where `a.ts` means `./a.ts`. */
  readonly isUrl?: boolean;
}

interface Problem {
  readonly line: number;
  readonly message: string | undefined;
}

function importerOf(path: string): Importer | undefined {
  const [top, name, part] = path.split("/");
  if (top === "packages" && name !== undefined) {
    const isNative = part === "native";
    return {
      directory: `packages/${name}`,
      name: isNative ? `${name}/native` : name,
      isTest: part === "test",
    };
  }
  if (top === "examples" && name !== undefined) {
    const directory = `examples/${name}`;
    return { directory, name: directory === CHAIN_EXAMPLE ? directory : top, isTest: part === "test" };
  }
  if (top === "bench" || top === "test" || top === "scripts") {
    return { directory: top, name: top, isTest: top === "test" };
  }
  return undefined;
}

/** Finds `import … from`, `export … from`, side-effect imports and `import()`. */
export function importsOf(code: readonly Token[]): readonly Import[] {
  return code.flatMap((token, at): Import[] => {
    if (token.kind !== "word" || code[at - 1]?.value === ".") return [];
    const next = code[at + 1];
    if ((token.value === "from" || token.value === "import") && next?.kind === "text") {
      return [{ specifier: next.value, line: token.line }];
    }
    if (token.value !== "import" || next?.value !== "(") return [];
    const argument = code[at + 2];
    const isLiteral =
      argument?.kind === "text" && (code[at + 3]?.value === ")" || code[at + 3]?.value === ",");
    return [{ specifier: isLiteral ? argument.value : undefined, line: token.line }];
  });
}

function isImportMeta(code: readonly Token[], at: number): boolean {
  return code[at]?.value === "import" && code[at + 1]?.value === "." && code[at + 2]?.value === "meta";
}

/** If `URL("literal", import.meta.url)` starts at this token, returns the index of its second argument. */
function literalUrlEnd(code: readonly Token[], at: number): number | undefined {
  const isCall = code[at]?.value === "URL" && code[at + 1]?.value === "(" && code[at + 2]?.kind === "text";
  return isCall && code[at + 3]?.value === "," && isImportMeta(code, at + 4) ? at + 4 : undefined;
}

/** Finds files referenced by URL, such as worker scripts. They follow the same rules as imports. */
function urlsOf(code: readonly Token[]): readonly Import[] {
  return code.flatMap((token, at): Import[] => {
    if (token.kind !== "word" || token.value !== "URL") return [];
    if (literalUrlEnd(code, at) === undefined) return [];
    return [{ specifier: code[at + 2]?.value, line: token.line, isUrl: true }];
  });
}

/**
 * Rejects other uses of `import.meta` in package source, because they can build paths that leave the package.
 */
function checkImportMeta(code: readonly Token[], from: Importer): readonly Problem[] {
  if (!from.directory.startsWith("packages/") || from.isTest) return [];
  const literal = new Set(code.map((_, at) => literalUrlEnd(code, at)));
  return code.flatMap((token, at): Problem[] => {
    if (!isImportMeta(code, at) || literal.has(at) || code[at + 4]?.value === "main") return [];
    const isUrl = code[at - 1]?.value === ",";
    const message = isUrl ? "a computed import cannot be checked: use a string literal" : META_MESSAGE;
    return [{ line: token.line, message }];
  });
}

const META_MESSAGE = 'this use of import.meta cannot be checked: use new URL("./name.ts", import.meta.url)';

/** N-1020: only `require` can load an ES module synchronously. */
const SYNCHRONOUS_LOADER = "packages/client/native/module-loader.ts";

function checkTokens(path: string, tokens: readonly Token[]): readonly Problem[] {
  return tokens.flatMap(({ kind, value, line }, at): Problem[] => {
    // A method called `require` is fine, unless it loads a module by name.
    const isCall = value === "require" && tokens[at + 1]?.value === "(";
    const isLoad = isCall && (tokens[at - 1]?.value !== "." || tokens[at + 2]?.kind === "text");
    const isRequire = (value === "createRequire" && path !== SYNCHRONOUS_LOADER) || isLoad;
    return kind === "word" && isRequire ? [{ line, message: "CommonJS is not allowed: use import" }] : [];
  });
}

/** The keys of `exports` in the package's manifest. */
function publicEntries(tree: Tree, name: string): ReadonlySet<string> {
  const manifest = tree.find((file) => file.path === `packages/${name}/package.json`);
  const parsed: unknown = JSON.parse(manifest?.text ?? "{}");
  const entries = typeof parsed === "object" && parsed !== null && "exports" in parsed ? parsed.exports : {};
  return new Set(Object.keys(entries ?? {}));
}

/** The tests of the chain layer must run without the other layers, so their shared helpers must too. */
function checkSharedHelper(tree: Tree, from: Importer, helper: string): string | undefined {
  if (!isInChainLayer(from.name)) return undefined;
  const reached = new Set([helper]);
  for (const path of reached) {
    const file = tree.find((it) => it.path === path);
    for (const { specifier = "" } of file === undefined ? [] : importsOf(tokensOf(file))) {
      const isRelative = RELATIVE.test(specifier);
      const target = isRelative ? posix.join(posix.dirname(path), specifier) : specifier;
      const crossing = checkLayers(from.name, /^(?:@touchmark|packages)\/([^/]+)/.exec(target)?.[1] ?? "");
      if (crossing !== undefined) return `${crossing} (through ${path})`;
      if (isRelative) reached.add(target);
    }
  }
  return undefined;
}

function checkRelativeImport(
  tree: Tree,
  path: string,
  from: Importer,
  specifier: string,
): string | undefined {
  const target = posix.join(posix.dirname(path), specifier);
  // The scripts and the benchmarks have no public entries, so their tests import them by path.
  if (from.name === "test" && /^(?:scripts|bench)\//.test(target)) return undefined;
  // The benchmarks bundle other commits.
  if (from.name === "bench" && target === "scripts/bundle-cache.ts") return undefined;
  // A release records its disk format.
  if (path === "scripts/release.ts" && target === "packages/node/src/storage/disk-format.ts")
    return undefined;
  // Tests of several packages and the benchmarks share the helpers that start real nodes.
  if ((from.isTest || from.name === "bench") && target.startsWith("test/support/"))
    return checkSharedHelper(tree, from, target);
  // Cross-package tests may reuse the test helpers of any package.
  if (from.name === "test" && /^packages\/[^/]+\/test\//.test(target)) return undefined;
  // The fixtures that assert with Vitest are not part of the engine's published test harness.
  if (from.isTest && target.startsWith("packages/engine/test/")) return undefined;
  // The client builds on the light client, and so do its tests.
  if (from.name === "client" && from.isTest && target.startsWith("packages/light/test/")) return undefined;
  const below = NODE_PACKAGES.slice(0, NODE_PACKAGES.indexOf(from.name) + 1);
  if (from.isTest && below.some((it) => target.startsWith(`packages/${it}/test/`))) return undefined;
  if (!target.startsWith(`${from.directory}/`)) {
    return `${specifier} leaves ${from.directory}: import the other package's public entry`;
  }
  if (!from.isTest && target.startsWith(`packages/${from.name}/native/`)) {
    return `${from.name} must run without Node, so it cannot import ${from.name}/native`;
  }
  if (!from.isTest && target.startsWith(`${from.directory}/test/`))
    return "package source cannot import test code";
  return undefined;
}

function checkPackageImport(tree: Tree, from: Importer, specifier: string): string | undefined {
  const [, name = "", ...rest] = specifier.split("/");
  const entry = rest.length === 0 ? "." : `./${rest.join("/")}`;
  const entries = publicEntries(tree, name);
  if (!entries.has(entry) && !entries.has("./*"))
    return `@touchmark/${name} has no public entry ${specifier}`;

  const target = entry === "./native" ? `${name}/native` : name;
  const crossing = checkLayers(from.name, target);
  if (crossing !== undefined) return crossing;
  const targets = ALLOWED_IMPORTS.get(from.name) ?? [];
  const isAllowedInTests =
    from.isTest &&
    (target === "core/native" ||
      (target === "client" && NODE_PACKAGES.includes(from.name)) ||
      target === "simulator" ||
      name === from.name);
  const isEntryAllowed = targets.includes([name, ...rest].join("/"));
  if (targets.includes(target) || isEntryAllowed || isAllowedInTests) return undefined;
  const allowed = targets.length === 0 ? "no other package" : targets.join(", ");
  return `${from.name} must not import ${target}: it may import ${allowed}`;
}

/** These files load bundles, whose location depends on the sources, the ledger, custom modules, workloads, consensus forks, SDK entries or a guide's examples. */
const LOADERS = [
  "scripts/bundle-cache.ts",
  "packages/cli/src/load/workload-file.ts",
  "packages/client/native/module-loader.ts",
  "packages/node/src/runtime/ledger.ts",
  "packages/services/src/ledger/modules-worker.ts",
  "packages/node/src/consensus/protocol-file.ts",
  "packages/simulator/native/protocol.ts",
  "test/compatibility/interfaces.ts",
  "test/e2e/business/sdk.test.ts",
  "test/gates/public-sdk.test.ts",
];
const RELATIVE = /^\.{1,2}(?:\/|$)/;

function checkImport(
  tree: Tree,
  path: string,
  from: Importer,
  { specifier, isUrl = false }: Import,
): string | undefined {
  if (specifier === undefined && LOADERS.includes(path)) return undefined;
  if (specifier === undefined) return "a computed import cannot be checked: use a string literal";
  if (specifier.startsWith("#")) return `${specifier} is a subpath import: use the package name`;
  if (specifier.split("/").includes("node_modules")) return `${specifier} reaches into node_modules`;
  if (/^(?:\/|(?!node:)[a-z+]+:)/i.test(specifier))
    return `${specifier} is an absolute path or URL: use a relative path or a package name`;
  if (/[%\\]/.test(specifier)) return `${specifier} contains an escape character: use a plain path`;
  if (isUrl || RELATIVE.test(specifier)) return checkRelativeImport(tree, path, from, specifier);
  if (specifier.split("/").includes("..")) return `${specifier} leaves its package: remove the ".."`;
  if (specifier.startsWith("@touchmark/")) return checkPackageImport(tree, from, specifier);
  return undefined;
}

function checkSource(tree: Tree, file: TreeFile, from: Importer): readonly Problem[] {
  const { path } = file;
  const tokens = tokensOf(file);
  const code = tokens.filter((token) => token.kind !== "comment");
  const imports = [...importsOf(code), ...urlsOf(code)].map((found) => ({
    line: found.line,
    message: checkImport(tree, path, from, found),
  }));
  return [...imports, ...checkImportMeta(code, from), ...checkTokens(path, tokens)];
}

function checkFile(tree: Tree, file: TreeFile): readonly Problem[] {
  const from = importerOf(file.path);
  if (file.isLink === true) return [{ line: 1, message: "a symbolic link is not allowed: use an import" }];
  if (from === undefined) return [];
  if (isJavaScript(file.path))
    return [{ line: 1, message: "JavaScript files are not checked: use TypeScript" }];
  if (!isTypeScript(file.path)) return [];
  if (!ALLOWED_IMPORTS.has(from.name))
    return [{ line: 1, message: `${from.directory} is not a known package: add it to ALLOWED_IMPORTS` }];
  return checkSource(tree, file, from);
}

export function checkImports(tree: Tree): readonly Finding[] {
  return tree.flatMap((file) =>
    checkFile(tree, file).flatMap(({ line, message }) =>
      message === undefined ? [] : [{ path: file.path, line, rule: "imports", message }],
    ),
  );
}
