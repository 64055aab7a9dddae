import { once } from "node:events";
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { type DraftPlan, defaultGenesisTime, GenesisDraft, InputError } from "@touchmark/client";
import { newEncryptionKeyPair } from "@touchmark/client/files";
import { newKey, newLedgerSecret } from "@touchmark/client/keys";
import {
  addEncryptionKey,
  createDirectory,
  DEVNET_FILE,
  encryptionKeyPathOf,
  type NodeHost,
  nativeSignerOf,
  nodeEnv,
  peerAddressOf,
  runNodeCommand,
  writeKeyFile,
} from "@touchmark/client/native";
import { bytesToHex, idToText, type Json, must, type SecretKey } from "@touchmark/core";
import { genesisFormatMismatch, ledgerSecretToText, type Role } from "@touchmark/state";
import {
  draftFromRequests,
  hasValidator,
  parseFounderRequest,
  signFounderRequest,
  signOperatorRequest,
} from "@touchmark/tasks/internal/governance";
import type { Founder } from "./companies.ts";
import { DevnetError } from "./errors.ts";
import { listenOnLoopback } from "./listen.ts";

/** The values of a node's `api.access` setting. */
export const ACCESS_MODES = ["public", "members"] as const;
export type Access = (typeof ACCESS_MODES)[number];

/**
 * A local test network. Its directory holds the genesis, the ledger secret, every participant's
 * unencrypted key and a home directory for each node.
 */
export interface Devnet {
  readonly directory: string;
  readonly chainId: string;
  readonly portBase: number;
  readonly validators: number;
  readonly access: Access;
  /** The validators' public keys in hex. */
  readonly keys: readonly string[];
  readonly followerKey: string;
  /** Account ids by key name, and that of the community fund as `fund`. */
  readonly accounts: Readonly<Record<string, string>>;
}

export interface DevnetPlan {
  readonly directory: string;
  readonly validators: number | undefined;
  readonly portBase: number | undefined;
  readonly access: Access | undefined;
  /** From `genesisDomains`. The default is all optional domains. */
  readonly domains?: readonly string[] | undefined;
  /** A new ledger then has the companies' names instead of the keys' names, and its validators' operators have roles. */
  readonly isDemo?: boolean;
}

const FOLLOWER = "follower";
const SECRET_FILE = "genesis.secret";
export const DEFAULT_VALIDATORS = 4;
export const DEFAULT_PORT_BASE = 7_700;
const PORT_STRIDE = 10;

const FOLLOWERS_MAX = 8;

export const CHANNEL_NAME = "supply";
export const CURRENCY = "EUR";
export const CURRENCY_DECIMALS = 2;

/** A validator's position, or the follower. */
type NodeIndex = number | typeof FOLLOWER;

export function nodeHome({ directory }: Pick<Devnet, "directory">, index: NodeIndex): string {
  return join(directory, `node-${index}`);
}

/** Nodes share a compile cache, which halves their startup time. */
export function devnetEnv(host: Pick<NodeHost, "env">, directory: string): Record<string, string> {
  return { NODE_COMPILE_CACHE: join(directory, "compiled"), ...nodeEnv(host) };
}

export function apiUrl({ portBase }: Pick<Devnet, "portBase">, index: number): string {
  return `http://127.0.0.1:${portBase + PORT_STRIDE * index + 2}`;
}

/** The ports of the devnet's channel follow those of the validators and the follower. */
export function channelPortBase({ portBase, validators }: Devnet): number {
  return portBase + PORT_STRIDE * (validators + 1);
}

/** The ports in the ranges of the first two nodes that a node does not use. */
const SERVICE_PORT_OFFSETS = {
  registrar: 4,
  issuer: 5,
  smtp: 6,
  mailViewer: 7,
  testBank: 8,
  service: 9,
  makerPrivate: 14,
  maker: 15,
  registrarPrivate: 16,
  issuerPrivate: 17,
} as const;

export type ServiceName = keyof typeof SERVICE_PORT_OFFSETS;

export function servicePort({ portBase }: Pick<Devnet, "portBase">, name: ServiceName): number {
  return portBase + SERVICE_PORT_OFFSETS[name];
}

/** A node listens for peers, API requests and metrics requests. */
const NODE_PORT_OFFSETS = [1, 2, 3];

/** Call this before creating a devnet, because its ports cannot change afterwards. */
export async function requireFreePorts(
  { portBase = DEFAULT_PORT_BASE, validators = DEFAULT_VALIDATORS }: DevnetPlan,
  services: readonly ServiceName[],
): Promise<void> {
  const nodePorts = Array.from({ length: validators }, (_, index) =>
    NODE_PORT_OFFSETS.map((offset) => portBase + PORT_STRIDE * index + offset),
  );
  for (const port of [...nodePorts.flat(), ...services.map((it) => servicePort({ portBase }, it))]) {
    const server = createServer((socket) => socket.destroy());
    await listenOnLoopback(server, port);
    await once(server.close(), "close");
  }
}

export function serviceUrl(devnet: Pick<Devnet, "portBase">): string {
  return `http://127.0.0.1:${servicePort(devnet, "service")}`;
}

/** The node's address for a browser. A passkey is bound to a host name, so an IP address cannot have one. */
export function webUrl(devnet: Pick<Devnet, "portBase">, index: number): string {
  return apiUrl(devnet, index).replace("127.0.0.1", "localhost");
}

export function testBankUrl(devnet: Pick<Devnet, "portBase">): string {
  return `http://localhost:${servicePort(devnet, "testBank")}`;
}

export function mailViewerUrl(devnet: Pick<Devnet, "portBase">): string {
  return `http://localhost:${servicePort(devnet, "mailViewer")}`;
}

export function metricsUrl({ portBase }: Pick<Devnet, "portBase">, index: number): string {
  return `http://127.0.0.1:${portBase + PORT_STRIDE * index + 3}/metrics`;
}

function readGenesis(directory: string): unknown {
  return JSON.parse(readFileSync(join(directory, "genesis.json"), "utf8"));
}

/** A vote may have enabled more domains since. */
export function foundingDomains(directory: string): readonly string[] {
  return GenesisDraft.parse(readGenesis(directory)).domains;
}

function requireFormat(directory: string): void {
  const mismatch = genesisFormatMismatch(readGenesis(directory));
  if (mismatch !== undefined) {
    throw new InputError(
      `cannot use the devnet in ${directory}: ${mismatch}`,
      "To create a new devnet, move or delete the directory, or choose another with --home.",
    );
  }
}

/** The devnet in the plan's directory, if there is one. Throws if it differs from the plan. */
export function findDevnet(plan: DevnetPlan): Devnet | undefined {
  return existsSync(join(plan.directory, DEVNET_FILE)) ? loadDevnet(plan) : undefined;
}

function loadDevnet({ directory, validators, portBase, access, domains }: DevnetPlan): Devnet {
  const found: unknown = JSON.parse(readFileSync(join(directory, DEVNET_FILE), "utf8"));
  if (!isDevnet(found)) {
    throw new InputError(
      `${join(directory, DEVNET_FILE)} is corrupt`,
      "Delete the directory, or choose another with --home.",
    );
  }
  requireFormat(directory);

  const conflicts = (requested: number | undefined, actual: number) =>
    requested !== undefined && requested !== actual;
  if (conflicts(validators, found.validators) || conflicts(portBase, found.portBase)) {
    const summary = `${found.validators} validators and port base ${found.portBase}`;
    throw new InputError(
      `the devnet in ${directory} already has ${summary}`,
      "Omit --validators and --port-base, or choose another directory with --home.",
    );
  }
  if (access !== undefined && access !== found.access) {
    throw new InputError(
      `the devnet in ${directory} already has ${found.access} access`,
      "Omit --access, or choose another directory with --home.",
    );
  }
  if (domains !== undefined && domains.join() !== foundingDomains(directory).join()) {
    throw new InputError(
      `the network in ${directory} was created with other optional domains: ${foundingDomains(directory).join(", ") || "none"}`,
      "Omit --domains to keep them, or use another directory for a new network.",
    );
  }

  return { ...found, directory };
}

function isDevnet(value: unknown): value is Devnet {
  if (typeof value !== "object" || value === null) return false;
  const hasFields = "chainId" in value && "portBase" in value && "validators" in value && "keys" in value;
  return hasFields && typeof value.portBase === "number" && typeof value.validators === "number";
}

interface ChainPlan extends Pick<Devnet, "directory" | "portBase" | "access"> {
  readonly people: readonly (Founder & { readonly secret: SecretKey })[];
  /** The names of the participants that operate the validators, in the order of `people`. */
  readonly operators: readonly string[];
}

type GenesisTerms = Omit<DraftPlan, "secret" | "time">;

/** Saves a participant's keys, and signs its request as `touchmark node setup request` would. */
async function saveKeysAndSignRequest(
  { name, profile, roles, secret }: ChainPlan["people"][number],
  { directory, portBase, operators }: ChainPlan,
  terms: GenesisTerms,
): Promise<Json> {
  await writePlain(join(directory, "keys", name), secret);

  const currenciesAs = (role: Role) => (roles.includes(role) ? terms.currencies.map((it) => it.code) : []);
  const offices = { issues: currenciesAs("issuer"), attests: currenciesAs("attestor") };
  const details = { network: terms.name, ...profile, legalId: `devnet ${name}`, roles, ...offices };
  const account = nativeSignerOf(secret);
  const index = operators.indexOf(name);
  if (index < 0) return signFounderRequest(details, { account });

  const path = join(directory, "validators", `${index}`);
  const validator = newKey();
  const encryption = newEncryptionKeyPair();
  await writePlain(path, validator);
  await addEncryptionKey(encryptionKeyPathOf(`${path}.json`), encryption);

  // A devnet's nodes register no recovery key, so this one is not saved.
  const keys = { account, validator: nativeSignerOf(validator), recovery: nativeSignerOf(newKey()) };
  return signOperatorRequest(
    { ...details, address: loopbackAddress(portBase, index) },
    { ...keys, encryptionKey: encryption.publicKey },
  );
}

function loopbackAddress(portBase: number, index: number): string {
  return peerAddressOf("127.0.0.1", portBase + PORT_STRIDE * index + 1);
}

/** Creates the keys, the genesis and the node homes of a devnet or of its channel. */
export async function createChain(
  initialise: NodeInitialiser,
  plan: ChainPlan,
  terms: GenesisTerms,
): Promise<Devnet> {
  const { directory, portBase, access, people, operators } = plan;
  const marker = join(directory, "nodes.new");
  for (const name of ["keys", "validators", "logs"]) createDirectory(join(directory, name));
  writeFileSync(marker, "");
  const requests = await Promise.all(
    people.map(async (it) => parseFounderRequest(await saveKeysAndSignRequest(it, plan, terms), it.name)),
  );
  const secret = newLedgerSecret();
  writeFileSync(join(directory, SECRET_FILE), ledgerSecretToText(secret), { mode: 0o600 });
  const draft = draftFromRequests(requests, { ...terms, secret, time: defaultGenesisTime() });
  const genesis = draft.inspect();
  writeFileSync(join(directory, "genesis.json"), `${JSON.stringify(draft.json)}\n`);
  const keys = requests.filter(hasValidator).map((it) => bytesToHex(it.validatorKey));
  const follower = newKey();
  await writePlain(join(directory, "validators", FOLLOWER), follower);
  const followerKey = bytesToHex(nativeSignerOf(follower).publicKey);
  const network = { directory, portBase, access, keys };
  for (const index of keys.keys()) initialise(network, index);

  const keyNames = new Map<string | undefined, string>(people.map((it) => [it.profile.name, it.name]));
  const accounts = Object.fromEntries(
    genesis.accounts.map(({ id, record }) => [
      record.status === "FUND" ? "fund" : must(keyNames.get(record.name), "the founder's key"),
      idToText("acct", id),
    ]),
  );
  const validators = operators.length;
  const devnet = { chainId: genesis.chainId, portBase, validators, access, keys, followerKey, accounts };
  writeFileSync(marker, `${JSON.stringify(devnet, undefined, 2)}\n`);
  // The rename marks the devnet as complete.
  renameSync(marker, join(directory, DEVNET_FILE));
  return { ...devnet, directory };
}

function writePlain(path: string, secret: SecretKey): Promise<void> {
  return writeKeyFile(`${path}.json`, secret, undefined);
}

/** The devnet in a directory, which must exist. */
export function existingDevnet(directory: string): Devnet {
  if (!existsSync(join(directory, DEVNET_FILE))) {
    throw new InputError(`there is no devnet in ${directory}`, "Start one with `touchmark devnet`.");
  }
  return loadDevnet({ directory, validators: undefined, portBase: undefined, access: undefined });
}

/** Returns the follower's home, and creates it on first use. By default, its ports follow the validators' ports. */
export function openFollower(host: NodeHost, devnet: Devnet, portBase: number | undefined): string {
  const home = nodeHome(devnet, FOLLOWER);
  if (!existsSync(home)) {
    initNode(host, devnet, FOLLOWER, portBase ?? devnet.portBase + PORT_STRIDE * devnet.validators);
  } else if (portBase !== undefined) {
    throw new InputError("the follower already has its ports", `Omit --port-base, or delete ${home}.`);
  }
  const protocol = protocolOf(devnet);
  if (protocol !== undefined) configureProtocol(host, devnet, FOLLOWER, protocol);
  return home;
}

const PROTOCOL_FILE = "protocol.txt";

/** The path of the consensus fork that the devnet runs, if any. */
export function protocolOf({ directory }: Devnet): string | undefined {
  const file = join(directory, PROTOCOL_FILE);
  return existsSync(file) ? readFileSync(file, "utf8") : undefined;
}

/** Later starts and the audit and recovery commands need the fork too, so it goes into each node's configuration. */
export function setProtocol(host: NodeHost, devnet: Devnet, path: string): void {
  for (let index = 0; index < devnet.validators; index++) configureProtocol(host, devnet, index, path);
  writeFileSync(join(devnet.directory, PROTOCOL_FILE), path);
}

function configureProtocol(host: NodeHost, devnet: Devnet, index: NodeIndex, path: string): void {
  const args = ["config", "set", "consensus.protocol", path, "--home", nodeHome(devnet, index)];
  const reason = runNodeCommand(host, args, devnetEnv(host, devnet.directory));
  if (reason !== undefined) {
    throw new DevnetError(
      "DEVNET_INIT",
      `cannot configure node ${index}: ${reason}`,
      "Fix that error, and try again.",
    );
  }
}

type NodeNetwork = Pick<Devnet, "directory" | "portBase" | "access" | "keys">;

/** Creates the home directory of the validator at this position. */
export type NodeInitialiser = (network: NodeNetwork, index: number) => void;

export function nodeInitialiser(host: NodeHost): NodeInitialiser {
  return (network, index) => initNode(host, network, index, network.portBase + PORT_STRIDE * index);
}

interface Placement {
  /** The validators' addresses, by position. The default is loopback. */
  readonly addresses?: readonly string[];
  readonly flags?: readonly string[];
}

export function initNode(
  host: NodeHost,
  network: NodeNetwork,
  index: NodeIndex,
  ownPortBase: number,
  { addresses = [], flags = [] }: Placement = {},
): void {
  const { directory, portBase, access, keys } = network;
  const peers = keys.flatMap((key, i) => {
    const address = addresses[i] ?? loopbackAddress(portBase, i);
    return i === index ? [] : ["--peer", `${key}@${address}`];
  });
  const current = join(nodeHome({ directory }, 0), "config", "ledger.secret");
  // L-59: a follower can be added after a rotation.
  const secretFile = index === FOLLOWER && existsSync(current) ? current : join(directory, SECRET_FILE);

  const args = [
    "init",
    ...["--home", nodeHome({ directory }, index)],
    ...["--genesis", join(directory, "genesis.json")],
    ...["--ledger-secret", secretFile],
    ...["--validator-key", join(directory, "validators", `${index}.json`)],
    ...["--port-base", `${ownPortBase}`],
    ...["--api-access", access],
    ...(access === "public" ? ["--p2p-max-followers", `${FOLLOWERS_MAX}`] : []),
    ...peers,
    ...flags,
  ];

  const reason = runNodeCommand(host, args, devnetEnv(host, directory));
  if (reason === undefined) return;
  throw new DevnetError(
    "DEVNET_INIT",
    `cannot initialise node ${index}: ${reason}`,
    `Delete ${directory} and try again.`,
  );
}
