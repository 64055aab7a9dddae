/** How long the installed `touchmark` takes to start, compared with Node itself. */
import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { assert } from "@touchmark/core";
import { median } from "@touchmark/core/report";
import { existingDevnet, NodeProcesses } from "@touchmark/devnet";
import { claimPorts } from "../test/support/ports.ts";
import type { Bench } from "./figure.ts";
import { makeDirectory, removeDirectory } from "./temporary.ts";

const ROOT = join(import.meta.dirname, "..");
const ARCHIVES = join(ROOT, "out/packages");
const ROUNDS = 15;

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

async function measure(directory: string) {
  const [bin, home] = [install(directory), join(directory, "net")];
  const node = (...args: readonly string[]) => timed(process.execPath, args, directory);
  const touchmark = (...args: readonly string[]) => node(join(bin, "touchmark"), ...args);
  touchmark("devnet", "--home", home, "--validators", "1", "--port-base", `${await claimPorts()}`, "--exit");
  const interrupted = new AbortController().signal;
  const host = { env: process.env, nodeBinary: join(bin, "touchmark-node"), interrupted };
  const nodes = new NodeProcesses(host, existingDevnet(home));
  try {
    await nodes.waitUntilHealthy(interrupted);
    // The commands alternate, so that a change in the host's speed affects all of them.
    const rounds = Array.from({ length: ROUNDS }, () => ({
      baseline: node("-e", "0"),
      version: touchmark("--version"),
      read: touchmark("pay", "balance", "--as", "cy", "--home", home),
    }));
    const baseline = median(rounds.map((it) => it.baseline));
    return (["version", "read"] as const).map((name) => ({
      value: median(rounds.map((it) => it[name])),
      baseline,
    }));
  } finally {
    await nodes.stop();
  }
}

export const cliStartBench: Bench = {
  kinds: [
    { bench: "cli.version", unit: "ms", baselineLabel: "node -e 0", target: { of: "ratio", max: 3 } },
    {
      bench: "cli.verified-balance",
      unit: "ms",
      baselineLabel: "node -e 0",
      target: { of: "ratio", max: 6 },
    },
  ],
  async run() {
    const directory = makeDirectory();
    return await measure(directory).finally(() => removeDirectory(directory));
  },
};
