/** Builds the npm packages. */
import {
  chmodSync,
  copyFileSync,
  cpSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { bundle, NATIVE_PACKAGES } from "../bundle.ts";
import { bundleClient } from "../bundle-client.ts";
import { writeReference } from "../reference/write.ts";
import { type Manifest, ROOT, readManifest, run } from "./checkout.ts";
import { copyResearchFiles } from "./research-files.ts";

export const PACKAGES_DIRECTORY = join(ROOT, "out/packages");
const TSC = join(ROOT, "node_modules/.bin/tsc");
const PARALLEL_BUILDS = 3;
/** npm packs each file with its mode, which would otherwise depend on the umask. */
const FILE_MODE = 0o644;
const SCOPE = "@touchmark/";
const PACKAGES = [
  "core",
  "report",
  "consensus",
  "simulator",
  "engine",
  "state",
  "light",
  "api",
  "client",
  "standards",
  "tasks",
  "importer",
  "agent",
  "integrations",
  "gateway",
  "node",
  "services",
  "operator",
  "devnet",
  "cli",
] as const;
type Package = (typeof PACKAGES)[number];

/** The `bin` entries of each package. */
const BINARIES: Readonly<Partial<Record<Package, Readonly<Record<string, string>>>>> = {
  cli: { touchmark: "./src/main.js" },
  simulator: { sim: "./native/main.js" },
  operator: { "touchmark-node": "./src/main.js" },
};
/** Packages that are spawned or served rather than imported. Only the published manifest lists them as dependencies. */
const USES: Readonly<Partial<Record<Package, string>>> = { cli: "operator", operator: "web" };

/** The compiler rewrites extensions in JavaScript imports, but not in worker URLs or declaration files. */
function withEmittedNames(text: string): string {
  return text
    .replaceAll(/(new URL\("\.\/[\w-]+)\.ts(", import\.meta\.url\))/g, "$1.js$2")
    .replaceAll(/((?:from|import\()\s*"\.{1,2}\/[\w./-]+)\.ts"/g, '$1.js"');
}

/** Where `tsc -b` has written the declarations of this part of a package. It does not build test helpers. */
function declarationsOf(name: Package, part: string): string | undefined {
  return part === "test" ? undefined : join(ROOT, ".tsbuild", part === "src" ? name : `${name}-${part}`);
}

/** Follows the emitted files, because `tsc -b` keeps the declarations of deleted sources. */
function copyDeclarations(from: string, to: string): void {
  for (const file of globSync("**/*.js", { cwd: to }).map((it) => it.replace(/\.js$/, ".d.ts")))
    copyFileSync(join(from, file), join(to, file));
}

async function emit(name: Package, part: string): Promise<void> {
  const [from, to] = [join(ROOT, "packages", name), join(PACKAGES_DIRECTORY, name)];
  const declarations = declarationsOf(name, part);
  const flags = [
    "--composite",
    "false",
    "--emitDeclarationOnly",
    "false",
    // Writing the declarations again would infer every exported type again.
    "--declaration",
    `${declarations === undefined}`,
    "--rewriteRelativeImportExtensions",
    // `pnpm check` checks the types.
    "--noCheck",
  ];
  const paths = ["-p", join(from, part), "--rootDir", from, "--outDir", to];
  await run(TSC, [...paths, ...flags]);
  if (declarations !== undefined) copyDeclarations(declarations, join(to, part));
  for (const entry of readdirSync(to, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile() || !/\.(?:js|d\.ts)$/.test(entry.name)) continue;
    const file = join(entry.parentPath, entry.name);
    writeFileSync(file, withEmittedNames(readFileSync(file, "utf8")));
  }
}

function publishedManifest(name: Package, manifest: Manifest): Readonly<Record<string, unknown>> {
  const { private: _, devDependencies: __, exports = {}, dependencies = {}, version, ...rest } = manifest;
  const used = USES[name];
  const all = { ...dependencies, ...(used === undefined ? {} : { [SCOPE + used]: version }) };
  const binaries = BINARIES[name];
  return {
    ...rest,
    version,
    engines: { node: ">=26" },
    exports: Object.fromEntries(
      Object.entries(exports).map(([entry, file]) => {
        const emitted = file.replace(/\.ts$/, "");
        return [entry, { types: `${emitted}.d.ts`, default: `${emitted}.js` }];
      }),
    ),
    ...(binaries === undefined ? {} : { bin: binaries }),
    // All workspace packages are released with the same version.
    dependencies: Object.fromEntries(
      Object.entries(all).map(([dependency, range]) => [
        dependency,
        dependency.startsWith(SCOPE) ? version : range,
      ]),
    ),
  };
}

function manifestOf(name: Package): Manifest {
  return readManifest(join(ROOT, "packages", name));
}

/** Both binaries run from bundles. Returns the manifest with the native packages that the bundles import. */
async function bundleBinary(name: "cli" | "operator", manifest: Manifest): Promise<Manifest> {
  const binary = name === "cli" ? "touchmark" : "touchmark-node";
  await bundle({
    programs: { [binary]: `packages/${name}/src/main.ts` },
    directory: join(PACKAGES_DIRECTORY, name, "bundles"),
    publishedAs: join(ROOT, "packages", name, "bundles"),
  });
  writeFileSync(
    join(PACKAGES_DIRECTORY, name, "src/main.js"),
    `#!/usr/bin/env node\nimport "../bundles/${binary}.mjs";\n`,
  );
  const bundled =
    name === "cli"
      ? (["core", "client", "gateway", "integrations"] as const)
      : (["core", "node", "services"] as const);
  const native = bundled
    .flatMap((it) => Object.entries(manifestOf(it).dependencies ?? {}))
    .filter(([it]) => NATIVE_PACKAGES.includes(it));
  // Both bundles include the code for HSMs, whose package may be missing.
  const { optionalDependencies = {} } = manifestOf("light");
  return {
    ...manifest,
    dependencies: { ...manifest.dependencies, ...Object.fromEntries(native) },
    optionalDependencies,
  };
}

async function buildPackage(name: Package): Promise<void> {
  const to = join(PACKAGES_DIRECTORY, name);
  const manifest = manifestOf(name);
  mkdirSync(to, { recursive: true });
  const parts = new Set(Object.values(manifest.exports ?? {}).map((file) => file.split("/")[1] ?? "src"));
  for (const part of parts) await emit(name, part);
  if (name === "cli") writeReference(to);
  if (name === "consensus" || name === "simulator") copyResearchFiles(name, to);
  writeManifest(
    to,
    publishedManifest(
      name,
      name === "cli" || name === "operator" ? await bundleBinary(name, manifest) : manifest,
    ),
  );
}

async function buildCodePackages(): Promise<void> {
  // Each package compiles against the declaration files of its dependencies.
  await run(TSC, [
    "-b",
    "--noCheck",
    "packages/cli/src",
    "packages/operator/src",
    "packages/simulator/native",
  ]);
  const waiting = PACKAGES.toReversed().values();
  const work = async (): Promise<void> => {
    for (const name of waiting) await buildPackage(name);
  };
  await Promise.all(Array.from({ length: PARALLEL_BUILDS }, work));
}

/** The web package is published as built files, so it needs no dependencies. */
async function buildWebPackage(): Promise<void> {
  const [from, to] = [join(ROOT, "packages/web"), join(PACKAGES_DIRECTORY, "web")];
  // This builds the app only if a source has changed since the last build.
  await run(process.execPath, [join(ROOT, "scripts/web.ts"), "build"]);
  cpSync(join(from, "dist"), join(to, "dist"), { recursive: true });
  const { name, version, description, license } = readManifest(from);
  writeManifest(to, { name, version, description, license });
}

function writeManifest(directory: string, manifest: Readonly<Record<string, unknown>>): void {
  writeFileSync(join(directory, "package.json"), `${JSON.stringify(manifest, undefined, 2)}\n`);
  cpSync(join(ROOT, "LICENSE"), join(directory, "LICENSE"));
  console.log(`Built ${manifest["name"]}`);
}

async function buildBrowserClient(): Promise<void> {
  const { code, bytes, gzipBytes, licences } = await bundleClient("esm");
  writeFileSync(join(PACKAGES_DIRECTORY, "touchmark-client.js"), code);
  writeFileSync(join(PACKAGES_DIRECTORY, "touchmark-client.licences.md"), licences);
  const kib = (count: number) => `${Math.round(count / 1_024)} KiB`;
  console.log(`Built touchmark-client.js (browser bundle): ${kib(bytes)}, ${kib(gzipBytes)} gzipped`);
}

/** Writes a directory and an npm archive for each package, and the client's browser bundle. */
export async function buildPackages(): Promise<void> {
  rmSync(PACKAGES_DIRECTORY, { recursive: true, force: true });
  await Promise.all([buildCodePackages(), buildWebPackage()]);
  for (const it of readdirSync(PACKAGES_DIRECTORY, { recursive: true, withFileTypes: true }))
    if (it.isFile()) chmodSync(join(it.parentPath, it.name), FILE_MODE);
  const directories = [...PACKAGES, "web"].map((it) => `./${it}`);
  await Promise.all([
    run("npm", ["pack", "--silent", ...directories], PACKAGES_DIRECTORY),
    buildBrowserClient(),
  ]);
}
