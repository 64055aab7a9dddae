/**
 * The bundles of a checkout. Each version of the sources has its own directory, which appears atomically
 * and never changes. Concurrent starts therefore need no lock, and an edit does not affect a running node.
 */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join, sep } from "node:path";
import { pathToFileURL } from "node:url";

const SOURCE_DIRECTORIES = ["src", "native"];
const OTHER_INPUTS = [
  "node_modules/.modules.yaml",
  "pnpm-lock.yaml",
  "package.json",
  "releases.json",
  "scripts/bundle-checkout.ts",
  "scripts/bundle.ts",
  ...["canonical-code", "migrations", "rule-check", "rule-digests"].map((it) => `scripts/release/${it}.ts`),
  "tsconfig.base.json",
  "tsconfig.node.json",
];
/** Covers the time between finding a directory and registering as its user, and the time of a build. */
const KEEP_UNUSED_MS = 10 * 60_000;
const USER_PREFIX = "pid-";

/** `join`, which a recursive `readdirSync` also calls, would cost more than the system calls do. */
function filesUnder(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = directory + sep + entry.name;
    return entry.isDirectory() ? filesUnder(path) : path;
  });
}

function inputsOf(root: string): string[] {
  const packages = readdirSync(join(root, "packages")).filter((name) => name !== "web");
  const sources = packages
    .flatMap((name) => SOURCE_DIRECTORIES.map((it) => join(root, "packages", name, it)))
    .filter((directory) => existsSync(directory))
    .flatMap(filesUnder);
  const manifests = packages.map((name) => join(root, "packages", name, "package.json"));
  return [...sources, ...manifests, ...OTHER_INPUTS.map((it) => join(root, it))];
}

/** Uses the change time of each file, which tools cannot set back as they can the modification time. */
function versionOf(root: string): string {
  const lines = inputsOf(root).map((file) => {
    const stats = statSync(file, { throwIfNoEntry: false });
    return `${file} ${stats?.size} ${stats?.ctimeMs}`;
  });
  return createHash("sha256").update(lines.join("\n")).digest("hex").slice(0, 16);
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return error instanceof Error && "code" in error && error.code === "EPERM";
  }
}

/** A running node needs its bundles later, for workers that start on demand and for source maps. */
function removeUnused(cache: string): void {
  for (const directory of readdirSync(cache).map((name) => join(cache, name))) {
    try {
      if (Date.now() - statSync(directory).mtimeMs < KEEP_UNUSED_MS) continue;
      const users = readdirSync(directory).filter((name) => name.startsWith(USER_PREFIX));
      if (users.some((name) => isRunning(Number(name.slice(USER_PREFIX.length))))) continue;
      // Renamed first, so that a partly removed directory is never taken for a complete one.
      const removed = join(cache, `removed-${process.pid}`);
      renameSync(directory, removed);
      rmSync(removed, { recursive: true, force: true });
    } catch {
      // Another process removed the directory first.
    }
  }
}

function build(root: string, cache: string, directory: string): void {
  const temporary = join(cache, `building-${process.pid}`);
  rmSync(temporary, { recursive: true, force: true });
  mkdirSync(temporary, { recursive: true });
  try {
    const args = [join(root, "scripts/bundle-checkout.ts"), temporary];
    const { status, stderr, error } = spawnSync(process.execPath, args, { encoding: "utf8" });
    if (status !== 0) throw new Error(`Cannot bundle the sources.\n${stderr}`, { cause: error });
    renameSync(temporary, directory);
  } catch (error) {
    rmSync(temporary, { recursive: true, force: true });
    // Otherwise a concurrent build finished first.
    if (!existsSync(directory)) throw error;
  }
  removeUnused(cache);
}

function removeMarker(marker: string): void {
  try {
    rmSync(marker, { force: true });
  } catch {
    // The process has given up root (N-597). The marker of an ended process is ignored.
  }
}

/** Returns the directory with the bundles of the current sources, and keeps it while this process runs. */
export function currentBundles(root = join(import.meta.dirname, "..")): string {
  const cache = join(root, "node_modules/.cache/bundles");
  const directory = join(cache, versionOf(root));
  if (!existsSync(directory)) build(root, cache, directory);
  const marker = join(directory, USER_PREFIX + process.pid);
  try {
    writeFileSync(marker, "", { flag: "wx" });
    process.once("exit", () => removeMarker(marker));
  } catch {
    // Either an earlier call wrote the marker, or the user has no write access. The bundles can still be used.
  }
  return directory;
}

export function importBundle(path: string) {
  return import(pathToFileURL(path).href);
}
