/** N-376: builds an earlier release with its own scripts, lockfile and tools. */
import { cpSync, existsSync, mkdirSync, mkdtempDisposableSync, mkdtempSync, renameSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readManifest, run } from "./checkout.ts";
import type { Release } from "./releases.ts";

/** A directory that keeps built releases between test runs. Leave it unset for a release that you publish. */
const CACHE_VARIABLE = "TEST_RELEASES";

export async function buildPreviousRelease(release: Release, directory: string): Promise<void> {
  const cache = process.env[CACHE_VARIABLE];
  if (!cache) return await build(release, directory);

  const cached = join(cache, release.commit);
  if (!existsSync(cached)) {
    // Renamed at the end, so that an interrupted build is never used.
    mkdirSync(cache, { recursive: true });
    const temporary = mkdtempSync(`${cached}-`);
    await build(release, temporary);
    renameSync(temporary, cached);
  }
  cpSync(cached, directory, { recursive: true, verbatimSymlinks: true });
}

async function build({ release, commit }: Release, directory: string): Promise<void> {
  console.log(`Building the previous release, ${release}`);
  // Outside the checkout, so that the build cannot find a package of this release.
  using temporary = mkdtempDisposableSync(join(tmpdir(), "touchmark-previous-"));
  const source = temporary.path;
  await run("git", ["archive", "--output", join(source, "source.tar"), commit]).catch((cause: unknown) => {
    throw new Error(`This clone lacks commit ${commit} of ${release}. Run git fetch --unshallow.`, {
      cause,
    });
  });
  await run("tar", ["--extract", "--file", "source.tar"], source);
  const pnpm = ["--yes", `--package=${readManifest(source).packageManager}`, "--", "pnpm"];
  await run("npx", [...pnpm, "install", "--frozen-lockfile"], source);
  await run("npx", [...pnpm, "release", "--programs", directory], source);
}
