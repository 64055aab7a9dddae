/** Writes the commands of fixes, so that they work in the shell from which the doctor was run. */
import { spawnSync } from "node:child_process";
import { SERVICE_HOME, type User } from "@touchmark/client/native";
import { shellQuote } from "@touchmark/client/text";
import type { ConfigSources } from "@touchmark/node/config/config";
import type { SettingName } from "@touchmark/node/config/settings";
import { type Fix, fix } from "./finding.ts";

export class Shell {
  private readonly home: string;
  private readonly owner: User;
  /** The user of that shell. Under sudo, it differs from this process's user. */
  private readonly uid: number | undefined;

  constructor(home: string, owner: User, env: ConfigSources["env"]) {
    this.home = home;
    this.owner = owner;
    this.uid = env["SUDO_UID"] === undefined ? process.getuid?.() : Number(env["SUDO_UID"]);
  }

  get isService(): boolean {
    return this.home === SERVICE_HOME;
  }

  asRoot(command: string): string {
    return this.uid === 0 ? command : `sudo ${command}`;
  }

  /** For a command that changes a file of the node's user. */
  withAccess(command: string): string {
    return this.uid === this.owner.uid ? command : this.asRoot(command);
  }

  /** Runs as the node's user, so that it creates no file that the node cannot open. */
  asOwner(command: string): string {
    const { uid, gid } = this.owner;
    if (this.uid === uid) return command;
    if (this.uid === 0) return `setpriv --reuid ${uid} --regid ${gid} --clear-groups ${command}`;
    const name = spawnSync("id", ["-nu", `${uid}`], { encoding: "utf8" }).stdout?.trim();
    return `sudo -u ${shellQuote(name || `#${uid}`)} ${command}`;
  }

  /** `touchmark WORDS --home HOME`. */
  touchmark(words: string): string {
    return `touchmark ${words} --home ${shellQuote(this.home)}`;
  }

  admin(words: string): string {
    return this.withAccess(this.touchmark(`node admin ${words}`));
  }

  set(name: SettingName, value: string): string {
    return this.withAccess(this.touchmark(`node config set ${name} ${shellQuote(value)}`));
  }

  edit(path: string): string {
    return this.withAccess(`\${EDITOR:-vi} ${shellQuote(path)}`);
  }

  get start(): Fix {
    if (!this.isService) return fix("Start the node.", this.asOwner(this.touchmark("node start")));
    return fix(
      "Start the service. Its log says why it stopped.",
      this.asRoot("systemctl start touchmark"),
      ...this.log,
    );
  }

  /**
   * The command that shows the node's log. Empty if the node is no service, because its log is then its
   * standard output.
   */
  get log(): readonly string[] {
    return this.isService ? [this.asRoot("journalctl -u touchmark -n 50 --no-pager")] : [];
  }

  /** Stops the service before the command. The operator stops a node that is no service by hand. */
  whileStopped(command: string): readonly string[] {
    return this.isService ? [this.asRoot("systemctl stop touchmark"), command] : [command];
  }

  andReload(advice: string, ...commands: readonly string[]): Fix {
    return fix(
      advice === "" ? "Reload the node." : `${advice} Then reload the node.`,
      ...commands,
      this.admin("reload"),
    );
  }

  /** A fix that takes effect when the node starts. */
  andRestart(advice: string, ...commands: readonly string[]): Fix {
    const restart = this.isService ? [this.asRoot("systemctl restart touchmark")] : [];
    return fix(
      advice === "" ? "Restart the node." : `${advice} Then restart the node.`,
      ...commands,
      ...restart,
    );
  }
}
