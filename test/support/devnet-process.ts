import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { existingDevnet } from "@touchmark/devnet";
import { claimPorts } from "./ports.ts";

export const TOUCHMARK = join(import.meta.dirname, "../../scripts/touchmark.ts");

interface RunningDevnet {
  /** The API of the first node. */
  readonly url: string;
  stop(signal?: NodeJS.Signals): Promise<unknown>;
}

/**
 * Starts a devnet, and waits until it is set up. It has one validator unless `flags` say otherwise.
 * `script` is the main file of the CLI.
 */
export async function startDevnetWith(
  script: string,
  home: string,
  flags: readonly string[],
  env: NodeJS.ProcessEnv = {},
): Promise<RunningDevnet> {
  // A devnet that resumes keeps its ports.
  const portBase = existsSync(join(home, "devnet.json")) ? existingDevnet(home).portBase : await claimPorts();
  const fixed = ["--home", home, "--port-base", `${portBase}`, "--validators", "1"];
  const child = spawn(process.execPath, [script, "devnet", ...fixed, ...flags], {
    stdio: ["ignore", "pipe", "inherit"],
    env: { ...process.env, ...env },
  });
  const ended = once(child, "close");
  await new Promise<void>((resolve, reject) => {
    let out = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      out += text;
      if (out.includes("Press Ctrl-C")) resolve();
    });
    void ended.then(() => reject(new Error(`the devnet exited:\n${out}`)));
  });
  return {
    url: `http://127.0.0.1:${portBase + 2}`,
    stop: (signal = "SIGINT") => (child.kill(signal) ? ended : Promise.resolve()),
  };
}
