/** One host of the virtual network, with its disk and its node process. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync, rmSync, statfsSync } from "node:fs";
import { join } from "node:path";
import type { ChainName } from "./history.ts";
import { type Endpoint, namespaceOf, type Repair, shell } from "./links.ts";

const DISK_MIB = 256;
/** More than a node writes between a measurement of the free space and its allocation. */
const FILL_MARGIN_KIB = 8_192;
const PORTS = { peers: 7_701, api: 7_702 };

interface HostOptions extends Endpoint {
  readonly chain: ChainName;
  readonly program: string;
  readonly logDirectory: string;
  onCrash(message: string): void;
}

export class Host implements Endpoint {
  readonly name: string;
  readonly address: string;
  readonly chain: ChainName;
  readonly disk: string;
  readonly home: string;
  readonly url: string;
  readonly peerAddress: string;
  /** The bundle that the next start runs. */
  program: string;
  /** The name from which the node's key is derived. */
  keyName: string;
  /** The participant that operates this validator. Undefined for any other host. */
  operator: string | undefined;
  /** True from the creation of the home until the node is retired. */
  isInService = false;
  isPaused = false;
  private readonly logFile: string;
  private readonly onCrash: HostOptions["onCrash"];
  private child: ChildProcess | undefined;

  constructor({ name, address, chain, program, logDirectory, onCrash }: HostOptions) {
    this.name = name;
    this.address = address;
    this.chain = chain;
    this.program = program;
    this.keyName = name;
    this.onCrash = onCrash;
    this.disk = `/run/disks/${name}`;
    this.home = join(this.disk, "home");
    this.url = `http://${address}:${PORTS.api}`;
    this.peerAddress = `/ip4/${address}/tcp/${PORTS.peers}`;
    this.logFile = join(logDirectory, `${name}.log`);
  }

  get isRunning(): boolean {
    return this.child !== undefined;
  }

  get log(): string {
    return readFileSync(this.logFile, { encoding: "utf8", flag: "a+" });
  }

  async mountDisk(): Promise<void> {
    await shell(`mkdir -p ${this.disk}`, `mount -t tmpfs -o size=${DISK_MIB}m disk ${this.disk}`);
  }

  /** N-552: the node must pause, and resume by itself after the repair. */
  async fillDisk(freeKiB: number): Promise<Repair> {
    const [filler, logged] = [join(this.disk, "filler"), this.log.length];
    const { bavail, bsize } = statfsSync(this.disk);
    const bytes = bavail * bsize - Math.max(freeKiB, FILL_MARGIN_KIB) * 1_024;
    // The node writes at the same time, so only `cat` can take exactly the rest. It ends with ENOSPC.
    const rest = freeKiB === 0 ? [`cat /dev/zero >> ${filler} || true`] : [];
    await shell(`fallocate -l ${bytes} ${filler}`, ...rest);
    return () => {
      rmSync(filler);
      return Promise.resolve(this.log.includes("paused until disk space is available", logged));
    };
  }

  start(env: Readonly<Record<string, string>> = {}): void {
    const log = openSync(this.logFile, "a");
    const args = [`--net=${namespaceOf(this)}`, process.execPath, this.program, "start", "--home", this.home];
    const child = spawn("nsenter", args, { stdio: ["ignore", log, log], env: { ...process.env, ...env } });
    closeSync(log);
    this.child = child;
    child.once("exit", (code, signal) => {
      if (this.child !== child) return;
      this.child = undefined;
      this.onCrash(`${this.name} exited with ${code ?? signal}`);
    });
  }

  signal(signal: NodeJS.Signals): void {
    if (signal === "SIGSTOP" || signal === "SIGCONT") this.isPaused = signal === "SIGSTOP";
    this.child?.kill(signal);
  }

  async stop(signal: "SIGKILL" | "SIGTERM"): Promise<void> {
    const { child } = this;
    if (child === undefined) return;
    this.child = undefined;
    child.kill(signal);
    const [code, endedBy] = await once(child, "exit");
    if (signal === "SIGTERM" && code !== 0)
      this.onCrash(`${this.name} did not stop cleanly: it exited with ${code ?? endedBy}`);
  }
}
