/** An installed checkout of the last release that supports only ledger version 1. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

const COMMIT = "09ea1cb5aed96b9c2486b07e501b351f22775672";
const ROOT = join(import.meta.dirname, "../..");

function succeeds(cwd: string, program: string, ...args: readonly string[]): boolean {
  return spawnSync(program, args, { cwd, stdio: "ignore" }).status === 0;
}

/** Returns its directory. */
export function previousRelease(): string {
  const chosen = process.env["PREVIOUS_RELEASE"];
  if (chosen !== undefined) return chosen;
  // Node does not run TypeScript under node_modules, so the project's cache directory cannot hold it.
  const directory = join(homedir(), ".cache/touchmark", `release-${COMMIT.slice(0, 8)}`);
  const marker = join(directory, "installed");
  if (existsSync(marker)) return directory;
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const isInstalled =
    succeeds(ROOT, "git", "archive", "--output", join(directory, "source.tar"), COMMIT) &&
    succeeds(directory, "tar", "-xf", "source.tar") &&
    succeeds(directory, "npx", "-y", "pnpm", "install", "--frozen-lockfile", "--ignore-scripts");
  if (!isInstalled)
    throw new Error(
      `cannot check out and install commit ${COMMIT}. Set PREVIOUS_RELEASE to an installed checkout of it`,
    );
  writeFileSync(marker, "");
  return directory;
}
