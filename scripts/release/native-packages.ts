/** Copies the packages that are not bundled from this checkout, so they have the lockfile's versions. */
import { cpSync, existsSync, globSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { NATIVE_PACKAGES } from "../bundle.ts";
import { LICENCE_FILE, readPackage, type ThirdPartyPackage } from "../licences.ts";
import { ROOT, readManifest } from "./checkout.ts";

/** Declared as dependencies, but used only by compilers or by other runtimes. */
const UNUSED_PACKAGE = /^(?:@types\/.*|napi-macros|node-addon-api|bare-assert|pg-cloudflare)$|-musl$/;
const UNUSED_DIRECTORY =
  /^(?:node_modules|tests?|test[_-]fixtures|examples?|docs?|coverage|musl_\w+|\..*)(?:\/|$)/;
const UNUSED_FILE = /\.(?:[cm]?ts|map|md|tsbuildinfo|c|cc|cpp|h|hh|hpp|gypi?|bare|musl\.node)$/;
const PREBUILD = /^prebuilds\/([^/]+)/;

function isUsed(directory: string, file: string): boolean {
  const path = relative(directory, file);
  const platform = PREBUILD.exec(path)?.[1];
  if (platform !== undefined && platform !== `${process.platform}-${process.arch}`) return false;
  if (UNUSED_DIRECTORY.test(path)) return false;
  if (statSync(file).isDirectory() || LICENCE_FILE.test(basename(file))) return true;
  // `deps` holds the sources of a compiled library.
  return !UNUSED_FILE.test(path) && !path.startsWith("deps/");
}

/** The directories in which Node looks for a package, nearest first. */
function searchPath(from: string, name: string): readonly string[] {
  const parent = dirname(from);
  return [join(from, "node_modules", name), ...(parent === from ? [] : searchPath(parent, name))];
}

/** The installed dependencies and required peers of a package, by name. An optional dependency may be missing. */
function dependenciesOf(directory: string): readonly (readonly [name: string, source: string])[] {
  const manifest = readManifest(directory);
  const { dependencies = {}, optionalDependencies = {}, peerDependencies = {} } = manifest;
  const peers = Object.keys(peerDependencies).filter((it) => !manifest.peerDependenciesMeta?.[it]?.optional);
  const names = new Set([...Object.keys({ ...dependencies, ...optionalDependencies }), ...peers]);

  return [...names].flatMap((name) => {
    const found = searchPath(directory, name).find((it) => existsSync(it));
    if (found === undefined && !(name in optionalDependencies))
      throw new Error(`${name} is not installed for ${directory}. Run pnpm install.`);
    return found === undefined || UNUSED_PACKAGE.test(name) ? [] : [[name, realpathSync(found)] as const];
  });
}

/** Fills `directory/node_modules` without symbolic links. A second version is nested in the package that needs it. */
export function copyNativePackages(directory: string): readonly ThirdPartyPackage[] {
  const workspace = globSync("packages/*", { cwd: ROOT }).flatMap((it) => dependenciesOf(join(ROOT, it)));
  const queue = NATIVE_PACKAGES.map((name) => {
    const source = workspace.find(([it]) => it === name)?.[1];
    if (source === undefined) throw new Error(`${name} is not installed. Run pnpm install.`);
    return { name, source, user: directory };
  });
  const sources = new Map<string, string>();
  // The queue grows during the loop. Breadth first, a package is placed before anything nested beside it.
  for (const { name, source, user } of queue) {
    const visible = searchPath(user, name).find((it) => sources.has(it));
    if (visible !== undefined && sources.get(visible) === source) continue;
    const target = join(visible === undefined ? directory : user, "node_modules", name);
    sources.set(target, source);
    cpSync(source, target, { recursive: true, dereference: true, filter: (it) => isUsed(source, it) });
    for (const [next, from] of dependenciesOf(source)) queue.push({ name: next, source: from, user: target });
  }
  return [...sources.keys()].map((it) => readPackage(it, true));
}
