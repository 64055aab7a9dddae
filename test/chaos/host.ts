/** One host of the virtual network, with its disk and its node process. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { must } from "@touchmark/core";
import { Disk } from "./disk.ts";
import type { ChainName } from "./history.ts";
import { type Endpoint, namespaceOf, type Repair, shell } from "./links.ts";
import { CUT_ANNOUNCEMENTS, type PowerCut } from "./plan.ts";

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
  private readonly mountPoint: string;
  private readonly cutFile: string;
  private readonly onCrash: HostOptions["onCrash"];
  private child: ChildProcess | undefined;
  private mounted: Disk | undefined;
  private onPowerCut: (() => void) | undefined;

  constructor({ name, address, chain, program, logDirectory, onCrash }: HostOptions) {
    this.name = name;
    this.address = address;
    this.chain = chain;
    this.program = program;
    this.keyName = name;
    this.onCrash = onCrash;
    this.mountPoint = `/run/disks/${name}`;
    this.cutFile = `/run/${name}.cut`;
    this.home = join(this.mountPoint, "home");
    this.url = `http://${address}:${PORTS.api}`;
    this.peerAddress = `/ip4/${address}/tcp/${PORTS.peers}`;
    this.logFile = join(logDirectory, `${name}.log`);
  }

  get isRunning(): boolean {
    return this.child !== undefined;
  }

  get disk(): Disk {
    return must(this.mounted, "a mounted disk");
  }

  get log(): string {
    return readFileSync(this.logFile, { encoding: "utf8", flag: "a+" });
  }

  async mountDisk(): Promise<void> {
    await shell(`mkdir -p ${this.mountPoint}`, `mount -t tmpfs -o size=${DISK_MIB}m disk ${this.mountPoint}`);
    this.mounted = new Disk(this.mountPoint);
  }

  /** Doubles the disk while `action` runs. A backup refuses to start with less than 256 MiB free. */
  async withLargerDisk(action: () => Promise<unknown>): Promise<void> {
    await shell(`mount -o remount,size=${2 * DISK_MIB}m ${this.mountPoint}`);
    await action();
    await shell(`mount -o remount,size=${DISK_MIB}m ${this.mountPoint}`);
  }

  /** Makes the node die in the middle of a sync, and then calls `onCut`. Lasts until the next `stop`. */
  schedulePowerCut({ during, sync }: PowerCut, onCut: () => void): void {
    this.onPowerCut = onCut;
    writeFileSync(this.cutFile, `${sync}:${CUT_ANNOUNCEMENTS[during]}`);
  }

  /** N-552: the node must pause, and resume by itself after the repair. */
  async fillDisk(freeKiB: number): Promise<Repair> {
    const [filler, logged] = [join(this.mountPoint, "filler"), this.log.length];
    const { bavail, bsize } = statfsSync(this.mountPoint);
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
    const child = spawn("nsenter", args, {
      stdio: ["ignore", log, log],
      env: { ...process.env, POWER_CUT: this.cutFile, ...env },
    });
    closeSync(log);
    this.child = child;
    child.once("exit", (code, signal) => {
      if (this.child !== child) return;
      this.child = undefined;
      if (signal === "SIGKILL" && this.onPowerCut !== undefined) this.onPowerCut();
      else this.onCrash(`${this.name} exited with ${code ?? signal}`);
    });
  }

  signal(signal: NodeJS.Signals): void {
    if (signal === "SIGSTOP" || signal === "SIGCONT") this.isPaused = signal === "SIGSTOP";
    this.child?.kill(signal);
  }

  async stop(signal: "SIGKILL" | "SIGTERM"): Promise<void> {
    const { child } = this;
    this.onPowerCut = undefined;
    rmSync(this.cutFile, { force: true });
    if (child === undefined) return;
    this.child = undefined;
    child.kill(signal);
    const [code, endedBy] = await once(child, "exit");
    if (signal === "SIGTERM" && code !== 0)
      this.onCrash(`${this.name} did not stop cleanly: it exited with ${code ?? endedBy}`);
  }
}
