import { execFileSync } from "node:child_process";
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { isInChainLayer, LAYERED_PACKAGES } from "./tidy/layers.ts";

const HELP = `Usage: node scripts/extract-chain.ts DIRECTORY

Copies the chain layer, its tests and the example chain to a new directory, as a workspace of its own.
In that directory, run pnpm install --no-frozen-lockfile, and then pnpm check, pnpm test or pnpm example.
`;

const ROOT = join(import.meta.dirname, "..");
const EXAMPLE = "examples/name-registry";
const PATHS = [
  ...LAYERED_PACKAGES.filter(isInChainLayer).map((it) => `packages/${it}`),
  EXAMPLE,
  "docs/fair-order.md",
  "docs/images/cost-and-gain.svg",
  "docs/spec/chain",
  "scripts/bundle-cache.ts",
  "scripts/summary-reporter.ts",
  "scripts/test.ts",
  "test/support/byte-equality.ts",
  "test/support/golden.ts",
  "test/support/ports.ts",
  "test/support/release-ports.ts",
  "test/support/run-directory.ts",
  "test/support/sample-size.ts",
  "test/support/e2e-record/counter.ts",
  "test/support/e2e-record/record.ts",
  "test/support/e2e-record/setup.ts",
  "test/gates/e2e-record.txt",
  ".gitignore",
  ".npmrc",
  "LICENSE",
  "pnpm-lock.yaml",
  "pnpm-workspace.yaml",
  "tsconfig.base.json",
  "tsconfig.node.json",
  "vitest.config.ts",
];
const SCRIPTS = ["example", "test", "test:slow", "test:integration"];
/** The tests of `consensus` and `node` find the simulator through the root manifest. */
const TOOLS = ["@touchmark/simulator", "@types/node", "node", "typescript", "vite", "vitest"];

function readJson(path: string) {
  return JSON.parse(readFileSync(join(ROOT, path), "utf8"));
}

function pick(table: Readonly<Record<string, string>>, names: readonly string[]) {
  return Object.fromEntries(Object.entries(table).filter(([name]) => names.includes(name)));
}

function extract(directory: string): void {
  const files = execFileSync("git", ["ls-files", "-z", "--", ...PATHS], { cwd: ROOT, encoding: "utf8" });
  for (const file of files.split("\0").slice(0, -1)) cpSync(join(ROOT, file), join(directory, file));
  const writeJson = (path: string, value: object) =>
    writeFileSync(join(directory, path), `${JSON.stringify(value, undefined, 2)}\n`);

  const manifest = readJson("package.json");
  const scripts = { check: "tsc -b", ...pick(manifest.scripts, SCRIPTS) };
  writeJson("package.json", { ...manifest, scripts, devDependencies: pick(manifest.devDependencies, TOOLS) });

  const tools = readJson("tsconfig.tools.json");
  const references = tools.references.filter((it: { path: string }) => existsSync(join(directory, it.path)));
  writeJson("tsconfig.json", { ...tools, include: [...tools.include, `${EXAMPLE}/**/*.ts`], references });
}

function main([directory, ...rest]: readonly string[]): number {
  if (directory === undefined || directory.startsWith("-") || rest.length > 0) {
    console.log(HELP);
    return directory === "--help" ? 0 : 1;
  }
  if (existsSync(directory)) {
    console.error(`${directory} already exists. Choose a new directory.`);
    return 1;
  }
  extract(resolve(directory));
  return 0;
}

process.exitCode = main(process.argv.slice(2));
