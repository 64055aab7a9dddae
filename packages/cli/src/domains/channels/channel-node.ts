/** N-460, N-464: a member's node for one channel. Its keys and ports exist from the request, and its home from the invitation. */
import { randomInt } from "node:crypto";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import type { EncryptionKeyPair } from "@touchmark/client/files";
import { newKey } from "@touchmark/client/keys";
import {
  encryptionKeyPathOf,
  listenHostOf,
  peerAddressOf,
  runNodeCommand,
  writeDurably,
} from "@touchmark/client/native";
import { bytesToHex, type Signer } from "@touchmark/core";
import { ledgerSecretToText } from "@touchmark/state";
import type { PeerList } from "@touchmark/tasks/internal";
import type { ChannelAccess, ChannelGenesis, ChannelRequestInput } from "@touchmark/tasks/internal/channels";
import { checkHost, PORTS, parsePortBase } from "../../session/node-address.ts";
import type { Session } from "../../session/session.ts";
import { CliError, EXIT, usageError } from "../../terminal/errors.ts";
import { readJson, writeJson } from "../../terminal/files.ts";
import { objectOf } from "../../terminal/output.ts";

export interface ChannelNodeFlags {
  readonly host?: string;
  readonly portBase?: string;
  readonly insecurePlainKeys?: boolean;
}

interface NodeAddress {
  readonly host: string;
  readonly portBase: number;
}

const KEY_FILE = "validator_key.json";
const LOOPBACK = "127.0.0.1";
/** Default port bases are drawn from 20000, 20010, … 29990, which is below the ephemeral ports. */
const DEFAULT_BASES = { first: 20_000, step: 10, count: 1_000 } as const;
const PORT_ATTEMPTS_MAX = 100;

/**
 * Sets up a member's node in two steps: `describe` chooses the address and creates the keys, and `prepare`
 * creates the home. Both can be repeated. After `prepare`, the validator key exists only in the home.
 */
export class ChannelNode {
  readonly home: string;
  private readonly session: Session;
  private readonly directory: string;

  constructor(session: Session, channel: string) {
    this.session = session;
    this.directory = session.channels.directoryOf(channel);
    this.home = session.channels.nodeHomeOf(channel);
  }

  get isPrepared(): boolean {
    return existsSync(join(this.home, "config"));
  }

  /** The key moves into the home, where `touchmark node recover key` can replace it. */
  get keyFile(): string {
    return this.isPrepared ? join(this.home, "config", KEY_FILE) : join(this.directory, KEY_FILE);
  }

  async signer(): Promise<Signer> {
    return await this.session.keys.validatorSigner(this.keyFile);
  }

  encryptionKeys(): Promise<readonly EncryptionKeyPair[]> {
    return this.session.keys.custodianKeys(this.keyFile);
  }

  /** Chooses the address and creates the keys, unless an earlier call did. */
  async describe(flags: ChannelNodeFlags): Promise<NonNullable<ChannelRequestInput["node"]>> {
    const address = await this.address(flags);
    if (!existsSync(this.keyFile)) {
      await this.session.keys.writeFile(this.keyFile, newKey(), {
        isPlain: flags.insecurePlainKeys === true,
      });
    }
    const { publicKey: encryptionKey } = await this.session.keys.custodianKey(this.keyFile);
    return { signer: await this.signer(), encryptionKey, address: multiaddressOf(address) };
  }

  /** Creates the node's home, or adds the peers to the one that exists. Returns the URL of the node's API. */
  async prepare(genesis: ChannelGenesis, { secret, peers }: ChannelAccess): Promise<string> {
    const address = await this.address({});
    const { publicKey } = await this.signer();
    const others = peers.filter((it) => Buffer.compare(it.key, publicKey) !== 0);

    const genesisFile = join(this.directory, "genesis.json");
    const secretFile = join(this.directory, "ledger.secret");
    if (this.isPrepared) {
      this.addPeers(others);
    } else {
      writeJson(genesisFile, genesis.json);
      writeDurably(secretFile, ledgerSecretToText(secret));
      this.init(["--genesis", genesisFile, "--ledger-secret", secretFile], address, others);
    }

    // S-3: a second copy of the validator key could start a second node that signs conflicting messages.
    const firstKeyFile = join(this.directory, KEY_FILE);
    for (const file of [genesisFile, secretFile, firstKeyFile, encryptionKeyPathOf(firstKeyFile)]) {
      rmSync(file, { force: true });
    }
    return `http://${LOOPBACK}:${address.portBase + PORTS.api}`;
  }

  private init(files: readonly string[], address: NodeAddress, peers: PeerList): void {
    const { host, portBase } = address;
    const failure = runNodeCommand(this.session.io, [
      ...["init", "--home", this.home, ...files, "--validator-key", this.keyFile],
      ...["--port-base", `${portBase}`, "--p2p-announce", multiaddressOf(address)],
      ...["--p2p-host", listenHostOf(host)],
      ...peers.flatMap(({ key, addresses }) => ["--peer", `${bytesToHex(key)}@${addresses.join(",")}`]),
    ]);
    if (failure === undefined) return;
    const advice = "Fix the problem, and repeat the command.";
    throw new CliError("NODE_INIT", EXIT.network, `cannot create the node's home: ${failure}`, advice);
  }

  /** A returning member's node knows only the validators from before it left. */
  private addPeers(peers: PeerList): void {
    const path = join(this.home, "config", "config.toml");
    const config = readFileSync(path, "utf8");
    const tables = peers
      .filter(({ key }) => !config.includes(`key = "${bytesToHex(key)}"`))
      .map(
        ({ key, addresses }) =>
          `\n[[peer]]\nkey = "${bytesToHex(key)}"\naddresses = ${JSON.stringify(addresses)}\n`,
      );
    if (tables.length > 0) writeDurably(path, `${config}${tables.join("")}`);
  }

  private async address(flags: ChannelNodeFlags): Promise<NodeAddress> {
    const path = join(this.directory, "address.json");
    const saved = existsSync(path) ? objectOf(await readJson(this.session.io, path)) : {};
    const host = flags.host ?? (typeof saved["host"] === "string" ? saved["host"] : LOOPBACK);
    checkHost(host);

    const given =
      flags.portBase ?? (typeof saved["portBase"] === "number" ? `${saved["portBase"]}` : undefined);
    const portBase = given === undefined ? await freePortBase() : parsePortBase(given);
    if (host === saved["host"] && portBase === saved["portBase"]) return { host, portBase };

    if (this.isPrepared && existsSync(path)) {
      throw usageError(
        `the node in ${this.home} already has another address`,
        "Omit --host and --port-base. To move the node, edit its config/config.toml.",
      );
    }
    writeDurably(path, `${JSON.stringify({ host, portBase })}\n`);
    return { host, portBase };
  }
}

function multiaddressOf({ host, portBase }: NodeAddress): string {
  return peerAddressOf(host, portBase + PORTS.p2p);
}

/** Random, because members that share a host choose their ports before any of their nodes is listening. */
async function freePortBase(): Promise<number> {
  const { first, step, count } = DEFAULT_BASES;
  for (let attempt = 0; attempt < PORT_ATTEMPTS_MAX; attempt++) {
    const base = first + step * randomInt(count);
    if ((await Promise.all(Object.values(PORTS).map((it) => isFree(base + it)))).every(Boolean)) return base;
  }
  throw usageError("cannot find free ports", "Choose them with --port-base.");
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once("error", () => resolve(false));
    server.listen(port, LOOPBACK, () => server.close(() => resolve(true)));
  });
}
