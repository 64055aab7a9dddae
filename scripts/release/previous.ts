/** N-376: builds an earlier release with its own scripts, lockfile and tools. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readManifest, run } from "./checkout.ts";
import type { Release } from "./releases.ts";

export async function buildPreviousRelease({ release, commit }: Release, directory: string): Promise<void> {
  console.log(`Building the previous release, ${release}`);
  // Outside the checkout, so that the build cannot find a package of this release.
  const source = mkdtempSync(join(tmpdir(), "touchmark-previous-"));
  try {
    await run("git", ["archive", "--output", join(source, "source.tar"), commit]).catch((cause: unknown) => {
      throw new Error(`This clone lacks commit ${commit} of ${release}. Run git fetch --unshallow.`, {
        cause,
      });
    });
    await run("tar", ["--extract", "--file", "source.tar"], source);
    const pnpm = ["--yes", `--package=${readManifest(source).packageManager}`, "--", "pnpm"];
    await run("npx", [...pnpm, "install", "--frozen-lockfile"], source);
    await run("npx", [...pnpm, "release", "--programs", directory], source);
  } finally {
    rmSync(source, { recursive: true, force: true });
  }
}
