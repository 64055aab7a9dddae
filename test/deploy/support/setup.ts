/** Vitest's global setup for `pnpm test:deploy`. It builds the release, and prints what differs from production. */
import { mkdirSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import type { TestProject } from "vitest/node";
import { readManifest } from "../../../scripts/release/checkout.ts";
import { CACHE, installPrograms, pullImage, runOutside } from "./downloads.ts";
import { ROOT } from "./guides.ts";
import { BASE_IMAGE } from "./images.ts";
import { removeLeftovers } from "./leftovers.ts";
import { CPU_REQUEST, OPEN_FILES } from "./overrides.ts";

export interface Release {
  readonly archive: string;
  readonly version: string;
}

declare module "vitest" {
  interface ProvidedContext {
    readonly release: Release;
    readonly hasRegistry: boolean;
  }
}

async function prepareRelease(): Promise<Release> {
  const { version } = readManifest(ROOT);
  const existing = process.env["RELEASE_ARCHIVE"];
  if (existing !== undefined) return { archive: resolve(existing), version };

  console.log("Building the release. To test an archive that you have built, set RELEASE_ARCHIVE.");
  await runOutside("env", ["--unset=NODE_ENV", process.execPath, join(ROOT, "scripts/release.ts")]);
  return { archive: join(ROOT, `out/release/touchmark-${version}-linux-x64.tar.gz`), version };
}

async function canPullImages(): Promise<boolean> {
  try {
    await pullImage(BASE_IMAGE);
    console.log("Images: the real ones. The base image also gets a local source of Debian packages.");
    return true;
  } catch (error) {
    // A registry that fails in the workflow must not turn its run into a weaker one.
    if (process.env["GITHUB_ACTIONS"] !== undefined) throw error;
    console.log(
      "Images: substitutes from Debian's packages, because no registry is reachable. Grafana does not run.",
    );
    return false;
  }
}

export async function setup(project: TestProject): Promise<void> {
  const isSupported = process.platform === "linux" && process.arch === "x64" && process.getuid?.() === 0;
  if (!isSupported) throw new Error("The deployment tests need root on Linux x64.");

  mkdirSync(CACHE, { recursive: true });
  removeLeftovers();
  await installPrograms();
  const release = await prepareRelease();
  project.provide("release", release);

  console.log(`Archive: ${basename(release.archive)}. Logs: out/deploy.`);
  console.log(
    `Overrides: at most ${OPEN_FILES} open files, and a CPU request of ${CPU_REQUEST} for each pod.`,
  );
  project.provide("hasRegistry", await canPullImages());
}
