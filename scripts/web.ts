import { createHash } from "node:crypto";
import { existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import type { BuildEnvironmentOptions, InlineConfig, Plugin, Rolldown } from "vite";
import { writeLicences } from "./licences.ts";

const HELP = `Usage: pnpm build [DIR]   builds the web app (default: into packages/web/dist, if a source has changed)
       pnpm web [URL]     serves the web app's source with live reload, against the node at URL
                          (default: the first node of the devnet)
`;

const ROOT = join(import.meta.dirname, "../packages/web");
const CHECKOUT = join(import.meta.dirname, "..");
/** Every file that can change the build. */
const INPUTS = [
  "packages/{api,client,consensus,core,engine,importer,light,report,standards,state,tasks,web}/{package.json,src/**}",
  "packages/web/*.html",
  "pnpm-lock.yaml",
  "scripts/{licences,web}.ts",
  "tsconfig.base.json",
];
const DEVNET_NODE = "http://127.0.0.1:7702";
/** In KB. The 3D viewer, the SDK and the list of towns are each one large chunk. */
const CHUNK_SIZE_WARNING = 1_600;

/** The sources of everything built so far. Vite's own list of licences omits workers and fonts. */
const bundledFiles: string[] = [];

const collectSources: Plugin = {
  name: "collect-sources",
  generateBundle(_, bundle) {
    for (const it of Object.values(bundle)) {
      const files =
        it.type === "chunk" ? it.moduleIds : it.originalFileNames.map((name) => resolve(ROOT, name));
      bundledFiles.push(...files);
    }
  },
};

const CONFIG: InlineConfig = {
  root: ROOT,
  configFile: false,
  logLevel: "warn",
  plugins: [collectSources],
  worker: { format: "es", plugins: () => [collectSources] },
  oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
};

const BUILD: BuildEnvironmentOptions = {
  target: "es2024",
  // Keeps light-dark() and color-mix(), which every supported browser has.
  cssTarget: "chrome123",
  modulePreload: { polyfill: false },
  reportCompressedSize: false,
  chunkSizeWarningLimit: CHUNK_SIZE_WARNING,
};

/** The code that a page always loads compresses better as one chunk. */
const ONE_INITIAL_CHUNK: Rolldown.OutputOptions = {
  codeSplitting: { groups: [{ name: "initial", tags: ["$initial"] }] },
};

/** The shop is the first page of most visitors, and would otherwise need 25 small chunks. */
const ONE_SHOP_CHUNK: Rolldown.OutputOptions = {
  codeSplitting: {
    groups: [
      { name: "initial", tags: ["$initial"], priority: 1 },
      { name: "shop", test: /[/\\](?:start-page|storefront)\.tsx$/ },
    ],
  },
};

/** The passport is built separately, so that it shares no chunk with the app and stays small. */
async function buildPage(
  page: string,
  outDir: string,
  emptyOutDir: boolean,
  output: Rolldown.OutputOptions,
): Promise<void> {
  const { build } = await import("vite");
  await build({
    ...CONFIG,
    build: {
      ...BUILD,
      outDir,
      emptyOutDir,
      rolldownOptions: { input: join(ROOT, page), output },
    },
  });
}

/** One script and one style sheet, which `touchmark unit passport-page` puts into one HTML file. */
async function buildStaticPassport(outDir: string): Promise<void> {
  const output = { codeSplitting: false, entryFileNames: "passport.js", assetFileNames: "passport[extname]" };
  const rolldownOptions = { input: join(ROOT, "src/passport/static-main.tsx"), output };
  const { build } = await import("vite");
  await build({
    ...CONFIG,
    build: { ...BUILD, outDir, emptyOutDir: false, cssCodeSplit: false, rolldownOptions },
  });
}

async function buildAll(outDir: string, emptyOutDir: boolean): Promise<void> {
  // Tests set NODE_ENV to "test", with which Vite would put source locations into every page.
  process.env["NODE_ENV"] = "production";
  await buildPage("index.html", outDir, emptyOutDir, ONE_SHOP_CHUNK);
  await buildPage("passport.html", outDir, false, ONE_INITIAL_CHUNK);
  await buildStaticPassport(join(outDir, "static"));
  writeLicences(join(outDir, "licences"), bundledFiles);
}

function digestOfInputs(): string {
  const entries = globSync(INPUTS, { cwd: CHECKOUT, withFileTypes: true }).filter((it) => it.isFile());
  const hash = createHash("sha256");
  const files = entries.map((it) => join(it.parentPath, it.name));
  for (const file of files.sort((a, b) => a.localeCompare(b, "en")))
    hash.update(`${relative(CHECKOUT, file)}\0`).update(readFileSync(file));
  return hash.digest("hex");
}

/** The digest is written last, so an interrupted build is repeated. */
async function buildIfChanged(outDir: string): Promise<void> {
  const [digest, digestFile] = [digestOfInputs(), join(outDir, "inputs.sha256")];
  if (existsSync(digestFile) && readFileSync(digestFile, "utf8") === digest) return;
  console.error("Building the web app");
  await buildAll(outDir, true);
  writeFileSync(digestFile, digest);
}

async function serve(node: string): Promise<void> {
  const target = { target: node, changeOrigin: true };
  const passports = { target: node, bypass: () => "/passport.html" };
  const proxy = { "/v1/": target, "/web.json": target, "/p/": passports, "/01/": passports };
  const { createServer } = await import("vite");
  const server = await createServer({ ...CONFIG, logLevel: "info", server: { host: "127.0.0.1", proxy } });
  (await server.listen()).printUrls();
}

async function main(args: readonly string[]): Promise<void> {
  if (args.includes("--help")) return console.log(HELP);
  const [command, target] = args;
  if (command === "serve") return await serve(target ?? DEVNET_NODE);
  // A directory that the user names may hold other files, so it is not emptied.
  if (target !== undefined) return await buildAll(resolve(target), false);
  await buildIfChanged(join(ROOT, "dist"));
}

await main(process.argv.slice(2));
