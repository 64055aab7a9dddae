/** How long the installed `touchmark` takes to start, compared with Node itself. */
import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { assert } from "@touchmark/core";
import { existingDevnet, NodeProcesses } from "@touchmark/devnet";
import { median } from "@touchmark/report";
import { claimPorts } from "../test/support/ports.ts";
import { type Bench, type Context, type Measured, measureIfWanted } from "./figure.ts";
import { makeDirectory, removeDirectory } from "./temporary.ts";

const ROOT = join(import.meta.dirname, "..");
const ARCHIVES = join(ROOT, "out/packages");
const ROUNDS = 15;
const VERSION = "cli.version";
const BALANCE = "cli.verified-balance";

/** Returns the elapsed milliseconds. */
function timed(program: string, args: readonly string[], cwd: string): number {
  const start = performance.now();
  const { status, stderr } = spawnSync(program, args, { cwd, encoding: "utf8" });
  assert(status === 0, `${args.join(" ")} failed: ${stderr}`);
  return performance.now() - start;
}

function install(directory: string): string {
  timed(process.execPath, [join(ROOT, "scripts/package.ts")], ROOT);
  const archives = readdirSync(ARCHIVES).flatMap((it) => (it.endsWith(".tgz") ? join(ARCHIVES, it) : []));
  timed("npm", ["install", "--prefix", directory, "--no-audit", "--prefer-offline", ...archives], directory);
  return join(directory, "node_modules/.bin");
}

/** The command alternates with its baseline, so that a change in the host's speed affects both. */
function measureCommand(directory: string, args: readonly string[]): Measured {
  const rounds = Array.from({ length: ROUNDS }, () => ({
    baseline: timed(process.execPath, ["-e", "0"], directory),
    value: timed(process.execPath, args, directory),
  }));
  return { value: median(rounds.map((it) => it.value)), baseline: median(rounds.map((it) => it.baseline)) };
}

async function measureBalance(directory: string, bin: string): Promise<Measured> {
  const touchmark = join(bin, "touchmark");
  const home = join(directory, "net");
  const flags = ["--home", home, "--validators", "1", "--port-base", `${await claimPorts()}`, "--exit"];
  timed(process.execPath, [touchmark, "devnet", ...flags], directory);

  const interrupted = new AbortController().signal;
  const host = { env: process.env, nodeBinary: join(bin, "touchmark-node"), interrupted };
  const nodes = new NodeProcesses(host, existingDevnet(home));
  try {
    await nodes.waitUntilHealthy(interrupted);
    return measureCommand(directory, [touchmark, "pay", "balance", "--as", "cy", "--home", home]);
  } finally {
    await nodes.stop();
  }
}

async function measure(directory: string, context: Context): Promise<readonly Measured[]> {
  context.progress.step("Building and installing the packages");
  const bin = install(directory);
  const version = [join(bin, "touchmark"), "--version"];
  return [
    ...(await measureIfWanted(context, [VERSION], async () => [measureCommand(directory, version)])),
    ...(await measureIfWanted(context, [BALANCE], async () => [await measureBalance(directory, bin)])),
  ];
}

export const cliStartBench: Bench = {
  kinds: [
    { bench: VERSION, unit: "ms", baselineLabel: "node -e 0", target: { of: "ratio", max: 3 } },
    {
      bench: BALANCE,
      unit: "ms",
      baselineLabel: "node -e 0",
      target: { of: "ratio", max: 6 },
    },
  ],
  async run(context) {
    const directory = makeDirectory();
    return await measure(directory, context).finally(() => removeDirectory(directory));
  },
};
