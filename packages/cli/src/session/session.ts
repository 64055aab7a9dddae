import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import {
  type Api,
  channelGenesisOf,
  currentNodeApi,
  NodeSelector,
  Submitter,
  TransactionBuilder,
} from "@touchmark/client";
import {
  type Checkpoint,
  LightClient,
  readAnchoredSet,
  refreshTrust,
  type TrustPoint,
  trustGenesis,
} from "@touchmark/client/light";
import {
  apiUrlPath,
  becomeUser,
  isNodeHome,
  NATIVE_CRYPTO,
  nativeSignerOf,
  unprivilegedOwnerOf,
} from "@touchmark/client/native";
import { HOUR, MILLISECOND, SECOND } from "@touchmark/core";
import { genesisFormatMismatch, type Op } from "@touchmark/state";
import type { Command } from "commander";
import { CliError, EXIT, usageError } from "../terminal/errors.ts";
import { readJson } from "../terminal/files.ts";
import { parseDuration } from "../terminal/flags.ts";
import type { Io } from "../terminal/io.ts";
import { Output } from "../terminal/output.ts";
import { withChannelFlag } from "./channel-hints.ts";
import { Channels } from "./channels.ts";
import { KeyStore } from "./key-store.ts";
import { type Network, Networks } from "./networks.ts";
import { ReadAccess } from "./read-access.ts";
import { homeTrustStore } from "./trust-store.ts";

export interface GlobalOptions {
  readonly home?: string;
  readonly node?: readonly string[];
  readonly network?: string;
  readonly channel?: string | undefined;
  /** The path of a genesis file. */
  readonly trust?: string;
  readonly json?: boolean;
  readonly csv?: boolean;
  /** Not global. It selects one of several tables for --csv. */
  readonly table?: string;
  readonly passphraseFile?: string;
  readonly timeout?: string;
  readonly apiKeyFile?: string;
  readonly readAs?: string;
  /** Not global, but every command that reads from a node has this flag. */
  readonly as?: string;
  /** Not global, but every command that signs has this flag. */
  readonly dryRun?: boolean;
}

const DEFAULT_NODE_URL = "http://127.0.0.1:7702";
const NODES_MAX = 32;
const DEFAULT_TIMEOUT = "30s";
const TIMEOUT_MAX = HOUR;

let lastVerified: { readonly text: string; readonly point: TrustPoint } | undefined;

/** A genesis has a signature for each participant, so consecutive sessions of one process share the result. */
export function trustPointOf(genesis: unknown): TrustPoint {
  const text = JSON.stringify(genesis);
  if (lastVerified?.text !== text) lastVerified = { text, point: trustGenesis(genesis, NATIVE_CRYPTO) };
  return lastVerified.point;
}

/**
 * The settings and services of one command. Flags override environment variables, which override
 * defaults.
 */
export class Session {
  readonly io: Io;
  /** The directory from --home. It holds the saved networks, and may be a node's home. */
  readonly root: string;
  /** Holds keys, chips and channels. It is `root`, unless the network in use has its own directory. */
  readonly home: string;
  readonly out: Output;
  readonly keys: KeyStore;
  readonly isJson: boolean;
  readonly isCsv: boolean;
  /** The command must not sign a transaction or change a file. */
  readonly isDryRun: boolean;
  readonly timeoutMs: number;
  readonly networks: Networks;
  readonly channels: Channels;
  /** The channel from --channel. Undefined on the main chain. */
  readonly channel: string | undefined;
  /** Holds the journals of this chain's transactions. Each channel has its own. */
  readonly journalHome: string;
  /** The home of this chain's local node. */
  readonly nodeHome: string;
  readonly readAccess: ReadAccess;
  /** The flag that selects the key with which the session signs in. */
  readonly readFlags: { readonly as?: string };
  /** The main-chain session from which this one was derived. */
  private readonly main: Session | undefined;
  readonly options: GlobalOptions;
  private readonly urls: readonly string[];
  private cachedApis: readonly Api[] | undefined;
  private readonly trustFile: string | undefined;
  private readonly network: Network | undefined;
  private cachedTrust: Promise<TrustPoint | undefined> | undefined;
  private cachedLight: LightClient | undefined;

  constructor(io: Io, options: GlobalOptions, main?: Session) {
    const { home, node, json = false, csv = false, table, passphraseFile, timeout, trust } = options;
    // Standard output holds only the CSV, so all other text goes to standard error.
    this.io = csv ? { ...io, out: io.err, isTerminal: false } : io;

    this.root = resolve(home ?? io.env["TOUCHMARK_HOME"] ?? join(io.homeDirectory, ".touchmark"));
    this.networks = new Networks(this.root);
    this.options = options;
    const network = this.networks.find(options.network ?? io.env["TOUCHMARK_NETWORK"]);
    this.home = network?.home ?? this.root;

    this.channels = new Channels(this.home);
    this.channel = options.channel;
    this.network = this.channel === undefined ? network : this.channels.get(this.channel);
    this.journalHome = this.channel === undefined ? this.home : this.channels.directoryOf(this.channel);
    this.nodeHome = this.channel === undefined ? this.root : this.channels.nodeHomeOf(this.channel);

    this.main = main;
    this.trustFile = trust;
    const csvTarget = csv ? { out: io.out, table } : undefined;
    this.out = main?.isCsv === true ? main.out : new Output(this.io, json, csvTarget);
    this.isCsv = csv;
    this.isJson = json;
    this.isDryRun = options.dryRun === true;
    this.keys = main?.keys ?? new KeyStore(io, { home: this.home, passphraseFile, isDryRun: this.isDryRun });

    // The variable names main-chain nodes.
    const fromEnv = this.channel === undefined ? io.env["TOUCHMARK_NODE"] : undefined;
    this.urls = node ?? fromEnv?.split(",").filter((it) => it !== "") ?? this.network?.nodes ?? [];
    if (this.urls.length > NODES_MAX) {
      throw usageError(`more than ${NODES_MAX} nodes given`, "Pass fewer --node flags.");
    }

    this.timeoutMs = Number(
      parseDuration("--timeout", timeout ?? DEFAULT_TIMEOUT, SECOND, TIMEOUT_MAX) / MILLISECOND,
    );

    const { readAs, apiKeyFile } = options;
    const as = readAs ?? options.as ?? io.env["TOUCHMARK_AS"];
    this.readFlags = as === undefined ? {} : { as };
    const { keys, timeoutMs } = this;
    const access = { io, home: this.home, keys, timeoutMs, isJson: json, as, apiKeyFile };
    this.readAccess = new ReadAccess({ ...access, isChannel: this.channel !== undefined });
  }

  /** The same settings on a channel or, without a name, on the main chain. */
  on(channel: string | undefined): Session {
    if (channel === this.channel) return this;
    if (channel === undefined && this.main !== undefined) return this.main;
    // These flags describe this session's chain.
    const { node: _node, trust: _trust, apiKeyFile: _apiKeyFile, ...shared } = this.options;
    return new Session(this.io, { ...shared, channel }, this.channel === undefined ? this : this.main);
  }

  /** A command to suggest, such as `touchmark inbox --channel supply` for "inbox". */
  commandLine(command: string): string {
    return `touchmark ${withChannelFlag(command, this.channel)}`;
  }

  get apis(): readonly Api[] {
    const chainId = async () => (await this.trustedIfValid())?.chainId;
    this.cachedApis ??= this.readAccess.apisFor(
      this.urls.length > 0 ? this.urls : [this.defaultUrl()],
      chainId,
    );
    return this.cachedApis;
  }

  private defaultUrl(): string {
    const { root } = this;
    if (!isNodeHome(root)) return DEFAULT_NODE_URL;
    if (existsSync(apiUrlPath(root))) return readFileSync(apiUrlPath(root), "utf8").trim();
    const advice =
      "Run `touchmark node start` with the same --home, or choose a running node with --node URL.";
    throw new CliError("NODE_STOPPED", EXIT.unreachable, `the node in ${root} has not started yet`, advice);
  }

  /** N-597: continues as the home's owner, who could not use the files that root would create there. */
  leaveRoot(): void {
    if (this.io.isRoot !== true) return;
    const owner = unprivilegedOwnerOf(this.root) ?? unprivilegedOwnerOf(this.home);
    if (owner === undefined) return;
    // Only root can read a service's passphrase file.
    this.keys.configuredPassphrase();
    becomeUser(owner);
  }

  /** N-164: reads from a current node. */
  get api(): Api {
    return currentNodeApi(this.nodeList);
  }

  /** All nodes with the current ones first, for a command that tries them in turn. */
  rankedApis(signal = this.io.interrupted): Promise<readonly Api[]> {
    return NodeSelector.of(this.nodeList).rank(signal);
  }

  private get nodeList() {
    return { apis: this.apis, trusted: () => this.trustedIfValid(), light: NATIVE_CRYPTO };
  }

  /** For a result that must not depend on which node is current, such as a token or a link. */
  get firstApi(): Api {
    const [first] = this.apis;
    if (first === undefined) throw new Error("a session has at least one node");
    return first;
  }

  /** The same settings, reading with this API key if one is given. */
  withApiKeyFile(apiKeyFile: string | undefined): Session {
    return apiKeyFile === undefined ? this : new Session(this.io, { ...this.options, apiKeyFile }, this.main);
  }

  async submitter(): Promise<Submitter> {
    return new Submitter({ apis: this.apis, trusted: await this.trusted() });
  }

  /** Reads proven state from a current node. Undefined if there is no genesis. */
  async light(): Promise<LightClient | undefined> {
    const trusted = await this.trusted();
    this.cachedLight ??= trusted && new LightClient(this.api, trusted, NATIVE_CRYPTO);
    return this.cachedLight;
  }

  /**
   * The trust point from --trust, the saved network or genesis.json in the home, in that order.
   * Undefined if there is no genesis, in which case responses cannot be verified.
   */
  trusted(): Promise<TrustPoint | undefined> {
    this.cachedTrust ??= this.readTrust();
    return this.cachedTrust;
  }

  /** An invalid genesis is reported by the commands that need it, and not as a network error. */
  trustedIfValid(): Promise<TrustPoint | undefined> {
    return this.trusted().catch(() => undefined);
  }

  private async readTrust(): Promise<TrustPoint | undefined> {
    await this.requireOwnMainChain();
    const genesis = await this.readGenesis();
    if (genesis === undefined) return undefined;

    const point = trustPointOf(genesis);
    const saved = this.network?.genesis;
    // The witnesses and the anchor apply only to the saved chain.
    const isSaved =
      saved === genesis ||
      (saved !== undefined &&
        genesisFormatMismatch(saved) === undefined &&
        trustPointOf(saved).chainId === point.chainId);

    const store = homeTrustStore(this.home, point.chainId);
    if (!isSaved) return { ...point, store };
    return { ...point, store, witnesses: this.network?.witnesses, readCheckpoint: () => this.readAnchor() };
  }

  /** Undefined on the main chain. */
  private async readAnchor(): Promise<Checkpoint | undefined> {
    if (this.channel === undefined) return undefined;
    const id = channelGenesisOf(this.channels.get(this.channel).genesis)?.id;
    const main = await this.on(undefined).light();
    return id && main && (await readAnchoredSet(main, id));
  }

  private async readGenesis(): Promise<unknown> {
    if (this.trustFile === undefined && this.network !== undefined) return this.network.genesis;
    const inHome = ["genesis.json", "config/genesis.json"].map((it) => join(this.home, it));
    const file = this.trustFile ?? inHome.find(existsSync);
    return file === undefined ? undefined : await readJson(this.io, file);
  }

  /** Networks that share a home also share its saved channels. */
  private async requireOwnMainChain(): Promise<void> {
    if (this.channel === undefined || this.network?.genesis === undefined) return;
    const expected = channelGenesisOf(this.network.genesis)?.mainChainId;
    const actual = (await this.on(undefined).trusted())?.chainId;
    if (expected === undefined || actual === undefined || expected === actual) return;
    throw usageError(
      `the channel ${this.channel} belongs to the main chain ${expected}, but the network in use is ${actual}`,
      "Choose its network with --network. See `touchmark config network list`.",
    );
  }

  async requireTrusted(): Promise<TrustPoint> {
    const trusted = await this.trusted();
    if (trusted !== undefined) return trusted;
    throw usageError(
      "no genesis to verify against",
      "Start a local network with `touchmark devnet`, save a network with `touchmark config network add`, or pass --trust GENESIS.",
    );
  }

  /** The trust point for verifying a file. A file cannot renew expired trust, so this tries that first. */
  async refreshedTrust(): Promise<TrustPoint> {
    const trusted = await this.requireTrusted();
    await refreshTrust(trusted, NATIVE_CRYPTO);
    return trusted;
  }

  /** The public key in hex. Reading it needs no passphrase. */
  async publicKey(name: string | undefined): Promise<string> {
    return await this.keys.publicKey(this.keyName(name));
  }

  /** The given key name, or the only key if no name is given. */
  keyName(name: string | undefined): string {
    const names = this.keys.namesAtStart();
    const [only] = names;
    const chosen = name ?? this.io.env["TOUCHMARK_AS"] ?? (names.length === 1 ? only : undefined);
    if (chosen !== undefined) return chosen;
    if (only === undefined) throw usageError(`no keys in ${this.home}`, "Run `touchmark key create NAME`.");
    throw usageError(
      `several keys are available: ${names.join(", ")}`,
      "Choose one with --as NAME, or set TOUCHMARK_AS.",
    );
  }

  /**
   * Takes the chain id from the genesis if there is one. A malicious node could otherwise report
   * another chain's id, and so obtain a transaction signed for that chain.
   */
  async chainId(): Promise<string> {
    return (await this.trusted())?.chainId ?? (await this.api.status()).chainId;
  }

  async sign(ops: readonly Op[], { as, chain, ...rest }: SigningOptions) {
    const signer = nativeSignerOf(await this.keys.read(this.keyName(as)));
    const chainId = chain ?? (await this.chainId());
    return new TransactionBuilder({ chainId, signer, ...rest }).build(...ops);
  }
}

export interface SigningOptions
  extends Pick<ConstructorParameters<typeof TransactionBuilder>[0], "for" | "validFor"> {
  /** The name of the signing key. */
  readonly as: string | undefined;
  readonly chain: string | undefined;
}

export interface Privileges {
  /** The command stays root under sudo. It must write nothing to the home before it calls `leaveRoot`. */
  readonly keepsRoot?: boolean;
}

export type SessionOf = (command: Command, privileges?: Privileges) => Session;
