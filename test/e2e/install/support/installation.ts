import { execFile } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { scratchDirectory } from "../../../support/devnet.ts";

export const ROOT = join(import.meta.dirname, "../../../..");
export const run = promisify(execFile);
const ARCHIVES = join(ROOT, "out/packages");

/** Packs the packages, and installs them with npm into an empty directory outside the workspace. */
export async function installPackages(): Promise<{ readonly directory: string; readonly touchmark: string }> {
  const directory = scratchDirectory();
  await run(process.execPath, [join(ROOT, "scripts/package.ts")]);
  const archives = readdirSync(ARCHIVES).flatMap((it) => (it.endsWith(".tgz") ? join(ARCHIVES, it) : []));
  const flags = ["--prefix", directory, "--no-audit", "--no-fund", "--prefer-offline", "--loglevel=error"];
  await run("npm", ["install", ...flags, ...archives], { cwd: directory });
  return { directory, touchmark: join(directory, "node_modules/.bin/touchmark") };
}
