import { createHash } from "node:crypto";
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { LEDGER_VERSION } from "@touchmark/state";
import { DISK_FORMAT } from "../packages/node/src/storage/disk-format.ts";
import { buildArchive, writePrograms } from "./release/archive.ts";
import { ROOT, readManifest, run } from "./release/checkout.ts";
import { buildPackages, PACKAGES_DIRECTORY } from "./release/packages.ts";
import { previousRelease, readReleases } from "./release/releases.ts";
import { addRelease } from "./release/rule-check.ts";

const HELP = `Usage: pnpm release [--record | --programs DIR]

Builds a release for this host's architecture in out/release. Needs Linux, Git, GNU tar and gzip.

  touchmark-VERSION-linux-ARCH.tar.gz     the programs with their own Node runtime, deploy/, docs/ and examples/
  touchmark-VERSION-linux-ARCH.cdx.json   the archive's software bill of materials (CycloneDX)
  touchmark-NAME-VERSION.tgz              the npm packages
  touchmark-client.js                     the client for browsers, with a file of its licences
  SHA256SUMS                              the checksums of all these files

The archive also has a release of the previous ledger version, which is built from the Git history.

  --record         build nothing, and add the current commit to releases.json
  --programs DIR   build only bin/, lib/ and runtime/, for the archive of the next ledger version
`;

const OUT = join(ROOT, "out/release");
const VERSIONS = { ledgerVersion: LEDGER_VERSION, diskFormat: DISK_FORMAT };

function writeChecksums(directory: string): void {
  const lines = readdirSync(directory)
    .sort((a, b) => a.localeCompare(b, "en"))
    .map((it) => {
      const content = readFileSync(join(directory, it));
      return `${createHash("sha256").update(content).digest("hex")}  ${it}\n`;
    });
  writeFileSync(join(directory, "SHA256SUMS"), lines.join(""));
}

/** A commit cannot contain its own id, so the next commit records it. */
async function record(): Promise<void> {
  if ((await run("git", ["status", "--porcelain"])) !== "")
    throw new Error("The checkout has uncommitted changes. Commit the release first.");
  previousRelease(readReleases(), VERSIONS);
  const [{ version }, commit] = [readManifest(ROOT), (await run("git", ["rev-parse", "HEAD"])).trim()];
  addRelease(ROOT, { release: version, commit, ...VERSIONS });
  console.log(`Recorded ${commit} as ${version}. Commit the record, and never rewrite that commit.`);
}

async function build(): Promise<void> {
  const previous = previousRelease(readReleases(), VERSIONS);
  rmSync(OUT, { recursive: true, force: true });
  mkdirSync(OUT, { recursive: true });
  await buildPackages();
  for (const it of readdirSync(PACKAGES_DIRECTORY, { withFileTypes: true }))
    if (it.isFile()) cpSync(join(it.parentPath, it.name), join(OUT, it.name));
  await buildArchive(OUT, previous);
  writeChecksums(OUT);
  console.log(`Output directory: ${OUT}`);
}

async function main(args: readonly string[]): Promise<number> {
  const [flag, directory] = args;
  if (args.length === 1 && flag === "--record") await record();
  else if (args.length === 2 && flag === "--programs" && directory !== undefined) {
    // Later releases call this on the output of `git archive`, so it must not need Git.
    await buildPackages();
    await writePrograms(resolve(directory));
  } else if (args.length > 0) {
    console.log(HELP);
    return args.includes("--help") ? 0 : 2;
  } else if (process.platform === "linux") await build();
  else
    throw new Error("The archive can be built only on Linux. To build the npm packages, run `pnpm package`.");
  return 0;
}

process.exitCode = await main(process.argv.slice(2)).catch((error: unknown) => {
  console.error(error instanceof Error ? error.message : error);
  return 1;
});
