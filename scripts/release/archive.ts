/**
 * Builds the self-contained archive from the built npm packages. It is a directory, because a single executable
 * would have to unpack its native modules and worker threads at run time.
 */
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PREVIOUS_DIRECTORY } from "@touchmark/core/internal/launcher";
import { distinctPackages, licencesOf, readLicences } from "../licences.ts";
import { ROOT, readManifest, run } from "./checkout.ts";
import { copyNativePackages } from "./native-packages.ts";
import { PACKAGES_DIRECTORY } from "./packages.ts";
import { buildPreviousRelease } from "./previous.ts";
import type { Release } from "./releases.ts";
import { copyRuntime } from "./runtime.ts";
import { sbomOf } from "./sbom.ts";

const STAGING = join(ROOT, "out/archive");
const FROM_CHECKOUT = [
  "ARCHITECTURE.md",
  "CHANGELOG.md",
  "CONTRIBUTING.md",
  "README.md",
  "SECURITY.md",
  "deploy",
  "docs",
  "examples",
];
/** The programs find each other and the web app by these relative paths, as in an npm installation. */
const FROM_PACKAGES = [
  ...["cli", "operator"].flatMap((it) => [`${it}/package.json`, `${it}/src/main.js`, `${it}/bundles`]),
  "web/dist",
];
const BUNDLE_LICENCES = ["cli/bundles", "operator/bundles", "web/dist/licences"];
const SBOM_FILE = "sbom.cdx.json";
const LICENCES_FILE = "THIRD-PARTY-LICENCES.md";
const PROGRAMS = { touchmark: "cli", "touchmark-node": "operator" };

/** GNU tar then writes the same bytes on every host, whatever its clock, user and umask. */
const REPRODUCIBLE = [
  "--format=gnu",
  "--sort=name",
  "--mtime=2020-01-01 00:00Z",
  "--owner=0",
  "--group=0",
  "--numeric-owner",
  "--mode=u=rwX,go=rX,a-s",
  "--hard-dereference",
  "--use-compress-program=gzip --no-name",
];

/**
 * `exec` keeps the process id, so signals reach the program. `command -p` works with any PATH. The root has no
 * symbolic link in it, so a running process keeps its own release when an operator moves a link.
 */
function launcher(name: string): string {
  return `#!/bin/sh
self=$(command -p readlink -f -- "$0") || exit
root=\${self%/bin/*}
export TOUCHMARK_RELEASE="$root"
exec "$root/runtime/bin/node" "$root/lib/${name}/src/main.js" "$@"
`;
}

/** Writes the part of an archive that runs, with its SBOM and licences. Call `buildPackages` first. */
export async function writePrograms(root: string, previous?: Release): Promise<void> {
  for (const it of FROM_PACKAGES)
    cpSync(join(PACKAGES_DIRECTORY, it), join(root, "lib", it), { recursive: true });
  cpSync(join(ROOT, "LICENSE"), join(root, "LICENSE"));
  mkdirSync(join(root, "bin"));
  for (const [program, name] of Object.entries(PROGRAMS))
    writeFileSync(join(root, "bin", program), launcher(name), { mode: 0o755 });
  const runtime = await copyRuntime(join(root, "runtime"));
  const packages = distinctPackages([
    ...BUNDLE_LICENCES.flatMap((it) => readLicences(join(root, "lib", it))),
    ...copyNativePackages(join(root, "lib")),
  ]);
  if (previous !== undefined) await buildPreviousRelease(previous, join(root, PREVIOUS_DIRECTORY));
  const previousSbom = previous && readFileSync(join(root, PREVIOUS_DIRECTORY, SBOM_FILE), "utf8");
  writeFileSync(join(root, SBOM_FILE), sbomOf(readManifest(ROOT), runtime, packages, previousSbom));
  const note = previous
    ? `\nFor release ${previous.release}, see ${PREVIOUS_DIRECTORY}/${LICENCES_FILE}.\n`
    : "";
  writeFileSync(join(root, LICENCES_FILE), licencesOf([runtime, ...packages]) + note);
}

/** Writes the archive for this host's architecture, and its SBOM, to `directory`. */
export async function buildArchive(directory: string, previous: Release | undefined): Promise<void> {
  const product = readManifest(ROOT);
  const name = `${product.name}-${product.version}`;
  const root = join(STAGING, name);
  rmSync(STAGING, { recursive: true, force: true });
  // The Dockerfile copies this directory, so it exists even if it stays empty.
  mkdirSync(join(root, PREVIOUS_DIRECTORY), { recursive: true });
  // A used checkout also has files that Git does not track, such as the data and keys of an example.
  const tracked = await run("git", ["ls-files", "-z", "--", ...FROM_CHECKOUT]);
  for (const it of tracked.split("\0").slice(0, -1)) cpSync(join(ROOT, it), join(root, it));
  await writePrograms(root, previous);
  const output = join(directory, `${name}-${process.platform}-${process.arch}`);
  cpSync(join(root, SBOM_FILE), `${output}.cdx.json`);
  await run("tar", ["--create", "--file", `${output}.tar.gz`, ...REPRODUCIBLE, name], STAGING);
}
