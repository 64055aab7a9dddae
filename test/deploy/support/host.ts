import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, chmodSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { cgroupsOf, createCgroups, inCgroups, removeCgroup } from "./cgroups.ts";
import { rootFileSystem } from "./downloads.ts";
import { ownedName } from "./leftovers.ts";
import { eventually, LOGS, Shell, type Variables } from "./shell.ts";

/** A `server` boots systemd. An `engine` has the programs for containers, and starts none of them. */
export type HostKind = "server" | "engine";

const INIT: Readonly<Record<HostKind, readonly string[]>> = {
  server: ["/lib/systemd/systemd"],
  engine: ["tini", "--", "sleep", "infinity"],
};
const NAMESPACES = ["--mount", "--net", "--pid", "--uts", "--ipc", "--cgroup"];
/** No namespace confines these. */
const DROPPED_CAPABILITIES = "-sys_boot,-sys_time,-sys_module,-sys_rawio";
/** The start of a command line. The kernel ends the program that follows when the tests end, however they end. */
export const UNTIL_TESTS_END = ["setpriv", "--pdeathsig", "KILL"];

interface Mount {
  readonly source: string;
  readonly target: string;
}

interface HostPlan {
  readonly name: string;
  readonly kind: HostKind;
  readonly address: string;
  /** Holds everything that the host writes, except its logs. */
  readonly directory: string;
  readonly logDirectory: string;
  readonly readOnlyMounts: readonly Mount[];
  /** The environment of every user. */
  readonly variables: Variables;
}

/** A Debian system with its own files, processes, network and cgroups. It shares only the kernel and the clock. */
export class Host {
  readonly root: Shell;
  readonly name: string;
  readonly address: string;
  /** The id of the host's process 1, as the tests see it. */
  readonly pid: number;
  private readonly plan: HostPlan;
  private readonly cgroups: readonly string[];
  private readonly unshare: ChildProcess;

  private constructor(plan: HostPlan, cgroups: readonly string[], unshare: ChildProcess, pid: number) {
    this.plan = plan;
    this.name = plan.name;
    this.address = plan.address;
    this.cgroups = cgroups;
    this.unshare = unshare;
    this.pid = pid;
    this.root = this.shellOf("root", "/root");
  }

  static async boot(plan: HostPlan): Promise<Host> {
    const { name, kind, directory, logDirectory } = plan;
    const root = await rootFileSystem(kind);
    mkdirSync(directory);
    mkdirSync(logDirectory, { recursive: true });
    chmodSync(logDirectory, 0o1777);

    const readOnly = plan.readOnlyMounts.map(({ source, target }) => `ro:${source}:${target}`);
    const MOUNTS = [`rw:${logDirectory}:${LOGS}`, ...readOnly].join("\n");
    const cgroups = createCgroups(ownedName(name));
    const [program = "", ...args] = [
      ...UNTIL_TESTS_END,
      ...inCgroups(cgroups),
      ...["unshare", ...NAMESPACES, "--kill-child"],
      ...[join(import.meta.dirname, "boot-host.sh"), name, root, directory, ...INIT[kind]],
    ];
    const unshare = spawn(program, args, {
      detached: true,
      env: { PATH: process.env["PATH"], MOUNTS, DROPPED_CAPABILITIES },
    });
    const bootLog = join(logDirectory, "boot.log");
    unshare.stderr.on("data", (text: Buffer) => appendFileSync(bootLog, text));
    const closed = once(unshare, "close");

    for await (const pid of createInterface(unshare.stdout))
      return new Host(plan, cgroups, unshare, Number(pid));

    await closed;
    for (const cgroup of cgroups) removeCgroup(cgroup);
    throw new Error(`The host ${name} did not boot: ${readFileSync(bootLog, "utf8")}`);
  }

  /** Adds an ordinary user who may use sudo. It keeps the variables that replace a prompt. */
  async addUser(name: string): Promise<Shell> {
    await this.root.run(`useradd --create-home --user-group ${name}`);
    const rules = `Defaults env_keep += "TOUCHMARK_PASSPHRASE"\n${name} ALL=(ALL) NOPASSWD: ALL`;
    await this.root.write(`/etc/sudoers.d/${name}`, rules, "440");
    return this.shellOf(name, await this.root.run(`echo ~${name}`));
  }

  /** Kills every process of the host. */
  async stop(): Promise<void> {
    this.unshare.kill("SIGKILL");
    await eventually(() => {
      for (const cgroup of this.cgroups) removeCgroup(cgroup);
    });
  }

  private shellOf(user: string, home: string): Shell {
    const enter = () => [
      ...inCgroups(cgroupsOf(this.pid)),
      ...["nsenter", "--target", `${this.pid}`, ...NAMESPACES],
      ...[
        "setpriv",
        "--bounding-set",
        DROPPED_CAPABILITIES,
        "--reuid",
        user,
        "--regid",
        user,
        "--init-groups",
      ],
    ];
    const login = {
      prompt: `${user}@${this.name}`,
      enter,
      logFile: join(this.plan.logDirectory, "commands.log"),
    };
    return new Shell(login, home, { ...this.plan.variables, HOME: home, USER: user });
  }
}
