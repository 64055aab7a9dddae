import { randomBytes } from "node:crypto";
import {
  accessSync,
  constants,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import {
  bytesToHex,
  type Digest,
  encode,
  fromJson,
  hexToBytes,
  isRejection,
  must,
  type SecretKey,
  secretKeyFromSeed,
  toDigest,
} from "@touchmark/core";
import { nativeHasher, nativeIsRegistrableKey, nativeVerifier } from "@touchmark/core/native";
import {
  type GenesisBody,
  genesisFormatMismatch,
  genesisSchema,
  initialStateOf,
  type Ledger,
} from "@touchmark/engine";
import { type EncryptionKeyPair, newEncryptionKeyPair } from "@touchmark/light";
import {
  adminSocketPath,
  checkPassphrase,
  createDirectory,
  encryptionKeyPathOf,
  encryptionKeysNeedPassphrase,
  KeyFileError,
  keyNeedsPassphrase,
  openSigner,
  readEncryptionKeys,
  readKeyFile,
  readPublicKey,
  type TlsFiles,
  writeEncryptionKeys,
  writeKeyFile,
} from "@touchmark/light/native";
import { syncDirectoryOf, syncPath, syncTree } from "../runtime/durable-file.ts";
import { NodeError, type NodeErrorCode } from "../runtime/errors.ts";
import type { ValidatorKeySource } from "../signer/key-holder.ts";
import { signerPublicKey } from "../signer/remote-signer.ts";
import { CONNECTION_KEY_FILE, signerEndpointOf } from "../signer/signer-endpoint.ts";
import { type Config, type ConfigOverrides, type ConfigSources, readConfig, renderConfig } from "./config.ts";
import {
  type LedgerSecrets,
  NO_SECRETS,
  readSecretFile,
  requireOwnerOnly,
  requireSecretForMembers,
  writeSecretFile,
} from "./secret-file.ts";
import type { Settings } from "./settings.ts";
import { checkTransport, readTlsFiles } from "./tls.ts";

/** The layout of a node's home directory. */
export interface HomePaths {
  readonly home: string;
  readonly config: string;
  readonly genesis: string;
  /** N-473: The code of a channel's custom modules. */
  readonly modules: string;
  /** N-145: Absent on a public chain. */
  readonly secret: string;
  readonly validatorKey: string;
  /** The libp2p key. Peers identify a node by its validator key, so this one can be replaced freely. */
  readonly nodeKey: string;
  /** N-191: The keys that open this node's shares of file keys. */
  readonly encryptionKeys: string;
  /** N-169: The digests of the API keys. */
  readonly apiKeys: string;
  /** N-188: The digests that this node neither stores nor serves. */
  readonly blockedFiles: string;
  /** K-6: The fingerprints of the manifests that this node has accepted without a quorum, one per line. */
  readonly forks: string;
  /** K-5: This node's copy of the valid files in the shared directory of a recovery. */
  readonly recovery: string;
  readonly data: string;
  readonly files: string;
  /** MS-5: The SQLite database of the mailboxes. */
  readonly messages: string;
  readonly chain: string;
  readonly wal: string;
  /** N-425: The transactions that a follower has acknowledged and that may not be in a block yet. */
  readonly outbox: string;
  /** The SQLite database of the index. */
  readonly index: string;
  readonly adminSocket: string;
  /** S-3: A file that marks that this validator has signed. Being outside the WAL, it reveals a lost WAL. */
  readonly signed: string;
  readonly profile: string;
  /** N-550: The recent history of disk usage. */
  readonly diskUsage: string;
  /** The time and height of the latest successful backup. */
  readonly lastBackup: string;
  /** N-367: The ledger version whose program must run next. */
  readonly ledgerVersion: string;
  /** N-376: The custom modules that the node last ran. */
  readonly activeModules: string;
  /** N-1060: The directory of the activation snapshot. */
  readonly snapshots: string;
}

export function homePaths(home: string): HomePaths {
  const at = (...parts: readonly string[]): string => join(home, ...parts);
  return {
    home,
    config: at("config", "config.toml"),
    genesis: at("config", "genesis.json"),
    modules: at("config", "modules"),
    secret: at("config", "ledger.secret"),
    validatorKey: at("config", "validator_key.json"),
    nodeKey: at("config", "node_key.json"),
    encryptionKeys: encryptionKeyPathOf(at("config", "validator_key.json")),
    apiKeys: at("config", "api_keys.json"),
    blockedFiles: at("config", "blocked_files.txt"),
    forks: at("config", "forks.txt"),
    recovery: at("recovery"),
    data: at("data"),
    files: at("data", "files"),
    messages: at("data", "messages.sqlite"),
    chain: at("data", "chain"),
    index: at("data", "index.sqlite"),
    wal: at("data", "wal"),
    outbox: at("data", "outbox"),
    adminSocket: adminSocketPath(home),
    signed: at("config", "validator_has_signed.json"),
    diskUsage: at("data", "disk-usage.json"),
    profile: at("data", "loop.cpuprofile"),
    lastBackup: at("data", "last_backup.json"),
    ledgerVersion: at("data", "ledger-version"),
    activeModules: at("data", "modules.json"),
    snapshots: at("data", "snapshots"),
  };
}

/** These may exist before `init`: the CLI's user keys, what it has verified, and the key for a remote signer. */
export const EARLIER_ENTRIES = ["keys", "trust", CONNECTION_KEY_FILE];

/** The home directory: the `--home` flag if given, else TOUCHMARK_HOME, else `~/.touchmark`. */
export function resolveHome(flag: string | undefined, env: ConfigSources["env"]): string {
  return resolve(flag ?? env["TOUCHMARK_HOME"] ?? join(homedir(), ".touchmark"));
}

export interface CreateHomeOptions extends ConfigOverrides {
  readonly home: string;
  readonly genesisFile: string;
  /** The ledger secret to copy. A public chain has none. */
  readonly secretFile?: string | undefined;
  /** An existing key file to copy. If undefined, a new key is generated. */
  readonly validatorKeyFile: string | undefined;
  /** Encrypts generated keys. Undefined stores them unencrypted. */
  readonly passphrase: string | undefined;
}

export interface CreatedHome {
  readonly home: string;
  readonly chainId: string;
  /** The validator's public key in hex. */
  readonly key: string;
}

/** Creates a home directory atomically. Never overwrites an existing one. */
export async function createHome(ledger: Ledger, options: CreateHomeOptions): Promise<CreatedHome> {
  const exists = existsSync(options.home);
  // The CLI may already have stored user keys here.
  if (exists && readdirSync(options.home).some((name) => !EARLIER_ENTRIES.includes(name))) {
    throw new NodeError("HOME_EXISTS", { at: options.home });
  }

  const { genesisFile, secretFile } = options;
  const genesis = readGenesis(ledger, genesisFile);
  if (secretFile === undefined && genesis.secretDigest !== undefined) {
    throw new NodeError("SECRET_REQUIRED", { at: genesisFile });
  }
  const secrets = secretFile === undefined ? NO_SECRETS : readSecretFile(secretFile, genesis);

  const tempPath = `${options.home}.new-${process.pid}`;
  const paths = homePaths(tempPath);
  try {
    createDirectory(join(tempPath, "config"));
    mkdirSync(paths.data, { mode: 0o700 });
    writeFileSync(paths.config, renderConfig(options));

    // Validate the generated configuration by reading it back.
    const config = readConfig({ path: paths.config, flags: {}, env: {} });
    requireSecretForMembers(config, secrets, genesisFile);
    requireMembersMode(config, genesis, genesisFile);

    copyFileSync(genesisFile, paths.genesis);
    writeSecretFile(paths.secret, secrets);
    await generateKeyFile(paths.nodeKey, undefined);
    const key = bytesToHex(await installValidatorKey(options, config, paths.validatorKey));
    await installEncryptionKeys(options, paths.encryptionKeys);
    syncTree(tempPath);

    if (exists) {
      // Move `config` last, because its presence marks the home as initialised.
      for (const name of ["data", "config"]) renameSync(join(tempPath, name), join(options.home, name));
      rmSync(tempPath, { recursive: true });
    } else {
      renameSync(tempPath, options.home);
    }
    syncPath(options.home);
    syncDirectoryOf(options.home);

    return { home: options.home, chainId: genesis.chainId, key };
  } catch (error) {
    rmSync(tempPath, { recursive: true, force: true });
    throw toHomeError(error, options.home);
  }
}

/** Copies or generates the validator key, unless a remote signer holds it. Returns the public key. */
async function installValidatorKey(
  { home, validatorKeyFile, passphrase }: CreateHomeOptions,
  config: Config,
  path: string,
): Promise<Uint8Array> {
  const signer = await signerEndpointOf(home, config);
  if (signer !== undefined) return await signerPublicKey(signer);
  if (validatorKeyFile === undefined) {
    await generateKeyFile(path, passphrase);
  } else {
    await readPublicKey(validatorKeyFile);
    copyFileSync(validatorKeyFile, path);
  }
  return await readPublicKey(path);
}

/**
 * N-191, N-590: Copies the encryption keys that lie beside the validator key file, or generates one. They get
 * the passphrase of the validator key.
 */
async function installEncryptionKeys(
  { validatorKeyFile, passphrase }: CreateHomeOptions,
  path: string,
): Promise<void> {
  if (validatorKeyFile === undefined) {
    return await writeEncryptionKeys(path, [newEncryptionKeyPair()], passphrase);
  }
  const source = encryptionKeyPathOf(validatorKeyFile);
  if (await encryptionKeysNeedPassphrase(source)) return copyFileSync(source, path);
  const isEncrypted = await keyNeedsPassphrase(validatorKeyFile);
  if (isEncrypted) {
    if (passphrase === undefined) throw new KeyFileError("KEY_FILE_ENCRYPTED", { path: validatorKeyFile });
    // A node has one passphrase, so a wrong one would create a home that cannot start.
    await checkPassphrase(validatorKeyFile, passphrase);
  }
  const found = await readEncryptionKeys(source);
  const keys = found.length > 0 ? found : [newEncryptionKeyPair()];
  await writeEncryptionKeys(path, keys, isEncrypted ? passphrase : undefined);
}

/**
 * N-590: Call before a home gets a new validator key. Throws unless that key's passphrase opens the
 * encryption keys, and encrypts them if they had none.
 */
export async function protectEncryptionKeys(paths: HomePaths, passphrase: string | undefined): Promise<void> {
  if (passphrase === undefined) return;
  const path = paths.encryptionKeys;
  const keys = await readEncryptionKeys(path, () => Promise.resolve(passphrase));
  if (keys.length > 0 && !(await encryptionKeysNeedPassphrase(path))) {
    await writeEncryptionKeys(path, keys, passphrase);
  }
}

export async function generateKeyFile(path: string, passphrase: string | undefined): Promise<void> {
  await writeKeyFile(path, secretKeyFromSeed("ed25519", randomBytes(32)), passphrase);
}

export function readForks({ forks }: Pick<HomePaths, "forks">): readonly Digest[] {
  const lines = existsSync(forks) ? readFileSync(forks, "utf8").split("\n") : [];
  return lines.flatMap((it) =>
    /^[0-9a-f]{64}$/.test(it) ? toDigest(must(hexToBytes(it), "hex digits")) : [],
  );
}

export function toHomeError(error: unknown, at: string): unknown {
  const isSystem = error instanceof Error && "syscall" in error;
  return isSystem ? new NodeError("HOME_IO", { at, cause: error }) : error;
}

export function readJsonFile(path: string, code: NodeErrorCode, detail?: string): unknown {
  try {
    return JSON.parse(readFileSync(path, "utf8"));
  } catch (cause) {
    throw new NodeError(code, { at: path, detail, cause });
  }
}

interface GenesisFile extends Pick<GenesisBody, "name" | "secretDigest" | "channel" | "ledgerVersion"> {
  readonly chainId: string;
  readonly isPrivate: boolean;
  readonly bytes: Uint8Array;
  /** The validators' public keys in ascending order. */
  readonly validators: readonly Uint8Array[];
}

/** L-20: Reads a genesis file, and checks only its format number. */
export function readGenesisJson(path: string): unknown {
  const json = readJsonFile(path, "GENESIS_REFUSED", "the file is missing or is not valid JSON");
  const detail = genesisFormatMismatch(json);
  if (detail !== undefined) throw new NodeError("FORMAT_UNSUPPORTED", { at: path, detail });
  return json;
}

/** L-20: Reads and validates a genesis file in its JSON form (W-12). */
export function readGenesis(ledger: Ledger, path: string): GenesisFile {
  const genesis = fromJson(genesisSchema, readGenesisJson(path));
  if (isRejection(genesis)) throw new NodeError("GENESIS_REFUSED", { at: path, detail: `${genesis}` });
  const bytes = encode(genesisSchema, genesis);
  const ports = { hasher: nativeHasher, verifier: nativeVerifier, isRegistrableKey: nativeIsRegistrableKey };
  const initial = initialStateOf(ledger, ports, bytes);
  if (isRejection(initial)) throw new NodeError("GENESIS_REFUSED", { at: path, detail: `${initial}` });
  const { chainId, name, secretDigest, channel, isPrivate, validators } = initial;
  const { ledgerVersion } = genesis.body;
  return { chainId, name, secretDigest, channel, ledgerVersion, isPrivate, bytes, validators };
}

/** N-148, N-490: public mode would serve the whole ledger to anyone. */
export function requireMembersMode(config: Settings, { isPrivate }: GenesisFile, at: string): void {
  if (isPrivate && config["api.access"] !== "members") throw new NodeError("PRIVATE_NEEDS_MEMBERS", { at });
}

export interface OpenedHome {
  readonly paths: HomePaths;
  readonly config: Config;
  readonly genesis: GenesisFile;
  readonly secrets: LedgerSecrets;
  readonly validatorKey: ValidatorKeySource;
  readonly nodeKey: SecretKey;
  /** N-191: Oldest first. */
  readonly encryptionKeys: readonly EncryptionKeyPair[];
  readonly tls: TlsFiles | undefined;
}

export interface OpenHomeOptions extends Omit<ConfigSources, "path"> {
  /** Called only if a key file is encrypted. */
  passphrase(): Promise<string>;
}

/** Throws if a node of this chain cannot run with these settings. */
export function checkConfig({
  paths,
  config,
  genesis,
  secrets,
}: Pick<OpenedHome, "paths" | "config" | "genesis" | "secrets">): void {
  requireSecretForMembers(config, secrets, paths.genesis);
  requireMembersMode(config, genesis, paths.config);
  checkTransport(config);
}

/** Loads and checks everything that a node needs to start, except its keys. */
export function readHome(ledger: Ledger, home: string, { flags, env }: Omit<ConfigSources, "path">) {
  if (!existsSync(home)) throw new NodeError("HOME_MISSING", { at: home });
  const paths = homePaths(home);
  const config = readConfig({ path: paths.config, flags, env });
  const genesis = readGenesis(ledger, paths.genesis);
  const secrets = readSecretFile(paths.secret, genesis);
  requireOwnerOnly(paths.secret);
  checkConfig({ paths, config, genesis, secrets });
  return { paths, config, genesis, secrets, tls: readTlsFiles(home, config) };
}

/** Loads the configuration, genesis, ledger secret and keys that a node needs to start. */
export async function openHome(ledger: Ledger, home: string, options: OpenHomeOptions): Promise<OpenedHome> {
  const { paths, config, genesis, secrets, tls } = readHome(ledger, home, options);
  const { passphrase } = options;
  const nodeKey = await readKeyFile(paths.nodeKey, passphrase);
  // N-590: The two key derivations run in parallel, so the second does not delay the start.
  const decrypting = readEncryptionKeys(paths.encryptionKeys, passphrase);
  decrypting.catch(() => undefined);
  const remoteSigner = await signerEndpointOf(home, config);
  const validatorKey = remoteSigner ?? (await openSigner(paths.validatorKey, passphrase));
  const encryptionKeys = await decrypting;
  return { paths, config, genesis, secrets, nodeKey, encryptionKeys, validatorKey, tls };
}

/** Without this check, the home of another user looks empty, and the advice would be to create one. */
export function requireHomeAccess(home: string): void {
  try {
    if (existsSync(home)) accessSync(home, constants.X_OK);
  } catch (cause) {
    throw new NodeError("HOME_IO", { at: home, detail: "run the command as its owner, or with sudo", cause });
  }
}
