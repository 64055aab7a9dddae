/** Runs the homes of a devnet with the archive of the next release. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { promisify } from "node:util";
import { nodeHome } from "@touchmark/devnet";
import { inject, onTestFinished, vi } from "vitest";
import { stoppedDevnet, type TestDevnet } from "../../../support/devnet.ts";
import { wordsOf } from "../../../support/words.ts";
import { buildArchive, CLI_SOURCE, NODE_SOURCE, type ReleaseName } from "./next-release.ts";

export const WAIT = { timeout: 240_000, interval: 250 };

/** Builds a release that exists only in tests, and returns its programs. */
export async function archiveOf(release: ReleaseName, sources = [NODE_SOURCE, CLI_SOURCE]) {
  const { directory } = await buildArchive(release, sources, inject("runDirectory"));
  return programsIn(directory);
}

/** The programs do not enable a compile cache for root, and a command then takes twice as long to start. */
function envOf({ home, url }: TestDevnet): NodeJS.ProcessEnv {
  const { NODE_COMPILE_CACHE } = process.env;
  return { TOUCHMARK_HOME: home, TOUCHMARK_NODE: url, NODE_COMPILE_CACHE };
}

/** The programs of an unpacked archive, for the homes of a devnet. Its nodes stop at the end of the test. */
export function programsIn(directory: string) {
  const start = (program: string, args: readonly string[], env: NodeJS.ProcessEnv = process.env) => {
    const child = spawn(join(directory, "bin", program), args, { env });
    const chunks: Buffer[] = [];
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (it: Buffer) => chunks.push(it));
    const closed = once(child, "close");
    const stop = async () => void (child.kill() && (await closed));
    onTestFinished(stop);
    const log = () => chunks.join("");
    const hasSwitched = () => /switching to the/i.test(log()) || child.exitCode !== null;
    return { log, hasSwitched, closed, stop };
  };
  return {
    startNode: (home: string) => start("touchmark-node", ["start", "--unsafe-storage", "--home", home]),
    startService: (devnet: TestDevnet, line: string) => start("touchmark", wordsOf(line), envOf(devnet)),
    /** The command line chooses its own program. It rejects on a non-zero exit code. */
    commandLine: (devnet: TestDevnet) => async (line: string) => {
      const [program, args] = [join(directory, "bin/touchmark"), [...wordsOf(line), "--yes"]];
      return (await promisify(execFile)(program, args, { env: envOf(devnet) })).stdout;
    },
  };
}

/** Starts a copy of a prepared chain with the next release. */
export async function devnetOnArchive(chain: string) {
  const [devnet, archive] = await Promise.all([stoppedDevnet(chain), archiveOf("next")]);
  const home = nodeHome(devnet.actors.devnet, 0);
  const node = archive.startNode(home);
  await vi.waitFor(async () => (await devnet.actors.as("alice")).light.readHead(), WAIT);
  return { ...archive, devnet, home, node, touchmark: archive.commandLine(devnet) };
}
