import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, mkdirSync, rmSync, statfsSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { homePaths } from "@touchmark/node/config/home";
import { callRunningNode } from "@touchmark/operator";
import { expect } from "vitest";
import type { TestNetwork } from "../../../support/network.ts";

const MIB = 1_048_576;
const MOUNT = 'mount -t tmpfs -o size=160m,nr_inodes=2000 tmpfs "$0" && echo mounted && exec cat';

function ignoreFullDisk(write: () => void): void {
  try {
    write();
  } catch (error) {
    expect(error).toMatchObject({ code: "ENOSPC" });
  }
}

/** A tmpfs in a private mount namespace that holds the data directories of all validators of a network. */
export class SmallDisk {
  private readonly network: TestNetwork;
  /** Keeps the namespace alive until its input closes, so the mount cannot outlive the test. */
  private readonly holder: ChildProcess;
  /** The mount point, as seen from outside the namespace. */
  private readonly root: string;
  private files = 0;

  private constructor(network: TestNetwork, holder: ChildProcess, path: string) {
    this.network = network;
    this.holder = holder;
    this.root = `/proc/${holder.pid}/root${path}`;
  }

  static async mount(network: TestNetwork): Promise<SmallDisk> {
    const path = join(network.directory, "disk");
    mkdirSync(path);
    const holder = spawn("unshare", ["-Urm", "sh", "-c", MOUNT, path], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    const [output] = await Promise.race([once(holder.stdout, "data"), once(holder, "exit")]);
    expect(`${output}`, "this test needs user namespaces").toContain("mounted");
    const disk = new SmallDisk(network, holder, path);
    for (const node of network.validators) {
      const data = join(network.homeOf(node), "data");
      mkdirSync(join(disk.root, `${node}`, "data"), { recursive: true });
      rmSync(data, { recursive: true });
      symlinkSync(join(path, `${node}`, "data"), data);
    }
    disk.clear();
    return disk;
  }

  /** Runs a command inside the namespace. */
  get wrapper(): readonly string[] {
    return ["nsenter", `--target=${this.holder.pid}`, "--user", "--mount", "--preserve-credentials"];
  }

  async resize(mib: number): Promise<void> {
    const [program = "", ...args] = [
      ...this.wrapper,
      "mount",
      "--options-mode=ignore",
      "-o",
      `remount,size=${mib}m,nr_inodes=100000`,
    ];
    await promisify(execFile)(program, [...args, join(this.network.directory, "disk")]);
  }

  /** Gives a stopped node a history in which this disk has grown by 100 MiB an hour. */
  recordGrowth(node: number): void {
    const data = [6, 5, 4, 3, 2, 1].map((it) => ({
      time: Date.now() - it * 3_600_000,
      bytes: -it * 100 * MIB,
      inodes: 0,
    }));
    writeFileSync(
      homePaths(join(this.root, `${node}`)).diskUsage,
      JSON.stringify({ version: 1, volumes: { data } }),
    );
  }

  /** Takes all free space but this much. */
  fill(leftMib = 0): void {
    const { bavail, bsize } = statfsSync(this.root);
    const bytes = new Uint8Array(Math.max(0, bavail * bsize - Math.floor(leftMib * MIB)));
    ignoreFullDisk(() => appendFileSync(join(this.root, "filler", "bytes"), bytes));
  }

  fillInodes(): void {
    ignoreFullDisk(() => {
      for (;;) writeFileSync(join(this.root, "filler", `${this.files++}`), "");
    });
  }

  clear(): void {
    rmSync(join(this.root, "filler"), { recursive: true, force: true });
    mkdirSync(join(this.root, "filler"));
  }

  /** The status and text of a page on a node's metrics port. */
  async page(node: number, path: string): Promise<string> {
    const response = await fetch(`http://127.0.0.1:${this.network.portOf(node) + 3}${path}`);
    return `${response.status} ${await response.text()}`;
  }

  adminStatus(node: number): Promise<unknown> {
    return callRunningNode(join(this.root, `${node}`), { kind: "status" });
  }

  async isPaused(node: number): Promise<boolean> {
    return (await this.page(node, "/ready").catch(() => "")).startsWith("503 paused");
  }

  /** Stops a node, and replays its blocks. Rejects if anything differs. */
  async verify(node: number): Promise<void> {
    const { network } = this;
    expect(await network.kill(node, "SIGTERM")).toBe(0);
    const [program = "", ...args] = [...this.wrapper, process.execPath, network.main, "verify"];
    await promisify(execFile)(program, [...args, "--home", network.homeOf(node)]);
  }

  unmount(): void {
    this.holder.stdin?.end();
  }
}
