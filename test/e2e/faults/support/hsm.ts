import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { must } from "@touchmark/core";
import { onTestFinished } from "vitest";

const GUIDE = join(import.meta.dirname, "../../../../docs/guide/signer.md");
const PIN = "648219";

/** A directory with a SoftHSM token, in which the commands of the signer guide run. */
export class HsmHost {
  readonly directory: string;
  readonly env: Readonly<Record<string, string>>;
  readonly variables: Record<string, string> = {
    MODULE: process.env["SOFTHSM"] ?? "/usr/lib/softhsm/libsofthsm2.so",
  };
  /** The output of the latest command. */
  output = "";
  private readonly nodeBundle: string;

  constructor(directory: string, nodeBundle: string) {
    this.directory = directory;
    this.nodeBundle = nodeBundle;
    this.env = {
      SOFTHSM2_CONF: this.path("softhsm2.conf"),
      TOUCHMARK_PASSPHRASE: "insecure test passphrase",
    };
    mkdirSync(this.path("tokens"), { recursive: true });
    writeFileSync(this.path("softhsm2.conf"), `directories.tokendir = ${this.path("tokens")}\n`);
    writeFileSync(this.path("pin.txt"), `${PIN}\n`);
    writeFileSync(this.path("passphrase.txt"), "insecure test passphrase\n");
    const token = ["--init-token", "--free", "--label", "validator", "--pin", PIN, "--so-pin", PIN];
    execFileSync("softhsm2-util", token, { env: { ...process.env, ...this.env } });
  }

  path(name: string): string {
    return join(this.directory, name);
  }

  /** The arguments of the guide's command that starts with `touchmark node` and then `start`. */
  fromGuide(start: string): readonly string[] {
    const lines = readFileSync(GUIDE, "utf8").split("\n");
    const line = must(
      lines.find((it) => it.trim().startsWith(`touchmark node ${start}`)),
      `${start} in the guide`,
    );
    const words = line.trim().split(" ").slice(2);
    return words.map((it) =>
      it.replaceAll(/\$(\w+)/g, (_, name: string) => must(this.variables[name], name)),
    );
  }

  start(args: readonly string[], program = this.nodeBundle) {
    const options = { cwd: this.directory, env: { ...process.env, ...this.env } };
    const child = spawn(process.execPath, [program, ...args], options);
    onTestFinished(() => void child.kill("SIGKILL"));
    this.output = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding("utf8").on("data", (text: string) => {
        this.output += text;
      });
    }
    return child;
  }

  async run(args: readonly string[], program?: string): Promise<string> {
    const [code] = await once(this.start(args, program), "close");
    if (code !== 0) throw new Error(`${args.join(" ")}: ${this.output}`);
    return this.output.trim();
  }

  unplug(): void {
    renameSync(this.path("tokens"), this.path("unplugged"));
  }

  plugIn(): void {
    renameSync(this.path("unplugged"), this.path("tokens"));
  }
}
