import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { bundle, NATIVE_PACKAGES } from "./bundle.ts";
import { bundleClient } from "./bundle-client.ts";
import { writeReference } from "./reference/write.ts";

const HELP = `Usage: pnpm package

Builds each package as JavaScript with type declarations in out/packages/NAME, packs it as an
npm archive, and bundles the client for browsers. To install the archives in an empty directory:

  npm install PATH/out/packages/*.tgz
  npx touchmark --help
`;

const ROOT = join(import.meta.dirname, "..");
const OUT = join(ROOT, "out/packages");
const SCOPE = "@touchmark/";
/** In dependency order. */
const PACKAGES = [
  "core",
  "consensus",
  "simulator",
  "state",
  "api",
  "client",
  "standards",
  "tasks",
  "integrations",
  "gateway",
  "node",
  "devnet",
  "cli",
] as const;
type Package = (typeof PACKAGES)[number];

/** The `bin` entries of each package. */
const BINARIES: Readonly<Partial<Record<Package, Readonly<Record<string, string>>>>> = {
  cli: { touchmark: "./src/main.js" },
  node: { "touchmark-node": "./src/main.js" },
};
/** Packages that are spawned or served rather than imported. Only the published manifest lists them as dependencies. */
const USES: Readonly<Partial<Record<Package, string>>> = { cli: "node", node: "web" };

interface Manifest {
  readonly version: string;
  readonly exports: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly private?: boolean;
  readonly devDependencies?: unknown;
}

function run(program: string, args: readonly string[], cwd: string): void {
  const { status, stdout, stderr, error } = spawnSync(program, args, { cwd, encoding: "utf8" });
  if (status !== 0) throw new Error(`${program} ${args.join(" ")}:\n${stdout}${stderr}`, { cause: error });
}

/** The compiler rewrites extensions in JavaScript imports, but not in worker URLs or declaration files. */
function withEmittedNames(text: string): string {
  return text
    .replaceAll(/(new URL\("\.\/[\w-]+)\.ts(", import\.meta\.url\))/g, "$1.js$2")
    .replaceAll(/((?:from|import\()\s*"\.{1,2}\/[\w./-]+)\.ts"/g, '$1.js"');
}

function emit(name: Package, part: string): void {
  const [from, to] = [join(ROOT, "packages", name), join(OUT, name)];
  const flags = [
    "--composite",
    "false",
    "--emitDeclarationOnly",
    "false",
    "--rewriteRelativeImportExtensions",
    // `tsc -b` has already checked the types.
    "--noCheck",
  ];
  const paths = ["-p", join(from, part), "--rootDir", from, "--outDir", to];
  run(join(ROOT, "node_modules/.bin/tsc"), [...paths, ...flags], ROOT);
  for (const entry of readdirSync(to, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile() || !/\.(?:js|d\.ts)$/.test(entry.name)) continue;
    const file = join(entry.parentPath, entry.name);
    writeFileSync(file, withEmittedNames(readFileSync(file, "utf8")));
  }
}

function publishedManifest(name: Package, manifest: Manifest): Readonly<Record<string, unknown>> {
  const { private: _, devDependencies: __, exports, dependencies = {}, version, ...rest } = manifest;
  const used = USES[name];
  const all = { ...dependencies, ...(used === undefined ? {} : { [SCOPE + used]: version }) };
  const binaries = BINARIES[name];
  return {
    ...rest,
    version,
    engines: { node: ">=22.18" },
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
  return JSON.parse(readFileSync(join(ROOT, "packages", name, "package.json"), "utf8"));
}

/** Both binaries run from bundles. Returns the manifest with the native packages that the bundles import. */
async function bundleBinary(name: "cli" | "node", manifest: Manifest): Promise<Manifest> {
  const binary = name === "cli" ? "touchmark" : "touchmark-node";
  await bundle({
    programs: { [binary]: `packages/${name}/src/main.ts` },
    directory: join(OUT, name, "bundles"),
    publishedAs: join(ROOT, "packages", name, "bundles"),
  });
  writeFileSync(join(OUT, name, "src/main.js"), `#!/usr/bin/env node\nimport "../bundles/${binary}.mjs";\n`);
  const bundled =
    name === "cli" ? (["core", "client", "gateway", "integrations"] as const) : (["core"] as const);
  const native = bundled
    .flatMap((it) => Object.entries(manifestOf(it).dependencies ?? {}))
    .filter(([it]) => NATIVE_PACKAGES.includes(it));
  return { ...manifest, dependencies: { ...manifest.dependencies, ...Object.fromEntries(native) } };
}

async function buildPackage(name: Package): Promise<void> {
  const to = join(OUT, name);
  const manifest = manifestOf(name);
  mkdirSync(to, { recursive: true });
  const parts = new Set(Object.values(manifest.exports).map((file) => file.split("/")[1] ?? "src"));
  for (const part of parts) emit(name, part);
  if (name === "cli") writeReference(to);
  pack(
    to,
    publishedManifest(
      name,
      name === "cli" || name === "node" ? await bundleBinary(name, manifest) : manifest,
    ),
  );
}

/** The web package is published as built files, so it needs no dependencies. */
function buildWebPackage(): void {
  const [from, to] = [join(ROOT, "packages/web"), join(OUT, "web")];
  run(process.execPath, [join(ROOT, "scripts/web.ts"), "build", join(to, "dist")], ROOT);
  const { name, version, description, license } = JSON.parse(
    readFileSync(join(from, "package.json"), "utf8"),
  );
  pack(to, { name, version, description, license });
}

function pack(directory: string, manifest: Readonly<Record<string, unknown>>): void {
  writeFileSync(join(directory, "package.json"), `${JSON.stringify(manifest, undefined, 2)}\n`);
  cpSync(join(ROOT, "LICENSE"), join(directory, "LICENSE"));
  run("npm", ["pack", "--silent", "--pack-destination", OUT], directory);
  console.log(manifest["name"]);
}

async function main(args: readonly string[]): Promise<number> {
  if (args.includes("--help")) {
    console.log(HELP);
    return 0;
  }
  rmSync(OUT, { recursive: true, force: true });
  // Each package compiles against the declaration files of its dependencies.
  run(join(ROOT, "node_modules/.bin/tsc"), ["-b"], ROOT);
  for (const name of PACKAGES) await buildPackage(name);
  buildWebPackage();
  const { code, bytes, gzipBytes, licences } = await bundleClient("esm");
  writeFileSync(join(OUT, "touchmark-client.js"), code);
  writeFileSync(join(OUT, "touchmark-client.licences.md"), licences);
  const kib = (count: number) => `${Math.round(count / 1_024)} KiB`;
  console.log(`touchmark-client.js (browser bundle): ${kib(bytes)}, ${kib(gzipBytes)} gzipped`);
  console.log(`Output directory: ${OUT}`);
  return 0;
}

process.exitCode = await main(process.argv.slice(2));
