/** Builds an earlier commit, so that it can run beside the working tree. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { currentBundles, importBundle } from "../../scripts/bundle-cache.ts";
import type { Load, LoadOptions } from "../net/load.ts";

export const SHORT_HASH_LENGTH = 8;
const ROOT = join(import.meta.dirname, "../..");
/** Not in node_modules, where Node refuses to run TypeScript. */
const CACHE = join(ROOT, "out/bench-builds");
const LOAD_GENERATOR = "bench/net/load.ts";
const REQUIRED_FILES = [LOAD_GENERATOR, "scripts/bundle-checkout.ts"];
/** The scripts would only build the web app and unpack another Node. */
const INSTALL = ["-y", "pnpm", "install", "--frozen-lockfile", "--ignore-scripts", "--prefer-offline"];

export interface Build {
  /** The bundle of `touchmark-node`. */
  readonly program: string;
  /** Runs the build's own code, so the genesis and the transactions have the build's formats. */
  startLoad(options: LoadOptions): Promise<Load>;
}

function run(cwd: string, program: string, args: readonly string[]): void {
  const { status, stdout, stderr, error } = spawnSync(program, args, { cwd, encoding: "utf8" });
  if (status !== 0)
    throw new Error(`${program} ${args.join(" ")} failed in ${cwd}:\n${error?.message ?? stdout + stderr}`);
}

/** The full hash of a git object, or undefined if this repository does not have it. */
export function hashOf(name: string): string | undefined {
  const args = ["rev-parse", "--verify", "--end-of-options", name];
  const { status, stdout } = spawnSync("git", args, { cwd: ROOT, encoding: "utf8" });
  return status === 0 ? stdout.trim() : undefined;
}

export function buildTree(root = ROOT): Build {
  return {
    program: join(currentBundles(root), "touchmark-node.mjs"),
    async startLoad(options) {
      const generator: { readonly Load: typeof Load } = await importBundle(join(root, LOAD_GENERATOR));
      return await generator.Load.start(options);
    },
  };
}

/** Returns the directory with the commit's sources and dependencies. */
export function installCommit(hash: string): string {
  const missing = REQUIRED_FILES.find((it) => hashOf(`${hash}:${it}`) === undefined);
  if (missing !== undefined) throw new Error(`Commit ${hash} has no ${missing}. Choose a later commit.`);
  const root = join(CACHE, hash);
  // Written last, so that an interrupted installation is repeated.
  const marker = join(root, ".installed");
  if (!existsSync(marker)) {
    console.error(`Building the commit in ${root}`);
    rmSync(root, { recursive: true, force: true });
    mkdirSync(root, { recursive: true });
    const archive = join(root, "sources.tar");
    run(ROOT, "git", ["archive", "--output", archive, hash]);
    run(root, "tar", ["-xf", archive]);
    rmSync(archive);
    run(root, "npx", INSTALL);
    writeFileSync(marker, "");
  }
  return root;
}

export function buildCommit(hash: string): Build {
  return buildTree(installCommit(hash));
}
