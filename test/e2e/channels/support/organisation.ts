import { join } from "node:path";
import { type RunResult, TestUser } from "../../../../packages/cli/test/support/test-io.ts";
import { scratchDirectory } from "../../../support/devnet.ts";
import { wordsOf } from "../../../support/words.ts";

/** Stands for one organisation's host, with its own home and passphrase. Its commands run in this process. */
export class Organisation {
  readonly name: string;
  /** The CLI's default home. */
  readonly home: string;
  /** The `touchmark` commands run so far. */
  readonly commands: string[] = [];
  readonly env: Record<string, string>;
  private readonly user = new TestUser(scratchDirectory());
  private interrupt = new AbortController();
  private readonly background: Promise<RunResult>[] = [];

  constructor(name: string) {
    this.name = name;
    this.home = join(this.user.directory, ".touchmark");
    this.env = { HOST: "127.0.0.1", TOUCHMARK_PASSPHRASE: `insecure test passphrase of ${name}` };
  }

  private execute(command: string, exported: Readonly<Record<string, string>> = {}): Promise<RunResult> {
    this.commands.push(command);
    const [, ...words] = wordsOf(command.replaceAll(/\$(\w+)/g, (_, name: string) => this.env[name] ?? ""));
    const env = { TOUCHMARK_NODE: undefined, ...this.env, ...exported };
    return this.user.runIn({ env, hasRealNodes: true, interrupted: this.interrupt.signal }, ...words);
  }

  /** Runs a command that must fail, and returns its error output. */
  async failure(command: string): Promise<string> {
    const { code, err } = await this.execute(command);
    if (code === 0) throw new Error(`${this.name}$ ${command}\nsucceeded, but should have failed`);
    return err;
  }

  /** Runs `touchmark` and `export` lines, and returns their output. Throws if a command fails. */
  async run(script: string): Promise<string> {
    const exported: Record<string, string> = {};
    let text = "";
    for (const line of script.split("\n").filter(Boolean)) {
      const [, name, value = ""] = /^export (\w+)=(.*)/.exec(line) ?? [];
      if (name !== undefined) {
        exported[name] = value;
        continue;
      }
      const { code, out, err } = await this.execute(line, exported);
      text += `${err}${out}`;
      if (code !== 0) throw new Error(`${this.name}$ ${line}\n${text}`);
    }
    return text;
  }

  /** Runs one command in the background. */
  start(command: string): void {
    this.background.push(this.execute(command));
  }

  /** Stops the background commands. */
  async stop(): Promise<void> {
    this.interrupt.abort("SIGTERM");
    await Promise.all(this.background.splice(0));
    this.interrupt = new AbortController();
  }
}
