/** Devnets for business tests, and the CLI that runs against them in the test's process. */
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { setTimeout as sleep } from "node:timers/promises";
import { genesisDomains, genesisParameter } from "@touchmark/client";
import { Height, must } from "@touchmark/core";
import {
  Actors,
  createDevnet,
  DevnetChannel,
  DevnetServers,
  DevnetService,
  existingDevnet,
  nodeHome,
  nodeInitialiser,
  serviceUrl,
  setUp,
} from "@touchmark/devnet";
import { ChainReader } from "@touchmark/node/execution/chain-reader";
import { expect, inject, onTestFinished, vi } from "vitest";
import {
  type RunOptions,
  type RunResult,
  realNodeHost,
  TestUser,
} from "../../packages/cli/test/support/test-io.ts";
import { serveApiKeys } from "../../packages/operator/test/admin/api-key-socket.ts";
import { InProcessChain, type NodeEnv } from "../../packages/services/test/in-process-chain.ts";
import { withLog } from "./e2e-record/counter.ts";
import { logOf, PREPARED_CHAINS } from "./e2e-record/record.ts";
import { claimPorts } from "./ports.ts";
import { wordsOf } from "./words.ts";

/**
 * The chain that a devnet starts from. `setup` has the participants with their money, machines and material.
 * `companies` is the same, with the companies' names on the ledger, as after `pnpm start`.
 * `manufacturing` adds the default demo to `setup`. Any other name adds the demo of that name.
 */
type ChainName = "setup" | "companies" | "manufacturing" | (string & {});
type Access = "public" | "members";

const POLL_INTERVAL_MS = 100;
const NEW_BLOCK_TIMEOUT_MS = 120_000;
const INDEX_LOCK_TIMEOUT_MS = 30_000;
/** Just under the default of `outageGap`. */
const CLOCK_STEP_MS = 299_000;
const PORTS_PER_NODE = 10;
const CONFIRMATIONS = ["y", "y", "y"];
/** The file in a devnet's home with the output of the command that prepared its chain. */
export const PREPARATION_LOG = "logs/preparation.txt";

function runDevnetCommand(
  user: TestUser,
  flags: readonly string[],
  options: RunOptions = {},
): Promise<RunResult> {
  return user.runIn({ hasRealNodes: true, ...options }, "devnet", ...flags);
}

/** A devnet, and the commands that run against it in this process. */
export class TestDevnet {
  /** The devnet's directory, which is also the home of its commands. */
  readonly home: string;
  /** The node's API. */
  readonly url: string;
  /** Runs tasks as the devnet's participants, which is faster than the CLI. */
  readonly actors: Actors;
  /** The registrar's and the issuer's servers. A test that needs them calls `servers.start()`. */
  readonly servers: DevnetServers;
  /** Set after `startInProcess`. */
  protected chain: InProcessChain | undefined;
  private readonly user = new TestUser(inject("runDirectory"));
  private readonly nodeEnv: NodeEnv;
  /** `stop` runs these in reverse order. */
  private readonly cleanups: (() => unknown)[] = [];

  constructor(home: string, nodeEnv: NodeEnv = {}) {
    const devnet = existingDevnet(home);
    this.home = home;
    this.url = `http://127.0.0.1:${devnet.portBase + 2}`;
    this.actors = new Actors(devnet, new AbortController().signal);
    this.servers = new DevnetServers(this.actors);
    this.nodeEnv = nodeEnv;
  }

  /** Runs a `touchmark` command, and confirms its summaries unless `options.typed` says otherwise. */
  attempt(line: string, options: RunOptions = {}): Promise<RunResult> {
    const env = { TOUCHMARK_HOME: this.home, TOUCHMARK_NODE: this.url, ...options.env };
    return this.user.runIn({ typed: CONFIRMATIONS, hasRealNodes: true, ...options, env }, ...wordsOf(line));
  }

  /** Runs a command that must succeed. Returns its standard error and standard output. */
  async run(line: string, options?: RunOptions): Promise<string> {
    const { out, err } = await this.succeed(line, options);
    return `${err}${out}`;
  }

  /** Runs a command that must fail. Returns its standard error. */
  async failure(line: string, options?: RunOptions): Promise<string> {
    const { code, out, err } = await this.attempt(line, options);
    if (code === 0) throw new Error(`touchmark ${line}\nsucceeded, but should have failed:\n${out}`);
    return err;
  }

  /** Runs a command with `--json`, and returns the last value that it printed. */
  async json<T = Record<string, string>>(line: string, options?: RunOptions): Promise<T> {
    const { out } = await this.succeed(`${line} --json`, options);
    return JSON.parse(out.trim().split("\n").at(-1) ?? "");
  }

  /** The id on a unit's label, which anyone but a party needs in place of its serial number. */
  async labelOf(serial: string, maker = "mia"): Promise<string> {
    return (await this.json<{ id: string }>(`unit show ${serial} --as ${maker}`)).id;
  }

  private async succeed(line: string, options?: RunOptions): Promise<RunResult> {
    const result = await this.attempt(line, options);
    if (result.code === 0) return result;
    throw new Error(`touchmark ${line}\nexited with ${result.code}:\n${result.out}${result.err}`);
  }

  /** Runs the chain in this process, without consensus. It has no log, metrics or admin socket. */
  async startInProcess(env = this.nodeEnv): Promise<void> {
    const { devnet } = this.actors;
    const homes = devnet.keys.map((_, index) => nodeHome(devnet, index));
    this.chain = await InProcessChain.start(homes, env, (cleanup) => this.cleanups.push(cleanup));
  }

  /** Makes the in-process node answer as if it had pruned the blocks in which a lot was split and despatched. */
  pruneDespatches(lot: string): void {
    const path = join(nodeHome(this.actors.devnet, 0), "data", "index.sqlite");
    using index = new DatabaseSync(path, { timeout: INDEX_LOCK_TIMEOUT_MS });
    const outflows = "source = :lot OR source IN (SELECT target FROM flows WHERE source = :lot)";
    index.prepare(`DELETE FROM flows WHERE ${outflows}`).run({ lot });

    const first = vi.spyOn(ChainReader.prototype, "first", "get").mockReturnValue(Height.of(2));
    onTestFinished(() => first.mockRestore());
  }

  /** Moves a faked clock in steps, with a block after each. L-54: a single long gap would postpone deadlines. */
  async advanceClock(ms: number): Promise<void> {
    const chain = must(this.chain, "a chain in this process");
    chain.runTimers();
    for (let left = ms; left > 0; left -= CLOCK_STEP_MS) {
      vi.setSystemTime(Date.now() + Math.min(left, CLOCK_STEP_MS));
      chain.runTimers();
    }
    await chain.waitForIndex();
  }

  /** Like `startInProcess`, with the service that gives the web app the participants' keys. */
  async startForBrowser(): Promise<void> {
    const channel = new DevnetChannel(realNodeHost(), this.actors);
    const service = new DevnetService(this.actors, channel, this.servers);
    await service.listen();
    this.cleanups.push(() => service.close());
    await this.startInProcess({ TOUCHMARK_WEB_DEVNET_SERVICE: serviceUrl(this.actors.devnet) });
    service.isReady = true;
  }

  /** Like `startForBrowser`, with an admin socket for API keys. A demo needs both. */
  async startForOperator(): Promise<void> {
    await this.startForBrowser();
    const listener = await serveApiKeys(nodeHome(this.actors.devnet, 0), (it) => this.chain?.setApiKeys(it));
    this.cleanups.push(() => listener.close());
  }

  /** Runs `touchmark devnet` with these flags, which starts node processes. Returns its output so far. */
  start(...flags: readonly string[]): Promise<string> {
    const interrupt = new AbortController();
    return new Promise((resolve, reject) => {
      let output = "";
      const onOut = (text: string) => {
        output += text;
        if (text.includes("Press Ctrl-C")) resolve(output);
      };
      const options = { interrupted: interrupt.signal, onOut, env: this.nodeEnv };
      const ended = runDevnetCommand(this.user, ["--home", this.home, "--no-servers", ...flags], options);
      this.cleanups.push(
        () => ended,
        () => interrupt.abort("SIGINT"),
      );
      ended.then(({ out, err }) => reject(new Error(`the devnet exited:\n${out}${err}`)), reject);
    });
  }

  async stop(): Promise<void> {
    await this.servers.stop();
    const failures = this.chain?.failures.splice(0) ?? [];
    for (const cleanup of this.cleanups.splice(0).reverse()) await cleanup();
    expect(failures, "internal errors of the node").toEqual([]);
  }
}

/** A new directory that is removed at the end of the run. Its name is short, because socket paths have a limit. */
export function scratchDirectory(): string {
  return mkdtempSync(join(inject("runDirectory"), "s-"));
}

/** Writes a file in a new scratch directory, and returns its path. */
export function scratchFile(name: string, content: string | Uint8Array): string {
  const path = join(scratchDirectory(), name);
  writeFileSync(path, content);
  return path;
}

function replaceIn(path: string, pattern: RegExp, replacement: string): void {
  writeFileSync(path, readFileSync(path, "utf8").replace(pattern, replacement));
}

/** Copies a stopped devnet, and moves the copy to free ports. */
async function copyDevnet(source: string, home: string): Promise<void> {
  cpSync(source, home, { recursive: true });
  const portBase = await claimPorts();
  const settings = join(home, "devnet.json");
  writeFileSync(settings, JSON.stringify({ ...JSON.parse(readFileSync(settings, "utf8")), portBase }));
  const networks = join(home, "networks.json");
  if (existsSync(networks)) replaceIn(networks, /127\.0\.0\.1:\d+/, `127.0.0.1:${portBase + 2}`);
  for (const index of existingDevnet(home).keys.keys()) {
    const config = join(home, `node-${index}/config/config.toml`);
    replaceIn(config, /^port-base = .*/m, `port-base = ${portBase + PORTS_PER_NODE * index}`);
  }
}

/** Fills the home with what the chain starts from, and returns the flags of the command that completes it. */
async function beginChain(name: ChainName, access: Access, home: string): Promise<readonly string[]> {
  if (name === "setup")
    return ["--validators", "1", "--access", access, "--port-base", `${await claimPorts()}`];

  if (name === "companies") {
    const plan = { directory: home, validators: 1, access, portBase: await claimPorts() };
    await createDevnet({ ...plan, isDemo: true }, nodeInitialiser(realNodeHost()));
    return [];
  }

  await copyDevnet(await preparedChain("setup", access), home);
  return name === "manufacturing" ? ["--demo"] : ["--demo", name];
}

async function buildChain(name: ChainName, access: Access, home: string): Promise<void> {
  const flags = await beginChain(name, access, home);
  const user = new TestUser(inject("runDirectory"));
  const { code, out, err } = await runDevnetCommand(user, ["--home", home, "--exit", ...flags]);
  if (code !== 0) throw new Error(`cannot prepare the chain ${name}:\n${out}${err}`);
  writeFileSync(join(home, PREPARATION_LOG), out);
}

/**
 * Returns the directory of a stopped devnet. The first worker that needs a chain builds it, and the others wait.
 * TEST_CHAINS names a directory that keeps the chains between runs.
 */
async function preparedChain(
  chain: ChainName,
  access: Access,
  build = (home: string) => buildChain(chain, access, home),
): Promise<string> {
  const name = access === "public" ? `${chain}-public` : chain;
  const chains = process.env["TEST_CHAINS"] ?? inject("runDirectory");
  const directory = join(chains, `chain-${name}`);
  const lock = join(inject("runDirectory"), `building-${name}`);
  while (!existsSync(directory)) {
    // A recursive mkdir returns undefined if the directory already exists.
    if (mkdirSync(lock, { recursive: true }) === undefined) {
      await sleep(POLL_INTERVAL_MS);
      continue;
    }
    try {
      if (existsSync(directory)) break;
      const home = join(scratchDirectory(), "net");
      await withLog(logOf(inject("runDirectory"), PREPARED_CHAINS), () => build(home));
      mkdirSync(chains, { recursive: true });
      // TEST_CHAINS can be on another file system. The rename marks the chain as complete.
      cpSync(home, `${directory}.new`, { recursive: true });
      renameSync(`${directory}.new`, directory);
    } finally {
      rmSync(lock, { recursive: true, force: true });
    }
  }
  return directory;
}

/** A copy of a prepared chain that has not been started. */
export async function stoppedDevnet(
  chain: ChainName = "setup",
  access: Access = "members",
  nodeEnv: NodeEnv = {},
): Promise<TestDevnet> {
  const home = join(scratchDirectory(), "net");
  await copyDevnet(await preparedChain(chain, access), home);
  return new TestDevnet(home, nodeEnv);
}

/** Starts a copy of a prepared chain on a real node, for tests that need the node process. Stop it afterwards. */
export async function privateDevnet(...args: Parameters<typeof stoppedDevnet>): Promise<TestDevnet> {
  const devnet = await stoppedDevnet(...args);
  await devnet.start();
  // A light client rejects the last block of a chain that was prepared minutes ago. The node soon adds a new one.
  const { light } = await devnet.actors.as("alice");
  await vi.waitFor(() => light.readHead(), { timeout: NEW_BLOCK_TIMEOUT_MS, interval: POLL_INTERVAL_MS });
  return devnet;
}

/** Starts a copy of a prepared chain in this process. Business tests use it. Stop it afterwards. */
export async function inProcessDevnet(...args: Parameters<typeof stoppedDevnet>): Promise<TestDevnet> {
  const devnet = await stoppedDevnet(...args);
  await devnet.startInProcess();
  return devnet;
}

/** Like `inProcessDevnet`, for a test of the web app. Stop it afterwards. */
export async function browserDevnet(chain?: ChainName): Promise<TestDevnet> {
  const devnet = await stoppedDevnet(chain);
  await devnet.startForBrowser();
  return devnet;
}

/** Like `inProcessDevnet`, for a test that runs a demo or issues an API key. Stop it afterwards. */
export async function operatorDevnet(chain?: ChainName): Promise<TestDevnet> {
  const devnet = await stoppedDevnet(chain);
  await devnet.startForOperator();
  return devnet;
}

/** The home of a stopped devnet for a story. It is like the `setup` chain, but it runs only in the test's process. */
export async function storyHome(validators: number, preset = "all"): Promise<string> {
  const prepared = await preparedChain(`story-${validators}-${preset}`, "members", async (directory) => {
    const domains = genesisDomains(preset);
    const plan = { directory, validators, domains, portBase: await claimPorts(), access: "members" } as const;
    // L-54: a story skips days with one block. With this parameter, the gap does not extend deadlines.
    await createDevnet(plan, nodeInitialiser(realNodeHost()), [genesisParameter("outageGap", "36500d")]);
    const devnet = new TestDevnet(directory);
    await devnet.startInProcess();
    await setUp(devnet.actors).finally(() => devnet.stop());
  });
  const home = join(scratchDirectory(), "net");
  await copyDevnet(prepared, home);
  return home;
}
