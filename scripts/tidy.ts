import { spawnSync } from "node:child_process";
import { lstatSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { findAll } from "./tidy/all.ts";
import type { Tree, TreeFile } from "./tidy/tree.ts";

const HELP = `Usage: pnpm tidy

Checks the project rules that the compiler and the linter do not cover: dependencies between
packages, import cycles between directories, the dependencies of domains, purity, banned words,
unused exports, directory size, and citations of spec rules. The rules are in scripts/tidy/.
Exits with 1 if there are findings.
`;

const ROOT = join(import.meta.dirname, "..");

/** Does not follow symbolic links, which would check a file under the wrong path. */
function loadFile(path: string): readonly TreeFile[] {
  const at = join(ROOT, path);
  const found = lstatSync(at, { throwIfNoEntry: false });
  if (found === undefined) return [];
  if (found.isSymbolicLink()) return [{ path, text: readlinkSync(at), isLink: true }];
  return [{ path, text: readFileSync(at, "utf8") }];
}

/** Loads all text files that git tracks or does not ignore. */
function loadTree(): Tree {
  const listed = spawnSync("git", ["ls-files", "--cached", "--others", "--exclude-standard", "-z"], {
    cwd: ROOT,
    encoding: "utf8",
    maxBuffer: 64 * 1024 * 1024,
  });
  if (listed.status !== 0) throw new Error(`git ls-files failed: ${listed.stderr}`, { cause: listed.error });
  return [...new Set(listed.stdout.split("\0"))]
    .filter((path) => path !== "")
    .flatMap(loadFile)
    .filter((file) => !file.text.includes("\0"));
}

function main(args: readonly string[]): number {
  if (args.includes("--help")) {
    console.log(HELP);
    return 0;
  }
  const tree = loadTree();
  const findings = findAll(tree);
  for (const { path, line, rule, message } of findings) console.log(`${path}:${line} ${rule} ${message}`);
  console.log(`tidy: ${findings.length} findings in ${tree.length} files`);
  return findings.length === 0 ? 0 : 1;
}

process.exitCode = main(process.argv.slice(2));
