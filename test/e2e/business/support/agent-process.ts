import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, globSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import { onTestFinished } from "vitest";
import { scratchDirectory, type TestDevnet } from "../../../support/devnet.ts";

const TOUCHMARK = join(import.meta.dirname, "../../../../scripts/touchmark.ts");
const POLL_MS = 25;
/** From storing a signed transaction until the kill. They fall before, during and after its submission. */
const KILL_DELAYS_MS = [0, 30, 400, 0, 120];

/** A `touchmark production agent` with its own home, which holds only its maker's and its printer's keys. It ends with the test. */
export class AgentProcess {
  private readonly maker: string;
  private readonly home = scratchDirectory();
  private child: ChildProcess | undefined;
  private isStopped = false;

  constructor(devnet: TestDevnet, maker: string, policy: string) {
    this.maker = maker;
    mkdirSync(join(this.home, "keys"), { mode: 0o700 });
    for (const file of [`keys/${maker}.json`, `keys/${maker}-printer.json`, "networks.json"])
      cpSync(join(devnet.home, file), join(this.home, file));
    writeFileSync(join(this.home, "policy.yaml"), policy);
    onTestFinished(() => this.stop());
  }

  start(): void {
    const flags = ["--home", this.home, "--as", this.maker, "--json", "--interval", "500ms"];
    const command = [TOUCHMARK, "production", "agent", join(this.home, "policy.yaml"), ...flags];
    const child = spawn(process.execPath, command, { stdio: ["ignore", "pipe", "inherit"] });
    createInterface(child.stdout).on("line", (line) => {
      if (JSON.parse(line).kind === "error") process.stderr.write(`${this.maker} ${line}\n`);
    });
    this.child = child;
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.kill();
  }

  /** Kills and restarts the agent after each transaction that it signs, until `stop`. Returns the number of kills. */
  async runWithKills(): Promise<number> {
    const seen = new Set<string>();
    let kills = 0;
    for (this.start(); !this.isStopped; await setTimeout(POLL_MS)) {
      if (this.child?.exitCode !== null) throw new Error(`the agent of ${this.maker} exited`);
      const signed = globSync("runs/*/step-*.json", { cwd: this.home });
      if (signed.every((it) => seen.has(it))) continue;
      for (const it of signed) seen.add(it);
      await setTimeout(KILL_DELAYS_MS[kills++ % KILL_DELAYS_MS.length]);
      await this.kill();
      if (!this.isStopped) this.start();
    }
    return kills;
  }

  private async kill(): Promise<void> {
    const { child } = this;
    this.child = undefined;
    if (child?.kill("SIGKILL")) await once(child, "close");
  }
}
