import { execFile } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { inject } from "vitest";
import { scratchDirectory } from "../../../support/devnet.ts";

export const ROOT = join(import.meta.dirname, "../../../..");
export const RELEASE = join(ROOT, "out/release");
export const run = promisify(execFile);

const LOCK_POLL_MS = 1_000;

const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
/** The archive's path without `.tar.gz`. */
export const ARCHIVE = join(RELEASE, `touchmark-${version}-linux-${process.arch}`);

/** A file that Git ignores. It is in the checkout during the build. */
export const UNTRACKED_FILE = "examples/untracked.log";

/** Builds with a strict umask and an untracked file. Neither may change the release. */
export async function buildRelease(): Promise<void> {
  writeFileSync(join(ROOT, UNTRACKED_FILE), "");
  try {
    await run("sh", [
      "-c",
      'umask 077 && exec "$@"',
      "sh",
      process.execPath,
      join(ROOT, "scripts/release.ts"),
    ]);
  } finally {
    rmSync(join(ROOT, UNTRACKED_FILE));
  }
}

/** Builds the release and calls `install`. A build deletes the previous one, so the files of a run take turns. */
export async function withOwnBuild<T>(install: () => Promise<T>): Promise<T> {
  const lock = join(inject("runDirectory"), "building-release");
  // A recursive mkdir returns undefined if the directory already exists.
  while (mkdirSync(lock, { recursive: true }) === undefined) await sleep(LOCK_POLL_MS);

  try {
    await buildRelease();
    return await install();
  } finally {
    rmSync(lock, { recursive: true });
  }
}

/** Installs the release's packages with npm into an empty directory outside the workspace. */
export async function installPackages(): Promise<{ readonly directory: string; readonly touchmark: string }> {
  const directory = scratchDirectory();
  const archives = readdirSync(RELEASE).flatMap((it) => (it.endsWith(".tgz") ? join(RELEASE, it) : []));
  const flags = ["--prefix", directory, "--no-audit", "--no-fund", "--prefer-offline", "--loglevel=error"];
  await run("npm", ["install", ...flags, ...archives], { cwd: directory });
  return { directory, touchmark: join(directory, "node_modules/.bin/touchmark") };
}

/** Unpacks the release's archive outside the workspace, and returns its top directory. */
export async function unpackArchive(): Promise<string> {
  const directory = join(scratchDirectory(), "with space");
  mkdirSync(directory);
  await run("tar", ["--extract", "--file", `${ARCHIVE}.tar.gz`], { cwd: directory });
  return join(directory, `touchmark-${version}`);
}
