/**
 * Bundles the programs. Every thread loads its own copy of the code, so a node that runs from bundles
 * starts several times faster and needs 100 MB less memory than one that runs from source files.
 */

import { globSync } from "node:fs";
import { isBuiltin } from "node:module";
import { basename, dirname, join, relative, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { build, type Plugin } from "rolldown";
import { writeLicences } from "./licences.ts";
import { programDigest } from "./release/rule-check.ts";

const ROOT = join(import.meta.dirname, "..");
const CLI_WORKERS = [
  "packages/{cli/src,client/native}/**/*-worker.ts",
  "packages/integrations/src/**/*-pool-worker.ts",
];
const NODE_WORKERS = "packages/{node,services,operator}/src/**/*-worker.ts";
/** These packages load native code or data files from their own directories. */
export const NATIVE_PACKAGES = [
  "classic-level",
  "koffi",
  "pg",
  "sodium-native",
  "@chainsafe/hashtree",
  "node-opcua-client",
  "occt-import-js",
];
const SOURCE_URL = /new URL\("\.\/([\w-]+)\.ts", import\.meta\.url\)/g;
/** Captures the default binding, the named bindings and the module. */
const IMPORT_STATEMENT = /^import (?:([\w$]+),? )?(?:(\{.*\}) )?(?:from )?"([\w:/]+)";$/gm;

/** Fastify requires these only for JSON Schema routes and for `inject`. A node uses neither. */
const UNUSED_BY_NODE = ["@fastify/ajv-compiler", "@fastify/fast-json-stringify-compiler", "light-my-request"];
/** The node's replacements for library files that load much more than it uses, by the end of their path. */
const SMALLER_FILES = {
  // The original also loads OpenTelemetry, and the support for clusters and push gateways.
  "prom-client/index.js": ["Counter", "Gauge", "Histogram", "Registry"]
    .map((name) => `export { default as ${name} } from "./lib/${name.toLowerCase()}.js";`)
    .join("\n"),
  // The original instantiates two WebAssembly modules, although the node supplies its own cryptography.
  "libp2p-noise/dist/src/crypto/index.js": 'export * from "./index.browser.js";',
};

/** Each chunk holds a module with everything that it imports. Loading a hundred small files is slower. */
const CLI_CHUNKS = [
  { name: "start", test: /cli[\\/]src[\\/]process\.ts$/, priority: 1 },
  { name: "program", test: /cli[\\/]src[\\/]program\.ts$/ },
];

export interface BundleOptions {
  /** Source files relative to the repository, by the name of their bundle. Their workers are added. */
  readonly programs: Readonly<Record<string, string>>;
  readonly directory: string;
  /** For a published package: the directory that `directory` corresponds to in the repository. */
  readonly publishedAs?: string;
  /** Replaces the contents of source files, by absolute path. */
  readonly sources?: ReadonlyMap<string, string>;
  /** L-1005: in hex. The default is the digest of the bundled sources. */
  readonly rulesDigest?: string;
}

/** In a checkout, only the package that depends on a native package can resolve its name. */
const resolveNativePackages: Plugin = {
  name: "resolve-native-packages",
  resolveId: {
    filter: { id: new RegExp(`^(?:${NATIVE_PACKAGES.join("|")})$`) },
    async handler(id, importer) {
      const resolved = await this.resolve(id, importer);
      return resolved && { id: pathToFileURL(resolved.id).href, external: true };
    },
  },
};

const loadSmallerFiles = Object.entries(SMALLER_FILES).map(
  ([path, code]): Plugin => ({
    name: `replace-${path}`,
    load: { filter: { id: new RegExp(`/${path}$`) }, handler: () => code },
  }),
);

/**
 * An `import` of a built-in module reads all of its exports, including those that Node loads on first use. For
 * `node:http`, that loads the whole `fetch` client.
 */
const readUsedBuiltinExports: Plugin = {
  name: "read-used-builtin-exports",
  renderChunk(source) {
    const code = source.replaceAll(
      IMPORT_STATEMENT,
      (statement, whole: string | undefined, named: string | undefined, id: string) => {
        if (!isBuiltin(id)) return statement;
        return [whole, named?.replaceAll(" as ", ": ")]
          .filter((it) => it !== undefined)
          .map((it) => `const ${it} = globalThis.process.getBuiltinModule("${id}");`)
          .join(" ");
      },
    );
    // No line moves, so the source map stays valid.
    return { code, map: null };
  },
};

/** L-1005: the digest is computed only for a program that uses it, because that takes over a second. */
function embedDigest(digestOf: () => string): Plugin {
  return {
    name: "embed-digest",
    load: {
      filter: { id: /[\\/]runtime[\\/]bundled-digest\.ts$/ },
      handler: () => `export const BUNDLED_DIGEST = "${digestOf()}";`,
    },
  };
}

function relativeUrl(from: string, to: string): string {
  return relative(from, to).replaceAll(sep, "/");
}

/** A worker's URL becomes that of its bundle. Any other URL keeps its target, from which the web app is found. */
function rewriteSourceUrls(location: string): Plugin {
  return {
    name: "rewrite-source-urls",
    transform: {
      filter: { code: "import.meta.url" },
      handler(source, id) {
        const code = source.replaceAll(SOURCE_URL, (_, name: string) => {
          const file = join(dirname(id), `${name}.ts`);
          const url = name.endsWith("-worker") ? `./${name}.mjs` : relativeUrl(location, file);
          return `new URL(${JSON.stringify(url)}, import.meta.url)`;
        });
        // No line moves, so the source map stays valid.
        return { code, map: null };
      },
    },
  };
}

export async function bundle({
  programs,
  directory,
  publishedAs,
  sources,
  rulesDigest,
}: BundleOptions): Promise<void> {
  const isCliOnly = Object.keys(programs).join() === "touchmark";
  const isNodeOnly = !("touchmark" in programs);
  const patterns = [...(isNodeOnly ? [] : CLI_WORKERS), ...(isCliOnly ? [] : [NODE_WORKERS])];
  const workers = globSync(patterns, { cwd: ROOT })
    .sort((a, b) => a.localeCompare(b, "en"))
    .map((it) => [basename(it, ".ts"), it]);
  const isPublished = publishedAs !== undefined;
  const { output } = await build({
    cwd: ROOT,
    input: { ...programs, ...Object.fromEntries(workers) },
    platform: "node",
    external: [...(isPublished ? NATIVE_PACKAGES : []), ...(isNodeOnly ? UNUSED_BY_NODE : [])],
    plugins: [
      sources === undefined ? [] : { name: "replace-sources", load: (id) => sources.get(id) },
      embedDigest(() => rulesDigest ?? programDigest(ROOT, sources)),
      rewriteSourceUrls(publishedAs ?? directory),
      isPublished ? [] : resolveNativePackages,
      isNodeOnly ? [loadSmallerFiles, readUsedBuiltinExports] : [],
    ],
    logLevel: "silent",
    output: {
      dir: directory,
      entryFileNames: "[name].mjs",
      chunkFileNames: "[name]-[hash].mjs",
      ...(isCliOnly && { codeSplitting: { groups: CLI_CHUNKS } }),
      // V8 keeps the source text in memory, with two bytes per character unless all of it is ASCII.
      // Names and line breaks are kept for stack traces and profiles.
      minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
      comments: false,
      sourcemap: true,
      sourcemapExcludeSources: true,
      sourcemapPathTransform: (source, map) => relativeUrl(ROOT, join(dirname(map), source)),
    },
  });
  if (!isPublished) return;
  const moduleIds = output.flatMap((it) => (it.type === "chunk" ? it.moduleIds : []));
  writeLicences(directory, moduleIds);
}
