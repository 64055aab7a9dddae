import { spawn, spawnSync } from "node:child_process";
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";

const HELP = `Usage: pnpm test:nodes [--binaries] [test arguments]

Runs the tests on each supported Node version. Other arguments are passed to pnpm test.
With --binaries, only prints the path of each Node binary.
Missing versions are installed into out/nodes/. Delete that directory to update them.
`;

const ROOT = join(import.meta.dirname, "..");
const MAJORS = ["22", "24", "26"];

interface Outcome {
  readonly version: string;
  readonly code: number;
  readonly seconds: number;
  readonly summary: string;
}

/** Returns the Node binary for a major version, installing it from the npm package `node` if needed. */
function nodeBinary(major: string): string {
  if (process.versions.node.split(".")[0] === major) return process.execPath;
  const prefix = join(ROOT, "out/nodes", major);
  const binary = join(prefix, "node_modules/node/bin/node");
  if (!existsSync(binary)) {
    mkdirSync(prefix, { recursive: true });
    const flags = ["--no-audit", "--no-fund", "--loglevel=error"];
    const install = spawnSync("npm", ["install", "--prefix", prefix, ...flags, `node@${major}`], {
      // Keep stdout free for the paths that --binaries prints.
      stdio: ["ignore", 2, 2],
    });
    if (install.status !== 0)
      throw new Error(`npm could not install node@${major}`, { cause: install.error });
  }
  return binary;
}

function versionOf(binary: string): string {
  return spawnSync(binary, ["--version"], { encoding: "utf8" }).stdout.trim();
}

/** Streams the output of the test run and keeps its last line. */
function runSuite(binary: string, args: readonly string[]): Promise<Outcome> {
  const version = versionOf(binary);
  console.log(`\n=== Node ${version}`);
  const startedAt = performance.now();
  const child = spawn(binary, [join(ROOT, "scripts/test.ts"), ...args], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  let tail = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    process.stdout.write(text);
    tail = (tail + text).slice(-1_000);
  });
  return new Promise((resolve, fail) => {
    child.once("error", fail);
    child.once("close", (code) => {
      const seconds = (performance.now() - startedAt) / 1_000;
      resolve({ version, code: code ?? 1, seconds, summary: tail.trimEnd().split("\n").at(-1) ?? "" });
    });
  });
}

async function main(args: readonly string[]): Promise<number> {
  if (args.includes("--help")) {
    console.log(HELP);
    return 0;
  }
  if (args.includes("--binaries")) {
    for (const binary of MAJORS.map(nodeBinary)) console.log(binary);
    return 0;
  }
  const outcomes: Outcome[] = [];
  for (const binary of MAJORS.map(nodeBinary)) outcomes.push(await runSuite(binary, args));

  console.log("\n=== Summary");
  for (const { version, code, seconds, summary } of outcomes) {
    const state = code === 0 ? "ok" : `exit ${code}`;
    console.log(
      [version.padEnd(10), state.padEnd(8), `${seconds.toFixed(1)} s`.padStart(9), summary].join("  "),
    );
  }
  return outcomes.every(({ code }) => code === 0) ? 0 : 1;
}

process.exitCode = await main(process.argv.slice(2));
