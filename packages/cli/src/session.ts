import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import {
  Api,
  type Op,
  type SecretKey,
  Submitter,
  signerOf,
  TransactionBuilder,
  type TrustPoint,
  trustGenesis,
} from "@touchmark/client";
import { usage } from "./cli-error.ts";
import { readJson } from "./input.ts";
import type { Io } from "./io.ts";
import { KeyStore } from "./key-store.ts";
import { type Network, Networks } from "./networks.ts";
import { Output } from "./output.ts";

/** The options that every command has. */
export interface GlobalOptions {
  readonly home?: string;
  readonly node?: readonly string[];
  readonly network?: string;
  /** A genesis file. */
  readonly trust?: string;
  readonly json?: boolean;
  readonly passphraseFile?: string;
  readonly timeout?: string;
}

const NODE_STANDARD = "http://127.0.0.1:7702";
const NODES_MAX = 32;
const TIMEOUT_SECONDS = 30;
const TIMEOUT_SECONDS_MAX = 3_600;

function homeOf(io: Io, flag: string | undefined): string {
  return resolve(flag ?? io.env["TOUCHMARK_HOME"] ?? join(io.homeDirectory, ".touchmark"));
}

/** N-90: what a command works with; flags go before variables, variables before the standard. */
export class Session {
  readonly io: Io;
  readonly home: string;
  readonly out: Output;
  readonly keys: KeyStore;
  readonly isJson: boolean;
  readonly timeoutMs: number;
  readonly networks: Networks;
  private readonly urls: readonly string[];
  private readonly trustFile: string | undefined;
  private readonly network: Network | undefined;

  constructor(io: Io, options: GlobalOptions) {
    const { home, node, json = false, passphraseFile, timeout, trust } = options;
    this.io = io;
    this.home = homeOf(io, home);
    this.networks = new Networks(this.home);
    this.network = this.networks.find(options.network ?? io.env["TOUCHMARK_NETWORK"]);
    this.trustFile = trust;
    this.out = new Output(io, json);
    this.isJson = json;
    this.keys = new KeyStore(io, { home: this.home, passphraseFile });
    const said =
      node ?? io.env["TOUCHMARK_NODE"]?.split(",").filter((it) => it !== "") ?? this.network?.nodes ?? [];
    this.urls = said.length === 0 ? [NODE_STANDARD] : said;
    if (this.urls.length > NODES_MAX) throw usage(`at most ${NODES_MAX} nodes`, "name fewer with --node");
    this.timeoutMs =
      1_000 * wholeNumber("--timeout", timeout ?? `${TIMEOUT_SECONDS}`, 1, TIMEOUT_SECONDS_MAX);
  }

  get apis(): readonly Api[] {
    return this.urls.map((url) => new Api({ url, timeoutMs: this.timeoutMs }));
  }

  /** The first node: the one that is asked. */
  get api(): Api {
    const [url = NODE_STANDARD] = this.urls;
    return new Api({ url, timeoutMs: this.timeoutMs });
  }

  get submitter(): Submitter {
    return new Submitter({ apis: this.apis });
  }

  /**
   * N-125: the set of validators that is believed: of the genesis that was named, the network's, or the one in the home.
   * Nothing where there is none: then a node's word is all there is.
   */
  async trusted(): Promise<TrustPoint | undefined> {
    const ofHome = join(this.home, "genesis.json");
    if (this.trustFile === undefined && this.network?.genesis !== undefined)
      return trustGenesis(this.network.genesis);
    const file = this.trustFile ?? (existsSync(ofHome) ? ofHome : undefined);
    return file === undefined ? undefined : trustGenesis(await readJson(this.io, file));
  }

  /** The same, where nothing can be said without it. */
  async mustTrust(): Promise<TrustPoint> {
    const trusted = await this.trusted();
    if (trusted !== undefined) return trusted;
    throw usage("by which genesis is it verified?", "name it with --trust GENESIS, or in a network");
  }

  /** The key of this name; without one the only key that there is. */
  async key(name: string | undefined): Promise<SecretKey> {
    return await this.keys.read(this.keyName(name));
  }

  /** In hexadecimal; needs no passphrase. */
  async publicKey(name: string | undefined): Promise<string> {
    return await this.keys.publicKey(this.keyName(name));
  }

  private keyName(name: string | undefined): string {
    const names = this.keys.names();
    const [only] = names;
    const chosen = name ?? (names.length === 1 ? only : undefined);
    if (chosen !== undefined) return chosen;
    throw usage(
      names.length === 0 ? `there is no key in ${this.home}` : `which key? There are ${names.join(", ")}`,
      names.length === 0 ? "touchmark key new NAME makes one" : "name it with --as NAME",
    );
  }

  /** N-125: whose genesis is known signs for that chain, whatever a node says it is. */
  async chainId(): Promise<string> {
    const known = this.network?.genesis === undefined ? undefined : trustGenesis(this.network.genesis);
    return known?.chainId ?? (await this.api.status()).chainId;
  }

  /** Signs once, for the chain that the caller says, if it does. */
  async sign(ops: readonly Op[], { as, chain, ...rest }: SigningOptions) {
    const signer = signerOf(await this.key(as));
    const chainId = chain ?? (await this.chainId());
    return new TransactionBuilder({ chainId, signer, ...rest }).build(...ops);
  }
}

export interface SigningOptions
  extends Pick<ConstructorParameters<typeof TransactionBuilder>[0], "for" | "validFor"> {
  /** The name of the key that signs. */
  readonly as: string | undefined;
  readonly chain: string | undefined;
}

export function wholeNumber(what: string, text: string, least: number, most: number): number {
  const value = /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN;
  if (value >= least && value <= most) return value;
  throw usage(
    `${what} is a whole number from ${least} to ${most}, not ${JSON.stringify(text)}`,
    `say ${what} ${least}`,
  );
}
