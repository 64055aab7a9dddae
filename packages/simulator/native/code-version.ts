/** Identifies the code that produces a comparison. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { basename, dirname, isAbsolute, join } from "node:path";
import { fileURLToPath } from "node:url";

const PACKAGE_DIRECTORY = dirname(fileURLToPath(new URL("../package.json", import.meta.url)));
const DIGEST_CHARS = 16;

/** Runs Git and returns its output. Undefined if Git is missing or fails. */
function git(directory: string, ...args: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync("git", args, { cwd: directory, encoding: "utf8" });
  return status === 0 ? stdout.trim() : undefined;
}

/** The version of the package in `directory`, and the commit if the package is part of a clone. */
export function describePackage(directory: string): string {
  const { version } = JSON.parse(readFileSync(join(directory, "package.json"), "utf8"));

  // An installed package may be inside the user's own repository, whose commit says nothing about it.
  const isTracked = git(directory, "ls-files", "--error-unmatch", "package.json") !== undefined;
  const commit = isTracked ? git(directory, "rev-parse", "HEAD") : undefined;
  if (commit === undefined) return `version ${version}`;

  // An untracked file, such as the experiment, has no effect unless a tracked file changes to import it.
  const isClean = git(directory, "status", "--porcelain", "--untracked-files=no") === "";
  return `version ${version}, commit ${commit} ${isClean ? "without" : "with"} uncommitted changes`;
}

function describeFork(path: string): string {
  const digest = createHash("sha256").update(readFileSync(path)).digest("hex");
  return `${basename(path)} with SHA-256 ${digest.slice(0, DIGEST_CHARS)}`;
}

/** `sources` are the names of protocols, and the absolute paths of forks. */
export function describeCode(sources: readonly string[]): string {
  const forks = sources.filter((it) => isAbsolute(it));
  return [describePackage(PACKAGE_DIRECTORY), ...forks.map(describeFork)].join(", ");
}
