/** A devnet whose nodes and commands each run from a chosen checkout, under a steady load of payments. */
import { type ChildProcess, execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { Actors, existingDevnet, type run } from "@touchmark/cli";
import { Amount, Api, op, Submitter, TransactionBuilder } from "@touchmark/client";
import { Duration, must, SECOND } from "@touchmark/core";
import { expect, vi } from "vitest";

export const CURRENT_RELEASE = join(import.meta.dirname, "../..");
export const EVENTUALLY = { timeout: 600_000, interval: 250 };
const COMPILE_CACHE = join(CURRENT_RELEASE, "node_modules/.cache/compiled");
const LOAD_SENDERS = 4;
const LOAD_PAUSE_MS = 1_000;
/** On a busy host, a node catches up no faster than the others make blocks. The load then waits for it. */
const LAG_MAX = 20;
/** Long enough to outlast the restart of a node on a slow host. */
export const VALID_FOR = Duration.of(200n * SECOND);

interface NodeProcess {
  readonly child: ChildProcess;
  readonly exitCode: Promise<unknown>;
}

function nodeMain(release: string): string {
  return join(release, "packages/node/src/main.ts");
}

export class MixedDevnet {
  readonly directory = mkdtempSync(join(tmpdir(), "touchmark-upgrade-"));
  readonly home = join(this.directory, "net");
  readonly portBase: number;
  /** The output of each node, over all its starts. */
  readonly logs: string[] = [];
  private readonly nodes = new Map<number, NodeProcess>();
  private readonly env = { ...process.env, NODE_COMPILE_CACHE: COMPILE_CACHE };

  constructor(portBase: number) {
    this.portBase = portBase;
  }

  api(node: number): Api {
    return new Api({ url: `http://127.0.0.1:${this.portBase + 10 * node + 2}` });
  }

  async metrics(node: number): Promise<string> {
    return await (await fetch(`http://127.0.0.1:${this.portBase + 10 * node + 3}/metrics`)).text();
  }

  get actors(): Actors {
    return new Actors(existingDevnet(this.home), new AbortController().signal);
  }

  /** Runs `touchmark-node verify` on a stopped node, and returns its summary. Rejects if it finds a difference. */
  async verify(node: number): Promise<unknown> {
    const args = [nodeMain(CURRENT_RELEASE), "verify", "--json", "--home", this.homeOf(node)];
    return JSON.parse((await promisify(execFile)(process.execPath, args, { env: this.env })).stdout);
  }

  /** Runs a `touchmark` command of a release in this process, and returns all its output. It must succeed. */
  async run(release: string, line: string, node?: number): Promise<string> {
    const cli = await vi.importActual<{ readonly run: typeof run }>(
      join(release, "packages/cli/src/index.ts"),
    );
    const flags = node === undefined ? [] : ["--node", this.api(node).url];
    let output = "";
    const print = (text: string) => {
      output += text;
    };
    const noInput = () => Promise.reject(new Error("unexpected prompt"));
    const code = await cli.run([...line.split(" "), ...flags, "--timeout", "5m"], {
      ...{ out: print, err: print, flush: () => Promise.resolve(undefined), isTerminal: false },
      ...{ readInput: noInput, promptHidden: noInput, confirm: noInput },
      env: { ...this.env, TOUCHMARK_HOME: this.home },
      homeDirectory: this.directory,
      nodeBinary: nodeMain(release),
      interrupted: new AbortController().signal,
    });
    expect(code, `${line}\n${output}`).toBe(0);
    return output;
  }

  /** The node after the validators is the follower. */
  async start(node: number, release: string): Promise<void> {
    const args =
      node < existingDevnet(this.home).validators
        ? [nodeMain(release), "start", "--home", this.homeOf(node)]
        : [join(release, "packages/cli/src/main.ts"), "devnet", "follow", "--home", this.home];
    const child = spawn(process.execPath, args, { env: this.env });
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding("utf8").on("data", (text: string) => {
        this.logs[node] = `${this.logs[node] ?? ""}${text}`;
      });
    this.nodes.set(node, { child, exitCode: once(child, "close").then(([code]) => code) });
    const hasAnswered = async () => child.exitCode !== null || (await this.heightOf(node)) > 0;
    await vi.waitUntil(hasAnswered, EVENTUALLY);
  }

  /** Converts the data of a stopped node with the current release. Returns the command's output. */
  convert(node: number): string {
    const args = [nodeMain(CURRENT_RELEASE), "convert", "--home", this.homeOf(node)];
    return execFileSync(process.execPath, args, { env: this.env, encoding: "utf8" });
  }

  homeOf(node: number): string {
    return join(this.home, `node-${node < existingDevnet(this.home).validators ? node : "follower"}`);
  }

  exitCodeOf(node: number): Promise<unknown> {
    return must(this.nodes.get(node), "a started node").exitCode;
  }

  stop(node: number): Promise<unknown> {
    this.nodes.get(node)?.child.kill("SIGTERM");
    return this.exitCodeOf(node);
  }

  /** 0 if the node does not respond. */
  heightOf(node: number): Promise<number> {
    return this.api(node)
      .status()
      .then(
        (it) => it.finalHeight,
        () => 0,
      );
  }

  /** The distance between the highest and the lowest node that responds. */
  private async lag(): Promise<number> {
    const heights = await Promise.all([...this.nodes.keys()].map((it) => this.heightOf(it)));
    return Math.max(...heights) - Math.min(...heights.filter((it) => it > 0));
  }

  /** Waits until the node is past the height that every other node has now. */
  async caughtUp(node: number): Promise<void> {
    const heights = await Promise.all([...this.nodes.keys()].map((it) => this.heightOf(it)));
    await expect.poll(() => this.heightOf(node), EVENTUALLY).toBeGreaterThan(Math.max(...heights));
  }

  /** Pays one cent after another from ben to sue. The returned function stops that, and lists the outcomes. */
  async startLoad(): Promise<() => Promise<readonly string[]>> {
    const { actors } = this;
    const { chainId, validators } = actors.devnet;
    const builder = new TransactionBuilder({
      chainId,
      signer: await actors.signer("ben"),
      validFor: VALID_FOR,
    });
    const payment = op("pay.transfer", { to: actors.account("sue"), currency: "EUR", amount: Amount.of(1) });
    const outcomes: string[] = [];
    let isRunning = true;
    const senders = Array.from({ length: LOAD_SENDERS }, async (_, first) => {
      const apis = Array.from({ length: validators }, (_item, i) => this.api((first + i) % validators));
      const submitter = new Submitter({ apis });
      while (isRunning && this.nodes.size > 0) {
        const outcome = submitter.submit(builder.build(payment), { timeoutMs: EVENTUALLY.timeout });
        outcomes.push(await outcome.then((it) => it.kind, String));
        do await sleep(LOAD_PAUSE_MS);
        while (isRunning && (await this.lag()) > LAG_MAX);
      }
    });
    return async () => {
      isRunning = false;
      await Promise.all(senders);
      return outcomes;
    };
  }

  async remove(): Promise<void> {
    await Promise.all([...this.nodes.keys()].map((it) => this.stop(it)));
    this.nodes.clear();
    rmSync(this.directory, { recursive: true, force: true });
  }
}
