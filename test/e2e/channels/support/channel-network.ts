import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Io, run } from "@touchmark/cli";
import { Amount, type Id } from "@touchmark/core";
import {
  Actors,
  apiUrl,
  type Devnet,
  DevnetChannel,
  giveMoney,
  NodeProcesses,
  openDevnet,
} from "@touchmark/devnet";
import { realNodeHost } from "../../../../packages/cli/test/support/test-io.ts";
import { claimPorts } from "../../../support/ports.ts";

const POLL_MS = 100;
/** 10,000 EUR. */
const STARTING_BALANCE = Amount.of(1_000_000);

interface ChannelNetworkOptions {
  /** The members are mia, max and sue, in that order. Each runs a node. The default is 1. */
  readonly members?: number;
  /** The number of main-chain validators. The default is 1. */
  readonly validators?: number;
  readonly access?: Devnet["access"];
  /** Runs after the main chain's homes have been created, and before its nodes start. */
  readonly configure?: (main: Devnet) => Promise<void>;
}

/**
 * A main chain and its channel `supply`, on real nodes and without a relayer. The members have
 * money on the main chain. For the CLI, pass `--home` with `home`, and `--node` with the main chain's URL.
 */
export class ChannelNetwork {
  readonly home: string;
  /** Clients on the main chain. */
  readonly main: Actors;
  readonly nodes: DevnetChannel;
  private readonly io: Io;
  private mainNodes: NodeProcesses | undefined;

  private constructor(io: Io, devnet: Devnet, members: number) {
    this.io = io;
    this.home = devnet.directory;
    this.main = new Actors(devnet, io.interrupted);
    this.nodes = new DevnetChannel(io, this.main, { size: members, relays: false });
  }

  static async start({
    members = 1,
    validators = 1,
    access,
    configure,
  }: ChannelNetworkOptions = {}): Promise<ChannelNetwork> {
    const directory = mkdtempSync(join(tmpdir(), "touchmark-channel-"));
    const io = silentIo(directory);
    const devnet = await openDevnet(io, { directory, validators, portBase: await claimPorts(), access });
    const network = new ChannelNetwork(io, devnet, members);
    try {
      await configure?.(devnet);
      await network.startMain(validators);
      const accounts = ["mia", "max", "sue"].map((it) => network.main.account(it));
      await Promise.all([network.channel(), giveMoney(network.main, accounts, STARTING_BALANCE)]);
      return network;
    } catch (error) {
      await network.close();
      throw error;
    }
  }

  /** The URL of the first main-chain node. */
  get url(): string {
    return apiUrl(this.main.devnet, 0);
  }

  get id(): Id<"chan"> {
    return this.nodes.id;
  }

  /** Clients in the channel. Starts the channel's nodes again after `nodes.stop()`. */
  channel(): Promise<Actors> {
    return this.nodes.start();
  }

  /** Runs a command in this process. Its output includes standard error. */
  async touchmark(line: string, interrupted = this.io.interrupted) {
    let out = "";
    const write = (text: string) => {
      out += text;
    };
    const env = { TOUCHMARK_NODE: (await this.main.as("mia")).api.url };
    const io = { ...this.io, out: write, err: write, env, interrupted };
    const code = await run(["--home", this.home, ...line.split(" ")], io);
    return { code, out };
  }

  /** Starts the first `validators` nodes of the main chain. */
  async startMain(validators: number): Promise<void> {
    this.mainNodes = new NodeProcesses(this.io, { ...this.main.devnet, validators });
    const nodes = this.mainNodes;
    // Not `waitUntilHealthy`, because a validator that a test has removed no longer connects.
    while ((await nodes.statuses()).includes(undefined)) {
      nodes.failed.throwIfAborted();
      await sleep(POLL_MS);
    }
  }

  async stopMain(): Promise<void> {
    const { mainNodes } = this;
    this.mainNodes = undefined;
    await mainNodes?.stop();
  }

  async close(): Promise<void> {
    await Promise.allSettled([this.nodes.stop(), this.stopMain()]);
    rmSync(this.home, { recursive: true, force: true });
  }
}

export function silentIo(homeDirectory: string): Io {
  const none = () => Promise.resolve(undefined);
  return {
    out: () => undefined,
    err: () => undefined,
    flush: none,
    env: process.env,
    homeDirectory,
    isTerminal: false,
    readInput: () => Promise.resolve(new Uint8Array()),
    promptHidden: none,
    confirm: none,
    nodeBinary: realNodeHost().nodeBinary,
    interrupted: new AbortController().signal,
  };
}
