/** Runs the homes of a devnet with the archive of the next release. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { promisify } from "node:util";
import { nodeHome } from "@touchmark/devnet";
import { onTestFinished, vi } from "vitest";
import { scratchDirectory, stoppedDevnet } from "../../../support/devnet.ts";
import { wordsOf } from "../../../support/words.ts";
import { buildArchive, CLI_SOURCE, NODE_SOURCE } from "./next-release.ts";

export const WAIT = { timeout: 240_000, interval: 250 };

/** Starts a copy of a prepared chain. It stops at the end of the test. */
export async function devnetOnArchive(chain: string) {
  const [devnet, { directory }] = await Promise.all([
    stoppedDevnet(chain),
    buildArchive("next", [NODE_SOURCE, CLI_SOURCE], scratchDirectory()),
  ]);
  const startNode = (home: string) => {
    const child = spawn(join(directory, "bin/touchmark-node"), ["start", "--unsafe-storage", "--home", home]);
    const chunks: Buffer[] = [];
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (it: Buffer) => chunks.push(it));
    const closed = once(child, "close");
    onTestFinished(async () => void (child.kill() && (await closed)));
    const log = () => chunks.join("");
    return { log, hasSwitched: () => log().includes("switching to the program") || child.exitCode !== null };
  };
  /** Runs the archive's command line, which chooses its own program. Rejects on a non-zero exit code. */
  const touchmark = async (line: string) => {
    const env = { TOUCHMARK_HOME: devnet.home, TOUCHMARK_NODE: devnet.url };
    const args = [...wordsOf(line), "--yes"];
    return (await promisify(execFile)(join(directory, "bin/touchmark"), args, { env })).stdout;
  };
  const node = startNode(nodeHome(devnet.actors.devnet, 0));
  await vi.waitFor(async () => (await devnet.actors.as("alice")).light.readHead(), WAIT);
  return { devnet, node, startNode, touchmark };
}
